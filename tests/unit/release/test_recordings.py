"""Whole releases through the playbooks, compared with recordings of what they planned and did.

After an intended change, run these tests with RECORD_RELEASES=1 and review the difference.
"""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.function_stand_ins import (
    CLUSTER_PLAN,
    COMPARE,
    CREDENTIALS,
    DEPLOY,
    FINGERPRINT,
    FUNCTIONS,
    IS_LOGGED_IN,
    LINT,
    LOOK_UP,
    READ,
    RECORD,
    TRY_LOCK,
    UNLOCK,
)
from tests.unit.release.test_role import GOOD, INSIDE, LAST, PACED, PLAN, WORK
from tests.unit.stand_ins import OURS, PROJECT, Stage

RECORDINGS = Path(__file__).parents[1] / "recorded_releases"
PHASES = ("inspect", "prepare", "deploy", "verify", "finish")
OLD, NEW = (f"sha256:{digit * 64}" for digit in "12")
RUNNING = {
    "current": {"number": 1, "tag": "1", "images": {"web": f"web:1@{OLD}"}},
    "releases": [
        {"number": 1, "tag": "1", "when": "on Monday", "verdict": "converged", "images": {}}
    ],
    "secrets": [],
    "versions": {"web": 7},
    "running": {"web": {"replicas": 2, "image": "web:1"}},
}
WEB = {"verdict": "converged", "running": 2, "desired": 2, "image": "web:2", "seconds": 4.0}
WEB |= {"message": "all tasks run", "last_error": None, "nodes": ["m1", "m1"]}
CONVERGED = {**GOOD, "seconds": 4.5, "services": {"web": WEB}}
CRASHED = {**WEB, "verdict": "rolled_back", "last_error": "exit 1"}
ROLLED_BACK = {**CONVERGED, "verdict": "rolled_back", "services": {"web": CRASHED}}
UNCHANGED = {"deploy_needed": False, "plan": {"web": {"action": "unchanged"}}, "settled": CONVERGED}
DEFINITION = {
    "probe": {"path": "/"},
    "smoke": [{"name": "page", "path": "/"}],
}
PLAIN = {
    "stack.yml": """
services:
  web: {image: "web:${TAG}", ports: ["80:80"], configs: [page], deploy: {replicas: 2}}
configs:
  page: {file: page.html}
""",
    ".env": "TAG=1",
    "page.html": "Hello {{ you }}",
    "definition.yml": json.dumps({"stack_definition": DEFINITION}),
}
LOCK_MODULE = f"""#!/usr/bin/python
from ansible.module_utils.basic import AnsibleModule

names = ("stack", "state", "owner", "wait", "watch", "envelope_key")
module = AnsibleModule({{name: dict(type="raw") for name in names}}, supports_check_mode=True)
module.exit_json(others=[], held=False, **{RUNNING!r})
"""
AS_SITE = [
    {
        "import_playbook": "preflight.yml",
        "vars": {"preflight_credentials": True, "preflight_release": True},
    },
    {"import_playbook": "release.yml", "vars": {"release_judges_first": True}},
]


