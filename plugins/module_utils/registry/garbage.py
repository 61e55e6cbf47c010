# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remove images from the registry that runs on this node, and free their layers."""

from __future__ import annotations

import time
from collections.abc import Sequence
from concurrent import futures
from dataclasses import dataclass
from pathlib import Path

from ..engine.client import Engine
from ..engine.lock import Renewal
from ..engine.waiting import wait_until
from ..model.api import Api
from ..records.stored import read_records
from . import storage as registry_storage
from .retention import Marks, Retention

RUNNING = {"label": ["com.docker.swarm.service.name=registry"], "status": ["running"]}
# This marker file exists from the first removal to the restart, so the next run can resume.
UNFINISHED = ".pruning"


class RegistryError(Exception):
    """The registry cannot be pruned; the message is for the user."""


@dataclass(frozen=True)
class LocalRegistry:
    """The registry's container and volume. Methods raise RegistryError, EngineError and OSError."""

    engine: Engine
    container: Api
    storage: Path

    @classmethod
    def find(cls, engine: Engine) -> LocalRegistry | None:
        """Return the registry, if it runs on this node."""
        running = engine.get("/containers/json", filters=RUNNING)
        if not running:
            return None
        return cls(engine, running[0], Path(engine.get("/volumes/registry_data")["Mountpoint"]))

    @property
    def was_interrupted(self) -> bool:
        return (self.storage / UNFINISHED).exists()

    def retention(self, address: str, keep_days: int) -> Retention:
        """Read the registry's images, and those that the cluster names."""
        if keep_days < 0:
            raise RegistryError(f"registry_keep_days is {keep_days}. Set it to 0 or more.")
        get = self.engine.get
        records = read_records(get("/configs"))
        named = registry_storage.named_images(records, get("/services"), get("/tasks"))
        repositories, marks = registry_storage.read(self.storage), Marks.read(self.storage)
        return Retention(repositories, address, named, marks, time.time(), keep_days)

    def remove(
        self, dropped: Sequence[registry_storage.Dropped], renewal: Renewal, freezes: bool = False
    ) -> int:
        """Remove manifests under the cluster's lock, and return the freed bytes.

        The registry restarts, because it caches which layers it has. Raises LockLostError too.
        With `freezes`, its server is suspended until then, so a push without the lock cannot lose
        layers. Only a process that no closed connection can end may ask for that.
        """
        with futures.ThreadPoolExecutor(1) as pool:
            work = pool.submit(self._remove, dropped, freezes)
            while not futures.wait([work], timeout=1).done:
                renewal.keep()
            return work.result()

    def _remove(self, dropped: Sequence[registry_storage.Dropped], freezes: bool) -> int:
        before = self._size()
        (self.storage / UNFINISHED).touch()
        try:
            if freezes:
                self._signal("SIGSTOP")
            registry_storage.unlink(self.storage, dropped)
            self._collect_garbage()
            registry_storage.remove_remains(self.storage)
        finally:
            if freezes:  # the server wakes up to end, and answers no waiting request
                self._signal("SIGTERM")
                self._signal("SIGCONT")
            # Swarm starts another task, and the service's spec stays as it is.
            self.engine.post(f"/containers/{self.container['Id']}/stop", None)
        (self.storage / UNFINISHED).unlink()
        if not wait_until(self._is_replaced, 120, 0.5):
            raise RegistryError("The registry has not restarted: see 'docker service ps registry'.")
        return before - self._size()

    def _signal(self, name: str) -> None:
        self.engine.post(f"/containers/{self.container['Id']}/kill", None, signal=name)

    def _is_replaced(self) -> bool:
        # The engine can list the stopped container as running for a moment.
        running = self.engine.get("/containers/json", filters=RUNNING)
        return any(container["Id"] != self.container["Id"] for container in running)

    def _size(self) -> int:
        blobs = (self.storage / registry_storage.BASE).glob("blobs/*/*/*/data")
        return sum(blob.stat().st_size for blob in blobs)

    def _collect_garbage(self) -> None:
        """Collect garbage without --delete-untagged, because releases use images by digest."""
        config = self.container["Command"].split()[-1]
        body = {"Cmd": ["registry", "garbage-collect", config], "AttachStderr": True}
        made = self.engine.post(f"/containers/{self.container['Id']}/exec", body)["Id"]
        output = self.engine.raw(
            "POST", f"/exec/{made}/start", body={"Detach": False}, timeout=3600
        )
        if self.engine.get(f"/exec/{made}/json")["ExitCode"]:
            text = "".join(c if c.isprintable() else " " for c in output.decode("utf-8", "replace"))
            raise RegistryError(f"The registry's garbage collection failed: {text[-300:].strip()}.")
