"""Point a benchmark's commands at the machines of a Molecule suite."""

import os

from tests.machines.cluster import PROJECT


def use_lab(suite: str) -> None:
    """Select the suite's inventory, and let Python cache bytecode as an installed command does."""
    os.environ["CLUSTER_INVENTORY"] = str(PROJECT / "molecule" / suite / "inventory")
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
