"""`logs -f`: merge the logs that each node sends, and resume after a lost connection."""

import contextlib
import os
import queue
import time
from collections import Counter, defaultdict, deque
from collections.abc import Iterable, Iterator

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import logs
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import epoch

from .cluster import Cluster
from .ssh import Host, NodeError, Session
from .terminal import exit_on_closed_pipe, note, printable, show, spawn

COLOURS = ("cyan", "yellow", "green", "magenta", "blue", "bright_cyan", "bright_magenta")
RETRY_SECONDS = 2
# After the first node's past lines, those of the others are awaited this long, to sort them.
HISTORY_SECONDS = 5


class Cursor:
    """The position in one container's log.

    The engine resumes at a time, inclusively. Several lines may have that time, and the times of
    stdout and stderr are not quite in order, so the last lines are remembered too.
    """

    def __init__(self) -> None:
        self._newest = ""
        self._recent: deque[int] = deque(maxlen=1000)
        self._repeats: Counter[int] = Counter()

    def resume(self) -> str:
        """Return the engine's `since`, and expect the last lines again."""
        self._repeats = Counter(self._recent)
        whole, _point, fraction = self._newest.removesuffix("Z").partition(".")
        return f"{epoch(f'{whole}Z'):.0f}.{fraction:0<9}"

    def advance(self, line: logs.Line) -> bool:
        """Record a line, and return whether it is new."""
        key = hash((line["when"], line["text"]))
        if self._repeats[key]:
            self._repeats[key] -= 1
            return False
        self._recent.append(key)
        self._newest = max(self._newest, line["when"])
        return True


class NodeLog:
    """The lines of one node, each only once."""

    def __init__(self, stack: str, host: Host, selection: logs.Selection) -> None:
        self._host, self._count = host, selection.count
        self._cursors: defaultdict[str, Cursor] = defaultdict(Cursor)
        self.reader = logs.Reader(stack, host.name, selection, note)

    def run(
        self, histories: queue.Queue[list[logs.Line] | None], live: queue.Queue[logs.Line]
    ) -> None:
        """Put the first attempt's past lines, or None, in `histories`, and the rest in `live`."""
        is_lost = False
        while True:
            try:
                with contextlib.closing(Session(self._host)) as session:
                    if is_lost:
                        session.get("/version")
                        past = [] if self.reader.start else self._history(session)
                        note(f"{self._host.name} responds again.")
                        is_lost = False
                        for line in past:
                            live.put(line)
                    else:
                        histories.put(self._history(session))
                    for line in self._follow(session):
                        live.put(line)
            except NodeError as problem:
                if not is_lost:
                    note(problem)
                    if not self.reader.start:
                        histories.put(None)
                is_lost = True
            time.sleep(RETRY_SECONDS)

    def _history(self, session: Session) -> list[logs.Line]:
        self._cursors.clear()
        return logs.newest(self._new(self.reader.history(session)), self._count)

    def _follow(self, session: Session) -> Iterator[logs.Line]:
        cursors = {container: cursor.resume() for container, cursor in self._cursors.items()}
        return self._new(self.reader.follow(session, cursors))

    def _new(self, lines: Iterable[tuple[str, logs.Line]]) -> Iterator[logs.Line]:
        for container, line in lines:
            if self._cursors[container].advance(line):
                yield line


class Printer:
    """Prints lines with a colour for each task."""

    def __init__(self) -> None:
        self._is_coloured = os.isatty(1) and not os.environ.get("NO_COLOR")
        self._colours: dict[str, str] = {}
        self._width = 0

    def print(self, lines: list[logs.Line]) -> None:
        self._width = max([self._width, *(len(line["task"]) for line in lines)])
        for line in lines:
            prefix = printable(logs.prefix(line, self._width))
            if self._is_coloured:
                unused = COLOURS[len(self._colours) % len(COLOURS)]
                prefix = click.style(prefix, fg=self._colours.setdefault(line["task"], unused))
            show(f"{prefix} {line['text']}")


def follow(cluster: Cluster, selection: logs.Selection) -> None:
    exit_on_closed_pipe()
    histories: queue.Queue[list[logs.Line] | None] = queue.Queue()
    live: queue.Queue[logs.Line] = queue.Queue(1000)  # a slow reader slows the nodes' sending
    nodes = [NodeLog(cluster.stack, host, selection) for host in cluster.hosts()]
    for node in nodes:
        spawn(node.run, histories, live)
    printer = Printer()
    printer.print(logs.newest(_await_histories(histories, len(nodes)), selection.count))
    if not any(node.reader.tasks for node in nodes):
        cluster.check_names(selection.service)
        note("Waiting for a task to start.")
    while True:
        lines = []
        with contextlib.suppress(queue.Empty):
            lines.append(live.get(timeout=0.5))
        while not histories.empty():  # those of a slow node
            printer.print(histories.get() or [])
        printer.print(lines)


def _await_histories(histories: queue.Queue[list[logs.Line] | None], count: int) -> list[logs.Line]:
    received: list[list[logs.Line]] = []
    with contextlib.suppress(queue.Empty):
        for _node in range(count):
            if (past := histories.get(timeout=HISTORY_SECONDS if received else None)) is not None:
                received.append(past)
    if not received:
        raise NodeError("No node responds.")
    return [line for past in received for line in past]
