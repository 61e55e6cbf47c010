"""Each plugin is shown to users, or is used by the collection."""

import re

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.filter._private import FilterModule
from ansible_collections.monsterstack.swarm.plugins.lookup import (
    _context,
    _edge_names,
    _release_plays,
)
from tests.unit.playing import PROJECT

KINDS = ("modules", "action", "filter", "lookup")
SOURCES = ("plugins", "roles", "playbooks", "stacks", "meta", "cli")
# A name in M(), P() or RV() is only a reference in another plugin's documentation.
CALL = re.compile(r"(?<!\()(?:monsterstack\.swarm\.|\{COLLECTION\}\.|\{OURS\})(\w+)")
COMMENT = re.compile(r"^ *#.*", re.MULTILINE)


def test_every_plugin_has_a_caller():
    """Neither a comment nor another action's import counts as a call."""
    used = set(re.findall(r"^\| `(\w+)`", (PROJECT / "docs/plugins.md").read_text(), re.MULTILINE))
    for path in (path for folder in SOURCES for path in (PROJECT / folder).rglob("*")):
        if path.suffix not in (".py", ".yml", ".j2"):
            continue
        names = set(CALL.findall(COMMENT.sub("", path.read_text())))
        used.update(names - {path.stem} if path.parent.name in KINDS else names)
    plugins = {path.stem for kind in KINDS for path in (PROJECT / "plugins" / kind).glob("*.py")}
    plugins = plugins - {"__init__", "_private"} | set(FilterModule().filters())
    assert plugins - used == set()


def test_every_plugin_that_the_manual_does_not_show_is_private():
    shown = re.findall(r"^\| `(\w+)`", (PROJECT / "docs/plugins.md").read_text(), re.MULTILINE)
    for kind in ("modules", "filter", "lookup", "callback"):
        for path in (PROJECT / "plugins" / kind).glob("*.py"):
            marks = (path.stem.startswith("_"), "[PRIVATE]" in path.read_text())
            assert marks == (path.stem not in shown,) * 2, path


def test_the_names_of_private_filters_start_with_an_underscore():
    assert [name for name in FilterModule().filters() if not name.startswith("_")] == []


@pytest.mark.parametrize("lookup", [_context, _edge_names, _release_plays])
def test_a_lookup_has_every_part_that_a_task_reads(lookup):
    name = lookup.__name__.rpartition(".")[2]
    files = [
        path for folder in ("playbooks", "roles") for path in (PROJECT / folder).rglob("*.yml")
    ]
    call = re.compile(rf"swarm\.{name}',\s+'(\w+)'")
    parts = {part for path in files for part in call.findall(path.read_text())}
    assert parts
    assert parts <= set(lookup.PARTS)


def test_every_routed_module_exists():
    routed = yaml.safe_load((PROJECT / "meta/runtime.yml").read_text())["plugin_routing"]["modules"]
    assert set(routed) <= {path.stem for path in PROJECT.glob("plugins/modules/*.py")}
