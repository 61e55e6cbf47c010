# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_begin: see the module of that name for its documentation."""

import time
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from ..module_utils.engine import lock
from ..module_utils.engine.client import Engine
from ..module_utils.model.addresses import HOST_INFO
from ..module_utils.model.api import Api
from ..module_utils.model.detail import Detail
from ..module_utils.model.references import Reference, parse_reference
from ..module_utils.release.config import Purpose, ReleaseRequest
from ..module_utils.release.manager_calls import placeholder
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.images.request import ImageRequest
from ..plugin_utils.images.supply_calls import Builder, SupplyError, read_request
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release import recordings
from ..plugin_utils.release.planner import Planner
from ..plugin_utils.release.remote_manager import RemoteManager
from ..plugin_utils.release.run_locks import RunLocks
from ..plugin_utils.runtime import vocabulary
from . import _release_plan

UNPLANNED = {"changed": False}
SHORT_WAY = "Taking the short way: the cluster has the images, and preflight's facts are recent."
# A question in the terminal, or a slow node, may have aged the facts.
RECENT_SECONDS = 15


class OutdatedError(Exception):
    """Another run has the lock, or has changed the stack since preflight."""


class ActionModule(_release_plan.ActionModule):
    """Sends the lock, the images' order and the plan's questions in one call, and then plans."""

    _claim: dict[str, Any] | None = None  # the lock to take, and the state that it must find

    def work(self) -> dict[str, Any]:
        try:
            return self._begin(Context(self._loader, self._templar, self.variables))
        except OutdatedError:
            return {**UNPLANNED, "is_outdated": True}
        except SupplyError as error:
            return printing.told(self, error.result, self.variables)
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def _begin(self, context: Context) -> dict[str, Any]:
        running, inputs = context.values["__stack_running"], context.inputs
        # The lock's own result has no fingerprint.
        if "fingerprint" in running:
            owner = RunLocks(controller_pid()).owner()
            self._claim = {"owner": owner, "fingerprint": running["fingerprint"]}
        needs_registry = inputs["needs_login"] or inputs["unknown"]
        if needs_registry and _has_own_tasks(context):
            if self._claim:
                self._send({"stack": context.run.stack})
            return UNPLANNED
        self._is_short = bool(self._claim) and is_short(inputs, context.values[HOST_INFO])
        would_build = False
        if needs_registry:
            supplied = self._supply(context, running)
            if supplied is None:
                return UNPLANNED
            would_build = supplied["changed"]
            self._inputs = self._inputs.with_fields(
                images=supplied["resolved"], image_info=supplied["found"]
            )
        request = self._request(Purpose.RELEASE, running)
        text = self._text(request)
        if self._claim:
            self._send(self._predict(request, text))
        if self._is_short:
            printing.say(self._display, Detail(SHORT_WAY))
        result = self._run_step("release", request, text, {})
        return {**result, "changed": would_build or result.get("changed", False)}

    def _supply(self, context: Context, running: Api) -> dict[str, Any] | None:
        """Return the results of the role images, or None if the manager lacks a login."""
        options = vocabulary.inputs_of("images").items()
        given = {name: spec.get("default") for name, spec in options if name not in self.variables}
        if context.inputs["recorded"]:
            given |= {"images_build": {}, "images_upstream": {}}
        try:
            images = read_request(context.values.beside(**given), bool(self._task.check_mode))
            order = replace(images.order(checks_logins=True), defers_push=True)
        except ValueError as error:
            raise SupplyError.of(str(error)) from error
        self._inputs = self._inputs.with_fields(images=_likely_images(images, running))
        request = self._request(Purpose.RELEASE, running)
        builder = Builder(self, partial(self._send, self._predict(request, self._text(request))))
        outcome = builder.send(order, images.sources)
        self._pending = outcome.pending
        return None if outcome.lacks_login else builder.result(images, outcome)

    def _predict(self, request: ReleaseRequest, text: str) -> dict[str, Any]:
        """Return the call with the questions that the plan will probably ask."""
        request = _release_plan.plain_request(request)
        manager = RemoteManager(partial(self._observe, request))
        Planner(manager, request, {}).predict(str(text), self._recording(request))
        return self._observe_call(request, manager.expected)

    def _recording(self, request: ReleaseRequest) -> Engine | None:
        if not (self._claim and request.config.is_from_record):
            return None
        # A host that stands for one of several stacks has its facts as a template.
        key = self._inputs.values[HOST_INFO].get(recordings.FACT)
        host = printing.machine(self, self.variables)
        return recordings.replay(host, key, request.config.name) if key else None

    def _send(self, call: Mapping[str, Any], **order: str) -> dict[str, Any]:
        """Call the module. Raises OutdatedError and SupplyError."""
        locks, name = RunLocks(controller_pid()), lock.config_name(call["stack"])
        claim, self._claim = self._claim, None
        if claim:
            locks.hold(name, self, self.variables)  # a build may outlast the lease
        result = self.call(call={**call, "claim": claim}, **order)
        if result.get("failed"):
            raise SupplyError(result)
        if result.get("is_outdated"):
            if not result["held"]:
                locks.released(name)
            raise OutdatedError
        if "sealed" in result:
            self._read_observation(result, call["key"])
        return result


def is_short(inputs: Api, facts: Api) -> bool:
    """Return whether a release needs no new image, and directly follows the manager's facts."""
    is_recent = time.time() - facts.get("controller_after", 0) < RECENT_SECONDS
    return is_recent and bool(inputs["recorded"] or not inputs["unknown"])


def _has_own_tasks(context: Context) -> bool:
    """Return whether the images need more than an order to the manager."""
    is_indirect = context.run.loads or context.values.get("images_builder")
    is_waiting = context.values["__cluster"]["registry_down"] or "unknown_bases" in context.inputs
    return bool(is_waiting or (is_indirect and not context.inputs["recorded"]))


def _likely_images(images: ImageRequest, running: Api) -> dict[str, str]:
    """Return the references before the look-up. A running tag probably has its running digest."""
    digests = {}
    for service in running.get("running", {}).values():
        name, tag, digest = parse_reference(service.get("image", ""))
        digests[name, tag] = digest
    answers = []
    for wanted in images.wanted:
        image = wanted["image"]
        digest = digests.get((image["name"], image["tag"])) or placeholder(image)
        answers.append({**image, "ref": str(Reference(image["name"], image["tag"], digest))})
    return images.resolved(answers)
