"""A project that version 1.0's `init . --host` wrote keeps its tasks, releases and data."""

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.daily import COMPOSE, STACK, VARIABLES, Site
from tests.machines.released import released

pytestmark = [pytest.mark.machines, pytest.mark.scenario("upgrade")]

VERSION = "a54c0fa1"
MOUNTS = {"named": "uploads:/app/files/named", "anonymous": "/app/files/anonymous"}


def running(site):
    engines = "systemctl show --property ActiveEnterTimestampMonotonic docker containerd"
    return site.node.run(f"docker ps --no-trunc --format '{{{{.Names}}}}' | sort; {engines}")


def store(site, text):
    files = " ".join(f"files/{folder}/note" for folder in MOUNTS)
    web = f"$(docker ps -q --filter name={STACK}_web)"
    site.node.run(f"printf {text} | docker exec -i {web} tee {files}")


def stored(site):
    return {site.get(f"/files/{folder}/note").text for folder in MOUNTS}


@pytest.fixture
def site(tmp_path):
    """The earlier version has applied the project, and made an archive and snapshots."""
    released(VERSION, tmp_path / "old")
    cluster().empty()
    site = Site()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(site, "version", tmp_path / "old")
        site.init()
        web = {"volumes": list(MOUNTS.values())}
        site.merge(COMPOSE, {"services": {"web": web}, "volumes": {"uploads": {}}})
        site.merge(VARIABLES, {"volume_backup_repository": "/srv/backups"})
        site.merge(VARIABLES, {"volume_backup_password": "the-password-of-the-tests"})
        site.succeed("apply")
        store(site, "archived")
        site.succeed("backup", "--stack", STACK, "--only", "volumes")
        store(site, "snapshot")
        site.succeed("volume", "backup")
    store(site, "latest")
    return site


def test_a_project_is_taken_over_deploys_rolls_back_and_restores(site):
    before = running(site)
    run = site.succeed("apply")
    assert running(site) == before, run.output
    assert f"deploy --stack {STACK}" in run.text  # which brings the health check that waits
    assert not site.succeed("apply").result["changed"]

    site.write("page.txt", "edition-2\n")
    site.succeed("deploy")
    assert (site.page(), stored(site)) == ("edition-2", {"latest"})
    site.succeed("rollback", "1")
    until(lambda: site.page() == "edition-1", 60, "the earlier version's release")
    assert stored(site) == {"latest"}

    restore = ("volume", "restore", "--stack", STACK, "--yes")
    site.succeed(*restore)
    until(lambda: stored(site) == {"snapshot"}, 60, "the snapshots' data")
    (archive,) = site.folder.glob("backups/*.cluster")
    site.succeed(*restore, "--archive", str(archive))
    until(lambda: stored(site) == {"archived"}, 60, "the archive's data")
