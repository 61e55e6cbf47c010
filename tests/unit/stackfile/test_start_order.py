"""Compose's `depends_on` and `restart`, from the stack file to the steps of a release."""

import base64
import copy
import json
import shutil
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import decode, encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    deployable,
    jobs,
    restarts,
    sequence,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
    start_order,
)
from tests.unit.playing import needs_client

HEALTHY = {"condition": "service_healthy"}
DONE = {"condition": "service_completed_successfully"}
STARTED = {"condition": "service_started"}


def app(image="app:1", **depends_on):
    return {"image": image, **({"depends_on": depends_on} if depends_on else {})}


def listed(*names, image="app:1"):
    return {"image": image, "depends_on": list(names)}


def read(*files):
    texts = {f"{n}.yml": json.dumps({"services": one}) for n, one in enumerate(files)}
    return conversion.read(texts, {"DB": "db"}, str)


def document(services):
    stack = read(services)
    assert stack.findings == []
    return stack.document


DB = app("db:1")
CHAIN = {
    "web": app(seed=DONE, db=HEALTHY),
    "worker": app(migrate=DONE),
    "seed": app(migrate=DONE),
    "migrate": {**app(db=HEALTHY), "restart": "no"},
    "db": DB,
}
TIERS = {"proxy": app("proxy:1", api=HEALTHY), "api": app(db=HEALTHY), "db": DB}
SIMPLE = {"web": app(migrate=DONE), "migrate": app(db=HEALTHY), "db": DB}
GLOBAL = {"image": "agent:1", "deploy": {"mode": "global"}}

# Each row: the services; `before`, and the work if it is no first release; the steps. A job has a
# star, `+name` is deployed without a wait, and `?name` is waited for without a deployment.
ORDERS = {
    "a chain": (CHAIN, {}, "db > migrate* > seed*"),
    "a new tag": (CHAIN, {"changed": "web worker"}, "migrate* > seed*"),
    "a new database too": (CHAIN, {"changed": "web db"}, "db > migrate* > seed*"),
    "a rotated secret": (CHAIN, {"changed": "worker db", "run": False}, "db"),
    "only the database": (TIERS, {"changed": "db"}, ""),
    "an unhealthy database": (CHAIN, {"changed": "web", "ill": "db"}, "?db > migrate* > seed*"),
    "an unhealthy one that nobody starts after": (TIERS, {"changed": "proxy", "ill": "db"}, ""),
    "an unhealthy optional one": (
        {"web": app(db={**HEALTHY, "required": False}), "db": DB},
        {"changed": "web", "ill": "db"},
        "",
    ),
    "no job": (TIERS, {}, "db > api"),
    "all tiers change": (TIERS, {"changed": "proxy api db"}, "db > api"),
    "through an unchanged one": (TIERS, {"changed": "proxy db"}, "db"),
    "a canary": (TIERS, {"changed": "proxy api db", "held": "api"}, "db"),
    "a port changes hands": (TIERS, {"changed": "proxy", "new": "api", "blocked": True}, ""),
    "the list form": ({"web": listed("db"), "db": DB}, {}, ""),
    "service_started": ({"web": app(db=STARTED), "db": DB}, {}, ""),
    "a list with a cycle": ({"a": listed("b"), "b": listed("a")}, {}, ""),
    "a job with a list": ({**SIMPLE, "migrate": listed("db")}, {}, "db > migrate*"),
    "a list of jobs": (
        {"web": app(a=DONE, b=DONE), "a": listed("b"), "b": app()},
        {},
        "b* > a*",
    ),
    "a list behind a job": ({**SIMPLE, "proxy": listed("web", image="p:1")}, {}, "db > migrate*"),
    "a job before the database": (
        {**SIMPLE, "db": app("db:1", chown=DONE), "chown": app("tools:1")},
        {},
        "chown* > db > migrate*",
    ),
    "a job after a server": (
        {"web": app(seed=DONE), "seed": app(api=HEALTHY), "api": app(db=HEALTHY), "db": DB},
        {},
        "db > api > seed*",
    ),
    "a service that nobody names": ({**SIMPLE, "cache": app("c:1")}, {}, "db +cache > migrate*"),
    "one with the job's image": ({**SIMPLE, "worker": app()}, {}, "db > migrate*"),
    "also under before": (SIMPLE, {"before": ["migrate"]}, "db > migrate*"),
    "before, against the conditions": (
        CHAIN,
        {"before": ["seed", "migrate"]},
        "db > migrate* > seed*",
    ),
    "before, without depends_on": (
        {**SIMPLE, "web": app("web:1", migrate=DONE), "check": app("check:1")},
        {"before": ["check"]},
        "db > check* > migrate*",
    ),
    "before updates nothing for a list": (
        {"web": app(), "check": listed("db"), "db": DB},
        {"before": ["check"], "changed": "web db"},
        "check*",
    ),
    "a new service beside a global one": (
        {"web": app(agent=HEALTHY, db=HEALTHY), "agent": GLOBAL, "db": DB},
        {"changed": "web agent", "new": "db"},
        "db > agent",
    ),
}


