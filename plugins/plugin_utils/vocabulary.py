# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names that the collection knows: words of the command line, playbooks, variables.

Its files are read as plain YAML, by the parser in C where there is one: Ansible's own notes where
each value came from, which takes several times as long.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from ..module_utils.checks.variables import INVENTORY_VARIABLES, stack_variables
from ..module_utils.checks.words import Word

COLLECTION = Path(__file__).resolve().parents[2]
WORDS = COLLECTION / "playbooks/vars/words.yml"
# Roles whose inputs are the playbooks' own: in an inventory such a name is somebody else's.
OPERATIONS = ("archive", "guard", "node_turn", "recovery", "release", "survey")
# Inputs of the other roles by which playbooks say what is worked on, and what may be destroyed.
TARGETS = (
    "stack_alone",
    "stack_gone",
    "stack_keep_volumes",
    "stack_name",
    "stack_resolved_config",
    "stack_services",
    "swarm_nodes",
    "swarm_plan",
)


def vocabulary() -> tuple[dict[str, Word], dict[str, str]]:
    """(the words of the command line, {file of a playbook: what it does})."""
    content = _read(WORDS)
    return {name: Word(**word) for name, word in content["words"].items()}, content["playbooks"]


def of_all_stacks() -> list[str]:
    """Files of the playbooks that are about no stack, or about all of the inventory's list."""
    return list(_read(WORDS)["of_all_stacks"])


def role_variables(operations: bool = False) -> tuple[set[str], list[str]]:
    """(inputs of the roles that an inventory speaks to, the names of these roles).

    With `operations` those of the other roles, which the playbooks speak to.
    """
    roles = _roles(operations)
    return {name for options in roles.values() for name in options}, list(roles)


def typed_inputs() -> dict[str, dict[str, Any]]:
    """{input of a role that an inventory speaks to: its specification}, if not every value will do.

    Secrets are none of them: whoever evaluates one may make it.
    """
    return {
        name: option
        for options in _roles().values()
        for name, option in options.items()
        if not option.get("no_log") and (option.get("type", "str") != "str" or "choices" in option)
    }


def known_variables(words: Iterable[str], inputs: Iterable[str], stacks: Iterable[str]) -> set[str]:
    """Every name that an inventory or a command line may use, with those of these stacks."""
    return {*words, *inputs, *INVENTORY_VARIABLES, *stack_variables(stacks)}


def inputs_of(role: str) -> dict[str, dict[str, Any]]:
    """{input of a role of this collection: its specification}. Raises OSError for another role."""
    specs = _read(COLLECTION / "roles" / role / "meta/argument_specs.yml")["argument_specs"]
    return {
        name: option
        for entry in specs.values()
        for name, option in (entry.get("options") or {}).items()
    }


def _roles(operations: bool = False) -> dict[str, dict[str, dict[str, Any]]]:
    """{role: {input: its specification}}, of the roles for the inventory or of the others."""
    specs = COLLECTION.glob("roles/*/meta/argument_specs.yml")
    roles = sorted(one.parents[1].name for one in specs)
    return {role: inputs_of(role) for role in roles if (role in OPERATIONS) == operations}


@cache
def _read(file: Path) -> Any:
    # The fast one is a subclass of the safe one in all but name.
    return yaml.load(file.read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
