# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find misspelt and invalid variables, and suggest the intended names."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..model import bundled
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..model.text import closest, did_you_mean
from ..stackfile import conversion
from ..stackfile.definition import FILE, inventory_variable
from .stack_folders import stack_files_in

# The inventory variables that are neither extra variables nor role inputs.
INVENTORY_VARIABLES = (
    "backup_identity",
    "backup_key",
    "backup_recipients",
    "node_availability",
    "node_labels",
    "notifications",
    "notify",
    "other_variables",
    "project_name",
    "registries",
    "secret_key",
    "stacks",
    "virtual_address",
    "zone",
    *(name for stack in bundled.STACKS for name in stack.variables),
)
# The suffixes of variables that override a stack's values, as in NAME_settings.
STACK_VARIABLES = ("settings", "images", "build_args", "secrets", "env", "env_files", "env_notes")
# Results that roles register before variables are validated; see the roles' READMEs.
RESULTS = (
    "archive_opened",
    "archive_plan",
    "guard_running",
    "recover_quorum_plan",
    "recover_quorum_twins",
    "stack_filled",
    "preflight_changed_nodes",
    "preflight_command_line",
    "preflight_credentials_plan",
    "preflight_fits",
    "preflight_host",
    "preflight_inputs",
    "preflight_new_certificates",
    "preflight_new_hosts",
    "preflight_owners",
    "preflight_backup_commands",
    "preflight_guest_commands",
    "preflight_plan",
    "preflight_together",
    "preflight_work",
)

# Variable names that request a dry run in other tools.
DRY_RUN = ("check", "check_mode", "dry", "dry-run", "dry_run", "dryrun", "noop")

# Settings in which 0 has a surprising meaning, each with that meaning.
NOT_ZERO = {
    "parallelism": "all tasks at once, so a bad release would reach all of them",
    "retries": "no number of tries",
}


def stack_names(folders: Iterable[str], pattern: str = "*") -> set[str]:
    """Return the stacks in these folders whose names match the glob `pattern`. A stack is a folder
    with a stack file or a definition.yml."""
    return {
        path.name
        for folder in folders
        for path in Path(folder).glob(f"{pattern}/")
        if any(
            (path / name).is_file()
            for name in (FILE, conversion.TEMPLATE, *conversion.names(path.name))
        )
        or stack_files_in(path)
    }


def stack_variables(stacks: Iterable[str]) -> set[str]:
    """Return the inventory variables of these stacks."""
    return {inventory_variable(stack, part) for stack in stacks for part in STACK_VARIABLES}


def check_stack_names(stacks: Iterable[str], inputs: Collection[str]) -> list[Finding]:
    """Reject stacks whose inventory variables would collide with other variables."""
    findings: list[Finding] = []
    owners: dict[str, str] = {}
    for stack in sorted(stacks):
        first = inventory_variable(stack, "")
        if first in owners:
            text = f"the variables of the stack {owners[first]} begin with {first} too"
            findings.append(error(f"stack {stack}", text, "Rename the folder of one of them."))
        owners.setdefault(first, stack)
        if taken := sorted(stack_variables([stack]) & {*inputs}):
            text = f"{taken[0]} is an input of a role already"
            findings.append(error(f"stack {stack}", text, "Rename its folder."))
    return findings


def check_typed(typed: Iterable[str], known: Iterable[str]) -> list[Finding]:
    """Reject misspelt extra variables: a typo must not turn a canary into a full release."""
    known = set(known)
    findings: list[Finding] = []
    for name in sorted(set(typed) - known):
        if name.lower() in DRY_RUN:
            text = "nothing here reads this variable, so this would not be a dry run"
            findings.append(error(name, text, "For a dry run write --check instead."))
        # A project's own `domain` is no typo of `new_domain`.
        elif meant := _intended_name(name, known - {f"new_{name}"}, 0.75):
            text = "nothing here reads this extra variable"
            findings.append(error(name, text, f"Did you mean {meant}?"))
    return findings


def check_inputs(role: str, given: Iterable[str], inputs: Iterable[str]) -> list[Finding]:
    """Report names that have a role's prefix, but are not among its inputs."""
    known = sorted(inputs)
    findings: list[Finding] = []
    for name in sorted(set(given) - set(known)):
        if name.startswith(f"{role}_"):
            meant = _intended_name(name, known, 0.8)
            remedy = f"Did you mean {meant}?" if meant else f"It takes {', '.join(known)}."
            findings.append(error(name, f"the role {role} has no such input", remedy))
    return findings


def _intended_name(name: str, known: Collection[str], likeness: float) -> str | None:
    """Return the known name that `name` misspells; `likeness` is a cutoff from 0 to 1."""
    return min(_typo_corrections(name).intersection(known), default=None) or closest(
        name, known, likeness
    )


def _typo_corrections(name: str) -> set[str]:
    """Return corrections for swapped letters and capitals, which difflib misses in short names."""
    low = name.lower()
    return {low, *(low[:n] + low[n + 1] + low[n] + low[n + 2 :] for n in range(len(low) - 1))}


