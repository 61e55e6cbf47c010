"""Variables that make sense only together, and templates of a wrong shape."""

import datetime

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.certificates import (
    LIFE,
    issue,
    make_ca,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import conditions
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys import (
    check_evaluated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.inventory import (
    check_host_variables,
)

NOW = datetime.datetime.now(datetime.UTC)
CA, OTHER = make_ca("a", NOW), make_ca("b", NOW)
PAIR = issue(CA, ["shop.example.com"], NOW)
REGISTRY = {"registry_key": PAIR.key, "registry_certificate": PAIR.certificate}
GIVEN = {"edge_certificates": [{"certificate": PAIR.certificate, "key": PAIR.key}]}
ACME = {"ACME_EMAIL": "ops@example.com"}
INPUTS = {
    "name": "shop",
    "folder": "/s",
    "port": 80,
    "probe": {},
    "smoke": [],
    "routes": None,
    "errors": [],
    "scalable": ["web"],
    "hooks": {},
    "hook_files": {},
}


def places(values, inputs=None, env=None, now=NOW, deploys=True):
    """Where the findings are; `values` count as extra variables."""
    inputs, env = {**INPUTS, **(inputs or {})}, env or {}
    found = [
        *conditions.check_credentials(values, "shop"),
        *conditions.check_certificates(values, now, deploys),
        *conditions.check_edge_names(values),
        *conditions.check_archives(values),
        *conditions.check_probing(values, inputs, 1),
        *conditions.check_stack(values, inputs, values),
        *conditions.check_definition(inputs),
    ]
    if conditions.needs_route_names(values, env, deploys):
        found += conditions.check_route_names(values, env, ["shop.example.com"], now, deploys)
    assert "BEGIN" not in str(found)
    return [one.where for one in found]


VALUES = {
    "nothing": ({}, None),
    "an external registry": ({"registry_mode": "external"}, "registry_password"),
    "with its password": ({"registry_mode": "external", "registry_password": "x"}, None),
    "a blank key": ({"secret_key": " "}, "secret_key"),
    "a null key": ({"secret_key": None}, "secret_key"),
    "an empty secret": ({"shop_secrets": {"a": "x", "b": ""}}, "shop_secrets"),
    "a CA's key alone": ({"registry_ca_key": CA.key}, "registry_ca_certificate"),
    "a CA without its key": ({"registry_ca_certificate": CA.certificate}, "registry_ca_key"),
    "which has signed a pair": ({"registry_ca_certificate": CA.certificate, **REGISTRY}, None),
    "half a pair": ({"registry_key": PAIR.key}, "registry_certificate"),
    "another key": ({**REGISTRY, "registry_key": CA.key}, "registry_certificate"),
    "no PEM": ({**REGISTRY, "registry_certificate": "x"}, "registry_certificate"),
    "half an edge CA": ({"edge_ca_certificate": CA.certificate}, "edge_ca_key"),
    "an edge CA": ({"edge_ca_key": CA.key, "edge_ca_certificate": CA.certificate}, None),
    "with another key": (
        {"edge_ca_key": OTHER.key, "edge_ca_certificate": CA.certificate},
        "edge_ca_certificate",
    ),
    "certificates": (GIVEN, None),
    "one too few": ({**GIVEN, "edge_names": ["blog.example.com"]}, "edge_certificates"),
    "no list of them": ({"edge_certificates": {"key": PAIR.key}}, "edge_certificates"),
    "one name": ({"edge_names": "a.example.com"}, "edge_names"),
    "a URL": ({"edge_names": ["https://a.example.com"]}, "edge_names"),
    "no archives": ({"images_mode": "load"}, "images_archives"),
    "a missing one": ({"registry_image_archive": "/nowhere.tar"}, "images_archives"),
    "one that is there": ({"images_mode": "load", "images_archives": [__file__]}, None),
    "a canary": ({"canary": "true", "serial": "1"}, None),
    "without the probe": ({"canary": "true", "probe": "false"}, "canary"),
    "of several tasks": ({"canary": "true", "serial": "2"}, "serial"),
    "nobody counts": ({"fail_on_loss": "true", "probe": "false"}, "fail_on_loss"),
    "replicas": ({"web": "3"}, "web"),
    "in scale.yml": ({"web": "3", "release_scaled": True}, None),
    "of another playbook": ({"web": "3", "other_variables": ["web"]}, None),
}


@pytest.mark.parametrize(("values", "where"), VALUES.values(), ids=VALUES)
def test_inconsistent_variables_are_reported_by_name(values, where):
    assert places(values) == ([where] if where else [])


BROKEN = {"errors": [{}], "port": 0}
STACKS = {
    "a canary without a probe": ({"canary": True}, {"probe": None}, "canary"),
    "a count without one": ({"fail_on_loss": True}, {"probe": None}, "fail_on_loss"),
    "an unknown port": (
        {"fail_on_loss": True, "preflight_from_record": True},
        BROKEN,
        "fail_on_loss",
    ),
    "the registry's name": ({}, {"name": "registry"}, "stack"),
    "a missing hook": ({}, {"hooks": {"before": "a.yml"}}, "/s/definition.yml: hooks"),
    "a hook": ({}, {"hooks": {"before": "a.yml"}, "hook_files": {"before": "/s/a.yml"}}, None),
    "a probe without a port": ({}, {"port": 0}, "/s/definition.yml"),
    "but with a route": ({}, {"port": 0, "routes": {"web": {}}}, None),
    "or with other errors": ({}, BROKEN, None),
}


@pytest.mark.parametrize(("values", "inputs", "where"), STACKS.values(), ids=STACKS)
def test_options_that_the_stack_cannot_support_are_reported(values, inputs, where):
    assert places(values, inputs) == ([where] if where else [])


@pytest.mark.parametrize(
    ("env", "found"), [(ACME, ["edge_env"]), ({**ACME, "ACME_DNS_HOOK": "/x"}, []), ({}, [])]
)
def test_a_wildcard_needs_the_dns_challenge(env, found):
    assert places({"edge_names": ["*.example.com"]}, env=env) == found


def test_an_expired_certificate_stops_only_a_run_that_deploys_it():
    given, later = {**REGISTRY, **GIVEN}, NOW + LIFE
    assert places(given, now=later) == ["registry_certificate", "edge_certificates"]
    assert not places(given, env=ACME, now=later, deploys=False)


@pytest.mark.parametrize(("days", "remarks"), [(61, 0), (59, 1)])
def test_a_certificate_gets_a_notice_60_days_before_it_expires(days, remarks):
    now = NOW + LIFE - datetime.timedelta(days=days)
    assert len(conditions.expiry_remarks(REGISTRY, now)) == remarks


@pytest.mark.parametrize(
    ("key", "value"),
    [("backup", "data"), ("backup", ["data"]), ("backup", [{"name": "a"}]), ("pins", ["a"])],
)
def test_a_template_that_evaluates_to_the_wrong_type_is_reported(key, value):
    assert list(check_evaluated("f", {key: value, "before": [], "secrets": ["a"]})) == [key]


def test_a_node_label_with_a_list_value_is_rejected():
    found = check_host_variables("w1", {"node_labels": {"a": ["x"], "b": True}})
    assert [one.where for one in found] == ["w1/node_labels.a"]
