"""A command is rejected, asks or saves a copy, for the tasks that it really replaces."""

import json
from dataclasses import asdict, replace
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import observing
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.signatures import (
    decode,
    invoke,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import (
    container_data as checks,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import replaced_tasks
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import RunResult
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_data import (
    DISPOSABLE,
    TaskWrites,
    Written,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_writes import (
    ScanError,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls.container_data import (
    Selection,
    count,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import printing
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import (
    container_choice,
    container_data,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.container_data import (
    Mode,
)
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.stand_ins import CONTROLLER

DATABASE = Written("/app/db", "/app", 1, 4096, "SQLite", among_sources=True)
UPLOADS = Written("/app/media", "/app/media", 30, 1_200_000)
SNAPSHOT = Written("/data/dump.rdb", "/data", 1, 90, is_guess=True)
SAVED = [{"node": "w1", "tasks": {"t2": []}}]


def facts(written=(DATABASE, UPLOADS), **service):
    """The second task of shop_web has data, and runs on the worker."""
    node = {"id": "n2", "hostname": "w1", "role": "worker", "availability": "active"}
    service = {"mode": "replicated", "secrets": ["shop_key_0123456789ab"], **service}
    return {
        "m1": {
            "stacks": {"shop": {"services": {"web": service}}},
            "swarm": {"node_id": "n1", "nodes": [{**node, "labels": {"disk": "ssd"}}]},
        },
        "w1": {
            "swarm": {"node_id": "n2"},
            "container_writes": [
                asdict(TaskWrites("shop", "shop_web", "t2", 2, "c", True, written))
            ],
        },
    }


def task(slot, node):
    state = {"State": "running"}
    return {"ID": f"t{slot}", "ServiceID": "s", "Slot": slot, "NodeID": node, "Status": state}


def comparison(body=None, **change):
    change = {"action": "changed", "reasons": ["image"], "changes": [], **change}
    return Comparison(
        True,
        ["web"],
        60,
        compose={"services": {"web": {"image": "web:2", **(body or {})}}},
        plan={"web": {"unjudged": False, "replicas_to": 2, **change}},
    )


class Run:
    """Stands in for the action, its terminal and the manager."""

    def __init__(self):
        self._loader = DataLoader()
        self._templar, self._task = Templar(self._loader), SimpleNamespace(check_mode=False)
        self._display, self.questions, self.answer = self, 0, b"y"
        self.lines = []

    def prompt_until(self, _text):
        self.questions += 1
        return self.answer

    def display(self, line, **_options):
        self.lines.append(line)

    warning = display

    def get(self, path, **_query):
        nodes = [{"ID": "n2", "Spec": {"Labels": {"disk": "ssd"}}}]
        return [task(1, "n2"), task(2, "n2")] if path == "/tasks" else nodes

    def data(self, known=None, rules=None, **variables):
        hostvars = {name: {"preflight_host": one} for name, one in (known or facts()).items()}
        groups = {"managers": ["m1"], "workers": ["w1"]}
        data = container_data.ContainerData(
            self, {"groups": groups, "hostvars": hostvars, **variables}
        )
        data.use_rules("shop", rules or {"errors": []})
        return data

    def released(self, compared, **variables):
        tasks = self.data(**variables).replaced_by("shop", compared, self)
        return [one.path for task in tasks for one in task.writes.written]


@pytest.fixture
def run(tmp_path, monkeypatch):
    monkeypatch.setattr(printing, "run_file", lambda name: tmp_path / name)
    monkeypatch.setattr(
        printing, "refuse", lambda _action, lines, **more: {"failed": True, "lines": lines, **more}
    )
    return Run()


def placed(constraint):
    return {"deploy": {"placement": {"constraints": [constraint]}}}


CONFIG = {"reasons": ["config"]}
RELEASES = {
    "a new image": (comparison(), True),
    "unchanged": (comparison(action="unchanged", reasons=[]), False),
    "removed": (comparison(action="removed", reasons=[]), True),
    "a variable": (comparison(**CONFIG, changes=["deploy.labels a", "environment A"]), True),
    "unknown changes": (comparison(**CONFIG), True),
    "a route's label": (comparison(**CONFIG, changes=["deploy.labels a"]), False),
    "update settings": (comparison(**CONFIG, changes=["deploy.update_config"]), False),
    "a constraint that the node meets": (
        comparison(placed("node.labels.disk == ssd"), **CONFIG, changes=["deploy.placement"]),
        False,
    ),
    "a constraint for another node": (
        comparison(placed("node.labels.disk == hdd"), **CONFIG, changes=["deploy.placement"]),
        True,
    ),
    "more replicas": (comparison(reasons=["replicas"], replicas_to=3), False),
    "fewer replicas": (comparison(reasons=["replicas"], replicas_to=1), True),
    "scaled down by hand": (comparison(reasons=["replicas", "drift"], by_hand=[]), False),
    "edited by hand": (comparison(reasons=["drift"], by_hand=["hostname: only there"]), True),
    "a new volume, which starts empty": (comparison({"volumes": ["media:/app/media"]}), True),
}


@pytest.mark.parametrize(("compared", "counts"), RELEASES.values(), ids=RELEASES)
def test_a_release_checks_only_the_tasks_that_it_replaces(run, compared, counts):
    assert run.released(compared) == (["/app/db", "/app/media"] if counts else [])


def test_scaling_down_removes_the_last_tasks_of_the_fullest_node():
    tasks = [task(1, "a"), task(2, "a"), task(3, "b")]
    assert replaced_tasks.surplus(tasks, 2) == {"t2"}
    assert replaced_tasks.surplus(tasks, 1) == {"t2", "t3"}


def test_copied_and_disposable_paths_are_not_reported_as_data_loss(run):
    label = {"labels": {DISPOSABLE: "/app/db"}}
    assert run.released(comparison(label)) == ["/app/media"]
    assert run.released(comparison({"deploy": label})) == ["/app/media"]
    assert run.released(comparison(), known=facts(disposable=["/app/db"])) == ["/app/media"]
    assert run.released(comparison(), stack_copied_paths={"web": ["/app/media"]}) == ["/app/db"]


@pytest.mark.parametrize(
    ("rules", "variables", "levels"),
    [
        ({}, {}, ["error", "error"]),
        ({}, {"force": True}, ["error", "error"]),
        ({}, {"skip_checks": "container-database"}, ["warning", "error"]),
        ({}, {"skip_checks": "container-data,container-database"}, ["warning", "warning"]),
        ({"ignore": {"container-database": "a demo"}}, {}, ["error"]),
        ({"ignore": {"container-database": "a demo", "container-data": "a demo"}}, {}, []),
    ],
    ids=["no settings", "force", "one skipped", "both skipped", "one ignored", "both ignored"],
)
def test_only_a_rules_name_lets_a_command_delete_the_data(run, rules, variables, levels):
    data = run.data(rules=rules, **variables)
    result = data.protect(data.tasks)
    assert [one["level"] for one in result.get("container_data", ())] == levels
    assert result.get("failed", False) == ("error" in levels)
    assert not result.get("to_save")
    assert [str(one.level) for one in data.diagnose()] == levels


def test_copied_files_among_the_sources_excuse_their_folder_and_nothing_below_it(run):
    known = facts([Written("/app", "/app", 20, 900, among_sources=True), UPLOADS])
    copied = {"web": ["/app/1.csv"]}
    assert run.released(comparison(), known=known, stack_copied_paths=copied) == ["/app/media"]


def test_no_label_is_advised_for_an_unread_folder_with_code(run):
    data = run.data(facts([Written("/app", "/app", 0, 0, among_sources=True)]))
    assert DISPOSABLE not in "".join(data.protect(data.tasks)["lines"])
    assert DISPOSABLE not in data.diagnose()[0].remedy


def test_the_advice_extends_a_label_that_the_service_has(run):
    data = run.data()
    tasks = data.replaced_by("shop", comparison({"labels": {DISPOSABLE: "/app/media"}}), run)
    assert data.protect(tasks)["lines"][-3].endswith(f"add this to its label {DISPOSABLE}: /app/db")


def test_a_removed_service_must_return_before_its_data_is_kept(run):
    data = run.data()
    others = {"services": {"app": {"image": "app"}}}
    compared = replace(comparison(action="removed", reasons=[]), compose=others)
    lines = data.protect(data.replaced_by("shop", compared, run))["lines"]
    assert "put web back into the stack file" in lines[-1]
    assert DISPOSABLE not in "".join(lines)


def test_a_rejection_ends_with_one_command(run):
    data = run.data()
    lines = data.protect(data.tasks)["lines"]
    assert [line for line in lines if "ansible-playbook" in line] == lines[-1:]
    assert lines[-1].endswith("playbooks/volume_keep.yml -e stack=shop -e service=web")
    assert lines[-3].endswith(f"{DISPOSABLE}: /app/db,/app/media")


@pytest.mark.parametrize(
    ("mode", "variables", "written", "to_save"),
    [
        (Mode.SAVE, {}, [UPLOADS], SAVED),
        (Mode.REMOVE, {}, [DATABASE], SAVED),
        (Mode.REJECT, {"preflight_recovers": True}, [DATABASE], SAVED),
        (Mode.REJECT, {}, [SNAPSHOT], SAVED),
        (Mode.SAVE, {"skip_checks": "container-data"}, [UPLOADS], []),
        (Mode.DELETE, {}, [UPLOADS], []),
    ],
    ids=["rollback", "teardown", "recovery", "a cache", "skipped", "teardown with volumes"],
)
def test_a_command_that_goes_on_saves_a_copy(run, mode, variables, written, to_save):
    data = run.data(facts(written), **variables)
    result = data.protect(data.tasks, mode)
    assert (result.get("failed"), result["to_save"]) == (None, to_save)


def unscanned(worker, node_state="ready", read_only=False):
    """Return the facts in which the task of w1 runs, and w1 has these facts."""
    spec = {"Name": "shop_web", "Labels": {"com.docker.stack.namespace": "shop"}}
    container = {"ContainerSpec": {"ReadOnly": read_only}}
    running = checks.running_tasks(
        [{"ID": "s", "Spec": spec}],
        [{**task(2, "n2"), "DesiredState": "running", "Spec": container}],
        [{"ID": "n2", "Status": {"State": node_state}}],
    )
    return {"m1": {**facts()["m1"], "running_tasks": running}, "w1": worker}


UNREACHABLE, WORKER = {"left_out": {"w1": "no route"}}, {"swarm": {"node_id": "n2"}}
CUT_SHORT = asdict(replace(TaskWrites("shop", "shop_web", "t2", 2, "c", True), complete=False))


@pytest.mark.parametrize(
    ("known", "is_rejected"),
    [
        (unscanned(WORKER), False),
        (unscanned(UNREACHABLE), True),
        (unscanned({**WORKER, "scan_failure": "the engine does not respond"}), True),
        (unscanned({**WORKER, "container_writes": [CUT_SHORT]}), True),
        (unscanned(UNREACHABLE, node_state="down"), False),
        (unscanned(UNREACHABLE, read_only=True), False),
    ],
    ids=["clean", "unreachable", "failed", "cut short", "down", "read-only"],
)
def test_a_task_without_a_finished_scan_is_not_clean(run, known, is_rejected):
    data = run.data(known)
    tasks = data.replaced_by("shop", comparison(), run)
    assert data.protect(tasks).get("failed", False) == is_rejected
    assert data.protect(tasks, Mode.REMOVE).get("failed", False) == is_rejected
    assert "failed" not in data.protect(tasks, Mode.SAVE)
    assert "failed" not in run.data(known, skip_checks="container-data").protect(tasks)


def test_the_scan_after_the_build_replaces_that_of_preflight(run):
    data = run.data(unscanned(WORKER))
    data.use_scan("w1", {"container_writes": facts()["w1"]["container_writes"]})
    assert data.protect(data.replaced_by("shop", comparison(), run))["failed"]


def test_a_failed_scan_after_the_build_rejects_the_release(run, monkeypatch):
    def fail(_engine):
        raise ScanError("the engine does not respond")

    monkeypatch.setattr(observing.Scanner, "of", fail)
    data = run.data(unscanned(WORKER))
    data.use_scan("w1", observing._rescan(None, "shop")["scan"])
    result = data.protect(data.replaced_by("shop", comparison(), run))
    assert result["failed"]
    assert "the engine does not respond" in str(result)


OVERRIDE = "services:\n  web:\n    image: web\n"


@pytest.fixture
def answer(run, tmp_path, monkeypatch):
    """`answer(text)` returns a release's result, and the service's labels in the stack file."""
    file = tmp_path / "compose.server.yml"
    file.write_text(OVERRIDE)
    stack = SimpleNamespace(folder=str(tmp_path), files=[file.name])
    monkeypatch.setattr(container_choice, "Context", lambda *_given: SimpleNamespace(stack=stack))

    def release(text):
        run.answer, data = text, run.data()
        compared = comparison({"labels": {DISPOSABLE: "/app/thumbs"}})
        result = container_choice.protect_or_ask(run, {}, data, data.tasks, compared)
        return result, yaml.safe_load(file.read_text())["services"]["web"].get("labels")

    return release


@pytest.mark.parametrize("text", [b"", b"y"])
def test_any_other_answer_in_a_terminal_cancels_the_release(answer, text):
    result, labels = answer(text)
    assert (result["failed"], result.get("to_keep"), labels) == (True, None, None)


def test_the_answer_keep_hands_the_service_to_volume_keep(answer):
    result, labels = answer(b"k")
    assert (result["failed"], result["to_keep"], labels) == (True, ["web"], None)


def test_the_answer_disposable_extends_the_label_and_continues(answer):
    assert answer(b"d") == ({"to_save": []}, {DISPOSABLE: "/app/thumbs,/app/db,/app/media"})


def test_a_dry_run_asks_nothing_and_is_rejected(run, answer):
    run._task.check_mode = True
    result, labels = answer(b"d")
    assert (result["failed"], labels, run.questions) == (True, None, 0)


def changes(managers=("m1",), purge=False, **spec):
    specs = [{"hostname": "w1", **spec}]
    given = {"specs": specs, "purge_labels": purge, "protected": [], "managers": managers}
    return {"node_changes": given}


@pytest.mark.parametrize(
    ("options", "selected"),
    [
        ({}, True),
        ({"stack": "blog"}, False),
        ({"stack": "shop", "services": ["web"]}, True),
        ({"services": ["shop_web"]}, True),
        ({"services": []}, False),
        ({"nodes": ["m1"]}, False),
        ({"nodes": ["w1"]}, True),
        ({"secrets": ["key"]}, True),
        ({"secrets": ["other"]}, False),
        (changes(labels={"zone": "a"}), False),
        (changes(availability="pause"), False),
        (changes(availability="drain"), True),
        (changes(labels={"disk": "hdd"}), True),
        (changes(purge=True), True),
        (changes(managers=["m1", "w1"]), True),
    ],
)
def test_the_options_select_the_tasks(run, options, selected):
    data = run.data(facts(constraints=["node.labels.disk == ssd", "node.role == worker"]))
    assert decode(Selection, options).includes(data.tasks[0], data.facts) == selected


PROTECT = "container_data.protect"
SHOP = {"__stack": "shop", "stack_name": "shop", "stack_saves_data": False}
DRAINED = {"specs": [{"hostname": "w1", "availability": "drain"}]}
RELABELLED = {"specs": [{"hostname": "w1", "labels": {"disk": "hdd"}}]}
PLAN = {"preflight_plan": {"exists": True}, "__managers": ["m1"]}
# A file with the task, the variables that it reads, and the database's level or "saved".
COMMANDS = [
    ("playbooks/restart.yml", SHOP, "error"),
    ("playbooks/restart.yml", {**SHOP, "service": "cache"}, None),
    ("playbooks/stop.yml", {**SHOP, "__run": {"services": []}}, "error"),
    ("playbooks/teardown.yml", {"__stack": "blog"}, None),
    ("playbooks/teardown.yml", {"__stack": "blog", "swarm": "true"}, "saved"),
    ("playbooks/rotate_secrets.yml", {**SHOP, "__inputs": {"renewable": ["key"]}}, "error"),
    ("playbooks/site.yml", {**PLAN, "__cluster": DRAINED}, "saved"),
    ("playbooks/site.yml", {**PLAN, "__cluster": RELABELLED}, "error"),
    ("playbooks/site.yml", {**PLAN, "__cluster": {"specs": []}}, None),
    ("playbooks/tasks/volumes_replace.yml", {"__plan": {"stop": ["shop_web"]}}, "error"),
    (
        "playbooks/tasks/volumes_replace.yml",
        {"__plan": {"stop": ["shop_web"]}, "preflight_recovers": True},
        "saved",
    ),
    ("roles/archive/tasks/make.yml", {"archive_plan": {"copied_from": "w1"}}, "error"),
    ("roles/archive/tasks/make.yml", {"archive_plan": {"copied_from": ""}}, None),
    (
        "roles/stack/tasks/move.yml",
        {**SHOP, "__stack_move": {"services": ["web"], "needed": True}},
        "error",
    ),
    ("roles/stack/tasks/spread.yml", {**SHOP, "__stack_uneven": {"spread": ["web"]}}, "error"),
    ("roles/stack/tasks/spread.yml", {**SHOP, "__stack_uneven": {"skipped": True}}, None),
    (
        "roles/stack/tasks/spread.yml",
        {**SHOP, "__stack_uneven": {"spread": ["web"]}, "stack_saves_data": True},
        "saved",
    ),
    ("playbooks/teardown.yml", {**SHOP, "volumes": "true"}, "warning"),
]


def task_in(file):
    entries = yaml.safe_load((PROJECT / file).read_text())
    inner = [task for one in entries for key in ("pre_tasks", "tasks") for task in one.get(key, ())]
    tasks = reversed([*entries, *inner])
    return next(task for task in tasks if task.get(CONTROLLER, {}).get("call") == PROTECT)


def test_each_command_is_rejected_or_saves_a_copy_without_any_setting(tmp_path):
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "compose.yml").write_text("services: {web: {image: web}}")
    known = json.loads(json.dumps(facts(constraints=["node.labels.disk == ssd"])))
    inventory = {
        group: {"hosts": {name: {"preflight_host": known[name]}}}
        for group, name in (("managers", "m1"), ("workers", "w1"))
    }
    inventory["all"] = {"vars": {"stacks_dir": str(folder.parent), "stack": "monsterstack"}}
    tasks = [
        {**task_in(file), "vars": variables, "register": f"run{number}", "ignore_errors": True}
        for number, (file, variables, _level) in enumerate(COMMANDS)
    ]
    levels = [
        f"('saved' if run{n}.to_save | default([]) "
        f"else run{n}.container_data[0].level | default(none))"
        for n in range(len(tasks))
    ]
    tasks.append({"debug": {"msg": f"LEVELS {{{{ [{', '.join(levels)}] | join(',') }}}} END"}})
    play = {"hosts": "m1", "gather_facts": False, "tasks": tasks}
    (tmp_path / "hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = ansible_playbook("-i", "hosts.yml", "play.yml", cwd=tmp_path, timeout=300)
    expected = [str(level) for _file, _variables, level in COMMANDS]
    assert done.stdout.split("LEVELS")[1].split()[0].split(",") == expected, done.stdout
    assert f"ignored={expected.count('error')}" in done.stdout


@pytest.mark.parametrize(("stack", "tasks"), [("shop", 1), ("blog", 0)])
def test_the_tasks_with_data_are_counted_without_a_rejection(run, stack, tasks):
    run.variables = {
        "groups": {"workers": ["w1"]},
        "hostvars": {"w1": {"preflight_host": facts()["w1"]}},
    }
    result = invoke(count, {"controller": lambda: run}, {"stack": stack})
    assert result == {"changed": False, "tasks": tasks}


def test_result_json_has_the_findings(run):
    data, result = run.data(), RunResult("stop.yml", "")
    result.take("_controller", "m1", {"call": PROTECT}, data.protect(data.tasks))
    assert result.document(1, False, [], [])["container_data"][1] == {
        "rule": "container-data",
        "level": "error",
        "stack": "shop",
        "service": "web",
        "node": "w1",
        "database": "",
        "path": "/app/media",
        "folder": "/app/media",
        "files": 30,
        "size": 1_200_000,
    }
