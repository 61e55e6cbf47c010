# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Select a run's stack, and read the stacks' own files."""

import contextlib
import errno
import json
import os
import re
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

import jinja2
import yaml
from ansible.errors import AnsibleError, AnsibleOptionsError, AnsibleUndefinedVariable
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from jinja2 import nodes

from ...module_utils.preflight.command_line import check_typed_words
from ...module_utils.preflight.stacks import LIST, Listed, read_stacks, without_edge
from ...module_utils.preflight.words import Word
from ...module_utils.stackfile import yaml_parser
from ...module_utils.stackfile.definition import FILE, FORMER_FILE, VARIABLE, is_stack_file

NO_DEFINITION = Path(__file__).resolve().parents[3] / "playbooks/vars/no_definition.yml"
# A dry run names the definitions that it would write in this environment variable: {path: draft}.
PLANNED = "MONSTERSTACK_PLANNED_DEFINITIONS"
WORD = {"stack": Word("name")}


class DefinitionError(AnsibleUndefinedVariable):
    """A definition.yml cannot be evaluated; the message says where, and what to do."""


def listed_stacks(variables: Mapping[str, Any], templar: Templar) -> list[Listed]:
    """Return the inventory's list `stacks`. Raises AnsibleOptionsError if it is invalid."""
    if LIST not in variables:
        return []
    try:
        stacks, findings = read_stacks(templar.template(variables[LIST]))
    except AnsibleError as problem:
        raise AnsibleOptionsError(f"{LIST}: it cannot be evaluated: {problem.message}") from problem
    if findings:
        raise AnsibleOptionsError(" ".join(map(str, findings)))
    return stacks


def listed_names(variables: Mapping[str, Any], templar: Templar) -> list[str]:
    """Return the names in the list `stacks`, or none if it is invalid: reports must still run."""
    try:
        return [one.name for one in listed_stacks(variables, templar)]
    except AnsibleOptionsError:
        return []


def asked_stack(variables: Mapping[str, Any], default: str, templar: Templar) -> Listed:
    """Return the stack named by the unevaluated variable `stack`, else the default of the list.

    without_edge gives that default. Raises AnsibleOptionsError for an invalid name.
    """
    listed = listed_stacks(variables, templar)
    if "stack" not in variables:
        usual = without_edge([one.name for one in listed])
        return next((one for one in listed if one.name in usual), Listed(default, default))
    name = variables["stack"]
    for finding in check_typed_words({"stack": name}, WORD):
        raise AnsibleOptionsError(str(finding))
    return next((one for one in listed if one.name == name), Listed(str(name), str(name)))


def entry_of(name: str, templar: Templar) -> Listed:
    """Return a stack's entry in the list, or a plain one. Raises AnsibleOptionsError."""
    listed = listed_stacks(templar.available_variables, templar)
    return next((one for one in listed if one.name == name), Listed(name, name))


def shared_networks(loader: DataLoader, variables: Mapping[str, Any], templar: Templar) -> set[str]:
    """Return the `shared_networks` of all listed stacks, not just of the run's stack.

    A definition.yml that cannot be read has none; a run about its stack reports it.
    """
    roots = [Path(variables.get("playbook_dir") or ".") / "../stacks"]
    if "stacks_dir" in variables:
        roots.insert(0, Path(str(templar.template(variables["stacks_dir"]))).expanduser())
    names: set[str] = set()
    for stack in listed_stacks(variables, templar):
        folder = next(
            (root / stack.folder for root in roots if (root / stack.folder).is_dir()), None
        )
        with contextlib.suppress(OSError, AnsibleError, LookupError, TypeError):
            if folder and b"shared_networks" in (folder / FILE).read_bytes():
                content = content_of(loader, str((folder / FILE).resolve()))
                names |= {str(name) for name in content[VARIABLE]["shared_networks"]}
    return names


def content_of(loader: DataLoader, file: str) -> Any:
    """Load a YAML file with templates, which the loader then caches."""
    if planned := os.environ.get(PLANNED):
        file = json.loads(planned).get(os.path.realpath(file), file)
    return loader.load_from_file(file, cache="all", unsafe=True, trusted_as_template=True)


def has_definition(file: Path) -> bool:
    """Return whether a file has a definition's key, even if it is invalid YAML or UTF-8."""
    try:
        return f"\n{VARIABLE}:".encode() in b"\n" + file.read_bytes()
    except OSError:
        return False


def definition_text(folder: Path) -> str:
    """Return the text of a stack's definition, even if invalid; "" if it is unreadable."""
    for file in (folder / FILE, folder / FORMER_FILE):
        with contextlib.suppress(OSError):
            return bytes_of(file).decode("utf-8-sig", "replace")
    return ""


