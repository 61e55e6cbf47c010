# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Text from other programs without secrets and the values of environment variables."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .passwords import PASSWORD

HIDDEN = "********"
# A shorter value is hidden only behind its name: alone, `8080` or `web` is a port or a service.
SHORTEST_ALONE = 8
SHORTEST_SECRET = 4  # a shorter line of a secret file, such as `}`, would match everywhere
URL_PASSWORD = re.compile(r"://[^/\s:@]*:([^/\s]+)@")
# A secret may be an env file, of which a program prints single values.
_ASSIGNED = re.compile(r"""(?:export +)?\w+ *= *(?:"(.*?)"|'(.*?)'|(.*?))(?: +#.*)?""")
# Swarm quotes the variable, and Go's error behind it quotes pieces of the value (swarmkit,
# template/expand.go).
_TEMPLATE = re.compile(r'expanding env "([^"=]*)=.*')
# The client does not escape the value, which may have several lines (docker/cli,
# cli/compose/interpolation).
_INTERPOLATION = re.compile(r'(invalid interpolation format for \S+): ".*"', re.DOTALL)


def variables_of(document: Mapping[str, Any]) -> list[str]:
    """`NAME=value` of all services of a normalised compose file."""
    return [
        f"{name}={value}"
        for body in (document.get("services") or {}).values()
        for name, value in ((body or {}).get("environment") or {}).items()
        if value
    ]


def redacted(text: str, variables: Iterable[str] = ()) -> str:
    """`text` without the values of `variables` (`NAME=value`), as they are or quoted by Go."""
    text = _INTERPOLATION.sub(rf"\1: {HIDDEN}", text)
    text = _TEMPLATE.sub(r"the value of \1 has {{, and is not a valid Swarm template", text)
    # Replace the longest value first, because one value may contain another.
    pairs = sorted((one.partition("=")[::2] for one in variables), key=lambda one: -len(one[1]))
    for name, value in pairs:
        for form in (json.dumps(value, ensure_ascii=False)[1:-1], value) if value else ():
            text = text.replace(f"{name}={form}", f"{name}={HIDDEN}")
            if len(value) >= SHORTEST_ALONE:
                text = text.replace(form, HIDDEN)
    # A stack file has only placeholders for the passwords of its databases.
    return PASSWORD.sub(HIDDEN, text)


def masked_lines(
    lines: Sequence[str], variables: Sequence[str], known: Iterable[str] = ()
) -> list[str]:
    """Mask the values of `variables` (`NAME=value`), URLs' passwords and the `known` secrets."""
    values = [variable.partition("=")[2] for variable in variables]
    secrets = [*known, *(value for value in values if len(value) >= SHORTEST_ALONE)]
    secrets += URL_PASSWORD.findall("\n".join([*values, *lines]))
    return [redacted(masked(line, secrets), variables) for line in lines]


def masked(line: str, secrets: Iterable[str], truncated: bool = False) -> str:
    """Return a log line without any line of the `secrets`, whether plain or quoted as JSON.

    A `truncated` line may also end in the first part of a secret.
    """
    parts = {part.strip() for secret in secrets for part in secret.splitlines()}
    values = [match[match.lastindex or 0] for match in map(_ASSIGNED.fullmatch, parts) if match]
    parts |= {value for value in values if len(value) >= SHORTEST_ALONE}
    parts |= set(URL_PASSWORD.findall("\n".join(values)))
    parts = {part for part in parts if len(part) >= SHORTEST_SECRET}
    parts |= {json.dumps(part)[1:-1] for part in parts}
    # One secret may contain another, so the longest goes first.
    for part in sorted(parts, key=len, reverse=True):
        line = line.replace(part, HIDDEN)
    for start in range(len(line)) if truncated else ():
        if any(part.startswith(line[start:]) for part in parts):
            return line[:start] + HIDDEN
    return line


def docker_error(result: Mapping[str, Any], plan: Mapping[str, Any]) -> str:
    """Why a task failed, without the environment values of `plan`, a result of stack_release."""
    text = str(result.get("stderr") or "").strip() or "\n".join(result.get("findings") or ())
    text = text or str(result.get("msg") or "no reason given")
    files = [plan.get("compose"), (plan.get("release") or {}).get("compose")]
    files.append({"services": plan.get("jobs")})
    return masked_error(text, [one for file in files for one in variables_of(file or {})])


def masked_error(text: str, variables: Sequence[str]) -> str:
    """Return an error of Docker without the values of `variables` (`NAME=value`)."""
    return masked_lines([redacted(text, variables)], variables)[0]
