"""Ansible's options that select a cluster and give access to it."""

import os
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import click

from .project import Project


def options(contacts_hosts: bool = True) -> list[click.Option]:
    """Return the options. A command that contacts no host accepts those for SSH, but hides them."""

    def with_value(flags: str, metavar: str, text: str) -> click.Option:
        kind = click.Path(readable=False) if metavar in ("PATH", "FILE") else click.STRING
        return click.Option(flags.split(), multiple=True, type=kind, metavar=metavar, help=text)

    for_hosts = [
        with_value("-u --user", "NAME", "the SSH user, unless the inventory sets one"),
        with_value("--private-key", "FILE", "the SSH key, unless the inventory sets one"),
        click.Option(["-k", "--ask-pass"], is_flag=True, help="asks for the SSH password"),
        click.Option(["-K", "--ask-become-pass"], is_flag=True, help="asks for the sudo password"),
        with_value("--become-password-file", "FILE", "the file with the sudo password"),
    ]
    for option in for_hosts:
        option.hidden = not contacts_hosts
    return [
        with_value("-i --inventory", "PATH", "the inventory; by default the project's"),
        with_value("-e --extra-vars", "TEXT", "other variables: NAME=VALUE, JSON or @FILE"),
        *for_hosts,
        click.Option(["-J", "--ask-vault-pass"], is_flag=True, help="asks for the vault password"),
        with_value("--vault-password-file", "FILE", "the file with the vault password"),
        with_value("--vault-id", "ID@FILE", "one of several vault passwords"),
    ]


@dataclass(frozen=True)
class Access:
    """The options that the user gave, each with its value; a flag's value is None."""

    given: tuple[tuple[str, str | None], ...] = ()

    @classmethod
    def parse(cls, params: Mapping[str, Any]) -> Access:
        given: list[tuple[str, str | None]] = []
        for option in options():
            values = params.get(str(option.name)) or ()
            given += [(option.opts[0], value) for value in ([None] if values is True else values)]
        for flag, value in given:
            if value == "":  # an unset shell variable must not select the default cluster
                raise click.UsageError(f"{flag} was given without a value.")
        return cls(tuple(given))

    def values(self, flag: str) -> list[str]:
        return [value for name, value in self.given if name == flag and value]

    @property
    def has_vault_password(self) -> bool:
        return any(flag in ("-J", "--vault-password-file", "--vault-id") for flag, _ in self.given)

    def arguments(self, project: Project) -> list[str]:
        """Return the options for an Ansible program that runs in the project's root."""
        arguments = []
        for flag, value in self.given:
            arguments += [flag] if value is None else [flag, _located(flag, value, project)]
        return arguments

    def repeatable(self) -> list[str]:
        """Return the options for advice to repeat, without variables, which may be secret."""
        public = [pair for pair in self.given if pair[0] != "-e" or str(pair[1]).startswith("@")]
        return [word for pair in public for word in pair if word]


def without_secret(extra: str) -> str:
    """Return the value of an -e for display, with the variable's name at most."""
    name = re.match(r"\w+=", extra)
    return extra if extra.startswith("@") else f"{name[0] if name else ''}..."


def _located(flag: str, value: str, project: Project) -> str:
    if flag == "-e":
        return f"@{project.locate(value[1:])}" if value.startswith("@") else value
    if flag == "--vault-id":
        label, at, source = value.partition("@") if "@" in value else ("", "", value)
        return value if source == "prompt" else f"{label}{at}{project.locate(source)}"
    is_host_list = flag == "-i" and "," in value and not os.path.exists(value)
    return value if flag == "-u" or value == "-" or is_host_list else project.locate(value)
