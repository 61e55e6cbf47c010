"""In one site.yml, a stack waits for the edge, and not for another stack's jobs."""

import json
from functools import partial
from types import SimpleNamespace

import pytest
import yaml
from ansible.inventory.host import Host

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge import wait as edge_wait
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.independence import (
    Traits,
    are_independent,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.run_locks import RunLocks
from tests.unit.function_stand_ins import COMPARE, WAIT
from tests.unit.release import test_recordings as recordings
from tests.unit.release.test_role import JOB
from tests.unit.stand_ins import OURS, PROJECT, Stage


def traits(name, networks=(), web=None, **given):
    inputs = {"name": name, "folder": f"{PROJECT}/stacks/{name}", "before": [], "hook_files": {}}
    shared = {one: {"external": True} for one in networks}
    services = {"web": {"image": "web:1", **(web or {})}}
    return Traits.of(inputs | given, {"networks": shared, "services": services})


def routed(name, host, shared="false"):
    labels = {
        "traefik.enable": "true",
        f"traefik.http.routers.{name}.rule": f"Host(`{host}`) && PathPrefix(`/{name}`)",
        f"traefik.http.services.{name}.loadbalancer.server.port": "80",
        "monsterstack.swarm.shared-edge": shared,
    }
    return traits(name, ["edge"], {"networks": ["edge"], "deploy": {"labels": labels}})


SHOP = traits("shop", ["edge", "postgres", "api"], before=["migrate"])
RUNS = {
    "a job": ([SHOP, traits("blog", ["edge", "postgres"])], 2, [], True),
    "no job": ([traits("shop"), traits("blog")], 2, [], False),
    "only the first stack's job": ([traits("postgres", before=["a"]), traits("b")], 2, [], False),
    "a hook": ([SHOP, traits("blog", hook_files={"before": "ask.yml"})], 2, [], False),
    "a shared network": ([SHOP, traits("blog", ["api"])], 2, [], False),
    "the other's network": ([SHOP, traits("blog", ["shop_default"])], 2, [], False),
    "two hosts": ([SHOP, routed("a", "a.test"), routed("b", "b.test")], 3, [], True),
    "one host": ([SHOP, routed("a", "a.test"), routed("b", "A.test")], 3, [], False),
    "shared-edge": ([SHOP, routed("a", "a.test", "true")], 2, [], False),
    "in edge without a route": (
        [SHOP, traits("a", ["edge"], {"networks": ["edge"]})],
        2,
        [],
        False,
    ),
    "too few forks": ([SHOP, traits("edge")], 1, [], False),
    "a stopped edge": ([SHOP, traits("edge")], 2, ["edge"], False),
}


@pytest.mark.parametrize(("stacks", "forks", "stopped", "expected"), RUNS.values(), ids=RUNS)
def test_stacks_are_independent_only_where_that_is_safe(stacks, forks, stopped, expected):
    assert are_independent(stacks, forks, stopped) is expected


def test_a_lock_released_during_a_renewal_stops_no_other_stack(tmp_path):
    locks = RunLocks(1, tmp_path)
    locks.taken("shop_lock")
    locks.taken("blog_lock")
    locks.note_lost({"blog_lock"})
    assert locks.lost()
    locks.released("blog_lock")
    assert not locks.lost()


def test_a_lock_stays_lost_until_it_is_taken_again(tmp_path):
    locks = RunLocks(1, tmp_path)
    locks.taken("shop_lock")
    locks.note_lost({"shop_lock"})
    locks.taken("blog_lock")
    assert locks.lost()
    locks.taken("shop_lock")
    assert not locks.lost()


@pytest.mark.parametrize("event", ["failed", "unreachable"])
def test_only_the_edges_own_failure_ends_the_wait(tmp_path, monkeypatch, event):
    monkeypatch.setattr(edge_wait, "run_file", tmp_path.joinpath)
    callback = edge_wait.CallbackModule()
    callback.v2_playbook_on_play_start(SimpleNamespace(strategy="ansible.builtin.free"))
    for name, waits in (("stack shop", True), ("stack edge", False)):
        result = SimpleNamespace(host=Host(name), task=SimpleNamespace(_parent=None))
        getattr(callback, f"v2_runner_on_{event}")(result)
        assert (tmp_path / edge_wait.PENDING).exists() is waits


# The edge gets its verdict once blog waits for it, and shop's job ends after blog's smoke test.
GATES = """
import os
from pathlib import Path

from ..module_utils.engine.waiting import wait_until
from ..plugin_utils.output import progress

class ActionModule(ActionModule):
    def run(self, tmp=None, task_vars=None):
        calls = Path(os.environ["STAND_INS"], "calls")
        gates = {
            "edge": lambda: progress.status("stack blog"),
            "shop": lambda: "_http_smoke" in calls.read_text(),
        }
        assert wait_until(gates.get(task_vars["stack"], lambda: True), 90, 0.1)
        return super().run(tmp, task_vars)
"""
SMOKE = """
import json, os

def note(self, args, task_vars):
    with open(os.environ["STAND_INS"] + "/calls", "a") as file:
        print(json.dumps({"module": "._http_smoke", "row": "", "host": "stack blog"}), file=file)
    return {}

ActionModule._from_here = note
"""


@pytest.mark.extended
def test_a_stack_waits_for_the_edge_but_not_for_another_stacks_job(tmp_path, monkeypatch):
    def gated_stage(folder, answers):
        compared = answers[COMPARE]
        plan = compared.pop()[1]
        for name, steps in {"shop": [JOB], "blog": [], "edge": []}.items():
            compared.append(({"stack": name}, {**plan, "steps": steps}))
        stage = Stage(folder, {**answers, f"{OURS}._stack_obstacles:remove_job": [({}, {})]})
        actions = stage.swarm / "plugins/action"
        real = (PROJECT / "plugins/action/_http_smoke.py").read_text()
        stage._put(actions / "_http_smoke.py", real + SMOKE)
        for action in (actions / "stack_verdict.py", actions / "_release_step.py"):
            stage._put(action, action.read_text() + GATES)
        return stage

    def files(*services, **definition):
        document = {"services": {name: {"image": "web:1"} for name in services}}
        definition = {"stack_definition": definition}
        return {"stack.yml": json.dumps(document), "definition.yml": json.dumps(definition)}

    route = {"service": "web", "port": 80, "host": "blog.example.com"}
    blog = files("web", routes=[route], smoke=[{"name": "page", "path": "/"}])
    for stack, texts in {"blog": blog, "edge": {**files("web"), ".env": ""}}.items():
        (tmp_path / "stacks" / stack).mkdir(parents=True)
        for name, text in texts.items():
            (tmp_path / "stacks" / stack / name).write_text(text)
    monkeypatch.setattr(recordings, "Stage", gated_stage)
    preflight, each_stack = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[:2]
    preflight["vars"] = {**recordings.AS_SITE[0]["vars"], "preflight_stacks": True}
    plays = [preflight, each_stack, recordings.AS_SITE[1]]
    shop = files("web", "migrate", before=["migrate"])
    done = recordings.release(tmp_path, plays, files=shop, stacks=["shop", "blog", "edge"])
    assert done.code == 0, done.output
    checks = done.of(WAIT, "stack_verdict", "_http_smoke")
    order = [(call.get("host") or call["args"]["stack"]).removeprefix("stack ") for call in checks]
    assert order == ["blog", "edge", "blog", "shop", "shop"], done.output


@pytest.mark.parametrize("others", [[], ["https://index.docker.io/v1/"]], ids=["missing", "stored"])
@pytest.mark.extended
def test_stacks_are_released_together_while_a_login_is_missing(tmp_path, monkeypatch, others):
    facts = partial(recordings.info, logged_in=["registry.test:5443", *others])
    monkeypatch.setattr(recordings, "info", facts)
    text = json.dumps({"services": {name: {"image": "web:1"} for name in ("web", "migrate")}})
    (tmp_path / "stacks/blog").mkdir(parents=True)
    (tmp_path / "stacks/blog/stack.yml").write_text(text)
    preflight, each_stack, *later = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())
    login = next(play for play in later if play["name"].startswith("Log in"))
    preflight["vars"] = {**recordings.AS_SITE[0]["vars"], "preflight_stacks": True}
    check = {"that": f"preflight_together.independent == {bool(others)}"}
    each_stack["tasks"].append({"ansible.builtin.assert": check})
    done = recordings.release(
        tmp_path,
        [preflight, each_stack, login],
        files={"stack.yml": text, "definition.yml": "stack_definition: {before: [migrate]}"},
        stacks=["shop", "blog"],
        registry_host="registry.test",
        registries=[{"address": "docker.io", "username": "ann", "password": "secret"}],
    )
    assert done.code == 0, done.output
    # A stored login may be out of date, so it is renewed once, and not by two stacks at a time.
    assert [call["host"] for call in done.of("docker_login")] == ["m1"] * 2 * len(others)
