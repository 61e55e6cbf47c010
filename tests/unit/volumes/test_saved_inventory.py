"""The doctor lists saved copies, and only those of temporary databases expire."""

import json
import shutil
from dataclasses import asdict
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import doctor
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_writes,
    saved_copies,
    saved_inventory,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_save import (
    Selection,
    save_all,
)
from tests.specimens import files
from tests.unit.diagnostics.test_doctor import Cluster
from tests.unit.volumes import test_container_save
from tests.unit.volumes.test_container_save import SQLITE

engine = test_container_save.engine
CACHE = {"tmp/diskcache/cache.db": SQLITE}


def release(engine, task, written, slot=1, dry=False):
    """Save a task that has written only these files."""
    shutil.rmtree(engine.folder / "upper")
    engine.write(written)
    labels = engine.responses["/containers/c/json"]["Config"]["Labels"]
    labels |= {container_writes.TASK: task, container_writes.TASK_NAME: f"shop_web.{slot}.{task}"}
    (outcome,) = save_all(engine, Selection(), dry)
    assert not outcome.failure
    return outcome


def tasks_of(engine):
    return [volume["Name"].rpartition(".")[2] for volume in engine.volumes()]


def test_each_replica_keeps_its_two_newest_copies_of_a_temporary_database(engine):
    release(engine, "other", CACHE, slot=2)
    for task in ("t1", "t2", "t2"):
        assert not release(engine, task, CACHE).expired
    release(engine, "t3", CACHE, dry=True)
    assert tasks_of(engine) == ["other", "t1", "t2"]
    assert release(engine, "t3", CACHE).expired == ["shop_web.saved.t1"]
    assert tasks_of(engine) == ["other", "t2", "t3"]


@pytest.mark.parametrize(
    "written",
    [{"app/media/a.jpg": "a"}, CACHE | {"app/media/a.jpg": "a"}, {"app/cache/db": SQLITE}],
    ids=["uploads", "uploads and a temporary database", "another database"],
)
def test_any_other_copy_stays(engine, written):
    for task in ("t1", "t2", "t3"):
        release(engine, task, written)
    for task in ("t4", "t5", "t6"):
        release(engine, task, CACHE)
    assert tasks_of(engine) == ["t1", "t2", "t3", "t5", "t6"]


@pytest.mark.parametrize("kind", ["restored", "from version 2.0", "damaged"])
def test_a_copy_that_is_not_known_to_be_surplus_stays(engine, kind):
    data = Path(release(engine, "t1", CACHE).folder).parent
    if kind == "restored":
        (volume := engine.folder / "shop.container-data.t1/_data").mkdir(parents=True)
        data.rename(volume / "copy")
    elif kind == "damaged":
        (data / saved_copies.DETAILS).write_text("{")
    else:
        (data / saved_copies.DETAILS).unlink()
    for task in ("t2", "t3", "t4"):
        release(engine, task, CACHE)
    assert tasks_of(engine) == ["t1", "t3", "t4"]


def test_the_manifest_has_only_the_keys_that_version_2_0_reads(engine):
    data = Path(release(engine, "t1", CACHE).folder).parent
    new = json.loads((data / saved_copies.MANIFEST).read_text())
    old = files.loaded(8, "saved-copy/saved.json")
    assert (new.keys(), new["paths"][0].keys()) == (old.keys(), old["paths"][0].keys())


def test_the_doctor_lists_the_copies_with_their_size(engine):
    release(engine, "t1", {"app/media/a.jpg": "a" * 3 * 2**20})
    release(engine, "t2", CACHE)
    cluster = Cluster()
    stored = saved_inventory.stored_in(engine.volumes())
    cluster.infos["w1"][saved_inventory.FACT] = list(map(asdict, stored))
    (found,) = (one for one in doctor.diagnose(cluster.case()) if "saved" in one.problem)
    assert (str(found.level), found.where) == ("notice", "service shop_web")
    assert found.problem.startswith("w1 has 3 MiB of saved copies")
    assert "shop_web.saved.t2 (" in found.problem
    assert found.problem.endswith("shop_web.saved.t1 (3 MiB)")
    assert found.remedy.endswith("volume_keep.yml -e stack=shop -e service=web")
