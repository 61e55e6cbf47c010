"""Equal processor time for machines that outnumber the cores."""

import contextlib
import os
import threading
from collections.abc import Iterator

from lab import affinity, machines, plan


@contextlib.contextmanager
def shared_equally(lab: plan.Lab) -> Iterator[None]:
    """Rotate the cores. The lab favours its first machine, but any can have the primary."""
    cores, stop = sorted(os.sched_getaffinity(0)), threading.Event()

    def rotate() -> None:
        turn = 0
        while not stop.wait(2):
            turn += 1
            pids = machines.running(lab).values()
            for position, pid in enumerate(pids, start=turn if len(pids) > len(cores) else 0):
                affinity.pin_session(pid, cores[position % len(pids) % len(cores)])

    (thread := threading.Thread(target=rotate)).start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