def check_own(typed: Iterable[str], inputs: Iterable[str]) -> list[Finding]:
    """Reject extra variables that the playbooks pass to their own roles.

    They would override every call, and `preflight_operation` would bypass a confirmation.
    """
    text = "the playbooks set this themselves"
    return [error(name, text, "Leave it out.") for name in sorted(set(typed) & set(inputs))]


def is_result(name: str) -> bool:
    """Whether a host has this variable from an earlier play, and not from the inventory."""
    return name.startswith("__") or name in RESULTS


def check_variables(
    hosts: Sequence[InventoryHost], known: Iterable[str], prefixes: Sequence[str]
) -> list[Finding]:
    """Report misspelt inventory variables, and unknown ones with one of our prefixes.

    A prefix alone gives only a warning, because an inventory serves other playbooks too.
    """
    known = set(known)
    users: dict[str, list[str]] = {}
    for host in hosts:
        for variable in host.variables - known:
            if is_result(variable):
                continue
            if host.name not in users.setdefault(variable, []):
                users[variable].append(host.name)
    everyone = len({host.name for host in hosts})
    findings: list[Finding] = []
    for variable, names in sorted(users.items()):
        ours = variable.startswith(tuple(prefixes))
        near = closest(variable, known, 0.85 if ours else 0.88)
        close = near or (closest(variable, known) if ours else None)
        if not ours and not close:
            continue
        where = variable if len(names) == everyone else f"{', '.join(names)}/{variable}"
        hint = f"Did you mean {close}?" if close else ""
        others = "If it belongs to another playbook, name it in other_variables."
        # With this typo a backup would succeed, but its recipients could not open it.
        if near and (ours or near == "backup_recipients"):
            text = "nothing here has such a variable"
            findings.append(error(where, text, f"{hint} {others}"))
        elif ours:
            text = "it has a prefix of this collection's variables, but nothing reads it"
            findings.append(warning(where, text, f"{hint} {others}".strip()))
        else:
            findings.append(warning(where, f"this looks like {close}, but is not read", hint))
    return findings


def check_values(
    values: Mapping[str, Mapping[str, Any]], specs: Mapping[str, Mapping[str, Any]]
) -> list[Finding]:
    """Validate role inputs, given as {host: {input: value}}, against their argument specs.

    The roles validate them too, but a role without work does not run.
    """
    users: dict[tuple[str, str], list[str]] = {}
    for host, given in values.items():
        for name, value in given.items():
            result = ArgumentSpecValidator({name: dict(specs[name])}).validate({name: value})
            for text in result.error_messages:
                users.setdefault((name, text.rstrip(".")), []).append(host)
    return [
        error(
            name if len(hosts) == len(values) else f"{', '.join(hosts)}/{name}",
            text,
            "Correct its value in the inventory.",
        )
        for (name, text), hosts in users.items()
    ]


def check_profiles(place: str, jobs: Iterable[str], resting: Collection[str]) -> list[Finding]:
    """Reject the jobs of a definition.yml that are `resting`, because their profiles are off."""
    remedy = "Add that profile to `profiles` there."
    return [
        error(place, f"the job {name} is a service with a profile that is not active", remedy)
        for name in jobs
        if name in resting
    ]


def check_services(named: Mapping[str, Iterable[str]], services: Collection[str]) -> list[Finding]:
    """Reject names, given as {place: names}, that are not services of the stack file."""
    return [
        error(
            place,
            f"the stack file has no service {name}",
            did_you_mean(name, services) or f"It has {', '.join(services)}.",
        )
        for place, names in named.items()
        for name in names
        if name not in services
    ]


def check_overrides(name: str, given: Any, defaults: Mapping[str, Any]) -> list[Finding]:
    """Reject keys that a dictionary's default lacks; `name` is the dictionary's dotted path."""
    if not isinstance(given, Mapping):
        return [error(name, f"{given!r} is not a dictionary", f"Give some of {_words(defaults)}.")]
    findings: list[Finding] = []
    for key, value in given.items():
        default = defaults.get(key)
        if key not in defaults:
            close = closest(key, defaults)
            hint = f"Did you mean {name}.{close}?" if close else f"Use {_words(defaults)}."
            findings.append(error(f"{name}.{key}", "nothing here has such a key", hint))
        elif isinstance(default, Mapping):
            findings += check_overrides(f"{name}.{key}", value, default)
        elif problem := _number_problem(key, value, default):
            findings.append(error(f"{name}.{key}", problem, "Use a higher number."))
    return findings


def _number_problem(key: str, value: Any, default: Any) -> str:
    """Return why a number is too low for a setting, or an empty string."""
    if any(
        isinstance(number, bool) or not isinstance(number, (int, float))
        for number in (value, default)
    ):
        return ""
    if value < 0 <= default:
        return f"{value} is below 0"
    return f"{value} is {NOT_ZERO[key]}" if key in NOT_ZERO and value == 0 < default else ""


def check_texts(variables: Mapping[str, Any]) -> list[Finding]:
    """Reject variables that must be strings, but that YAML read otherwise, like 0123 or true.

    Values are never shown: these are secrets.
    """
    return [
        error(name, "it is not text", "Write its value in quotes.")
        for name, value in variables.items()
        if isinstance(value, (bool, int, float, Mapping, list, tuple))
    ]


def _words(keys: Iterable[Any]) -> str:
    return ", ".join(sorted(str(key) for key in keys))
