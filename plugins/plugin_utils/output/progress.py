# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Live progress on the controller: events, each host's status, and the requests lost so far.

Each task is a process of its own. The heartbeat runs in the main process, and reads what the tasks
write into the run's temporary folder. module_utils/engine/progress.py is the module's side.
"""

import contextvars
import copy
import json
import secrets
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ...module_utils.engine import progress as wire
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.detail import Detail
from . import live_site, printing

# A callback imports this file when the run begins, and the tasks' processes inherit the value.
STARTED = time.monotonic()
DELAY_SECONDS = 1.0  # a module that ends sooner costs no second command
# Short work needs no progress. This is less than wire.LAST_SECONDS, and than a heartbeat's silence.
PAUSE_SECONDS = 8.0
STOP_SECONDS = 3.0
# Runs without become. It ends by itself, so an interrupted run leaves nothing on the host.
READ = "mkfifo -m 600 {0} && {{ timeout 10 cat {0}; code=$?; unlink {0}; exit $code; }}"
TIMED_OUT = 124
# Opening a pipe for reading and writing never blocks, and ends its reader.
WAKE = "test -p {0} && true <>{0} && unlink {0}"


def stamped(text: str) -> str:
    """Prefix a text with the minutes and seconds since the run began."""
    minutes, seconds = divmod(int(time.monotonic() - STARTED), 60)
    return f"{minutes:2}:{seconds:02}  {text}"


def event(display: Any, text: str) -> None:
    """Print one line, with the probe's counts if a probe runs."""
    line = stamped(f"{text}{_losses()}")
    printing.say(display, Detail(line) if isinstance(text, Detail) else line, quoted=True)


def set_status(host: str, text: str) -> None:
    """Set what the heartbeat prints about the host's current task."""
    with suppress(OSError):
        if text:
            _status_file(host).write_text(text, "utf-8")
        else:
            _status_file(host).unlink()


def status(host: str) -> str:
    """Return the host's last status, or an empty text."""
    try:
        return _status_file(host).read_text("utf-8", "replace")
    except OSError:
        return ""


def _status_file(host: str) -> Path:
    return printing.run_file(f"status-{quote(host, safe='')}")


def count_requests(samples: Path | None) -> None:
    """Name the samples file of the probe that runs now; None when it has ended."""
    link = printing.run_file("samples")
    with suppress(OSError):
        link.unlink(missing_ok=True)
        if samples:
            link.symlink_to(samples.absolute())


def _losses() -> str:
    try:
        samples = printing.run_file("samples").read_bytes()
    except OSError:
        return ""
    whole = samples[: samples.rfind(b"\n") + 1]
    requests = whole.count(b"\n") - 1  # the first line is the head
    lost = requests - whole.count(b'"kind": "ok"')
    return f"; {lost} of {requests} requests lost" if requests > 0 else ""


class Follower:
    """Receives a module's messages in a thread. `run` executes a shell command on the host."""

    def __init__(
        self,
        run: Callable[[str], tuple[int, bytes]],
        receive: Callable[[str, str], None],
        is_paused: bool = False,
    ) -> None:
        self._delay = PAUSE_SECONDS if is_paused else DELAY_SECONDS
        self.pipe = f"/tmp/monsterstack-progress-{secrets.token_hex(16)}"
        self._run, self._receive = run, receive
        self._stopped = threading.Event()
        self._abandoned = False
        self._reader = _thread(self._read)

    def stop(self) -> None:
        """Return when the last message is received, or after STOP_SECONDS."""
        self._stopped.set()
        self._reader.join(0.2)
        if self._reader.is_alive():
            deadline = time.monotonic() + STOP_SECONDS
            waker = _thread(self._wake)
            self._reader.join(STOP_SECONDS)
            waker.join(max(0.0, deadline - time.monotonic()))
        self._abandoned = True

    def _read(self) -> None:
        while not self._stopped.wait(self._delay):
            self._delay = 0.0
            code, output = self._run(READ.format(self.pipe))
            for line in output.splitlines():
                with suppress(ValueError, TypeError):  # a login script may print too
                    kind, text = json.loads(line)
                    if kind == wire.END or self._abandoned:
                        return
                    if kind == wire.PAUSE:
                        self._delay = PAUSE_SECONDS
                    self._receive(kind, text)
            if code not in (0, TIMED_OUT):
                return

    def _wake(self) -> None:
        # The reader may not have created its pipe yet.
        while self._reader.is_alive() and not self._abandoned:
            self._run(WAKE.format(self.pipe))
            self._reader.join(0.3)


