# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""preflight: see the module of that name for its documentation."""

import dataclasses
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.loader import lookup_loader

from ..module_utils.credential.plan import VARIABLES
from ..module_utils.lint.ports import check_ports
from ..module_utils.model import bundled
from ..module_utils.model.check_names import named, rejections, skipped
from ..module_utils.model.findings import Finding, Level, error
from ..module_utils.model.hosts import InventoryHost, inventory_host
from ..module_utils.model.lint_rules import excused
from ..module_utils.model.ports import DATA_PORT
from ..module_utils.postgres.checks import check_members, check_relabelling
from ..module_utils.preflight import servers
from ..module_utils.preflight.edge import check_edge_nodes, check_led, check_shared_address
from ..module_utils.preflight.inventory import (
    check_addresses,
    check_firewall,
    check_group_names,
    check_groups,
    check_host_variables,
    check_names,
    check_objects,
    check_placement_variables,
    check_service_names,
)
from ..module_utils.preflight.nodes import Wanted, check_nodes
from ..module_utils.preflight.stacks import check_together
from ..module_utils.preflight.variables import (
    check_services,
    check_stack_names,
    check_texts,
    check_values,
    check_variables,
    stack_names,
)
from ..module_utils.registry import proxies
from ..module_utils.stackfile import compose
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.stackfile.conversion import mistakes
from ..module_utils.stackfile.definition import inventory_variable
from ..module_utils.stackfile.routes import EDGE
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.skip_checks import is_return, skip_checks
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.variables import NodeVariables
from ..plugin_utils.runtime.vocabulary import (
    known_variables,
    role_variables,
    typed_inputs,
    vocabulary,
)
from ..plugin_utils.stackfile.selection import lines_with_undefined, listed_stacks

ERRORS: dict[str, Any] = {
    "type": "list",
    "elements": "dict",
    "default": [],
    "options": {
        "where": {"type": "str", "required": True},
        "problem": {"type": "str", "required": True},
        "remedy": {"type": "str", "required": True},
    },
}
SPEC: dict[str, Any] = {
    "stage": {"type": "str", "choices": ["inventory", "hosts", "together"], "required": True},
    "managers": {"type": "list", "elements": "str"},
    "workers": {"type": "list", "elements": "str"},
    "stack": {"type": "str", "default": ""},
    "compose": {"type": "dict"},
    "compose_variable": {"type": "str"},
    "services_named": {"type": "dict", "default": {}},
    "stacks": {"type": "dict", "default": {}},
    "published_ports": {"type": "list", "elements": "int", "default": []},
    "data_port": {"type": "int"},
    "address_pool": {"type": "list", "elements": "str", "default": []},
    "subnet_size": {"type": "int", "default": 24},
    "pins": {"type": "dict", "default": {}},
    "postgres": {"type": "bool", "default": False},
    "guest": {"type": "bool", "default": False},
    "edge": {
        "type": "dict",
        "default": {},
        "apply_defaults": True,
        "options": {
            "addresses": {"type": "list", "elements": "str", "default": []},
            "nodes": {"type": "str", "default": ""},
            "names": {"type": "list", "elements": "str", "default": []},
        },
    },
    "errors": ERRORS,
    "stack_errors": ERRORS,
    "from_record": {"type": "bool", "default": False},
    "conditions": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "where": {"type": "str", "required": True},
            "holds": {"type": "bool", "required": True},
            "problem": {"type": "str", "required": True},
            "remedy": {"type": "str", "required": True},
        },
    },
    "stack_folders": {"type": "list", "elements": "str", "default": []},
    "known_variables": {"type": "list", "elements": "str", "default": []},
    "ignore": {"type": "list", "elements": "str", "default": []},
    "force": {"type": "bool", "default": False},
    "fail": {"type": "bool", "default": True},
}