def shown(step):
    deployed = json.loads(step["text"])["services"] if step["text"] else {}
    words = [name if name in deployed else f"?{name}" for name in step["services"]]
    words += [f"+{name}" for name in deployed if name not in step["services"]]
    return " ".join(words) + "*" * step["job"]


@pytest.mark.parametrize(("services", "case", "expected"), ORDERS.values(), ids=ORDERS)
def test_release_steps_follow_the_depends_on_conditions(services, case, expected):
    given = document(services)
    lasting, made = jobs.split(given, case.get("before", []))
    names = {key: frozenset(case.get(key, "").split()) for key in ("new", "changed", "ill", "held")}
    if "changed" not in case:
        names["new"] = frozenset(lasting["services"])
    work = sequence.Work(**names, blocked=case.get("blocked", False))
    steps = jobs.steps("shop", given, made, case.get("run", True), work)
    assert " > ".join(map(shown, steps)) == expected


OPTIONAL = {**DONE, "required": False}


@pytest.mark.parametrize(("worker", "optional"), [(OPTIONAL, True), (DONE, False)])
def test_a_job_is_optional_only_if_no_service_requires_it(worker, optional):
    given = document({"web": app(warm=OPTIONAL), "worker": app(warm=worker), "warm": app()})
    (step,) = jobs.steps("shop", given, jobs.split(given, [])[1], True, sequence.Work())
    assert step["optional"] is optional


@pytest.mark.parametrize(
    ("more", "mode", "condition", "attempts"),
    [
        ({"restart": "no"}, "replicated-job", "none", None),
        ({"restart": "always"}, "replicated-job", "none", None),
        ({"restart": "on-failure:2"}, "replicated-job", "on-failure", 2),
        (
            {"deploy": {"restart_policy": {"condition": "on-failure"}}},
            "replicated-job",
            "on-failure",
            0,
        ),
        ({"deploy": {"mode": "global"}}, "global-job", "none", None),
    ],
)
def test_a_service_whose_completion_is_awaited_runs_as_a_job(more, mode, condition, attempts):
    given = document({"web": app(migrate=DONE), "migrate": {**app(), **more}})
    deploy = jobs.split(restarts.translated(given), [])[1]["migrate"]["deploy"]
    policy = deploy["restart_policy"]
    assert (deploy["mode"], policy["condition"]) == (mode, condition)
    assert policy.get("max_attempts") == attempts


AT_WEB = "0.yml: services.web.depends_on"
RESTING = {**DB, "profiles": ["local"]}
MISSING = ("notice", "service web", "depends-on-missing")
# Each row: the services, and (level, place, rule) of each finding.
FINDINGS = {
    "an unknown name": ({"web": app(bd=HEALTHY), "db": DB}, [("error", AT_WEB, "")]),
    "an unknown job": ({"web": app(migrate=DONE)}, [("error", AT_WEB, "")]),
    "an unknown name in a list": ({"web": listed("bd"), "db": DB}, [MISSING]),
    "an unknown optional one": ({"web": app(migrate=OPTIONAL)}, []),
    "left out by a profile": ({"web": app(db=HEALTHY), "db": RESTING}, [MISSING]),
    "optional and left out": ({"web": app(db=OPTIONAL), "db": RESTING}, []),
    "itself": ({"web": app(web=HEALTHY)}, [("error", AT_WEB, "")]),
    "a cycle": (
        {"web": app(a=DONE), "a": listed("b"), "b": app(web=STARTED)},
        [("error", AT_WEB, "")],
    ),
    "a job that is to be healthy": (
        {"web": app(db=HEALTHY), "other": app(db=DONE), "db": DB},
        [("error", AT_WEB, "")],
    ),
    "a misspelt condition": (
        {"web": app(db={"condition": "healthy"}), "db": DB},
        [("error", f"{AT_WEB}.db.condition", "")],
    ),
    "a misspelt key": (
        {"web": app(db={"conditon": "service_healthy"}), "db": DB},
        [("error", f"{AT_WEB}.db.conditon", "")],
    ),
    "a bare condition": (
        {"web": app(db="service_healthy"), "db": DB},
        [("error", f"{AT_WEB}.db", "")],
    ),
    "a dash too many": (
        {"web": {**app(), "depends_on": [{"db": HEALTHY}]}, "db": DB},
        [("error", AT_WEB, "")],
    ),
    "one name": ({"web": {**app(), "depends_on": "db"}, "db": DB}, [("error", AT_WEB, "")]),
    "a variable": ({"web": listed("${DB}"), "db": DB}, []),
    "restart": (
        {"web": app(db={**HEALTHY, "restart": True}), "db": DB},
        [("notice", "service web", "ignored-depends-on")],
    ),
}


