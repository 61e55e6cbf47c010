"""A volume on the inventory's NFS server, through a power loss and a dead server."""

import contextlib

from tests.machines.cluster import cluster, note, until
from tests.machines.storage import FILL, LISTING, lose_power, pins, service

WORKERS = "node.role == worker"
SHARED = {"data": {"shared": True}}


@contextlib.contextmanager
def dead_server(source="0.0.0.0/0"):
    """Drop the packets from `source` to the NFS server, as a machine without power would."""
    rule = f"INPUT -s {source} -p tcp --dport 2049 -j DROP"
    cluster().managers[0].run(f"iptables -I {rule}")
    try:
        yield
    finally:
        cluster().managers[0].run(f"iptables -D {rule}")


def test_the_folder_is_exported_to_the_nodes_alone():
    server = cluster().managers[0]
    exported = [line.split("(")[0].split() for line in server.run("exportfs -s").splitlines()]
    assert sorted(exported) == [["/srv/shared", node.address] for node in cluster().nodes]
    assert ":111 " not in server.run("ss -lntu")


def test_a_volume_moves_to_nfs_and_survives_the_loss_of_its_node(make_stack):
    stack = make_stack("nfs")
    services = {"web": service("data:/data", on=WORKERS)}
    stack.write(services, {"data": {}})
    stack.succeed()
    stack.inside("python3", "-c", FILL)
    listing = stack.inside("python3", "-c", LISTING)

    stack.write(services, {"data": {}}, volumes=SHARED)
    assert stack.errors() == {("web", "data-left-behind")}
    stack.succeed("playbooks/volume_move.yml", volume="data", to="shared")
    assert stack.inside("python3", "-c", LISTING) == listing
    assert not any("nfs_data" in volumes for volumes in pins().values())
    assert stack.succeed().changed == 0
    note("storage", "power loss with NFS", seconds=lose_power(stack))


def test_an_unreachable_node_blocks_no_file_that_it_has_used(undo):
    lost, other = cluster().workers
    folder = "/mnt/shared/used"
    lost.run(f"mkdir {folder} && cd {folder} && echo a >file && cat file && ls -l")
    undo(lost.run, f"rm -r {folder}")
    write = f"cd {folder} && echo b >>file && touch new && cat file"
    with dead_server(lost.address):
        # An NFS delegation would block this write for 90 s.
        assert other.run(f"timeout --signal=KILL 45 sh -c '{write}'").split() == ["a", "b"]


def test_a_dead_server_rejects_releases_and_hangs_nothing(make_stack):
    stack, server = make_stack("dead"), cluster().managers[0]
    server.run("mkdir -p /srv/shared/dead/own")
    options = {
        "type": "nfs",
        "o": f"addr={server.address},vers=4.2",
        "device": ":/srv/shared/dead/own",
    }
    volumes = {"data": {}, "own": {"driver_opts": options}}
    mounts = ("data:/data", "own:/own")
    stack.write({"web": service(*mounts, on=WORKERS)}, volumes, volumes=SHARED)
    stack.succeed()
    stack.inside("touch", "/data/a", "/own/b")
    server.run("ls /srv/shared/dead/data/a /srv/shared/dead/own/b")

    changed = service(*mounts, on=f"node.hostname == {stack.node().name}", environment={"A": "1"})
    stack.write({"web": changed}, volumes, volumes=SHARED)
    with dead_server():
        stack.inside("sh", "-c", "echo x >/data/c; sync /data/c", flags="-d")
        assert stack.errors() == {("web", "volume-unwritable")}
        assert stack.run("playbooks/status.yml").code == 0
        doctor = stack.run("playbooks/doctor.yml")
        assert doctor.recap
        assert "/mnt/shared" in doctor.output

    # Without the mount no task starts, so nothing lands on the node's own disk.
    node = stack.node()
    other = next(one for one in cluster().workers if one != node)
    other.run("systemctl stop mnt-shared.automount mnt-shared.mount")
    try:
        moved = f"--constraint-add node.hostname=={other.name}"
        server.run(f"docker service update -qd {moved} dead_web")
        errors = "docker service ps dead_web --no-trunc --format '{{.Node}} {{.Error}}'"
        until(lambda: "no such file or directory" in server.run(errors), 120, "a failed task")
        assert other.run("ls -A /mnt/shared") == ""
    finally:
        other.run("systemctl start mnt-shared.automount")
