# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The folder through which a playbook controls a background probe and reads its samples.

The probe appends to samples.jsonl, whose first line is the head. The file `stop` asks it to end,
and `done` holds its error, if any. `report` writes report.json and timeline.svg.

A probe on a host also has a lease there. The controller renews the lease whenever it copies the
samples to its own folder.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import time
from collections.abc import Callable, Mapping
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ..engine import private_files, secure
from ..engine.lock import begun, ended, exists, runs
from ..engine.waiting import attempts, wait_until
from . import chart, sender
from . import samples as probe_samples
from .samples import Sample

RUN = re.compile(r"\d{8}T\d{6}\.\d{6}Z-\d+")
KEPT_RUNS = 20
LATEST = "latest"
# The last requests may take their whole time-out before the probe ends.
SPARE_SECONDS = 15.0
# A probe on a host ends if its samples are not fetched for LEASE_SECONDS: its playbook was killed,
# or the controller is gone. The samples stay for KEPT_SECONDS, in case the controller returns.
LEASE_SECONDS = 60.0
KEPT_SECONDS = 600.0
# The places from which a probe can send requests.
CONTROLLER, HOST = "controller", "host"

# The options of the module and of its action plugin.
SPEC: dict[str, Any] = {
    "state": {
        "type": "str",
        "choices": ["started", "watched", "stopped", "completed", "scanned", "read"],
        "required": True,
    },
    "probe": {
        "type": "dict",
        "required": True,
        "options": {
            "asked_from": {"type": "str", "choices": [CONTROLLER, HOST], "default": CONTROLLER},
            "folder": {"type": "path", "required": True},
            "runs": {"type": "bool", "default": False},
            "addresses": {"type": "list", "elements": "str", "required": True},
            "inside": {"type": "list", "elements": "str", "default": []},
            "port": {"type": "int", "required": True},
            "new_port": {"type": "bool", "default": False},
            "check": {"type": "dict", "default": {"path": "/"}},
            "edge": {"type": "dict", "options": secure.OPTIONS},
            "rate": {"type": "float", "default": 20},
            "duration": {"type": "float", "default": 1800},
            "request_timeout": {"type": "float", "default": 5},
            "lease": {"type": "float", "default": LEASE_SECONDS},
            "title": {"type": "str", "default": "probe"},
        },
    },
    "version": {"type": "str"},
    "seconds": {"type": "float", "default": 30},
    "timeout": {"type": "float", "default": 180},
    "max_failures": {"type": "int", "default": 0},
    "fail_on_loss": {"type": "bool", "default": False},
    "print_report": {"type": "bool", "default": False},
    "place": {"type": "path"},
    "offset": {"type": "int", "default": 0},
    "end": {"type": "bool", "default": False},
    "forget": {"type": "bool", "default": False},
}
REQUIRED_IF = [("state", "watched", ["version"]), ("state", "read", ["place"])]


class ProbeError(Exception):
    """A probe is missing, stuck or already running; the message is for the user."""


