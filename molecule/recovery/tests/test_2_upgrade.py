"""Version 1.1.0 sets the shop up. This version takes it over, rolls it back and restores it."""

import pytest

from tests.machines import postgres
from tests.machines.cluster import until
from tests.machines.dry_runs import dry_run
from tests.machines.recovery import BUSY, HOME, LOGIN, VOLUMES, Shop, Wiki
from tests.machines.released import install_its_ansible, unpack

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

VERSION_1_1 = "1546cc9a"
EARLIER = HOME / VERSION_1_1
BACKED_UP_AT = HOME / "backed-up-at"
SHOP = ("--stack", "shop")
STEPS = ("[env-vault]", "[container-data]")
LOOSE = "/app/media/photo.jpg"
# The earlier version's first release has the service db, and its second one is the move.
WITH_DB, MOVED = "1", "2"


@pytest.fixture
def earlier(old):
    """The shop, with the earlier version's command."""
    return Shop(old, version=EARLIER)


def test_version_1_1_runs_the_shop_with_backups(earlier, old, bucket):
    unpack(VERSION_1_1, EARLIER)
    install_its_ansible(EARLIER)
    earlier.init()
    earlier.apply_first()
    old.run("mkdir -p /srv/wiki && echo welcome >/srv/wiki/index.html")
    earlier.succeed("add-backups", bucket, env=LOGIN)
    earlier.assert_has(earlier.acknowledged())


def test_version_1_1_moves_the_database_and_adds_staging(earlier, staging):
    earlier.succeed("move-database", "db", "--yes")
    # Staging comes after the move, so it starts on the stack postgres and needs no move of its own.
    earlier.succeed("add-staging", staging.domain)
    earlier.succeed("deploy", "--stack", "shop-staging")
    staging.send("staged")
    earlier.assert_has(earlier.acknowledged())


def test_version_1_1_adds_a_second_project(earlier, old):
    wiki = Wiki(old, version=EARLIER)
    wiki.create()
    earlier.succeed("add", "../wiki", wiki.domain)
    wiki.succeed("export-credentials")
    wiki.succeed("deploy")
    wiki.commit("Deploy to the shop's cluster")
    assert wiki.page() == "welcome"


def test_version_1_1_makes_its_last_backups(earlier, old):
    earlier.succeed("export-credentials")
    earlier.commit("Deploy to a server")
    earlier.git("tag", "--force", "before-the-upgrade")
    earlier.succeed("postgres", "backup")
    earlier.store()  # only the WAL has this row
    until(earlier.last_report, 180, "the scheduled job")
    earlier.succeed("volume", "backup")
    earlier.note_backed_up(earlier.acknowledged())
    now = postgres.inside(old, postgres.MEMBER, "psql -Atc 'SELECT now()'")
    BACKED_UP_AT.write_text(now.replace(" ", "T"))
    earlier.store()
    assert earlier.stored() > earlier.backed_up()


def test_one_dry_run_names_every_step_of_the_upgrade(shop):
    shop.inside("web", f"sh -c 'mkdir -p /app/media && echo picture >{LOOSE}'")
    # Only a release that replaces the task would delete that file.
    shop.edit("compose.yml", "      SECRET_KEY:", "      MODE: live\n      SECRET_KEY:")
    shop.succeed("env", "ignore", *SHOP)  # the first comparison finds no edit
    shop.edit(".env", "SECRET_KEY=", "SECRET_KEY=laptop")
    run = shop.change_nothing("apply", "--dry-run", code=2)
    assert [step for step in STEPS if step not in run.errors] == [], run.output


def test_after_these_steps_apply_keeps_all_data_and_secrets(shop, staging, old):
    engines = "systemctl show --property InvocationID docker containerd"
    image = "docker service inspect --format {{.Spec.TaskTemplate.ContainerSpec.Image}}"
    unaffected = f"{engines}; {image} postgres_member"
    before, key = old.run(unaffected), shop.inside("web", "printenv SECRET_KEY")
    shop.succeed("env", "ignore", *SHOP)
    shop.succeed("volume", "keep", *SHOP, "--yes")
    shop.succeed("apply")
    shop.commit("Upgrade the collection")
    shop.assert_has(shop.acknowledged())
    assert (shop.page(), staging.stored(), Wiki(old).page()) == ("edition-1", {"staged"}, "welcome")
    assert shop.inside("web", f"cat {LOOSE}") == "picture\n"
    assert shop.inside("web", "printenv SECRET_KEY") == key
    assert old.run(unaffected) == before


def test_a_second_apply_changes_nothing(shop):
    assert shop.change_nothing("apply").changed == 0


def test_the_second_project_cannot_change_the_backups(old, bucket):
    wiki = Wiki(old)
    run = wiki.run("add-backups", bucket, env=LOGIN)
    assert run.code == 2, run.output
    assert not wiki.git("status", "--porcelain")


def test_a_release_keeps_the_data_and_leaves_staging_alone(shop, staging):
    shop.write("page.txt", "edition-2\n")
    shop.commit("Publish the second edition")
    shop.succeed("deploy", *SHOP)
    assert (shop.page(), staging.page()) == ("edition-2", "edition-1")
    shop.assert_has(shop.acknowledged())


def test_a_rollback_reaches_the_earlier_versions_release_but_not_the_old_database(shop):
    assert "shop_main" in shop.change_nothing("rollback", WITH_DB, *SHOP, code=2).errors
    # That release lacks the volume that `volume keep` has added since.
    shop.succeed("rollback", MOVED, *SHOP, "--skip-checks", "data-left-behind")
    until(lambda: shop.page() == "edition-1", 60, "the earlier version's release")
    shop.assert_has(shop.acknowledged())
    shop.succeed("deploy", *SHOP)
    assert shop.inside("web", f"cat {LOOSE}") == "picture\n"


def test_the_earlier_versions_backups_restore_a_database_and_a_volume(shop, staging, old):
    saved, everything = shop.backed_up(), shop.acknowledged()
    inode = f"stat -c %i {VOLUMES}/shop_state{{}}/_data"
    replaced = old.run(inode.format("")).strip()
    run = dry_run(shop.run, "volume", "restore", "state", *SHOP, nodes=[old], busy=BUSY)
    assert "shop_state" in run.text

    shop.succeed("postgres", "restore", "shop_main", "--to-time", BACKED_UP_AT.read_text(), "--yes")
    shop.succeed("volume", "restore", "state", *SHOP, "--yes")

    shop.assert_has(saved)
    assert shop.places() == {"rows": saved, "index": saved, "files": everything}
    assert replaced in old.run(inode.format(".before.*")).split()
    assert staging.stored() == {"staged"}
    shop.forget_lost_writes()
