"""What the role shared_storage plans for a host."""

import hashlib
import threading
from dataclasses import replace
from fnmatch import fnmatch

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import firewall, peer_rules
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import storage
from ansible_collections.monsterstack.swarm.plugins.modules import _host_info, _volume_probe

NODES = {"m1": "192.0.2.1", "w1": "192.0.2.2", "w2": "192.0.2.3"}
NFS = storage.Wanted("nfs", ["m1"], nodes=NODES)
GLUSTERFS = replace(NFS, kind="glusterfs", servers=list(NODES))


def installed(host, wanted, volumes=()):
    """host_info of a host on which the role has run."""
    plan = storage.plan(host, {}, wanted)
    texts = {**plan["files"], storage.SOURCE: plan["source"], storage.DONE: plan["done"]}
    files = {path: hashlib.sha256(text.encode()).hexdigest() for path, text in texts.items()}
    return {"files": files, "volumes": list(volumes)}


@pytest.mark.parametrize(
    ("wanted", "host", "packages", "what"),
    [
        (NFS, "m1", ["nfs-common", "nfs-kernel-server"], "192.0.2.1:/srv/shared"),
        (NFS, "w1", ["nfs-common"], "192.0.2.1:/srv/shared"),
        (
            replace(NFS, servers=["nas.example.org"]),
            "m1",
            ["nfs-common"],
            "nas.example.org:/srv/shared",
        ),
        (replace(NFS, servers=["2001:db8::1"]), "m1", ["nfs-common"], "[2001:db8::1]:/srv/shared"),
        (
            replace(NFS, servers=["nas"], hosts={"nas": "192.0.2.9"}),
            "nas",
            ["nfs-kernel-server"],
            None,
        ),
        (GLUSTERFS, "w2", ["glusterfs-client", "glusterfs-server"], "192.0.2.1:/shared"),
    ],
)
def test_each_host_gets_the_packages_and_mount_for_its_storage_role(wanted, host, packages, what):
    plan = storage.plan(host, {}, wanted)
    assert (plan["work"], plan["packages"]["apt"]) == (True, packages)
    lines = plan["files"].get(storage.MOUNT, "").splitlines()
    assert [line[5:] for line in lines if line.startswith("What=")] == ([what] if what else [])
    assert not storage.plan(host, installed(host, wanted), wanted)["work"]


@pytest.mark.parametrize("wanted", [NFS, GLUSTERFS])
def test_a_new_node_updates_the_server_without_an_unmount(wanted):
    more = replace(wanted, nodes={**NODES, "w3": "192.0.2.4"})
    plan = storage.plan("m1", installed("m1", wanted, ["s_data-shared"]), more)
    assert (plan["work"], plan["unmounts"], plan["refusals"]) == (True, False, [])


@pytest.mark.parametrize("after", [GLUSTERFS, replace(NFS, path="/srv/b"), storage.Wanted()])
def test_changing_storage_that_has_volumes_is_rejected_unless_forced(after):
    assert storage.plan("m1", installed("m1", NFS, ["s_data-shared"]), after)["refusals"]
    forced = storage.plan("m1", installed("m1", NFS, ["s_data-shared"]), replace(after, force=True))
    unused = storage.plan("m1", installed("m1", NFS, ["s_data"]), after)
    for plan in (forced, unused):
        assert (plan["refusals"], plan["unmounts"]) == ([], True)
        for path in (storage.EXPORTS, storage.SYSCTL):
            assert (path in plan["obsolete"]) == (after.kind != "nfs")


@pytest.mark.parametrize(("host", "work"), [("m1", True), ("w1", False)])
def test_only_the_server_turns_delegations_off_and_nothing_is_unmounted(host, work):
    seen = installed(host, NFS, ["s_data-shared"])
    seen["files"].pop(storage.SYSCTL, None)
    plan = storage.plan(host, seen, NFS)
    assert (plan["work"], plan["unmounts"], plan["refusals"]) == (work, False, [])


@pytest.mark.parametrize("path", storage.WRITTEN)
def test_host_info_reports_each_written_file(path):
    assert any(fnmatch(path, pattern) for pattern in _host_info.WRITTEN_BY_ROLES)


@pytest.mark.parametrize(
    ("wanted", "variable"),
    [
        (replace(NFS, kind=""), "type"),
        (replace(NFS, kind="ceph"), "type"),
        (replace(NFS, servers=[]), "servers"),
        (replace(NFS, servers=["m1", "w1"]), "servers"),
        (replace(GLUSTERFS, servers=["m1", "w1"]), "servers"),
        (replace(GLUSTERFS, servers=["m1", "w1", "w9"]), "servers"),
        (replace(NFS, path="/"), "path"),
        (replace(NFS, path="/mnt/shared"), "path"),
        (replace(NFS, path="/srv *(rw)"), "path"),
        (replace(NFS, options="hard\nExecStart=x"), "options"),
    ],
)
def test_an_invalid_input_is_rejected_with_its_variable_name(wanted, variable):
    (refusal,) = storage.plan("m1", {}, wanted)["refusals"]
    assert f"shared_storage_{variable}" in refusal


def test_the_servers_ports_are_opened_to_the_nodes():
    rules = firewall.rules(["192.0.2.1"], [22], 4789, peer_ports=[2049])
    assert "tcp dport { 2049, 2377, 7946 } accept" in rules.partition("chain input")[0]
    assert "192.0.2.1 2049/tcp" in peer_rules.wanted(["192.0.2.1"], 4789, more=[2049])


def test_unresponsive_servers_are_probed_in_parallel(monkeypatch):
    together = threading.Barrier(3, timeout=60)

    def dead(*_args):
        together.wait()
        return "no response"

    monkeypatch.setattr(_volume_probe.folders, "try_nfs", dead)
    monkeypatch.setattr(_volume_probe.folders, "why_unmounted", dead)
    wanted = [_volume_probe.WriteTest(name, read_only=False) for name in "ab"]
    wanted.append(_volume_probe.WriteTest("c", read_only=False, path="/mnt/shared/c"))
    assert _volume_probe.try_writes(wanted) == ("no response", dict.fromkeys("abc", "no response"))
