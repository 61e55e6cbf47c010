# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The one owner of printing: text for people, once, as lines, whatever callback is in use.

A callback prints a task's result as JSON or YAML, in which a text of many lines is one long string,
and a failed one's `msg` twice. So the lines are printed here, through Ansible's display. The result
has them for machines: as a list, and of a refusal only where somebody can read it, since a callback
for people would print it again. The callback `concise` prints a refusal itself, when the run ends.
"""

import contextlib
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.module_utils.secrets import mask_secrets
from ansible.plugins.action import ActionBase
from ansible.plugins.action.normal import ActionModule as Normal

from ...module_utils.model.detail import Detail
from ...module_utils.model.text import as_lines, headline
from .. import _compat
from ..runtime.left_out import Skipping
from .advice import as_typed

ONE_LINE = "The cause is in the line above."
UNPRINTED = "unprinted"  # in a result: its `findings` are left to the callback
# Callbacks print a result with this key at no verbosity. Unlike with no_log, they can read it.
UNSHOWN = {"_ansible_verbose_override": True}
DETAILS, LOGS = "details", "logs"  # for keep_lines: what was not printed, and the printed logs


class Output:
    """Set by the callback `concise` in the main process; the tasks' processes inherit it."""

    concise = False
    brief = False  # each Detail goes to result.json instead


def _lines(text: Any, quoted: bool) -> list[str]:
    """What is printed: somebody else's words as they are, ours with the commands completed."""
    lines = as_lines(text)
    return lines if quoted else [as_typed(line) for line in lines]


def say(display: Any, text: Any, quoted: bool = False) -> dict[str, Any]:
    """Print a text or a list of texts; the result of a task that did nothing else."""
    parts = text if isinstance(text, (list, tuple)) else as_lines(text)
    if isinstance(text, Detail):
        parts = [text]
    lines: list[str] = []
    for part in parts:
        part_lines = _lines([part], quoted)
        if isinstance(part, Detail):
            print_details(display, part_lines)
        else:
            print_lines(display, part_lines)
        lines += part_lines
    return {"changed": False, "msg": headline(lines), "lines": lines}


def refuse(
    action: ActionBase, said: Sequence[Any] | str, /, quoted: bool = False, **more: Any
) -> dict[str, Any]:
    """Print why an action's task fails, as lines; the result of that task.

    For a callback for machines, and for a `rescue`, the result has a one-line `msg` and the list
    `findings`, over what else it has (`more`: a module's own result, for example). For people its
    `msg` says that the lines stand above, and `findings` is left out; `refused` has them then.
    """
    lines = _lines(said, quoted)
    result = {**more, "changed": False, "failed": True, "msg": headline(lines), "findings": lines}
    if _for_machines() or _compat.is_rescued(action._task):
        print_lines(action._display, lines)
        return result
    keep_lines("refusals", lines)
    if Output.concise and not action._task.no_log:  # a callback gets no result under no_log
        return {**result, UNPRINTED: True}
    print_lines(action._display, lines)
    result["msg"] = f"The {len(lines)} lines above give the cause." if len(lines) > 1 else ONE_LINE
    del result["findings"]
    return result


def run_file(name: str) -> Path:
    """A file that the processes of one run share; Ansible removes it when the run ends."""
    return Path(constants.DEFAULT_LOCAL_TMP) / f"monsterstack-{name}"


def refused() -> list[str]:
    """The lines of this run's refusals whose results do not have them; asked again, those since."""
    return take_lines("refusals")


def keep_lines(name: str, lines: Sequence[str]) -> None:
    """Add lines to a file of the run, for a callback in the main process."""
    with contextlib.suppress(OSError), run_file(name).open("a", encoding="utf-8") as file:
        file.writelines(f"{line}\n" for line in lines)


def take_lines(name: str) -> list[str]:
    """Return the lines that were kept under a name since the last call."""
    try:
        lines = run_file(name).read_text(encoding="utf-8").splitlines()
        run_file(name).unlink()
    except OSError:
        return []
    return lines


def _for_machines() -> bool:
    callback = str(constants.config.get_config_value("DEFAULT_STDOUT_CALLBACK"))
    return callback.rpartition(".")[2].startswith("json")


def print_lines(display: Any, lines: Sequence[str], color: str | None = None) -> None:
    """A callback for machines owns stdout alone, so that it can be parsed."""
    for line in lines:
        display.display(line, color=color, stderr=_for_machines())
    if lines:
        with contextlib.suppress(OSError):
            run_file("printed").touch()


def print_details(display: Any, lines: Sequence[str], color: str | None = None) -> None:
    """Print routine lines, or keep them for result.json if the output is brief."""
    if Output.brief:
        keep_lines(DETAILS, lines)
    else:
        print_lines(display, lines, color)


def last_printed() -> int:
    """A number that changes whenever a process of this run prints."""
    try:
        return run_file("printed").stat().st_mtime_ns
    except OSError:
        return 0


def told(
    action: ActionBase,
    result: Mapping[str, Any],
    task_vars: Mapping[str, Any] | None,
    lines: bool = False,
) -> dict[str, Any]:
    """A module's result; if it failed, people have read why, each line once.

    Findings speak for themselves. Any other failure (an engine that does not answer) begins with
    the host's name, because several may fail at the same time. With `lines` people have also read
    the `lines` of a result that is no failure.
    """
    if not result.get("failed"):
        if lines:
            say(action._display, result.get("lines") or [])
        return dict(result)
    # Ansible would print the message once more from its own note of the failure.
    noted = {name: value for name, value in result.items() if name != "exception"}
    if result.get("findings"):
        return refuse(action, result["findings"], **noted)
    # A secret of several lines is recognised only before the message is split.
    task, reason = action._task, as_lines(mask_secrets(str(result.get("msg") or "")))
    # Nobody may read what is censored. Only Ansible knows which try is the last one. A `rescue`
    # says the reason itself. A module that broke has more to show than its message.
    if (
        task.no_log
        or task.until
        or _compat.is_rescued(task)
        or "module_stderr" in result
        or not reason
    ):
        return dict(result)
    if constants.config.get_config_value("DISPLAY_TRACEBACK") != ["never"]:
        return dict(result)
    host = task.delegate_to or (task_vars or {}).get("inventory_hostname") or "the host"
    return refuse(action, [f"{host}: {reason[0]}", *reason[1:]], **noted)


def machine(action: ActionBase, task_vars: Mapping[str, Any]) -> str:
    """The inventory's name of the machine that a module of this task runs on.

    With several stacks in a run a host of Ansible stands for each of them (lookup stack_host).
    """
    name = str(action._task.delegate_to or task_vars.get("inventory_hostname"))
    groups = task_vars.get("groups") or {}
    return str(groups["swarm_primary"][0]) if name in groups.get("several_stacks", ()) else name


class Speaking(Skipping, Normal):
    """Runs the module of the task's name, and prints why it fails.

    With `says_lines` also the `lines` of its result when it does not. The module's arguments do not
    get into the host's journal: a compose file has passwords.
    """

    says_lines = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        unlogged = {**(task_vars or {}), "ansible_no_target_syslog": True}
        result = self.unless_unreachable(partial(super().run, tmp, unlogged), unlogged)
        return told(self, result, task_vars, self.says_lines)
