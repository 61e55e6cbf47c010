# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rewrite advice that names playbooks and extra variables for users of the command monsterstack."""

import re
import shlex

from .subcommands import PROGRAM, Invocation, all_variables, is_flag, option_name, subcommands

# An unquoted value ends before the punctuation of its sentence.
VALUE = r"""'[^'\s][^']*'|"[^"\s][^"]*"|(?:[^\s'"`()]*[^\s'"`().,:;])?"""
ASSIGNMENT = re.compile(rf"-e (\w[\w.-]*)=({VALUE})")
ADVICE = re.compile(
    rf"""(?<![\w/.=-])(?:
        (?P<noun>playbook[ ])?
        (?:
            ansible-playbook[ ]monsterstack\.swarm\.(?P<installed>[a-z_]+)
            | (?:ansible-playbook[ ])?(?:playbooks/)?(?P<file>[a-z_]+\.yml)(?![.:]?\w)
        )
        (?P<assignments>(?:[ ]-e[ ]\w[\w.-]*=(?:{VALUE}))*)
        | -e[ ](?P<variable>\w+)(?:=(?P<value>{VALUE}))?
        | (?:(?<=without[ ])|(?<=write[ ]))--check\b
    )""",
    re.VERBOSE,
)


def reworded(text: str, invocation: Invocation) -> str:
    """Return the text with subcommands for playbooks, and options for extra variables."""

    def replacement(match: re.Match[str]) -> str:
        if match[0] == "--check":
            return "--dry-run"
        if variable := match["variable"]:
            return _option(variable, match["value"]) if variable in all_variables() else match[0]
        playbook = match["file"] or f"{match['installed']}.yml"
        if playbook not in subcommands():
            return match[0]
        values = dict(ASSIGNMENT.findall(match["assignments"]))
        if "ansible-playbook" in match[0] or not subcommands()[playbook].of_all_stacks:
            for name, value in invocation.stack.items():
                values.setdefault(name, shlex.quote(value))
        words = [PROGRAM, *_subcommand(playbook, values), *map(shlex.quote, invocation.access)]
        return " ".join(["command", *words] if match["noun"] else words)

    return ADVICE.sub(replacement, text)


def _subcommand(playbook: str, values: dict[str, str]) -> list[str]:
    """Return a subcommand's name, arguments and options. The values are quoted already."""
    command = subcommands()[playbook]
    words, remaining = [command.name], dict(values)
    for name in command.arguments:
        if not remaining.get(name) or command.variables[name].multiline:
            break
        words.append(remaining.pop(name))
    for name, value in remaining.items():
        if name in command.variables:
            words.append(_option(name, value))
        else:
            words.append(f"{name}={value}" if playbook == "scale.yml" else f"-e {name}={value}")
    return words


def _option(variable: str, value: str | None) -> str:
    if is_flag(variable):
        return option_name(f"no_{variable}" if value in ("false", "no", "off", "0") else variable)
    return f"{option_name(variable)} {value}" if value else option_name(variable)
