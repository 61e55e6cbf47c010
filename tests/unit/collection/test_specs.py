"""The options of a module: documented as they are, with one owner where an action has them too."""

import importlib
import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.module_utils.basic import AnsibleModule

ROOT = Path(__file__).resolve().parents[3]
PLUGINS = "ansible_collections.monsterstack.swarm.plugins"
MODULES = sorted(path.stem for path in ROOT.glob("plugins/modules/*.py"))
ACTIONS = {path.stem for path in ROOT.glob("plugins/action/*.py")}


@pytest.fixture(scope="module")
def documented() -> dict[str, Any]:
    """What ansible-doc says of each module, with its fragments."""
    names = [f"monsterstack.swarm.{name}" for name in MODULES]
    command = ["ansible-doc", "--type", "module", "--json", *names]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, check=True, text=True)
    return {name.rpartition(".")[2]: page for name, page in json.loads(done.stdout).items()}


class AskedError(Exception):
    """A module has said which options it takes."""


def spec_of(name: str, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """The options that are checked when a task runs; those of an action and its module are one."""
    own: dict[str, Any] | None = None
    if name in ACTIONS:
        own = getattr(importlib.import_module(f"{PLUGINS}.action.{name}"), "SPEC", None)
    module = importlib.import_module(f"{PLUGINS}.modules.{name}")
    if not hasattr(module, "main"):
        assert own is not None, f"{name} is documentation alone, so its action needs a SPEC"
        return own

    def ask(_self: Any, argument_spec: dict[str, Any], **_more: Any) -> None:
        raise AskedError(argument_spec)

    monkeypatch.setattr(AnsibleModule, "__init__", ask)
    with pytest.raises(AskedError) as asked:
        module.main()
    spec: dict[str, Any] = asked.value.args[0]
    assert own is None or own is spec, f"{name}: action and module have options of their own"
    return spec


def plain(options: dict[str, Any], inner: str) -> dict[str, Any]:
    """Options without what is for people; those of a dictionary stand under `inner`."""
    return {
        name: {
            "type": one.get("type", "str"),
            "elements": one.get("elements"),
            "required": one.get("required", False),
            "default": one.get("default"),
            "choices": one.get("choices"),
            "options": plain(one.get(inner) or {}, inner),
        }
        for name, one in options.items()
    }


def source_of(name):
    return (ROOT / f"plugins/modules/{name}.py").read_text()


# A private action has its options in its SPEC, and need not repeat them.
@pytest.mark.parametrize("name", MODULES)
def test_the_documented_options_match_the_argument_spec(
    name: str, documented: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    spec = spec_of(name, monkeypatch)
    said = documented[name]["doc"].get("options") or {}
    if said or not name.startswith("_") or "__main__" in source_of(name):
        assert plain(said, "suboptions") == plain(spec, "options")


def test_the_engine_action_group_lists_every_module_with_docker_host(
    documented: dict[str, Any],
) -> None:
    runtime = yaml.safe_load((ROOT / "meta/runtime.yml").read_text(encoding="utf-8"))
    asking = [
        name for name in MODULES if "docker_host" in (documented[name]["doc"].get("options") or {})
    ]
    assert runtime["action_groups"] == {"engine": asking}
