# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Protect the data in the tasks that a release replaces, and offer both remedies in a terminal."""

import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ...module_utils.engine import private_files
from ...module_utils.lint import container_data as checks
from ...module_utils.lint.container_data import Loss, Task
from ...module_utils.release.comparison import Comparison
from ...module_utils.stackfile import compose
from ...module_utils.volumes.container_data import DISPOSABLE, disposable_paths
from ..output import printing, questions
from ..scaffold import disposable_label, override_volumes
from .container_data import ContainerData
from .context import Context

TO_KEEP = "to_keep"  # the key of a task's result: the services for container_data.keep
KEEP, DISPOSE = ("k", "keep"), ("d", "disposable")
QUESTION = "Keep it in a volume (k), or mark it as disposable and delete it (d)? [k/d/N]"


def protect_or_ask(
    action: ActionBase,
    variables: Mapping[str, Any],
    data: ContainerData,
    tasks: Sequence[Task],
    compared: Comparison,
) -> dict[str, Any]:
    """Return the result of ContainerData.protect, after the user's choice if there is one."""
    blocking = data.blocking(tasks)
    if not blocking or action._task.check_mode:
        return data.protect(tasks)
    question = "\n".join([*checks.problems(blocking), QUESTION])
    answer = questions.choose(action._display, question, (*KEEP, *DISPOSE))
    if answer in KEEP:
        services = sorted({loss.task.service for loss in blocking})
        line = "Your edits are not released yet. Once the data is kept, repeat this command."
        return {**data.reject([line], blocking), TO_KEEP: services}
    if answer in DISPOSE:
        try:
            context = Context(action._loader, action._templar, variables)
            marked = _mark_as_disposable(action, context, blocking, compared)
        except (AnsibleError, OSError, ValueError) as problem:
            printing.say(action._display, f"The label was not written: {problem}.")
        else:
            tasks = [task.without(marked.get(task.service, ())) for task in tasks]
    return data.protect(tasks)


def _mark_as_disposable(
    action: ActionBase, context: Context, losses: Sequence[Loss], compared: Comparison
) -> dict[str, list[str]]:
    """Write the labels, and return the new paths by service."""
    file = override_volumes.file_to_edit(context.stack)
    text = file.read_bytes().decode()
    services = compose.parse(compared.compose).services
    marked = {name: paths for (_stack, name), paths in checks.paths_by_service(losses).items()}
    # A service that the release removes has no place for a label, and needs none.
    labelled = [name for name in marked if name in services and marked[name]]
    for name in labelled:
        earlier = disposable_paths(services[name].labels_inside)
        text = disposable_label.with_label(text, name, [*earlier, *marked[name]])
    if labelled:
        private_files.rewrite(file, text)
        printing.say(
            action._display,
            f"changed {os.path.relpath(file)}: the label {DISPOSABLE} of {', '.join(labelled)}. "
            "Commit it: every later deploy needs it.",
        )
    return marked
