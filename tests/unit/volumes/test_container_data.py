"""A command is rejected, asks or warns, for the tasks that it really replaces."""

import json
from dataclasses import asdict
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.action._container_data import SPEC, is_selected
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
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import printing
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import container_data
from tests.unit.playing import PROJECT, ansible_playbook

DATABASE = Written("/app/db", "/app", 1, 4096, "SQLite", among_sources=True)
UPLOADS = Written("/app/media", "/app/media", 30, 1_200_000)
NEW_PROJECT = {"errors": ["container-database"]}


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

    def prompt_until(self, _text):
        self.questions += 1
        return self.answer

    def display(self, *_words, **_options):
        pass

    warning = display

    def get(self, path, **_query):
        nodes = [{"ID": "n2", "Spec": {"Labels": {"disk": "ssd"}}}]
        return [task(1, "n2"), task(2, "n2")] if path == "/tasks" else nodes

    def data(self, known=None, rules=None, **variables):
        hostvars = {name: {"survey_host": one} for name, one in (known or facts()).items()}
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
        printing, "refuse", lambda _action, _lines, **more: {"failed": True, **more}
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
    ("rules", "variables", "levels", "questions"),
    [
        (NEW_PROJECT, {}, ["error", "warning"], 0),
        (NEW_PROJECT, {"force": True}, ["error", "warning"], 0),
        ({"strict": True}, {}, ["error", "warning"], 0),
        ({}, {}, ["warning", "warning"], 1),
        (NEW_PROJECT, {"skip_checks": "container-database"}, ["warning", "warning"], 0),
        ({"ignore": {"container-database": "a demo"}}, {}, ["warning"], 0),
    ],
    ids=["new", "force", "strict", "older", "skipped", "ignored"],
)
def test_the_lint_rules_set_the_severity_of_a_database_in_a_container(
    run, rules, variables, levels, questions
):
    data = run.data(rules=rules, **variables)
    result = data.protect(data.tasks)
    assert [one["level"] for one in result["container_data"]] == levels
    assert (result.get("failed", False), run.questions) == ("error" in levels, questions)
    assert [str(one.level) for one in data.diagnose()] == levels


def test_a_run_prompts_until_the_loss_is_confirmed_once(run):
    data, run.answer = run.data(), b""
    assert data.protect(data.tasks)["failed"]
    run.answer = b"y"
    assert "failed" not in data.protect(data.tasks)
    assert (data.protect(data.tasks), run.questions) == ({}, 2)


@pytest.mark.parametrize("case", ["dry run", "accepted", "no database"])
def test_a_dry_run_an_accepted_loss_and_plain_files_only_warn(run, case):
    run._task.check_mode = case == "dry run"
    known = facts([UPLOADS]) if case == "no database" else facts()
    data = run.data(known, NEW_PROJECT if case == "accepted" else {})
    result = data.protect(data.tasks, is_accepted=case == "accepted")
    assert {one["level"] for one in result["container_data"]} == {"warning"}
    assert (result.get("failed"), run.questions) == (None, 0)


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
    args = {name: option.get("default") for name, option in SPEC.items()} | options
    assert is_selected(data.tasks[0], args, data.facts) == selected


ACTION = "monsterstack.swarm._container_data"
SHOP = {"__stack": "shop", "stack_name": "shop"}
DRAINED = {"specs": [{"hostname": "w1", "availability": "drain"}]}
PLAN = {"survey_plan": {"exists": True}, "__managers": ["m1"]}
# A file with the task, the variables that it reads, and the level of the database's finding.
COMMANDS = [
    ("playbooks/restart.yml", SHOP, "error"),
    ("playbooks/restart.yml", {**SHOP, "service": "cache"}, None),
    ("playbooks/stop.yml", {**SHOP, "__run": {"services": []}}, "error"),
    ("playbooks/teardown.yml", {"__stack": "blog"}, None),
    ("playbooks/teardown.yml", {"__stack": "blog", "swarm": "true"}, "error"),
    ("playbooks/node_remove.yml", {"__run": {"named_nodes": ["w1"]}}, "error"),
    ("playbooks/rotate_secrets.yml", {**SHOP, "__inputs": {"renewable": ["key"]}}, "error"),
    ("playbooks/in_turn.yml", {}, "error"),
    ("playbooks/site.yml", {**PLAN, "__cluster": DRAINED}, "error"),
    ("playbooks/site.yml", {**PLAN, "__cluster": {"specs": []}}, None),
    ("playbooks/tasks/volumes_replace.yml", {"__plan": {"stop": ["shop_web"]}}, "error"),
    ("roles/archive/tasks/make.yml", {"archive_plan": {"copied_from": "w1"}}, "error"),
    ("roles/archive/tasks/make.yml", {"archive_plan": {"copied_from": ""}}, None),
    (
        "roles/stack/tasks/move.yml",
        {**SHOP, "__stack_move": {"services": ["web"], "needed": True}},
        "error",
    ),
    ("roles/stack/tasks/spread.yml", {**SHOP, "__stack_uneven": {"spread": ["web"]}}, "error"),
    ("roles/stack/tasks/spread.yml", {**SHOP, "__stack_uneven": {"skipped": True}}, None),
    # This one is last, because a run reports an accepted loss only once.
    ("playbooks/teardown.yml", {**SHOP, "volumes": "true"}, "warning"),
]


def task_in(file):
    entries = yaml.safe_load((PROJECT / file).read_text())
    inner = [task for one in entries for key in ("pre_tasks", "tasks") for task in one.get(key, ())]
    return next(task for task in [*entries, *inner] if ACTION in task)


def test_each_command_applies_the_lint_rules_of_the_affected_stack(tmp_path):
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "compose.yml").write_text("services: {web: {image: web}}")
    definition = {"stack_definition": {"lint": NEW_PROJECT}}
    (folder / "definition.yml").write_text(yaml.safe_dump(definition))
    known = json.loads(json.dumps(facts()))
    inventory = {
        group: {"hosts": {name: {"survey_host": known[name]}}}
        for group, name in (("managers", "m1"), ("workers", "w1"), ("wants_turn", "w1"))
    }
    inventory["all"] = {"vars": {"stacks_dir": str(folder.parent), "stack": "monsterstack"}}
    tasks = [
        {**task_in(file), "vars": variables, "register": f"run{number}", "ignore_errors": True}
        for number, (file, variables, _level) in enumerate(COMMANDS)
    ]
    levels = [f"run{n}.container_data[0].level | default(none)" for n in range(len(tasks))]
    tasks.append({"debug": {"msg": f"LEVELS {{{{ [{', '.join(levels)}] | join(',') }}}} END"}})
    play = {"hosts": "m1", "gather_facts": False, "tasks": tasks}
    (tmp_path / "hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = ansible_playbook("-i", "hosts.yml", "play.yml", cwd=tmp_path, timeout=300)
    expected = [str(level) for _file, _variables, level in COMMANDS]
    assert done.stdout.split("LEVELS")[1].split()[0].split(",") == expected, done.stdout
    assert f"ignored={expected.count('error')}" in done.stdout


def test_result_json_has_the_findings(run):
    data, result = run.data(rules=NEW_PROJECT), RunResult("stop.yml", "")
    result.take("_container_data", "m1", {}, data.protect(data.tasks))
    assert result.document(1, False, [], [])["container_data"][1] == {
        "rule": "container-data",
        "level": "warning",
        "stack": "shop",
        "service": "web",
        "node": "w1",
        "database": "",
        "path": "/app/media",
        "folder": "/app/media",
        "files": 30,
        "size": 1_200_000,
    }
