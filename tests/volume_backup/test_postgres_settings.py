"""A newer PostgreSQL gets settings that it knows, and finds the files that they name."""

import pytest

from roles.volume_backup.files.swarm_backup.databases import Server
from roles.volume_backup.files.swarm_backup.postgres_settings import Move

OLD = Server("shop_db", "postgres", [], "", "/pg/data", "/pg/data/own", {})
NEW = Server("shop_db", "postgres", [], "", "/pg", "/pg/18", {})
KNOWN = ["work_mem", "ssl_cert_file", "datestyle"]
LINES = {
    "known": ("DateStyle = iso", None),
    "an extension's": ("cron.database_name = 'a'", None),
    "a comment": ("#wal_keep_segments = 8", None),
    "an old name that still works": ("ssl_ecdh_curve = 'a'", None),
    "removed": ("gone 8", "# This version has no such setting: gone 8"),
    "in the data directory": ("ssl_cert_file='/pg/data/own/a'", "ssl_cert_file='/pg/18/a'"),
    "in the volume": ("ssl_cert_file = '/pg/data/b' # é", "ssl_cert_file = '/pg/b' # é"),
    "in another mount": ("ssl_cert_file = '/etc/a'", None),
}


@pytest.fixture
def root(tmp_path):
    (tmp_path / "root/18/conf.d").mkdir(parents=True)
    for name in ("18/a", "b"):
        (tmp_path / "root" / name).touch()
    return tmp_path / "root"


@pytest.mark.parametrize(("line", "expected"), LINES.values(), ids=LINES)
def test_a_line_of_an_included_file_is_adapted(root, line, expected):
    (root / "18/postgresql.conf").write_text("include_dir 'conf.d'\n")
    (file := root / "18/conf.d/own.conf").write_text(f"{line}\n")
    assert Move(root, OLD, NEW, KNOWN).adapt() == (["gone"] if "gone" in line else [])
    assert file.read_text() == f"{expected or line}\n"


def test_the_same_version_keeps_every_setting(root):
    (file := root / "18/postgresql.auto.conf").write_text("unlisted = 1\n")
    Move(root, NEW, NEW, []).adapt()
    assert file.read_text() == "unlisted = 1\n"


def test_a_link_out_of_the_volume_is_not_followed(root):
    (outside := root.parent / "host.conf").write_text("gone = 1\n")
    (root / "18/postgresql.conf").symlink_to(outside)
    Move(root, OLD, NEW, KNOWN).adapt()
    assert outside.read_text() == "gone = 1\n"
