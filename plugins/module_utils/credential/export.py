# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Convert the credentials folder to the inventory variables that replace its files."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..stackfile.definition import inventory_variable
from .plan import CLUSTER_FILE, HOSTS_FILE, PREVIOUS, VARIABLES

EXPORTED = {**VARIABLES, **{n: n for n in ("swarm_unlock_key", "backup_identity", "backup_key")}}
# Every controller regenerates these files.
DERIVED = (CLUSTER_FILE, HOSTS_FILE, "edge.key", "edge.pem")
# {stack: {secret: the name of its file}}
Secrets = Mapping[str, Mapping[str, str]]


def exported(
    files: Mapping[str, str],
    secrets: Secrets,
    vault: Mapping[str, Any],
    given: Mapping[str, Any],
    literal: Callable[[str], str] = str,
) -> tuple[dict[str, Any], list[str]]:
    """Return (the vault file's new content, the added names) from {file name: text}.

    `vault` is its present content, and `given` are the inventory's variables, of which only names
    and keys are read. A file never replaces either: the cluster runs with the inventory's value.
    `literal` marks each new value as being no template. Raises ValueError.
    """
    if rotating := sorted(name for name in files if name.endswith(PREVIOUS)):
        raise ValueError(f"{rotating[0]}: a rotation is unfinished. Run rotate_secrets.yml first.")
    content, added = dict(vault), []
    for file, variable in EXPORTED.items():
        if file in files and variable not in vault and variable not in given:
            content[variable] = literal(_value(files, file))
            added.append(variable)
    for stack, names in secrets.items():
        variable = inventory_variable(stack, "secrets")
        stored = set(vault.get(variable) or ())
        there = {*stored, *(given.get(variable) or ())}
        new = {
            n: literal(_value(files, f)) for n, f in names.items() if f in files and n not in there
        }
        # If its keys differ, the variable comes from another file, which overrides the vault file.
        keys = set(given.get(variable) or ())
        if variable in given and keys != stored and (hidden := sorted({*stored, *new} - keys)):
            raise ValueError(
                f"{variable}: the inventory sets it without {', '.join(hidden)}, and Ansible does "
                "not merge two dictionaries of one name. Move its values into the vault file with "
                "ansible-vault, then run this again."
            )
        if new:
            content[variable] = {**(vault.get(variable) or {}), **new}
            added += [f"{variable}.{name}" for name in new]
    return content, added


def left_out(files: Collection[str], secrets: Secrets) -> list[str]:
    """Return the files that no variable replaces, such as those of stacks that are not listed."""
    known = {*EXPORTED, *DERIVED, *(file for names in secrets.values() for file in names.values())}
    return sorted(set(files) - known)


def _value(files: Mapping[str, str], name: str) -> str:
    text = files[name].rstrip()
    if not text:
        raise ValueError(f"{name} is empty. Restore it from another controller or a backup.")
    return f"{text}\n" if "\n" in text else text
