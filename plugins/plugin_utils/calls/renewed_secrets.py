# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Renew a stack's secrets in the folder of the credentials. No value is printed or returned.

During a rotation the old value is in a file beside the new one, and both are valid.
"""

import secrets
import string
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...module_utils.credential.plan import PREVIOUS
from ...module_utils.engine.private_files import write
from ...module_utils.engine.signatures import CallError
from ..env.credential_migration import listed
from ..output import printing
from ..runtime.controller_calls import Controller

LETTERS = string.ascii_letters + string.digits
LENGTH = 32


def begin(
    controller: Controller,
    *,
    folder: Path,
    stack: str,
    instance: bool,
    names: Sequence[str],
    given: Sequence[str],
) -> Mapping[str, object]:
    """Write new values for the `names`, except for those `given` by the inventory."""
    here = listed(folder, stack, instance)
    names = [name for name in names if name not in given]
    if not names:
        raise CallError(
            f"The stack {stack} has no secret that this playbook could renew: those under "
            "`renewable` in its definition.yml are none or are given by the inventory "
            f"({stack}_secrets), where new values belong too."
        )
    own = [here.file(name) for name in names]
    if absent := [folder / name for name in own if not (folder / name).exists()]:
        raise CallError(*(f"{file} is not there: run site.yml first." for file in absent))
    # Print this before the first change, so that it is visible however the run ends.
    printed = printing.say(
        controller.display,
        f"The old value of {', '.join(names)} stays valid until this run succeeds. If it "
        "fails, resume with: ansible-playbook playbooks/rotate_secrets.yml",
    )
    return {**printed, "changed": controller.check_mode or renew(folder, own)}


def end(
    controller: Controller, *, folder: Path, stack: str, instance: bool, names: Sequence[str]
) -> Mapping[str, object]:
    """Delete the old values."""
    here = listed(folder, stack, instance)
    outgoing = [previous(folder, here.file(name)) for name in dict.fromkeys(names)]
    outgoing = [path for path in outgoing if path.exists()]
    for path in [] if controller.check_mode else outgoing:
        path.unlink()
    return {"changed": bool(outgoing)}


def previous(folder: Path, name: str) -> Path:
    """Return the file that keeps a secret's old value during a rotation."""
    return Path(folder, f"{name}{PREVIOUS}")


def renew(folder: Path, names: list[str]) -> bool:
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


CALLS = (begin, end)
