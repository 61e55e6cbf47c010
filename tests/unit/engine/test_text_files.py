"""The call write of the module _files, run on the controller."""

import json
import re
from pathlib import Path

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args

from ansible_collections.monsterstack.swarm.plugins.modules import _files
from tests.unit.mock_engine import task_of
from tests.unit.stand_ins import Stage


def test_files_are_written_once_and_not_in_a_dry_run(tmp_path):
    texts = {tmp_path / "new/empty": "", tmp_path / "old": "new\n"}
    (tmp_path / "old").write_bytes(b"\xff")
    (tmp_path / "old").chmod(0o600)
    write = task_of("_files", "write", {"files": {str(path): text for path, text in texts.items()}})
    blocked = task_of("_files", "write", {"files": {str(tmp_path / "old/file"): ""}})
    tasks = [{**write, "check_mode": True}, write, write, blocked]
    done = Stage(tmp_path, {}).play([{"hosts": "all", "tasks": tasks}], "--diff")
    states = re.findall(r"^(\w+): \[m1\]", done.output, re.M)
    assert states == ["changed", "changed", "ok", "fatal"], done.output
    assert done.output.count("+new") == 2
    for path, text in texts.items():
        assert (path.read_text(), path.stat().st_mode & 0o777) == (text, 0o644)


@pytest.fixture(name="call")
def _call(tmp_path, monkeypatch, capsys):
    """Runs the module in an empty folder, and returns its result with what it logged."""
    monkeypatch.chdir(tmp_path)
    logged = []
    monkeypatch.setattr(AnsibleModule, "log", lambda _self, *text, **_more: logged.append(text))

    def run(check_mode=False, **arguments):
        args = {"call": "write", "arguments": arguments, "_ansible_check_mode": check_mode}
        with patch_module_args(args), pytest.raises(SystemExit):
            _files.main()
        return {**json.loads(capsys.readouterr().out), "logged": logged}

    return run


def modes():
    return {str(path): path.stat().st_mode & 0o777 for path in Path().rglob("*")}


def test_modes_are_applied_and_only_changed_files_are_reported(call):
    args = {"folders": {"a/b": "0700"}, "files": {"a/z": "1\r\n", "a/y": ""}}
    args["modes"] = {"a/z": "0755"}
    assert call(**args, commands=[["touch", "ran"]], check_mode=True)["changed"]
    assert not modes()
    assert call(**args)["changed_files"] == ["a/z", "a/y"]
    assert not call(**args)["changed"]
    Path("a/b").chmod(0o755)
    result = call(**args)
    assert (result["changed"], result["changed_files"]) == (True, [])
    Path("a/y").chmod(0o666)
    assert call(**args)["changed_files"] == ["a/y"]
    assert modes() == {"a": 0o700, "a/b": 0o700, "a/z": 0o755, "a/y": 0o644}


def test_a_secret_is_private_from_the_start_and_in_no_output(call):
    call(files={"a/key": "earlier"})
    Path("a/key.partial").write_bytes(b"interrupted")
    is_private = ["sh", "-c", "test $(stat -c %a %s) = 600"]
    result = call(secrets={"a/key": "sesame\n"}, validate=is_private, backup=True)
    # The controller takes this key out of the result, and masks its values from then on.
    assert result.pop("_ansible_new_secrets") == ["sesame"]
    assert "sesame" not in str(result)
    assert result.get("diff") == [], result
    backup = result["backups"]["a/key"]
    assert (Path(backup).read_bytes(), Path("a/key").read_bytes()) == (b"earlier", b"sesame\n")
    assert (modes()[backup], modes()["a/key"]) == (0o644, 0o600)


def test_a_rejected_content_changes_nothing(call):
    Path("config").write_bytes(b"good")
    args = {"validate": ["grep", "good", "%s"], "backup": True, "commands": [["touch", "ran"]]}
    assert call(files={"config": "bad"}, **args)["failed"]
    assert {path.name: path.read_bytes() for path in Path().iterdir()} == {"config": b"good"}


def test_a_failed_command_fails_the_task_after_the_others_have_run(call):
    assert call(files={"a/unit": "1"}, commands=[["false"], ["cp", "a/unit", "ran"]])["failed"]
    assert Path("ran").read_bytes() == b"1"
