# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the arguments of release/inputs.py from the stacks' files and Ansible's variables."""

import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ...module_utils.dialect.files import missing_variables
from ...module_utils.jobs import schedules
from ...module_utils.lint import database_images
from ...module_utils.model import bundled
from ...module_utils.model.codec import encode
from ...module_utils.model.findings import Finding, error
from ...module_utils.preflight import definition_names
from ...module_utils.preflight.definition_keys import check_evaluated
from ...module_utils.preflight.edge import check_edge_values
from ...module_utils.preflight.inventory import check_tags
from ...module_utils.preflight.refusals import typed_replicas
from ...module_utils.preflight.stacks import check_pins
from ...module_utils.preflight.variables import check_overrides, check_profiles, check_services
from ...module_utils.release.from_record import from_record
from ...module_utils.release.inputs import (
    Asked,
    definition_of,
    laid_over,
    services_mentioned,
    services_named,
    stack_inputs,
    variable_tag,
)
from ...module_utils.stackfile import databases, private_ports
from ...module_utils.stackfile.completion import completed
from ...module_utils.stackfile.compose import WITHHELD, parse
from ...module_utils.stackfile.compose_values import ComposeError
from ...module_utils.stackfile.conversion import TEMPLATE
from ...module_utils.stackfile.definition import FILE, VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import SECRET_KEYS, Definition
from ...module_utils.stackfile.postgres_proxy import PROXY
from ...module_utils.stackfile.route_values import observed_gateways, without_gateways
from ...module_utils.stackfile.routes import EDGE, labels_of
from ...module_utils.stackfile.schema import as_list
from .. import _compat
from ..applications import env_advice, on_server, public_secrets, unbuilt_files
from ..applications import lint as application_lint
from ..databases import postgres
from ..output import masks, printing
from ..runtime.variables import facts_of_nodes, node_facts
from ..stackfile import as_typed, env_files, instances, plain_stacks
from ..stackfile.selection import (
    NO_DEFINITION,
    content_of,
    defined,
    entry_of,
    listed_stacks,
    shared_networks,
    text_of,
)
from .default_images import default_images
from .resolved_stack import ResolvedStack
from .stack_reader import of_inventory, stored_files, with_env

# The keys that an inventory can override, as NAME_settings and so on.
OVERRIDES = ("settings", "images", "build_args")


@dataclass
class Described:
    """A stack's definition as derived from its files, and their errors.

    For a plain stack, `tag_from` is the result of variable_tag, `files` and `passed_over` are file
    names, and `tagged` are the services whose images get `-e tag` through a variable.
    """

    definition: Definition
    tag_from: dict[str, Any] = field(default_factory=dict)
    tagged: list[str] = field(default_factory=list)
    files: list[str] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)
    remarks: list[Finding] = field(default_factory=list)
    document: dict[str, Any] = field(default_factory=dict)
    read_files: list[str] = field(default_factory=list)  # without those in the vault


def take(
    loader: DataLoader,
    templar: Templar,
    variables: Mapping[str, Any],
    stacks: Iterable[Mapping[str, str]],
    asked: Mapping[str, Any],
    running: Mapping[str, Any],
    lenient: bool = False,
) -> dict[str, dict[str, Any]]:
    """Return the resolved inputs by stack name. Each of `stacks` is {name, file, folder}.

    Each value is a ResolvedStack as JSON. `asked` has the fields of Asked, and `running`
    has what stack_lock or stack_release returned, by stack name.

    A stack with a `problem` instead of a `file` is taken without its definition. With `lenient` so
    is one whose definition cannot be evaluated. Raises DefinitionError and MissingReleaseError.
    """
    asked = dict(asked)
    replicas = typed_replicas(_compat.extra_variables()) if asked.pop("scaled", False) else {}
    edge = any(one.name == EDGE for one in listed_stacks(variables, templar))
    requested = Asked(replicas=replicas, **asked)
    taken: dict[str, ResolvedStack] = {}
    for stack in stacks:
        name, problem = stack["name"], stack.get("problem", "")
        own = templar.copy_with_new_env(
            available_variables={**variables, "stack": name, "__stack": name}
        )
        state = running.get(name) or {}
        try:
            found = None if problem else _resolve_stack(loader, own, stack, requested, state, edge)
        except AnsibleError as failure:
            if not lenient:
                raise
            found, problem = None, failure.message
        found = found or _without_definition(name, problem, requested, state)
        if requested.recorded and found.errors:
            found = replace(found, **from_record(name, state))
        taken[name] = _with_paths(own, stack["folder"], found)
    shared = shared_networks(loader, variables, templar)
    for name, findings in check_pins({name: one.pins for name, one in taken.items()}).items():
        taken[name].errors.extend(as_data(findings))
    return {
        name: replace(one, shared_networks=sorted({*one.shared_networks, *shared})).to_json()
        for name, one in taken.items()
    }


