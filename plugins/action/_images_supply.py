# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_images_supply: see the module of that name for its documentation."""

from __future__ import annotations

import json
from dataclasses import fields, replace
from functools import cache, partial
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible.errors import AnsibleConnectionFailure
from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.engine.progress import EVENT
from ..module_utils.images.supply_order import Order, Outcome
from ..module_utils.model.addresses import HOST_INFO
from ..plugin_utils.images import early_build
from ..plugin_utils.images.build_sources import Sources
from ..plugin_utils.images.other_builder import CONTROLLER, Handover, on_controller
from ..plugin_utils.images.request import ImageInputs, ImageRequest
from ..plugin_utils.images.supply_calls import SupplyAction, SupplyError
from ..plugin_utils.output import printing, progress


class ActionModule(SupplyAction):
    """Reads the inputs of the role images, and returns its results."""

    def supply(self) -> dict[str, Any]:
        steps = {"resolve": self._resolve, "build": self._build, "push": self._push}
        steps["early"] = self._build_early
        step = steps.get(self._task.args.get("step", "resolve"), self._forget)
        dry, secrets = bool(self._task.check_mode), cache(partial(self._input, "build_secrets"))
        try:
            return step(ImageRequest(self._inputs(), secrets, dry))
        except ValueError as error:
            raise SupplyError.of(str(error)) from error

    def _build_early(self, request: ImageRequest) -> dict[str, Any]:
        """Build the changed sources. This runs in the process of early_build.py."""
        early, order = early_build.EarlyBuild.of_run(), request.order()
        hosts = self.variables["hostvars"]
        facts = [hosts[name].get(HOST_INFO) or {} for name in self.variables["ansible_play_hosts"]]
        plans = early_build.changed_plans(order.plans, facts)
        order = replace(order, images=[one["image"] for one in plans], plans=plans, is_early=True)
        early.write(early_build.BUILDS, early_build.fingerprints(order))
        self.relay = early.write
        try:
            for warning in self.send(order, request.sources).warnings if plans else ():
                early.write(EVENT, warning)
        except SupplyError as error:
            early.write(early_build.FAILURE, error.result.get("findings", []))
        return {"changed": False}

    def _finish_early_build(self, order: Order) -> None:
        show = partial(progress.show, self._display, self.variables["inventory_hostname"])
        if lines := early_build.EarlyBuild.of_run().finish(early_build.fingerprints(order), show):
            raise SupplyError.of(*lines)

    def _resolve(self, request: ImageRequest) -> dict[str, Any]:
        order = request.order(bool(self._task.args.get("if_logged_in")))
        self._finish_early_build(order)
        if not (order.images or (order.checks_logins and order.logins)):
            return self._result(request, Outcome())
        if order.returns_builds:  # the manager gets neither sources nor secrets
            outcome = self.send(replace(order, attachments={}), Sources(()))
        else:
            outcome = self.send(order, request.sources)
        if outcome.builds:
            Handover(outcome.builds, outcome.untagged, outcome.layers).write(self._file("builds"))
        is_done = not (outcome.lacks_login or outcome.builds)
        return self._result(request, outcome) if is_done else {"changed": False}

    def _build(self, request: ImageRequest) -> dict[str, Any]:
        """Build on images_builder, and fetch the images."""
        inputs, remote = request.inputs, self.remote_path("images.tar.gz")
        handover = Handover.read(self._file("builds"))
        order = handover.for_builder(request.order(), inputs.architectures, remote)
        order = on_controller(order) if inputs.builder == CONTROLLER else order
        outcome = self.send(order, request.sources)
        self._connection.fetch_file(remote, str(self._file("images")))
        return {"changed": True, "sent": self.sent, "log": outcome.log}

    def _push(self, request: ImageRequest) -> dict[str, Any]:
        """Push the fetched images. Without `resolved` in the result, all layers are needed."""
        handover, archive = Handover.read(self._file("builds")), self._file("images")
        order = handover.for_manager(request.order(has_plans=False), self.upload(str(archive)))
        self.sent = archive.stat().st_size
        archive.unlink()
        outcome = self.send(order, Sources(()))
        if outcome.is_load_failed and handover.layers:
            replace(handover, layers=[]).write(self._file("builds"))
            return {"changed": False}
        if outcome.failure:
            raise SupplyError.of(outcome.failure, *outcome.log.splitlines())
        return self._result(request, outcome)

    def _forget(self, request: ImageRequest) -> dict[str, Any]:
        """Remove a stack's contexts from images_builder, which may be turned off."""
        order, host = replace(request.order(), forgets=True), request.inputs.builder
        try:
            return {"changed": self.send(order, Sources(())).has_forgotten}
        except AnsibleConnectionFailure:
            self._display.warning(
                f"The builder {host} is unreachable, so it keeps the sources of {order.stack}. "
                "Run this again when it responds."
            )
            self._connection._shell.tmpdir = None
            return {"changed": False}

    def _file(self, name: str) -> Path:
        return printing.run_file(f"{name}-{quote(self.variables['inventory_hostname'], safe='')}")

    def _result(self, request: ImageRequest, outcome: Outcome) -> dict[str, Any]:
        host = printing.machine(self, self.variables)
        if lines := request.rejection(outcome.images, outcome.pushed, host):
            raise SupplyError.of(*lines)
        predicted = [
            f"{one['image']['name']}:{one['image']['tag']} is not in the registry: it would be "
            f"built from {one['context']} and pushed."
            for one in request.missing(outcome.images)
        ]
        printing.say(self._display, list(dict.fromkeys(predicted)))
        return {
            "changed": outcome.pushed or bool(predicted),
            "resolved": request.resolved(outcome.images),
            "found": [one for one in outcome.images if one["exists"]],
            "sent": self.sent,
            "log": outcome.log,
        }

    def _input(self, name: str) -> Any:
        if (variable := f"images_{name}") not in self.variables:
            raise SupplyError.of(f"The role images needs the variable {variable}.")
        return self._templar.template(self.variables[variable])

    def _inputs(self) -> ImageInputs:
        values: dict[str, Any] = {}
        for field in fields(ImageInputs):
            value = self._input(field.name)
            if field.type == "str":
                values[field.name] = "" if value is None else str(value)
            elif field.type == "bool":
                values[field.name] = boolean(value)
            elif value:
                # The copy has no lazy containers, which would be evaluated at each access.
                values[field.name] = json.loads(json.dumps(value, default=str))
        return ImageInputs(**values)
