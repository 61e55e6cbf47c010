# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbooks as subcommands of the command monsterstack.

The command imports this file at every start, so it must not import Ansible.
"""

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields
from functools import cache
from pathlib import Path
from typing import Any, Self

import yaml

from ...module_utils.preflight.words import Word

PROGRAM = "monsterstack"
TABLE = "playbooks/vars/words.yml"
# The extra variables that select the stack.
STACK_VARIABLES = ("stack", "stacks_dir")
INVOCATION_VARIABLE = "MONSTERSTACK_INVOCATION"
FURTHER_RUN_VARIABLE = "MONSTERSTACK_FURTHER_RUN"  # is set in a run that another run has started


@dataclass(frozen=True)
class Subcommand:
    """A playbook with the extra variables that it accepts; words.yml explains the other fields."""

    playbook: str
    name: str
    help: str
    variables: Mapping[str, Word]
    of_all_stacks: bool
    required: Sequence[str] = ()
    optional: Sequence[str] = ()
    defaults: Mapping[str, str] = field(default_factory=dict)
    explains: Mapping[str, str] = field(default_factory=dict)
    suggests: Mapping[str, Sequence[str]] = field(default_factory=dict)
    asks: bool = False
    asks_if: Mapping[str, str] = field(default_factory=dict)
    asks_later: bool = False
    stops: str = ""
    imports: str = ""
    local: bool = False
    reads: bool = False
    reads_if: Mapping[str, Sequence[str]] = field(default_factory=dict)

    def only_reads(self, values: Mapping[str, str]) -> bool:
        """Return whether a run with these extra variables leaves the cluster unchanged."""
        return self.reads or any(values.get(name, "") in of for name, of in self.reads_if.items())

    @property
    def arguments(self) -> list[str]:
        """The variables that are positional arguments, in order."""
        return [*self.required, *self.optional]


@dataclass(frozen=True)
class Usage:
    """How `--help` presents a command, as read from `command_groups` in words.yml."""

    group: str
    examples: Sequence[str]
    details: str = ""


@dataclass(frozen=True)
class Invocation:
    """What the command tells the playbook that it starts.

    `access` has the options that select and open the cluster, and `stack` the STACK_VARIABLES, both
    as the user typed them. `scaled` has the services that `monsterstack scale` was given. With
    `quiet`, the run ends without Ansible's recap. With `yes`, the playbook asks no question.
    With `verbose`, a release prints its details too. A dry run skips the checks in `passed`.
    """

    access: Sequence[str] = ()
    stack: Mapping[str, str] = field(default_factory=dict)
    scaled: Sequence[str] = ()
    quiet: bool = False
    yes: bool = False
    verbose: bool = False
    passed: Sequence[str] = ()

    def environment(self) -> dict[str, str]:
        return {INVOCATION_VARIABLE: json.dumps(asdict(self))}

    @classmethod
    def current(cls) -> Self | None:
        """Return this run's invocation, or None if the command did not start it."""
        if not (text := os.environ.get(INVOCATION_VARIABLE)):
            return None
        # A newer command may send more than a project's older collection knows.
        known = {entry.name for entry in fields(cls)}
        return cls(**{name: value for name, value in json.loads(text).items() if name in known})


@cache
def _table() -> Any:
    text = (Path(__file__).parents[3] / TABLE).read_text("utf-8")
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))


@cache
def subcommands() -> dict[str, Subcommand]:
    """Return all subcommands by their playbooks' file names."""
    table = _table()
    words = {name: Word(**word) for name, word in table["words"].items()}
    found = {}
    for playbook, description in table["playbooks"].items():
        entry = {"name": Path(playbook).stem.replace("_", "-"), "help": description}
        found[playbook] = Subcommand(
            playbook=playbook,
            variables={
                name: word
                for name, word in words.items()
                if word.inventory or playbook in word.playbooks
            },
            of_all_stacks=playbook in table["of_all_stacks"],
            **(entry | table["commands"].get(playbook, {})),
        )
    return found


@cache
def usages() -> dict[str, Usage]:
    """Return the group and the examples of every command by its name, in the help's order."""
    return {
        name: Usage(group, **entry)
        for group, commands in _table()["command_groups"].items()
        for name, entry in commands.items()
    }


def playbook_groups() -> dict[str, list[str]]:
    """Return the playbooks' file names by the titles of their commands' groups."""
    playbooks = {command.name: playbook for playbook, command in subcommands().items()}
    return {
        group: [playbooks[name] for name in commands if name in playbooks]
        for group, commands in _table()["command_groups"].items()
    }


@cache
def all_variables() -> dict[str, Word]:
    """Return the extra variables of all playbooks."""
    commands = subcommands().values()
    return {name: word for command in commands for name, word in command.variables.items()}


def option_name(variable: str) -> str:
    return f"--{variable.replace('_', '-')}"


def is_flag(variable: str) -> bool:
    """Return whether a variable's option takes no value, as in --build and --no-build."""
    positional = any(variable in command.arguments for command in subcommands().values())
    return all_variables()[variable].kind == "bool" and not positional
