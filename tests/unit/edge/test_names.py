"""The edge keeps the names of all running routes, and a release adds those that it lacks."""

import datetime
from dataclasses import asdict
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.state import EdgeState
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import staging
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects, routes
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge.names import EdgeNames
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge.secrets import with_host_names

NOW = datetime.datetime.now(datetime.UTC)
CA = certificates.make_ca("CA", NOW)
SHOP, STORE, BLOG, PREVIEW = (f"{n}.example.com" for n in ("shop", "store", "blog", "a.preview"))
WILDCARD = "*.preview.example.com"
ACME = {"ACME_EMAIL": "ops@example.com"}
BOTH = pytest.mark.parametrize("env", [{}, ACME], ids=["private CA", "ACME"])


def given(*names):
    pair = certificates.issue(CA, names, NOW)
    return [{"certificate": pair.certificate, "key": pair.key}]


class Values(dict):
    strictly = dict.__getitem__


class Cluster:
    """The services and secrets of a swarm, as the engine lists them."""

    def __init__(self):
        self.services, self.secrets = {}, []

    def get(self, _path):
        return self.secrets

    def post(self, _path, body):
        self.secrets.append({"Spec": body})

    def _update(self, stack, labels, container):
        labels = {"com.docker.stack.namespace": stack, **labels}
        spec = {"Labels": labels, "TaskTemplate": {"ContainerSpec": container}}
        previous = self.services.get(stack, {}).get("Spec")
        self.services[stack] = {"Spec": spec, **({"PreviousSpec": previous} if previous else {})}

    def route(self, stack, host):
        labels = routes.labels_of(stack, [{"host": host, "service": "web", "port": 80}])
        self._update(stack, labels["web"], {})

    def seen_by(self, stack, host, env=None, listed=True, **values):
        """Return the names in a project that has one stack beside the edge."""
        state = EdgeState.read(list(self.services.values()), self.secrets)
        facts = {"secrets": [one["Spec"]["Name"] for one in self.secrets]}
        facts |= {"edge": asdict(state)} if state else {}
        context = SimpleNamespace(
            values=Values(values, __secret_key="key"),
            hosts=SimpleNamespace(plan={"primary": "m1"}, facts=lambda _name: facts),
            edge_env=env or {},
            route_hosts=lambda: [host] if listed else [SHOP],
            listed=[stack if listed else "shop", "edge"],
            run=SimpleNamespace(stack=stack),
            stack=SimpleNamespace(hosts=[host], routes={"web": {}}),
            cluster=SimpleNamespace(stopped=[]),
        )
        return EdgeNames(context)

    def apply(self, stack, host, env=None, labels=True, **values):
        """Release the edge and the stack. Return the names of the secrets that the edge mounts."""
        names = self.seen_by(stack, host, env, **values).route_names()
        entries = values.get("edge_certificates")
        pairs = [certificates.Pair(**one) for one in entries or ()]
        contents = {
            "names": f"{' '.join(names.ordered)} ",
            "certificates": certificates.for_traefik(
                pairs or [certificates.issue(CA, names.signed, NOW)]
            ),
        }
        full = objects.full_names("edge", contents, "key")
        inputs = SimpleNamespace(
            config=SimpleNamespace(name="edge"), evaluate=lambda _: entries, values={}
        )
        stored = with_host_names(inputs, contents) if labels else contents
        assert objects.full_names("edge", stored, "key") == full
        self.secrets = [one for one in self.secrets if one["Spec"]["Name"] in full.values()]
        staging.create_objects(self, "edge", "secret", full, stored)
        mounted = list(full.values()) if env else [full["certificates"]]
        secrets = [{"SecretName": name} for name in mounted]
        variables = [f"{key}={value}" for key, value in (env or {}).items()]
        self._update("edge", {}, {"Secrets": secrets, "Env": variables})
        self.route(stack, host)
        self.names = names.all
        return mounted


@pytest.fixture
def cluster():
    return Cluster()


@BOTH
@pytest.mark.parametrize("labels", [True, False], ids=["labelled", "of an earlier version"])
def test_two_projects_keep_the_names_of_each_other(cluster, env, labels):
    cluster.apply("shop", SHOP, env, labels)
    secrets = cluster.apply("blog", BLOG, env)
    assert cluster.names == [BLOG, SHOP]
    assert cluster.apply("shop", SHOP, env) == cluster.apply("blog", BLOG, env) == secrets


