# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Take the mark of a private site out of the project, once the site has opened."""

import os
from collections.abc import Mapping
from pathlib import Path

from ...module_utils.engine import private_files
from ...module_utils.engine.signatures import CallError
from ..output import printing
from ..preflight.context import Context
from ..runtime.controller_calls import Controller
from ..scaffold import private_mark
from ..stackfile.selection import entry_of


def unmark(controller: Controller) -> Mapping[str, object]:
    """Edit the file that marks the run's stack as private."""
    try:
        return _remove_mark(controller)
    except (OSError, ValueError) as problem:
        raise CallError(str(problem)) from problem


def _remove_mark(controller: Controller) -> Mapping[str, object]:
    stack, dry = Context.of(controller).stack, controller.check_mode
    if not stack.definition.private:
        return {}
    entry, inventory = (
        entry_of(stack.name, controller.templar),
        controller.variables["inventory_dir"],
    )
    try:
        file, text = private_mark.removed(entry, Path(stack.file), Path(inventory))
    except ValueError as problem:
        remark = f"Warning: a recovery would make the site private again. {problem}"
        return printing.say(controller.display, remark)
    name = os.path.relpath(file)
    if dry:
        return printing.say(controller.display, f"would change {name}") | {"changed": True}
    private_files.rewrite(file, text)
    line = f"changed {name}. Commit it, so that a recovery opens the site too."
    return printing.say(controller.display, line) | {"changed": True}


CALLS = (unmark,)
