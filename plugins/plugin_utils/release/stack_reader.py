# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a plain stack as a release does: with its definition and the inventory's values."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ...module_utils.credential.plan import KEY
from ...module_utils.model import bundled
from ...module_utils.model.findings import Finding, error
from ...module_utils.preflight.stacks import Listed
from ...module_utils.stackfile.definition import VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import (
    COMPOSE_KEYS,
    ENV,
    ENV_KEYS,
    STACK_FILE_KEYS,
    Definition,
)
from ...module_utils.stackfile.routes import EDGE
from ...module_utils.stackfile.schema import as_mapping
from ..applications import on_server, upstreams
from ..backup import rehearsal
from ..databases import postgres
from ..env import instance_files, stack_vault
from ..stackfile import env_files, instances, plain_stacks
from ..stackfile.selection import content_of, defined, entry_of, listed_stacks


def read_stack(
    loader: DataLoader, templar: Templar, stack: Mapping[str, str], tag: str | None = None
) -> plain_stacks.PlainStack:
    """Read the stack {name, folder, file}, where `file` is its definition or ""."""
    name, folder, file = stack["name"], stack["folder"], stack["file"]
    own = content_of(loader, file)[VARIABLE] if file else {}
    templar, given = with_env(templar, stack, own)
    values, _findings = plain_stacks.given_values(given, inventory_variable(name, "env"))
    written = defined(loader, templar, file, STACK_FILE_KEYS) if file else {}
    definition = Definition.of(written)
    if definition.is_compose:
        names = {**templar.available_variables, "stack": name, "__stack": name, VARIABLE: own}
        templar = templar.copy_with_new_env(available_variables=names)
        definition = Definition.of(written | defined(loader, templar, file, COMPOSE_KEYS))
        definition = instances.with_domain(definition, entry_of(name, templar).domain)
    if tag is not None:
        values[str(definition.tag_variable or plain_stacks.TAG_VARIABLE)] = tag
    stored = stored_files(templar, stack)
    plain = on_server.read(folder, definition, values, name, stored)
    upstreams.note_in(plain, folder, definition, values, stored)
    return plain


def with_env(
    templar: Templar, stack: Mapping[str, str], content: Mapping[str, Any]
) -> tuple[Templar, object]:
    """Return (a templar with the variable `stack_env`, the inventory's NAME_env).

    `content` is the unevaluated definition. `describe` reports the errors in these values.
    """
    if not plain_stacks.is_plain(stack["folder"]):
        return templar, {}
    env = of_inventory(templar, stack["name"], ("env",))[0].get("env", {})
    env = postgres.completed_env(templar, stack, env)
    files = Definition.of({key: content.get(key) for key in ENV_KEYS})
    given = plain_stacks.given_values(env, "")[0]
    values = plain_stacks.values_of(stack["folder"], files, given, stored_files(templar, stack))
    variables = {**templar.available_variables, ENV: values}
    return templar.copy_with_new_env(available_variables=variables), env


def stored_files(templar: Templar, stack: Mapping[str, str]) -> env_files.Stored:
    """Return the inventory's NAME_env_files, which are derived for an instance that has none.

    `describe` reports their errors, and an instance that would read production's files.
    """
    name, folder = stack["name"], stack["folder"]
    given = of_inventory(templar, name, (env_files.PART, env_files.NOTES))[0]
    own = env_files.Stored.of(folder, given.get(env_files.PART), given.get(env_files.NOTES))
    entry = entry_of(name, templar)
    if entry.folder == name or entry.folder in {known.name for known in bundled.STACKS}:
        return own
    theirs = of_inventory(templar, entry.folder, (env_files.PART,))[0].get(env_files.PART)
    production = env_files.Stored.of(folder, theirs)
    if env_files.PART not in given:
        with suppress(AnsibleError, OSError, ValueError):
            return _derived_files(templar, stack, entry, production)
    return instance_files.with_shared(own, production, entry.shared)