def announce(display: Any, stacks: Mapping[str, Mapping[str, Any]]) -> None:
    """Print which recorded release a rollback leads to."""
    for one in stacks.values():
        if recorded := one["recorded"]:
            text = (
                f"rolling back to release {recorded['number']} ({one['tag']}, {recorded['when']})"
            )
            printing.say(display, text)


def _with_paths(templar: Templar, folder: str, stack: ResolvedStack) -> ResolvedStack:
    """Add a stack's paths, and the names of the secrets that the inventory gives."""
    given = templar.available_variables.get(inventory_variable(stack.name, "secrets"))
    if isinstance(given, str):
        given = templar.template(given, fail_on_undefined=False)
    paths = {name: os.path.join(folder, path) for name, path in stack.hooks.items()}
    own = [*(os.path.join(folder, name) for name in (FILE, TEMPLATE)), *paths.values()]
    read = {
        os.path.relpath(one, folder) for one in (*stack.read_files, *own) if os.path.isfile(one)
    }
    return replace(
        stack,
        folder=folder,
        read_files=sorted(read),
        template=os.path.join(folder, TEMPLATE),
        hook_files={name: path for name, path in paths.items() if os.path.exists(path)},
        given_secrets=list(given) if isinstance(given, Mapping) else [],
    )


def _without_definition(
    name: str, problem: str, asked: Asked, running: Mapping[str, Any]
) -> ResolvedStack:
    """Return a stack's inputs from the cluster's record alone."""
    before = (running.get("current") or {}).get("tag_from")
    # Assume the files' last recorded tag, so that the next site.yml does not undo a rollback.
    tag_from = variable_tag(name, asked, running, before["files"]) if before else {}
    inputs = stack_inputs(name, Definition(), {}, asked, running, tag_from)
    finding = error(f"stack {name}", " ".join(problem.split()), "Its hooks do not run.")
    return ResolvedStack(
        **encode(inputs), file=str(NO_DEFINITION), errors=as_data([finding]), unread=problem
    )


