# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the names that the collection knows: extra variables, playbooks and role inputs.

The files are read as plain YAML, with the C parser if available. Ansible's loader tracks the origin
of each value, which takes several times as long.
"""

from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from ...module_utils.preflight.variables import INVENTORY_VARIABLES, stack_variables
from ...module_utils.preflight.words import Word
from ..controller_cache import users_cache

COLLECTION = Path(__file__).resolve().parents[3]
WORDS = COLLECTION / "playbooks/vars/words.yml"
# Only playbooks set these roles' inputs, so such a name in an inventory is not meant for them.
OPERATIONS = ("archive", "guard", "node_turn", "preflight", "recover_quorum", "release")
# The prefixes of the inputs that describe the cluster, which all its projects share.
CLUSTER_INPUTS = ("docker_engine_", "registry_", "shared_storage_", "swarm_", "virtual_address_")
# Inputs of the other roles by which playbooks say what is worked on, and what may be destroyed.
TARGETS = (
    "stack_alone",
    "stack_built_images",
    "stack_gone",
    "stack_keep_volumes",
    "stack_keeps_secrets",
    "stack_may_change_passwords",
    "stack_name",
    "stack_resolved_config",
    "stack_services",
    "stack_unused_images",
    "swarm_nodes",
    "swarm_plan",
)


def vocabulary() -> tuple[dict[str, Word], dict[str, str]]:
    """Return (the extra variables by name, {playbook file: its description})."""
    content = _read(WORDS)
    return {name: Word(**word) for name, word in content["words"].items()}, content["playbooks"]


def of_all_stacks() -> list[str]:
    """Return the playbook files that work on no stack, or on all listed stacks."""
    return list(_read(WORDS)["of_all_stacks"])


def role_variables(operations: bool = False) -> tuple[set[str], list[str]]:
    """Return (input names, role names) of the roles that an inventory configures.

    With `operations`, return those of the roles in OPERATIONS instead.
    """
    roles = _roles(operations)
    return {name for options in roles.values() for name in options}, list(roles)


def typed_inputs() -> dict[str, dict[str, Any]]:
    """Return {input: specification} of the inventory's role inputs that restrict their values.

    Secrets are left out, because evaluating one may create it.
    """
    return {
        name: option
        for options in _roles().values()
        for name, option in options.items()
        if not option.get("no_log") and (option.get("type", "str") != "str" or "choices" in option)
    }


def known_variables(words: Iterable[str], inputs: Iterable[str], stacks: Iterable[str]) -> set[str]:
    """Return every name that an inventory or -e may set, including these stacks' variables."""
    return {*words, *inputs, *INVENTORY_VARIABLES, *stack_variables(stacks)}


def inputs_of(role: str) -> dict[str, dict[str, Any]]:
    """Return {input: specification} of a role. Raises OSError if the collection lacks it."""
    specs = _read(COLLECTION / "roles" / role / "meta/argument_specs.yml")["argument_specs"]
    return {
        name: option
        for entry in specs.values()
        for name, option in (entry.get("options") or {}).items()
    }


def _roles(operations: bool = False) -> dict[str, dict[str, dict[str, Any]]]:
    """Return {role: {input: specification}} for OPERATIONS, or for all other roles."""
    specs = COLLECTION.glob("roles/*/meta/argument_specs.yml")
    roles = sorted(one.parents[1].name for one in specs)
    return {role: inputs_of(role) for role in roles if (role in OPERATIONS) == operations}


@cache
def _read(file: Path) -> Any:
    # CSafeLoader is as safe as SafeLoader, although it is not a subclass of it.
    text, loader = file.read_bytes(), getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    return users_cache().get("yaml", text, lambda: yaml.load(text, loader))
