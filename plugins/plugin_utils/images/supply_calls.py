# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send an Order to a builder, with the sources that it lacks. An edit takes one call."""

from __future__ import annotations

import base64
import json
import tempfile
from abc import abstractmethod
from collections.abc import Callable, Mapping
from contextlib import nullcontext
from dataclasses import asdict, replace
from typing import IO, Any

from ansible import constants

from ...module_utils.engine import envelope
from ...module_utils.images.context_copy import Manifest
from ...module_utils.images.supply_order import Order, Outcome
from ..output import printing, progress
from ..release.stack_role import StackAction
from .build_logs import masked_log
from .build_sources import Memory, Sources

MODULE = "monsterstack.swarm._images_supply"
# Up to this many bytes travel with the module, even before it is known that they are needed.
INLINE_BYTES = 2**20
MOST_CALLS = 5


class SupplyError(Exception):
    """`result` is that of the failed task."""

    def __init__(self, result: dict[str, Any]) -> None:
        super().__init__(result.get("msg"))
        self.result = result

    @classmethod
    def of(cls, *lines: str) -> SupplyError:
        return cls({"failed": True, "msg": lines[0], "findings": list(lines)})


def exchange(
    order: Order, sources: Sources, memory: Memory, call: Callable[[Order, IO[bytes]], Outcome]
) -> Outcome:
    """Repeat `call` with an order and an archive until it is done. Raises SupplyError."""
    theirs: Mapping[str, Manifest] = {
        name: memory.read(name) if order.stack else {} for name in sources.contexts
    }
    if not order.builds and sources.size(theirs) > INLINE_BYTES:
        theirs = {}
    log = ""
    for _attempt in range(MOST_CALLS):
        with tempfile.NamedTemporaryFile(dir=constants.DEFAULT_LOCAL_TMP) as archive:
            try:
                transfers = sources.pack(theirs, archive)
                archive.flush()
            except OSError as problem:
                raise SupplyError.of(f"The sources cannot be packed: {problem}.") from problem
            outcome = call(replace(order, transfers=transfers), archive)
        outcome = replace(outcome, log=masked_log(outcome.log, order))
        for name in outcome.kept:
            memory.write(name, sources.as_kept(name))
        if outcome.builds or outcome.is_load_failed:  # other_builder.py continues
            return outcome
        if outcome.failure:
            raise SupplyError.of(outcome.failure, *outcome.log.splitlines())
        log, theirs = outcome.log or log, outcome.manifests
        if outcome.untagged:
            order = replace(order, plans=[], builds=[], load_from="", tags=outcome.untagged)
        elif not outcome.manifests:
            return replace(outcome, log=log)
    raise SupplyError.of("Another build keeps changing the builder's sources. Run this again.")


class SupplyAction(StackAction):
    """The base class of the action _images_supply."""

    sent = 0  # bytes of archives
    relay: Callable[[str, str], None] | None = None  # gets the progress instead of the display

    def work(self) -> dict[str, Any]:
        try:
            return self.supply()
        except SupplyError as error:
            return printing.told(self, error.result, self.variables)
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    @abstractmethod
    def supply(self) -> dict[str, Any]:
        """Return the task's result. Raises SupplyError."""

    def send(self, order: Order, sources: Sources) -> Outcome:
        """Carry out an order on the task's host. Raises SupplyError."""
        host = printing.machine(self, self.variables)
        memory = Memory(f"{host} {self.variables.get('ansible_host')} {order.folder}")
        return exchange(order, sources, memory, self._call)

    def remote_path(self, name: str) -> str:
        """Return a path in the task's temporary folder on the host."""
        shell = self._connection._shell
        return str(shell.join_path(shell.tmpdir or self._make_tmp_path(), name))

    def upload(self, path: str) -> str:
        """Copy a file into that folder, and return its path there."""
        remote = self.remote_path("archive.tar.gz")
        self._transfer_file(path, remote)
        self._fixup_perms2((self._connection._shell.tmpdir, remote), execute=False)
        return remote

    def _call(self, order: Order, archive: IO[bytes]) -> Outcome:
        key = envelope.new_key()
        data = json.loads(json.dumps(asdict(order), default=str))
        args = {"order": envelope.seal(data, key), "key": key}
        if any(transfer.base for transfer in order.transfers.values()):
            self.sent += (size := archive.tell())
            if size > INLINE_BYTES:
                args["archive"] = self.upload(archive.name)
            else:
                archive.seek(0)
                args["changes"] = base64.b64encode(archive.read()).decode()
        may_build = order.plans or order.builds
        following = progress.following(self, self.variables, relay=self.relay)
        with following if may_build else nullcontext():
            result = self.call(MODULE, **args)
        if result.get("failed"):
            raise SupplyError(result)
        outcome = Outcome(**envelope.unseal(result["sealed"], key[::-1]))
        for warning in outcome.warnings:
            self._display.warning(warning)
        return outcome
