"""A long job names its volume, step and size, in the journal and for a waiting module."""

import json
import shutil
import socket
import sys

import pytest

from tests.volume_backup.node import PROGRAM, Node

# The program reports at once, and restic waits until its step is reported.
HURRIED = f"""
import sys
sys.path.insert(0, {str(PROGRAM.parent)!r})
from swarm_backup import cli, progress
progress.TICK_SECONDS = 0.01
sys.exit(cli.main(*sys.argv[1:]))
"""
RESTIC = """#!/bin/sh
case " $* " in *" backup "* | *" restore "*)
  for try in $(seq 500); do grep -s MiB {file} >>{seen} && break; sleep 0.02; done
esac
exec {real} "$@"
"""


@pytest.fixture
def node(tmp_path, monkeypatch):
    with Node() as one:
        one.install()
        (one.volume("shop_data") / "video").write_bytes(bytes(3 * 2**20))
        one.container("shop_data")
        one.file, one.seen = one.root / "run/swarm-backup.progress", tmp_path / "seen"
        script = RESTIC.format(file=one.file, seen=one.seen, real=shutil.which("restic"))
        (tmp_path / "restic").write_text(script)
        (tmp_path / "restic").chmod(0o755)
        one.environment["PATH"] = f"{tmp_path}:{one.environment['PATH']}"
        (tmp_path / "hurried.py").write_text(HURRIED)
        monkeypatch.setattr(sys.modules[Node.__module__], "PROGRAM", tmp_path / "hurried.py")
        yield one


def test_a_backup_a_drill_and_a_restore_report_and_keep_their_output(node, tmp_path):
    (node.root / "dev").mkdir()
    (target := tmp_path / "target").mkdir()
    saving = "shop_data: saving its data, 3 MiB"
    fetching = "shop_data: fetching and verifying its snapshot, 3 MiB"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        journal.bind(str(node.root / "dev/log"))
        journal.settimeout(5)
        assert node.run("backup") == "shop_data: backed up\n"
        while not (line := journal.recv(1000).decode()).endswith(saving):
            assert line.startswith("<30>swarm-backup[")
    # The others work without a journal.
    assert "is intact" in node.run("drill")
    (path,) = node.run("fetch", node.snapshots()[0]["id"], str(target)).splitlines()
    assert path.startswith(str(target))
    texts = [json.loads(line)["text"] for line in node.seen.read_text().splitlines()]
    assert texts == [saving, fetching, fetching]