@pytest.mark.parametrize(("services", "expected"), FINDINGS.values(), ids=FINDINGS)
def test_depends_on_mistakes_are_reported_with_level_and_location(services, expected):
    stack = read(services)
    assert [(f.level, f.where, f.rule) for f in stack.findings + stack.remarks] == expected


def test_a_dependency_cycle_is_reported_with_its_path():
    (found,) = read(FINDINGS["a cycle"][0]).findings
    assert "web -> a -> b -> web" in found.problem


def test_list_and_mapping_forms_of_depends_on_are_merged():
    first = {"web": listed("cache", "db"), "cache": DB, "db": DB}
    merged = read(first, {"web": app(db=HEALTHY)}).document
    assert merged["services"]["web"]["depends_on"] == ["cache", "db"]
    assert start_order.Order.of(merged).waited_for("web") == {"db"}


def rules(services, name):
    found = lint.lint(compose.parse(document(services)), "shop", lint.Swarm())
    return {one.rule for one in found if one.where == f"service {name}"}


def test_the_lint_reports_depends_on_as_ignored_only_if_it_has_no_effect():
    assert rules(CHAIN, "migrate") == set()
    assert "ignored-depends-on" not in rules(CHAIN, "web")
    assert "ignored-depends-on" in rules({"web": listed("db"), "db": DB}, "web")
    assert rules({"once": {**app(), "restart": "no"}}, "once") == {"restart-none"}


# Each row: more keys of a service with `restart: "no"`, and its condition in Swarm.
RESTARTS = {
    "work that may end": ({}, "on-failure"),
    "with a delay": ({"deploy": {"restart_policy": {"delay": "1s"}}}, "on-failure"),
    "with a disabled check": ({"healthcheck": {"disable": True}}, "on-failure"),
    "a database's client": ({"image": "postgres:17", "command": ["psql"]}, "on-failure"),
    "a database": ({"image": "postgres:17"}, "any"),
    "with a port": ({"ports": ["80:80"]}, "any"),
    "with a health check": ({"healthcheck": {"test": "true"}}, "any"),
    "with a route": ({"deploy": {"labels": ["traefik.http.routers.a.rule=Path(`/`)"]}}, "any"),
    "its own policy": ({"deploy": {"restart_policy": {"condition": "none"}}}, "none"),
    "its own policy, any": ({"deploy": {"restart_policy": {"condition": "any"}}}, "any"),
    "always": ({"restart": "always"}, "any"),
}


@pytest.mark.parametrize(("more", "condition"), RESTARTS.values(), ids=RESTARTS)
def test_restart_no_becomes_on_failure_except_for_servers_and_explicit_policies(more, condition):
    once = restarts.translated(document({"one": {**app(), "restart": "no", **more}}))
    assert compose.parse(once).services["one"].restart.condition == condition
    assert restarts.translated(once) == once


def test_a_service_whose_health_is_awaited_is_a_server():
    given = document({"web": app(db=HEALTHY), "db": {**DB, "restart": "no"}})
    assert restarts.translated(given) == given


