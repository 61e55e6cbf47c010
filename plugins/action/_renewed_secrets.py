# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""renewed_secrets: see the module of that name for its documentation."""

import secrets
import string
from pathlib import Path
from typing import Any

from ..module_utils.credential.plan import PREVIOUS
from ..module_utils.engine.private_files import write
from ..plugin_utils.env.credential_migration import listed
from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_action import ControllerAction

LETTERS = string.ascii_letters + string.digits
LENGTH = 32

SPEC: dict[str, Any] = {
    "folder": {"type": "path", "required": True},
    "stack": {"type": "str", "required": True},
    "instance": {"type": "bool", "default": False},
    "names": {"type": "list", "elements": "str", "required": True},
    "given": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "str", "choices": ["begun", "ended"], "required": True},
}


class ActionModule(ControllerAction):
    """Works on the controller, where the secrets are. The result contains no value."""

    spec = SPEC

    def work(self, args: dict[str, Any], _task_vars: dict[str, Any]) -> dict[str, Any]:
        dry = bool(self._task.check_mode)
        here = listed(args["folder"], args["stack"], args["instance"])
        file_name = {name: here.file(name) for name in args["names"]}
        if args["state"] == "ended":
            outgoing = [previous(args["folder"], name) for name in file_name.values()]
            outgoing = [path for path in outgoing if path.exists()]
            for path in [] if dry else outgoing:
                path.unlink()
            return {"changed": bool(outgoing)}
        stack, names = args["stack"], [n for n in args["names"] if n not in args["given"]]
        if not names:
            text = (
                f"The stack {stack} has no secret that this playbook could renew: those under "
                "`renewable` in its definition.yml are none or are given by the inventory "
                f"({stack}_secrets), where new values belong too."
            )
            return printing.refuse(self, text)
        own = [file_name[name] for name in names]
        files = [Path(args["folder"], name) for name in own]
        if absent := [file for file in files if not file.exists()]:
            return printing.refuse(
                self, [f"{one} is not there: run site.yml first." for one in absent]
            )
        # Print this before the first change, so that it is visible however the run ends.
        printed = printing.say(
            self._display,
            f"The old value of {', '.join(names)} stays valid until this run succeeds. If it "
            "fails, resume with: ansible-playbook playbooks/rotate_secrets.yml",
        )
        return {**printed, "changed": dry or renew(args["folder"], own)}


def previous(folder: str, name: str) -> Path:
    """Return the file that keeps a secret's old value during a rotation."""
    return Path(folder, f"{name}{PREVIOUS}")


def renew(folder: str, names: list[str]) -> bool:
    """Save the cluster's current values, write new ones, and return whether a file changed.

    After any interruption, one of the two files has the cluster's value. A value that an
    interrupted run saved is the cluster's, so it is not overwritten.
    """
    wrote = False
    for name in names:
        if not previous(folder, name).exists():
            write(previous(folder, name), Path(folder, name).read_text(encoding="utf-8"))
            wrote = True
    for name in names:
        file = Path(folder, name)
        # Equal files mean that neither this run nor an interrupted one has written a new value.
        if file.read_text(encoding="utf-8").strip() == previous(folder, name).read_text().strip():
            write(file, "".join(secrets.choice(LETTERS) for _letter in range(LENGTH)) + "\n")
            wrote = True
    return wrote
