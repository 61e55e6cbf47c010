"""The help's pages: a command's examples and options, and the list of checks."""

import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.check_names import (
    CHECKS,
    PROTECTING,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import (
    RULES,
    is_guess,
)

from .collection import PROGRAM, SKIPPABLE, usages

ANSIBLE_OPTIONS = "Options for Ansible"
# The list of commands starts with these, in the order in which a project meets them.
FIRST_YEAR = (
    "init",
    "apply",
    "open",
    "deploy",
    "rollback",
    "env set",
    "status",
    "logs",
    "run",
    "doctor",
    "add-backups",
    "volume restore",
    "add-staging",
    "maintenance",
    "recover",
)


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


def checks_page(topic: str) -> str:
    """Return the page for `checks` or for one check's name. Any other topic has none."""
    sections = {
        "Rules of the lint": {name: f"{rule.level}: {rule.help}" for name, rule in RULES.items()},
        "Checks of preflight and the doctor": {
            name: f"rejects {check.help}" for name, check in CHECKS.items()
        },
    }
    formatter = click.HelpFormatter(max_width=120)
    for title, texts in sections.items():
        names = [name for name in texts if topic in ("checks", name)]
        if names:
            with formatter.section(title):
                formatter.write_dl([(name, f"{texts[name]}.{_limits(name)}") for name in names])
    return formatter.getvalue()


def _limits(check: str) -> str:
    """Return the sentences about the options that have no effect on a check."""
    text = " `strict` leaves its warnings alone." if is_guess(check) else ""
    if check not in SKIPPABLE:
        return f"{text} --skip-checks and --force do not skip it."
    return f"{text} --force does not skip it." if check in PROTECTING else text
