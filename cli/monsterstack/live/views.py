"""What `ps` and `top` share: asking every node, and printing once or repeatedly."""

import json
import os
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from .ssh import Host, NodeError, Session
from .terminal import exit_on_closed_pipe, note, printable, show

WATCH_SECONDS = 2
CLEAR_SCREEN = "\x1b[H\x1b[J"


@dataclass(frozen=True)
class View:
    """One state, for --json and as a table."""

    document: dict[str, Any]
    lines: list[str]


class Poll[T]:
    """Reads from all nodes at once, and keeps the sessions for the next round."""

    def __init__(self, hosts: Sequence[Host], read: Callable[[Session], T]) -> None:
        self._hosts, self._read = hosts, read
        self._sessions: dict[str, Session] = {}
        self._threads: dict[str, threading.Thread] = {}
        self._results: dict[str, T | None] = {host.name: None for host in hosts}
        self._failures: dict[str, NodeError] = {}

    def results(self) -> dict[str, T | None]:
        """Return each node's result, or None. A node that failed before delays no round."""
        for host in self._hosts:
            if host.name not in self._threads or not self._threads[host.name].is_alive():
                thread = threading.Thread(target=self._ask, args=[host], daemon=True)
                self._threads[host.name] = thread
                thread.start()
        for name, thread in self._threads.items():
            if name not in self._failures:
                thread.join()
        if all(result is None for result in self._results.values()):
            raise NodeError("No node responds.")
        return dict(self._results)

    def _ask(self, host: Host) -> None:
        name = host.name
        try:
            self._sessions[name] = self._sessions.get(name) or Session(host)
            self._results[name] = self._read(self._sessions[name])
            self._failures.pop(name, None)
        except NodeError as problem:
            if name not in self._failures:
                note(problem)
            self._results[name], self._failures[name] = None, problem
            if session := self._sessions.pop(name, None):
                session.close()


def display(read: Callable[[], View], as_json: bool, watch: bool) -> None:
    if watch:
        exit_on_closed_pipe()
    while True:
        view = read()
        if as_json:
            show(json.dumps(view.document))
        else:
            clear = CLEAR_SCREEN if watch and os.isatty(1) else ""
            show(clear + "\n".join(map(printable, view.lines)))
        if not watch:
            return
        time.sleep(WATCH_SECONDS)
