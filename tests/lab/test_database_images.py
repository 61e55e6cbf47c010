"""The stand-ins for the database images refuse what the official entry points refuse."""

import os
import subprocess

import pytest

from lab.containers import named

HOME = "/var/lib/postgresql"
NEW = f"PG_MAJOR=18 PGDATA={HOME}/18/docker"
PG = f"{NEW} POSTGRES_PASSWORD=a"
ROOT, MARIADB = "MARIADB_ROOT_PASSWORD=a", "check_mariadb data"
# The check, its variables, the files that exist, and a part of the refusal.
CASES = [
    ("check_postgres", PG, "", ""),
    ("check_postgres", NEW, "", "needs POSTGRES_PASSWORD"),
    ("check_postgres", f"{NEW} POSTGRES_HOST_AUTH_METHOD=trust", "", ""),
    ("check_postgres", f"{NEW} POSTGRES_PASSWORD_FILE=secret", "secret", ""),
    ("check_postgres", f"{NEW} POSTGRES_PASSWORD_FILE=secret", "", "cannot be read"),
    ("check_postgres", f"{PG} POSTGRES_PASSWORD_FILE=secret", "secret", "either"),
    ("check_postgres", PG, "home/PG_VERSION", "has a database"),
    ("check_postgres", PG, "home/data/PG_VERSION", "has a database"),
    ("check_postgres", PG, "home/17/docker/PG_VERSION", "has a database"),
    ("check_postgres", NEW, "home/17/docker/PG_VERSION home/18/docker/PG_VERSION", ""),
    ("check_postgres", f"{PG} PGDATA={HOME}/own", "home/17/docker/PG_VERSION", ""),
    ("check_postgres", PG, "mounts", "would not use the mount"),
    ("check_postgres", f"{PG} PG_MAJOR=17 PGDATA={HOME}/17/docker", "mounts", ""),
    ("check_mysql data", "", "", "needs MYSQL_ROOT_PASSWORD"),
    ("check_mysql data", ROOT, "", "needs MYSQL_ROOT_PASSWORD"),
    ("check_mysql data", "MYSQL_RANDOM_ROOT_PASSWORD=1", "", ""),
    ("check_mysql data", "MYSQL_ROOT_PASSWORD=a MYSQL_USER=root", "", "must not be root"),
    ("check_mysql data", "MYSQL_USER=root", "data/mysql/user", ""),
    (MARIADB, "", "", "needs MARIADB_ROOT_PASSWORD"),
    (MARIADB, "", "data/mysql/user", ""),
    (MARIADB, "MYSQL_ROOT_PASSWORD_FILE=secret", "secret", ""),
    (MARIADB, "MARIADB_ROOT_PASSWORD_HASH=a", "", ""),
    (MARIADB, f"{ROOT} MARIADB_ROOT_PASSWORD_HASH=a", "", "root has both"),
    (MARIADB, f"{ROOT} MYSQL_PASSWORD=a MARIADB_PASSWORD_HASH=a", "", "user has both"),
    (MARIADB, f"{ROOT} MARIADB_REPLICATION_USER=a", "", "a password or a hash"),
    (MARIADB, f"{ROOT} MARIADB_MASTER_HOST=a", "", "needs MARIADB_REPLICATION_USER"),
    (MARIADB, f"{ROOT} MARIADB_MASTER_HOST=a MARIADB_REPLICATION_USER=a", "", "a replica needs"),
    ("check_mongodb", "", "", ""),
    ("check_mongodb", "MONGO_INITDB_ROOT_USERNAME=a", "", "or neither"),
    ("check_mongodb", "MONGO_INITDB_ROOT_PASSWORD=a", "", "or neither"),
    ("check_mongodb", "MONGO_INITDB_ROOT_USERNAME=a MONGO_INITDB_ROOT_PASSWORD=a", "", ""),
]


def entry_point(reference):
    (image,) = named([reference])
    return image.entrypoint[2]


@pytest.mark.parametrize(("check", "variables", "files", "refusal"), CASES)
def test_a_server_starts_only_where_upstreams_would(tmp_path, check, variables, files, refusal):
    (tmp_path / "mounts").touch()
    for name in files.split():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("1 2 0:3 / home/data rw\n")
    functions = entry_point("library/postgres:17").rpartition("#!/bin/sh")[0]
    script = functions.replace(HOME, "home").replace("/proc/self/mountinfo", "mounts")
    settings = dict(pair.split("=") for pair in variables.replace(HOME, "home").split())
    done = subprocess.run(
        ["sh", "-euc", script + check],
        env={"PATH": os.environ["PATH"], **settings},
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, refusal in done.stderr) == (int(bool(refusal)), True), done.stderr


@pytest.mark.parametrize(
    ("reference", "check"),
    [("library/postgres:17", "check_postgres"), ("library/mariadb:11.8", "check_mariadb")],
)
def test_each_image_of_the_lab_runs_its_check(reference, check):
    own = entry_point(reference).rpartition("#!/bin/sh")[2]
    assert own.partition('|| exec "$@"\n')[2].startswith(check)
