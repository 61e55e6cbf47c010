"""When a crashed task's log is printed, and what is masked in it."""

from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import progress
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import redaction
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.redaction import HIDDEN
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import task_logs, verdict
from tests.unit.rollout.test_verdict import NODES, NOW, service, task


def crash(name, **more):
    return task(name, "failed", **{"age": 1, "exit": 1, **more})


# Each row: the service's task in successive snapshots, the logs read, and the logs printed.
CRASHES = {
    "no crash": ([task("a", "starting")], [], []),
    "a crash loop": ([crash("a"), crash("a"), crash("b")], ["a"], ["a"]),
    "an empty log": ([crash("empty"), crash("empty"), crash("b")], ["empty", "b"], ["b"]),
    "unreadable logs": ([crash(f"bad{n}") for n in range(5)], ["bad0", "bad1", "bad2"], []),
    "before the release": ([crash("a", age=900)], [], []),
    "no container": ([task("a", "rejected", age=1, err="No such image")], [], []),
    "an unreachable node": ([crash("a", node="lost")], [], []),
}


@pytest.mark.parametrize(("tasks", "read", "printed"), CRASHES.values(), ids=CRASHES)
def test_only_the_first_crash_is_printed(tasks, read, printed, monkeypatch):
    requested, sent = [], []

    def raw(_method, path, _query, **_limits):
        requested.append(path.split("/")[2])
        if "bad" in path:
            raise EngineError(0, "timed out")
        return b"" if "empty" in path else requested[-1].encode()

    monkeypatch.setattr(progress, "event", lambda *message: sent.append(message))
    watch = verdict.Watch("shop", {"web": 3}, started=NOW - 20)
    logs = task_logs.CrashLogs(SimpleNamespace(raw=raw))
    for newest in tasks:
        snapshot = verdict.Snapshot([service()], [newest], frozenset([newest["ID"]]), NODES, NOW)
        logs.report(watch.crashed_tasks(watch.evaluate(snapshot), snapshot))
    assert requested == read
    assert sent == [(f"    web | {line}", progress.LOG) for line in printed]


MASKS = {
    "a value": (["TOKEN=correct-horse"], "bad token correct-horse", "bad token *"),
    "a short value": (["PIN=123"], "line 123: PIN=123", "line 123: PIN=*"),
    "a quoted value": (['TOKEN=pass"word'], r'{"token": "pass\"word"}', '{"token": "*"}'),
    "one line of a value": (["KEY=first line\nsecond line"], "at second line", "at *"),
    "the password of a URL value": (["DB=pg://app:s3cret@db/x"], "tried s3cret", "tried *"),
    "any URL": ([], "redis://:s3cret@cache:6379 is down", "redis://:*@cache:6379 is down"),
    "no secret": (["EMPTY="], "GET http://web:8000/a@b", "GET http://web:8000/a@b"),
}


@pytest.mark.parametrize(("variables", "line", "expected"), MASKS.values(), ids=MASKS)
def test_a_crash_log_has_no_environment_value(variables, line, expected):
    engine = SimpleNamespace(raw=lambda *_request, **_limits: line.encode())
    failed = {"ID": "a", "Spec": {"ContainerSpec": {"Env": variables}}}
    assert task_logs.read_crash_log(engine, failed).lines == [expected.replace("*", HIDDEN)]


@pytest.mark.parametrize(("truncated", "end"), [(True, HIDDEN), (False, "correct")])
def test_a_truncated_line_does_not_end_in_a_part_of_a_secret(truncated, end):
    assert redaction.masked("is correct", ["correct-horse"], truncated) == f"is {end}"
