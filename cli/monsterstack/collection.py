"""The collection that is installed with the command, and the parts of it that the command uses."""

import inspect
import json
from pathlib import Path

import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.check_names import SKIPPABLE
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import (
    closest,
    table_lines,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.command_line import (
    check_typed_words,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words import (
    NAME_PATTERN,
    Word,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.results import junit
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommand_advice import (
    reworded,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    PROGRAM,
    STACK_VARIABLES,
    TABLE,
    Invocation,
    Subcommand,
    all_variables,
    is_flag,
    option_name,
    subcommands,
    usages,
)

__all__ = [
    "NAME_PATTERN",
    "PROGRAM",
    "SKIPPABLE",
    "STACK_VARIABLES",
    "TABLE",
    "Invocation",
    "Subcommand",
    "Word",
    "all_variables",
    "check_typed_words",
    "closest",
    "is_flag",
    "junit",
    "option_name",
    "reworded",
    "subcommands",
    "table_lines",
    "usages",
]

# The collection's folder, relative to an entry of Ansible's collections path.
COLLECTION = Path("ansible_collections/monsterstack/swarm")
# The entry that has the command's own copy. In a clone, resolving the link would lose it.
BUNDLED = Path(inspect.getfile(Subcommand)).absolute().parents[6]
MANUAL = BUNDLED / COLLECTION / "docs"


def version() -> str:
    manifest = BUNDLED / COLLECTION / "MANIFEST.json"
    if manifest.is_file():
        return str(json.loads(manifest.read_bytes())["collection_info"]["version"])
    return str(yaml.safe_load(manifest.with_name("galaxy.yml").read_bytes())["version"])