def _thread(work: Callable[[], None]) -> threading.Thread:
    """Start a thread whose failure only ends the progress messages."""

    def guarded() -> None:
        with suppress(Exception):
            work()

    thread = threading.Thread(target=contextvars.copy_context().run, args=[guarded], daemon=True)
    thread.start()
    return thread


def node_names(task_vars: Mapping[str, Any]) -> dict[str, str]:
    """Return the environment for `wire.shown_name`; it is empty if no node has a second name."""
    groups, pairs = task_vars.get("groups") or {}, []
    for name in [*groups.get("managers", ()), *groups.get("workers", ())]:
        hostname = (task_vars["hostvars"][name].get(HOST_INFO) or {}).get("hostname")
        if hostname and hostname != name:
            pairs.append(f"{hostname}={name}")
    return {wire.NAMES_VARIABLE: ",".join(pairs)} if pairs else {}


def show(
    display: Any,
    host: str,
    kind: str,
    text: str,
    prefix: str = "",
    mask: Callable[[str, bool], str] = lambda line, _truncated: line,
) -> None:
    """Print a module's message, or keep it as the host's status."""
    if kind == wire.EVENT:
        event(display, f"{prefix}{text}")
    elif kind == wire.DETAIL:
        event(display, Detail(f"{prefix}{text}"))
    elif kind == wire.LOG:
        printed = printing.say(display, mask(text, len(text) >= wire.MOST_CHARACTERS), quoted=True)
        printing.keep_lines(printing.LOGS, printed["lines"])
    elif kind == wire.STATUS:
        set_status(host, text)


@contextmanager
def following(
    action: ActionBase,
    task_vars: Mapping[str, Any] | None,
    prefix: str = "",
    mask: Callable[[str, bool], str] = lambda line, _truncated: line,
    is_paused: bool = False,
) -> Iterator[None]:
    """Print the events of the one module that runs inside. Do not fork inside.

    `mask` removes secrets from a log line, and is told whether that line was truncated.
    `is_paused` suits a module that sends only its status.
    """
    task, host = action._task, str((task_vars or {}).get("inventory_hostname"))
    if task.no_log or task.check_mode or task.async_val:
        yield
        return

    def run(command: str) -> tuple[int, bytes]:
        # A connection keeps the state of its current command, and the module's is still running.
        connection = copy.copy(action._connection)
        # The login shell may be any shell.
        code, output, _errors = connection.exec_command(f"/bin/sh -c '{command}'", sudoable=False)
        return code, output

    def receive(kind: str, text: str) -> None:
        if kind != wire.LIVE:
            show(action._display, host, kind, text, prefix, mask)
        elif printing.Output.brief:  # otherwise each service has a line of its own
            arguments = task.args.get("arguments", task.args)
            watches = boolean(arguments.get("watch", True), strict=False)
            event(action._display, live_site.line(text, task_vars or {}, watches))

    def execute_module(*args: Any, **options: Any) -> dict[str, Any]:
        result: dict[str, Any] = type(action)._execute_module(action, *args, **options)
        unsent.extend(result.pop(wire.UNSENT, ()))
        return result

    unsent: list[list[str]] = []
    vars(action)["_execute_module"] = execute_module
    follower, environment = Follower(run, receive, is_paused), task.environment
    added = {wire.VARIABLE: follower.pipe, **node_names(task_vars or {})}
    task.environment = [*(environment or []), added]
    try:
        yield
    finally:
        task.environment = environment
        del vars(action)["_execute_module"]
        follower.stop()
        for kind, text in unsent:
            receive(kind, text)
        set_status(host, "")
