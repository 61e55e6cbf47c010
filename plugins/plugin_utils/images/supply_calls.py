# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send an Order to a builder, with the sources that it lacks. An edit takes one call."""

import base64
import json
import tempfile
from collections.abc import Callable, Mapping
from contextlib import nullcontext
from dataclasses import asdict, fields, replace
from functools import cache, partial
from typing import IO, Any, Self

from ansible import constants
from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.engine import envelope
from ...module_utils.images.context_copy import Manifest
from ...module_utils.images.supply_order import Order, Outcome
from ..output import printing, progress
from ..release.stack_role import StackAction
from ..runtime.variables import Variables
from .build_logs import masked_log, remedies
from .build_sources import Memory, Sources
from .request import ImageInputs, ImageRequest

# Up to this many bytes travel with the module, even before it is known that they are needed.
INLINE_BYTES = 2**20
MOST_CALLS = 5


class SupplyError(Exception):
    """`result` is that of the failed task."""

    def __init__(self, result: dict[str, Any]) -> None:
        super().__init__(result.get("msg"))
        self.result = result

    @classmethod
    def of(cls, *lines: str) -> Self:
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
            advice = remedies(outcome.log, (one.manifest for one in sources.contexts.values()))
            raise SupplyError.of(outcome.failure, *outcome.log.splitlines(), *advice)
        log, theirs = outcome.log or log, outcome.manifests
        if outcome.untagged:
            order = replace(order, plans=[], builds=[], load_from="", tags=outcome.untagged)
        elif not outcome.manifests:
            return replace(outcome, log=log)
    raise SupplyError.of("Another build keeps changing the builder's sources. Run this again.")


class Builder:
    """The host of an action's task. `call` runs a module that takes ORDER_OPTIONS there."""

    def __init__(self, action: StackAction, call: Callable[..., dict[str, Any]]) -> None:
        self._action, self._call_module = action, call
        self._host = printing.machine(action, action.variables)
        self.sent = 0  # bytes of archives

    def send(self, order: Order, sources: Sources) -> Outcome:
        """Carry out an order. Raises SupplyError."""
        address = self._action.variables.get("ansible_host")
        return exchange(
            order, sources, Memory(f"{self._host} {address} {order.folder}"), self._call
        )

    def result(self, request: ImageRequest, outcome: Outcome) -> dict[str, Any]:
        """Return the results of the role images. Raises SupplyError if an image is missing."""
        if lines := request.rejection(outcome.images, outcome.pushed, self._host):
            raise SupplyError.of(*lines)
        predicted = [
            f"{one['image']['name']}:{one['image']['tag']} is not in the registry: it would be "
            f"built from {one['context']} and pushed."
            for one in request.missing(outcome.images)
        ]
        printing.say(self._action._display, list(dict.fromkeys(predicted)))
        return {
            "changed": outcome.pushed or bool(predicted),
            "resolved": request.resolved(outcome.images),
            "found": [one for one in outcome.images if one["exists"]],
            "sent": self.sent,
            "log": outcome.log,
        }

    def remote_path(self, name: str) -> str:
        """Return a path in the task's temporary folder on the host."""
        shell = self._action._connection._shell
        return str(shell.join_path(shell.tmpdir or self._action._make_tmp_path(), name))

    def upload(self, path: str) -> str:
        """Copy a file into that folder, and return its path there."""
        action, remote = self._action, self.remote_path("archive.tar.gz")
        action._transfer_file(path, remote)
        action._fixup_perms2((action._connection._shell.tmpdir, remote), execute=False)
        return remote

    def _call(self, order: Order, archive: IO[bytes]) -> Outcome:
        action, key = self._action, envelope.new_key()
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
        with progress.following(action, action.variables) if may_build else nullcontext():
            result = self._call_module(**args)
        if result.get("failed"):
            raise SupplyError(result)
        outcome = Outcome(**envelope.unseal(result["outcome"], key[::-1]))
        for warning in outcome.warnings:
            action._display.warning(warning)
        return outcome


def read_request(values: Variables, dry: bool) -> ImageRequest:
    """Return the request for the inputs of the role images. Raises SupplyError and ValueError."""

    def read(name: str) -> Any:
        if (variable := f"images_{name}") not in values.raw:
            raise SupplyError.of(f"The role images needs the variable {variable}.")
        return values.strictly(variable)

    inputs: dict[str, Any] = {}
    for field in fields(ImageInputs):
        value = read(field.name)
        if field.type is str:
            inputs[field.name] = "" if value is None else str(value)
        elif field.type is bool:
            inputs[field.name] = boolean(value)
        elif value:
            # The copy has no lazy containers, which would be evaluated at each access.
            inputs[field.name] = json.loads(json.dumps(value, default=str))
    return ImageRequest(ImageInputs(**inputs), cache(partial(read, "build_secrets")), dry)
