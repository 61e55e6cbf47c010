"""The module _text_files, run on the controller."""

from __future__ import annotations

import re

from tests.unit.stand_ins import OURS, Stage


def test_files_are_written_once_and_not_in_a_dry_run(tmp_path):
    texts = {tmp_path / "new/empty": "", tmp_path / "old": "new\n"}
    (tmp_path / "old").write_bytes(b"\xff")
    (tmp_path / "old").chmod(0o600)
    write = {f"{OURS}._text_files": {"files": {str(path): text for path, text in texts.items()}}}
    blocked = {f"{OURS}._text_files": {"files": {str(tmp_path / "old/file"): ""}}}
    tasks = [{**write, "check_mode": True}, write, write, blocked]
    done = Stage(tmp_path, {}).play([{"hosts": "all", "tasks": tasks}], "--diff")
    states = re.findall(r"^(\w+): \[m1\]", done.output, re.M)
    assert states == ["changed", "changed", "ok", "fatal"], done.output
    assert done.output.count("+new") == 2
    for path, text in texts.items():
        assert (path.read_text(), path.stat().st_mode & 0o777) == (text, 0o644)
