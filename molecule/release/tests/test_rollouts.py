"""What every release relies on: no lost request, rollbacks, canaries, jobs, hooks and the lock."""

import json

import pytest

from tests.machines.cluster import cluster
from tests.machines.tiny import HEALTHY, OTHER, OTHER_IMAGE, PROBE, PYTHON, SMOKE, program

pytestmark = [pytest.mark.machines, pytest.mark.scenario("rollout")]

UPDATE = "rolling_update.yml"
# Each would be another value, or an end in a traceback, after a way through YAML 1.1.
AWKWARD = {"commit": "1234e56", "octal": "0o17", "number": "1e3", "equal": "=", "time": "12:30"}
DATABASE = "import socket; s = socket.create_server(('', 8000))\nwhile True: s.accept()[0].close()"
MIGRATE = (
    "import os, socket, sys; socket.create_connection(('db', 8000), 3)\n"
    "print('tables of', os.environ['VERSION']); sys.exit(int(os.environ['CODE']))"
)


def test_a_good_release_loses_nothing_and_is_brief(tiny, start):
    tiny.up()
    dry = tiny.release("2", "--check", "--diff")
    assert dry.code == 0, dry.output
    assert (dry.result["dry_run"], dry.result["changed"], dry.result["probes"]) == (True, True, [])
    assert tiny.recorded() == [1]

    good = start(UPDATE, "tag=2").finish()
    run = good.run
    assert run.code == 0, run.output
    assert (run.release["number"], run.release["tag"]) == (2, "2")
    assert run.verdicts == {"web": "converged"}
    assert run.lost == 0, good.report["failures"]
    assert [one["version"] for one in good.report["versions"]] == ["1", "2"]
    assert set(good.report["by_node"]) == {node.address for node in cluster().nodes}
    tiny.responds_as("2")
    assert len(run.output.splitlines()) <= 20, run.output
    assert f"{tiny.name} is live at http://" in run.output


def test_a_bad_release_is_rolled_back_and_rollback_restores_what_ran(tiny, start):
    first = {"web": tiny.web(environment=AWKWARD, deploy={"labels": AWKWARD}), "other": OTHER}
    tiny.up(first, version="3.12", images={"python": PYTHON, "other": PYTHON})
    assert "version" not in tiny.record(1)["compose"]
    later = {"images": {"python": PYTHON, "other": OTHER_IMAGE}, "probe": PROBE, "smoke": SMOKE}
    tiny.write({"web": tiny.web(), "other": OTHER}, **later)
    run = tiny.release("2", "serial=2")
    assert run.code == 0, run.output
    assert run.lost == 0, run.output
    assert tiny.spec("web")["UpdateConfig"]["Parallelism"] == 1, "serial is for one release"

    broken = tiny.web(first="raise SystemExit('the table ' + 'is missing')")
    tiny.write({"web": broken, "other": OTHER}, **later)
    bad = start(UPDATE, "tag=3").finish()
    assert bad.run.code != 0, bad.run.output
    assert bad.run.verdicts["web"] == "rolled_back", bad.run.output
    assert bad.run.release["put_back"] == {"number": 2, "tag": "2", "verdict": "converged"}
    waiting, _headline, report = bad.run.output.partition(f"Release 3 of the stack {tiny.name}")
    assert waiting.count("web | the table is missing") == 1, bad.run.output
    assert "web | the table is missing" not in report, bad.run.output
    assert "web | the table is missing" in bad.run.errors
    assert bad.run.lost == 0, bad.report["failures"]
    assert tiny.record(3)["verdict"] == "rolled_back"
    tiny.responds_as("2")

    # An emergency does not depend on the working copy.
    (tiny.folder / "compose.yml.j2").write_text("services: [{{ broken")
    back = start("playbooks/rollback.yml").finish()
    assert back.run.code == 0, back.run.output
    assert back.run.lost == 0, back.report["failures"]
    tiny.responds_as("1")
    assert tiny.record(4)["images"] == tiny.record(1)["images"]
    spec = tiny.spec("web")
    environment = dict(one.split("=", 1) for one in spec["TaskTemplate"]["ContainerSpec"]["Env"])
    for restored in (spec["Labels"], environment):
        assert {name: restored[name] for name in AWKWARD} == AWKWARD


def test_a_canary_catches_wrong_responses_and_a_good_one_goes_on(tiny, start):
    tiny.up()
    tiny.write({"web": tiny.web(500)}, probe=PROBE)
    bad = start(UPDATE, "tag=2", "canary=true", "canary_seconds=15").finish()
    assert bad.run.code != 0, bad.run.output
    assert bad.run.rolled_back, bad.run.output
    assert set(bad.report["failed_by_version"]) == {"2"}, bad.report["failures"]
    tiny.responds_as("1")

    tiny.write({"web": tiny.web()}, probe=PROBE)
    good = start(UPDATE, "tag=3", "canary=true", "canary_seconds=5").finish()
    assert good.run.code == 0, good.run.output
    assert good.run.lost == 0, good.report["failures"]
    old, new = good.report["versions"]
    assert old["last"] - new["first"] > 3, "both versions served while the canary was watched"
    tiny.responds_as("3")
    assert not tiny.spec("web")["UpdateConfig"].get("Delay"), "the delay is for one release"


