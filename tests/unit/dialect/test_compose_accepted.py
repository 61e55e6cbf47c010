"""What Compose accepts is translated, and the lint prints only what needs an action."""

import shutil
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import jobs, sequence
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, dialect
from ansible_collections.monsterstack.swarm.tests.unit import compose_judge as judge
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_safe_stacks import CASES
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_translation import (
    MAIN,
    read,
    service,
    web,
)
from ansible_collections.monsterstack.swarm.tests.unit.oracles import needs_compose
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import (
    DONE,
    HEALTHY,
    app,
    listed,
    needs_client,
    shown,
)


def case(folder, name, files=None):
    shutil.copytree(CASES / name, folder, dirs_exist_ok=True)
    return read(folder, files or {})


def rules(stack):
    """Return the lint's rules, without the notice about a port that has no route here."""
    return [found.rule for found in judge.findings(stack) if found.rule != "port-withheld"]


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("absolute-bind", []),
        ("duration-zero", []),
        ("image-and-build", ["compose-built"]),
        ("pid-host", ["compose-unsupported"]),
    ],
)
def test_each_sample_stack_gets_only_its_expected_finding(tmp_path, name, expected):
    assert rules(case(tmp_path, name)) == expected


@needs_client
@needs_compose
@pytest.mark.parametrize(
    ("text", "seconds"),
    [("0", 0), (".5s", 0.5), ("+1.s", 1), ("5\u03bcs", 5e-6), ("1d1m", 86460), ("1.5w", 907200)],
)
def test_a_duration_has_the_length_that_compose_gives_it(tmp_path, text, seconds):
    deploy = {"update_config": {"delay": text}}
    stack = read(tmp_path, web(stop_grace_period=text, deploy=deploy))
    found = compose.parse(stack.document).services["web"]
    assert (found.stop_grace_period, found.update.delay) == pytest.approx((seconds, seconds))
    assert judge.silent_differences(tmp_path, judge.config(tmp_path, {}), stack) == []


@pytest.mark.parametrize("text", ["10", "", "d", "1x", "-1s", ".s"])
def test_an_invalid_duration_is_rejected(tmp_path, text):
    assert read(tmp_path, web(stop_grace_period=text)).findings


@pytest.mark.parametrize(
    ("given", "condition"), [("always", "any"), ("unless-stopped", "any"), ("no", "none")]
)
def test_a_restart_condition_gets_the_name_that_swarm_knows(tmp_path, given, condition):
    files = web(deploy={"restart_policy": {"condition": given}})
    assert service(tmp_path, files).restart.condition == condition


def test_a_memory_limit_of_minus_one_is_no_limit(tmp_path):
    files = web(deploy={"resources": {"limits": {"memory": "-1", "cpus": 2}}})
    found = service(tmp_path, files)
    assert (found.memory_limit, found.cpu_limit) == (0, 2)


def test_a_port_for_both_address_families_is_published_once(tmp_path):
    found = service(tmp_path, web(ports=["0.0.0.0:81:80", "[::]:81:80", "::1:82:80"]))
    assert found.ports == (compose.Port(81, 80),)
    assert [port.published for port in found.withheld_ports] == [82]


BRIDGE = {MAIN: {**web()[MAIN], "networks": {"default": {"driver": "bridge"}}}}
FINDINGS = {
    "no restart": (web(), []),
    "restart: no": (web(restart="no"), []),
    "restart: on-failure": (web(restart="on-failure:3"), []),
    "its own policy": (web(deploy={"restart_policy": {"condition": "none"}}), ["restart-none"]),
    "depends_on": (web({"user": "a"}, depends_on=["other"]), []),
    "with restart": (web({"user": "a"}, depends_on={"other": {**HEALTHY, "restart": True}}), []),
    "a bridge": (BRIDGE, []),
    "a carried file": ({**web(volumes=["./a.conf:/a.conf"]), "a.conf": "a"}, []),
    "a data folder": (web(volumes=["./data:/data"]), []),
    "local data": ({**web(volumes=["./d:/data"]), "d/a": "a"}, ["data-not-imported"]),
    "a path of every node": (web(volumes=["/etc/localtime:/etc/localtime:ro"]), []),
    "a path to read": (web(volumes=["/srv/a:/a:ro"]), []),
    "a name for the build": ({**web(build="."), "Dockerfile": "FROM a"}, []),
}


