"""The files of an ended container tell why its program could not start."""

import platform
import struct
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.start_faults import (
    HEAD_BYTES,
    File,
    find,
)

SHELL = File(0o755, Path("/bin/sh").read_bytes()[:HEAD_BYTES])
OTHER = 183 if platform.machine() == "x86_64" else 62
FOREIGN = SHELL.head[:18] + struct.pack("<H", OTHER) + SHELL.head[20:]
CRLF, GOOD = b"#!/bin/sh\r\nrun\r\n", b"#!/bin/sh\nrun\n"
# The command, its exit code, the mode and content of /app/start.sh, and a word of the fault.
CASES = {
    "crlf": (["./start.sh"], 255, 0o755, CRLF, "CRLF"),
    "crlf-behind-an-entrypoint": (["sh", "-c", "cd . && ./start.sh"], 127, 0o755, CRLF, "CRLF"),
    "crlf-read-by-a-shell": (["sh", "start.sh"], 2, 0o644, b"set -e\r\n", "CRLF"),
    "no-exec-bit": (["./start.sh"], 128, 0o644, GOOD, "chmod"),
    "no-exec-bit-in-a-shell": (["sh", "-c", "./start.sh"], 126, 0o644, GOOD, "chmod"),
    "byte-order-mark": (["./start.sh"], 255, 0o755, b"\xef\xbb\xbf" + GOOD, "byte order"),
    "no-shebang": (["/app/start.sh"], 255, 0o755, b"run\n", "#!"),
    "no-interpreter": (["./start.sh"], 255, 0o755, b"#!/bin/bash\n", "/bin/bash"),
    "other-processor": (["./start.sh"], 255, 0o755, FOREIGN, "is built for"),
    "a-plain-crash": (["./start.sh"], 1, 0o755, GOOD, None),
    "a-shell-needs-no-exec-bit": (["sh", "start.sh"], 1, 0o644, GOOD, None),
    "nor-for-a-missing-command": (["sh", "start.sh"], 127, 0o644, GOOD, None),
    "killed": (["./start.sh"], 137, 0o755, CRLF, None),
}


def faults(command, code, files):
    container = {"Path": command[0], "Args": command[1:], "State": {"ExitCode": code}}
    container["Config"] = {"WorkingDir": "/app", "Env": ["PATH=/usr/bin:/bin"]}
    return find(container, files, platform.machine())


@pytest.mark.parametrize(("command", "code", "mode", "content", "word"), CASES.values(), ids=CASES)
def test_a_start_failure_is_explained_with_its_file_and_cause(command, code, mode, content, word):
    files = {"/app/start.sh": File(mode, content), "/bin/sh": SHELL}
    found = faults(command, code, lambda path: SHELL if "/ld-" in path else files.get(path))
    assert [word in fault and fault.startswith("/app/start.sh ") for fault in found] == (
        [True] if word else []
    )


def test_a_program_without_its_loader_names_the_loader():
    (fault,) = faults(["/app/server"], 255, {"/app/server": SHELL}.get)
    assert "needs the loader /lib" in fault


def test_a_python_script_may_have_windows_line_endings():
    script = File(0o644, b"#!/usr/bin/python\r\n")
    assert faults(["python", "./app.py"], 1, {"/app/app.py": script}.get) == []