def release(
    tmp_path, playbook, *options, files=None, compared=(), verdicts=(), more=(), **inventory
):
    shop = tmp_path / "stacks/shop"
    shop.mkdir(parents=True)
    for name, text in (files or PLAIN).items():
        (shop / name).write_text(text)
    facts = info("m1", files={}, releases={"shop": {**RUNNING, "fingerprint": "a"}}, locks=[])
    image = {"name": "web", "tag": "2", "exists": True, "digest": NEW, "ref": f"web:2@{NEW}"}
    report = {"requests": 90, "failed": 0, "longest_gap": 0.1, "duration": 4.5}
    plan = {**PLAN, "registries": ["docker.io"], **dict(compared)}
    answers = {
        **INSIDE,
        COMPARE: [({}, plan)],
        TRY_LOCK: [({}, {"is_free": True})],
        FINGERPRINT: [({}, {"fingerprint": "a"})],
        LOOK_UP: [({}, {"images": [image]})],
        IS_LOGGED_IN: [({}, {"is_stored": True})],
        f"{OURS}._host_info": [({}, facts)],
        CLUSTER_PLAN: [({}, {"exists": True, "primary": "m1", "cluster_id": "c"})],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
        f"{OURS}._stack_lock": [({}, RUNNING)],
        f"{OURS}._image_info": [({}, {"images": [image]})],
        f"{OURS}.stack_verdict": [({}, verdict) for verdict in (*verdicts, CONVERGED)],
        f"{OURS}._stack_release": [({"release": 1}, LAST), ({}, plan)],
        f"{OURS}._availability_probe": [
            ({"state": "started"}, {"pid": 0}),
            ({"state": "watched"}, {"verdict": "good", "why": "seen"}),
            ({"state": "stopped"}, {"report": report}),
        ],
        f"{OURS}._http_smoke": [({}, {})],
        **{f"community.docker.docker_{n}": [({}, {})] for n in ("stack", "swarm_service", "login")},
        **dict(more),
    }
    host = {"ansible_host": "127.0.0.1", "secret_key": "k" * 64, "stack_who": "ann", **inventory}
    host["swarm_repair_endpoints"] = False  # the stand-in has no systemd for its timer
    host["stack_dir"] = str(tmp_path / "manager")
    chosen = "" if "stacks" in inventory else " stack=shop"
    options = ("-e", f"stacks_dir={shop.parent}{chosen}", *options)
    stage = Stage(tmp_path / "stage", answers)
    if UNLOCK in answers:
        # Only the real action knows whether the run still holds its lock.
        action = "plugins/action/_stack_lock.py"
        stage._put(stage.swarm / action, (PROJECT / action).read_text())
        stage._put(stage.swarm / "plugins/modules/_stack_lock.py", LOCK_MODULE)
    return stage.play(playbook, *options, hosts={"m1": host})


def assert_as_recorded(name, found, tmp_path):
    text = json.dumps(found, sort_keys=True).replace(str(tmp_path), "TMP")
    found, file = json.loads(text.replace(str(PROJECT), "PROJECT")), RECORDINGS / f"{name}.json"
    if os.environ.get("RECORD_RELEASES"):
        file.write_text(json.dumps(found, indent=1) + "\n")
        pytest.skip("the recording was written")
    assert found == json.loads(file.read_text())


def first_plan(tmp_path):
    """Return the fields of the run's first ReleasePlan, without their phases."""
    plan = json.loads((tmp_path / "stage/stand_ins/plan.json").read_text())
    for phase in PHASES:
        plan |= plan.pop(phase, {})
    return plan


UPDATE = ("rolling_update.yml", "-e", "tag=2")
CANARY = {"pace": {"services": {"web": {}}}, "handed_over": PACED, "lasting": PLAN["text"]}
EDIT = {"plan": {"web": {"action": "changed", "reasons": ["image"], "changes": []}}}
RELEASES = {
    "good": (UPDATE, {}),
    "edit": (UPDATE, {"compared": EDIT}),
    "no-op": ((AS_SITE,), {"compared": UNCHANGED}),
    "dry": ((*UPDATE, "--check"), {}),
    "canary": ((*UPDATE, "-e", "canary=true"), {"compared": CANARY}),
    "rolled-back": (UPDATE, {"verdicts": [ROLLED_BACK]}),
}


# These keys have random values, or those of this process and this computer.
UNSTABLE = {"key", "envelope_key", "order", "owner", "lock_owner", "cache"}


def stable(value):
    if not isinstance(value, dict):
        return value
    return {key: bool(one) if key in UNSTABLE else stable(one) for key, one in value.items()}


