"""Times releases until they are live: python -m benchmarks.deploy_loop [INVENTORY] [--rows ...]

  edit        one changed line
  rollback    the release before, which has another image
  variable    one value, changed with `monsterstack env set`
  no-op       a deploy without a change, until it ends
  memory      the controller's peak in an edit and in a no-op deploy
  migration   an edit with three services from one build, and an empty job
Only on request:
  slow-link   an edit over a link with a round trip of 100 ms
  upload      the bytes that the server receives for one changed line in a context of 50 MB

Each release alternates with stand_in.yml, a bare playbook that is as fast as Kamal. That one
releases an edit of one service in every row.

Needs `bin/lab -i benchmarks/deploy_loop/inventory up --kernel fast` and an idle controller. A later
run reuses the set-up. Prints each result at once, appends it to artifacts/deploy-loop.jsonl, and
ends with a Markdown table of medians. The releases' output goes to artifacts/deploy-loop.log.
"""

import argparse
import json
import os
import shutil
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from benchmarks.deploy_loop import project, releases, timeline
from benchmarks.deploy_loop.client import Client
from benchmarks.deploy_loop.releases import Ours, Release, StandIn
from benchmarks.scale import peak_memory
from tests.machines.cluster import ARTIFACTS, PROJECT, Node

ROWS = ("edit", "rollback", "variable", "no-op", "memory", "slow-link", "upload", "migration")
USUAL_ROWS = tuple(row for row in ROWS if row not in ("slow-link", "upload"))
APPLICATIONS, WAYS, STAND_IN = ("tiny", "django"), ("command", "playbook"), "stand-in"
RESULTS = ARTIFACTS / "deploy-loop.jsonl"
LATE_SECONDS = 60  # how long after a program's end the new page may appear
CARD = "$(ip -o route show default | cut -d' ' -f5)"
FILES, FILE_BYTES = 1000, 50_000


@dataclass(frozen=True)
class Sample:
    """The seconds from a program's start to the first new response and to its end."""

    live: float
    end: float
    requests: int
    lost: int
    load: float  # of the controller, which also runs the server


class Benchmark:
    """Measures the rows of one application, and adds to the `table` and the `notes` below it."""

    def __init__(self, options: argparse.Namespace, site: Any) -> None:  # the helpers have no types
        self._options, self._site = options, site
        self._application = ""
        self.table: list[str] = []
        self.notes: list[str] = []

    def run(self, application: str) -> None:
        self._application = application
        rows = [row for row in ROWS if row in self._options.rows]
        stand_in = StandIn(self._site, application)
        ours = Ours(self._site, application, self._options.checkout.resolve())
        print(f"{application}: filling the caches.", flush=True)
        self._time(stand_in.edit())
        if rows != ["migration"]:
            self._time(ours.edit("command"))
        for row in rows:
            self._run_row(row, ours, stand_in)

    def _run_row(self, row: str, ours: Ours, stand_in: StandIn) -> None:
        single = {"no-op": self._no_op, "memory": self._memory, "upload": self._upload}
        if row in single:
            note = f"{self._application}, {row}: {single[row](ours)}"
            print(note, flush=True)
            self._save(row=row, note=note)
            self.notes.append(note)
            return
        if row == "migration":
            ours.add_migration()
        if row == "migration" or (row == "rollback" and not ours.can_roll_back()):
            self._time(ours.edit("command"))
        change = {"rollback": ours.rollback, "variable": ours.variable}.get(row, ours.edit)
        sides = [(way, partial(change, way)) for way in self._options.ways]
        with slow_link(self._site.node) if row == "slow-link" else nullcontext():
            samples = self._alternate(row, [sides[0], (STAND_IN, stand_in.edit), *sides[1:]])
        for way in self._options.ways:
            cells = [self._application, row, way, *summary(samples[way], samples[STAND_IN])]
            self.table.append(f"| {' | '.join(cells)} |")
            print(self.table[-1], flush=True)

    def _alternate(
        self, row: str, sides: Sequence[tuple[str, Callable[[], Release]]]
    ) -> dict[str, list[Sample]]:
        """Run the sides forwards and backwards in turn. The stand-in is beside each of ours."""
        samples: dict[str, list[Sample]] = {side: [] for side, _prepare in sides}
        for number in range(1, self._options.pairs + 1):
            for side, prepare in sides if number % 2 else reversed(sides):
                sample = self._time(prepare(), self._options.timeline)
                samples[side].append(sample)
                self._save(row=row, pair=number, side=side, **asdict(sample))
                print(
                    f"{self._application} {row} {number} {side:8}  live {sample.live:5.2f} s, end "
                    f"{sample.end:5.2f} s, lost {sample.lost} of {sample.requests}, "
                    f"load {sample.load:.1f}",
                    flush=True,
                )
        return samples

    def _time(self, release: Release, has_timeline: bool = False) -> Sample:
        connect = partial(self._site.connect, release.host)
        with Client(connect, release.host, release.wanted) as client:
            started = time.monotonic()
            output = release.run(timeline.variables(started) if has_timeline else None)
            end = time.monotonic() - started
            if not client.is_live.wait(LATE_SECONDS):
                raise SystemExit(f"The release has ended, and its page is not served:\n{output}")
            release.finish()
        live = client.live_at - started
        if has_timeline:
            print(output, *timeline.lines(self._site.node, started, live), sep="\n")
        return Sample(live, end, client.requests, client.lost, os.getloadavg()[0])

    def _no_op(self, ours: Ours) -> str:
        tasks, figures = self._site.tasks(), []
        for way in self._options.ways:
            times = [seconds(ours.no_op(way).run) for _ in range(self._options.pairs)]
            figures.append(f"{median(times):.1f} s by the {way}")
        if self._site.tasks() != tasks:
            raise SystemExit("A deploy without a change has replaced a task.")
        return ", ".join(figures)

    def _memory(self, ours: Ours) -> str:
        edit = ours.edit("command")
        in_edit = peak_memory(edit.run)
        edit.finish()
        in_no_op = peak_memory(ours.no_op("command").run)
        return f"{in_edit:.0f} MB in an edit, {in_no_op:.0f} MB in a no-op deploy"

    def _upload(self, ours: Ours) -> str:
        """Count all bytes on the server's network card, which include Ansible's modules."""
        (assets := self._site.folder / "assets").mkdir()
        for number in range(FILES):
            (assets / str(number)).write_bytes(os.urandom(FILE_BYTES))
        ours.edit("command").run()
        counter = f"cat /sys/class/net/{CARD}/statistics/rx_bytes"
        before = int(self._site.node.run(counter))
        ours.edit("command").run()
        sent = int(self._site.node.run(counter)) - before
        shutil.rmtree(assets)
        return f"{sent:,} bytes, {sent / (FILES * FILE_BYTES):.2%} of the context"

    def _save(self, **values: object) -> None:
        entry = {"time": time.strftime("%FT%T"), "application": self._application, **values}
        with RESULTS.open("a", encoding="utf-8") as file:
            print(json.dumps(entry), file=file)


