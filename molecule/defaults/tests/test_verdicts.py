"""A release is called good only if its site responds and its workers run."""

import os
import signal

import pytest

from tests.machines import command, defaults
from tests.machines.cluster import until

pytestmark = pytest.mark.machines

WORKER = ["sh", "-c", "trap 'exit 0' TERM; while :; do sleep 1; done"]


def release_status(site, status):
    """Commit a version that responds so, and return the command that releases it."""
    site.write("status.txt", str(status))
    site.commit(f"Respond with {status}")
    return "deploy", "--tag", f"status-{status}"


def released(run):
    """Return the stack's release. The edge's comes before a first one."""
    return run.result["releases"][-1]


def states(site, name):
    """Return the states of a service's tasks, newest first."""
    lines = site.node.run(f"docker service ps --format {{{{.CurrentState}}}} {site.stack}_{name}")
    return [line.split()[0].lower() for line in lines.splitlines()]


def end(site, name):
    site.node.run(f"docker kill --signal TERM $(docker ps --quiet -f name={site.stack}_{name})")
    until(lambda: "complete" in states(site, name), 30, f"the end of {name}")


def test_an_interrupted_release_with_500_is_rolled_back_when_repeated(site):
    site.set_up()
    good = released(site.succeed("deploy"))
    deploy = release_status(site, 500)
    with command.started(site.folder, *deploy) as process:
        until(lambda: "status-500" in site.node.run(f"docker stack ps {site.stack}"), 120, "a task")
        os.killpg(process.pid, signal.SIGINT)
        process.wait(30)
    until(lambda: site.status() == 500, 90, "the broken release")

    run = site.run(*deploy)
    assert (run.code, run.release["verdict"]) == (2, "failed"), run.output
    assert run.release["put_back"]["number"] == good["number"]
    assert site.status() == 200


def test_a_first_release_with_500_fails_and_a_later_one_with_400_is_rolled_back(make_site):
    site = make_site(defaults.InitSite)
    site.set_up()
    release_status(site, 500)
    quickly = ("--stack-patience", "15")
    for _attempt in range(2):
        run = site.run("deploy", *quickly)
        assert (run.code, released(run)["verdict"]) == (2, "failed"), run.output
        assert site.status() == 500
    site.succeed(*release_status(site, 200))

    run = site.run(*release_status(site, 400), *quickly)
    assert (run.code, run.release["routes"][0]["state"]) == (2, "bad_request"), run.output
    assert site.status() == 200


def test_a_debug_page_is_taken_off_the_edge_and_a_host_filter_fails_the_release(make_site):
    site = make_site(defaults.InitSite)
    site.set_up()
    site.write("debug", "")
    site.commit("Show tracebacks")
    run = site.run("deploy")
    assert (run.code, "route-debugger" in run.output) == (2, True), run.output
    until(lambda: site.status() == 404, 30, "the end of the route")

    (site.folder / "debug").rename(site.folder / "local")
    site.commit("Serve only localhost")
    run = site.run("deploy", "--stack-patience", "30")
    assert (run.code, released(run)["routes"][0]["filters_host"]) == (2, True), run.output

    (site.folder / "local").unlink()
    site.commit("Serve every name")
    site.succeed("deploy")
    assert site.page() == "one"


def test_a_compose_worker_is_started_again_and_a_script_is_not(make_site):
    site = make_site(defaults.InitSite)
    worker = {"image": defaults.python_image(), "command": WORKER}
    site.add_services(worker=worker, mailer=worker, buckets={**worker, "command": "true"})
    site.set_up()
    services = released(site.succeed("deploy"))["services"]
    assert (services["mailer"]["running"], services["buckets"]["running"]) == (1, 0)
    site.node.run("sleep 2")  # a record's time has whole seconds
    for name in ("worker", "mailer"):
        end(site, name)
    until(lambda: states(site, "worker")[0] == "running", 30, "Swarm's restart")
    # The project that owns the cluster has installed the timer, so a kept lab needs its release.
    until(lambda: states(site, "mailer")[0] == "running", 90, "the timer's restart")
    assert states(site, "buckets") == ["complete"]


def test_an_ended_worker_of_a_stack_file_is_reported_and_started_by_a_deploy(make_site):
    site = make_site(defaults.PlainSite)
    policy = {"restart_policy": {"condition": "on-failure"}}
    site.add_services(
        mailer={"image": defaults.python_image(), "command": WORKER, "deploy": policy}
    )
    site.set_up()
    site.succeed("deploy")
    site.node.run("sleep 2")  # a record's time has whole seconds
    end(site, "mailer")
    assert f"{site.stack}_mailer: 0 of 1 tasks run" in site.run("status").output

    assert site.succeed("deploy").release["services"]["mailer"]["running"] == 1
    assert states(site, "mailer") == ["running", "complete"]
