"""No port opens or closes unless definition.yml says so."""

import asyncio

import pytest
import yaml

from tests.machines import defaults
from tests.machines.cluster import open_ports

pytestmark = pytest.mark.machines

WEB, API, REDIS = 8000, 7000, 16379


def reachable(site):
    return asyncio.run(open_ports(site.node.address, [WEB, API, REDIS], 3))


def define(site, **keys):
    """Set keys of definition.yml. None deletes a key."""
    written = yaml.safe_load((site.folder / site.definition).read_text())["stack_definition"]
    written = {key: value for key, value in (written | keys).items() if value is not None}
    site.write(site.definition, yaml.safe_dump({"stack_definition": written}))


def assert_rejected(site, line, *options):
    tasks = site.tasks()
    run = site.run("deploy", *options)
    assert (run.code, site.tasks()) == (2, tasks), run.output
    assert "[port-undeclared]" in run.errors
    assert line in run.errors


def test_a_later_redis_and_a_deleted_route_open_no_port(make_site):
    site = make_site(defaults.InitSite)
    site.set_up()
    command = "redis-server --save '' --protected-mode no"
    redis = {"image": defaults.redis_image(), "command": command, "ports": [f"{REDIS}:6379"]}
    site.add_services(redis=redis)
    run = site.succeed("deploy")
    assert "public_ports: {redis: [6379]}" in run.output
    assert (site.page(), reachable(site)) == ("one", set())

    definition = (site.folder / site.definition).read_text()
    define(site, routes=None)
    assert "public_ports: {web: [8000]}" in site.succeed("deploy").output
    assert reachable(site) == set()

    site.write(site.definition, definition)
    define(site, public_ports={"redis": [6379]})
    site.succeed("deploy")
    assert reachable(site) == {REDIS}

    define(site, public_ports=None)
    assert_rejected(site, "public_ports: {redis: []}", "--force")
    define(site, public_ports={"redis": []})
    site.succeed("deploy")
    assert reachable(site) == set()

    assert "is open to everybody again" in site.succeed("rollback").output
    assert reachable(site) == {REDIS}


def test_a_client_reaches_its_api_at_the_rewritten_address(make_site):
    site = make_site(defaults.InitSite)
    build = site.document()["services"]["web"]["build"]
    api = {"build": dict(build), "ports": [f"{API}:8000"], "environment": {"ROLE": "api"}}
    site.add_services(api=api, web={"environment": {"BACKEND": f"http://localhost:{API}"}})
    site.set_up("--expose", "web:8000=site,api:8000=/api")
    site.succeed("deploy")

    environment = site.environment()
    assert (environment["BACKEND"], environment.get("ROLE")) == (f"https://{site.domain}/api", None)
    assert site.get("/api/environment")["ROLE"] == "api"
    assert reachable(site) == set()
