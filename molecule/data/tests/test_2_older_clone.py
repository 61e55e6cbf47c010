"""An older clone ends neither the backups nor the firewall, and a deliberate removal does."""

import pytest

from tests.machines.growth import VARIABLES

pytestmark = pytest.mark.machines

BACKUPS, FIREWALL = f"{VARIABLES}/00-backups.yml", f"{VARIABLES}/firewall.yml"
PARTS = ("--tags", "volume_backup,docker_engine")


def protections(notes):
    """Return whether the backups' timer and the firewall are active."""
    units = "swarm-backup@backup.timer monsterstack-swarm-firewall.service"
    states = notes.node.run(f"systemctl is-active {units} || true").split()
    return [state == "active" for state in states]


@pytest.fixture
def older(notes, tmp_path):
    """A colleague's clone that has the credentials, and no commit with a protection."""
    if not (notes.folder / BACKUPS).exists():
        notes.succeed("export-credentials")
        notes.commit("Export the credentials")
        notes.git("tag", "--force", "unprotected")
        notes.write(FIREWALL, "docker_engine_firewall: true\n")
        notes.succeed("apply", "--tags", "docker_engine")
        notes.succeed("add-backups", "/srv/backups")
        notes.commit("Add the backups and the firewall")
    clone = notes.clone(tmp_path / "older")
    clone.git("reset", "--hard", "unprotected")
    return clone


def test_apply_in_an_older_clone_is_rejected_before_any_change(notes, older):
    run = older.change_nothing("apply", code=2)
    assert run.errors.count("[older-checkout]") == 2, run.output
    assert 'volume_backup_repository: ""' in run.errors
    assert protections(notes) == [True, True]


def test_a_deploy_from_an_older_clone_warns_before_it_builds(notes, older):
    notes.write("page.txt", "from the newer commit\n")
    notes.commit("Edit the page")
    commit = notes.git("rev-parse", "--short=12", "HEAD").strip()
    assert commit not in notes.succeed("deploy").everything
    older.write("page.txt", "from the older clone\n")
    run = older.succeed("deploy")
    assert run.output.index(commit) < run.output.index("building web")
    assert protections(notes) == [True, True]
    notes.assert_intact()


@pytest.mark.usefixtures("older")
def test_a_committed_removal_ends_them_from_any_clone(notes, tmp_path):
    notes.git("rm", BACKUPS, FIREWALL)
    notes.commit("End the backups and the firewall")
    notes.clone(tmp_path / "newer").succeed("apply", *PARTS)
    assert protections(notes) == [False, False]
