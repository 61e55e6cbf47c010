"""What the tests of releases on machines share: sources to break, playbooks that run meanwhile,
and what the probe saw of them."""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.machines.cluster import (
    PROJECT,
    Run,
    assert_as_meant,
    cluster,
    environment,
    extra,
    result_of,
)
from tests.machines.monsterstack import SERVICES, STACK


@dataclass
class Sources:
    """A copy of the services' sources and the stack, to be broken."""

    root: Path

    def restore(self) -> None:
        """As they are in the checkout."""
        for folder in ("app", "imagebackend", "stacks"):
            if (self.root / folder).exists():
                shutil.rmtree(self.root / folder)
            ignore = shutil.ignore_patterns("tests", "__pycache__")
            shutil.copytree(PROJECT / folder, self.root / folder, ignore=ignore)

    def edit(self, file: str, old: str, new: str) -> None:
        """Replace a text that must be there once."""
        path = self.root / file
        text = path.read_text(encoding="utf-8")
        assert text.count(old) == 1, f"{file}: {old!r} is not there once"
        path.write_text(text.replace(old, new), encoding="utf-8")

    def at_start(self, code: str) -> None:
        """Let the page's process do something before anything else."""
        self.edit("app/__main__.py", "import os\n", f"import os\n{code}\n")


@dataclass(frozen=True)
class Rollout:
    """A playbook's run and what its probe saw; `began` and `ended` are seconds since 1970."""

    run: Run
    report: dict[str, Any]
    began: float
    ended: float

    @property
    def failed(self) -> int:
        return int(self.report["failed"])


class Background:
    """A playbook that runs while the test does something else."""

    def __init__(self, folder: Path, *words: str) -> None:
        self.folder, self.words = folder, words
        self.before = cluster().specs()
        self.log = (folder / "log").open("w+", encoding="utf-8")
        self.process = subprocess.Popen(
            ["ansible-playbook", "-i", str(cluster().inventory), *words],
            cwd=PROJECT,
            env=environment(),
            stdout=self.log,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        self.began = time.time()

    @property
    def printed(self) -> str:
        return Path(self.log.name).read_text(encoding="utf-8")

    def wait_for(self, condition: Callable[[str, str], bool], seconds: float = 300) -> None:
        """Until what it printed and what its probe saw are as wanted."""
        deadline = time.monotonic() + seconds
        samples = self.folder / "probe/samples.jsonl"
        while not condition(self.printed, samples.read_text() if samples.exists() else ""):
            assert self.process.poll() is None, self.printed
            assert time.monotonic() < deadline, self.printed
            time.sleep(0.1)

    def finish(self, seconds: float = 900, meant: Sequence[str] = ()) -> Rollout:
        """`meant`: as with Cluster.playbook, here what the test itself has changed meanwhile."""
        self.process.wait(timeout=seconds)
        ended = time.time()
        seconds = round(ended - self.began, 1)
        run = Run(self.process.returncode, self.printed, seconds, result_of(self.words))
        assert_as_meant(self.words, run, self.before, cluster().specs(), meant)
        return Rollout(run, report_in(self.folder), self.began, ended)

    def kill(self) -> None:
        """As a power cut of the controller would: nothing is tidied up."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def interrupt(self) -> None:
        """Ctrl-C, which reaches all processes of a terminal; waits for the run's end."""
        os.killpg(self.process.pid, signal.SIGINT)
        try:
            self.process.wait(timeout=60)
        except subprocess.TimeoutExpired:
            # Ansible can wait for a lock that one of its ended processes had, until another Ctrl-C.
            os.killpg(self.process.pid, signal.SIGINT)
            self.process.wait(timeout=60)


def report_in(folder: Path) -> dict[str, Any]:
    file = folder / "probe/report.json"
    found: dict[str, Any] = json.loads(file.read_text()) if file.exists() else {}
    return found


def words(folder: Path, sources: Sources, *more: str) -> list[str]:
    """What every playbook of these tests is given."""
    return [
        "-e",
        f"stacks_dir={sources.root / 'stacks'}",
        "-e",
        f"probe_dir={folder / 'probe'}",
        *extra(*more),
    ]


def roll(folder: Path, sources: Sources, playbook: str, *more: str) -> Rollout:
    """Run a playbook to its end."""
    return Background(folder, playbook, *words(folder, sources, *more)).finish()


def images() -> dict[str, str]:
    """Which image each service has."""
    return {
        name: cluster().service(f"{STACK}_{name}")["TaskTemplate"]["ContainerSpec"]["Image"]
        for name in SERVICES
    }


def versions() -> set[str]:
    """Which versions answer now, through all nodes."""
    return {node.get("/")[1]["x-version"] for node in cluster().nodes for _ in range(6)}