class Cluster:
    """A manager that has recorded releases, and runs the last one with one healthy task each."""

    def __init__(self):
        self.docker, self.records, self.services = shutil.which("docker"), [], []

    def get(self, path, **_query):
        labels = {RELEASE_LABEL: "1"}
        data = (base64.b64encode(json.dumps(one).encode()) for one in self.records)
        status = {"State": "running", "Timestamp": "2020-01-01T00:00:00Z"}
        task = {"Slot": 1, "NodeID": "n", "DesiredState": "running", "Status": status}
        node = {"ID": "n", "Status": {"State": "ready"}, "Description": {"Hostname": "n"}}
        return {
            "/configs": [{"Spec": {"Labels": labels, "Data": one}} for one in data],
            "/services": self.services,
            "/nodes": [{**node, "Spec": {"Role": "manager", "Availability": "active"}}],
            "/tasks": [
                {**task, "ID": one["ID"], "ServiceID": one["ID"], "CreatedAt": status["Timestamp"]}
                for one in self.services
            ],
        }.get(path, [])

    def record(self, released):
        self.services = [
            {
                "ID": name,
                "Version": {"Index": 1},
                "Spec": {
                    "Name": f"shop_{name}",
                    "TaskTemplate": {"ContainerSpec": {"Image": body["image"]}},
                },
            }
            for name, body in released["services"].items()
        ]
        about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": []}
        running, number = history.running_state(self.services, "shop"), len(self.records) + 1
        self.records.append(history.make_record(number, "shop", running, released, None, **about))

    def take_over(self, services):
        """Record a stack as versions did that dropped the conditions."""
        text = json.dumps({"services": document(services)["services"]})
        self.record(stack_client.normalised(self.docker, text)[0])

    def compare(self, given, **options):
        options = {"stack": "shop", "compose_text": compose.dump(given), **options}
        compared, summary = comparison.compare(
            self, decode(comparison.Options, options), self.docker
        )
        found = summary | encode(compared)
        order = " > ".join(map(shown, found["steps"])) if found["deploy_needed"] else None
        actions = {name: one["action"] for name, one in found["plan"].items()}
        changes = {name: action for name, action in actions.items() if action != "unchanged"}
        return SimpleNamespace(**found, order=order, changes=changes)

    def release(self, services, **options):
        found = self.compare(document(services), **options)
        self.record(found.compose)
        return found

    def roll_back(self, number):
        recorded = deployable.redeployable(self.records[number - 1]["compose"])
        found = self.compare(recorded, restores=True)
        self.record(found.compose)
        return found


def tagged(services, tag):
    return json.loads(json.dumps(services).replace("app:1", f"app:{tag}"))


@needs_client
def test_jobs_run_once_for_each_new_release():
    cluster = Cluster()
    first = cluster.release(CHAIN)
    assert first.order == "db > migrate* > seed*"
    assert first.services == ["db", "web", "worker"]
    assert "db -> migrate -> seed -> web, worker" in first.plan_lines[0]
    for text in (first.text, *(step["text"] for step in first.steps)):
        stack_client.normalised(cluster.docker, text)
    assert cluster.release(CHAIN).order is None
    assert cluster.release(tagged(CHAIN, 2)).order == "migrate* > seed*"
    back = cluster.roll_back(1)
    assert (back.order, back.changes) == ("", {"web": "changed", "worker": "changed"})
    assert cluster.release(CHAIN).order is None
    assert cluster.release({**CHAIN, "web": {**CHAIN["web"], "scale": 3}}).order == ""


@needs_client
@pytest.mark.parametrize(
    ("more", "order"),
    [
        ({"image": "sql:2"}, "migrate*"),
        ({"command": ["again"]}, "migrate*"),
        ({"image": "app:1@sha256:" + "a" * 64}, None),
        ({"mem_limit": "64M"}, None),
    ],
)
def test_a_job_reruns_alone_only_if_its_image_tag_or_command_changes(more, order):
    cluster, changed = Cluster(), {**SIMPLE, "migrate": {**SIMPLE["migrate"], **more}}
    cluster.release(SIMPLE)
    assert cluster.release(changed).order == order
    assert cluster.release(changed).order is None


@needs_client
def test_a_job_that_is_added_runs():
    cluster = Cluster()
    server = {"db": {**DB, "expose": ["5432"]}}
    cluster.release({"web": app(), **server})
    assert cluster.release(SIMPLE | server).order == "migrate*"


@needs_client
def test_a_takeover_runs_no_job_and_changes_no_long_running_service():
    services = copy.deepcopy(CHAIN)
    services["worker"]["restart"] = "no"
    cluster = Cluster()
    cluster.take_over(services)
    found = cluster.release(services)
    assert (found.order, found.changes) == ("", {"migrate": "removed", "seed": "removed"})
    assert cluster.release(services).order is None
    later = cluster.release(tagged(services, 2))
    assert compose.parse(later.compose).services["worker"].restart.condition == "on-failure"
    back = cluster.roll_back(1)
    assert (back.order, back.services) == ("", ["db", "web", "worker"])


@needs_client
@pytest.mark.parametrize(
    ("options", "order"), [({"serial": 2}, "api"), ({"canary_seconds": 9}, "")]
)
def test_a_step_uses_the_parallelism_of_its_release_and_never_a_canary(options, order):
    services = {"web": app(api=HEALTHY), "api": {**app(), "scale": 4}}
    cluster = Cluster()
    cluster.release(services)
    found = cluster.release(tagged(services, 2), **options)
    assert found.order == order
    for step in found.steps:
        assert compose.parse(json.loads(step["text"])).services["api"].update.parallelism == 2
        assert step["changed"] == ["api"]
