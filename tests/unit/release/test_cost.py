"""Limits on the module calls of a release, and on the code of ours that they ship."""

import ast
import functools
import json
import os
import shutil
import time
from dataclasses import asdict, replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.action._release_begin import is_short
from ansible_collections.monsterstack.swarm.plugins.action._release_finish import newly_retired
from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import (
    commands,
    envelope,
    git_command,
    lock,
    manager_tools,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    Engine,
    EngineError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.manager_tools import Tools
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.observation import request
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import cluster as cluster_lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import stack_requests
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.fingerprint import (
    fingerprint,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import store as records
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    ReleaseRequest,
    StackConfig,
    StackState,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.manager_calls import (
    Observation,
    placeholder,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.plan import lint_options
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.stage_call import StageCall
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.snapshot import Snapshot
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import dialect
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values import (
    ComposeError,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _release_begin
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import unbuilt_files
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls.release_summary import (
    registry_hosts,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import recordings
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.planner import Planner
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.remote_manager import (
    RemoteManager,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from tests.unit.playing import needs_client
from tests.unit.release import test_modules
from tests.unit.stand_ins import PROJECT

engine = test_modules.engine
DOCKER = shutil.which("docker")
# Before raising a limit, move the decision into the module's action plugin.
KILOBYTES = {
    "_host_info": 247,  # 75 are the scan of containers, and 4 spare a call by choosing the images
    "_stack_lock": 50,
    "_image_info": 59,
    # These two and stack_verdict read the routes' pages, which only a manager reaches.
    "_release_plan": 208,
    "_release_begin": 388,  # it also locks and builds
    "_release_act": 116,
    "stack_verdict": 349,  # 70 read pages and variables, whose text must not leave the manager
    "_release_finish": 265,  # it migrates and adds records; 60 spare the clean-up its own call
    "_registry_expire": 140,  # it also starts the clean-up after a release
    "_stack_absent": 129,
}


@functools.cache
def imports(file):
    """Return the files of ours that a file imports. Ansible also ships imports in functions."""
    found = set()
    for node in ast.walk(ast.parse(file.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = file.parents[node.level - 1].joinpath(*(node.module or "").split("."))
            found |= {base.with_suffix(".py"), *(base / f"{one.name}.py" for one in node.names)}
    return {path for path in found if path.is_file()}


@pytest.mark.parametrize("module", KILOBYTES)
def test_a_module_ships_no_more_than_its_limit(module):
    files = list(imports(PROJECT / f"plugins/modules/{module}.py"))
    for file in files:
        files += imports(file) - set(files)
    sizes = {f"{file.parent.name}/{file.name}": file.stat().st_size for file in files}
    assert "engine/client.py" in sizes
    assert sum(sizes.values()) <= KILOBYTES[module] * 1000, sizes


def test_the_recorded_release_calls_each_module_once():
    recording = json.loads((PROJECT / "tests/unit/recorded_releases/good.json").read_text())
    names = [call["module"].rpartition(".")[2] for call in recording["calls"] if "module" in call]
    on_the_controller = {"_availability_probe", "_http_smoke"}
    calls = [name for name in names if name not in on_the_controller]
    # The task that unlocks makes no call after a good release.
    expected = ["_release_begin", "_release_act", "docker_stack", "stack_verdict"]
    assert calls == [*expected, "_release_finish"]


class Link:
    """Carries the controller's calls to the fake engine as JSON, and keeps their results."""

    def __init__(self, socket):
        self.engine, self.calls = Engine(f"unix://{socket}"), []
        self.manager = RemoteManager(self.observe)

    def observe(self, call):
        found = call.run(self.engine, Tools(self.engine, DOCKER))
        self.calls.append(Observation(**json.loads(json.dumps(vars(found)))))
        return self.calls[-1]

    def plan(self, document, **config):
        self.request = ReleaseRequest(StackConfig("shop", "2", **config), StackState())
        return Planner(self.manager, self.request, {}).plan(json.dumps(document), None)


def shop(tag):
    return {"services": {name: {"image": f"{name}:{tag}"} for name in ("web", "mail")}}


@pytest.fixture
def link(tmp_path, engine):
    """A manager that runs release 1 of the stack."""
    made = Link(tmp_path / "s")
    for spec in Tools(made.engine, DOCKER).rehearse("shop", json.dumps(shop(1))).values():
        spec["TaskTemplate"]["Networks"] = []
        engine.keep("services", spec)
    running = history.running_state(engine.kept["services"], "shop")
    about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": []}
    records.store(made.engine, history.make_record(1, "shop", running, shop(1), None, **about))
    return made


@needs_client
def test_the_controller_computes_the_managers_plan_with_one_call(link, engine):
    engine.kept |= {f"images/{name}%3A2/json": {"Config": {}} for name in ("web", "mail")}
    schedule = {"mail": {"when": "0 3 * * *"}}
    planned = link.plan(shop(2), schedule=schedule, pipeline=3)
    assert len(link.calls) == 1
    text = json.dumps(shop(2))
    options = comparison.Options("shop", text, volumes={}, schedule=schedule, encrypts=True)
    compared, summary = comparison.compare(link.engine, options, DOCKER)
    assert sorted(compared.with_action("changed")) == ["mail", "web"]
    assert (planned.comparison, planned.summary) == (compared, summary)
    assert planned.lint == cluster_lint.run(link.engine, lint_options(link.request, compared))


@needs_client
def test_a_new_configured_count_is_released_although_no_service_changes(tmp_path, link, engine):
    for name in ("shop_web", "shop_mail"):
        engine.spec(name)["Mode"] = {"Replicated": {"Replicas": 1}}
    running = history.running_state(engine.kept["services"], "shop")
    about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": []}
    document = Link(tmp_path / "s").plan(shop(1)).comparison.compose
    records.store(link.engine, history.make_record(2, "shop", running, document, None, **about))
    assert not link.plan(shop(1)).plan.deploys
    planned = link.plan(shop(1), recounted=["web"])
    assert (planned.plan.deploys, planned.comparison.with_action("changed")) == (True, [])
    assert not link.plan({}, recorded=2, recounted=["web"]).plan.deploys


@needs_client
def test_a_rollback_and_a_manual_change_take_one_more_call_each(link, engine):
    engine.spec("shop_web")["TaskTemplate"]["ContainerSpec"]["Hostname"] = "edited"
    planned = link.plan({}, recorded=1)
    assert any("edited" in line for line in planned.comparison.plan["web"]["by_hand"])
    assert len(link.calls) == 3


@needs_client
@pytest.mark.parametrize("failures", [0, 1, 2])
def test_image_pulls_share_one_call_and_the_plan_uses_the_pulled_images(
    link, engine, monkeypatch, failures
):
    errors = [(1, "", "timeout")] * failures

    def run(words, text=None, real=commands.run):
        if words[1] != "pull":
            return real(words, text)
        if errors:
            return errors.pop()
        engine.kept[f"images/{words[-1].replace(':', '%3A')}/json"] = {
            "Config": {"Volumes": {"/d": {}}}
        }
        return 0, "", ""

    monkeypatch.setattr(commands, "run", run)
    planned = link.plan({**shop(2), dialect.KEY: {"web": {}, "mail": {}}})
    assert dialect.notes_of(planned.comparison.compose)["mail"].image.volumes == ["/d"]
    assert link.manager.find("/images/web:2/json")
    assert len(link.calls) == (2 if failures else 1)


@needs_client
def test_the_first_call_detects_the_shell_of_a_new_image(link, engine, monkeypatch):
    engine.kept["images/web%3A2/json"] = {"Config": {}}
    monkeypatch.setattr(manager_tools, "_has_shell", lambda _engine, _reference: True)
    planned = link.plan({**shop(2), dialect.KEY: {"web": {"ready_port": 80}}})
    assert planned.comparison.compose["services"]["web"]["healthcheck"]["test"][1] == "/bin/sh"
    assert len(link.calls) == 1


@needs_client
@pytest.mark.usefixtures("engine")
def test_the_manager_rejects_an_unknown_time_zone(tmp_path):
    schedule = {"mail": {"when": "daily", "timezone": "Mars/Base"}}
    with pytest.raises(ComposeError, match="Mars/Base"):
        Link(tmp_path / "s").plan(shop(2), schedule=schedule)


def test_a_prefetched_server_error_is_not_kept(tmp_path, engine):
    manager = Link(tmp_path / "s").manager
    manager.responses[request("/secrets")] = {"status": 503, "text": "no leader"}
    engine.keep("secrets", {"Name": "blog_key"})
    assert [one["Spec"]["Name"] for one in manager.get("/secrets")] == ["blog_key"]


def test_the_cluster_is_read_again_after_a_pull(tmp_path, engine):
    manager = Link(tmp_path / "s").manager
    assert manager.get("/secrets") == []
    engine.keep("secrets", {"Name": "blog_key"})
    manager.pull({})
    assert len(manager.get("/secrets")) == 1


def test_an_unreachable_engine_gets_one_request(tmp_path):
    link = Link(tmp_path / "none")
    with pytest.raises(EngineError):
        link.plan({}, recorded=1)
    assert [len(call.responses) for call in link.calls] == [1]


@pytest.mark.usefixtures("engine")
def test_a_snapshot_has_the_managers_time(tmp_path):
    link, ahead = Link(tmp_path / "s"), time.time() + 3600
    manager = RemoteManager(lambda call: replace(link.observe(call), now=ahead))
    assert Snapshot.read(manager).now == ahead


def test_existing_objects_need_no_call(tmp_path, engine):
    call = StageCall("shop", True, {"config": {"a": "shop_a"}}, ["net"], {"config": {"a": "text"}})
    link = Link(tmp_path / "s")
    assert call.without_existing(link.manager).run(link.engine)
    assert engine.writes == ["networks net", "configs shop_a"]
    assert not call.without_existing(Link(tmp_path / "s").manager).has_work


@pytest.mark.parametrize(("before", "hosts"), [([], ["m1"]), (["reg/web@1"], [])])
def test_only_a_newly_retired_image_calls_the_registry(before, hosts):
    response = {"retired": ["reg/web@1"], "diff": {"before": {"retired": before}}}
    assert (
        registry_hosts(
            newly_retired(response), "reg", {"m1": {"volumes": ["registry_data"]}, "w1": {}}
        )
        == hosts
    )


def begun(link, document, earlier=None, images=(), **config):
    """Send the predicted questions as _release_begin does."""
    request = ReleaseRequest(StackConfig("shop", "2", **config), StackState())
    predicting = RemoteManager(None)
    Planner(predicting, request, {}).predict(json.dumps(document), earlier)
    link.manager.learn(link.observe(predicting.expected.with_digests(images)))


@needs_client
def test_the_call_that_finds_a_digest_answers_all_questions_of_an_edit(link, engine):
    image = {"name": "web", "tag": "2", "digest": f"sha256:{'a' * 64}"}
    engine.kept[f"images/web%3A2%40sha256%3A{'a' * 64}/json"] = {"Config": {}}
    guessed, real = shop(1), shop(1)
    guessed["services"]["web"]["image"] = f"web:2@{placeholder(image)}"
    real["services"]["web"]["image"] = f"web:2@{image['digest']}"
    engine.kept["images/mail%3A1/json"] = {"Config": {}}
    begun(link, guessed, images=[image])
    assert link.plan(real).comparison.plan["web"]["image_to"].endswith(image["digest"])
    assert len(link.calls) == 1


@needs_client
def test_the_records_of_preflight_predict_all_questions_of_a_rollback(link):
    key = envelope.new_key()
    recording = stack_requests.record(link.engine, ["shop"], link.engine.get("/nodes"))
    recordings.keep("m1", envelope.seal(recording, key))
    begun(link, {}, recordings.replay("m1", key, "shop"), recorded=1)
    assert link.plan({}, recorded=1).comparison.services == ["mail", "web"]
    assert len(link.calls) == 1


@needs_client
def test_the_fingerprint_changes_with_a_record_and_not_with_the_lock(link):
    before = fingerprint(link.engine, "shop")
    assert _release_begin.try_lock(link.engine, "shop", asdict(lock.this_owner(os.getpid())))
    assert fingerprint(link.engine, "shop") == before
    about = {"tag": "2", "verdict": "converged", "who": "", "when": "", "secrets": []}
    records.store(link.engine, history.make_record(2, "shop", {}, shop(2), None, **about))
    assert fingerprint(link.engine, "shop") != before


@pytest.mark.parametrize("held", ["shop", None], ids=["the stack", "the cluster"])
@pytest.mark.usefixtures("engine")
def test_the_first_call_leaves_another_runs_lock_alone(tmp_path, held):
    manager = Engine(f"unix://{tmp_path}/s")
    assert lock.create(manager, held, asdict(lock.this_owner(os.getppid())))
    assert not _release_begin.try_lock(manager, "shop", asdict(lock.this_owner(os.getpid())))
    assert [entry.name for entry in lock.find_all(manager)] == [lock.config_name(held)]


@pytest.mark.parametrize(
    ("recorded", "unknown", "age", "expected"),
    [
        ({"number": 1}, ["web"], 1, True),
        ({}, [], 1, True),
        ({}, ["web"], 1, False),
        ({"number": 1}, [], 60, False),
    ],
    ids=["a rollback", "known images", "a missing image", "old facts"],
)
def test_only_known_images_and_recent_facts_spare_the_second_scan(recorded, unknown, age, expected):
    facts = {"controller_after": time.time() - age}
    assert is_short({"recorded": recorded, "unknown": unknown}, facts) is expected


def test_twenty_builds_of_one_context_run_git_as_often_as_one(tmp_path, monkeypatch):
    (tmp_path / "Dockerfile").write_text("FROM python\nCOPY . .\n")
    (tmp_path / ".env").write_text("KEY=value\n")
    calls, real = [], git_command.run
    monkeypatch.setattr(git_command, "run", lambda *a, **k: calls.append(a) or real(*a, **k))

    def count(services):
        calls.clear()
        builds = {f"s{number}": {"context": "."} for number in range(services)}
        unbuilt_files.guarded(builds, Stored(tmp_path, {}), {}, [], lambda _name: False)
        return len(calls)

    assert count(20) == count(1) > 0
