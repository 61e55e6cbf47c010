"""Each import path of version 1.1 still leads to its file, on the controller and in a module."""

from __future__ import annotations

import json
from pathlib import Path

import yaml

from tests.unit.playing import PROJECT, ansible_playbook

PLUGINS = "ansible_collections.monsterstack.swarm.plugins"
PATHS = (PROJECT / "tests/unit/interface/imports-6.txt").read_text().split()
ACTION = """
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {"found": FOUND}
"""
MODULE = """
from ansible.module_utils.basic import AnsibleModule

AnsibleModule(argument_spec={}).exit_json(found=FOUND)
"""


def importing(paths):
    """Return code that imports each path in the three usual forms, and notes the files' names."""
    lines = ["FOUND = {}"]
    for path in paths:
        package, _dot, name = f"{PLUGINS}.{path}".rpartition(".")
        lines += [
            f"from {package} import {name} as first",
            f"import {package}.{name} as second",
            f"from {package}.{name} import __name__ as third",
            f"FOUND[{path!r}] = sorted({{first.__name__, second.__name__, third}})",
        ]
    return "\n".join(lines)


def found_by(tmp_path: Path, folder, source):
    (tmp_path / folder).mkdir()
    (tmp_path / folder / "imports.py").write_text(source)
    tasks = [
        {"imports": None, "register": "result"},
        {"copy": {"content": "{{ result.found | to_json }}", "dest": str(tmp_path / "found")}},
    ]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    ran = ansible_playbook("-i", "localhost,", "-c", "local", tmp_path / "play.yml", timeout=300)
    assert ran.returncode == 0, ran.stdout
    return json.loads((tmp_path / "found").read_text())


def expected(paths):
    redirects = yaml.safe_load((PROJECT / "meta/runtime.yml").read_text())["import_redirection"]
    names = {path: f"{PLUGINS}.{path}" for path in paths}
    return {path: [redirects.get(n, {"redirect": n})["redirect"]] for path, n in names.items()}


def test_the_controller_imports_every_released_path(tmp_path):
    assert len(PATHS) > 400
    assert found_by(tmp_path, "action_plugins", importing(PATHS) + ACTION) == expected(PATHS)


def test_a_module_imports_every_released_path(tmp_path):
    paths = [path for path in PATHS if path.startswith("module_utils.")]
    assert len(paths) > 300
    assert found_by(tmp_path, "library", importing(paths) + MODULE) == expected(paths)
