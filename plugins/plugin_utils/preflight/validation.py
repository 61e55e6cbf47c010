# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run preflight's checks of the inventory, of the hosts' facts, and of several stacks together."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Literal

from ansible.errors import AnsibleError

from ...module_utils.credential.plan import VARIABLES
from ...module_utils.lint.ports import check_ports
from ...module_utils.model import bundled
from ...module_utils.model.check_names import named, skipped
from ...module_utils.model.findings import Finding, Level, error
from ...module_utils.model.hosts import InventoryHost, inventory_host
from ...module_utils.model.lint_rules import excused
from ...module_utils.model.ports import DATA_PORT
from ...module_utils.postgres.checks import check_members, check_relabelling
from ...module_utils.preflight import servers
from ...module_utils.preflight.edge import check_edge_nodes, check_led, check_shared_address
from ...module_utils.preflight.inventory import (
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
from ...module_utils.preflight.nodes import Wanted, check_nodes
from ...module_utils.preflight.stacks import check_together
from ...module_utils.preflight.variables import (
    check_services,
    check_stack_names,
    check_texts,
    check_values,
    check_variables,
    stack_names,
)
from ...module_utils.registry import proxies
from ...module_utils.stackfile import compose
from ...module_utils.stackfile.compose_values import ComposeError
from ...module_utils.stackfile.conversion import mistakes
from ...module_utils.stackfile.definition import inventory_variable
from ...module_utils.stackfile.routes import EDGE
from ..runtime.variables import NodeVariables
from ..runtime.vocabulary import (
    known_variables,
    role_variables,
    typed_inputs,
    vocabulary,
)
from ..stackfile.selection import lines_with_undefined, listed_stacks
from .context import Context
from .skip_checks import is_return, skip_checks

VARS = "ansible.builtin.vars"


@dataclass(frozen=True)
class Request:
    """The input of one stage. `ignore` names the lint rules that the stacks ignore."""

    stage: Literal["inventory", "hosts", "together"]
    stack: str = ""
    published_ports: Sequence[int] = ()
    pins: Mapping[str, Sequence[str]] = field(default_factory=dict)
    ignore: Sequence[str] = ()
    force: bool = False

    # For the stage `inventory`, which evaluates the stack file itself to report a template's error.
    compose_variable: str = ""
    services_named: Mapping[str, Iterable[str]] = field(default_factory=dict)
    conditions: Sequence[Finding] = ()
    errors: Sequence[Finding] = ()
    stack_errors: Sequence[Finding] = ()
    from_record: bool = False
    data_port: int = DATA_PORT
    virtual_addresses: Sequence[str] = ()
    edge_nodes: str = ""
    stack_folders: Sequence[str] = ()
    known_variables: Sequence[str] = ()

    # The stage `hosts` compares these with the hosts' facts.
    compose: Mapping[str, Any] | None = None
    address_pool: Sequence[str] = ()
    subnet_size: int = 24
    postgres: bool = False
    guest: bool = False
    route_hosts: Sequence[str] = ()

    # The stage `together` checks that all stacks fit at once, from each one's `Outcome.services`.
    stacks: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Outcome:
    """A stage's findings, the stack's demands, and whether it has an encrypted network."""

    findings: Sequence[Finding] = ()
    services: dict[str, Any] = field(default_factory=dict)
    encrypted: bool = False

    @property
    def errors(self) -> list[Finding]:
        return [finding for finding in self.findings if finding.level == Level.ERROR]

    @property
    def warnings(self) -> list[str]:
        """The warnings in the lint's wording, so that Ansible prints one that both find once."""
        return [finding.with_rule() for finding in self.findings if finding.level == Level.WARNING]


def check(context: Context, request: Request) -> Outcome:
    """Return all findings of the request's stage, without those that the run skips."""
    task_vars, templar = context.values.raw, context.values.templar
    hosts = _hosts(context)
    findings = _as_errors("inventory-variables", [*request.conditions, *request.errors])
    of_stack = len(findings)  # where the findings about the stack's files begin
    findings += _as_errors("stack-files", request.stack_errors)
    where = f"compose file of {request.stack}" if request.stack else "compose file"
    draft = request.compose
    if request.compose_variable:
        try:
            draft = context.lookup(VARS, request.compose_variable)[0]
        except AnsibleError as problem:
            # An error in this value's inputs is already reported.
            if not findings:
                text = _template_error(problem, _template(context))
                findings.append(error(where, text, "Correct it.", "stack-files"))
    document: compose.Compose | None = None
    if draft is not None:
        services = draft.get("services") or {}
        if services:  # a file without any has an error of its own
            findings += named("stack-files", check_services(request.services_named, services))
        findings += named("stack-files", mistakes(draft, where))
        try:
            document = compose.parse(draft)
            findings += named("stack-names", check_objects(draft, request.stack))
            if request.stack:
                findings += named("stack-names", check_service_names(document, request.stack))
        except ComposeError:
            # Errors in the stack's files are already reported.
            if not (request.errors or request.stack_errors):
                texts = compose.problems(draft)
                findings += [error(where, text, "Correct it.", "stack-files") for text in texts]
    if request.from_record:
        document = None
        findings[of_stack:] = [_as_warning(one) for one in findings[of_stack:]]
    if request.stage == "inventory":
        findings += _check_inventory(context, request, hosts, document)
    elif request.stage == "together":
        stacks = {name: compose.parse({"services": of}) for name, of in request.stacks.items()}
        findings += check_together(stacks, hosts, request.pins)
    else:
        ports, stack = request.published_ports, request.stack
        given = _inputs(hosts, proxies.VARIABLES, task_vars["hostvars"]) if ports else {}
        wanted = Wanted(
            stack,
            document,
            ports,
            given,
            pins=request.pins,
            address_pool=request.address_pool,
            subnet_size=request.subnet_size,
            guest=request.guest,
        )
        findings += check_nodes(hosts, wanted)
        findings += check_members(stack, hosts) if request.postgres else []
        # site.yml applies the labels whichever stack it releases.
        findings += check_relabelling(hosts) if document and not request.guest else []
        if request.route_hosts:
            listed = {one.name for one in listed_stacks(task_vars, templar)}
            findings += check_led(request.route_hosts, stack, listed, hosts)
    findings = excused(findings, request.ignore, request.force, is_return(task_vars))
    findings = skipped(findings, skip_checks(templar, task_vars))
    encrypted = bool(servers.encrypted_networks(document))
    return Outcome(findings, _demands(draft), encrypted)


def _template(context: Context) -> str:
    """Return the path of the stack's template, or "" if the play has none."""
    with suppress(AnsibleError):
        return str(context.lookup(VARS, "__inputs")[0]["template"])
    return ""


def _hosts(context: Context) -> list[InventoryHost]:
    """Return the inventory's hosts, managers first."""
    hostvars = NodeVariables(context.values.raw["hostvars"])
    groups = {"managers": context.run.managers, "workers": context.run.workers}
    return [
        inventory_host(name, group, hostvars[name])
        for group, names in groups.items()
        for name in names
    ]


def _check_inventory(
    context: Context, request: Request, hosts: list[InventoryHost], document: compose.Compose | None
) -> list[Finding]:
    task_vars, templar = context.values.raw, context.values.templar
    spread = document is not None and any(
        preference == "node.labels.zone"
        for service in document.services.values()
        for preference in service.preferences
    )
    inputs, roles = role_variables()
    typed = typed_inputs()
    stacks = stack_names(request.stack_folders) | {request.stack} - {""}
    listed = {one.name for one in listed_stacks(task_vars, templar)}
    stacks |= listed
    has_edge = EDGE in {*listed, request.stack}
    words = [name for name, word in vocabulary()[0].items() if not word.scoped]
    words += request.known_variables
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
            request.published_ports,
            {host.ssh_port for host in hosts},
            request.data_port,
        ),
        *named(
            "inventory-edge",
            check_shared_address(request.virtual_addresses, hosts, has_edge),
            check_edge_nodes(groups.get(EDGE, []), request.edge_nodes, hosts) if has_edge else (),
        ),
        *named("stack-names", check_stack_names(stacks, inputs)),
        *named(
            "inventory-variables",
            check_texts({n: task_vars[n] for n in VARIABLES.values() if task_vars.get(n)}),
            check_variables(hosts, known, prefixes),
            check_values(_inputs(hosts, typed, hostvars), typed),
        ),
    ]


def _as_errors(check_name: str, findings: Iterable[Finding]) -> list[Finding]:
    return [error(found.where, found.problem, found.remedy, check_name) for found in findings]


def _as_warning(finding: Finding) -> Finding:
    """Turn an error in a stack's files into a warning, for a run that does not deploy them."""
    if finding.level != Level.ERROR:
        return finding
    remedy = f"{finding.remedy} This run uses the cluster's record instead, and may have "
    remedy += "no probe and no smoke test."
    return replace(finding, level=Level.WARNING, remedy=remedy)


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
    """Return what the services need of the cluster, and none of their secret values."""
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
            # A value that uses a role's defaults cannot be evaluated yet. That role checks it.
            with suppress(AnsibleError):
                found[host.name][name] = hostvars[host.name][name]
    return found
