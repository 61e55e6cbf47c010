# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stack's folder as Docker's users have it: docker-stack.yml, .env and what they name."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stack_file
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.definition import FORMER_FILE
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    Finding,
    error,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.interpolation import (
    line_of,
    read_dotenv,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stack_files import has_definition

VALUES = ".env"
TAG_VARIABLE = "TAG"


@dataclass
class PlainStack:
    """The stack file with its variables' values; names of its files, and of those passed over."""

    read: stack_file.StackFile
    files: list[str] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)


def is_plain(folder: str | Path) -> bool:
    return not os.path.isfile(os.path.join(folder, stack_file.TEMPLATE))


def files_of(folder: Path) -> list[str]:
    """The names of all stack files in a folder, the one that counts first."""
    return [
        name
        for name in stack_file.names(folder.name)
        if (folder / name).is_file() and not (name == FORMER_FILE and has_definition(folder / name))
    ]


def values_of(
    folder: str | Path, given: Any, variable: str
) -> tuple[dict[str, str], list[Finding]]:
    """The values of variables: `.env` in the stack's folder, and over it what the inventory gives.

    `variable` is the inventory's name for the latter.
    """
    values: dict[str, str] = {}
    findings: list[Finding] = []
    file = Path(folder) / VALUES
    if file.is_file():
        try:
            values = read_dotenv(file.read_text("utf-8"))
        except (OSError, ValueError) as problem:
            findings.append(error(str(file), str(problem), "Correct it."))
    if not isinstance(given, Mapping):
        text, remedy = "it is no dictionary", "Write NAME: value, each on a line of its own."
        return values, [*findings, error(variable, text, remedy)]
    for name, value in given.items():
        if value is None or isinstance(value, Mapping | list | tuple):
            findings.append(error(f"{variable}.{name}", "it is no text", "Write one value."))
        elif isinstance(value, float):
            # 1.10 is 1.1 by now.
            text = "it is a number, which loses its last zeros"
            findings.append(error(f"{variable}.{name}", text, "Write it in quotes."))
        else:
            values[str(name)] = str(value).lower() if isinstance(value, bool) else str(value)
    return values, findings


def read(
    folder: str | Path, definition: Mapping[str, Any], values: Mapping[str, str]
) -> PlainStack:
    """The stack's files as one. `definition` has `files`, `profiles`, `config_folders`."""
    there = files_of(Path(folder))
    wanted = [str(name) for name in definition.get("files") or there[:1]]
    result = PlainStack(stack_file.StackFile(), wanted, [one for one in there if one not in wanted])
    texts: dict[str, str] = {}
    if not wanted:
        names = stack_file.names(Path(folder).name)[::2]
        text = f"it has no stack file: {', '.join(names)}"
        result.read.findings.append(error(str(folder), text, "Put yours there under such a name."))
        return result
    for name in wanted:
        where = str(Path(folder) / name)
        if name.endswith(".j2"):
            text = (
                f"a stack is plain files or one template, and that is called {stack_file.TEMPLATE}"
            )
            result.read.findings.append(error(where, text, "Take it out of `files`."))
            continue
        try:
            texts[where] = Path(where).read_text("utf-8")
        except UnicodeDecodeError:
            result.read.findings.append(error(where, "it is not saved as UTF-8", "Save it so."))
        except OSError as problem:
            text = f"it cannot be read: {problem.strerror or problem}"
            remedy = "Correct its name under `files` in definition.yml, or the file."
            result.read.findings.append(error(where, text, remedy))
    if not result.read.findings:
        profiles = [str(one) for one in definition.get("profiles") or ()]
        result.read = stack_file.read(
            texts, values, lambda path: _content(Path(folder), path), profiles
        )
        for wanted_folder in definition.get("config_folders") or ():
            _mount_folder(result.read, Path(folder), wanted_folder)
        for service, build in result.read.builds.items():
            file = Path(folder) / build["context"] / build["dockerfile"]
            if "://" not in build["context"] and not file.is_file():
                where = f"{next(iter(texts))}: services.{service}.build"
                remedy = "Correct `context` or `dockerfile`."
                result.read.findings.append(error(where, f"{file} cannot be found", remedy))
            elif "://" not in build["context"] and not Path(os.path.normpath(file)).is_relative_to(
                os.path.normpath(Path(folder) / build["context"])
            ):
                where = f"{next(iter(texts))}: services.{service}.build"
                text = f"{build['dockerfile']} lies outside its context, and only that is sent"
                result.read.findings.append(error(where, text, "Move it there."))
    return result


def _mount_folder(stack: stack_file.StackFile, own: Path, wanted: Mapping[str, Any]) -> None:
    """One entry of `config_folders`. Hidden files and subfolders are left out."""
    if not wanted["folder"]:
        return
    folder = own / Path(wanted["folder"]).expanduser()
    endings = tuple(wanted.get("endings") or ("",))
    try:
        paths = sorted(one for one in folder.iterdir() if one.name.endswith(endings))
    except OSError as problem:
        text = f"this folder cannot be read: {problem.strerror or problem}"
        stack.findings.append(error(str(folder), text, "Create it, or correct its name."))
        return
    files: dict[str, str] = {}
    for path in paths:
        if path.name.startswith(".") or path.is_dir():
            continue
        try:
            files[str(path)] = _content(folder, path.name)
        except UnicodeDecodeError:
            stack.findings.append(error(str(path), "it is not saved as UTF-8", "Save it so."))
        except OSError as problem:
            text = f"it cannot be read: {problem.strerror or problem}"
            stack.findings.append(error(str(path), text, "Correct that, or remove it."))
    stack_file.mount_files(stack, files, wanted["services"], str(wanted["target"]))


def _content(folder: Path, path: str) -> str:
    return (folder / Path(path).expanduser()).read_bytes().decode("utf-8")


def uses(folder: str | Path, files: Iterable[str], variable: str) -> bool:
    """Whether any of a stack's files has this variable."""
    texts = (Path(folder) / name for name in files)
    return any(line_of(text.read_text("utf-8"), variable) for text in texts if text.is_file())