def test_a_job_and_hooks_run_around_a_release_and_a_failed_job_ends_it(tiny):
    notes, hooks = tiny.folder / "notes", {name: f"{name}.yml" for name in ("before", "after")}
    for name, file in hooks.items():
        line = f"{name} {{{{ hook.tag }}}} {{{{ hook.verdict | default('', true) }}}}"
        module = {"path": str(notes), "line": line, "create": True}
        task = {"name": "Note it", "ansible.builtin.lineinfile": module}
        (tiny.folder / file).write_text(json.dumps([task]))

    def release(tag, code):
        environment = {"VERSION": "{{ release.tag }}", "CODE": str(code)}
        job = program(MIGRATE, environment=environment, depends_on=["db"])
        services = {"web": tiny.web(), "db": program(DATABASE, healthcheck=HEALTHY), "migrate": job}
        tiny.write(services, before=["migrate"], hooks=hooks)
        return tiny.release(tag, "probe=false")

    run = release("1", 0)
    assert run.code == 0, run.output
    assert run.verdicts == dict.fromkeys(("web", "db", "migrate"), "converged")
    assert "tables of 1" in run.details
    # Nothing is left of the job that anything could start again.
    assert tiny.services() == {"web", "db"} == set(tiny.record(1)["images"])
    again = release("1", 0)
    assert (again.code, again.changed) == (0, 0), again.output
    assert "tables of" not in again.everything
    assert notes.read_text().splitlines() == ["before 1 ", "after 1 converged"]

    before = tiny.spec("web")
    run = release("2", 3)
    assert run.code != 0, run.output
    assert (run.result["succeeded"], run.verdicts["migrate"]) == (False, "failed")
    assert "tables of 2" in run.output
    assert (tiny.spec("web"), tiny.services(), tiny.recorded()) == (before, {"web", "db"}, [1])
    assert notes.read_text().splitlines()[2:] == ["before 2 ", "after 2 failed"]


def test_a_port_in_mode_host_and_a_new_port_are_checked_where_they_are_open(tiny, start):
    node = cluster().workers[0]
    # No release changes this service: its one task would have to stop first.
    local = tiny.web(
        environment={"VERSION": "fixed"},
        ports=[{"target": 8000, "published": tiny.port, "mode": "host"}],
        deploy={
            "replicas": 1,
            "placement": {"constraints": [f"node.hostname == {node.name}"]},
            "update_config": {"order": "stop-first"},
            "rollback_config": {"order": "stop-first"},
        },
    )
    services = {"local": local, "worker": tiny.web(ports=[], deploy={"replicas": 1})}
    tiny.up(services)
    host = start(UPDATE, "tag=2").finish()
    assert host.run.code == 0, host.run.output
    assert host.run.lost == 0, host.report["failures"]
    assert set(host.report["by_node"]) == {node.address}

    tiny.port += 1
    tiny.write({**services, "web": tiny.web()}, probe=PROBE, smoke=SMOKE)
    new = start(UPDATE, "tag=3").finish()
    assert new.run.code == 0, new.run.output
    assert new.run.lost == 0, new.report["failures"]
    assert set(new.report["by_node"]) == {one.address for one in cluster().nodes}


@pytest.mark.scenario("locks")
def test_a_release_locks_others_out_and_is_taken_up_after_a_kill(tiny, start, gate):
    tiny.up()
    web = tiny.web()
    web["deploy"]["update_config"]["delay"] = "5s"
    tiny.write({"web": web}, probe=PROBE, smoke=SMOKE, hooks=gate.hooks)
    first = start(UPDATE, "tag=2")
    gate.wait_for(first)
    for playbook, word in ((UPDATE, "tag=9"), ("playbooks/maintenance.yml", "do=nothing")):
        rejected = tiny.run(playbook, word)
        assert (rejected.code != 0, rejected.changed) == (True, 0), rejected.output
        assert f"{tiny.name} is locked" in rejected.errors

    gate.open()
    first.wait_for(lambda _printed, samples: '"version": "2"' in samples)
    first.kill()
    assert tiny.recorded() == [1]
    again = start(UPDATE, "tag=2").finish()
    assert again.run.code == 0, again.run.output
    assert (again.run.release["tag"], again.run.release["verdict"]) == ("2", "converged")
    assert again.run.lost == 0, again.report["failures"]
    tiny.responds_as("2")
