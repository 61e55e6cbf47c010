"""One command sets up backups, and they bring both sites back on a wiped server."""

import json
import shutil
import subprocess

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster, until
from tests.machines.growth import HOME, S3_CA, VARIABLES

pytestmark = [pytest.mark.machines, pytest.mark.usefixtures("bucket")]

LOGIN = {**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)}


@pytest.fixture
def server():
    return cluster().managers[0]


def backup_problems(shop):
    shop.run("doctor")
    findings = json.loads((shop.folder / "artifacts/doctor.json").read_text())["findings"]
    return [one for one in findings if "backup" in str(one) and one["level"] != "notice"]


def snapshots(server):
    return json.loads(server.run("swarm-backup snapshots", 120))["snapshots"]


def run_scheduled_backup(server):
    """The timer's own unit would skip a second backup in one hour."""
    unit = "swarm-backup@backup"
    server.run(f"systemctl is-active {unit}.timer && systemctl start {unit}", 900)


def test_the_doctor_fails_for_data_without_a_backup(shop):
    shop.edit(f"{VARIABLES}/lab/shared/swarm.yml", "volume_backup_declined: true\n", "")
    shop.commit("Want backups")
    (found,) = backup_problems(shop)
    assert (found["level"], found["check"]) == ("error", "backup-status")
    assert {"shop_db", "blog_db"} <= set(found["problem"].replace(",", "").split())


def test_a_guest_a_wrong_login_and_a_dry_run_leave_nothing(shop, blog, bucket, server):
    assert blog.run("add-backups", bucket, env=LOGIN).code == 2
    assert shop.run("add-backups", bucket, env={**LOGIN, "AWS_SECRET_ACCESS_KEY": "no"}).code == 2
    assert shop.succeed("add-backups", bucket, "--dry-run", env=LOGIN).changed
    assert not shop.git("status", "--porcelain") + blog.git("status", "--porcelain")
    assert not server.run("find /etc /usr/local -name 'swarm-backup*'")


def test_add_backups_dumps_and_drills_both_databases(shop, bucket, server):
    tasks = [cluster().stack_tasks(name) for name in ("shop", "blog")]
    run = shop.succeed("add-backups", bucket, "-vvvv", env=LOGIN)
    shop.commit("Add backups")
    assert {"shop_db", "blog_db"} <= {one["volume"] for one in snapshots(server) if one["dump"]}
    assert json.loads(server.run("cat /var/lib/swarm-backup/drill.status"))["succeeded"]
    assert [cluster().stack_tasks(name) for name in ("shop", "blog")] == tasks
    password = json.loads(server.run("cat /etc/swarm-backup/config.json"))["password"]
    readable = run.output + shop.git("show") + server.run("journalctl -b")
    assert not [one for one in (password, LOGIN["AWS_SECRET_ACCESS_KEY"]) if one in readable]


def test_a_second_run_changes_nothing_and_the_doctor_is_content(shop, bucket):
    assert shop.change_nothing("add-backups", bucket).changed == 0
    shop.change_nothing("add-backups", f"{bucket}-other", code=2)
    assert shop.change_nothing("apply").changed == 0
    assert backup_problems(shop) == []


@pytest.mark.parametrize("name", ["shop", "blog"])
def test_one_command_restores_a_dump_and_keeps_the_old_data(request, name, server):
    site = request.getfixturevalue(name)
    run_scheduled_backup(server)
    site.send("after-the-backup")
    inode = f"stat -c %i /var/lib/docker/volumes/{name}_db{{}}/_data"
    old = server.run(inode.format("")).strip()
    site.succeed("volume", "restore", "db", "--stack", name)
    site.assert_intact(seconds=120)
    assert "after-the-backup" not in site.stored()
    assert old in server.run(inode.format(".before.*")).split()
    site.store()
    site.change_nothing("volume", "restore", "db", "--stack", name)
    site.assert_intact()


def test_clones_and_the_scheduled_backup_bring_both_sites_back(shop, blog, server):
    shop.store()
    blog.store()
    run_scheduled_backup(server)
    for verb in ("wipe", "on"):
        cluster().lab(verb, server.name)
    server.run("test ! -e /etc/swarm-backup && touch /root/used")
    for site in (shop, blog):
        clone = site.clone(HOME / "clone")
        shutil.rmtree(site.folder)
        clone.folder.rename(site.folder)
    forget = ["ssh-keygen", "-f", "known_hosts", "-R", server.address]
    for site in (shop, blog):
        if (site.folder / "known_hosts").exists():
            subprocess.run(forget, cwd=site.folder, check=True)
    shop.succeed("apply", "--data", "lost")
    blog.succeed("deploy")
    assert shop.stored() == set()
    run_scheduled_backup(server)  # the empty server's snapshots are now the newest
    for site in (shop, blog):
        site.succeed("volume", "restore", "--stack", site.stack)
        site.assert_intact(seconds=120)
        site.commit("Trust the new server")
    order = shop.store()
    shop.change_nothing("volume", "restore", "--stack", "shop")
    until(lambda: shop.orders()[order], 60, "the worker's receipt")


def test_the_blogs_own_backup_command_reaches_the_server(blog, server, tmp_path):
    clone = blog.clone(tmp_path / "blog")
    commands = "before: [touch, /tmp/prepared], after: [touch, /tmp/saved]"
    entry = f"  backup: [{{name: db, service: db, {commands}}}]\n"
    clone.edit("stacks/blog/definition.yml", "  routes:", f"{entry}  routes:")
    clone.commit("Add a backup command")
    assert clone.succeed("deploy").changed
    assert "[older-checkout]" in blog.change_nothing("deploy", code=2).errors
    blog.git("pull", "--ff-only", str(clone.folder))
    assert clone.change_nothing("deploy").changed == 0
    run_scheduled_backup(server)
    server.run("docker exec $(docker ps -q --filter name=blog_db) rm /tmp/prepared /tmp/saved")