def describe(
    templar: Templar,
    stack: Mapping[str, str],
    definition: Definition,
    asked: Asked,
    running: Mapping[str, Any],
    edge: bool = False,
) -> Described:
    """Return the definition derived from a stack's files, merged with its definition.yml.

    Raises MissingReleaseError.
    """
    name, folder = stack["name"], stack["folder"]
    if not plain_stacks.is_plain(folder):
        definition = replace(definition, default_images=default_images(folder, definition, ()))
        template = Described(definition, remarks=plain_stacks.beside_template(folder))
        if definition.is_compose:
            text, remedy = f"{TEMPLATE} is not translated", "Use a plain file, or take the key out."
            template.findings.append(error(f"{folder}/{FILE}: {VARIABLE}.dialect", text, remedy))
        return _without_ignored_files(templar, stack, template)
    given, findings = of_inventory(templar, name, ("env", env_files.PART))
    texts = given.get(env_files.PART, {})
    findings += env_files.check_variable(inventory_variable(name, env_files.PART), texts)
    stored = stored_files(templar, stack)
    if findings:
        # Stop here, or every variable of the stack file would be reported as missing.
        return Described(definition, findings=findings)
    env = postgres.completed_env(templar, stack, given.get("env", {}))
    if name == EDGE:
        own = plain_stacks.values_of(folder, definition, {})
        findings += check_edge_values(env if isinstance(env, Mapping) else {}, own)
    variable = inventory_variable(name, "env")
    values, wrong = plain_stacks.given_values(env, variable)
    if definition.strict_env and isinstance(env, Mapping):
        findings += check_overrides(
            variable, env, plain_stacks.names_of(folder, definition, stored)
        )
    findings += wrong
    tag_variable = str(definition.tag_variable or plain_stacks.TAG_VARIABLE)
    first = None if definition.tag is None else str(definition.tag)
    file_tag = plain_stacks.values_of(folder, definition, values, stored).get(tag_variable, first)
    tag_from = variable_tag(name, asked, running, file_tag)
    if tag_from["value"] is not None:
        values[tag_variable] = str(tag_from["value"])
    plain = on_server.read(folder, definition, values, name, stored)
    masks.note_names(plain.names)
    findings += plain.read.findings
    derived: dict[str, Any] = {}
    if not findings:
        try:
            document = _as_published(templar, name, plain.read.document, definition, edge)
            derived = definition_of(document, plain.read.builds, name, str(plain.beside))
        except ComposeError as problem:
            findings.append(error(f"{folder}/{plain.files[0]}", str(problem), "Correct it."))
        else:
            if edge and definition.is_compose and definition.routes:
                derived["settings"]["port"] = 0  # the checks go through the route
            if WITHHELD in document:
                plain.read.remarks += _check_smoke(folder, _completed(definition, derived))
            if definition.databases:
                derived["images"][PROXY] = postgres.proxy_image(templar)
            services = list(plain.read.document["services"])
            for named, known in (
                (services_named(definition), services),
                (services_mentioned(definition), [*services, *sorted(plain.read.resting)]),
            ):
                places = {f"{folder}/{FILE}: {VARIABLE}.{part}": of for part, of in named.items()}
                findings += check_services(places, known)
            findings += check_profiles(f"{folder}/{FILE}", definition.jobs, plain.read.resting)
    if (
        asked.tag is not None
        and not findings
        and not derived["build"]
        and not plain.uses(tag_variable)
    ):
        text = f"nothing in {', '.join(plain.files)} has a tag that could be set"
        remedy = f"Write it as a variable, for example image: shop/web:${{{tag_variable}}}."
        findings.append(error("tag", text, remedy))
    described = _completed(definition, derived)
    defaults = default_images(folder, described, values.values())
    if definition.databases and postgres.is_default_proxy(templar, described.images.get(PROXY)):
        defaults.append(PROXY)
    described = replace(
        described,
        default_images=defaults,
        # A service that a profile leaves out takes its routes and links with it.
        routes=[one for one in described.routes if one["service"] not in plain.read.resting],
        links=[one for one in described.links if one["service"] not in plain.read.resting],
    )
    # One run lists all that is wrong. A digit is valid as a port, a count and a tag.
    stand_ins = dict.fromkeys(missing_variables(findings), "1")
    if stand_ins or not findings:
        paths = [Path(folder, file) for file in plain.files]
        known_values = plain_stacks.values_of(folder, definition, values, stored) | stand_ins
        copies = {
            Path(os.path.normpath(stored.root / key)): text.encode().decode("utf-8-sig")
            for key, text in stored.texts.items()
        }
        linted = application_lint.check(paths, definition, known_values, copies)
        if not running.get("running"):  # the data of a running stack depends on its secrets
            linted += public_secrets.check(paths, definition, known_values, copies)
        plain.read.remarks += env_advice.for_stack(linted, name)
    if not findings:
        entry = entry_of(name, templar)
        if entry.folder != name and entry.folder not in {one.name for one in bundled.STACKS}:
            inherited = plain_stacks.names_of(folder, definition, stored).keys() - values.keys()
            plain.read.remarks += instances.check(entry, plain, stored, inherited, running)
    tagged: list[str] = []
    if asked.tag is not None and not findings:
        retagged = {**values, tag_variable: "other"}
        other = on_server.read(folder, definition, retagged, name, stored).read
        typed_now, otherwise = (
            {name: body.get("image") for name, body in variant.document.get("services", {}).items()}
            for variant in (plain.read, other)
        )
        tagged = [name for name, image in typed_now.items() if image != otherwise.get(name)]
    result = Described(
        described,
        tag_from,
        tagged,
        plain.files,
        plain.passed_over,
        findings,
        plain.read.remarks,
        plain.read.document,
        _read_files(plain, stored),
    )
    return result if findings else _without_ignored_files(templar, stack, result, plain)


