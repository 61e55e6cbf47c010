"""Each task fits the signature of the function that it calls, and reads only what that returns."""

import inspect
import re
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, fields, is_dataclass
from enum import EnumMeta
from functools import cache
from importlib import import_module
from pathlib import Path
from string import Formatter
from typing import Annotated, Any, Literal, Union, get_args, get_origin

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import signatures
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.calls import OPTIONS
from tests.unit.stand_ins import OURS, PROJECT

PLUGINS = "ansible_collections.monsterstack.swarm.plugins"
SOURCES = ("playbooks", "roles", "cli", "molecule", "benchmarks")
# Ansible, or the action that prints a failure, adds these to any result.
ADDED = {"changed", "failed", "skipped", "msg", "findings", "unreachable", "left_out", "get"}


@dataclass(frozen=True)
class Task:
    file: Path
    module: str
    options: Any
    keywords: dict

    def __str__(self):
        return f"{self.file.relative_to(PROJECT)}: {self.keywords.get('name')}"

    @property
    def calls(self):
        call = self.options["call"]
        return (
            self.keywords["loop"]
            if call == "{{ item }}" and self.module != "_controller"
            else [call]
        )


@cache
def registries():
    files = PROJECT.glob("plugins/modules/_*.py")
    served = [file.stem for file in files if "monsterstack.swarm.calls" in file.read_text()]
    return {name: import_module(f"{PLUGINS}.modules.{name}").calls.by_name for name in served}


@cache
def functions():
    """Return each function by its module and its call."""
    found = {
        module: {name: call.function for name, call in calls.items()}
        for module, calls in registries().items()
    }
    found["_controller"] = {
        f"{file.stem}.{function.__name__}": function
        for file in PROJECT.glob("plugins/plugin_utils/calls/[a-z]*.py")
        for function in import_module(f"{PLUGINS}.plugin_utils.calls.{file.stem}").CALLS
    }
    return found


def mappings(data):
    if isinstance(data, dict):
        yield data
    if isinstance(data, dict | list):
        for item in data.values() if isinstance(data, dict) else data:
            yield from mappings(item)


@cache
def documents():
    files = [file for folder in SOURCES for file in (PROJECT / folder).rglob("*.yml")]
    own = [file for file in files if "ansible_collections" not in file.relative_to(PROJECT).parts]
    return {file: yaml.load(file.read_text(), yaml.CBaseLoader) for file in own}


@cache
def tasks():
    return [
        Task(file, module, item[f"{OURS}.{module}"], item)
        for file, document in documents().items()
        for item in mappings(document)
        for module in functions()
        if f"{OURS}.{module}" in item
    ]


def mistakes(task):
    if not isinstance(task.options, dict) or "call" not in task.options or "args" in task.keywords:
        yield "it must name its call and its arguments"
        return
    yield from (f"no option {name}" for name in task.options if name not in OPTIONS)
    given = task.options.get("arguments", {})
    for call in task.calls:
        if not (function := functions()[task.module].get(call)):
            yield f"no call {call}"
            continue
        kinds = signatures.keywords(function)
        yield from (f"{call} takes no {name}" for name in given if name not in kinds)
        yield from (f"{call} needs {n}" for n in signatures.required(function) if n not in given)
        for name in given.keys() & kinds.keys():
            if "{{" not in str(given[name]):
                try:
                    signatures.decode(kinds[name], given[name])
                except TypeError, ValueError:
                    yield f"{call} rejects the value of {name}"


def test_every_task_fits_the_signature_of_its_call():
    assert len(tasks()) > 1
    assert [f"{task}: {text}" for task in tasks() for text in mistakes(task)] == []


@pytest.mark.parametrize(
    ("options", "mistake"),
    [
        ({"call": "confrim"}, "no call confrim"),
        ({"arguments": {"interruption": "drain", "node": []}}, "downtime.confirm takes no node"),
        ({"arguments": {}}, "downtime.confirm needs interruption"),
        (
            {"arguments": {"interruption": "x"}},
            "downtime.confirm rejects the value of interruption",
        ),
    ],
)
def test_a_mistyped_task_is_found(options, mistake):
    task = Task(PROJECT, "_controller", {"call": "downtime.confirm", **options}, {})
    assert list(mistakes(task)) == [mistake]


