# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_plan: see the module of that name for its documentation."""

import json
from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from dataclasses import replace
from functools import cached_property, partial
from typing import Any

from ..module_utils.engine import envelope, lock
from ..module_utils.engine.client import EngineError
from ..module_utils.engine.stack_deploy import Deployment
from ..module_utils.lint import readings
from ..module_utils.model.codec import decode, encode
from ..module_utils.model.passwords import as_variables
from ..module_utils.preflight.definition_keys import check_lint
from ..module_utils.records.history import given_sha256
from ..module_utils.release import database_move
from ..module_utils.release.comparison import Comparison
from ..module_utils.release.config import Purpose, ReleaseRequest, StackState
from ..module_utils.release.early_steps import StepCall
from ..module_utils.release.manager_calls import Observation, ObserveCall
from ..module_utils.release.plan import (
    FILES,
    OBJECTS,
    ReleasePlan,
    compares_routes,
    file_head,
    lint_options,
)
from ..module_utils.release.stage_call import StageCall
from ..module_utils.stackfile import assets, command_jobs, objects
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.stackfile.private_ports import declaring_text
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.edge.secrets import with_host_names
from ..plugin_utils.env.database_accounts import texts_of
from ..plugin_utils.output import lint_report, printing, progress
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.preflight.container_choice import protect_or_ask
from ..plugin_utils.preflight.container_data import TO_SAVE, ContainerData, Mode
from ..plugin_utils.preflight.skip_checks import is_return, skip_checks
from ..plugin_utils.release import database_passwords, early_steps, import_question, plan_report
from ..plugin_utils.release.inputs import RoleInputs
from ..plugin_utils.release.planner import Planner, RejectedError
from ..plugin_utils.release.remote_manager import RemoteManager
from ..plugin_utils.release.run_locks import RunLocks
from ..plugin_utils.release.stack_role import StackAction
from ..plugin_utils.runtime import node_cache
from ..plugin_utils.runtime.variables import node_facts
from ..plugin_utils.stackfile.documents import complete_stack
from ..plugin_utils.stackfile.secret_values import secret_names

TEMPLATE = "lookup('ansible.builtin.template', __stack_path, template_vars=__stack_variables)"
PUSH_LOGIN = "images_push_login"
SSH_PORTS = "stack_host_info.ssh.ports | default([], true)"
# In a recovery the lint precedes the restore.
UNRESTORED = {
    "bind-missing": "the restore creates host folders",
    "ignore-unused": "it may have none",
}


class ModuleError(Exception):
    """A call of the module has failed."""

    def __init__(self, result: dict[str, Any]) -> None:
        super().__init__(result.get("msg"))
        self.result = result


