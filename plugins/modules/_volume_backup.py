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
options:
  command:
    description:
      - V(install) makes O(config) the node's configuration, if it opens the repository.
      - V(schedule) starts the timers of O(jobs) and stops the others.
      - V(stop) stops all timers and jobs.
      - V(run) runs O(jobs) now, as their timers do, and waits for them.
      - V(stack) backs up the volumes of O(stack).
      - V(before) backs up one O(part) of them for O(release), and returns the names as C(saved).
      - V(prove) runs a backup and a drill, unless the last of each has succeeded.
      - V(preflight) lists the data that no backup takes. The node notes which host folders services
        write to, so that it still backs them up when the services are stopped.
    type: str
    choices: [install, schedule, stop, run, stack, before, prove, preflight]
    required: true
  stack:
    description: The stack.
    type: str
  release:
    description: The number of the release.
    type: int
  part:
    description: The volumes with a database, or the others.
    type: str
    choices: [databases, files]
  config:
    description: The configuration, as JSON.
    type: str
  create:
    description: With V(install), create the repository if it is missing.
    type: bool
    default: false
  take_over:
    description:
      - With V(preflight), first let this swarm write to a repository that is another swarm's.
      - A node with C(volume_backup_read_only) does not.
    type: bool
    default: false
  jobs:
    description: The jobs.
    type: list
    elements: str
    choices: [backup, drill, prune]
    default: []
  include:
    description: With V(preflight) in check mode, the patterns that V(install) would have written.
    type: list
    elements: str
    default: []
  exclude:
    description: The same for what is excluded.
    type: list
    elements: str
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
gaps:
  description: The data that no backup takes, each with C(name), C(problem) and C(remedy). Null if
    the node cannot tell.
  returned: with V(preflight)
  type: list
  elements: dict
"""

import json
import os
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import job_progress, node_loss, node_program
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import commands, progress
from ..module_utils.engine.private_files import private


def systemctl(*words: str) -> None:
    code, _output, errors = commands.run(["systemctl", *words])
    if code:
        raise BackupError(f"systemctl {' '.join(words)} failed: {errors.strip()}")


def install(config: str, create: bool, dry: bool) -> bool:
    """Install the configuration, and return whether it changed."""
    changed = not node_program.CONFIG.exists() or node_program.CONFIG.read_text("utf-8") != config
    if not dry:
        with open(f"{node_program.CONFIG}.new", "w", encoding="utf-8", opener=private) as file:
            file.write(config)
        node_program.program("install", *(["create"] if create else []))
    return changed


def schedule(jobs: list[str], dry: bool) -> bool:
    """Enable exactly the timers of `jobs`, and return whether any started or stopped."""
    running = node_program.running_timers()
    if not dry:
        systemctl("daemon-reload")
        systemctl("enable", node_program.BOOT_UNIT)
        for job in node_program.JOBS:
            verb = "enable" if job in jobs else "disable"
            systemctl(verb, "--now", node_program.unit(job, "timer"))
    return set(running) != set(jobs)


def stop(dry: bool) -> bool:
    """Stop the units, and return whether any exist. A stopped backup runs its `after` hooks."""
    units = [
        *(node_program.unit(job, "timer") for job in node_program.JOBS),
        node_program.BOOT_UNIT,
    ]
    there = [unit for unit in units if os.path.exists(f"/etc/systemd/system/{unit}")]
    if there and not dry:
        systemctl("disable", "--now", *there)
        systemctl("stop", node_program.unit("*", "service"))
    return bool(there)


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


def back_up_stack(stack: str, dry: bool) -> dict[str, Any]:
    if not dry:
        progress.event(f"backing up {stack}")
        with job_progress.following(is_child=True):
            node_program.program("stack", stack)
    return {"changed": True}


def back_up_before(stack: str, release: int, part: str) -> dict[str, Any]:
    progress.status(f"backing up the {part} of {stack}")
    output = node_program.program("before", stack, str(release), part)
    saved = json.loads(output.splitlines()[-1])
    return {"changed": bool(saved), "saved": saved}


def loss() -> str:
    return node_loss.cost(node_program.site(), node_program.status("backup").get("hours", 0))


def prove(dry: bool) -> dict[str, Any]:
    """Run a backup and a drill, unless the last of each has succeeded."""
    jobs = ("backup", "drill")
    if all(
        one.get("succeeded") and not one.get("errors") for one in map(node_program.status, jobs)
    ):
        report = ["the last backup and the last drill have succeeded"]
        return {"changed": False, "report": [*report, loss()]}
    if dry:
        return {"changed": True, "report": ["a backup and a drill would run"]}
    report = [line for job in jobs for line in run_job(job, dry)]
    return {"changed": True, "report": [*report, loss()]}


def preflight(patterns: dict[str, list[str]], dry: bool) -> list[dict[str, str]] | None:
    if dry:  # the program may not be installed yet
        return node_program.left_out(patterns) or []
    if not node_program.CONFIG.exists():
        return []
    commands.run([node_program.PROGRAM, "remember"])  # if this fails, the next call says so too
    return node_program.left_out()


def claim(take_over: bool, dry: bool) -> tuple[bool, list[dict[str, str]]]:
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


def run(module: AnsibleModule) -> dict[str, Any]:
    params, dry = module.params, module.check_mode
    if params["command"] == "install":
        return {"changed": install(params["config"], params["create"], dry)}
    if params["command"] == "schedule":
        return {"changed": schedule(params["jobs"], dry)}
    if params["command"] == "stop":
        return {"changed": stop(dry)}
    if params["command"] == "stack":
        return back_up_stack(params["stack"], dry)
    if params["command"] == "before" and not dry:
        return back_up_before(params["stack"], params["release"], params["part"])
    if params["command"] == "prove":
        return prove(dry)
    if params["command"] == "preflight":
        patterns = {key: params[key] for key in ("include", "exclude")}
        changed, barred = claim(params["take_over"], dry)
        gaps = preflight(patterns, dry)
        return {"changed": changed, "gaps": [*barred, *(gaps or ())] if barred else gaps}
    report = [line for job in params["jobs"] for line in run_job(job, dry)]
    return {"changed": bool(report) and params["jobs"] != ["drill"], "report": report}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "command": {
                "type": "str",
                "choices": [
                    *("install", "schedule", "stop", "run", "stack", "before", "prove"),
                    "preflight",
                ],
                "required": True,
            },
            "stack": {"type": "str"},
            "release": {"type": "int"},
            "part": {"type": "str", "choices": ["databases", "files"]},
            "config": {"type": "str", "no_log": True},
            "create": {"type": "bool", "default": False},
            "take_over": {"type": "bool", "default": False},
            "jobs": {
                "type": "list",
                "elements": "str",
                "choices": ["backup", "drill", "prune"],
                "default": [],
            },
            "include": {"type": "list", "elements": "str", "default": []},
            "exclude": {"type": "list", "elements": "str", "default": []},
        },
        required_if=[("command", "install", ["config"])],
        supports_check_mode=True,
    )
    try:
        module.exit_json(**run(module))
    except (BackupError, OSError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