class ProbeFolder:
    """The folder of a probe, which only one probe may use at a time."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.samples_file = folder / "samples.jsonl"
        self.report_file = folder / "report.json"
        self.picture_file = folder / "timeline.svg"
        self.error_file = folder / "error.txt"
        self.filtered_file = folder / "filtered.txt"
        self._stop = folder / "stop"
        self._done = folder / "done"
        self._lease = folder / "lease"

    def prepare(self) -> None:
        """Create or clear the folder. Raises ProbeError while another probe runs in it."""
        self.folder.mkdir(parents=True, exist_ok=True)
        if self.is_working():
            raise ProbeError(
                f"{self.folder}: another run's probe is at work here. Wait for its end, or give "
                "this one another folder with -e probe_dir=…"
            )
        for path in (
            *(self._stop, self._done, self.samples_file, self.filtered_file),
            *(self.report_file, self.picture_file, self.error_file),
        ):
            path.unlink(missing_ok=True)

    def is_working(self) -> bool:
        """Return whether a probe is running in this folder."""
        head = self._head()
        # The pid may have been reused, for example after a power loss.
        pid, since = head.get("pid", 0), head.get("begun", "")
        return pid > 0 and runs(pid, since) and not self._done.exists()

    def has_ended(self) -> bool:
        """Return whether a probe ran in this folder and has exited."""
        return self.samples_file.exists() and not self.is_working()

    def belongs_to(self, owner: str) -> bool:
        """Return whether the process with this `identity` started the probe."""
        return bool(self._head().get("owner") == owner)

    def _head(self) -> dict[str, Any]:
        """Return the first line of the samples, or an empty dictionary."""
        try:
            with self.samples_file.open(encoding="utf-8") as file:
                line = file.readline()
        except OSError:
            return {}
        head: dict[str, Any] = json.loads(line) if line.endswith("\n") else {}
        return head

    def work(self, options: Mapping[str, Any], owner: int) -> None:
        """Send the requests until the time is over, `stop` is there or the process `owner` is gone.

        `options`: addresses, port, check, edge, rate, duration, request_timeout.
        """
        text = "its playbook is gone"
        head = {"owner": identity(owner), "asked_from": CONTROLLER}
        self._work(options, head, lambda: "" if alive(owner) else text)

    def work_on_lease(self, options: Mapping[str, Any]) -> None:
        """Send the requests from a host, for as long as the controller renews the lease."""
        lease = float(options["lease"])
        text = f"it stopped, because its results were not fetched for {lease:g} s"
        self.renew(lease)
        try:
            self._work(options, {}, lambda: text if self.lease_is_over() else "")
        finally:
            while not self.lease_is_over(KEPT_SECONDS):
                time.sleep(0.5)
            self.forget()

    def _work(
        self, options: Mapping[str, Any], more: Mapping[str, Any], abandoned: Callable[[], str]
    ) -> None:
        ways = secure.Ways(options["port"], options.get("edge"))
        nodes = ways.nodes(options["addresses"])
        shots = sender.schedule(options["rate"], options["duration"], nodes)
        visitors = sender.Visitors(ways, options["check"], options["request_timeout"])
        problem = ""

        def stopped() -> bool:
            nonlocal problem
            if self.is_to_end():
                return True
            problem = abandoned()
            return bool(problem)

        try:
            with self.samples_file.open("w", encoding="utf-8", buffering=1) as out:
                head = {"started": time.time(), **this_process(), **more}
                out.write(json.dumps(head) + "\n")

                counts = probe_samples.from_first_response(nodes if options.get("new_port") else ())

                def record(sample: Sample) -> None:
                    if counts(sample):
                        out.write(json.dumps(asdict(sample)) + "\n")

                sender.run(shots, visitors.shoot, record, stopped)
        except Exception as error:
            problem = f"it broke off ({error!r})"
            raise
        finally:
            visitors.close()
            self.end(problem)

    def renew(self, seconds: float) -> None:
        """Extend the lease, using the monotonic clock."""
        private_files.write(
            self._lease, f"{time.monotonic() + seconds}", private_files.PUBLIC, is_shared=True
        )

    def lease_is_over(self, more: float = 0.0) -> bool:
        """Return whether the lease expired at least `more` seconds ago, or is missing."""
        try:
            return time.monotonic() > float(self._lease.read_text(encoding="utf-8")) + more
        except (OSError, ValueError):
            return True

    def forget(self) -> None:
        """Remove the folder."""
        # The probe and its last reader may remove the folder at the same time.
        shutil.rmtree(self.folder, ignore_errors=True)

    def ask_to_end(self) -> None:
        """Tell the probe to stop sending requests. Raises ProbeError."""
        if not self.folder.is_dir():
            raise ProbeError(f"{self.folder}: no probe was started here.")
        self._stop.touch()

    def is_to_end(self) -> bool:
        """Return whether the probe was asked to stop."""
        return self._stop.exists()

    def end(self, problem: str = "") -> None:
        """Record that the probe has ended, with its error if any."""
        private_files.write(self._done, problem, private_files.PUBLIC, is_shared=True)

    def problem(self) -> str:
        """Return the error of a probe that has ended, or an empty string."""
        try:
            return self._done.read_text(encoding="utf-8")
        except OSError:
            return "its process was killed"

    def begun(self, timeout: float = 10) -> dict[str, Any]:
        """Wait until the probe has started, and return its head. Raises ProbeError."""
        for _last in attempts(timeout, 0.02):
            if head := self._head():
                return head
        try:
            why = self.error_file.read_text(encoding="utf-8").strip().splitlines()[-1]
        except (OSError, IndexError):
            why = f"nothing within {timeout:g} s"
        raise ProbeError(f"{self.folder}: the probe did not begin ({why}).")

    def note_failure(self, text: str) -> None:
        """Record why the probe failed to start, for `begun`."""
        self.error_file.write_text(text, encoding="utf-8")

    def stop(self, timeout: float) -> str:
        """Stop the probe and wait for its last responses, as in `wait`. Raises ProbeError."""
        self.ask_to_end()
        return self.wait(timeout)

    def wait(self, timeout: float) -> str:
        """Wait for the probe's end and return its error. Raises ProbeError after the timeout."""
        if not wait_until(lambda: self._done.exists() or self.has_ended(), timeout, 0.05):
            raise ProbeError(
                f"{self.folder}: the probe did not end within {timeout:.0f} s; its samples "
                "are in samples.jsonl."
            )
        return self.problem()

    def read_from(self, offset: int) -> tuple[str, int]:
        """Return the samples' complete lines after a byte offset, and the next offset."""
        with self.samples_file.open("rb") as file:
            file.seek(offset)
            data = file.read()
        data = data[: data.rfind(b"\n") + 1]
        return data.decode("utf-8"), offset + len(data)

    def read(self) -> tuple[dict[str, Any], list[Sample]]:
        """Return the head and the samples so far. Raises ProbeError if no probe was started."""
        try:
            text = self.samples_file.read_text(encoding="utf-8")
        except OSError as error:
            raise ProbeError(f"{self.folder}: no probe has begun here ({error}).") from error
        rows = [json.loads(line) for line in text.splitlines(keepends=True) if line[-1] == "\n"]
        if not rows:
            raise ProbeError(f"{self.folder}: the probe has not begun yet.")
        return rows[0], [Sample(**row) for row in rows[1:]]

    def report(self, title: str) -> dict[str, Any]:
        """Write the report as JSON and SVG, and return it. Raises ProbeError."""
        head, samples = self.read()
        report = probe_samples.summarise(samples, head["started"])
        report["asked_from"] = head.get("asked_from", CONTROLLER)
        known = self.filtered_file.exists()
        report["filtered"] = self.filtered_file.read_text(encoding="utf-8").split() if known else []
        self.report_file.write_text(json.dumps(report, indent=1) + "\n", encoding="utf-8")
        self.picture_file.write_text(chart.svg(samples, title), encoding="utf-8")
        return report