def bytes_of(file: Path) -> bytes:
    """Read a file that a stack refers to. Raises OSError, also if the file is too large."""
    if "\0" in str(file):
        raise OSError(errno.EINVAL, "its name has a null character")
    with file.open("rb") as opened:
        content = opened.read(yaml_parser.MAX_BYTES + 1)
    if len(content) > yaml_parser.MAX_BYTES:
        limit = f"it is larger than the limit of {yaml_parser.MAX_BYTES // 2**20} MiB"
        raise OSError(errno.EFBIG, limit, str(file))
    return content


def text_of(file: Path) -> str:
    """Read a file of YAML or variables. Raises OSError and UnicodeDecodeError."""
    content = bytes_of(file)
    # YAML has JSON's encodings. Docker's client reads UTF-16 too, which Windows PowerShell writes.
    is_yaml = file.suffix in (".yml", ".yaml")
    return content.decode(json.detect_encoding(content) if is_yaml else "utf-8-sig")


def nodes_of(file: Path) -> yaml_parser.Node | None:
    """Parse a definition.yml. Raises AnsibleOptionsError, also for limits and duplicate keys."""
    try:
        # Unlike Docker's client, Ansible reads only UTF-8.
        return yaml_parser.parse(bytes_of(file).decode("utf-8-sig"))
    except yaml_parser.YamlError as problem:
        text = f"{file}, {problem}"
    except OSError as problem:
        broken = file.is_symlink() and isinstance(problem, FileNotFoundError)
        text = f"{file} cannot be read: {'it is a broken link' if broken else problem.strerror}"
    except UnicodeDecodeError:
        text = f"{file} cannot be read: it is not saved as UTF-8"
    raise AnsibleOptionsError(f"{text}. Correct it.")


def defined(
    loader: DataLoader, templar: Templar, file: str, keys: Collection[str]
) -> dict[str, Any]:
    """Evaluate and return only these keys of a definition.yml.

    Raises DefinitionError for a variable that is not defined.
    """
    found: dict[str, Any] = {}
    for key, value in content_of(loader, file)[VARIABLE].items():
        try:
            found |= templar.template({key: value}) if key in keys else {}
        except AnsibleUndefinedVariable as problem:
            text = f"{file}: {VARIABLE}.{key}: it cannot be evaluated: {problem.message}"
            remedy = "Correct it, or define what it needs."
            raise DefinitionError(f"{text.rstrip('.')}. {remedy}") from None
    return found


def lines_with_undefined(template: Path, message: str) -> list[int]:
    """Return the template's line numbers that use the undefined name in Jinja's `message`."""
    missed = re.search(r"'([^']+)' is undefined|has no attribute '([^']+)'", message)
    if not missed:
        return []
    try:
        tree = jinja2.Environment(autoescape=True).parse(text_of(template))
    except OSError, UnicodeDecodeError, jinja2.TemplateSyntaxError:
        return []
    lines = [one.lineno for one in tree.find_all(nodes.Name) if one.name == missed[1]]
    lines += [one.lineno for one in tree.find_all(nodes.Getattr) if one.attr == missed[2]]
    lines += [
        one.lineno for one in tree.find_all(nodes.Const) if missed[2] and one.value == missed[2]
    ]
    return sorted(set(lines))


def read_all(folder: str) -> tuple[dict[str, str], list[str]]:
    """Return ({path: text} of the definitions in a folder of stacks, the unreadable paths)."""
    texts: dict[str, str] = {}
    unread: list[str] = []
    try:
        stacks = sorted(Path(folder).iterdir())
    except OSError:
        return {}, [folder]
    for stack in stacks:
        for file in (stack / FILE, stack / FORMER_FILE):
            try:
                texts[str(file)] = file.read_text("utf-8")
            except FileNotFoundError, NotADirectoryError:
                continue
            except OSError, UnicodeDecodeError:
                unread.append(str(file))
            break
    return texts, unread


def stack_pins(files: Mapping[str, str]) -> tuple[list[str], list[str]]:
    """Return (the stacks' pin labels, the names of unparsable files) from {name: text}.

    The pins' values may be templates and are not evaluated; the labels are never templates.
    """
    labels: list[str] = []
    unread: list[str] = []
    for name, text in files.items():
        try:
            content = yaml.safe_load(text)
            if not is_stack_file(content):
                labels += [str(label) for label in (content[VARIABLE] or {}).get("pins") or {}]
        except yaml.YAMLError, TypeError, KeyError, AttributeError:
            unread.append(name)
    return sorted(set(labels)), unread
