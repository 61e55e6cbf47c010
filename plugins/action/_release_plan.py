# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_plan: see the module of that name for its documentation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, replace
from functools import cached_property
from typing import Any

from ansible.template import trust_as_template

from ..filter.complete_stack import complete_stack
from ..filter.secret_names import secret_names
from ..module_utils.model import definition, objects
from ..module_utils.model.routes import EDGE
from ..module_utils.release.history import given_sha256
from ..module_utils.release.release_plan import FILES, OBJECTS, ReleasePlan, Request, file_head
from ..plugin_utils import lint_report, printing
from ..plugin_utils.skip_checks import skip_checks
from ..plugin_utils.stack_role import StackAction

TEMPLATE = "lookup('ansible.builtin.template', __stack_path, template_vars=__stack_seen)"
# What the plan reads of stack_running.
RUNNING = ("current", "running", "versions", "secrets", "own_secrets")


class ActionModule(StackAction):
    """Renders the stack file once, lets the manager compare, lint and stage, prints the plan."""

    def work(self) -> dict[str, Any]:
        step = self._task.args.get("step", "release")
        if step in (OBJECTS, FILES, "inspected"):
            compared = self.registered("stack_plan")
            return self._ask(step, Request(**compared["request"]), compared=compared)
        running, cluster = self.given("running"), self.given("cluster")
        request = replace(self._request(step, running), edge=cluster.get("edge"))
        text = "" if request.recorded else self._rendered(request, cluster)
        if step == "render":
            return {"changed": False, "text": text, "_ansible_no_log": True}
        if step == "judge":
            standing = running.get("standing") or {}
            ignored = request.lint_rules.get("ignore") or ()
            made_of = given_sha256(text, request.before, request.volumes, ignored)
            placed = standing.get("relay_nodes", "") in ("", (request.edge or {}).get("nodes"))
            if placed and standing.get("given_sha256") == made_of:  # host_info has told it all
                return self._result(request, {"compared": standing, "lint": None})
        else:
            request = self._whole(request, cluster)
            rules = {"strict": False, "ignore": {}, **request.lint_rules}
            if wrong := definition.check_lint("lint", rules):
                return printing.refuse(self, [str(one) for one in wrong])
        return self._ask(step, request, text=text)

    @cached_property
    def _secrets(self) -> dict[str, Any]:
        """Read once: each value may come from a password manager."""
        return dict(self.given("secrets"))

    @cached_property
    def _configs(self) -> dict[str, Any]:
        return dict(self.given("configs"))

    def _request(self, purpose: str, running: Mapping[str, Any]) -> Request:
        """As much as it takes to render the file and to evaluate what runs."""
        stack, key, adopted = self.given("name"), self.given("secret_key"), running.get("adopted")
        smoke = dict(self.given("smoke")) if not self._task.check_mode else {}
        checks, recorded = smoke.pop("checks", None), self.number("recorded")
        return Request(
            stack=stack,
            tag=str(self.given("release_tag")),
            running={name: running[name] for name in RUNNING if name in running},
            purpose=purpose,
            dry=bool(self._task.check_mode),
            recorded=recorded,
            scale=self.given("scale") if recorded else {},
            secret_names=secret_names(self._secrets, stack, key, adopted)
            | self.given("secrets_kept"),
            config_names=secret_names(self._configs, stack, key, adopted, "config"),
            smoke=smoke if checks else {},
            nodes=self.given("nodes") if checks else {},
            **{name: self.given(name) for name in ("before", "volumes", "lint_rules")},
        )

    def _whole(self, request: Request, cluster: Mapping[str, Any]) -> Request:
        """With what only a lint or a deployment needs."""
        built = self.given("built")
        images = self.given("images") if built else {}
        # The labels of routes name this network.
        routed = [EDGE] if cluster.get("routes") is not None else []
        numbers: dict[str, Any] = {n: self.number(n) for n in ("serial", "timeout", "pipeline")}
        flags: dict[str, Any] = {
            name: self.flag(name) for name in ("keep_images", "force", "locked", "login", "lint")
        }
        return replace(
            request,
            folder=f"{self.given('dir')}/{request.stack}",
            canary_seconds=float(self.given("canary").get("seconds", 0)),
            networks=sorted({*cluster.get("shared_networks", ()), *routed}),
            encryption=cluster.get("encryption", True),
            nodes=request.nodes or self.given("nodes"),
            built=[images[name] for name in built if name in images],
            ssh_ports=(self.given("host_info").get("ssh") or {}).get("ports") or [],
            defer=self.flag("defer"),
            **numbers,
            **flags,
            **{n: self.given(n) for n in ("recreate", "hooks", "registries", "lint_remarks")},
        )

    def _rendered(self, request: Request, cluster: Mapping[str, Any]) -> str:
        images, settings = self.given("images"), self.given("settings")
        if document := self.given("document"):
            names, routes = (request.secret_names, request.config_names), cluster.get("routes")
            encryption = cluster.get("encryption", True)
            text = complete_stack(document, images, settings, *names, routes, True, encryption)
            return f"{file_head(request.stack, request.tag)}{text}"
        seen = {
            "stack_name": request.stack,
            "settings": settings,
            "image": images,
            "cluster": cluster,
            "release": {"tag": self.given("release_tag")},
            "secret_names": request.secret_names,
        }
        local = {"__stack_path": self.given("template"), "__stack_seen": seen}
        expression = trust_as_template(TEMPLATE)
        return str(self._templar.evaluate_expression(expression, local_variables=local))

    def _ask(
        self, step: str, request: Request, text: str = "", compared: Any = None
    ) -> dict[str, Any]:
        stages = request.purpose == "release" and not request.dry and step != FILES
        inspected = {"probes": [], "images": [], **self._task.args.get("inspected", {})}
        if request.purpose != "judge" and not inspected["images"]:
            inspected["images"] = self.given("image_info")
        answer = self.call(
            {
                "request": asdict(request),
                "text": text,
                "compared": compared,
                "inspected": inspected,
                "skip_checks": skip_checks(self._templar, self.variables),
                "contents": self._contents(request) if stages else {},
            }
        )
        if answer.get("failed"):
            return printing.told(self, answer, self.variables)
        if step in (OBJECTS, FILES):
            return {"changed": answer["changed"]}
        return self._result(request, answer)

    def _contents(self, request: Request) -> dict[str, dict[str, objects.Content]]:
        """What may have to be stored. Secrets that Swarm has already do not travel."""
        missing = request.missing_secrets
        secrets = {n: v for n, v in self._secrets.items() if n in missing} if missing else {}
        return {
            kind: {
                name: objects.content_of(objects.content_bytes(one), objects.template_driver(one))
                for name, one in values.items()
            }
            for kind, values in (
                ("secret", secrets),
                ("config", {} if request.recorded else self._configs),
            )
        }

    def _result(self, request: Request, answer: Mapping[str, Any]) -> dict[str, Any]:
        compared, lint = answer["compared"], answer["lint"]
        plan = ReleasePlan.of(request, compared, lint)
        if lint:
            options = {**request.lint_options(compared), "report": self.given("lint_report")}
            if problem := lint_report.publish(self._display, options, False, lint):
                return printing.refuse(self, problem)
            for warning in lint["warnings"]:
                self._display.warning(warning)
        printing.say(self._display, plan.lines)
        # plan.yml rejects in a task of its own, so that its caller still gets the file's text.
        if plan.rejections and request.purpose == "release":
            return printing.refuse(self, plan.rejections)
        would_change = request.dry and request.purpose == "release" and plan.changes
        changed = bool(answer.get("changed") or would_change)
        return {**compared, "request": asdict(request), "work": asdict(plan), "changed": changed}
