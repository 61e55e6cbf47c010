"""An older clone ends neither the backups nor the firewall, and a deliberate removal does."""

from tests.machines.growth import VARIABLES

BACKUPS, FIREWALL = f"{VARIABLES}/00-backups.yml", f"{VARIABLES}/firewall.yml"


def protections(shop):
    """Return whether the backups' timer and the firewall are active."""
    units = "swarm-backup@backup.timer monsterstack-swarm-firewall.service"
    states = shop.node.run(f"systemctl is-active {units} || true").split()
    return [state == "active" for state in states]


def test_apply_in_an_older_clone_is_rejected_before_any_change(shop, tmp_path):
    if not (shop.folder / BACKUPS).exists():
        shop.git("tag", "--force", "unprotected")
        shop.write(FIREWALL, "docker_engine_firewall: true\n")
        shop.succeed("apply", "--tags", "docker_engine")
        shop.succeed("add-backups", "/srv/backups")
        shop.commit("Add the backups and the firewall")
    older = shop.clone(tmp_path / "shop")
    older.git("reset", "--hard", "unprotected")
    run = older.change_nothing("apply", code=2)
    assert run.errors.count("[older-checkout]") == 2, run.output
    assert 'volume_backup_repository: ""' in run.errors
    assert protections(shop) == [True, True]


def test_a_committed_removal_ends_the_protections_from_any_clone(shop, tmp_path):
    shop.git("rm", "--ignore-unmatch", BACKUPS, FIREWALL)
    shop.commit("End the backups and the firewall")
    shop.clone(tmp_path / "shop").succeed("apply", "--tags", "volume_backup,docker_engine")
    assert protections(shop) == [False, False]
