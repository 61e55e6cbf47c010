"""logs.yml, stats.yml and exec.yml, with their real module and a stand-in for the engine."""

import json
from urllib.parse import parse_qs

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import containers
from ansible_collections.monsterstack.swarm.plugins.modules import _containers
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    Invocation,
)
from tests.unit.cli.test_live import CONTAINER, LABELS, engine, frame
from tests.unit.diagnostics.test_stats import FIRST, RECORDED, SECOND
from tests.unit.stand_ins import Stage

__all__ = ["engine"]

WEB = CONTAINER | {"Names": ["/shop_web.1.t"], "Labels": LABELS | {containers.STACK_LABEL: "shop"}}
ADVICE = "ansible-playbook playbooks/jobs.yml -e do=logs -e job=NAME"
KNOWN = {"shop": ["web"], "": ["registry"]}


@pytest.fixture
def play(engine, tmp_path):
    """Plays on m1 and w1, which share the engine. A `broken` node has no Python."""

    def listing(request):
        filters = json.loads(parse_qs(request.query).get("filters", ["{}"])[0])
        own = {*WEB["Labels"], *map("=".join, WEB["Labels"].items())}
        request.wfile.write(json.dumps([WEB] * own.issuperset(filters.get("label", ()))).encode())

    def run(playbook, *words, broken=()):
        hosts = {name: {} for name in ("m1", "w1")}
        for name in broken:
            hosts[name]["ansible_python_interpreter"] = "/bin/false"
        return Stage(tmp_path, {}).play(playbook, "-e", "stack=shop", *words, hosts=hosts)

    engine.routes["/containers/json"] = listing
    return run


def write_log(request):
    for second, text in enumerate([b"first", b"second", ADVICE.encode()], 1):
        request.wfile.write(frame(b"1970-01-01T00:00:0%d.000000000Z %s\n" % (second, text)))


@pytest.mark.extended
def test_logs_are_merged_by_time_and_never_rewritten_as_advice(play, engine, monkeypatch):
    def damaged_log(request):
        write_log(request)
        request.wfile.write(frame(b"Error grabbing logs\n", 3))

    for name, value in Invocation().environment().items():
        monkeypatch.setenv(name, value)
    engine.routes["/containers/c/logs"] = damaged_log
    done = play("logs.yml", "-e", "service=web lines=3")
    assert done.code == 0, done.output
    assert [line for line in done.output.splitlines() if line.startswith("1970")] == [
        "1970-01-01T00:00:02.000Z web.1 w1 | second",
        f"1970-01-01T00:00:03.000Z web.1 m1 | {ADVICE}",
        f"1970-01-01T00:00:03.000Z web.1 w1 | {ADVICE}",
    ]
    assert "\nm1: Error grabbing logs\n" in done.output


def test_a_log_that_does_not_end_in_time_gets_a_note(engine, monkeypatch):
    def endless_log(request):
        write_log(request)
        request.rfile.read()

    engine.routes["/containers/c/logs"] = endless_log
    monkeypatch.setattr(_containers, "LOG_SECONDS", 0)
    (note,) = _containers.read_logs(stack="shop", node="m1", lines=9)["notes"]
    assert note.startswith("m1: the logs were not fully read")


@pytest.mark.extended
@pytest.mark.parametrize("playbook", ["logs.yml", "stats.yml"])
def test_a_misspelt_service_is_rejected_without_a_quorum(play, engine, playbook):
    del engine.routes["/services"]
    done = play(playbook, "-e", "service=wbe")
    assert done.code == 2, done.output
    assert "There is no service wbe. Did you mean web?" in done.output


@pytest.mark.extended
def test_a_service_without_containers_has_empty_logs(play, engine):
    spec = {"Name": "shop_nightly", "Labels": {containers.STACK_LABEL: "shop"}}
    engine.routes["/services"].append({"Spec": spec})
    done = play("logs.yml", "-e", "service=nightly")
    assert done.code == 0, done.output
    assert "Nothing matches in the logs of nightly.\nFor a scheduled job: " in done.output


@pytest.mark.extended
def test_stats_report_the_other_nodes_and_fail_for_a_broken_one(play, engine, tmp_path):
    samples = iter([FIRST, SECOND])
    engine.routes |= {
        "/containers/c/stats": lambda sent: sent.wfile.write(json.dumps(next(samples)).encode()),
        "/containers/c/json": RECORDED,
    }
    done = play("stats.yml", "-e", "service=shop_web", broken=["w1"])
    assert done.code == 2, done.output
    report = json.loads((tmp_path / "artifacts/stats.json").read_text())
    tasks = [(task["task"], task["node"], task["cpus"]) for task in report["tasks"]]
    assert (tasks, report["missing"]) == ([("shop_web.1", "m1", 0.25)], ["w1"])


@pytest.mark.extended
@pytest.mark.parametrize("is_dry", [False, True], ids=["real", "dry"])
def test_exec_runs_the_typed_text_once_and_reports_its_exit_code(play, engine, is_dry):
    def create(request):
        commands.append(json.loads(request.body)["Cmd"])
        request.wfile.write(b'{"Id": "e"}')

    commands, output = [], frame(b"warning\n", 2) + frame(b"before\377after\n")
    engine.routes["/containers/c/exec"] = create
    engine.routes["/exec/e/start"] = lambda request: request.wfile.write(output)
    done = play("exec.yml", "-e", "service=web", "-e", "cmd=echo {{ 1 }} $A", *["--check"] * is_dry)
    if is_dry:
        assert (done.code, commands) == (0, []), done.output
    else:
        assert (done.code, commands) == (2, [["sh", "-c", "echo {{ 1 }} $A"]]), done.output
        assert "beforeafter\nwarning\nexit code 7, in shop_web.1.t on m1\n" in done.output


@pytest.mark.parametrize(
    ("stack", "service", "text"),
    [
        ("", "", ""),
        ("shop", "web", ""),
        ("", "web", ""),
        ("", "shop_web", ""),
        ("", "registry", ""),
        ("shop", "registry", "There is no service registry. Known: web."),
        ("shop", "shop_web", "There is no service shop_web. Known: web."),
        ("shpo", "web", "There is no stack shpo. Did you mean shop?"),
    ],
)
def test_only_a_name_that_no_node_knows_is_wrong(stack, service, text):
    assert containers.wrong_name(stack, service, KNOWN) == text


def test_a_command_prefers_a_healthy_container():
    states = ["Up (health: starting)", "Up (unhealthy)", "Up (healthy)"]
    listed = [WEB | {"Status": state} for state in states]
    assert containers.healthiest(listed, "shop_web") == listed[2]
    assert containers.healthiest(listed[:2], "shop_web") == listed[0]
    assert containers.healthiest(listed, "shop_db") is None
