"""doctor.yml and its report."""

import json
import re
import tempfile
import time
from pathlib import Path

from tests.machines.cluster import cluster
from tests.machines.kiosk import wait_until_whole


class Doctor:
    """One run. `errors` are "where: problem"."""

    def __init__(self, *options: str) -> None:
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder) / "doctor.json"
            self.run = cluster().playbook("playbooks/doctor.yml", "-e", f"report={file}", *options)
            assert file.exists(), self.run.output
            self.report = json.loads(file.read_text())
        found = [one for one in self.report["findings"] if one["level"] == "error"]
        self.errors = [f"{one['where']}: {one['problem']}" for one in found]
        self.remedies = " ".join(one["remedy"] for one in found)
        assert (self.run.code != 0) == bool(found), self.run.output

    @property
    def to_force(self) -> set[str]:
        """The services for which it advises a forced update."""
        return set(re.findall(r"docker service update --force (\w+)", self.remedies))

    def assert_errors(self, *patterns: str) -> None:
        """Each pattern matches the start of an error, and there is no other error."""
        missing = [p for p in patterns if not any(re.match(p, one) for one in self.errors)]
        others = [one for one in self.errors if not any(re.match(p, one) for p in patterns)]
        assert (missing, others) == ([], []), self.errors


def force(*services: str) -> None:
    """Replaces the tasks of services, and waits for the new ones."""
    each = "xargs -n1 -P0 docker service update --quiet --force"
    cluster().managers[0].run(f"echo {' '.join(services)} | {each}", 240)


def wait_until_healthy(seconds: float = 240) -> None:
    """Until doctor.yml finds nothing. After a partition Docker may lose endpoints for good, so a
    forced update that two runs in a row advise is made."""
    wait_until_whole()
    deadline, advised = time.monotonic() + seconds, set()
    while (doctor := Doctor()).errors:
        assert time.monotonic() < deadline, doctor.errors
        if again := advised & doctor.to_force:
            force(*again)
        advised = doctor.to_force - again
