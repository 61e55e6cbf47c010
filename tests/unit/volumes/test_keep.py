"""`volume keep`: the plan, the choice in conflicts, the stop, and the edit of the stack's file."""

import re
from dataclasses import replace

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts import volume_key
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import halt
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    KeptData,
    StackConfig,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.mounts import Mount
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    keep_choice,
    keep_plan,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_choice import Dispute
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_model import (
    Addition,
    Mark,
    Node,
    RejectedError,
    Service,
    Source,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_plan import (
    Facts,
    Request,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.saved_copies import (
    SavedPath,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import shared_folders
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.override_volumes import (
    with_volumes,
)
from tests.unit.applications.test_init_for_servers import OVERRIDE, Site, compose

MEDIA = SavedPath("/app/media", 30, 3000)
SQLITE = SavedPath("/app/db.sqlite3", 1, 4096, True, True)
RUNNING = Source("new", "web", "m1", 200, container="c2", items=[MEDIA])
ENDED = Source("old", "web", "m1", 100, 150, "c1", items=[MEDIA])
SAVED = Source("gone", "web", "w1", 50, 60, saved="/copy", items=[MEDIA])
BOTH = replace(RUNNING, items=[SQLITE, MEDIA])
KEY = volume_key("web", "/app/media")
UPLOADS = f"shop_{KEY}"
WEB = Service("web")
DECLARED = Service("web", [Mount("volume", "shop_files", "/app/media")])
MOUNTED = replace(DECLARED, mounted=["shop_files"])
FREE = Node(2**40)


def plan(sources, services=(WEB,), m1=FREE, w1=FREE, history=5, **words):
    by_name = {service.name: service for service in services}
    facts = Facts(by_name, sources, {"m1": m1, "w1": w1}, {"shop_files": "files"}, history)
    return keep_plan.plan(Request("shop", **words), facts)


def parts(made):
    return [
        (part.source, merge.volume, part.entries or part.folder)
        for merge in made.merges
        for part in merge.parts
    ]


def sharing(name, target, read_only=False, **more):
    return Service(name, dropped=[Mount("bind", "/project", target, read_only)], **more)


def test_running_and_ended_tasks_and_saved_copies_go_into_one_volume():
    made = plan([SAVED, ENDED, RUNNING])
    assert parts(made) == [(name, UPLOADS, "/app/media") for name in ("new", "old", "gone")]
    assert (made.added, made.services) == ([Addition("web", KEY, "/app/media")], ["web"])
    assert [part.copy_volume for part in made.merges[0].parts] == ["", "shop_web.saved.old", ""]
    (transfer,) = keep_plan.transfers(made.merges)
    assert (transfer.sender, transfer.receiver) == ("w1", "m1")


def test_the_files_of_every_replica_go_into_one_volume():
    made = plan([RUNNING, replace(RUNNING, id="twin", container="c3")])
    assert parts(made) == [(name, UPLOADS, "/app/media") for name in ("new", "twin")]


def test_a_running_task_without_data_is_copied_after_its_stop_too():
    made = plan([replace(RUNNING, items=[]), SAVED])
    assert [source for source, _volume, _folder in parts(made)] == ["new", "gone"]


def test_a_volume_of_the_stack_file_gets_its_whole_folder():
    made = plan([replace(RUNNING, items=[SavedPath("/app/media/2027", 1, 1)])], [DECLARED])
    assert (parts(made), made.added) == ([("new", "shop_files", "/app/media")], [])


def test_a_volume_with_files_stays_on_its_node():
    (merge,) = plan([RUNNING], w1=replace(FREE, with_files=[UPLOADS])).merges
    assert (merge.node, merge.has_files) == ("w1", True)


def test_several_services_are_kept_in_one_run_unless_one_is_named():
    sources = [RUNNING, replace(RUNNING, id="other", service="api")]
    services = [WEB, Service("api")]
    assert plan(sources, services).services == ["web", "api"]
    assert plan(sources, services, service="api").services == ["api"]


def test_services_that_shared_the_folder_get_the_volume_at_their_own_paths():
    services = [
        sharing("web", "/app"),
        sharing("worker", "/code"),
        sharing("nightly", "/srv", read_only=True, can_halt=False),
        Service("other", dropped=[Mount("bind", "/project/docs", "/app")]),
    ]
    items = [SavedPath("/code/media/out", 1, 1), SavedPath("/spool", 1, 1)]
    worker = Source("job", "worker", "m1", 200, container="c3", items=items)
    made = plan([RUNNING, worker], services, service="web")
    assert made.added[:3] == [
        Addition("web", KEY, "/app/media"),
        Addition("worker", KEY, "/code/media"),
        Addition("nightly", KEY, "/srv/media", read_only=True),
    ]
    assert [(new.service, new.folder) for new in made.added[3:]] == [("worker", "/spool")]
    assert made.copied == {"web": ["/app/media"], "worker": ["/code/media", "/spool"]}


def test_a_service_gets_the_volume_that_its_neighbour_has_already():
    web = sharing("web", "/app", declared=MOUNTED.declared, mounted=MOUNTED.mounted)
    made = plan([], [web, sharing("worker", "/code")], service="worker", path="/code/media")
    assert (made.added, made.releases) == ([Addition("worker", "files", "/code/media")], True)


@pytest.mark.parametrize(
    ("path", "used", "is_added"),
    [("/app/media", [], True), ("/app", ["/app"], False), ("/app/db.sqlite3", [], False)],
)
def test_a_named_folder_gets_a_volume_before_it_has_data(path, used, is_added):
    made = plan([replace(RUNNING, items=[], used=used)], service="web", path=path)
    assert (bool(made.added), made.releases) == (is_added, is_added)


def test_a_disposable_path_gets_no_volume():
    assert not plan([RUNNING], [Service("web", disposable=["/app/m*"])]).releases


def test_a_label_on_the_codes_folder_leaves_a_database_to_keep():
    database = SavedPath("/app/state", 1, 4096, is_database=True, code_folder="/app")
    source = replace(RUNNING, items=[database, MEDIA])
    made = plan([source], [Service("web", disposable=["/app"])])
    assert [addition.folder for addition in made.added] == ["/app/state"]


def test_a_file_among_the_sources_releases_nothing_until_it_has_a_new_path():
    made = plan([BOTH])
    assert (made.merges, made.added, made.releases) == ([], [], False)
    assert made.advice[0].endswith("-e to_folder=/data")


def test_the_advised_folder_is_not_one_with_code():
    assert plan([replace(BOTH, used=["/data"])]).advice[0].endswith("=/var/lib/app-data")


def test_a_moved_file_is_merged_from_every_service_of_the_image():
    worker = Source("job", "worker", "m1", 100, container="c3", items=[SQLITE])
    services = [Service("web", siblings=["worker"]), Service("worker", siblings=["web"])]
    made = plan([BOTH, worker], services, to="/data")
    assert (made.services, made.moves) == (["web", "worker"], {SQLITE.path: "/data/db.sqlite3"})
    data = f"shop_{volume_key('web', '/data')}"
    assert parts(made)[1:] == [("new", data, [SQLITE.path]), ("job", data, [SQLITE.path])]


MERGED = replace(FREE, marks={"shop_files": Mark({"old": ["/app/media"]})})
OF_VERSION_1 = replace(FREE, marks={"shop_files": Mark(time=150, is_final=True)})


@pytest.mark.parametrize("node", [MERGED, OF_VERSION_1])
def test_a_second_run_brings_no_deleted_file_back(node):
    assert not plan([ENDED], [MOUNTED], node).releases


@pytest.mark.parametrize("service", [replace(MOUNTED, is_halted=True), DECLARED])
def test_a_run_that_was_interrupted_after_the_merge_only_releases(service):
    made = plan([ENDED], [service], MERGED)
    assert (made.merges, made.releases) == ([], True)


def test_a_mounted_volume_gets_files_only_after_the_stop():
    made = plan([ENDED, replace(RUNNING, items=[], mounted=["/app/media"])], [MOUNTED])
    assert parts(made) == [("old", "shop_files", "/app/media")]
    assert (made.services, made.halts_first) == (["web"], True)


FILLED = replace(FREE, with_files=[UPLOADS])
REJECTED = {
    "a volume on two nodes": ({"sources": [RUNNING], "m1": FILLED, "w1": FILLED}, "each have"),
    "a full disk": ({"sources": [SAVED, RUNNING], "m1": Node(1000)}, "MiB"),
    "no task history": ({"sources": [RUNNING], "history": 1}, "history"),
    "a host folder": (
        {"sources": [RUNNING], "services": [Service("web", [Mount("bind", "/srv", "/app/media")])]},
        "local volumes",
    ),
    "a template": ({"sources": [replace(RUNNING, items=[SavedPath("/{{ a }}", 1, 1)])]}, "braces"),
    "a folder with code": ({"sources": [replace(BOTH, used=["/app"])], "to": "/app"}, "to_folder"),
    "a folder in a kept one": ({"sources": [BOTH], "to": "/app/media/db"}, "to_folder"),
    "a system folder": ({"sources": [BOTH], "to": "/etc"}, "to_folder"),
}


@pytest.mark.parametrize(("given", "text"), REJECTED.values(), ids=REJECTED)
def test_a_plan_that_could_lose_data_is_rejected(given, text):
    with pytest.raises(RejectedError, match=text):
        plan(**given)


DISPUTES = [Dispute("v", ["a"], ["new", "old"]), Dispute("v", ["b"], ["volume", "gone"])]


@pytest.mark.parametrize(
    ("named", "answers", "chosen", "unanswered"),
    [
        ([], [None], ["new", "volume"], DISPUTES),
        (["old"], [None], ["old", "volume"], DISPUTES[1:]),
        (["old", "gone"], [], ["old", "gone"], []),
        ([], ["old", "gone"], ["old", "gone"], []),
    ],
)
def test_each_conflict_needs_a_named_source_or_an_answer(named, answers, chosen, unanswered):
    remaining = iter(answers)
    assert keep_choice.winners(DISPUTES, named, lambda _: next(remaining)) == (chosen, unanswered)


def test_a_source_is_named_by_the_start_of_its_id_or_by_all_of_it():
    sources = [RUNNING, replace(ENDED, id="abcdefghijkl")]
    words = ["ne", "abcdefghijklmnopqrstuvwxy", "volume"]
    assert keep_choice.named_sources(words, sources) == ["new", "abcdefghijkl", "volume"]
    with pytest.raises(RejectedError, match="no single task x"):
        keep_choice.named_sources(["x"], sources)


def test_a_halted_service_ends_its_tasks_without_being_scaled():
    spec = {"TaskTemplate": {}, "Mode": {"Replicated": {"Replicas": 2}}}
    halted = halt.halted({**spec, "UpdateConfig": {"Order": "start-first"}})
    assert (halted["Mode"], halted["UpdateConfig"]["Order"]) == (spec["Mode"], "stop-first")
    assert halted["TaskTemplate"]["Placement"]["Constraints"] == ["node.id == volume-keep"]
    assert halt.halted(halted) == halted


MOVE = KeptData("web", ["web"], moves={"/app/db": "/data/db"})


@pytest.mark.parametrize(
    ("kept", "running", "change", "is_rejected"),
    [
        (None, {}, {}, False),
        (None, {"halted": True}, {}, True),
        (MOVE, {"halted": True}, {}, False),
        (MOVE, {}, {"reasons": ["config"], "changes": ["volumes /data", "deploy.placement"]}, True),
        (MOVE, {}, {"reasons": ["config"], "changes": ["environment DATABASE_URL"]}, False),
        (MOVE, {}, {"reasons": ["image"]}, False),
    ],
)
def test_no_release_starts_a_service_without_its_data(kept, running, change, is_rejected):
    config = StackConfig("shop", "1", kept=kept, force=True)
    assert bool(halt.rejections(config, {"web": running}, {"web": change})) == is_rejected


@pytest.mark.parametrize(
    ("kept", "names", "number"),
    [
        (None, ["migrate"], 0),
        (MOVE, [], 1),
        (MOVE, ["relay"], 2),
        (MOVE, ["relay", "migrate"], 2),
        (MOVE, ["web", "migrate"], 1),
    ],
)
def test_the_site_stops_only_when_a_step_needs_the_data(kept, names, number):
    steps = [
        {"number": count, "services": [name], "job": name == "migrate"}
        for count, name in enumerate(names, 1)
    ]
    assert halt.due_before(kept, steps) == number


OVERRIDES = {
    "no services": ("---\n# Mine.\nservices: {}\n", [], False),
    "another service": ("services:\n  db:\n    # Mine.\n    ports: !reset []\n", [], False),
    "no volumes": ("services:\n  web:  # Mine.\n    ports: !reset []\n", [], False),
    "a plain stack file": (
        "# Mine.\nversion: '3.8'\nservices:\n  web:\n    image: a\n    volumes:\n      - /a:/a\n",
        ["/a:/a"],
        False,
    ),
    "a reset list": ("services:\n  web:\n    # Mine.\n    volumes: !reset []\n", [], True),
    "a replaced list": (
        'services:\n  web:\n    volumes: !override ["a:/a"]\nvolumes:\n  # Mine.\n  a: {}\n',
        ["a:/a"],
        True,
    ),
    "a block with CRLF": (
        "# Mine.\r\nservices:\r\n    web:\r\n        volumes:\r\n        - a:/a\r\nvolumes:\r\n",
        ["a:/a"],
        False,
    ),
}


@pytest.mark.parametrize(("text", "before", "replaces"), OVERRIDES.values(), ids=OVERRIDES)
def test_the_override_file_gains_volumes_and_keeps_its_comments(text, before, replaces):
    new = with_volumes(
        text, [Addition("web", "one", "/app/$x"), Addition("web", "two", "/data", True)]
    )
    document = yaml.load(new, yaml.BaseLoader)
    assert document["services"]["web"]["volumes"] == [*before, "one:/app/$$x", "two:/data:ro"]
    assert {"one", "two"} <= set(document["volumes"])
    assert "# Mine." in new
    assert ("volumes: !override" in new) == replaces


def test_an_override_file_that_cannot_be_edited_is_rejected():
    with pytest.raises(ValueError, match="plain blocks"):
        with_volumes("{services: {web: {init: true}}}\n", [Addition("web", "one", "/data")])


def test_the_advice_for_a_dropped_mount_reaches_all_profiles_and_ends_the_finding(tmp_path):
    built = {"build": ".", "volumes": [".:/app"]}
    services = {
        "web": {**built, "ports": ["81:81"]},
        "worker": {**built, "volumes": [".:/code"], "command": "python /app/worker.py"},
        "nightly": {**built, "profiles": ["jobs"]},
    }
    files = {
        "compose.yml": compose(**services),
        "Dockerfile": 'FROM python\nWORKDIR /app\nCOPY . .\nCMD ["python", "main.py"]\n',
        "main.py": 'receipts_dir: Path = ROOT / "var" / "receipts"\n',
        "var/receipts/1.pdf": "a receipt",
        ".gitignore": "var/\n",
    }
    site = Site(tmp_path, files)
    (finding,) = site.of_rule("mount-dropped")
    path, service = re.search(r"--path (\S+) --service (\w+)", str(finding)).groups()
    mounts = shared_folders.of_services([(site.home / name).resolve() for name in site.files])
    services = [Service(name, dropped=own.dropped) for name, own in mounts.items()]
    made = plan([], services, service=service, path=path)
    assert {new.service: new.folder for new in made.added} == {
        "web": "/app/var",
        "worker": "/code/var",
        "nightly": "/app/var",
    }
    override = site.folder / OVERRIDE
    override.write_text(with_volumes(override.read_text(), made.added))
    assert site.of_rule("mount-dropped") == []
