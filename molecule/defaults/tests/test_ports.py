"""No port opens or closes unless definition.yml says so."""

import asyncio

import pytest
import yaml

from tests.machines import defaults
from tests.machines.cluster import open_ports

pytestmark = pytest.mark.machines

WEB, REDIS = 8000, 16379


def reachable(site):
    return asyncio.run(open_ports(site.node.address, [WEB, REDIS], 3))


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
    assert_rejected(site, "public_ports: {web: [8000]}", "--force")
    assert reachable(site) == set()

    site.write(site.definition, definition)
    define(site, public_ports={"redis": [6379]})
    site.succeed("deploy")
    assert reachable(site) == {REDIS}

    define(site, public_ports=None)
    assert_rejected(site, "public_ports: {redis: []}")
    define(site, public_ports={"redis": []})
    site.succeed("deploy")
    assert reachable(site) == set()

    assert "is open to everybody again" in site.succeed("rollback").output
    assert reachable(site) == {REDIS}