class ActionModule(StackAction):
    """Renders the stack file once, plans, lets the manager stage, and prints the plan."""

    _observed: Observation | None = None  # the newest one
    _pending: Sequence[Mapping[str, Any]] = ()  # built images that the registry lacks
    _scan: Mapping[str, Any] | None = None  # the manager's facts from its scan after the build
    _is_short = False  # preflight's scan is so recent that the manager does not repeat it
    _routes_before: Sequence[Mapping[str, Any]] = ()

    def work(self) -> dict[str, Any]:
        step = self._task.args.get("step", "release")
        if step in (OBJECTS, FILES, "inspected"):
            earlier = self.registered("stack_plan")
            return self._run_step(step, decode(ReleaseRequest, earlier["request"]), "", earlier)
        running = self._inputs.value("running")
        request = self._request(Purpose.EVALUATE if step == "render" else Purpose(step), running)
        text = self._text(request)
        if step == "render":
            return {"changed": False, "text": text, "_ansible_no_log": True}
        standing = running.get("standing") if request.purpose is Purpose.EVALUATE else None
        return _plan_from_facts(request, text, standing) or self._run_step(step, request, text, {})

    @cached_property
    def _inputs(self) -> RoleInputs:
        return RoleInputs(self._templar)

    @property
    def _new_secrets(self) -> Mapping[str, Any]:
        """The values that the release may give its services."""
        return {} if self._inputs.config.scaled else self._inputs.secrets

    def _request(self, purpose: Purpose, running: Mapping[str, Any]) -> ReleaseRequest:
        inputs, config = self._inputs, self._inputs.config
        naming = (config.name, inputs.value("secret_key"), running.get("adopted"))
        smoke = {} if self._task.check_mode else dict(inputs.value("smoke"))
        has_checks = bool(smoke.pop("checks", None))
        request = ReleaseRequest(
            config=config.without_contents(),
            state=decode(StackState, {**running, "current": running.get("current") or None}),
            purpose=purpose,
            dry=bool(self._task.check_mode),
            secret_names=secret_names(self._new_secrets, *naming) | config.secrets_kept,
            config_names=secret_names(config.configs, *naming, "config"),
            smoke=smoke if has_checks else {},
        )
        if purpose is Purpose.EVALUATE:
            # Leaving the network `edge` alone is no reason for a release.
            return replace(request, config=replace(request.config, is_update=False))
        return replace(
            request,
            folder=f"{inputs.value('dir')}/{config.name}",
            canary_seconds=float(inputs.value("canary").get("seconds", 0)),
            timeout=inputs.number("timeout"),
            locked=inputs.flag("locked"),
            lint=inputs.flag("lint"),
            built=[config.images[name] for name in inputs.value("built") if name in config.images],
            ssh_ports=inputs.evaluate(SSH_PORTS),
            who=str(inputs.value("who")) if purpose is Purpose.RELEASE and not request.dry else "",
            releases_kept=inputs.number("releases_kept"),
        )

    def _text(self, request: ReleaseRequest) -> str:
        """Return the stack file. A recorded release has none yet."""
        config = request.config
        if config.recorded or config.scaled:
            return ""
        text = command_jobs.added_to_text(self._render(request), self._inputs.config.commands)
        return assets.declaring_text(declaring_text(text, config.public_ports), config.assets)

    def _render(self, request: ReleaseRequest) -> str:
        config = self._inputs.config
        if config.document:
            text = complete_stack(
                config.document,
                config.images,
                config.settings,
                request.secret_names,
                request.config_names,
                config.cluster.get("routes"),
                as_text=True,
                encryption=config.encryption,
            )
            return f"{file_head(config.name, config.tag)}{text}"
        variables = {
            "stack_name": config.name,
            "settings": config.settings,
            "image": config.images,
            "cluster": config.cluster,
            "release": {"tag": config.release_tag},
            "secret_names": request.secret_names,
        }
        local = {"__stack_path": config.template, "__stack_variables": variables}
        return readings.with_numbers_quoted(str(self._inputs.evaluate(TEMPLATE, **local)))

    def _run_step(
        self, step: str, request: ReleaseRequest, text: str, earlier: Mapping[str, Any]
    ) -> dict[str, Any]:
        """Return the task's result. `earlier` is the result of the previous step."""
        # A build or a hook may have taken long, and docker_stack knows of no lock.
        if RunLocks(controller_pid()).lost():
            return printing.refuse(self, lock.LOST)
        request = plain_request(request)
        try:
            if step in (OBJECTS, FILES):
                call = self._stage_call(request, decode(Comparison, earlier), [step])
                return {"changed": self._stage(call)}
            return self._plan(request, text, earlier)
        except ModuleError as error:
            failure = error.result
        except (RejectedError, import_question.CancelledError) as error:
            failure = {"failed": True, "msg": str(error)}
        except (EngineError, ComposeError) as error:
            failure = {"failed": True, "msg": f"the stack {request.config.name}: {error}"}
        return printing.told(self, failure, self.variables)

    def _plan(
        self, request: ReleaseRequest, text: str, earlier: Mapping[str, Any]
    ) -> dict[str, Any]:
        rules = {"strict": False, "ignore": {}, **request.config.lint_rules}
        if request.purpose is not Purpose.EVALUATE and (findings := check_lint("lint", rules)):
            return printing.refuse(self, [str(finding) for finding in findings])
        manager = RemoteManager(partial(self._observe, request))
        if self._observed:
            manager.learn(self._observed)
        known = _plain(self._lint_options(request))
        planner = Planner(manager, request, known)
        if earlier:
            compared = decode(Comparison, _plain(encode(decode(Comparison, earlier))))
            planned = planner.after_inspection(compared)
            kept = import_question.Answers.of(request.config.name, self.variables)
            if answers := import_question.ask_late(self._display, request, planned.lint, kept):
                known["import_answers"] |= answers
                planned = Planner(manager, request, known).after_inspection(compared)
        else:
            planned = planner.plan(_plain(text), self._digest_of)
        plan, releases = planned.plan, request.purpose is Purpose.RELEASE
        at_risk: dict[str, Any] = {}
        if releases and planned.lint and not plan.rejections:
            at_risk = self._protect_data(request, planned.comparison, manager)
        if at_risk.get("failed"):
            return at_risk
        if releases and planned.lint and not plan.rejections:
            secrets = texts_of(self._new_secrets) if request.secret_names else {}
            if due := database_passwords.due(manager, request, planned.comparison.compose, secrets):
                at_risk["passwords"] = list(map(encode, due))
                plan = replace(plan, verify=replace(plan.verify, watches=True))
        if at_risk.get(TO_SAVE) or "passwords" in at_risk or request.config.name in self._restored:
            plan = replace(plan, prepare=replace(plan.prepare, prepares=True))
        if OBJECTS in plan.deploy.parts:
            wanted = self._stage_call(request, planned.comparison, [OBJECTS])
            if not wanted.without_existing(manager).has_work:
                plan = replace(plan, deploy=replace(plan.deploy, parts=[FILES]))
        call = self._stage_call(request, planned.comparison, plan.prepare.staged)
        pending = earlier.get("pending", self._pending)
        staged = self._stage(call.without_existing(manager), pending if plan.pushes_first else ())
        if lint := _plain(planned.lint):
            options = lint_options(request, planned.comparison)
            options["report"] = self._inputs.value("lint_report")
            is_ordinary = plan_report.is_ordinary(planned)
            if problem := lint_report.publish(self._display, options, False, lint, is_ordinary):
                return printing.refuse(self, problem)
            for warning in lint["warnings"]:
                self._display.warning(as_typed(warning))
        plan_report.publish(self._display, planned)
        # plan.yml rejects in a task of its own, so that its caller still gets the file's text.
        if plan.rejections and releases:
            return printing.refuse(self, plan.rejections)
        changed = staged or (request.dry and releases and plan.changes)
        found = _plain(planned.summary | encode(planned.comparison))
        found |= {"routes_before": self._routes_before} if self._routes_before else {}
        found["pending"] = [] if plan.pushes_first else pending
        found["environment"] = node_cache.environment(self)
        return _result({**earlier, **found, **at_risk}, request, plan, changed)

    def _protect_data(
        self, request: ReleaseRequest, compared: Comparison, manager: RemoteManager
    ) -> dict[str, Any]:
        """Report the data in the replaced tasks' containers. The result may be a failure."""
        stack, data = request.config.name, ContainerData(self, self.variables)
        data.use_rules(stack, request.config.lint_rules)
        moves = database_move.due(stack, compared.compose, request.state.running)
        if self._scan is not None:
            data.use_scan(printing.machine(self, self.variables), self._scan)
        tasks = data.replaced_by(stack, compared, manager, [move.service for move in moves])
        if request.config.recorded:
            return data.protect(tasks, Mode.SAVE)
        return protect_or_ask(self, self.variables, data, tasks, compared)

    def _observe(self, request: ReleaseRequest, questions: ObserveCall) -> Observation:
        call = self._observe_call(request, questions)
        result = self.call("monsterstack.swarm._release_plan", call=call)
        if result.get("failed"):
            raise ModuleError(result)
        return self._read_observation(result, call["key"])

    def _observe_call(self, request: ReleaseRequest, questions: ObserveCall) -> dict[str, Any]:
        """Return the request with which the manager answers the plan's `questions`."""
        is_first, is_continued = not self._observed, self._task.args.get("step") == "inspected"
        return {
            "stack": request.config.name,
            "observe": encode(questions),
            "key": envelope.new_key(),
            # The routes' responses are noted once, before a job changes anything.
            "routes": is_first and not is_continued and compares_routes(request),
            "scan": is_first and request.purpose is Purpose.RELEASE and not self._is_short,
        }

    def _read_observation(self, result: Mapping[str, Any], key: str) -> Observation:
        self._scan = result.get("scan", self._scan)
        self._routes_before = result.get("routes") or self._routes_before
        self._observed = Observation(**envelope.unseal(result["sealed"], key))
        return self._observed

    def _digest_of(self, image: str) -> str:
        """Resolve an image as the edge's release does, with the manager's login."""
        arguments = {"references": [image]}
        result = self.call("monsterstack.swarm._image_info", call="look_up", arguments=arguments)
        return "" if result.get("failed") else str(result["images"][0]["digest"] or "")

    def _stage(self, stage: StageCall, pending: Sequence[Mapping[str, Any]] = ()) -> bool:
        """Return whether the manager changed anything."""
        if not (stage.has_work or pending):
            return False
        result = self._act(stage, pending)
        if result.get("failed"):
            raise ModuleError(result)
        return bool(result["changed"])

    def _act(
        self,
        stage: StageCall,
        pending: Sequence[Mapping[str, Any]],
        deployment: Deployment | None = None,
        steps: Sequence[StepCall] = (),
    ) -> dict[str, Any]:
        """Push the `pending` images, stage, run the `steps` and deploy, in one call."""
        call = {
            "stage": encode(stage),
            "pending": list(pending),
            "push_login": self._templar.template(self.variables[PUSH_LOGIN]) if pending else {},
            "deployment": encode(deployment) if deployment else None,
        }
        if steps:
            return early_steps.run(self, steps, **call)
        with progress.following(self, self.variables, is_paused=True) if pending else nullcontext():
            return self.call("monsterstack.swarm._release_act", call=call)

    def _stage_call(
        self, request: ReleaseRequest, compared: Comparison, parts: Sequence[str]
    ) -> StageCall:
        config = request.config
        names = {"secret": request.secret_names, "config": request.config_names}
        call = StageCall(config.name, config.encryption, names)
        if OBJECTS in parts:
            call.networks, call.contents = config.networks, self._contents(request)
        if FILES in parts:
            texts = {"compose.yml": compared.text, "rollout.json": compared.handed_over}
            for name, text in texts.items():
                if text is not None:
                    call.files[f"{request.folder}/{name}"] = as_variables(text)
        return call

    def _lint_options(self, request: ReleaseRequest) -> dict[str, Any]:
        inspected = self._task.args.get("inspected", {})
        hostvars, stack = self.variables.get("hostvars", {}), request.config.name
        nodes = {node: node_facts(hostvars, name) for node, name in request.config.nodes.items()}
        facts = {
            **inspected,
            # The nodes see the anonymous volumes, and the manager may lack their images.
            "unnamed_volumes": {
                service: list(paths)
                for node in nodes.values()
                for service, paths in node.get("unnamed_volumes", {}).get(stack, {}).items()
            },
            "node_volumes": [name for node in nodes.values() for name in node.get("volumes") or ()],
            "network_mounts": {
                name: list(node.get("network_mounts", ())) for name, node in nodes.items() if node
            },
        }
        facts["restores"] = bool(request.config.recorded)
        facts["returns"] = facts["restores"] or is_return(self.variables)
        if request.config.name in self._restored:
            facts["ignore"] = {**(request.config.lint_rules.get("ignore") or {}), **UNRESTORED}
        facts["force"] = request.config.force
        options = {name: value for name, value in facts.items() if value}
        skipped = skip_checks(self._templar, self.variables)
        kept = import_question.Answers.of(request.config.name, self.variables)
        options |= import_question.lint_options(request.config, kept, skipped)
        return {**options, "skip_checks": skipped}

    @property
    def _restored(self) -> Sequence[str]:
        return list(self.registered("stack_recovery").get("restores", ()))

    def _contents(self, request: ReleaseRequest) -> dict[str, dict[str, objects.Content]]:
        """Return the secrets and configs to store. Secrets that Swarm has already are not sent."""
        missing = request.missing_secrets
        secrets = self._inputs.secrets if missing else {}
        configs = self._inputs.config.configs if request.config_names else {}
        configs = {} if request.config.recorded else configs
        stored = {name: _content(secrets[name]) for name in secrets if name in missing}
        return {
            "secret": with_host_names(self._inputs, stored) if stored else {},
            "config": {name: _content(value) for name, value in configs.items()},
        }


