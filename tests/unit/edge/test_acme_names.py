"""Which names the edge orders by ACME, and which its private CA signs."""

import datetime

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.certificates import (
    acme_names,
    issue,
    make_ca,
    route_names,
)

PUBLIC = ["shop.example.com", "*.preview.example.org", "local.example.com"]
PRIVATE = ["monsterstack.local", "*.shop.Internal", "nas.home.arpa", "shop"]
ADDRESSES = ["192.0.2.10", "2001:db8::1"]


@pytest.mark.parametrize(("private_ca", "ordered"), [(False, PUBLIC), (True, PUBLIC + PRIVATE)])
def test_acme_orders_private_names_only_from_a_private_ca_and_no_addresses(private_ca, ordered):
    assert acme_names(PUBLIC + PRIVATE + ADDRESSES, private_ca) == ordered


NOW = datetime.datetime.now(datetime.UTC)
SHOP, LOCAL, ADDRESS = NAMES = ["shop.example.com", "monsterstack.local", "192.0.2.10"]
ACME = {"ACME_EMAIL": "ops@example.com"}
PAIR = issue(make_ca("CA", NOW), [LOCAL], NOW)
GIVEN = [{"certificate": PAIR.certificate, "key": PAIR.key}]
# Each row: edge_env, edge_certificates, the names that are ordered, those that are signed.
SOURCES = {
    "the private CA": ({}, None, NAMES, NAMES),
    "ACME": (ACME, None, [SHOP], ["edge.invalid", LOCAL, ADDRESS]),
    "private ACME": ({**ACME, "ACME_ROOT": "PEM"}, None, [SHOP, LOCAL], ["edge.invalid", ADDRESS]),
    "given": ({}, GIVEN, [SHOP, ADDRESS], NAMES),
    "given and ACME": ({**ACME, "ACME_ROOT": "PEM"}, GIVEN, [SHOP], ["edge.invalid"]),
}


@pytest.mark.parametrize(("env", "given", "ordered", "signed"), SOURCES.values(), ids=SOURCES)
def test_each_name_is_assigned_to_its_certificate_source(env, given, ordered, signed):
    found = route_names([SHOP, LOCAL], ["SHOP.example.com", ADDRESS], given, env, NOW)
    assert (found.all, found.ordered, found.signed) == (NAMES, ordered, signed)