@BOTH
def test_a_takeover_keeps_the_secrets_beside_a_route_without_a_certificate(cluster, env):
    secrets = cluster.apply("shop", SHOP, env, labels=False, edge_names=[BLOG])
    cluster.route("preview", PREVIEW)
    assert cluster.apply("shop", SHOP, env, edge_names=[BLOG]) == secrets


@BOTH
def test_a_former_name_stays_for_a_rollback_and_goes_after_the_next_release(cluster, env):
    cluster.apply("shop", SHOP, env)
    secrets = cluster.apply("shop", STORE, env)
    assert cluster.apply("shop", STORE, env) == secrets
    assert cluster.names == [SHOP, STORE]
    cluster.apply("shop", STORE, env)
    assert cluster.names == [STORE]


@pytest.mark.parametrize(("env", "kept"), [({}, WILDCARD), (ACME, PREVIEW)])
def test_a_wildcard_in_use_stays_unless_it_cannot_be_ordered(cluster, env, kept):
    cluster.apply("shop", SHOP, edge_names=[WILDCARD])
    cluster.route("preview", PREVIEW)
    cluster.apply("shop", SHOP, env)
    assert cluster.names == [kept, SHOP]


@BOTH
@pytest.mark.parametrize("labels", [True, False], ids=["labelled", "of an earlier version"])
def test_only_an_uncovered_host_is_missing(cluster, env, labels):
    values = {"edge_names": [WILDCARD]}
    cluster.apply("shop", SHOP, env, labels, **values)
    assert cluster.seen_by("shop", SHOP, env, **values).missing == []
    assert cluster.seen_by("preview", PREVIEW, env, listed=False, **values).missing == []
    assert cluster.seen_by("shop", STORE, env, **values).missing == [STORE]
    cluster.route("shop", STORE)  # as a deploy of an earlier version did
    assert cluster.seen_by("shop", STORE, env, **values).missing == [STORE]


def test_a_new_host_is_ordered_if_the_running_edge_uses_acme(cluster):
    cluster.apply("shop", SHOP, ACME)
    names = cluster.seen_by("blog", BLOG, preflight_new_hosts=[BLOG, "192.0.2.1"])
    assert names.ordered == [BLOG]
    assert names.downgrades(names.running_env) == []


def test_a_guest_keeps_the_owners_names_that_have_no_route(cluster):
    cluster.apply("shop", SHOP, edge_names=[WILDCARD])
    names = cluster.seen_by("blog", BLOG, groups={"guest_project": ["m1"]}).route_names()
    assert names.all == [WILDCARD, BLOG, SHOP]


def test_the_host_of_an_unlisted_stack_is_added_to_the_certificate(cluster):
    cluster.apply("shop", SHOP)
    names = cluster.seen_by("preview", PREVIEW, listed=False, preflight_new_hosts=[PREVIEW])
    assert names.route_names().signed == [PREVIEW, SHOP]


OWN, OTHER = ({"edge_certificates": given(name)} for name in (SHOP, BLOG))
# Each row: the settings of the shop's project, those of the blog's, and whether the shop loses.
SETTINGS = {
    "the same": ({}, {}, False),
    "ACME comes": ({}, {"env": ACME}, False),
    "ACME goes": ({"env": ACME}, {}, True),
    "ACME of an earlier version goes": ({"env": ACME, "labels": False}, {}, True),
    "given ones go": (OWN, {}, True),
    "ACME replaces given ones": (OWN, {"env": ACME}, False),
    "given ones lack it": ({}, OTHER, True),
    "given ones have it": ({"env": ACME}, {"edge_certificates": given("*.example.com")}, False),
}


@pytest.mark.parametrize(("first", "second", "loses"), SETTINGS.values(), ids=SETTINGS)
def test_settings_that_drop_the_certificate_of_another_project_are_found(
    cluster, first, second, loses
):
    cluster.apply("shop", SHOP, **first)
    found = cluster.seen_by("blog", BLOG, **second).downgrades()
    assert [one.where for one in found] == ["stack shop"] * loses
    assert cluster.seen_by("shop", SHOP, **second).downgrades() == []


def test_given_certificates_must_cover_a_new_host(cluster):
    cluster.apply("shop", SHOP, **OWN)
    with pytest.raises(certificates.CertificateError, match=STORE):
        cluster.seen_by("shop", STORE, **OWN).check_given()
