# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Commands in messages, completed so that they mean the cluster and the stack of this run."""

import re
import shlex
from pathlib import Path

from ansible import constants

from .. import _compat
from ..runtime.vocabulary import vocabulary
from .subcommand_advice import reworded
from .subcommands import STACK_VARIABLES, Invocation

COMMAND = re.compile(r"(?<=ansible-playbook )(?:playbooks/)?([a-z_]+)\.yml")


def as_typed(text: str) -> str:
    """Return the text with its commands in the form that started this run.

    The commands get this run's inventory and stack, so that a pasted one reaches no other cluster.
    The playbooks of an installed collection have names instead of paths.
    """
    if invocation := Invocation.current():
        return reworded(text, invocation)
    if "ansible-playbook " not in text:
        return text
    _words, playbooks = vocabulary()
    typed = _compat.extra_variables()
    words = [f"-i {shlex.quote(_short(one))}" for one in _inventories()]
    words += [
        f"-e {name}={shlex.quote(str(typed[name]))}" for name in STACK_VARIABLES if name in typed
    ]

    def complete(found: re.Match[str]) -> str:
        if f"{found[1]}.yml" not in playbooks:
            return found[0]  # somebody else's, in a log for example
        name = found[0] if Path(found[0]).is_file() else f"monsterstack.swarm.{found[1]}"
        return " ".join([name, *(word for word in words if word not in text)])

    return COMMAND.sub(complete, text)


def env_options(stack: str) -> str:
    """Return the options that give `monsterstack env` a stack of this run's inventory."""
    invocation = Invocation.current()
    inventories = [word for path in _inventories() for word in ("-i", _short(path))]
    return shlex.join(["--stack", stack, *(invocation.access if invocation else inventories)])


def _inventories() -> list[str]:
    """Return the inventories passed with -i, without the configured default."""
    found = _compat.cli_option("inventory") or ()
    return [] if found == constants.DEFAULT_HOST_LIST else [str(one) for one in found]


def _short(inventory: str) -> str:
    """Return the path relative to the working directory, if it is inside."""
    path = Path(inventory)
    here = Path.cwd()
    return str(path.relative_to(here)) if path.is_relative_to(here) else inventory
