"""Run the stacks' `before` and `after` commands."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Iterator, Sequence
from typing import Any

from . import progress
from .engine import SERVICE, docker
from .system import CONFIG, STATE, BackupError, Json, load, write
from .volumes import plain_name

PENDING = STATE / "pending.json"


def container_of(hook: Json) -> str | None:
    """A running container of the hook's service that mounts its volume."""
    for one in docker("GET", "/containers/json"):
        names = {plain_name(mount.get("Name", "")) for mount in one.get("Mounts") or ()}
        ours = (one.get("Labels") or {}).get(SERVICE) == hook["service"]
        if ours and plain_name(hook["name"]) in names:
            return str(one["Id"])
    return None


def prepare(container: str, command: Sequence[Any]) -> str:
    """The ID of a command that is ready to run in a container."""
    body = {"Cmd": [str(word) for word in command], "AttachStdout": True, "AttachStderr": True}
    made = docker("POST", f"/containers/{container}/exec", body)
    if not made:
        raise BackupError("its container has just exited.")
    return str(made["Id"])


def execute(prepared: str, what: str, seconds: float) -> None:
    """Runs a prepared command, which must exit with 0."""
    progress.step(f"running {what}")
    output = docker("POST", f"/exec/{prepared}/start", {"Detach": False}, seconds) or b""
    code = (docker("GET", f"/exec/{prepared}/json") or {}).get("ExitCode")
    if code != 0:
        text = "".join(c if c.isprintable() else " " for c in output.decode(errors="replace"))
        raise BackupError(f"{what} exited with {code}: {' '.join(text.split())}")


def finish(config: Json) -> None:
    """Runs the `after` commands that are due. One whose service is down stays due."""
    pending, errors = load(PENDING), []
    for key, hook in list(pending.items()):
        # A `before` command outlives a killed backup, and must not undo `after`.
        end = time.monotonic() + config["hook_timeout"]
        while (docker("GET", f"/exec/{hook['exec']}/json") or {}).get("Running"):
            if time.monotonic() > end:
                break
            time.sleep(0.5)
        if not (container := container_of(hook)):
            continue
        try:
            what = f"the `after` command in {hook['service']}"
            execute(prepare(container, hook["after"]), what, config["hook_timeout"])
        except BackupError as error:
            errors.append(str(error))
        del pending[key]
        if pending:
            write(PENDING, json.dumps(pending))
        else:
            PENDING.unlink()
    if errors:
        raise BackupError(" ".join(errors))


@contextlib.contextmanager
def hooked(hooks: Sequence[Json], config: Json) -> Iterator[None]:
    """Between the `before` and `after` commands of those services that run here."""
    try:
        for hook in hooks:
            if not (container := container_of(hook)):
                continue
            before = prepare(container, hook["before"]) if hook.get("before") else "none"
            if hook.get("after"):
                due = {f"{hook['service']} {hook['name']}": {**hook, "exec": before}}
                write(PENDING, json.dumps({**load(PENDING), **due}))
            if hook.get("before"):
                what = f"the `before` command in {hook['service']}"
                execute(before, what, config["hook_timeout"])
        yield
    finally:
        finish(config)


def stack_settings() -> list[Json]:
    """The entries under `backup` of all stacks' definitions."""
    files = sorted(CONFIG.parent.glob("stacks/*.json"))
    return [entry for file in files for entry in json.loads(file.read_text("utf-8"))]
