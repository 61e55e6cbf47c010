"""Run a command in a terminal, and write its output as an asciicast: recording.py FILE CMD..."""

import contextlib
import json
import os
import re
import shlex
import subprocess
import sys
import termios
import time
from collections.abc import Iterator
from pathlib import Path

ROWS, COLUMNS = 28, 120
COLOUR_SETTINGS = ("NO_COLOR", "ANSIBLE_NOCOLOR", "ANSIBLE_FORCE_COLOR")


def without_local_paths(line: str) -> str:
    """Return the line with paths relative to the working directory or the home folder."""
    for folder, short in ((Path.cwd(), "."), (Path.home(), "~")):
        line = re.sub(rf"{re.escape(str(folder))}(?![\w-])", short, line)
    return line


def terminal_lines(command: list[str]) -> Iterator[str]:
    """Yield the lines that the command prints in a terminal. Exit if the command fails."""
    screen, device = os.openpty()
    termios.tcsetwinsize(device, (ROWS, COLUMNS))
    variables = {name: value for name, value in os.environ.items() if name not in COLOUR_SETTINGS}
    variables["TERM"] = "xterm-256color"
    process = subprocess.Popen(command, stdin=device, stdout=device, stderr=device, env=variables)
    os.close(device)
    # Linux reports the end of a terminal's output as an error.
    with open(screen, "rb") as output, contextlib.suppress(OSError):
        yield from (line.decode(errors="replace") for line in output)
    if code := process.wait():
        sys.exit(f"{shlex.join(command)} ended with {code}, so nothing was recorded.")


def main() -> None:
    file, *command = sys.argv[1:]
    start = time.monotonic()
    events = [(0.0, "o", f"$ \x1b[1m{shlex.join(command)}\x1b[0m\r\n")]
    for line in terminal_lines(command):
        print(line, end="", flush=True)
        events.append((round(time.monotonic() - start, 2), "o", without_local_paths(line)))
    header = {"version": 2, "width": COLUMNS, "height": ROWS}
    Path(file).write_text("".join(f"{json.dumps(row)}\n" for row in [header, *events]), "utf-8")


if __name__ == "__main__":
    main()
