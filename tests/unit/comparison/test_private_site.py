"""Only its owner's consent opens or closes a site that runs."""

import json
from dataclasses import asdict, replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import rehearsal
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import labels as label_lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import passwords
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import (
    RELEASE_LABEL,
    read_records,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    changes,
    jobs,
    spec_diff,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    ReleaseRequest,
    StackConfig,
    StackState,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    databases,
    relay,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.gate import (
    Consent,
    Gate,
    Privacy,
    decided,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import planner
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)
from tests.unit.comparison import rehearsed_swarm as releases

NEW, OPEN, PRIVATE = Gate(), Gate(Privacy.OPEN), Gate(Privacy.PRIVATE)
OLD_LIST, NEW_LIST = Gate(Privacy.PRIVATE, "192.0.2.1"), Gate(Privacy.PRIVATE, "192.0.2.2")
LISTING = Gate(Privacy.OPEN, "192.0.2.2")
ROUTES = [{"host": "shop.example.com", "service": "web", "port": 80}]
with_docker = pytest.mark.skipif(not releases.DOCKER, reason="Docker's client is not installed.")


@pytest.mark.parametrize(
    ("running", "given", "is_marked", "consent", "restores", "expected"),
    [
        pytest.param(NEW, OPEN, True, "", False, PRIVATE, id="a marked site starts private"),
        pytest.param(NEW, OPEN, False, "", False, OPEN, id="any other starts open"),
        pytest.param(OPEN, OPEN, True, "", False, OPEN, id="an older clone closes nothing"),
        pytest.param(PRIVATE, OPEN, False, "", False, PRIVATE, id="a deleted mark opens nothing"),
        pytest.param(OPEN, PRIVATE, True, "", True, OPEN, id="a rollback closes nothing"),
        pytest.param(PRIVATE, OPEN, False, "", True, PRIVATE, id="a rollback opens nothing"),
        pytest.param(NEW, OLD_LIST, False, "", True, OLD_LIST, id="routes return as recorded"),
        pytest.param(OLD_LIST, LISTING, True, "", False, NEW_LIST, id="a release takes the list"),
        pytest.param(NEW_LIST, OLD_LIST, True, "", True, NEW_LIST, id="a rollback keeps the list"),
        pytest.param(PRIVATE, LISTING, True, "open", False, OPEN, id="its owner opens it"),
        pytest.param(OPEN, LISTING, True, "close", False, NEW_LIST, id="its owner closes it"),
    ],
)
def test_the_state_after_a_release(running, given, is_marked, consent, restores, expected):
    assert decided(running, given, is_marked, Consent(consent), restores) == expected


class Shop(releases.Swarm):
    """Its releases get the link's key at the last moment, as real ones do."""

    has_debug_page = False

    def compare(self, text, **options):
        values = plain_stacks.values_of(releases.PROJECT / "stacks/edge", Definition(), {})
        edge = asdict(relay.Edge.of(values, True))
        wanted = comparison.Options("shop", text, edge=edge, **options)
        return comparison.compare(self, wanted, releases.DOCKER)[0]

    def deploy(self, tag="1", allow=(), **options):
        document = {"services": {"web": {"image": f"web:{tag}"}, "worker": {"image": "worker:1"}}}
        labels = routes.labels_of("shop", ROUTES, allow)
        return self._released(complete_stack(document, routes=labels, as_text=True), **options)

    def roll_back(self, number):
        recorded = comparison.read(self, {"stack": "shop", "release": number})
        return self._released(recorded["redeployable_text"], restores=True, is_rollback=True)

    def specs(self, text):
        return rehearsal.rehearsed(releases.DOCKER, self, "shop", text, {})

    def _released(self, text, **options):
        found = self.compare(text, **options)
        specs = self.specs(databases.with_passwords(found.text, "shop", "key"))
        for spec in specs.values():
            spec["Mode"].get("Replicated", {}).setdefault("Replicas", 1)
        self.services = [{"ID": k, "Version": {"Index": 1}, "Spec": v} for k, v in specs.items()]
        number, running = len(self.configs) + 1, history.running_state(self.services, "shop")
        about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": []}
        about["debug_page"] = self.has_debug_page
        record = history.make_record(number, "shop", running, found.compose, None, **about)
        self.store(f"release{number}", json.dumps(record).encode(), {RELEASE_LABEL: ""})
        return found

    @property
    def web(self):
        return next(one["Spec"] for one in self.services if one["ID"] == "shop_web")

    @property
    def gate(self):
        return Gate.of([self.web["Labels"]])


@pytest.fixture
def shop():
    swarm = Shop()
    swarm.first = swarm.deploy(is_marked=True, allow=["192.0.2.1"])
    return swarm


@with_docker
def test_a_private_site_has_the_routes_of_a_public_one(shop):
    public = Shop()
    public.deploy()
    (route,) = routes_of("shop", "web", shop.web["Labels"])
    assert passwords.PASSWORD.fullmatch(route.cookie.partition("=")[2])
    assert [replace(route, cookie="")] == routes_of("shop", "web", public.web["Labels"])
    parsed = compose.parse(relay.without_relay(shop.first.compose))
    assert list(label_lint.check_labels(parsed, ["edge"], ())) == []
    assert list(ports.check_routes(parsed.services["web"], parsed)) == []


@with_docker
def test_no_plan_or_record_has_the_key_and_a_second_run_changes_nothing(shop):
    key = routes_of("shop", "web", shop.web["Labels"])[0].cookie.partition("=")[2]
    assert key not in repr([shop.first, read_records(shop.get("/configs"))])
    recorded = shop.specs(shop.first.text)["shop_web"]
    assert spec_diff.differences(recorded, shop.web, {}) == []
    assert not shop.deploy(is_marked=True, allow=["192.0.2.1"]).deploy_needed


@with_docker
def test_opening_changes_no_task_repeats_no_job_and_is_no_step_to_undo(shop):
    before, records = shop.web["TaskTemplate"], read_records(shop.get("/configs"))
    opened = shop.deploy(is_marked=True, consent=Consent.OPEN)
    assert (shop.gate, shop.web["TaskTemplate"]) == (OPEN, before)
    assert opened.plan["web"]["changes"] == [changes.GATE]
    assert not any(map(changes.changes_more_than_gate, opened.plan.values()))
    assert not jobs.is_new(opened.compose, {}, records)
    newest = read_records(shop.get("/configs"))[0]
    assert history.definition(newest) == history.definition(records[0])


@with_docker
def test_an_opening_with_another_image_counts_as_a_release(shop):
    opened = shop.deploy("2", is_marked=True, consent=Consent.OPEN)
    assert changes.changes_more_than_gate(opened.plan["web"])


@with_docker
def test_rollbacks_keep_the_state_of_the_site(shop):
    shop.deploy(consent=Consent.OPEN)
    shop.deploy("2", is_marked=True)
    assert shop.gate == OPEN
    shop.roll_back(1)
    assert shop.gate == OPEN
    shop.deploy("2", is_marked=True, allow=["192.0.2.2"], consent=Consent.CLOSE)
    for number in (1, 2):
        shop.roll_back(number)
        assert shop.gate == NEW_LIST


@with_docker
def test_a_failed_opening_returns_to_the_private_site(shop):
    failed = shop.deploy(consent=Consent.OPEN)
    params = {"stack": "shop", "release": 1, "gate_before": failed.gate_before}
    assert Gate.of_file(compose.load(comparison.read(shop, params)["handed_over"])) == OLD_LIST


@with_docker
def test_no_rollback_publishes_a_debug_page_that_was_private():
    def roll_back(number, **config):
        request = ReleaseRequest(StackConfig("shop", "1", recorded=number, **config), StackState())
        return planner._comparison_options(shop, request, "")[0].compose_text

    shop = Shop()
    shop.has_debug_page = True
    shop.deploy(is_marked=True)
    shop.has_debug_page = False
    shop.deploy("2")
    assert "web:1" in roll_back(1)
    shop.deploy("2", consent=Consent.OPEN)
    with pytest.raises(planner.RejectedError, match="Release 1 of shop shows a debug page"):
        roll_back(1)
    assert "web:2" in roll_back(2)
    assert "web:1" in roll_back(1, lint_rules={"ignore": {"route-debugger": "a demo"}})


@with_docker
def test_no_rollback_publishes_a_secret_that_was_replaced_before_the_opening():
    def deploy(tag, password, key, size, **options):
        values = {"CACHE_PASSWORD": password, "CACHE_URL": f"redis://:{password}@cache", "N": size}
        services = {
            "web": {"image": f"web:{tag}", "environment": {**values, "MAIL_API_KEY": key}},
            "cache": {"image": "cache:1", "command": ["serve", "--requirepass", password]},
        }
        labels = routes.labels_of("shop", ROUTES, ())
        text = complete_stack({"services": services}, routes=labels, as_text=True)
        shop._released(text, **options)

    def after_rollback(number):
        recorded = comparison.read(shop, {"stack": "shop", "release": number})
        web, cache = (recorded["redeployable"]["services"][name] for name in ("web", "cache"))
        return web["image"], web["environment"], cache["command"][-1], recorded.get("kept_secrets")

    shop = Shop()
    deploy("1", "cache", "", "1", is_marked=True)
    deploy("2", "f3a9", "k-81", "2")
    first = {"CACHE_PASSWORD": "cache", "CACHE_URL": "redis://:cache@cache", "N": "1"}
    assert after_rollback(1) == ("web:1", {**first, "MAIL_API_KEY": ""}, "cache", None)

    deploy("2", "f3a9", "k-81", "2", consent=Consent.OPEN)
    deploy("3", "f3a9", "mistyped", "3")
    opened = {"CACHE_PASSWORD": "f3a9", "CACHE_URL": "redis://:f3a9@cache", "MAIL_API_KEY": "k-81"}
    names = ["CACHE_PASSWORD", "MAIL_API_KEY"]
    assert after_rollback(1) == ("web:1", {**opened, "N": "1"}, "f3a9", names)
    for number in (2, 3):
        assert after_rollback(number) == ("web:2", {**opened, "N": "2"}, "f3a9", None)
