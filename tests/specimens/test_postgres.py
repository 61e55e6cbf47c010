"""The first PostgreSQL stack's volume and repository open, with pgBackRest and PostgreSQL 17.

Debian 12's pgBackRest lists and decrypts a repository of PostgreSQL 17, but cannot restore it. So
the test itself unpacks the backup that the stack's code has chosen.
"""

import configparser
import hashlib
import json
import os
import subprocess
import tempfile
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.ciphers import Cipher
from cryptography.hazmat.primitives.ciphers.algorithms import AES
from cryptography.hazmat.primitives.ciphers.modes import CBC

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


def decrypted(data, password):
    """Decrypt as `openssl enc -d -aes-256-cbc -md sha1` does, without a process for each file."""
    secret = digest = b""
    while len(secret) < 48:
        digest = hashlib.sha1(digest + password.encode() + data[8:16]).digest()
        secret += digest
    plain = Cipher(AES(secret[:32]), CBC(secret[32:48])).decryptor().update(data[16:])
    return plain[: -plain[-1]]


def fetch_files(label, root, target):
    """Write the files that a backup's manifest lists, and compare their checksums."""
    folder = f"backup/postgres/{label}"
    manifest = configparser.RawConfigParser(delimiters="=", strict=False)
    manifest.optionxform = str
    manifest.read_string(system.run("pgbackrest", "repo-get", f"{folder}/backup.manifest"))
    password = json.loads(manifest["cipher"]["cipher-pass"])
    for name in sorted(manifest["target:path"]):
        (target / Path(name).relative_to("pg_data")).mkdir(mode=0o700)
    checksums = {}
    for name, text in manifest["target:file"].items():
        entry, file = json.loads(text), target / Path(name).relative_to("pg_data")
        if not entry["size"]:
            file.touch()
            continue
        source = f"bundle/{entry['bni']}" if "bni" in entry else f"{name}.zst"
        with (root / folder / source).open("rb") as stored:
            stored.seek(entry.get("bno", 0))
            data = stored.read(entry.get("repo-size", entry["size"]))
        Path(f"{file}.zst").write_bytes(decrypted(data, password))
        checksums[file] = entry["checksum"]
    system.run("zstd", "-qd", "--rm", *(f"{file}.zst" for file in checksums))
    assert {file: hashlib.sha1(file.read_bytes()).hexdigest() for file in checksums} == checksums
    (target / "recovery.signal").touch()


def fetch_wal(archive, target):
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
    fetch_files(backup.label, member / "repository", data)
    fetch_wal(contents.folder, member / "wal")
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
