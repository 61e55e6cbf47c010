"""Whether a lab's nodes are virtual machines or containers."""

import os

from lab import host
from lab.plan import Lab, LabError

VARIABLE = "MONSTERSTACK_LAB_DRIVER"
VM, CONTAINERS = "vm", "containers"


def choose(asked: str, existing: str, obstacles: list[str]) -> tuple[str, str]:
    """The driver and the reason for it. Pure.

    asked: the value of VARIABLE; existing: the driver of the lab if there is one already;
    obstacles: what keeps virtual machines from running here.
    """
    if asked not in ("", VM, CONTAINERS):
        raise LabError(f"{VARIABLE} is '{asked}': set it to {VM} or {CONTAINERS}, or unset it.")
    if existing:
        return existing, "the lab was started that way"
    if asked:
        return asked, f"{VARIABLE} is set"
    if obstacles:
        return CONTAINERS, f"virtual machines need {' and '.join(obstacles)}"
    return VM, "they are possible here"


def of(lab: Lab, starting: bool = False) -> tuple[str, str]:
    """`choose` for this computer. Raises LabError if a lab is `starting` against its own kind."""
    asked = os.environ.get(VARIABLE, "")
    existing = CONTAINERS if lab.state_dir.exists() else VM if lab.run_dir.exists() else ""
    driver, reason = choose(asked, existing, host.obstacles())
    if starting and asked not in ("", driver):
        raise LabError(
            f"The lab '{lab.name}' exists with the driver {driver}, and {VARIABLE} is {asked}: "
            "unset the variable, or remove the lab with 'bin/lab down'."
        )
    return driver, reason
