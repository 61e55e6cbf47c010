"""An upgrade finds the volume and the versions, and no rollback returns to the old server."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import data_images
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.database_upgrade import (
    UpgradeError,
    Wanted,
    old_version,
    switched,
    target_of,
)

HOME, DATA = "/var/lib/postgresql", "/var/lib/postgresql/data"
IMAGE = {"PG_MAJOR": "18", "PGDATA": f"{HOME}/18/docker"}


def target(volumes, pgdata="", image=None):
    wanted = Wanted("shop_db", "mirror/db:new", volumes, pgdata)
    return target_of(wanted, IMAGE if image is None else image, ["shop_db"])


def test_the_data_goes_into_the_volume_that_the_service_has():
    assert target({HOME: "shop_db"}).data == f"{HOME}/18/docker"
    assert target({HOME: "other", DATA: "shop_db"}, pgdata=f"{DATA}/").target == DATA


@pytest.mark.parametrize(
    ("volumes", "image"),
    [({DATA: "shop_db"}, IMAGE), ({HOME: "shop_new"}, IMAGE), ({HOME: "shop_db"}, {})],
    ids=["the mount of 17", "another volume", "no PostgreSQL"],
)
def test_a_file_that_would_miss_the_copy_is_rejected(volumes, image):
    with pytest.raises(UpgradeError):
        target(volumes, image=image)


@pytest.mark.parametrize(
    ("stored", "expected"),
    [(["17"], "17"), (["9.6"], "9.6"), (["17", "18"], "17"), (["18"], None)],
    ids=["17", "9.6", "an empty 18 beside it", "copied already"],
)
def test_the_files_tell_whether_a_copy_is_due(stored, expected):
    old = old_version(target({HOME: "shop_db"}), stored)
    assert (old and old.number) == expected


@pytest.mark.parametrize("stored", [[], ["19"]])
def test_a_downgrade_and_an_empty_volume_are_rejected(stored):
    with pytest.raises(UpgradeError, match="no upgrade"):
        old_version(target({HOME: "shop_db"}), stored)


def test_the_switch_changes_the_image_the_mount_and_the_data_directory():
    mounts = [{"Source": "shop_db", "Target": DATA}, {"Source": "/etc/x", "Target": "/x"}]
    container = {"Image": "postgres:17", "Mounts": mounts, "Env": ["A=1", f"PGDATA={DATA}"]}
    spec = {"Labels": {}, "TaskTemplate": {"ContainerSpec": container}}
    result = switched(spec, "postgres:18", "shop_db", HOME, "")["TaskTemplate"]["ContainerSpec"]
    moved = [{"Source": "shop_db", "Target": HOME}, mounts[1]]
    assert result == {"Image": "postgres:18", "Mounts": moved, "Env": ["A=1"]}


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("postgres:17", "postgres:18", True),
        ("postgres:17.1", "postgres:17.2", False),
        ("postgres:18", "postgres:17", False),
        ("mysql:8.4", "mysql:9.1", True),
        ("shop:17", "shop:18", False),
    ],
)
def test_only_a_newer_major_version_of_a_database_outlives_a_rollback(before, after, expected):
    assert data_images.is_upgrade(before, after) == expected


def test_a_rollback_keeps_the_new_server_with_its_mount():
    mount = {"type": "volume", "source": "db", "target": DATA}
    document = {"services": {"db": {"image": "postgres:17", "volumes": [mount]}}}
    running = {"db": {"volumes": {HOME: "shop_db"}}}
    result = data_images.with_images("shop", document, {"db": "postgres:18"}, running)
    assert result["services"]["db"] == {
        "image": "postgres:18",
        "volumes": [mount | {"target": HOME}],
    }