def _read_files(plain: plain_stacks.PlainStack, stored: env_files.Stored) -> list[str]:
    configs = stored.files_of(plain.read.document, "configs", plain.beside).values()
    paths = [*plain.sources, *(file.path for file in plain.value_files)]
    paths += [stored.root / key for key in configs]
    return [str(path) for path in paths if not stored.has(path)]


def _without_ignored_files(
    templar: Templar,
    stack: Mapping[str, str],
    described: Described,
    plain: plain_stacks.PlainStack | None = None,
) -> Described:
    """Keep the env files and secrets' files that git ignores out of the stack's builds."""
    if not described.definition.build:
        return described
    template = Path(stack["folder"], TEMPLATE)
    builds, findings = unbuilt_files.guarded(
        described.definition.build,
        stored_files(templar, stack),
        described.document.get("services", {}),
        plain.env_files if plain else [],
        plain.uses if plain else lambda name: name in text_of(template),
    )
    if templar.available_variables.get("images_mode") in ("pull", "load"):
        findings = []
    definition = replace(described.definition, build=builds)
    return replace(described, definition=definition, remarks=[*described.remarks, *findings])


def _completed(definition: Definition, derived: Mapping[str, object]) -> Definition:
    """Lay a definition over the one that was derived from its stack file."""
    return Definition.of(laid_over(derived, definition.written))


def _as_published(
    templar: Templar, name: str, written: dict[str, Any], definition: Definition, edge: bool
) -> dict[str, Any]:
    """Return a stack file with the ports that a release publishes. Raises ComposeError.

    While the services are unknown, all count as open, so that no running stack is rejected.
    """
    services = parse(written).services.values()
    if not any(service.ports or service.withheld_ports for service in services):
        return written
    routes = labels_of(name, definition.routes) if edge else None
    routed = completed(written, {}, {}, {}, {}, routes)
    document = private_ports.declaring(routed, definition.public_ports)
    variables = templar.available_variables
    managers = (variables.get("groups") or {}).get("managers") or ()
    facts = [node_facts(variables["hostvars"], host) for host in managers]
    # Only a manager that has listed the services has the fact `ports`.
    seen = [info["stacks"] for info in facts if "ports" in info]
    is_new = {info.get("swarm", {}).get("state") for info in facts} == {"inactive"}
    running = [stacks[name]["services"] for stacks in seen if name in stacks]
    found = private_ports.find(document, running[0] if running else {})
    if not (seen or is_new):
        found = [replace(port, is_open=True) for port in found]
    return private_ports.applied(document, found)


def _check_smoke(folder: str, definition: Definition) -> list[Finding]:
    """Reject a probe or smoke test that could reach its stack only through a withheld port."""
    has_checks = definition.smoke or definition.probe is not None
    if not has_checks or definition.settings.get("port") or definition.routes:
        return []
    text = "its probe or smoke test has no port, because the stack's ports are private"
    remedy = "Give the stack a route, list a port under `public_ports`, or drop probe and smoke."
    return [error(f"{folder}/{FILE}", text, remedy, "port-withheld")]


def _read_definition(
    loader: DataLoader, templar: Templar, file: str
) -> tuple[Definition, list[Finding]]:
    """Evaluate a definition.yml. Return its valid keys, and the errors of the others."""
    content = content_of(loader, file)[VARIABLE]
    written = defined(loader, templar, file, content.keys() - SECRET_KEYS)
    for key in SECRET_KEYS:
        values = content.get(key) or {}
        written[key] = list(values if isinstance(values, Mapping) else templar.template(values))
    invalid = check_evaluated(file, written)
    valid = {key: value for key, value in written.items() if key not in invalid}
    return Definition.of(valid), [one for found in invalid.values() for one in found]


