"""The timeout of idle connections: what a host needs, and the program that runs there."""

import errno
import hashlib
import importlib.util
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.filter._private import engine_plan
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import idle
from tests.unit.machines import machine

FILE = Path(__file__).resolve().parents[3] / "roles/docker_engine/files/idle_timeout.py"


def installed(seconds=3600, source="source", python="/usr/bin/python3.13", **state):
    """The facts of a host after the role has run."""
    texts = idle.plan({"files": {}, "python_path": python}, seconds, source).files
    return {
        "files": {path: hashlib.sha256(text.encode()).hexdigest() for path, text in texts.items()},
        "idle_timeout": {"running": True, "enabled": True, **state},
        "python_path": "/usr/bin/python3.13",
    }


HOSTS = {
    "new": ({"files": {}}, 3600, True),
    "done": (installed(), 3600, False),
    "done, with the value as text": (installed(), "3600", False),
    "after an upgrade of Python": (installed(python="/usr/bin/python3.11"), 3600, False),
    "a Python that Ansible no longer uses": (installed(python="/opt/bin/python"), 3600, True),
    "another value": (installed(), 7200, True),
    "an older program": (installed(source="older"), 3600, True),
    "stopped": (installed(running=False), 3600, True),
    "disabled": (installed(enabled=False), 3600, True),
    "turned off": (installed(), 0, True),
    "half removed": ({"files": {idle.PROGRAM: "0"}}, 0, True),
    "off and removed": ({"files": {}}, 0, False),
}


@pytest.mark.parametrize(("seen", "timeout", "work"), HOSTS.values(), ids=HOSTS)
def test_a_host_needs_work_only_if_its_installation_differs(seen, timeout, work):
    plan = idle.plan(seen, timeout, "source")
    assert (plan.work, plan.refusals) == (work, [])
    assert set(plan.files) == ({idle.UNIT, idle.PROGRAM} if timeout else set())


@pytest.mark.parametrize("timeout", [-1, 432_001, 1.5, "1h", "", None, True, False, [60]])
def test_a_bad_timeout_is_rejected_and_removes_nothing(timeout):
    facts = machine("m1", "c1", daemon_json="{}", python_libraries={"docker": True}, **installed())
    plan = engine_plan(facts, "m1", idle={"timeout": timeout, "program": "source"})
    assert [line.split()[:2] for line in plan["refusals"]] == [
        ["m1:", "docker_engine_idle_timeout"]
    ]
    assert "idle" not in plan["parts"]


@pytest.fixture(name="program")
def _program():
    spec = importlib.util.spec_from_file_location("idle_timeout", FILE)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def test_only_mounted_load_balancers_are_found_under_any_exec_root(program):
    mounts = rb"""tmpfs /run tmpfs rw 0 0
nsfs /run/docker/netns/ingress_sbox nsfs rw 0 0
nsfs /run/docker/netns/1-k3p0zq8m1d nsfs rw 0 0
nsfs /run/docker/netns/0a1b2c3d4e5f nsfs rw 0 0
nsfs /run/docker/netns/default nsfs rw 0 0
nsfs /srv/exec\040root/netns/lb_k3p0zq8m1 nsfs rw 0 0
tmpfs /srv/netns/lb_folder tmpfs rw 0 0
"""
    assert program.balancers(mounts) == [
        "/run/docker/netns/ingress_sbox",
        "/srv/exec root/netns/lb_k3p0zq8m1",
    ]


@pytest.fixture(name="kernel")
def _kernel(program, monkeypatch, tmp_path):
    """Three load balancers; `errors` are by name, and lb_gone is no longer mounted."""
    state = SimpleNamespace(errors={}, timeouts={})

    def set_timeout(path, seconds):
        if code := state.errors.get(Path(path).name):
            raise OSError(code, "refused")
        state.timeouts[Path(path).name] = seconds

    table = tmp_path / "mounts"
    table.write_text("".join(f"nsfs /x/netns/lb_{n} nsfs rw 0 0\n" for n in ("gone", "a", "b")))
    monkeypatch.setattr(program, "MOUNTS", str(table))
    monkeypatch.setattr(program, "set_timeout", set_timeout)
    monkeypatch.setattr(program.os.path, "ismount", lambda path: not path.endswith("gone"))
    return state


@pytest.mark.parametrize(
    ("name", "error", "code"),
    [("lb_gone", errno.EINVAL, 0), ("lb_a", errno.ENOPROTOOPT, 0), ("lb_a", errno.EPERM, 1)],
    ids=["removed meanwhile", "no IPVS", "not permitted"],
)
def test_one_failure_does_not_stop_the_reset_of_the_others(program, kernel, name, error, code):
    kernel.errors[name] = error
    reset = idle.plan(installed(), 0, "source").reset
    assert program.main(reset[reset.index(idle.PROGRAM) + 1 :]) == code
    assert kernel.timeouts == dict.fromkeys({"lb_gone", "lb_a", "lb_b"} - {name}, 900)


def test_a_failure_is_logged_once_and_retried_until_it_ends(program, kernel, monkeypatch, capsys):
    kernel.errors["lb_a"], waits = errno.ENOPROTOOPT, []

    def poll(milliseconds):
        waits.append(milliseconds)
        if len(waits) == 2:
            kernel.errors.clear()
        if len(waits) == 3:
            raise InterruptedError

    changes = SimpleNamespace(register=lambda *_given: None, poll=poll)
    monkeypatch.setattr(program.select, "poll", lambda: changes)
    with pytest.raises(InterruptedError):
        program.main(["3600"])
    assert waits == [5000, 5000, None]
    assert kernel.timeouts["lb_a"] == 3600
    assert capsys.readouterr().err.count("lb_a") == 1
