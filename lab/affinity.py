"""Pin a running machine to a core of the host."""

import os
from contextlib import suppress
from pathlib import Path


def pin_session(pid: int, core: int) -> None:
    """Pin all threads in a process's session. A machine has a host process for each program."""
    with suppress(ProcessLookupError):
        session = os.getsid(pid)
        # The second pass finds the processes that were forked during the first.
        for _pass in range(2):
            for process in Path("/proc").glob("[0-9]*"):
                with suppress(ProcessLookupError, FileNotFoundError):
                    if os.getsid(int(process.name)) == session:
                        for thread in (process / "task").iterdir():
                            os.sched_setaffinity(int(thread.name), {core})