@pytest.mark.parametrize(("files", "expected"), FINDINGS.values(), ids=FINDINGS)
def test_the_lint_reports_only_problems_that_need_an_action(tmp_path, files, expected):
    assert rules(read(tmp_path, files)) == expected


def test_the_plan_names_the_volume_of_a_data_folder(tmp_path):
    document = read(tmp_path, web(volumes=["./data:/data"])).document
    assert "dir-data" in dialect.plan_lines(document, {"web": "new"})[0]


def test_a_host_path_gets_no_warning_once_the_nodes_can_be_checked(tmp_path):
    document = compose.parse(case(tmp_path, "absolute-bind").document)
    (node,) = lint.planned([InventoryHost("m1", "managers")], {}).free
    assert lint.lint(document, "shop", lint.Swarm(free=[replace(node, os="linux")])) == []


@pytest.mark.parametrize(("line", "builds"), [("build: !reset null", 0), ("pull_policy: build", 1)])
def test_each_remedy_for_a_published_image_works(tmp_path, line, builds):
    override = {"compose.override.yml": f"services:\n  web:\n    {line}\n"}
    stack = case(tmp_path, "image-and-build", override)
    assert (rules(stack), len(stack.builds)) == ([], builds)
    assert stack.document["services"]["web"]["image"] == "ghcr.io/example/shop:2.3.0"


DB, NGINX = app("postgres:17"), "nginx:1"
SITE = {"front": listed("web", image=NGINX), "web": listed("db"), "db": DB}
# The notation is that of test_start_order.py.
ORDERS = {
    "a database": ({"web": listed("db"), "db": DB}, "db"),
    "service_started": ({"web": app(db={"condition": "service_started"}), "db": DB}, "db"),
    "links": ({"web": {**app(), "links": ["db"]}, "db": DB}, "db"),
    "two at once": ({"web": listed("db", "kv"), "db": DB, "kv": app("redis")}, "db kv"),
    "an own image": (
        {"web": listed("db"), "db": {**app("own:1"), "volumes": ["/var/lib/mysql"]}},
        "db",
    ),
    "another application": ({"web": listed("api"), "api": app("api:1")}, ""),
    "a cycle": ({"web": listed("db"), "db": listed("web", image="postgres:17")}, ""),
    "a proxy": (SITE, "db > web"),
    "a service that nobody names": ({**SITE, "worker": listed("db")}, "db > web +worker"),
    "an upstream that calls its proxy": (
        {**SITE, "web": {**listed("db"), "environment": {"URL": "http://front/"}}},
        "db",
    ),
    "an awaited service that may need any other": (
        {"web": app(api=HEALTHY), "api": app("api:1"), "auth": listed("db"), "db": DB},
        "db +api > ?api +auth",
    ),
    "a job": (
        {**SITE, "web": app(migrate=DONE), "migrate": listed("db")},
        "db > migrate* > web",
    ),
}


def order(folder, services, work=None, **definition):
    given = read(folder, {MAIN: {"services": services}}, **definition).document
    lasting, made = jobs.split(given, [])
    work = work or sequence.Work(new=frozenset(lasting["services"]))
    return " > ".join(map(shown, jobs.steps("shop", given, made, True, work)))


@pytest.mark.parametrize(("services", "expected"), ORDERS.values(), ids=ORDERS)
def test_a_first_release_starts_databases_first_and_proxies_last(tmp_path, services, expected):
    assert order(tmp_path, services) == expected


def test_later_releases_and_stack_files_do_not_wait(tmp_path):
    assert order(tmp_path, SITE, sequence.Work(changed=frozenset(SITE))) == ""
    assert order(tmp_path, SITE, dialect="swarm") == ""
