# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Commands in messages, completed so that they mean the cluster and the stack of this run."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

from ansible import constants

from . import _compat
from .vocabulary import COLLECTION

# What says which stack is meant.
WORDS = ("stack", "stacks_dir")
COMMAND = re.compile(r"(?<=ansible-playbook )(?:playbooks/)?([a-z_]+)\.yml")


def as_typed(text: str) -> str:
    """The text, whose commands have the inventory and the stack that this run was given.

    Somebody types them at once: without these words they would be about another cluster or stack.
    Of an installed collection the playbooks have names instead of paths.
    """
    if "ansible-playbook " not in text:
        return text
    typed = _compat.extra_variables()
    words = [f"-i {shlex.quote(_short(one))}" for one in _inventories()]
    words += [f"-e {name}={shlex.quote(str(typed[name]))}" for name in WORDS if name in typed]

    def complete(found: re.Match[str]) -> str:
        if not (COLLECTION / "playbooks" / f"{found[1]}.yml").is_file():
            return found[0]  # somebody else's, in a log for example
        name = found[0] if Path(found[0]).is_file() else f"monsterstack.swarm.{found[1]}"
        return " ".join([name, *(word for word in words if word not in text)])

    return COMMAND.sub(complete, text)


def _inventories() -> list[str]:
    """Those that were typed; Ansible puts the configured ones where none was."""
    found = _compat.cli_option("inventory") or ()
    return [] if found == constants.DEFAULT_HOST_LIST else [str(one) for one in found]


def _short(inventory: str) -> str:
    """A path as people type it."""
    path = Path(inventory)
    here = Path.cwd()
    return str(path.relative_to(here)) if path.is_relative_to(here) else inventory