def _derived_files(
    templar: Templar, stack: Mapping[str, str], entry: Listed, stored: env_files.Stored
) -> env_files.Stored:
    """Derive an instance's files from the `stored` ones of its stack, as add_staging.yml does."""
    loader, variables = DataLoader(), templar.available_variables
    origin = {**stack, "name": entry.folder}
    # With production's texts as its own, the instance can be read.
    borrowing = {**variables, inventory_variable(entry.name, env_files.PART): stored.texts}
    templar = templar.copy_with_new_env(available_variables=borrowing)
    plain = read_stack(loader, _about(templar, entry.name), stack, tag="0")
    if not plain.read.document.get("services"):
        raise ValueError("the stack's files have errors")
    real = read_stack(loader, _about(templar, entry.folder), origin, tag="0")
    production = instance_files.Production(entry.folder, plain, {}, stored)
    domain = next(iter(route_hosts(loader, templar, stack)), "")
    deriver = production.deriver(entry, domain, route_hosts(loader, templar, origin))
    deriver.key = derivation_key(templar, stored)
    env = of_inventory(templar, entry.name, ("env",))[0].get("env", {})
    read = (real.value_files + plain.value_files) if real.read.findings else real.value_files
    keys = [stored.key(file.path) for file in read]
    return instance_files.for_run(production, deriver, plain_stacks.given_values(env, "")[0], keys)


def derivation_key(templar: Templar, production: env_files.Stored) -> str:
    """Return the cluster's key. Only a release creates it, so a lint may have to do without."""
    variables = templar.available_variables
    is_locked = {"guard_running", "__secret_key"} <= variables.keys()
    if is_locked and not variables.get("ansible_check_mode"):
        return str(templar.template(variables["__secret_key"]))
    if KEY in variables:
        return str(templar.template(variables[KEY]))
    file = Path(templar.template(variables.get("credentials_folder", "credentials")), KEY)
    return file.read_text("utf-8").strip() if file.exists() else str(production.texts)


def route_hosts(loader: DataLoader, templar: Templar, stack: Mapping[str, str]) -> list[str]:
    """Return the hosts of a stack's routes, those of redirects last. Raises AnsibleError."""
    if not stack["file"]:
        return []
    content = content_of(loader, stack["file"])[VARIABLE]
    own = with_env(_about(templar, stack["name"], **{VARIABLE: content}), stack, content)[0]
    definition = Definition.of(defined(loader, own, stack["file"], ["routes"]))
    routes = instances.with_domain(definition, entry_of(stack["name"], own).domain).routes
    ordered = sorted(map(as_mapping, routes), key=lambda route: bool(route.get("redirect")))
    return [str(route["host"]) for route in ordered if route.get("host")]


def _about(templar: Templar, name: str, **more: object) -> Templar:
    variables = {**templar.available_variables, "stack": name, "__stack": name, **more}
    return templar.copy_with_new_env(available_variables=variables)


def of_inventory(
    templar: Templar, name: str, parts: Iterable[str]
) -> tuple[dict[str, Any], list[Finding]]:
    """Return the inventory's values for these `parts` of a stack, and their errors.

    A variable that only the managers have also applies on the controller. `env` starts with the
    stack's entry in the list `stacks`.
    """
    variables = templar.available_variables
    managers = (variables.get("groups") or {}).get("managers") or []
    of_manager = variables["hostvars"][managers[0]] if managers else {}
    given: dict[str, Any] = {}
    findings: list[Finding] = []
    for part in parts:
        variable = inventory_variable(name, part)
        try:
            # The whole value is evaluated, so that an undefined variable is reported here.
            if variable in variables:
                given[part] = templar.template(variables[variable])
            elif variable in of_manager:
                given[part] = templar.template(of_manager[variable])
        except AnsibleError as problem:
            text = f"it cannot be evaluated: {problem.message}"
            findings.append(error(variable, text, "Correct it, or define what it needs."))
    if env_files.PART in parts:
        given |= stack_vault.stored_in_this_run(name)
    if "env" in parts:
        own = next((one.env for one in listed_stacks(variables, templar) if one.name == name), {})
        if own and isinstance(given.get("env", {}), Mapping):
            given["env"] = {**own, **given.get("env", {})}
        if name == EDGE and (env := rehearsal.applied(templar, name, given.get("env", {}))):
            given["env"] = env
    return given, findings
