"""A backup names the data that it leaves out, and a host folder comes back."""

import json
import subprocess

import pytest

from tests.machines.cluster import cluster
from tests.machines.storage import service

BACKUP, RESTORE = "playbooks/volume_backup.yml", "playbooks/volume_restore.yml"
UPLOADS, ANONYMOUS = "/srv/pc-uploads", "blog_web:/scratch"


@pytest.fixture
def blog(make_stack, tmp_path):
    """A stack on w1. m1 is the SFTP server."""
    stack, node, server = make_stack("blog"), cluster().node("w1"), cluster().managers[0]
    key = tmp_path / "key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    server.run(
        "useradd -m -p '*' backups && mkdir -p /home/backups/.ssh && "
        f"echo {key.with_suffix('.pub').read_text().strip()} >/home/backups/.ssh/authorized_keys"
    )
    host_key = server.run("cat /etc/ssh/ssh_host_ed25519_key.pub")
    node.run(f"mkdir -p {UPLOADS}")
    mounts = (f"{UPLOADS}:/uploads", "data:/data", "/scratch", "/etc/hostname:/node:ro")
    command = ["sh", "-c", "touch /scratch/file; exec sleep infinity"]
    stack.write({"web": service(*mounts, on="node.hostname == w1", command=command)}, {"data": {}})
    stack.variables = {
        "volume_backup_repository": f"sftp:backups@{server.address}:repository",
        "volume_backup_ssh_key": key.read_text(),
        "volume_backup_known_hosts": f"{server.address} {host_key}",
        "volume_backup_password": "the password of the tests",
        "volume_backup_schedule": "yearly",
    }
    yield stack
    stack.variables = {}
    stack.succeed("site.yml", "--tags", "volume_backup")
    server.run("userdel -rf backups")
    node.run(f"rm -rf {UPLOADS}")
    node.run("docker volume ls -qf name=^folder-srv-pc-uploads | xargs -r docker volume rm")
    assert "swarm-backup" not in node.run("systemctl list-timers")


def named_by_doctor(report):
    cluster().playbook("playbooks/doctor.yml", "-e", f"report={report}")
    findings = json.loads(report.read_text())["findings"]
    own = [one for one in findings if (one["check"], one["level"]) == ("backup-status", "warning")]
    return [(one["where"], one["problem"].partition(": ")[0]) for one in own]


def test_a_host_folder_comes_back_and_an_anonymous_volume_is_named(blog, tmp_path):
    node = cluster().node("w1")
    first = blog.succeed()
    assert f"{ANONYMOUS}: " in first.text
    blog.inside("sh", "-c", "echo saved | tee /uploads/photo /data/row")
    assert named_by_doctor(tmp_path / "doctor.json") == [("w1", ANONYMOUS)]
    assert f"w1: {UPLOADS}: backed up" in blog.succeed(BACKUP).text

    blog.variables |= {"volume_backup_exclude": [ANONYMOUS]}
    assert ANONYMOUS not in blog.succeed("site.yml", "--tags", "volume_backup").text
    assert json.loads(node.run("swarm-backup left-out")) == []
    assert "left out" not in blog.succeed(BACKUP).text

    blog.inside("sh", "-c", "echo later | tee /uploads/photo /uploads/new /data/row")
    node.run(f"mkfifo {UPLOADS}/pipe")
    spec = cluster().service("blog_web")
    blog.succeed(RESTORE)
    assert blog.inside("cat", "/uploads/photo", "/data/row").split() == ["saved", "saved"]
    assert node.run(f"ls {UPLOADS}").split() == ["photo", "pipe"]
    kept = node.run("cat /var/lib/docker/volumes/folder-srv-pc-uploads-*.before.*/_data/new")
    assert kept == "later\n"
    assert cluster().service("blog_web") == spec
    assert blog.succeed(RESTORE, volume=UPLOADS).changed == 0
