# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run programs from a module without losing their output."""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Sequence

NOT_STARTED = 127  # a shell's exit code for a missing command


def run(
    command: Sequence[str], text: str | None = None, folder: str | None = None
) -> tuple[int, str, str]:
    """Run a program in `folder` with `text` on stdin; return (exit code, stdout, stderr).

    A program that cannot be started has the code 127 and the reason as its stderr.

    Ansible's `run_command` reads output, then checks whether the process has ended, and does not
    read again (ansible-core 2.21, module_utils/basic.py). If a program takes over a second, output
    between those steps is lost, with exit code 0.
    """
    try:
        # subprocess is allowed here, because run_command can lose output.
        done = subprocess.run(  # pylint: disable=ansible-bad-function
            command,
            input=text or "",
            cwd=folder,
            capture_output=True,
            check=False,
            encoding="utf-8",
            errors="replace",
        )
    except OSError as error:
        return NOT_STARTED, "", str(error)
    return done.returncode, done.stdout, done.stderr


def container_of(service: str, must_be_healthy: bool = False) -> str:
    """Return the ID of a service's container on this node, or an empty text."""
    filters = [f"--filter=label=com.docker.swarm.service.name={service}"]
    filters += ["--filter=health=healthy"] if must_be_healthy else []
    return run(["timeout", "30", "docker", "ps", "--quiet", *filters])[1].partition("\n")[0]


def follow(
    command: Sequence[str],
    read: Callable[[str], None],
    folder: str | None = None,
    started: Callable[[subprocess.Popen[str]], None] = lambda _: None,
) -> tuple[int, str]:
    """Run a program, pass each stderr line to `read` at once, and return (exit code, stderr)."""
    lines: list[str] = []
    try:
        with subprocess.Popen(  # pylint: disable=ansible-bad-function
            command,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            encoding="utf-8",
            errors="replace",
        ) as process:
            started(process)
            for line in process.stderr or ():
                lines.append(line)
                read(line.rstrip())
    except OSError as error:
        return NOT_STARTED, str(error)
    return process.returncode, "".join(lines)