class ActionModule(ControllerAction):
    """Works on the controller alone."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hosts = self._hosts(args, task_vars)
        findings = [
            error(entry["where"], entry["problem"], entry["remedy"], "inventory-variables")
            for entry in args["conditions"]
            if not entry["holds"]
        ]
        findings += named("inventory-variables", [error(**one) for one in args["errors"]])
        of_stack = len(findings)  # where the findings about the stack's files begin
        findings += named("stack-files", [error(**one) for one in args["stack_errors"]])
        where = f"compose file of {args['stack']}" if args["stack"] else "compose file"
        if name := args["compose_variable"]:
            try:
                args["compose"] = self._evaluated(name, task_vars)
            except AnsibleError as problem:
                # An error in this value's inputs is already reported.
                if not findings:
                    text = _template_error(problem, self._template(task_vars))
                    findings.append(error(where, text, "Correct it.", "stack-files"))
        document: compose.Compose | None = None
        if args["compose"] is not None:
            services = args["compose"].get("services") or {}
            if services:  # a file without any has an error of its own
                findings += named("stack-files", check_services(args["services_named"], services))
            findings += named("stack-files", mistakes(args["compose"], where))
            try:
                document = compose.parse(args["compose"])
                findings += named("stack-names", check_objects(args["compose"], args["stack"]))
                if args["stack"]:
                    findings += named("stack-names", check_service_names(document, args["stack"]))
            except ComposeError:
                # Errors in the stack's files are already reported.
                if not (args["errors"] or args["stack_errors"]):
                    texts = compose.problems(args["compose"])
                    findings += [error(where, text, "Correct it.", "stack-files") for text in texts]
        if args["from_record"]:
            document = None
            findings[of_stack:] = [_as_warning(one) for one in findings[of_stack:]]
        if args["stage"] == "inventory":
            findings += self._check_inventory(args, hosts, document, task_vars)
        elif args["stage"] == "together":
            stacks = {name: compose.parse({"services": of}) for name, of in args["stacks"].items()}
            findings += check_together(stacks, hosts, args["pins"])
        else:
            ports, stack = args["published_ports"], args["stack"]
            given = _inputs(hosts, proxies.VARIABLES, task_vars["hostvars"]) if ports else {}
            same = {key: args[key] for key in ("pins", "address_pool", "subnet_size", "guest")}
            wanted = Wanted(stack, document, ports, given, **same)
            findings += check_nodes(hosts, wanted)
            findings += check_members(stack, hosts) if args["postgres"] else []
            # site.yml applies the labels whichever stack it releases.
            findings += check_relabelling(hosts) if document and not args["guest"] else []
            if args["edge"]["names"]:
                listed = {one.name for one in listed_stacks(task_vars, self._templar)}
                findings += check_led(args["edge"]["names"], stack, listed, hosts)
        findings = excused(findings, args["ignore"], args["force"], is_return(task_vars))
        findings = skipped(findings, skip_checks(self._templar, task_vars))
        result = _result(self, findings, args["fail"])
        # A failed result is printed, so add no data to it.
        if result.get("failed"):
            return result
        encrypted = bool(servers.encrypted_networks(document))
        return {**result, "services": _demands(args["compose"]), "encrypted": encrypted}

    def _evaluated(self, name: str, task_vars: Mapping[str, Any]) -> Any:
        """Evaluate a variable now, separately from the task's arguments."""
        lookup = lookup_loader.get(
            "ansible.builtin.vars", loader=self._loader, templar=self._templar
        )
        return lookup.run([name], task_vars)[0]

    def _template(self, task_vars: Mapping[str, Any]) -> str:
        """Return the path of the stack's template, or "" if the play has none."""
        with suppress(AnsibleError):
            return str(self._evaluated("__inputs", task_vars)["template"])
        return ""

    def _hosts(self, args: Mapping[str, Any], task_vars: Mapping[str, Any]) -> list[InventoryHost]:
        """Return the inventory's hosts, managers first."""
        hosts: list[InventoryHost] = []
        hostvars = NodeVariables(task_vars["hostvars"])
        for group in ("managers", "workers"):
            names = args[group]
            for name in task_vars["groups"].get(group, []) if names is None else names:
                hosts.append(inventory_host(name, group, hostvars[name]))
        return hosts

    def _check_inventory(
        self,
        args: Mapping[str, Any],
        hosts: list[InventoryHost],
        document: compose.Compose | None,
        task_vars: Mapping[str, Any],
    ) -> list[Finding]:
        spread = document is not None and any(
            preference == "node.labels.zone"
            for service in document.services.values()
            for preference in service.preferences
        )
        inputs, roles = role_variables()
        typed = typed_inputs()
        stacks = stack_names(args["stack_folders"]) | {args["stack"]} - {""}
        listed = {one.name for one in listed_stacks(task_vars, self._templar)}
        stacks |= listed
        has_edge = EDGE in {*listed, args["stack"]}
        words = [name for name, word in vocabulary()[0].items() if not word.scoped]
        words += args["known_variables"]
        known = known_variables(words, inputs, stacks)
        # Inventories often have their own variables that begin with a common name.
        owners = {name for name in stacks if name in listed or not bundled.describe(name).marker}
        prefixes = [inventory_variable(name, "") for name in [*roles, *sorted(owners)]]
        hostvars, groups = task_vars["hostvars"], task_vars["groups"]
        return [
            *named(
                "inventory-groups",
                check_groups(hosts),
                check_names(hosts, groups),
                check_group_names(hosts, groups),
            ),
            *named(
                "inventory-hosts",
                *(
                    check_host_variables(name, hostvars[name])
                    for name in dict.fromkeys(host.name for host in hosts)
                ),
                check_addresses(hosts),
                check_firewall(hosts),
                check_placement_variables(hosts, spread),
            ),
            *check_ports(
                document,
                args["published_ports"],
                {host.ssh_port for host in hosts},
                args["data_port"] or DATA_PORT,
            ),
            *named(
                "inventory-edge",
                check_shared_address(args["edge"]["addresses"], hosts, has_edge),
                check_edge_nodes(groups.get(EDGE, []), args["edge"]["nodes"], hosts)
                if has_edge
                else (),
            ),
            *named("stack-names", check_stack_names(stacks, inputs)),
            *named(
                "inventory-variables",
                check_texts({n: task_vars[n] for n in VARIABLES.values() if task_vars.get(n)}),
                check_variables(hosts, known, prefixes),
                check_values(_inputs(hosts, typed, hostvars), typed),
            ),
        ]


