"""Point a benchmark's commands at the machines of a Molecule suite, or at its own."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.machines.cluster import PROJECT, Cluster, cluster


def use_lab(suite: str) -> None:
    """Select the suite's inventory."""
    _select(PROJECT / "molecule" / suite)


@contextmanager
def own_lab(folder: Path) -> Iterator[Cluster]:
    """Start new machines for the folder's inventory, and remove them afterwards."""
    _select(folder)
    lab = [str(PROJECT / "bin/lab"), "-i", str(cluster().inventory)]
    subprocess.run([*lab, "down"], check=True)
    shutil.rmtree(cluster().credentials, ignore_errors=True)
    try:
        subprocess.run([*lab, "up", "--kernel", "fast"], check=True)
        yield cluster()
    finally:
        subprocess.run([*lab, "down"], check=True)


def _select(folder: Path) -> None:
    os.environ["CLUSTER_INVENTORY"] = str(folder / "inventory")
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed command caches bytecode
