"""Everything public in a released version is still there, and takes what it took.

interface/record.py wrote the records. Never edit one: a lost name comes back as a redirect, an
alias or an adapter, with a test in test_deprecated.py.
"""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from tests.unit.interface.record import KINDS, documentation, interface
from tests.unit.playing import PROJECT

RECORDS = sorted((Path(__file__).parents[1] / "interface").glob("format-*.json"))


def broken(name, old, new):
    """How a name breaks its recorded promise."""
    if new is None:
        yield "is gone"
        return
    # Ansible makes a list of a single value.
    listed = " result " not in name and new.get("type") == "list" and old.get("type") != "list"
    was = (old.get("type"), old.get("elements"))
    now = (new.get("elements"), None) if listed else (new.get("type"), new.get("elements"))
    if any(b not in (a, "raw") for a, b in zip(was, now, strict=True)):
        yield f"has the type {now}, not {was}"
    for key in ("choices", "playbooks"):  # without such a list, all are allowed
        if key in new and (lost := set(old.get(key, ())) - set(new[key])):
            yield f"has lost the {key} {sorted(lost)}"
    if new.get("required") and not old.get("required"):
        yield "is required now"


def problems(recorded, today):
    found = [
        f"{name} {problem}"
        for name, old in recorded.items()
        for problem in broken(name, old, today.get(name))
    ]
    for name, old in recorded.items():
        order = today.get(name, {}).get("positional", [])
        for place, option in enumerate(old.get("positional", ())):
            if order[place : place + 1] != [option] and f"{name} {option}" not in BY_TYPE:
                found.append(f"{name} has moved its argument {option}")
    renamed = {
        f"{name.rpartition(' ')[0]} {new['for']}"
        for name, new in today.items()
        if "for" in new and name in recorded
    }
    known = recorded.keys() | renamed
    for name, new in today.items():
        owner = name.rpartition(".")[0] or " ".join(name.split()[:2])
        if new.get("required") and "for" not in new and owner in recorded and name not in known:
            found.append(f"{name} is new and required")
    return found


# Positional arguments whose place another one has; the filter tells them apart by their type.
BY_TYPE = {"filter image_references found", "filter image_references pushed"}


@pytest.fixture(scope="module")
def today():
    return interface(PROJECT, documented=False)


@pytest.mark.parametrize("record", RECORDS, ids=lambda path: path.stem)
def test_a_released_interface_is_kept(record, today):
    assert problems(json.loads(record.read_text(encoding="utf-8")), today) == []


def test_every_format_is_recorded():
    assert {f"format-{number}" for number in range(1, 8)} <= {path.stem for path in RECORDS}


X, Y, TEXT = "module m option x", "module m option y", {"type": "str"}
NEEDED = {**TEXT, "required": True}
CHANGES = {
    "removed": ({X: TEXT}, {}, "is gone"),
    "another type": ({X: TEXT}, {X: {"type": "int"}}, "has the type"),
    "a list of the same": ({X: TEXT}, {X: {"type": "list", "elements": "str"}}, None),
    "fewer choices": ({X: {"choices": ["a", "b"]}}, {X: {"choices": ["a"]}}, "lost the choices"),
    "more choices": ({X: {"choices": ["a"]}}, {X: {"choices": ["a", "b"]}}, None),
    "fewer playbooks": ({X: {"playbooks": ["a"]}}, {X: {"playbooks": ["b"]}}, "lost the playbooks"),
    "made required": ({X: TEXT}, {X: NEEDED}, "is required now"),
    "new and required": ({}, {Y: NEEDED}, "is new and required"),
    "required in a new option": ({}, {Y: {"type": "dict"}, f"{Y}.z": NEEDED}, None),
    "renamed with an alias": ({X: NEEDED}, {Y: NEEDED, X: {**NEEDED, "for": "y"}}, None),
    "moved": ({X: {"positional": ["a"]}}, {X: {"positional": ["b", "a"]}}, "has moved"),
}


@pytest.mark.parametrize(("old", "new", "problem"), CHANGES.values(), ids=CHANGES)
def test_only_incompatible_changes_count_as_breaking(old, new, problem):
    found = problems({"module m": {}, **old}, {"module m": {}, **new})
    assert [problem in one for one in found] == ([True] if problem else [])


@pytest.mark.parametrize("folder", KINDS)
def test_plugins_outside_the_manual_are_marked_private_or_internal(folder):
    manual = (PROJECT / "docs/plugins.md").read_text(encoding="utf-8")
    paths = list(PROJECT.glob(f"plugins/{folder}/*.py"))
    assert paths
    for path in paths:
        doc, _results = documentation(PROJECT, path)
        mark = "".join(re.findall(r"^\[(\w+)\] ", doc["short_description"]))
        if f"| `{path.stem}` | {KINDS[folder]} |" in manual:
            assert not mark, path
        else:
            assert mark == ("PRIVATE" if path.stem.startswith("_") else "INTERNAL"), path
