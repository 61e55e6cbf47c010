"""A public site shows no debug page, is good only if it responds, and opens only listed ports."""

import asyncio

import pytest

from tests.machines.cluster import open_ports, until
from tests.machines.site import python_image, redis_image, response

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

WEB, REDIS = 8000, 16379
WORKER = ["sh", "-c", "trap 'exit 0' TERM; while :; do sleep 1; done"]


def reachable(site):
    return asyncio.run(open_ports(site.node.address, [WEB, REDIS], 3))


def states(site, name):
    """Return the states of a service's tasks, newest first."""
    lines = site.node.run(f"docker service ps --format {{{{.CurrentState}}}} {site.stack}_{name}")
    return [line.split()[0].lower() for line in lines.splitlines()]


def test_a_first_release_with_a_debug_page_loses_its_route(new_site):
    site = new_site
    site.write("debug", "")
    site.set_up()
    assert not site.is_marked_private()
    run = site.run("deploy")
    assert (run.code, "route-debugger" in run.output) == (2, True), run.output
    # The task still runs, and would respond with 200 and 500. A name without a route gets 503.
    assert len(site.containers()) == 1
    until(lambda: site.status() == 503, 30, "the end of the route")
    status, text = response(site.browser(), "/missing")
    assert (status, "Traceback" in text) == (503, False)


def test_the_corrected_release_is_served_and_its_new_redis_is_not(site):
    (site.folder / "debug").unlink()
    command = "redis-server --save '' --protected-mode no"
    site.add_services(
        redis={"image": redis_image(), "command": command, "ports": [f"{REDIS}:6379"]},
        mailer={"image": python_image(), "command": WORKER},
        buckets={"image": python_image(), "command": "true"},
    )
    site.commit("Hide the tracebacks, and add services")
    run = site.succeed("deploy")
    assert "public_ports: {redis: [6379]}" in run.output
    assert (site.page(), reachable(site)) == ("edition-1", set())
    services = site.outcome(run)["services"]
    assert (services["mailer"]["running"], services["buckets"]["running"]) == (1, 0)


def test_an_ended_worker_is_started_again_and_a_script_is_not(site):
    (container,) = site.containers("mailer")
    site.node.run(f"docker kill --signal TERM {container}")
    until(lambda: states(site, "mailer")[:2] == ["running", "complete"], 120, "the timer's restart")
    assert states(site, "buckets") == ["complete"]


def test_an_application_on_loopback_is_rolled_back_and_its_verbose_run_shows_no_value(site, undo):
    for name in ("server.py", site.file):
        undo(site.write, name, site.read(name))
    site.add_services(
        migrate={"image": python_image(), "command": "true", "env_file": ".env", "restart": "no"},
        web={"depends_on": {"migrate": {"condition": "service_completed_successfully"}}},
    )
    site.edit("server.py", '("", 8000)', '("127.0.0.1", 8000)')
    containers, run = site.containers(), site.run("deploy", "--stack-patience", "45", "-vvvv")
    assert (run.code, run.rolled_back) == (2, True), run.output
    secret = site.environment()["STRIPE_KEY"]
    assert [line for line in run.everything.splitlines() if secret in line] == []
    (route,) = run.release["routes"]
    assert (route["state"], route["effect"]) == ("unreachable", "fails_release")
    assert "127.0.0.1" in route["detail"]
    assert site.page() == "edition-1"
    assert set(containers) <= set(site.containers())


def test_a_port_opens_and_closes_only_when_the_definition_says_so(site):
    site.define(public_ports={"redis": [6379]})
    site.succeed("deploy")
    assert reachable(site) == {REDIS}

    site.define(public_ports=None)
    errors = site.change_nothing("deploy", "--force", code=2).errors
    assert "[port-undeclared]" in errors
    assert "public_ports: {redis: []}" in errors

    site.define(public_ports={"redis": []})
    site.succeed("deploy")
    assert reachable(site) == set()


def test_a_rollback_says_that_it_opens_the_port_again(site):
    assert "is open to everybody again" in site.succeed("rollback").output
    assert reachable(site) == {REDIS}
    site.remove()