def test_every_function_has_a_caller():
    """A task names it, or an action or the command that runs its module."""
    called = {(task.module, call) for task in tasks() for call in task.calls}
    folders = ("plugins/action", "plugins/plugin_utils", "cli/monsterstack")
    texts = [file.read_text() for folder in folders for file in (PROJECT / folder).rglob("*.py")]
    uncalled = [
        f"{module}: {call}"
        for module, calls in functions().items()
        for call in calls
        if (module, call) not in called
        and not any(module in text and f'"{call}"' in text for text in texts)
    ]
    assert uncalled == []


def undecodable(kind, seen=()):
    """Yield the parts of a type that would reach the function as plain JSON data."""
    origin, parts = get_origin(kind), get_args(kind)
    if origin is Annotated:
        yield from undecodable(parts[0], seen)
    elif origin in (Union, dict, Mapping, *signatures.CONTAINERS):
        others = [part for part in parts if part not in (type(None), Ellipsis)]
        if origin is Union and len(others) > 1:
            yield from (part for part in others if is_dataclass(part))
        for part in others:
            yield from undecodable(part, seen)
    elif is_dataclass(kind):
        for part in signatures.field_types(kind).values() if kind not in seen else ():
            yield from undecodable(part, (*seen, kind))
    elif not (origin is Literal or isinstance(kind, EnumMeta)):
        yield from {kind} - {*signatures.SCALARS, Path, Any, object}


def test_every_parameter_is_provided_or_can_be_decoded():
    problems = []
    for module, calls in functions().items():
        provided = {"engine", "check_mode", "lock_owner", "module"}
        provided = {"controller"} if module == "_controller" else provided
        for call, function in calls.items():
            kinds = signatures.keywords(function)
            others = inspect.signature(function).parameters.keys() - kinds.keys() - provided
            others |= {part for kind in kinds.values() for part in undecodable(kind)}
            problems += [f"{module}: {call}: {other}" for other in others]
    assert problems == []


def test_a_failure_names_only_required_arguments():
    for calls in registries().values():
        for name, call in calls.items():
            named = {part[1] for part in Formatter().parse(call.failure)} - {None, "error"}
            assert named <= set(signatures.required(call.function)), name


def result_keys(task):
    """Return the keys of a task's result, or None if it has no dataclass or comes from a loop."""
    function = functions()[task.module][task.calls[0]]
    annotation = {"": inspect.signature(function).return_annotation}
    kind = signatures.evaluated(annotation, function.__globals__)[""]
    kinds = set(get_args(kind) if get_origin(kind) is Union else [kind]) - {type(None)}
    has_own_action = task.module != "_controller" and any(
        PROJECT.glob(f"plugins/action/{task.module}.py")
    )
    if has_own_action or {"loop", "async"} & task.keywords.keys():
        return None
    if not all(map(is_dataclass, kinds)):
        return None
    return {field.name for kind in kinds for field in fields(kind)} | ADDED


def scope(file):
    """Return the role of a file, or its top folder. A private variable is read only there."""
    parts = file.relative_to(PROJECT).parts
    return parts[:2] if parts[0] == "roles" else parts[:1]


def test_tasks_read_only_the_fields_of_a_registered_result():
    typed = {id(task.keywords): result_keys(task) for task in tasks()}
    results = defaultdict(list)
    for file, document in documents().items():
        for item in mappings(document):
            if isinstance(name := item.get("register"), str):
                results[scope(file), name].append(typed.get(id(item)))
    known = {key: set().union(*found) for key, found in results.items() if None not in found}
    assert known
    unknown = [
        f"{file.relative_to(PROJECT)}: {name}.{key}"
        for file in documents()
        for name, key in re.findall(r"(?<![\w.])(\w+)\.(\w+)", file.read_text())
        if key not in known.get((scope(file), name), {key})
    ]
    assert unknown == []