def plain_request(request: ReleaseRequest) -> ReleaseRequest:
    return decode(ReleaseRequest, _plain(encode(request)))


def _plain(value: Any) -> Any:
    """Return a copy as JSON data, without Ansible's lazy containers and tagged strings."""
    return json.loads(json.dumps(value, default=_json_value))


def _json_value(value: Any) -> Any:
    if isinstance(value, Mapping):
        return dict(value)
    return list(value) if isinstance(value, (set, frozenset)) else str(value)


def _content(value: Any) -> objects.Content:
    return objects.content_of(objects.content_bytes(value), objects.template_driver(value))


def _plan_from_facts(
    request: ReleaseRequest, text: str, standing: Mapping[str, Any] | None
) -> dict[str, Any] | None:
    """Return the task's result if host_info has already compared this stack file, else None."""
    config = request.config
    if not standing or config.recreate or config.repeats_jobs or config.recounted:
        return None
    comparison = decode(Comparison, standing)
    digest = given_sha256(text, config.before, config.volumes, config.schedule, config.outside)
    relay_moves = comparison.relay_nodes not in ("", (config.edge or {}).get("nodes"))
    if relay_moves or comparison.given_sha256 != digest:
        return None
    return _result(standing, request, ReleasePlan.of(request, comparison), False)


def _result(
    compared: Mapping[str, Any], request: ReleaseRequest, plan: ReleasePlan, changed: bool
) -> dict[str, Any]:
    """Return `stack_plan`, which has the stack file with its environment values."""
    planned = {"request": encode(request), "work": encode(plan), "changed": changed}
    return {**compared, **planned, **printing.UNSHOWN}
