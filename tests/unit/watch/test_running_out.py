"""A full disk and an expiring certificate are reported once, and then their end."""

import time
from datetime import UTC, datetime
from pathlib import Path
from unittest.mock import Mock

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding

from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import program, running_out
from tests.unit.watch import test_program
from tests.unit.watch.test_bad_news import NOW, spec

cluster = test_program.cluster
GIB, DAY = 2**30, 86400


def test_a_disk_near_its_limit_is_one_problem(cluster):
    title = f"m1: the disk of {cluster.root} is nearly full"
    for free, minutes, broken, expected in [
        (9, 2, (), []),  # a build
        (50, 1, (), []),
        (9, 4, (), [title]),
        (11, 5, (), []),
        (9, 5, (), []),
        (0, 5, (), []),
        (0, 2, ("/info",), []),
        (13, 2, (), [f"Resolved: {title}"]),
    ]:
        cluster.free, cluster.broken = free * GIB, set(broken)
        assert cluster.watch(minutes) == expected


def test_a_disk_without_inodes_is_full():
    disk = {"path": "/", "size": 100 * GIB, "free": 50 * GIB, "inodes": 100, "inodes_free": 1}
    assert "inodes" in running_out.of_disks("m1", [disk]).problems["disk/m1:/"].text


def dates(left, life=90, error=None):
    begin, end = (time.gmtime(NOW + days * DAY) for days in (left - life, left))
    return {
        "not_before": time.strftime("%FT%TZ", begin),
        "not_after": time.strftime("%FT%TZ", end),
        "error": error,
    }


UNREACHED = {"not_before": None, "not_after": None, "error": "timed out"}


def test_the_edges_certificate_is_read_every_ten_minutes_until_a_valid_one_ends_it(
    cluster, monkeypatch
):
    rule = {"traefik.http.routers.web.rule": "Host(`shop.test`)"}
    cluster.services = [{"ID": "s", "Spec": spec(**rule)}]
    site = program.Site([], [("192.0.2.1", 443), ("192.0.2.2", 443)])
    monkeypatch.setattr(program.Site, "read", lambda _engine: site)
    title = "The certificate of shop.test is about to expire"
    for served, expected in [
        (dates(25), []),
        (dates(20), [title]),
        (UNREACHED, []),
        (dates(-1, error="certificate has expired"), []),
        (dates(364, 365, "Hostname mismatch"), []),
        (dates(89), [f"Resolved: {title}"]),
        (dates(-1, error="certificate has expired"), [title]),
    ]:
        shown = Mock(return_value=served)
        monkeypatch.setattr(program.served_certificates, "shown", shown)
        assert cluster.watch(10) == expected
        assert [call.args[1] for call in shown.call_args_list] == ["shop.test"] * 2


def test_only_a_registry_in_use_is_reported_with_its_ca(cluster, monkeypatch):
    cluster.services[0]["Spec"]["TaskTemplate"]["ContainerSpec"] = {"Image": "r.test:5443/db:1"}
    subjects = ("CA", "certificate")
    titles = [f"The {one} of the registry r.test:5443 is about to expire" for one in subjects]
    for served, expected in [
        (dates(59, 825) | {"ca_not_after": dates(59)["not_after"]}, titles),
        (UNREACHED, []),
        (dates(61, 825), [f"Resolved: {title}" for title in titles]),
    ]:
        found = dict.fromkeys(("r.test:5443", "unused.test"), served)
        monkeypatch.setattr(program.expiry, "read_registry_certificates", found.copy)
        assert sorted(cluster.watch(10)) == expected


def pem(left, life):
    key, name = Ed25519PrivateKey.generate(), x509.Name.from_rfc4514_string("CN=a")
    begin, end = (datetime.fromtimestamp(NOW + days * DAY, UTC) for days in (left - life, left))
    built = x509.CertificateBuilder(name, name, key.public_key(), 1, begin, end).sign(key, None)
    return built.public_bytes(Encoding.PEM).decode()


@pytest.mark.parametrize(
    ("own", "authority", "title"),
    [
        (13, 91, "m1: its certificate in the swarm is about to expire"),
        (18, 89, "The swarm's CA is about to expire"),
    ],
)
def test_the_swarms_own_certificates_are_reported(cluster, own, authority, title):
    file = Path(cluster.root, program.NODE_CERTIFICATE)
    file.parent.mkdir(parents=True)
    for days, expected in [((own, authority), title), ((90, 7300), f"Resolved: {title}")]:
        file.write_text(pem(days[0], 90))
        cluster.swarm["Cluster"] = {"TLSInfo": {"TrustRoot": pem(days[1], 7300)}}
        assert cluster.watch(3) == [expected]
