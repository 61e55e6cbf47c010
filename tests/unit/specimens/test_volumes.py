"""The volumes that version 2.0 has loaded, upgraded or kept are known for what they are."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    instance_data,
    restores,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.snapshot_choice import (
    Source,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    data_folders,
    database_upgrade,
    keep_merge,
)
from tests.specimens.files import content, loaded, unpacked

SWARM = loaded(8, "services.json")
DATABASE = SWARM["services"][-1]
UPLOADS = "shop-staging_uploads"


@pytest.fixture
def volumes(tmp_path):
    return unpacked(8, "volumes.tar.gz", tmp_path)


def load(volumes, snapshot):
    mark = json.loads((volumes / UPLOADS / data_folders.MARK).read_text())
    node = restores.Node("m1", "m1", "id-m1", {UPLOADS: {"used": 0, "restored": mark}})
    source = Source(snapshot, "shop_uploads", "m1", 1767398400, 1767398400, stack="shop")
    mounted = restores.mounted(SWARM["services"], [], SWARM["nodes"])
    request = restores.Request("shop-staging", "20260105T000000Z")
    plan = instance_data.plan(instance_data.Origin("shop"), request, mounted, [node], [source])
    assert plan.errors == []
    return plan


def test_a_loaded_snapshot_is_not_loaded_again(volumes):
    assert load(volumes, "33333333").hosts == {}


def test_a_further_load_replaces_only_the_earlier_copy_of_production(volumes):
    (entry,) = load(volumes, "44444444").hosts["m1"]
    assert (entry["name"], entry["aside"]) == (UPLOADS, f"{UPLOADS}.before.{mounts.LOADED}")
    assert content(volumes / entry["aside"] / "_data") == {"1.txt": "production's of day 2\n"}


def test_an_upgraded_volume_is_not_copied_again(volumes):
    launch = database_upgrade.Launch.of_spec(DATABASE["Spec"])
    image = {"PGDATA": "/var/lib/postgresql/18/docker", "PG_MAJOR": "18"}
    place = database_upgrade.place_of(launch, image, ["shop_data"])
    stored = (volumes / place.volume / "_data" / place.inner / "PG_VERSION").read_text().strip()
    assert database_upgrade.old_version(place, stored, stored) is None


def test_an_upgrade_that_was_interrupted_after_its_switch_starts_the_new_server():
    assert restores.is_paused(DATABASE)
    assert database_upgrade.WayBack.of(DATABASE["Spec"]) is None
    spec = restores.released(restores.resumed(DATABASE["Spec"], ["id-m1"]))
    assert spec["Mode"] == {"Replicated": {"Replicas": 1}}
    assert spec["Labels"] == {restores.STACK: "shop", "com.docker.stack.image": "postgres:18"}


def test_a_kept_volume_names_the_containers_that_it_has_merged(volumes):
    mark = keep_merge.read_mark({"Mountpoint": str(volumes / "shop_media/_data")})
    assert {task: list(paths) for task, paths in mark.merged.items()} == {"t1": ["/app/media"]}
