"""An upgrade finds the volume and the versions, and no rollback returns to the old server."""

from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import restores
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import data_images
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import database_start
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.database_upgrade import (
    Launch,
    UpgradeError,
    folder_in,
    kept_paths,
    marked,
    old_version,
    place_of,
    settled,
    switched,
)

HOME, DATA = "/var/lib/postgresql", "/var/lib/postgresql/data"
IMAGE = {"PG_MAJOR": "18", "PGDATA": f"{HOME}/18/docker"}


def target(volumes, pgdata="", image=None):
    wanted = Launch("mirror/db:new", volumes, pgdata)
    return place_of(wanted, IMAGE if image is None else image, ["shop_db"])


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
    [
        (["17", ""], "17"),
        (["9.6", ""], "9.6"),
        (["17", "18"], "17"),
        (["18", "18"], None),
        (["", "18"], None),
    ],
    ids=["17", "9.6", "an empty 18 beside it", "upgraded already", "copied already"],
)
def test_the_files_tell_whether_a_copy_is_due(stored, expected):
    old = old_version(target({HOME: "shop_db"}), *stored)
    assert (old and old.number) == expected


@pytest.mark.parametrize("stored", [["", ""], ["19", ""], ["18", ""], ["", "17"]])
def test_a_downgrade_a_move_and_an_empty_volume_are_rejected(stored):
    with pytest.raises(UpgradeError, match="no upgrade"):
        old_version(target({HOME: "shop_db"}), *stored)


def old_spec():
    container = {
        "Image": "postgres:17@sha256:1",
        "Args": ["-c", "wal_keep_segments=8"],
        "Mounts": [
            {"Type": "volume", "Source": "shop_db", "Target": DATA},
            {"Type": "bind", "Source": "/etc/x", "Target": "/x"},
            {"Type": "volume", "Source": "shop_home", "Target": HOME},
        ],
        "Env": ["A=1", f"PGDATA={DATA}/own"],
        "Healthcheck": {"Test": ["CMD", "old"], "Retries": 5},
        "Secrets": [{"File": {"Name": "key"}}, {"File": {"Name": "/etc/key"}}],
        "Configs": [{"File": {"Name": "my.conf"}}],
    }
    labels = {"com.docker.stack.image": "postgres:17"}
    mode = {"Replicated": {"Replicas": 1}}
    return {"Labels": labels, "Mode": mode, "TaskTemplate": {"ContainerSpec": container}}


def new_launch(is_plain=False, **body):
    document = {"services": {"db": {"image": "postgres:18", **body}}}
    service = compose.parse(document).services["db"]
    return Launch.of_file(service, document["services"]["db"], {HOME: "shop_db"}, is_plain)


def test_the_running_service_tells_where_its_data_and_its_files_are():
    assert folder_in("shop_db", Launch.of_spec(old_spec()), IMAGE) == "own"
    assert kept_paths(old_spec(), "shop_db") == {
        "files": ["/run/secrets/key", "/etc/key", "/my.conf"],
        "mounts": ["/x", HOME],
    }


def test_the_switch_takes_the_image_the_mount_and_the_commands_from_the_file():
    launch = new_launch(command="postgres -c 'a=$$b c'", healthcheck={"test": "new $$USER"})
    old = old_spec()["TaskTemplate"]["ContainerSpec"]
    assert switched(old_spec(), launch)["TaskTemplate"]["ContainerSpec"] == old | {
        "Image": "postgres:18",
        "Args": ["postgres", "-c", "a=$b c"],
        "Mounts": [{"Type": "volume", "Source": "shop_db", "Target": HOME}, old["Mounts"][1]],
        "Env": ["A=1"],
        "Healthcheck": {"Test": ["CMD-SHELL", "new $USER"], "Retries": 5},
    }
    assert new_launch(healthcheck={"disable": True}).test == ["NONE"]


def test_a_plain_file_keeps_two_dollar_signs_of_a_password():
    launch = new_launch(is_plain=True, command=["pa$$word"], healthcheck={"test": "a pa$$word"})
    assert (launch.command, launch.test) == (["pa$$word"], ["CMD-SHELL", "a pa$$word"])


@pytest.mark.parametrize("was_switched", [False, True])
def test_the_way_back_gives_the_old_spec_on_the_old_node(was_switched):
    launch = new_launch(entrypoint=["own"])
    spec = marked(restores.paused(old_spec(), ["m1"]), "m1", {"name": "shop_db"}, launch)
    if was_switched:  # a server that keeps failing has no task when it is stopped
        spec = restores.paused(restores.resumed(switched(spec, launch), ["m1"]), [])
    assert stopped.is_upgrading(spec)
    assert settled(spec, has_old_data=True) == restores.paused(old_spec(), ["m1"])


def test_a_server_that_keeps_its_new_data_keeps_its_new_image():
    spec = marked(restores.paused(old_spec(), ["m1"]), "m1", {"name": "shop_db"}, new_launch())
    result = settled(switched(spec, new_launch()), has_old_data=False)
    assert result == switched(restores.paused(old_spec(), ["m1"]), new_launch())


def task(name, state):
    return {"ID": name, "Status": {"State": state, "ContainerStatus": {"ContainerID": name}}}


def test_only_the_new_versions_tasks_decide_whether_it_has_started():
    tasks = [task("old", "failed"), task("new", "running")]
    engine = SimpleNamespace(get=lambda *_path, **_query: tasks, raw=lambda *_words, **_more: b"")
    assert database_start.container_of(engine, "shop_db", ["old"]) == "new"
    with pytest.raises(UpgradeError, match="does not start"):
        database_start.container_of(engine, "shop_db", [])


def test_the_lock_file_of_a_killed_server_is_no_response(tmp_path):
    (tmp_path / "postmaster.pid").write_text("\n" * 7 + "ready   \n")
    container = {"Id": "new", "Config": {}, "State": {"Running": True}}
    engine = SimpleNamespace(find=lambda _path: container, raw=lambda *_words, **_more: b"")
    database_start.await_server(engine, "new", tmp_path)
    container["State"]["Running"] = False
    with pytest.raises(UpgradeError, match="has exited"):
        database_start.await_server(engine, "new", tmp_path)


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
