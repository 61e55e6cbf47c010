# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_images_supply: see the module of that name for its documentation."""

from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible.errors import AnsibleConnectionFailure

from ..module_utils.images.supply_order import Outcome
from ..plugin_utils.images.build_sources import Sources
from ..plugin_utils.images.other_builder import CONTROLLER, Handover, on_controller
from ..plugin_utils.images.request import ImageRequest
from ..plugin_utils.images.supply_calls import Builder, SupplyError, read_request
from ..plugin_utils.output import printing
from ..plugin_utils.release.stack_role import StackAction
from ..plugin_utils.runtime.variables import Variables


class ActionModule(StackAction):
    """Reads the inputs of the role images, and returns its results."""

    def work(self) -> dict[str, Any]:
        self._builder = Builder(self, self.call)
        try:
            return self._run_step()
        except SupplyError as error:
            return printing.told(self, error.result, self.variables)
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def _run_step(self) -> dict[str, Any]:
        steps = {"resolve": self._resolve, "build": self._build, "push": self._push}
        step = steps.get(self._task.args.get("step", "resolve"), self._forget)
        values = Variables(self._templar, self.variables)
        try:
            return step(read_request(values, bool(self._task.check_mode)))
        except ValueError as error:
            raise SupplyError.of(str(error)) from error

    def _resolve(self, request: ImageRequest) -> dict[str, Any]:
        order = request.order()
        if not order.images:
            return self._builder.result(request, Outcome())
        if order.returns_builds:  # the manager gets neither sources nor secrets
            outcome = self._builder.send(replace(order, attachments={}), Sources(()))
        else:
            outcome = self._builder.send(order, request.sources)
        if outcome.builds:
            Handover(outcome.builds, outcome.untagged, outcome.layers).write(self._file("builds"))
            return {"changed": False}
        return self._builder.result(request, outcome)

    def _build(self, request: ImageRequest) -> dict[str, Any]:
        """Build on images_builder, and fetch the images."""
        inputs, remote = request.inputs, self._builder.remote_path("images.tar.gz")
        handover = Handover.read(self._file("builds"))
        order = handover.for_builder(request.order(), inputs.architectures, remote)
        order = on_controller(order) if inputs.builder == CONTROLLER else order
        outcome = self._builder.send(order, request.sources)
        self._connection.fetch_file(remote, str(self._file("images")))
        return {"changed": True, "sent": self._builder.sent, "log": outcome.log}

    def _push(self, request: ImageRequest) -> dict[str, Any]:
        """Push the fetched images. Without `resolved` in the result, all layers are needed."""
        handover, archive = Handover.read(self._file("builds")), self._file("images")
        order = handover.for_manager(
            request.order(has_plans=False), self._builder.upload(str(archive))
        )
        self._builder.sent = archive.stat().st_size
        archive.unlink()
        outcome = self._builder.send(order, Sources(()))
        if outcome.is_load_failed and handover.layers:
            replace(handover, layers=[]).write(self._file("builds"))
            return {"changed": False}
        if outcome.failure:
            raise SupplyError.of(outcome.failure, *outcome.log.splitlines())
        return self._builder.result(request, outcome)

    def _forget(self, request: ImageRequest) -> dict[str, Any]:
        """Remove a stack's contexts from images_builder, which may be turned off."""
        order, host = replace(request.order(), forgets=True), request.inputs.builder
        try:
            return {"changed": self._builder.send(order, Sources(())).has_forgotten}
        except AnsibleConnectionFailure:
            self._display.warning(
                f"The builder {host} is unreachable, so it keeps the sources of {order.stack}. "
                "Run this again when it responds."
            )
            self._connection._shell.tmpdir = None
            return {"changed": False}

    def _file(self, name: str) -> Path:
        return printing.run_file(f"{name}-{quote(self.variables['inventory_hostname'], safe='')}")
