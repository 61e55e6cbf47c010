"""The first PostgreSQL stack's volume and repository open, with pgBackRest and PostgreSQL 17."""

import os
import subprocess
import tempfile
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import creation
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import databases
from stacks.postgres.image.pgcluster import repository, settings, system
from tests.specimens.files import loaded, unpacked
from tests.volume_backup.database_node import UNPRIVILEGED, programs

KEYS = loaded(4, "keys.json")


def test_no_new_cluster_is_created_over_the_volume(tmp_path):
    volume = unpacked(4, "volume.tar.xz", tmp_path)
    disk = creation.read_disk(volume)
    assert disk == creation.Disk(postgres=True, etcd=True, voters=1)
    assert creation.plan_seed({"a": disk}, ["a"], True, False) == creation.Seed()
    assert (volume / system.PGDATA.relative_to(system.VOLUME) / "global/pg_control").is_file()


def test_the_applications_keep_their_passwords():
    secrets = databases.secret_values("shop", ["main"], KEYS["key"])
    assert secrets.items() >= KEYS["secrets"].items()


@pytest.fixture
def member(monkeypatch):
    """A folder in place of a member's container, with the repository as its settings name it."""
    with tempfile.TemporaryDirectory() as name:  # short: a socket's path has a limit
        folder = Path(name)
        (folder / "cluster_key").write_text(KEYS["key"])
        monkeypatch.setattr(settings, "SECRETS", folder)
        monkeypatch.setattr(repository, "RUNTIME", folder)
        monkeypatch.setenv("PGBACKREST_CONFIG", str(folder / "pgbackrest.conf"))
        monkeypatch.setenv("PGBACKREST_LOCK_PATH", name)
        monkeypatch.setenv("PATH", f"{programs('postgres')}:{os.environ['PATH']}")
        given = settings.Settings("a", "/mnt/backups", "", "", "", 14, 0, {}, {})
        repository.configure(given, str(unpacked(4, "repository.tar.gz", folder / "repository")))
        yield folder


def fetch_wal(archive, target):
    """Stand in for archive-get, which Debian 12's pgBackRest cannot run for PostgreSQL 17."""
    target.mkdir()
    listed = system.run("pgbackrest", "repo-ls", "--recurse", r"--filter=(zst|history)$", archive)
    for name in listed.split():
        data = subprocess.check_output(["pgbackrest", "repo-get", f"{archive}/{name}"])
        segment = target / Path(name).name.partition("-")[0]
        if name.endswith(".zst"):
            subprocess.run(["zstd", "-qdo", segment], input=data, check=True)
        else:
            segment.write_bytes(data)


def query(folder, user, password, database, statement):
    command = ("psql", "-Atw", "-h", folder, "-p", "5432", "-U", user, database, "-c", statement)
    return system.run(*command, environment={"PGPASSWORD": password}).splitlines()


def test_the_backup_and_its_wal_return_all_rows_logins_and_restore_points(member):
    contents, data = repository.contents(), member / "data"
    backup = contents.backups_of(contents.lineage(contents.timeline))[-1]
    data.mkdir(mode=0o700)  # as root, Debian 12's pgBackRest needs the folder to exist
    (data / "PG_VERSION").touch()
    repository.fetch(backup, contents.timeline, data)
    fetch_wal(contents.folder, member / "wal")
    system.run("chown", "-R", f"{os.getuid()}:{os.getgid()}", data)
    (member / "hba").write_text("local all all scram-sha-256\n")
    parameters = {
        **dict.fromkeys(("archive_mode", "fsync", "hot_standby", "ssl"), "off"),
        **dict.fromkeys(("hba_file", "ident_file"), member / "hba"),
        "listen_addresses": "''",
        "port": 5432,
        "unix_socket_directories": member,
        "restore_command": f"'cp {member}/wal/%f %p'",
    }
    options = " ".join(f"-c {name}={value}" for name, value in parameters.items())
    control = (*UNPRIVILEGED, "pg_ctl", "-D", data, "-l", member / "log")
    system.run(*control, "-o", options, "start")
    try:
        script = 'until pg_isready -qh "$0" -p 5432; do sleep 0.1; done'
        system.run("sh", "-c", script, member, timeout=60)
        password = databases.secret_values("shop", ["main"], KEYS["key"])["main_password"]
        notes = query(member, "shop_main", password, "shop_main", "TABLE notes")
        assert notes == ["in the backup", "in the WAL", "after release 2"]
        superuser = ("postgres", settings.derived_secret("postgres"), "postgres")
        points = query(member, *superuser, "SELECT database, release FROM restore_points")
        assert points == ["shop_main|2"]
    finally:
        system.run(*control, "-m", "immediate", "stop")
