"""A release waits for the new services behind the application's own proxy."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import cluster
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    on_server,
    upstreams,
)
from tests.unit.dialect.test_images import Manager
from tests.unit.playing import needs_client
from tests.unit.stackfile.test_stack_folders import write

pytestmark = needs_client
ROUTES = [{"host": "shop.test", "service": "front", "port": 80}]
APP = {"image": "plain:1", "command": "serve"}
WRITES = {**APP, "volumes": ["media:/media"]}
FRONT = {"image": "plain:2", "volumes": ["./site.conf:/etc/nginx/conf.d/a.conf:ro"]}
EDITED = {"environment": {"A": "1"}}


@pytest.fixture
def manager(tmp_path, monkeypatch):
    made = Manager(tmp_path)
    monkeypatch.setattr(commands, "run", made.command)
    return made


def plan(manager, passes="proxy_pass http://app:8000;", is_read=True, front=(), **services):
    services = {"front": {**FRONT, **dict(front)}, **services}
    files = {
        "compose.yml": json.dumps({"services": services, "volumes": {"media": {}}}),
        "site.conf": f"server {{ location / {{ {passes} }} }}",
    }
    write(manager.folder, files)
    definition = Definition(dialect="compose", routes=ROUTES)
    plain = on_server.read(manager.folder, definition, {}, "shop")
    if is_read:
        upstreams.note_in(plain, manager.folder, definition, {})
    document = plain.read.document
    configs = {name: f"shop_{name}" for name in document["configs"]}
    document = conversion.completed(document, {}, {}, {}, configs, routes.labels_of("shop", ROUTES))
    return manager.compare(document, pulls=True, volumes={})


def checked(found):
    """Return the ports of the default health checks, without the proxy's."""
    services = compose.parse(found.compose).services
    tests = {name: one.healthcheck.test[-1] for name, one in services.items() if one.healthcheck}
    return {name: test.split("'")[1].split()[-1] for name, test in tests.items() if name != "front"}


def stages(found):
    """Return the services that each early step starts, and those that it waits for."""
    starts = (sorted(compose.load(step["text"])["services"]) for step in found.steps)
    return list(zip(starts, (step["services"] for step in found.steps), strict=True))


@pytest.mark.parametrize(
    "passes", ["proxy_pass http://app:81;", "fastcgi_pass app:81;", "uwsgi_pass app:81;"]
)
def test_a_new_upstream_is_checked_and_the_proxy_starts_after_it(manager, passes):
    found = plan(manager, passes, app=APP, worker=APP)
    assert checked(found) == {"app": "81"}
    assert stages(found) == [(["app", "worker"], ["app"])]
    assert found.steps[0]["seconds"] > 300
    app = compose.parse(found.compose).services["app"]
    assert (app.update.order, app.update.failure_action) == ("start-first", "rollback")
    assert app.restart.condition == "any"
    manager.record(found.compose)
    assert plan(manager, passes, app=APP, worker=APP).changes == {}
    assert checked(plan(manager, passes, app=APP | EDITED, worker=APP)) == {"app": "81"}


def test_a_running_service_gets_no_check_even_with_new_tasks(manager):
    manager.record(plan(manager, is_read=False, app=APP).compose)
    assert plan(manager, app=APP).changes == {}
    assert checked(plan(manager, app=APP | EDITED)) == {}


def test_the_check_stays_after_a_first_release_that_left_no_record(manager):
    first = plan(manager, app=APP).compose
    manager.record(first)
    manager.records.clear()
    assert checked(plan(manager, app=APP)) == {}
    (spec,) = (one["Spec"] for one in manager.services if one["ID"] == "app")
    check = {"Test": first["services"]["app"]["healthcheck"]["test"]}
    spec["TaskTemplate"]["ContainerSpec"]["Healthcheck"] = check
    assert checked(plan(manager, app=APP)) == {"app": "8000"}


def test_a_worker_gets_no_check(manager):
    assert checked(plan(manager, app={**APP, "command": "celery -A shop worker"})) == {}


@pytest.mark.parametrize(
    "needs",
    [{"depends_on": {"front": {"condition": "service_healthy"}}}, {"command": "wait front:80"}],
)
def test_an_upstream_that_needs_its_proxy_is_not_awaited(manager, needs):
    found = plan(manager, app=APP | needs)
    assert checked(found) == {}
    assert ["app"] not in [awaited for _starts, awaited in stages(found)]


def test_a_plain_dependency_on_the_proxy_makes_no_cycle(manager):
    found = plan(manager, app={**APP, "depends_on": ["front"]})
    assert (checked(found), stages(found)) == ({"app": "8000"}, [(["app"], ["app"])])


def test_the_proxy_starts_after_a_job_and_its_upstream(manager):
    done = {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
    found = plan(manager, app=APP | done, migrate=APP)
    assert [starts for starts, _awaited in stages(found)] == [["migrate"], ["app"]]


def test_a_later_upstream_starts_with_the_other_new_services(manager):
    manager.record(plan(manager, "root /a;", old=APP).compose)
    found = plan(manager, front=EDITED, old=APP, app=APP, cache=APP)
    assert (checked(found), stages(found)) == ({"app": "8000"}, [(["app", "cache"], ["app"])])


@pytest.mark.parametrize(("app", "pauses"), [(APP, False), (WRITES, True)])
def test_an_upstream_that_stops_first_is_announced_and_awaited(manager, app, pauses):
    manager.record(plan(manager, app=app).compose)
    found = plan(manager, front=EDITED, app=app | EDITED)
    assert stages(found) == [(["app"], ["app"])] * pauses
    assert ("Requests that front passes to it fail meanwhile." in str(found.plan_lines)) is pauses
    assert stages(plan(manager, app=app | EDITED)) == []


@pytest.mark.parametrize(("app", "waits"), [(APP, False), (WRITES, True)])
def test_a_rollback_holds_the_proxy_back_while_its_upstream_has_no_task(manager, app, waits):
    manager.record(plan(manager, app=app).compose)
    manager.record(plan(manager, front=EDITED, app=app | EDITED).compose)
    automatic = cluster.read(manager, {"stack": "shop", "release": 1})
    assert ("first" in automatic) is waits
    if waits:
        whole, first = (compose.load(automatic["handed_over"]), automatic["first"])
        assert compose.load(first["text"])["services"] == {"app": whole["services"]["app"]}
    assert stages(manager.roll_back(1)) == [(["app"], ["app"])] * waits