def _as_warning(finding: Finding) -> Finding:
    """Turn an error in a stack's files into a warning, for a run that does not deploy them."""
    if finding.level != Level.ERROR:
        return finding
    remedy = f"{finding.remedy} This run uses the cluster's record instead, and may have "
    remedy += "no probe and no smoke test."
    return dataclasses.replace(finding, level=Level.WARNING, remedy=remedy)


def _template_error(problem: BaseException, template: str) -> str:
    """Return Ansible's error for a template, with the line number if it is known."""
    text, line = "", None
    reason: BaseException | None = problem
    while reason:
        text = getattr(reason, "message", text)
        line = getattr(reason, "lineno", line)
        reason = reason.__cause__
    text = " ".join(text.split()).rstrip(".")
    line = line or " or ".join(map(str, lines_with_undefined(Path(template), text)))
    return f"line {line} of its template: {text}" if line else text


def _demands(document: Mapping[str, Any] | None) -> dict[str, Any]:
    """Return the services for the stage `together`, without their secret environments."""
    services = (document or {}).get("services")
    if not isinstance(services, Mapping):
        return {}
    return {
        name: {key: body[key] for key in ("image", "deploy", "ports") if key in body}
        for name, body in services.items()
        if isinstance(body, Mapping)
    }


def _inputs(
    hosts: Iterable[InventoryHost], names: Collection[str], hostvars: Mapping[str, Any]
) -> dict[str, dict[str, Any]]:
    """Return {host: {role input: value}} for the inventory's inputs that can be evaluated now."""
    found: dict[str, dict[str, Any]] = {}
    for host in hosts:
        found[host.name] = {}
        for name in host.variables.intersection(names):
            # The role itself validates a value that depends on the role's own variables.
            with suppress(AnsibleError):
                found[host.name][name] = hostvars[host.name][name]
    return found


def _result(action: ControllerAction, findings: list[Finding], fail: bool) -> dict[str, Any]:
    """Return the task's result: the findings by level, or only the errors if the task fails."""
    by_level = {
        level: [str(finding) for finding in findings if finding.level == level]
        for level in (Level.ERROR, Level.NOTICE)
    }
    result: dict[str, Any] = {
        "changed": False,
        "findings": [finding.to_json() for finding in findings],
        "errors": by_level[Level.ERROR],
        "notices": by_level[Level.NOTICE],
    }
    # Use the lint's wording, so that Ansible prints a warning only once if both find it.
    if warnings := [one.with_rule() for one in findings if one.level == Level.WARNING]:
        result["warnings"] = warnings
    if by_level[Level.ERROR] and fail:
        errors = [one for one in findings if one.level == Level.ERROR]
        return printing.refuse(action, rejections("inventory-variables", errors))
    return result