@pytest.mark.parametrize("name", RELEASES)
@pytest.mark.extended
def test_a_release_matches_its_recording(tmp_path, monkeypatch, name):
    """`calls` has each module, and the replaced functions that it or the controller then calls."""
    monkeypatch.setenv("NOTE_MODULES", "1")
    command, cluster = RELEASES[name]
    done = release(tmp_path, *command, more={UNLOCK: [({}, {})]}, **cluster)
    assert done.code == (2 if name == "rolled-back" else 0), done.output
    (file,) = tmp_path.glob("stage/artifacts/*/result.json")
    result = {**json.loads(file.read_text()), "started": None, "seconds": None}
    preflight = ("_host_info", CLUSTER_PLAN, CREDENTIALS)
    calls = [
        {
            "function" if call["module"] in FUNCTIONS else "module": call["module"],
            "with": stable(call["args"]),
            **({"seen": call["seen"]} if call["seen"] else {}),
        }
        for call in done.calls
        if not call["module"].endswith(preflight)
    ]
    found = {"plan": first_plan(tmp_path), "result": result, "calls": calls}
    assert_as_recorded(name, found, tmp_path)


def modules_run(output):
    """Return the modules that -vvv shows on the manager. The facts come from a stand-in."""
    return re.findall(r"Using module file \S+/(\w+)\.py", output)


VALUE = {
    "plan": {"web": {"action": "changed", "reasons": ["config"], "changes": ["environment A"]}}
}


@pytest.mark.parametrize(
    ("command", "compared"),
    [
        pytest.param(UPDATE, EDIT, id="an edit"),
        pytest.param(("deploy.yml", "-e", "pull=false"), VALUE, id="a value"),
        pytest.param(("rollback.yml", "-e", "release=1"), EDIT, id="a rollback"),
    ],
)
@pytest.mark.extended
def test_new_images_or_values_take_one_call_to_begin_and_one_to_act(tmp_path, command, compared):
    done = release(tmp_path, *command, "-vvv", compared=compared)
    assert done.code == 0, done.output
    assert modules_run(done.output) == ["_release_begin", "_release_act", "_release_finish"]
    assert done.order(TRY_LOCK, "_stack_lock") == [TRY_LOCK, "_stack_lock"]
    assert done.of("_stack_lock")[0]["args"]["state"] == "released"
    (deployed,) = done.deployments
    assert deployed["seen"]["compose"] == ["0o600", PLAN["text"]]


SCALED = {"plan": {"web": {"action": "changed", "reasons": ["replicas"], "changes": []}}}


def test_scale_releases_the_record_and_nothing_of_the_files(tmp_path, monkeypatch):
    monkeypatch.setitem(RUNNING["current"], "replicas", {"web": 4})
    files = PLAIN | {"token.txt": "walnut-1234"}
    files["stack.yml"] = files["stack.yml"].replace("configs: [page]", "secrets: [token]")
    files["stack.yml"] += "secrets: {token: {file: token.txt}}"
    # The values of `stack_secrets` are those that a task's log must not show.
    copy = {"content": "{{ stack_secrets | to_json }}", "dest": str(tmp_path / "masked")}
    files["hook.yml"] = json.dumps([{"ansible.builtin.copy": copy}])
    definition = {**DEFINITION, "hooks": {"after": "hook.yml"}}
    files["definition.yml"] = json.dumps({"stack_definition": definition})
    done = release(tmp_path, "scale.yml", "-e", "web=5", files=files, compared=SCALED)
    assert done.code == 0, done.output
    read, recorded = (call["args"] for call in done.of(READ, RECORD))
    assert (read["release"], read["replicas"], read["secret_names"]) == (1, {"web": 5}, {})
    assert (recorded["secrets"], recorded["scale"]["web"]["replicas"]) == ([], 5)
    assert done.order(DEPLOY, "docker_stack", "_http_smoke") == [DEPLOY]
    assert "token" in json.loads((tmp_path / "masked").read_text())
    # The stack file has 2 replicas, and the record keeps its own count.
    assert (recorded["scale"]["web"]["instead_of"], recorded.get("configured")) == (4, None)


