# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Progress messages from a running module to the controller.

The action plugin (plugin_utils/output/progress.py) creates a named pipe on the host and waits on
it. A thread of the module writes the messages there and removes the pipe, and the action creates
the next one. A module may return its last messages in its result instead. Without such an action,
messages are dropped. They must not contain secrets.
"""

from __future__ import annotations

import atexit
import json
import os
import stat
import threading
import time
from contextlib import suppress
from functools import cache
from pathlib import Path

from ..model.detail import Detail

VARIABLE = "MONSTERSTACK_PROGRESS"  # in the module's environment: the pipe's path
# In the module's environment: HOST_NAME=INVENTORY_NAME pairs, separated by commas.
NAMES_VARIABLE = "MONSTERSTACK_NODE_NAMES"
EVENT, LOG, STATUS, END = "event", "log", "status", "end"
DETAIL, LIVE = "detail", "live"  # a routine event; the name of a stack whose site is live
PAUSE = "pause"  # the reader stays away for a while
UNSENT = "unsent_progress"  # the key of a module's result
# Each batch costs the host an SSH session, so a status alone is sent less often.
EVENT_SECONDS, STATUS_SECONDS = 0.5, 4.0
# A finished module waits FIRST_SECONDS for a reader if none has come yet, else LAST_SECONDS.
FIRST_SECONDS, LAST_SECONDS = 3.0, 10.0
# A batch fits into the pipe's buffer, so writing never blocks.
MOST_EVENTS, MOST_CHARACTERS = 20, 400


def event(text: str, kind: str = EVENT) -> None:
    """Print a line on the controller now. The kind LOG marks a line of an application's log."""
    if path := os.environ.get(VARIABLE):
        _sender(path).events.append((DETAIL if isinstance(text, Detail) else kind, text))


def status(text: str) -> None:
    """Set what the controller prints while no event comes."""
    if path := os.environ.get(VARIABLE):
        _sender(path).status = text


def pause() -> None:
    """Hold the next messages back for some seconds, so that short work costs no further batch."""
    event("", PAUSE)


def unsent() -> dict[str, list[tuple[str, str]]]:
    """Return the unsent events for the module's result, so that its end waits for no reader."""
    path = os.environ.get(VARIABLE)
    events = _sender(path).take() if path else []
    return {UNSENT: events} if events else {}


def shown_name(hostname: str) -> str:
    """Return a node's name for messages: the inventory's, if the controller has passed it."""
    pairs = (pair.partition("=") for pair in os.environ.get(NAMES_VARIABLE, "").split(","))
    return next((name for own, _equals, name in pairs if own == hostname), hostname)


class Sender:
    """Keeps messages until a reader takes them."""

    def __init__(self, path: str) -> None:
        self.events: list[tuple[str, str]] = []  # each is a kind and a text
        self.status = ""
        self._path = path
        self._sent_status, self._sent_at = "", 0.0
        self._ended = threading.Event()
        self._thread = threading.Thread(target=self._send_periodically, daemon=True)
        with suppress(RuntimeError):  # no thread is left: the events are sent at the end
            self._thread.start()

    def take(self) -> list[tuple[str, str]]:
        """Stop sending, and hand over the remaining events."""
        self._ended.set()
        if self._thread.is_alive():
            self._thread.join()
        events, self.events = self.events, []
        return [(kind, text[:MOST_CHARACTERS]) for kind, text in events]

    def close(self) -> None:
        """Send the remaining events, and tell the reader that no more follow."""
        self.events = self.take()
        deadline = time.monotonic() + (LAST_SECONDS if self._sent_at else FIRST_SECONDS)
        self._send(last=True)
        while self.events and time.monotonic() < deadline:
            time.sleep(0.02)
            self._send(last=True)

    def _send_periodically(self) -> None:
        while not self._ended.wait(EVENT_SECONDS):
            due = time.monotonic() - self._sent_at >= STATUS_SECONDS
            if self.events or (due and self.status != self._sent_status):
                self._send()

    def _send(self, last: bool = False) -> None:
        events, current = self.events[:MOST_EVENTS], self.status
        batch = [*events, (STATUS, current)]
        if last and len(events) == len(self.events):
            batch.append((END, ""))
        lines = (json.dumps([kind, text[:MOST_CHARACTERS]]) + "\n" for kind, text in batch)
        with suppress(OSError):  # nobody reads at this moment
            _write(self._path, "".join(lines).encode())
            del self.events[: len(events)]
            self._sent_status, self._sent_at = current, time.monotonic()


@cache
def _sender(path: str) -> Sender:
    sender = Sender(path)
    atexit.register(sender.close)
    return sender


def _write(path: str, data: bytes) -> None:
    """Write only to the login user's pipe with a reader, as /tmp is public. Raises OSError."""
    pipe = os.open(path, os.O_WRONLY | os.O_NONBLOCK | os.O_NOFOLLOW)
    try:
        found = os.fstat(pipe)
        if not stat.S_ISFIFO(found.st_mode) or str(found.st_uid) not in _own_users():
            raise PermissionError(path)
        # The reader ends after this batch, so a second one would be lost.
        os.unlink(path)
        os.write(pipe, data)
    finally:
        os.close(pipe)


def _own_users() -> set[str]:
    users = {str(os.getuid()), os.environ.get("SUDO_UID", "")}
    with suppress(OSError):  # for su and doas
        users.add(Path("/proc/self/loginuid").read_text("ascii"))
    return users