def summary(ours: Sequence[Sample], theirs: Sequence[Sample]) -> list[str]:
    """Return a row's cells. Its ratio is the median of the pairs' ratios."""
    ratios = [own.live / other.live for own, other in zip(ours, theirs, strict=True)]
    return [
        *(f"{median(sample.live for sample in side):.1f} s" for side in (ours, theirs)),
        f"{median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})",
        f"{median(sample.end for sample in ours):.1f} s",
        "; ".join(map(losses, (ours, theirs))),
    ]


def losses(samples: Sequence[Sample]) -> str:
    lost = sum(sample.lost for sample in samples)
    return f"{lost} of {sum(sample.requests for sample in samples)}"


def seconds(work: Callable[[], object]) -> float:
    started = time.monotonic()
    work()
    return time.monotonic() - started


@contextmanager
def slow_link(node: Node) -> Iterator[None]:
    node.run(f"tc qdisc add dev {CARD} root netem delay 100ms")
    try:
        yield
    finally:
        node.run(f"tc qdisc del dev {CARD} root")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.deploy_loop",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("inventory", nargs="?", default=str(project.INVENTORY))
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=USUAL_ROWS)
    parser.add_argument("--applications", nargs="+", choices=APPLICATIONS, default=APPLICATIONS)
    parser.add_argument("--ways", nargs="+", choices=WAYS, default=WAYS)
    parser.add_argument("--pairs", type=int, choices=range(1, 21), default=5, metavar="COUNT")
    parser.add_argument("--timeline", action="store_true", help="print each release's timeline")
    parser.add_argument("--apply", action="store_true", help="apply the project again first")
    parser.add_argument("--checkout", type=Path, default=PROJECT, help="the version to measure")
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    os.environ["CLUSTER_INVENTORY"] = options.inventory
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed command has its bytecode
    ARTIFACTS.mkdir(parents=True, exist_ok=True)
    site = project.Project()
    releases.set_up(site, options.apply)
    benchmark = Benchmark(options, site)
    try:
        for application in options.applications:
            benchmark.run(application)
    finally:
        print(
            "\n| Application | Row | By | First new response | Stand-in | Ratio (range) "
            "| The run ends | Lost requests: ours; stand-in |",
            "|---" * 8 + "|",
            *benchmark.table,
            "",
            *benchmark.notes,
            sep="\n",
        )


if __name__ == "__main__":
    main()
