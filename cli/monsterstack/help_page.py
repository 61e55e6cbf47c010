"""The layout of a command's help: its examples, and then its options under headings."""

import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import click

from .collection import PROGRAM, usages

ANSIBLE_OPTIONS = "Options for Ansible"


class DocumentedCommand(click.Command):
    """A command whose details and examples stand under `command_groups` in words.yml.

    `sections` has the options by their headings, and `argument_help` a row for each argument.
    """

    def __init__(
        self,
        name: str,
        description: str,
        arguments: Sequence[click.Argument],
        sections: Mapping[str, Sequence[click.Option]],
        argument_help: Sequence[tuple[str, str]] = (),
        **settings: Any,
    ) -> None:
        self._usage, self._sections, self._argument_help = usages()[name], sections, argument_help
        summary = description.partition("\n")[0].removesuffix(".")
        super().__init__(
            name.split()[-1],
            params=[*arguments, *(option for section in sections.values() for option in section)],
            help=f"{description}\n\n{self._usage.details}".strip(),
            short_help=summary[0].lower() + summary[1:],
            **settings,
        )

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        with formatter.section("Examples"):
            for example in self._usage.examples:
                # Click's own methods would wrap the line, which could then not be copied.
                formatter.write(f"  {PROGRAM} {example}\n")
        tables = {"Arguments": list(self._argument_help)}
        for title, options in self._sections.items():
            tables[title] = [row for option in options if (row := option.get_help_record(ctx))]
        for title, rows in tables.items():
            if rows:
                with formatter.section(title):
                    formatter.write_dl(rows)


def description_of(function: Callable[..., None]) -> str:
    """Return a function's docstring, whose first line is the command's line in the list."""
    return inspect.getdoc(function) or ""
