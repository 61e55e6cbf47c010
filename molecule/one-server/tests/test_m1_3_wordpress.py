"""WordPress keeps its rows in MariaDB, and its uploads in the image's VOLUME."""

import asyncio
import shutil
import time
from dataclasses import replace

import pytest

from tests.machines import life
from tests.machines.cluster import cluster, open_ports, until
from tests.machines.one_server import WordPress
from tests.machines.site import response

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

INSTALLER = "/wp-admin/install.php"


@pytest.fixture
def kind():
    return WordPress


def author(site, link):
    """Return a client that has followed the link, once WordPress responds."""

    def is_ready():
        time.sleep(2)
        return bool(site.guest(link).request(site.client.READY))

    until(is_ready, 600, site.domain)
    return site.guest(link)


def test_only_its_owner_reaches_the_installer_and_only_over_https(new_site):
    site = new_site
    assert site.init().code == 0
    assert site.read(site.file) == (site.sources / site.file).read_text()
    assert site.release("deploy")["private"] is True
    site.assert_private(INSTALLER, f"{INSTALLER}?step=2", "/wp-login.php", "/license.txt")
    assert "WordPress" not in response(site.browser(), INSTALLER)[1]
    assert asyncio.run(open_ports(site.node.address, (443, 3306, 8080), 3)) == {443}

    client = author(site, site.link())
    assert "weblog_title" in client.request(f"{INSTALLER}?step=1")
    client.set_up()
    client.store("first")
    assert client.read() == ("edition-1", {"first"})


def test_the_data_survives_a_release_and_its_rollback(site):
    link = site.link()
    site.edit(site.file, "edition-1", "edition-2")
    assert not site.succeed("deploy").result.get("container_data")
    author(site, link).store("second")
    assert site.guest(link).read() == ("edition-2", {"first", "second"})

    site.succeed("rollback")
    site.edit(site.file, "edition-2", "edition-1")
    assert author(site, link).read() == ("edition-1", {"first", "second"})


def test_the_data_survives_a_reboot(site):
    link, before = site.link(), life.boot_id(site.node)
    site.node.run("systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
    until(lambda: time.sleep(3) or life.boot_id(site.node) != before, 400, "the reboot")
    assert author(site, link).read() == ("edition-1", {"first", "second"})


def test_a_backup_announces_its_downtime_and_leaves_the_data_intact(site, owner):
    for project in (site, owner):
        shutil.rmtree(project.folder / "backups", ignore_errors=True)
    site.succeed("backup", "--stack", site.stack, "--only", "volumes")
    # One copy of the swarm's state is enough. It comes last, because the engine stops for it.
    run = owner.succeed("backup")
    assert run.output.index("Downtime") < run.output.index("stopping the Docker Engine")
    assert author(site, site.link()).read() == ("edition-1", {"first", "second"})


def test_both_projects_are_restored_on_a_wiped_server_and_the_site_stays_private(site, owner):
    archives = [next(project.folder.glob("backups/*.cluster")) for project in (owner, site)]
    both_servers = replace(cluster(), inventory=cluster().inventory.with_name("inventory"))
    for verb in ("wipe", "on"):
        both_servers.lab(verb, site.node.name)
    assert site.node.run("docker volume ls --quiet") == ""
    owner.succeed("restore", ",".join(map(str, archives)), "--yes")

    until(lambda: owner.page() == "edition-1", 300, owner.domain)
    client = author(site, site.link())
    site.assert_private()
    client.store("third")
    assert client.read() == ("edition-1", {"first", "second", "third"})
    site.remove()
