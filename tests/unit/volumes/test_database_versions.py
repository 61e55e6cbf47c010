"""A database server is not started on the files of another major version."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import data, database_versions
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import version_files
from tests.unit.volumes.test_data import EMPTY, FULL, RULE, cluster, one, probed

IMAGES = {
    "a tag": ("postgres:16.4-alpine3.20", {}, "PostgreSQL 16"),
    "an old tag": ("postgres:9.6", {}, "PostgreSQL 9.6"),
    "a beta": ("postgres:18beta1", {}, "PostgreSQL 18"),
    "the environment first": ("postgres:16", {"PG_MAJOR": "17"}, "PostgreSQL 17"),
    "a build": ("shop/db:1.0", {"PG_MAJOR": "17"}, "PostgreSQL 17"),
    "PostGIS": ("postgis/postgis:16-3.4", {}, "PostgreSQL 16"),
    "an extension": ("timescale/timescaledb:2.17.2-pg16", {}, "PostgreSQL 16"),
    "a package's epoch": ("mariadb:lts", {"MARIADB_VERSION": "1:11.4.2+maria"}, "MariaDB 11.4"),
    "MySQL": ("mysql:8", {"MYSQL_VERSION": "8.4.3-1.el9"}, "MySQL 8.4"),
    "MongoDB": ("mongo:7.0.14", {}, "MongoDB 7.0"),
    "no version": ("postgres:alpine", {}, "None"),
    "a release's tag": ("shop/postgres:1.0", {}, "None"),
    "a commit": ("shop/postgres:17ab3f9", {}, "None"),
    "a date": ("shop/postgres:20270104", {}, "None"),
    "another program": ("postgres-exporter:15", {}, "None"),
}


@pytest.mark.parametrize(("image", "environment", "version"), IMAGES.values(), ids=IMAGES)
def test_the_version_comes_from_the_environment_and_then_the_tag(image, environment, version):
    assert str(database_versions.version_of(image, environment)) == version


FILES = {
    "PostgreSQL": ({"PG_VERSION": "16\n"}, [("PostgreSQL", "16")]),
    "PGDATA below the mount": ({"pgdata/PG_VERSION": "16\n"}, [("PostgreSQL", "16")]),
    "the layout of 18": ({"18/docker/PG_VERSION": "18\n"}, [("PostgreSQL", "18")]),
    "MariaDB": ({"mariadb_upgrade_info": "11.4.2-MariaDB"}, [("MariaDB", "11.4.2")]),
    "MySQL": (
        {"mysql_upgrade_history": '[{"version":"8.4.0"},{"version":"9.1.0"}]'},
        [("MySQL", "9.1.0")],
    ),
    "other files": ({"a.txt": "16"}, []),
}


@pytest.mark.parametrize(("files", "versions"), FILES.values(), ids=FILES)
def test_a_folder_names_the_version_of_its_database(tmp_path, files, versions):
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert version_files.versions(str(tmp_path)) == versions


def database(image, name="db"):
    folders = {"mysql": "/var/lib/mysql", "mariadb": "/var/lib/mysql", "mongo": "/data/db"}
    target = folders.get(image.partition(":")[0], "/var/lib/postgresql/data")
    service = {**one(RULE, mount=f"data:{target}"), "image": image}
    return {"services": {name: service}, "volumes": {"data": {}}}


def findings(old, new, stored, name="db"):
    """`stored` is the server and version in the files, or None if the node does not respond."""
    there = cluster(database(old) if old else None, labels={"monsterstack.volume.s_data": "w1"})
    entry = None if stored is None else {**FULL, "versions": [stored] if stored else []}
    release = probed(database(new, name), there, {"w1": {"s_data": entry}})
    environments = {"shop/db:2": {"PG_MAJOR": "17"}, "postgres:latest": {"PG_MAJOR": "18"}}
    return list(database_versions.check(release, lambda image: environments.get(image, {})))


PG16 = ("PostgreSQL", "16")
CHANGES = {
    "up": ("postgres:16", "postgres:17", PG16, True),
    "down": ("postgres:16", "postgres:15", PG16, True),
    "a minor version": ("postgres:16.1", "postgres:16.4", PG16, False),
    "a tag without a version": ("postgres:16", "postgres:latest", PG16, True),
    "a build on a newer base": ("shop/db:1", "shop/db:2", PG16, True),
    "back to the data's version": ("postgres:17", "postgres:16", PG16, False),
    "the volume of a removed stack": ("", "postgres:17", PG16, True),
    "files without a version": ("postgres:16", "postgres:17", (), True),
    "the node does not respond": ("postgres:16", "postgres:17", None, True),
    "an image that upgrades": ("postgres:16", "pgautoupgrade/pgautoupgrade:pg17", PG16, False),
    "MySQL": ("mysql:8.0", "mysql:8.4", (), True),
    "MySQL's patch": ("mysql:8.4.1", "mysql:8", (), False),
    "from MySQL to MariaDB": ("mysql:8.4", "mariadb:11.4", (), True),
    "MariaDB's outdated file": ("mariadb:11.4.1", "mariadb:11.4.2", ("MariaDB", "10.6.1"), False),
    "MariaDB's file alone": ("", "mariadb:11.4", ("MariaDB", "10.6.1"), True),
    "MongoDB": ("mongo:6", "mongo:8", (), True),
}


@pytest.mark.parametrize(("old", "new", "stored", "is_rejected"), CHANGES.values(), ids=CHANGES)
def test_another_major_version_on_existing_data_is_rejected(old, new, stored, is_rejected):
    assert [finding.level for finding in findings(old, new, stored)] == ["error"] * is_rejected


@pytest.mark.parametrize("name", ["db", "renamed"])
def test_the_remedy_names_the_old_image_and_for_a_running_service_the_upgrade(name):
    (finding,) = findings("postgres:16", "postgres:17", PG16, name)
    assert finding.remedy.startswith("Keep the image postgres:16")
    assert finding.remedy.endswith(f"{database_versions.UPGRADE} -e service=db") == (name == "db")


def test_an_empty_volume_takes_any_version():
    there = cluster(database("postgres:16"), labels={"monsterstack.volume.s_data": "w1"})
    release = probed(database("postgres:17"), there, {"w1": {"s_data": EMPTY}})
    assert list(database_versions.check(release, lambda _image: {})) == []


def test_a_database_that_keeps_its_image_is_not_inspected():
    document = database("postgres:16")
    there = cluster(document, labels={"monsterstack.volume.s_data": "w1"})
    assert data.questions(data.Release("s", compose.parse(document), {"db"}, there)) == []
