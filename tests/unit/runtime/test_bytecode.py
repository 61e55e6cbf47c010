"""The caches of compiled code on the controller and on a manager."""

import os
import subprocess
import sys
import zipfile
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import startup_file
from ansible_collections.monsterstack.swarm.plugins.plugin_utils import bytecode
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime import node_cache
from tests.unit.playing import PROJECT

# A virtual environment loads no usercustomize.py.
PYTHON = os.path.realpath(sys.executable)
COUNTED = """
import sys
compiled = []
sys.addaudithook(lambda event, args: event == "compile" and compiled.append(str(args[1])))
"""


def cached(folder, value):
    return bytecode.Cache(str(folder)).get("kind", b"source", lambda: value)


@pytest.mark.parametrize("damage", [lambda _data: b"", lambda data: data.replace(b"one", b"two")])
def test_a_damaged_entry_is_replaced(tmp_path, damage):
    folder = tmp_path / "cache"
    assert (cached(folder, "one"), cached(folder, "other")) == ("one", "one")
    (entry,) = folder.iterdir()
    entry.write_bytes(damage(entry.read_bytes()))
    assert (cached(folder, "new"), cached(folder, "other")) == ("new", "new")


def test_a_folder_that_is_not_private_is_ignored(tmp_path, monkeypatch):
    folder = tmp_path / "cache"
    cached(folder, "one")
    folder.chmod(0o770)
    assert cached(folder, "open") == "open"
    folder.chmod(0o700)
    monkeypatch.setattr(os, "geteuid", lambda: folder.stat().st_uid + 1)
    assert cached(folder, "foreign") == "foreign"


def test_a_folder_that_cannot_be_created_is_ignored(tmp_path):
    (tmp_path / "file").touch()
    assert cached(tmp_path / "file/cache", "one") == "one"
    startup_file.install(tmp_path / "file/python/version", "")


def test_a_user_without_a_home_gets_no_cache_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert cached("~/.cache", "one") == "one"
    assert list(tmp_path.iterdir()) == []


def test_the_cache_is_bounded(tmp_path, monkeypatch):
    monkeypatch.setattr(bytecode, "MOST_ENTRIES", 4)
    for number in range(20):
        bytecode.Cache(str(tmp_path / "cache")).get("kind", bytes(number), list)
    assert 2 <= len(list((tmp_path / "cache").iterdir())) <= 4


def test_a_new_version_replaces_the_earlier_folder(tmp_path):
    for version in ("old", "new"):
        startup_file.install(tmp_path / "python" / version, "")
    modes = {path.name: path.stat().st_mode & 0o777 for path in tmp_path.rglob("*")}
    assert modes == {"python": 0o700, "new": 0o700, "usercustomize.py": 0o600}


def test_a_module_is_compiled_once_and_again_after_a_change(tmp_path):
    folder = tmp_path / "python/version"
    startup_file.install(folder, node_cache.SOURCE)

    def call(name, value):
        archive = tmp_path / f"{name}_payload.zip"
        with zipfile.ZipFile(archive, "w") as file:
            file.writestr("library/__init__.py", "")
            file.writestr("library/work.py", f"def run(): return {value}")
        script = f"""{COUNTED}
import os
sys.path.insert(0, {str(archive)!r})
from library import work
assert work.run.__code__.co_filename == work.__file__ == sys.path[0] + "/library/work.py"
assert "PYTHONPATH" not in os.environ
print(work.run(), sum("library" in name for name in compiled))
"""
        command, variables = [PYTHON, "-c", script], {"PYTHONPATH": str(folder)}
        return subprocess.check_output(command, env=variables, text=True).strip()

    assert [call("a", 1), call("b", 1), call("c", 2)] == ["1 2", "1 0", "2 1"]


def test_ansible_compiles_the_library_once(tmp_path):
    script = f"""{COUNTED}
from ansible.plugins.loader import init_plugin_loader
init_plugin_loader([{str(PROJECT / "collections")!r}])
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import phrases
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import text
print(sum(name in (phrases.__file__, text.__file__) for name in compiled))
"""
    command, variables = [sys.executable, "-c", script], {"XDG_CACHE_HOME": str(tmp_path)}
    counts = [
        int(subprocess.check_output(command, env=os.environ | variables)) for _run in range(2)
    ]
    assert counts == [2, 0]


@pytest.mark.parametrize(
    ("transport", "given", "added"),
    [
        ("ssh", None, True),
        ("ssh", [{"http_proxy": "proxy"}], True),
        ("ssh", [{"PYTHONPATH": "/opt/libraries"}], False),
        ("local", [], False),
    ],
)
def test_the_cache_does_not_override_an_existing_pythonpath(transport, given, added):
    task = SimpleNamespace(environment=given)
    action = SimpleNamespace(_task=task, _connection=SimpleNamespace(transport=transport))
    node_cache.use(action)
    node_cache.use(action)
    assert task.environment == ([*(given or ()), node_cache.ENVIRONMENT] if added else given)
    assert bool(node_cache.environment(action)) == added