def new_run(base: Path, pid: int) -> ProbeFolder:
    """Create a probe folder for the process `pid`, and link `latest` to it.

    The oldest folders beyond KEPT_RUNS are removed, unless a probe runs in them.
    """
    now = time.time()
    stamp = time.strftime("%Y%m%dT%H%M%S", time.gmtime(now)) + f".{int(now % 1 * 1e6):06d}Z"
    folder = base / f"{stamp}-{pid}"
    folder.mkdir(parents=True)
    link = base / f"{LATEST}.{pid}"
    link.symlink_to(folder.name)
    link.replace(base / LATEST)
    for old in _runs(base)[KEPT_RUNS:]:
        if ProbeFolder(old).has_ended():
            shutil.rmtree(old)
    return ProbeFolder(folder)


def find_run(base: Path, owner: str) -> ProbeFolder | None:
    """Return the newest probe folder that the process with this `identity` started."""
    folders = map(ProbeFolder, [*_runs(base), base])
    return next((folder for folder in folders if folder.belongs_to(owner)), None)


def _runs(base: Path) -> list[Path]:
    """Return the folders of runs, newest first."""
    found = base.iterdir() if base.is_dir() else iter(())
    return sorted((path for path in found if RUN.fullmatch(path.name)), reverse=True)


def this_process() -> dict[str, Any]:
    """Return the head's entries about the process that writes the samples."""
    return {"pid": os.getpid(), "begun": begun(os.getpid())}


def identity(pid: int) -> str:
    """Return an identifier of a process that stays unique when its pid is reused."""
    return f"{pid} {begun(pid)}"


def alive(pid: int) -> bool:
    """Whether a process with this id exists."""
    # For kill(2), a pid of 0 or less means a process group.
    return pid > 0 and exists(pid) and not ended(pid)
