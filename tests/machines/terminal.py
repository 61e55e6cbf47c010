"""Run the command monsterstack in a terminal, and answer its questions."""

import os
import pty
import re
import select
import subprocess
import sys
import time
from contextlib import suppress

from tests.machines.cluster import PROJECT


def in_terminal(folder, words, answers, seconds=600):
    """Return the exit code and the output. Each `[y/N]` or `[a/b/N]` gets the next answer."""
    variables = {k: text for k, text in os.environ.items() if not k.startswith("ANSIBLE_")}
    variables |= {"PYTHONPATH": f"{PROJECT}/cli:{PROJECT}/collections", "NO_COLOR": "1"}
    keyboard, terminal = pty.openpty()
    command = ["setsid", "--wait", "--ctty", sys.executable, "-m", "monsterstack", *words]
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), terminal)
    process = subprocess.Popen(command, cwd=folder, env=variables, **streams)
    os.close(terminal)
    output, answered, deadline = b"", 0, time.monotonic() + seconds
    try:
        with suppress(OSError):  # the terminal closes with the command
            while process.poll() is None and time.monotonic() < deadline:
                if select.select([keyboard], [], [], 2)[0]:
                    output += os.read(keyboard, 65536)
                # Only after a pause, because Ansible drops what was typed before it reads.
                elif answered < len(re.findall(rb"\[(?:\w/)+N\]", output)):
                    os.write(keyboard, f"{answers[answered]}\r".encode())
                    answered += 1
        return process.wait(30), output.decode(errors="replace")
    finally:
        os.close(keyboard)  # this hangs up a command that still runs
