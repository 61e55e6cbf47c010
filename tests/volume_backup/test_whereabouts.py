"""A repository counts as outside a node only by that node's mounts, disks and addresses."""

import json

import pytest

from roles.volume_backup.files.swarm_backup import whereabouts
from roles.volume_backup.files.swarm_backup.system import BackupError
from roles.volume_backup.files.swarm_backup.whereabouts import Site
from tests.volume_backup.node import Node

OWN, ATTACHED, ELSEWHERE, UNKNOWN = Site
LINKS = [
    {"ifname": name, "addr_info": [{"local": address, "prefixlen": length}]}
    for name, address, length in (
        ("eth0", "192.0.2.1", 24),
        ("eth0", "2001:db8::1", 64),
        ("docker0", "172.17.0.1", 16),
    )
]
NAMES = {"m1": "127.0.1.1", "shop.test": "192.0.2.1", "nas.test": "192.0.2.9"}
DISKS = {
    "/dev/sda1": "part /dev/sda1\ndisk /dev/sda",
    "/dev/mapper/vg-spare": "lvm /dev/mapper/vg-spare\npart /dev/sda2\ndisk /dev/sda",
    "/dev/sdb": "disk /dev/sdb",
    "/dev/sdc": "disk /dev/sdc",
    "/dev/loop0": "loop /dev/loop0",
}


@pytest.fixture
def mounts(monkeypatch):
    """The mounts of a server whose engine has a disk of its own. No program contacts a host."""
    table = {"/": ("/dev/sda1", "ext4", "rw"), "/docker": ("/dev/sdc", "xfs", "rw")}

    def output(*command):
        match command:
            case "findmnt", *_options, path:
                mount = zip(
                    ("source", "fstype", "options"), table.get(path, table["/"]), strict=True
                )
                return json.dumps({"filesystems": [dict(mount)]})
            case "lsblk", *_options, device:
                return DISKS[device]
            case "losetup", *_options:
                return "/backups.img\n"
            case "ssh", *_options, target:
                return f"user a\nhostname {target.rpartition('@')[2].replace('alias', 'm1')}\n"
            case "getent", "ahosts", name if name in NAMES:
                return f"{NAMES[name]} STREAM {name}\n"
            case "ip", *_options:
                return json.dumps(LINKS)
        raise BackupError("exit code 2")

    monkeypatch.setattr(whereabouts, "_output", output)
    monkeypatch.setattr(whereabouts, "docker", lambda *_call, **_more: {"DockerRootDir": "/docker"})
    return table


MOUNTS = {
    "nothing is mounted": ("/dev/sda1", "ext4", "rw", OWN),
    "a logical volume on the same disk": ("/dev/mapper/vg-spare", "ext4", "rw", OWN),
    "the disk of the volumes": ("/dev/sdc", "xfs", "rw", OWN),
    "an image file": ("/dev/loop0", "ext4", "rw", OWN),
    "memory": ("tmpfs", "tmpfs", "rw", OWN),
    "a second disk": ("/dev/sdb", "ext4", "rw", ATTACHED),
    "a ZFS pool": ("tank/backups", "zfs", "rw", ATTACHED),
    "NFS": ("nas:/backups", "nfs4", "rw,clientaddr=192.0.2.1,addr=192.0.2.9", ELSEWHERE),
    "its own NFS export": ("nas.test:/backups", "nfs4", "rw,addr=192.0.2.1", OWN),
    "SMB": ("//nas.test/backups", "cifs", "rw", ELSEWHERE),
    "SSHFS": ("ann@nas.test:/backups", "fuse.sshfs", "rw", ELSEWHERE),
    "SSHFS to itself": ("[::1]:/backups", "fuse.sshfs", "rw", OWN),
    "WebDAV": ("https://nas.test/dav", "fuse", "rw", ELSEWHERE),
    "GlusterFS through itself": ("m1:/shared", "fuse.glusterfs", "rw", UNKNOWN),
    "rclone": ("nas.test:bucket", "fuse.rclone", "rw", UNKNOWN),
    "a hypervisor's folder": ("share", "virtiofs", "rw", UNKNOWN),
}


@pytest.mark.parametrize("row", MOUNTS.values(), ids=MOUNTS)
def test_a_folder_is_where_its_file_system_is(mounts, row):
    *mounts["/mnt/backups"], site = row
    assert whereabouts.site_of("/mnt/backups") is whereabouts.site_of("local:/mnt/backups") is site


@pytest.mark.usefixtures("mounts")
@pytest.mark.parametrize(
    ("repository", "site"),
    [
        ("s3:https://nas.test/bucket", ELSEWHERE),
        ("s3:nas.test/bucket//a", ELSEWHERE),
        ("s3:shop.test:9000/bucket", OWN),
        ("s3:http://172.17.0.2:9000/bucket", OWN),
        ("s3:http://[2001:db8::1]/bucket", OWN),
        ("s3:http://[::ffff:127.0.0.1]/bucket", OWN),
        ("s3:https://gone.test/bucket", UNKNOWN),
        ("rest:http://ann:pass@0.0.0.0:8000/", OWN),
        ("sftp:ann@alias:/backups", OWN),
        ("sftp://ann@nas.test:23/backups", ELSEWHERE),
        ("b2:bucket:folder", ELSEWHERE),
        ("rclone:remote:folder", UNKNOWN),
    ],
)
def test_a_server_is_the_node_itself_if_it_has_one_of_its_addresses(repository, site):
    assert whereabouts.site_of(repository) is site


@pytest.mark.parametrize("repository", ["/", "rest:http://localhost/", "sftp:ann@127.0.0.1:/a"])
def test_the_real_programs_recognize_this_computer(monkeypatch, repository):
    monkeypatch.setattr(whereabouts, "docker", lambda *_call, **_more: None)
    assert whereabouts.site_of(repository) is OWN


def test_a_backup_beside_its_volume_is_marked_for_the_doctor_and_the_status():
    class OneDisk(Node):
        def respond(self, method, path, body):
            if path == "/info":
                return {"DockerRootDir": str(self.root)}
            return super().respond(method, path, body)

    with OneDisk() as node:
        node.install()
        assert (node.root / "var/lib/swarm-backup/site").read_text() == "own"
        (node.volume("shop_data") / "file").touch()
        node.run("backup")
        assert [one["site"] for one in node.snapshots()] == ["own"]
