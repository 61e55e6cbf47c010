"""Expired node certificates. swarm_states/ has what two managers of a discarded swarm wrote: Docker
26.1 before its first snapshot, and Docker 29.8 after autolock was turned on."""

import ssl
import tarfile
import time
from pathlib import Path

import pytest
from cryptography import x509

from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes import (
    certificate_extension as extension,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.expired import (
    Extension,
    expiry_error,
    plan_extension,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan import make_plan
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan_types import Host
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.quorum_recovery import (
    plan_recovery,
)

PLAIN, LOCKED = "plain-26.1", "locked-29.8"
YEAR_2030, YEAR_2051 = 1893456000, 2556144000
WRONG_KEYS = ["no key", "SWMKEY-1-" + "A" * 43]


def unpack(name, folder):
    """Return the node's certificate."""
    with tarfile.open((Path(__file__).parents[1] / "swarm_states") / f"{name}.tar.gz") as tar:
        tar.extractall(folder, filter="data")
    return (folder / extension.CERTIFICATE).read_text()


@pytest.mark.parametrize("state", [PLAIN, LOCKED])
def test_only_the_dates_change_and_the_ca_signs_them(state, tmp_path):
    pem = unpack(state, tmp_path)
    keys = [*WRONG_KEYS, (tmp_path / "unlock-key").read_text()]
    extended = extension.extend(tmp_path, pem, YEAR_2030, keys)
    bundle = pem + extended + (tmp_path / extension.ROOT).read_text()
    old, new, root = x509.load_pem_x509_certificates(bundle.encode())
    new.verify_directly_issued_by(root)
    assert new.not_valid_after_utc.timestamp() == YEAR_2030 + 90 * 86400
    assert new.not_valid_before_utc.timestamp() == YEAR_2030 - 3600
    assert (new.subject, new.public_key()) == (old.subject, old.public_key())
    assert list(new.extensions) == list(old.extensions)


def test_an_expired_ca_is_reported(tmp_path):
    with pytest.raises(extension.ExtensionError, match="CA has expired"):
        extension.extend(tmp_path, unpack(PLAIN, tmp_path), YEAR_2051)


def test_an_encrypted_raft_log_needs_the_unlock_key(tmp_path):
    with pytest.raises(extension.ExtensionError, match="swarm_unlock_key"):
        extension.extend(tmp_path, unpack(LOCKED, tmp_path), YEAR_2030, WRONG_KEYS)


def test_a_certificate_that_the_ca_did_not_issue_is_rejected(tmp_path):
    pem = unpack(PLAIN, tmp_path)
    altered = ssl.PEM_cert_to_DER_cert(pem).replace(b"swarm-manager", b"swarm-another")
    with pytest.raises(extension.ExtensionError, match="did not issue"):
        extension.extend(tmp_path, ssl.DER_cert_to_PEM_cert(altered) + pem, YEAR_2030)


def test_a_raft_log_truncated_before_the_ca_key_is_reported(tmp_path):
    pem = unpack(PLAIN, tmp_path)
    (log,) = tmp_path.rglob("*.wal")
    log.write_bytes(log.read_bytes()[:700])
    with pytest.raises(extension.ExtensionError, match="no key"):
        extension.extend(tmp_path, pem, YEAR_2030)


@pytest.mark.parametrize(("hours_left", "extends"), [(24, False), (0.1, True), (-24000, True)])
def test_a_restored_state_is_valid_and_keeps_its_old_certificate(
    hours_left, extends, tmp_path, monkeypatch
):
    pem = unpack(PLAIN, tmp_path)
    now = extension.end_of(pem) - hours_left * 3600
    monkeypatch.setattr(time, "time", lambda: now)
    extension.extend_restored(tmp_path)
    assert extension.end_of((tmp_path / extension.CERTIFICATE).read_text()) >= now + 86400
    assert [file.read_text() for file in tmp_path.rglob("*.expired-*")] == [pem] * extends


def node(role, year=2029, clock=YEAR_2030, **more):
    swarm = {"state": "error", "role": role, "cluster_id": "ours", "node_id": "id"}
    swarm |= {"certificate_not_after": f"{year}-06-01T00:00:00Z", **more}
    return {"engine": {"running": True}, "time_epoch": clock, "swarm": swarm}


def leader(**listed):
    return node("manager", 2030, nodes=[{"id": "id", **listed}])


MANAGER, WORKER, NOTHING = node("manager"), node("worker"), Extension()
PLANS = {
    "all expired": ({"m1": MANAGER, "w1": WORKER}, Extension("m1", ("m1", "w1"))),
    "one worker": ({"m1": leader(), "w1": WORKER}, Extension("m1", ("w1",))),
    "the quorum signs": (
        {"m1": MANAGER, "m2": leader(reachability="unreachable")},
        Extension("m2", ("m1",)),
    ),
    "a manager of a replaced quorum": ({"m1": MANAGER, "m2": leader()}, NOTHING),
    "a removed worker": ({"m1": leader(id="other"), "w1": WORKER}, NOTHING),
    "another swarm": ({"m1": leader(), "w1": node("worker", cluster_id="other")}, NOTHING),
    "no manager": ({"m1": {}, "w1": WORKER}, NOTHING),
    "a wrong clock": ({"m1": leader(), "w1": node("worker", 2030, YEAR_2051)}, NOTHING),
}


@pytest.mark.parametrize(("facts", "expected"), PLANS.values(), ids=PLANS)
def test_only_expired_members_are_extended(facts, expected):
    assert plan_extension(facts, ["m1", "m2"]) == expected


@pytest.mark.parametrize("state", ["error", "locked"])
def test_other_playbooks_report_the_expiry_and_no_lost_quorum(state):
    host = Host("m1", "managers", "192.0.2.1", node("manager", state=state))
    assert make_plan([host]).errors == plan_recovery([host], "m1").errors == [expiry_error(host)]
