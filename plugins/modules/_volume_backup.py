#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_backup
short_description: "[PRIVATE] Control a node's scheduled backups"
description:
  - Runs the program and the systemd units that the role C(volume_backup) installs.
  - In check mode it does not contact the repository.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import os
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

from ..module_utils.backup import job_progress, node_loss, node_program
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import commands, progress
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.private_files import private
from ..module_utils.engine.signatures import Secret

Job = Literal["backup", "drill", "prune"]
Gap = dict[str, str]  # the `name` of data that no backup takes, the `problem` and the `remedy`

calls = Calls()
call = calls.add(supports_check_mode=True, errors=(BackupError, OSError))


@dataclass(frozen=True)
class Ran:
    changed: bool
    report: list[str]


@dataclass(frozen=True)
class Saved:
    changed: bool
    saved: list[str]


@dataclass(frozen=True)
class Gaps:
    changed: bool
    gaps: list[Gap] | None  # None if the node cannot tell


def systemctl(*words: str) -> None:
    code, _output, errors = commands.run(["systemctl", *words])
    if code:
        raise BackupError(f"systemctl {' '.join(words)} failed: {errors.strip()}")


@call
def install(check_mode: bool, *, config: Secret[str], create: bool = False) -> Changed:
    """Install the JSON `config` if it opens the repository. `create` makes a missing repository."""
    changed = not node_program.CONFIG.exists() or node_program.CONFIG.read_text("utf-8") != config
    if not check_mode:
        with open(f"{node_program.CONFIG}.new", "w", encoding="utf-8", opener=private) as file:
            file.write(config)
        node_program.program("install", *(["create"] if create else []))
    return Changed(changed)


@call
def schedule(check_mode: bool, *, jobs: Sequence[Job]) -> Changed:
    """Enable exactly the timers of `jobs`."""
    running = node_program.running_timers()
    if not check_mode:
        systemctl("daemon-reload")
        systemctl("enable", node_program.BOOT_UNIT)
        for job in node_program.JOBS:
            verb = "enable" if job in jobs else "disable"
            systemctl(verb, "--now", node_program.unit(job, "timer"))
    return Changed(set(running) != set(jobs))


@call
def stop(check_mode: bool) -> Changed:
    """Stop all timers and jobs. A stopped backup runs its `after` hooks."""
    units = [
        *(node_program.unit(job, "timer") for job in node_program.JOBS),
        node_program.BOOT_UNIT,
    ]
    there = [unit for unit in units if os.path.exists(f"/etc/systemd/system/{unit}")]
    if there and not check_mode:
        systemctl("disable", "--now", *there)
        systemctl("stop", node_program.unit("*", "service"))
    return Changed(bool(there))


@call
def run(check_mode: bool, *, jobs: Sequence[Job]) -> Ran:
    """Run the jobs now, as their timers do, and wait for them."""
    report = [line for job in jobs for line in run_job(job, check_mode)]
    return Ran(bool(report) and list(jobs) != ["drill"], report)


def run_job(job: str, dry: bool) -> list[str]:
    """Run a job through systemd, and return its report."""
    if not node_program.CONFIG.exists():
        raise BackupError(node_program.MISSING)
    if dry:
        return [f"the {job} would run"]
    unit, began = node_program.unit(job, "service"), time.time()
    progress.event(f"running the {job} job")
    for _try in range(2):  # the first start may only join a job that began earlier
        with job_progress.following():
            code, _output, errors = commands.run(["systemctl", "start", unit])
        status = node_program.status(job)
        if status.get("started", 0) >= began:
            break
    else:
        status = {}
    if code:
        known = status.get("errors") or [f"{errors.strip()} See 'journalctl -u {unit}' there."]
        raise BackupError(" ".join(known))
    return list(status.get("lines") or [])


@call
def back_up_stack(check_mode: bool, *, stack: str) -> Changed:
    if not check_mode:
        progress.event(f"backing up {stack}")
        with job_progress.following(is_child=True):
            node_program.program("stack", stack)
    return Changed(True)


@call
def back_up_before(
    check_mode: bool, *, stack: str, release: int, part: Literal["databases", "files"]
) -> Saved | Ran:
    """Before a release, back up the stack's volumes with a database, or its other volumes."""
    if check_mode:
        return Ran(False, [])
    progress.status(f"backing up the {part} of {stack}")
    output = node_program.program("before", stack, str(release), part)
    saved = json.loads(output.splitlines()[-1])
    return Saved(bool(saved), saved)


def loss() -> str:
    return node_loss.cost(node_program.site(), node_program.status("backup").get("hours", 0))


@call
def prove(check_mode: bool) -> Ran:
    """Run a backup and a drill, unless the last of each has succeeded."""
    jobs = ("backup", "drill")
    if all(
        last.get("succeeded") and not last.get("errors") for last in map(node_program.status, jobs)
    ):
        return Ran(False, ["the last backup and the last drill have succeeded", loss()])
    if check_mode:
        return Ran(True, ["a backup and a drill would run"])
    report = [line for job in jobs for line in run_job(job, check_mode)]
    return Ran(True, [*report, loss()])


@call
def find_gaps(
    check_mode: bool,
    *,
    take_over: bool = False,
    include: Sequence[str] = (),
    exclude: Sequence[str] = (),
) -> Gaps:
    """List the data that no backup takes.

    The node notes which host folders services write to, so that it still backs them up when the
    services are stopped. `take_over` first lets this swarm write to another swarm's repository,
    unless the node has volume_backup_read_only. A dry run uses the patterns `include` and
    `exclude`, which `install` would have written.
    """
    changed, barred = claim(take_over, check_mode)
    gaps = left_out({"include": include, "exclude": exclude}, check_mode)
    return Gaps(changed, [*barred, *(gaps or ())] if barred else gaps)


def left_out(patterns: Mapping[str, Sequence[str]], dry: bool) -> list[Gap] | None:
    if dry:  # the program may not be installed yet
        return node_program.left_out(patterns) or []
    if not node_program.CONFIG.exists():
        return []
    commands.run([node_program.PROGRAM, "remember"])  # if this fails, the next call says so too
    return node_program.left_out()


def claim(take_over: bool, dry: bool) -> tuple[bool, list[Gap]]:
    """Return whether the swarm took the repository over, and a gap if it may not write there."""
    barred = ("FOREIGN", "TWIN")
    was_barred = node_program.access().get("access") in barred
    if was_barred and not dry and take_over:
        node_program.program("take-over")
    elif was_barred and not dry:  # another node may have claimed the repository since
        commands.run([node_program.PROGRAM, "claim"])
    now = node_program.access()
    if now.get("access") not in barred or (dry and take_over):
        return was_barred and take_over, []
    gap = {"name": "all volumes", "problem": "they get no backup", "remedy": now["problem"]}
    return False, [gap]


main = calls.serve

if __name__ == "__main__":
    main()