def _without_gateways(definition: Definition, variables: Mapping[str, Any]) -> Definition:
    """Take the addresses from which the nodes' IPv6 clients arrive out of the allow lists."""
    if not (definition.private_allow or any(route.get("allow") for route in definition.routes)):
        return definition
    gateways = observed_gateways(facts_of_nodes(variables))
    routes = [
        {**route, "allow": without_gateways(as_list(allow), gateways)}
        if (allow := route.get("allow"))
        else route
        for route in definition.routes
    ]
    listed = without_gateways(definition.private_allow, gateways)
    return replace(definition, routes=routes, private_allow=listed)


def _resolve_stack(
    loader: DataLoader,
    templar: Templar,
    stack: Mapping[str, str],
    asked: Asked,
    running: Mapping[str, Any],
    edge: bool,
) -> ResolvedStack:
    name = stack["name"]
    content = content_of(loader, stack["file"])[VARIABLE]
    # An inventory's settings may refer to the stack's definition.
    templar = templar.copy_with_new_env(
        available_variables={**templar.available_variables, VARIABLE: content}
    )
    templar, env = with_env(templar, stack, content)
    definition, invalid = _read_definition(loader, templar, stack["file"])
    entry = entry_of(name, templar)
    definition = instances.with_domain(definition, entry.domain)
    if entry.private is not None:
        definition = Definition.of({**definition.written, "private": entry.private})
    if definition.databases:
        invalid += postgres.check_databases(templar, stack, definition)
    described = describe(templar, stack, definition, asked, running, edge)
    derived = [*definition.derived_secrets, *databases.secret_names(definition.databases)]
    described.definition = replace(described.definition, derived_secrets=derived)
    described.definition = _without_gateways(described.definition, templar.available_variables)
    described.findings += invalid
    masks.note_names(described.definition.names)
    given = templar.available_variables.get(inventory_variable(name, "secrets"), {})
    if not isinstance(given, Mapping | str) or (isinstance(given, str) and "{{" not in given):
        remedy = "Write NAME: value below it, or take it out."
        where = inventory_variable(name, "secrets")
        described.findings.append(error(where, "it is not a dictionary", remedy))
    inventory, wrong = of_inventory(templar, name, OVERRIDES)
    inputs = stack_inputs(
        name,
        described.definition,
        inventory,
        asked,
        running,
        described.tag_from,
        edge,
        described.tagged,
    )
    findings = [*wrong, *described.findings, *check_tags({"tag": inputs.tag})]
    findings += schedules.check_definition(
        f"{stack['file']}: {VARIABLE}.schedule", definition.schedule
    )
    for part, given in inventory.items():
        known = getattr(described.definition, part)
        findings += check_overrides(inventory_variable(name, part), given, known)
    variables = templar.available_variables
    if isinstance(env, Mapping):
        # given_values has already reported the floats.
        env = {key: value for key, value in env.items() if not isinstance(value, float)}
    secrets = variables.get(inventory_variable(name, "secrets"))
    typed = {"env": env, "build_args": inventory.get("build_args"), "secrets": secrets}
    for part, given in typed.items():
        for finding in as_typed.check_inventory(loader, variables, name, part, given):
            (described.remarks if finding.rule else findings).append(finding)
    remarks = described.remarks
    if not findings:
        hosts = (variables.get("groups") or {}).get("all") or ()
        remarks += definition_names.unknown_names(definition, inputs.secrets, hosts)
    if not findings and described.document:
        remarks += definition_names.unknown_settings(definition)
        remarks += definition_names.unknown_ports(definition, described.document)
        remarks += definition_names.unknown_volumes(name, described.document, inputs.backup)
        remarks += database_images.check_versions(parse(described.document), inputs.upstream)
    return ResolvedStack(
        **encode(inputs),
        definition=definition,
        file=stack["file"],
        files=described.files,
        read_files=described.read_files,
        passed_over=described.passed_over,
        errors=as_data(findings),
        remarks=as_data(remarks, "level", "rule"),
    )


def as_data(findings: Iterable[Finding], *more: str) -> list[dict[str, str]]:
    """Return findings in the form that preflight takes, with `more` of their fields."""
    keys = ("where", "problem", "remedy", *more)
    return [{key: finding.to_json()[key] for key in keys} for finding in findings]