def test_no_verbosity_prints_the_values_of_a_failed_release(tmp_path):
    document = {"services": {"web": {"image": "web:2", "environment": {"TOKEN": "walnut-1234"}}}}
    compared = {**EDIT, "compose": document, "text": json.dumps(document)}
    done = release(tmp_path, *UPDATE, "-vvv", compared=compared, verdicts=[ROLLED_BACK])
    assert (done.code, "walnut-1234" in json.dumps(done.calls)) == (2, True), done.output
    assert "walnut-1234" not in done.output


@pytest.mark.parametrize(
    "tried",
    [{TRY_LOCK: [({}, {"is_free": False})]}, {FINGERPRINT: [({}, {"fingerprint": "b"})]}],
    ids=["held", "newer"],
)
def test_a_release_after_another_run_plans_from_the_locked_state(tmp_path, tried):
    newer = {**RUNNING, "versions": {"web": 9}}
    lock = {**tried, f"{OURS}._stack_lock": [({}, newer)]}
    done = release(tmp_path, *UPDATE, compared=EDIT, more=lock)
    assert done.code == 0, done.output
    order = [TRY_LOCK, "_stack_lock", LOOK_UP, DEPLOY]
    assert done.order(*order) == [*order, "_stack_lock"]
    assert done.of("stack_verdict")[0]["args"]["before"] == {"web": 9}


@pytest.mark.extended
def test_a_manager_without_the_login_logs_in_before_a_rollback(tmp_path):
    no_login = {IS_LOGGED_IN: [({}, {"is_stored": False})]}
    done = release(tmp_path, "rollback.yml", "-e", "release=1", compared=EDIT, more=no_login)
    assert done.code == 0, done.output
    assert done.order("docker_login", DEPLOY, "docker_stack") == ["docker_login", DEPLOY]


@pytest.mark.extended
def test_a_file_that_cannot_be_written_fails_without_a_record_or_a_rollback(tmp_path):
    (tmp_path / "manager").write_text("a file in place of the folder")
    done = release(tmp_path, *UPDATE, compared=EDIT)
    assert done.code == 2, done.output
    assert "cannot be written" in done.output
    assert done.order(*WORK) == [COMPARE]


@pytest.mark.extended
def test_the_tag_images_looks_the_images_up_and_deploys_nothing(tmp_path):
    preflight = {**AS_SITE[0], "vars": {**AS_SITE[0]["vars"], "preflight_parts": ["images"]}}
    done = release(tmp_path, [preflight, AS_SITE[1]], "--tags=images", "-e", "tag=2")
    assert done.code == 0, done.output
    assert done.order(LOOK_UP, "_image_info", READ, *WORK) == [LOOK_UP]


@pytest.mark.extended
def test_one_run_deploys_and_records_several_stacks_of_a_repository(tmp_path):
    git = ["git", "-C", tmp_path, "-c", "user.name=Ann", "-c", "user.email=ann@example.org"]
    subprocess.run([*git, "init", "--quiet"], check=True)
    subprocess.run([*git, "commit", "--quiet", "--allow-empty", "-m", "Add a blog"], check=True)
    (tmp_path / "stacks/blog").mkdir(parents=True)
    (tmp_path / "stacks/blog/stack.yml").write_text("services: {web: {image: 'web:1'}}")
    preflight, each_stack = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[:2]
    preflight["vars"] = {**AS_SITE[0]["vars"], "preflight_stacks": True}
    done = release(tmp_path, [preflight, each_stack, AS_SITE[1]], stacks=["shop", "blog"])
    assert done.code == 0, done.output
    assert sorted(call["args"]["name"] for call in done.of("docker_stack")) == ["blog", "shop"]
    sources = [call["args"]["source"] for call in done.calls if "source" in call["args"]]
    assert [source["subject"] for source in sources] == ["Add a blog"] * 2


