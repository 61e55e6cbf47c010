"""Compare the writes that the stack ledger saw acknowledged with the rows of its database."""

import itertools
import re
from pathlib import Path
from typing import NamedTuple

WRITER = Path(__file__).resolve().parents[2] / "molecule/shared/stacks/ledger/writer.py"
TABLE = "CREATE TABLE IF NOT EXISTS ledger (writer text, number integer)"
ROWS = "SELECT writer || ' ' || number FROM ledger"


class Write(NamedTuple):
    row: str
    time: float


def acknowledged(log: str) -> list[Write]:
    found = re.findall(r"^acknowledged (\w+ \d+) ([\d.]+)$", log, re.MULTILINE)
    return [Write(row, float(time)) for row, time in found]


def lost(writes: list[Write], rows: str) -> set[str]:
    """Return the writes that the output of ROWS lacks. Read the writes first."""
    assert writes, "nothing was written"
    return {write.row for write in writes} - set(rows.splitlines())


def longest_gap(writes: list[Write]) -> float:
    return max(later.time - earlier.time for earlier, later in itertools.pairwise(writes))
