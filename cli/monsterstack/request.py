"""Turn a subcommand's arguments and options into validated extra variables."""

import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import click

from .access import Access
from .collection import (
    NAME_PATTERN,
    Subcommand,
    Word,
    all_variables,
    check_typed_words,
    option_name,
)


@dataclass(frozen=True)
class Request:
    """One run of a playbook. `values` has extra variables, and `replicas` numbers by service."""

    command: Subcommand
    values: Mapping[str, str]
    replicas: Mapping[str, str]
    access: Access
    tags: Sequence[str]
    skip_tags: Sequence[str]
    dry_run: bool
    verbosity: int
    yes: bool = False

    @classmethod
    def parse(cls, command: Subcommand, params: Mapping[str, Any]) -> Request:
        """Read Click's parameters. Raises UsageError."""
        values = _values(command, params)
        validate(values, command.variables, command.arguments)
        access = Access.parse(params)
        # As an extra variable, it would be missing from the confirmation and from advice.
        for extra in access.values("-e"):
            if (name := extra.partition("=")[0]) in command.variables:
                raise click.UsageError(f"Use {option_name(name)} instead of -e {name}.")
        is_scale = command.playbook == "scale.yml"
        return cls(
            command=command,
            values=values,
            replicas=_replicas(params["pairs"], values) if is_scale else {},
            access=access,
            tags=params.get("tags", ()),
            skip_tags=params.get("skip_tags", ()),
            dry_run=params["dry_run"],
            verbosity=params["verbose"],
            yes=params["yes"],
        )


def is_list(word: Word) -> bool:
    return word.kind == "names" or word.several


def validate(
    values: Mapping[str, str], words: Mapping[str, Word], arguments: Sequence[str] = ()
) -> None:
    """Apply the playbooks' own checks, before Ansible starts. Raises UsageError."""
    lines = []
    for finding in check_typed_words(values, words):
        name = finding.where
        label = name.upper() if name in arguments else option_name(name)
        lines.append(str(finding).replace(name, label, 1))
    if lines:
        raise click.UsageError("\n".join(lines))


def _values(command: Subcommand, params: Mapping[str, Any]) -> dict[str, str]:
    values = {}
    for name, word in command.variables.items():
        option, argument = params.get(name), params.get(f"{name}_argument")
        if isinstance(option, bool):
            values[name] = str(option).lower()
            continue
        given = list(option or ())
        if isinstance(argument, str):
            given.append(argument)
        elif argument:
            given += [shlex.join(argument)] if word.kind == "phrase" else argument
        if len(set(given)) > 1 and not is_list(word):
            raise click.UsageError(f"{option_name(name)} has several values: {shlex.join(given)}")
        if given:
            values[name] = ",".join(dict.fromkeys(given))
        elif name in command.required:
            raise click.UsageError(f"Missing argument {name.upper()}.")
    return values


def _replicas(pairs: Sequence[str], values: Mapping[str, str]) -> dict[str, str]:
    """Parse the arguments of `scale`."""
    if bool(pairs) == ("service" in values or "replicas" in values):
        raise click.UsageError("Name each service as SERVICE=REPLICAS, such as web=3.")
    replicas: dict[str, str] = {}
    for pair in pairs:
        service, equals, number = pair.partition("=")
        if not equals or not NAME_PATTERN.fullmatch(service):
            raise click.UsageError(f"{pair!r} is not SERVICE=REPLICAS, such as web=3.")
        for finding in check_typed_words({service: number}, {service: all_variables()["replicas"]}):
            raise click.UsageError(str(finding))
        if service in replicas:
            raise click.UsageError(f"{service} is named twice.")
        # Several services are passed as extra variables of their own names.
        if len(pairs) > 1 and service in all_variables() and not all_variables()[service].scoped:
            raise click.UsageError(f"{service} is also the name of an option. Scale it alone.")
        replicas[service] = number
    return replicas