INPUTS = [
    "name",
    "template",
    "document",
    "configs",
    "settings",
    "images",
    "release_tag",
    "recorded",
    "cluster",
    "secrets",
    "secrets_kept",
    "secret_key",
    "running",
    "volumes",
    "before",
    "hooks",
    "scale",
    "tag_from",
    "canary",
    "serial",
    "pipeline",
    "keep_images",
    "recreate",
    "force",
    "lint_remarks",
    "image_info",
    "lint_rules",
    "registries",
    "smoke",
    "nodes",
    "host_info.hostname",
]
ALL_INPUTS = "{{ {" + ", ".join(f"'{n}': stack_{n} | default(0)" for n in INPUTS) + "} | to_json }}"


@pytest.mark.extended
def test_no_variable_overrides_the_resolved_configuration(tmp_path):
    hooks = {"before": "hook.yml", "after": "hook.yml"}
    definition = {**DEFINITION, "hooks": hooks, "images": {"web": "web:2"}}
    definition |= {"settings": {"port": 80}, "secrets": {"token": "sesame"}}
    copy = {"content": "{{ hook.tag }}", "dest": f"{tmp_path}/{{{{ hook.verdict or 'before' }}}}"}
    files = {
        "compose.yml.j2": f"# {ALL_INPUTS}\nservices: {{web: {{image: '{{{{ image.web }}}}'}}}}\n",
        "definition.yml": json.dumps({"stack_definition": definition}),
        "hook.yml": json.dumps([{"ansible.builtin.copy": copy}]),
    }
    playbook = [{"import_playbook": "rolling_update.yml", "vars": {"stack_recreate": ["web"]}}]
    fact = {"ansible.builtin.set_fact": {"stack_serial": 3}}
    playbook.insert(0, {"hosts": "all", "gather_facts": False, "tasks": [fact]})
    extra = json.dumps({"stack_timeout": "77"})
    inventory = {"stack_before": ["web"], "stack_who": "ann for {{ stack_images | first }}"}
    done = release(tmp_path, playbook, "-e", extra, files=files, **inventory)
    assert done.code == 0, done.output
    compared, recorded = (call["args"] for call in done.of(COMPARE, RECORD))
    assert (compared["serial"], compared["recreate"], compared["jobs"]) == (0, [], [])
    assert recorded["who"] == "ann for web"
    assert done.of("stack_verdict")[0]["args"]["timeout"] == 77
    seen = json.loads(compared["compose_text"].splitlines()[0].removeprefix("# "))
    for hook in ("before", "converged"):
        assert (tmp_path / hook).read_text() == seen["release_tag"]
    assert_as_recorded("inputs", seen, tmp_path)


def test_the_copies_of_volume_keep_reach_its_release(tmp_path):
    """Without them, the release replaces the tasks and leaves the new volume empty."""
    kept = {"service": "", "services": ["web"], "copies": [{"volume": "shop_data"}]}
    done = release(tmp_path, "rolling_update.yml", stack_kept=kept)
    assert "Keep data | Find the node of each volume" in done.output, done.output
    assert not done.deployments  # the stand-ins have no such copy, so the release ends there


@pytest.mark.extended
def test_the_lint_plans_with_images_that_have_no_digest_yet(tmp_path):
    rendered = tmp_path / "rendered.yml"
    files = {**PLAIN, "stack.yml": "services: {api: {build: .}}", "Dockerfile": "FROM scratch"}
    del files["definition.yml"]
    done = release(tmp_path, "lint.yml", "-e", f"render={rendered}", files=files)
    assert done.code == 0, done.output
    _running, compared = done.of("_stack_release", COMPARE, RECORD)
    services = yaml.safe_load(compared["args"]["compose_text"])["services"]
    assert services["api"]["image"] == "registry.swarm.internal:5443/shop/api:1"
    steps = (LOOK_UP, "_image_info", LINT, DEPLOY, "docker_stack")
    assert done.order(*steps) == ["_image_info", LINT]
    assert [image["tag"] for image in done.of(LINT)[0]["args"]["images"]] == ["2"]
    assert rendered.read_text().endswith(f"\n{PLAN['text']}")  # after the header
