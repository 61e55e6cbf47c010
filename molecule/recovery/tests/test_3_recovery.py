"""Production moves to the spare server, which is then lost."""

import json

import pytest

from tests.machines.cluster import note, until
from tests.machines.recovery import (
    ITEMS,
    Shop,
    Wiki,
    assert_started_after_the_restore,
    last_report,
    repeating,
    restored,
    wipe,
)

pytestmark = pytest.mark.machines


def assert_working(shop):
    order, report = shop.store(), last_report(shop.server)
    until(lambda: shop.orders()[order], 120, "the worker's receipt")
    until(lambda: last_report(shop.server) != report, 180, "the scheduled job")


def test_the_old_server_stops_and_makes_its_last_backup(old):
    shop = Shop(old)
    with repeating(shop.store, 0.1) as written:
        until(lambda: len(written) > 20, 120, "orders")
        shop.succeed("stop", "shop")
    shop.succeed("volume", "backup")
    shop.succeed("postgres", "backup")
    shop.succeed("stop", "postgres")


def test_the_move_loses_no_acknowledged_write(old, new):
    shop = Shop(old).clone_for(new, "moved")
    assert shop.change_nothing("recover", "--data", "lost", "--dry-run").result["changed"]
    run = shop.succeed("recover", "--data", "lost")
    note("recovery", "move", seconds=run.seconds)
    shop.assert_has(shop.acknowledged())
    assert_started_after_the_restore(new)
    assert restored(run).keys() >= ITEMS
    assert (run.result["recovery"]["rehearsal"], run.result["recovery"]["waiting"]) == (
        False,
        ["wiki"],
    )
    assert_working(shop)
    shop.commit("Move to the new server")


def test_the_second_project_moves_without_the_rehearsals_changes(old, new):
    wiki = Wiki(old).clone_for(new, "moved")
    wiki.succeed("recover")
    assert wiki.browser().request("/") == "welcome\n"
    wiki.commit("Move to the new server")


def test_a_further_run_keeps_newer_data(new):
    shop = Shop(new, "moved")
    shop.store()
    for words in ((), ("--dry-run",), ("--data", "lost", "--existing", "replace")):
        assert not shop.change_nothing("recover", *words).result["changed"]
    shop.change_nothing("recover", "--rehearsal", code=2)
    assert shop.change_nothing("apply").changed == 0
    shop.assert_has(shop.acknowledged())


def test_the_new_server_makes_backups(new):
    shop = Shop(new, "moved")
    shop.store()
    new.run("systemctl is-active swarm-backup@backup.timer")
    shop.succeed("volume", "backup")
    shop.succeed("postgres", "backup")
    listed = json.loads(new.run("swarm-backup snapshots"))
    own = {one["volume"] for one in listed["snapshots"] if one["cluster"] == listed["cluster"]}
    assert own >= {"shop_db", "shop_state", "shop_uploads", "/srv/wiki"}


def test_a_wiped_server_comes_back_with_one_command(new):
    wipe(new)
    shop = Shop(new, "moved").clone_for(new, "wiped")
    with repeating(shop.stored, 2) as responses:
        run = shop.succeed("recover")
        shop.assert_has(shop.acknowledged())
    note("recovery", "wiped", seconds=run.seconds)
    assert all(shop.acknowledged() <= texts for texts in responses)
    assert_started_after_the_restore(new)
    assert restored(run).keys() >= ITEMS
    assert_working(shop)


def test_data_on_the_server_is_never_replaced_unasked(new):
    new.run("mkdir -p /srv/wiki && echo newer >/srv/wiki/index.html")
    wiki = Wiki(new, "moved").clone_for(new, "wiped")
    run = wiki.run("recover")
    assert (run.code, "/srv/wiki" in run.errors) == (2, True), run.output
    assert "/srv/wiki" not in restored(wiki.succeed("recover", "--existing", "keep"))
    assert wiki.browser().request("/") == "newer\n"
