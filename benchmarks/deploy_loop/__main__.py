"""Times this checkout against another one: python -m benchmarks.deploy_loop CHECKOUT [-i INVENTORY]

  edit          one changed line, until it is live
  memory        the controller's peak in one more edit
  rollback      to a release with another image, until it is live
  variable      `env set` with the release of that value, until it is live
  status, releases, logs
  first-status  `status` without cached settings
  scale         until the new replica responds

Make the other checkout with `git worktree add /tmp/before d5835c4b`. Start the machines with
`bin/lab -i benchmarks/deploy_loop/inventory up --kernel fast`, or name the inventory of a suite
whose machines are up, such as molecule/release/inventory. A later run reuses the set-up.

Prints each result at once, appends it to artifacts/deploy-loop.jsonl, and ends with a Markdown
table of medians. The commands' output goes to artifacts/deploy-loop.log.
"""

import argparse
import json
import os
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from statistics import median

from benchmarks.deploy_loop import link, project, releases, timeline
from benchmarks.deploy_loop.client import Client
from benchmarks.deploy_loop.releases import Action, Side
from benchmarks.scale import peak_memory
from tests.machines.cluster import ARTIFACTS, PROJECT, cluster

REPORTS = ("status", "releases", "logs")
ROWS: dict[str, Callable[[Side], Action]] = {
    "edit": Side.edit,
    "memory": Side.edit,
    "rollback": Side.rollback,
    "variable": Side.variable,
    "status": lambda _side: Action([["status"]]),
    "releases": lambda _side: Action([["releases"]]),
    "logs": lambda _side: Action([["logs"]]),
    # The cached settings belong to one environment.
    "first-status": lambda _side: Action([["status"]], variables={"RUN": releases.new_text()}),
    "scale": Side.scale,
}
APPLICATIONS, SIDES = ("tiny", "django"), ("new", "old")
RESULTS = ARTIFACTS / "deploy-loop.jsonl"
LATE_SECONDS = 60  # how long after a command's end the new page may appear


@dataclass(frozen=True)
class Sample:
    """`value` has the seconds until the first new response or else until the end, or megabytes."""

    value: float
    end: float
    requests: int = 0
    lost: int = 0


def measure(row: str, side: Side, has_timeline: bool) -> Sample:
    action, site = ROWS[row](side), side.site
    releases.close_connections()
    if not action.is_new:
        started = time.monotonic()
        side.run(action)
        seconds = time.monotonic() - started
        return Sample(seconds, seconds)
    with Client(partial(site.connect, site.domain), site.domain, action.is_new) as client:
        started, peak = time.monotonic(), 0.0
        run = partial(side.run, action, timeline.variables(started) if has_timeline else None)
        if row == "memory":
            peak = peak_memory(run)
        else:
            run()
        end = time.monotonic() - started
        if not client.is_live.wait(LATE_SECONDS):
            raise SystemExit(f"The command has ended, and its page is not served: {releases.LOG}")
    if ROWS[row] is Side.edit:
        side.note_edit()
    live = client.live_at - started
    if has_timeline:
        print(*timeline.lines(site.node, started, live), sep="\n")
    return Sample(peak or live, end, client.requests, client.lost)


def compare(title: str, row: str, sides: Sequence[Side], options: argparse.Namespace) -> str:
    """Run the sides forwards and backwards in turn, and return the table's row."""
    samples: dict[str, list[Sample]] = {side.name: [] for side in sides}
    unit, pairs = ("MB", 1) if row == "memory" else ("s", options.pairs)
    if row in REPORTS:
        for side in sides:
            measure(row, side, False)  # fills the caches
        pairs = options.report_pairs
    for number in range(1, pairs + 1):
        for side in sides if number % 2 else reversed(sides):
            samples[side.name].append(sample := measure(row, side, options.timeline))
            load = os.getloadavg()[0]  # of the controller, which also runs the servers
            place = {"time": time.strftime("%FT%T"), "case": title, "row": row, "side": side.name}
            with RESULTS.open("a", encoding="utf-8") as file:
                print(json.dumps({**place, "load": load, **asdict(sample)}), file=file)
            print(
                f"{title} {row} {number} {side.name}: {sample.value:.2f} {unit}, end "
                f"{sample.end:.2f} s, lost {sample.lost} of {sample.requests}, load {load:.1f}",
                flush=True,
            )
    return f"| {' | '.join([title, row, *summary(*samples.values(), unit=unit)])} |"


def summary(*sides: Sequence[Sample], unit: str) -> list[str]:
    """Return a row's cells. A ratio is the median of the pairs' ratios."""
    pairs = list(zip(*sides, strict=True))
    ratios = [new.value / old.value for new, old in pairs]
    return [
        *(f"{median(sample.value for sample in side):.1f} {unit}" for side in sides),
        f"{median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})",
        f"{median(new.end / old.end for new, old in pairs):.2f}",
        "; ".join(map(losses, sides)),
    ]


def losses(samples: Sequence[Sample]) -> str:
    lost = sum(sample.lost for sample in samples)
    return f"{lost} of {sum(sample.requests for sample in samples)}"


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.deploy_loop",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    count = partial(parser.add_argument, type=int, choices=range(1, 21), metavar="COUNT")
    parser.add_argument("checkout", type=Path, help="the version to compare with")
    parser.add_argument("-i", "--inventory", default=str(project.INVENTORY))
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS))
    parser.add_argument("--applications", nargs="+", choices=APPLICATIONS, default=APPLICATIONS)
    count("--pairs", default=3)
    count("--report-pairs", default=5, help=f"the pairs of {', '.join(REPORTS)}")
    parser.add_argument("--round-trip", type=int, default=40, metavar="MILLISECONDS")
    parser.add_argument("--timeline", action="store_true", help="print each release's timeline")
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    os.environ["CLUSTER_INVENTORY"] = options.inventory
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed command has its bytecode
    ARTIFACTS.mkdir(parents=True, exist_ok=True)
    project.ensure_edge([releases.host_of(one, side) for one in APPLICATIONS for side in SIDES])
    nodes, table = cluster().nodes, []
    try:
        for application in options.applications:
            title = application + (f" on {len(nodes)} nodes" if len(nodes) > 1 else "")
            checkouts = zip(SIDES, (PROJECT, options.checkout.resolve()), strict=True)
            sides = [Side(name, application, checkout) for name, checkout in checkouts]
            for side in sides:
                print(f"{title}: setting up the {side.name} side.", flush=True)
                side.set_up()
            with link.delayed(nodes, options.round_trip):
                for row in (row for row in ROWS if row in options.rows):
                    table.append(compare(title, row, sides, options))
                    print(table[-1], flush=True)
            for side in sides:
                side.scale_back()
    finally:
        releases.close_connections()
        print(
            "\n| Case | Row | New | Old | Ratio (range) | Until the end | Lost: new; old |",
            "|---" * 7 + "|",
            *table,
            sep="\n",
        )


if __name__ == "__main__":
    main()
