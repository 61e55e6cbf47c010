# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the major version of a new stack postgres, and keep it in the project.

The stack's own default never changes, because projects that name no version have data of it.
"""

import json
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import yaml

VARIABLE = "postgres_default_version"
VERSION = "POSTGRES_VERSION"
# Debian's testing release drops a major version when the next one appears. The official image can
# still be built on in a recovery years later.
NEWEST = {VERSION: 18, "DEBIAN_IMAGE": "docker.io/library/postgres:18-trixie"}
# Each of these keys of postgres_env ties the stack to a version.
_CHOICES = frozenset({VERSION, "DEBIAN_IMAGE", "PACKAGES", "RESTORE_FROM"})


def for_new_stack(env: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the value of VARIABLE, which is empty if postgres_env has made a choice."""
    return {} if any(env.get(name) for name in _CHOICES) else NEWEST


def with_default_version(env: Mapping[str, Any], default: Mapping[str, Any]) -> dict[str, Any]:
    """Return postgres_env with the value of VARIABLE, unless it names another version."""
    is_other = VERSION in env and str(env[VERSION]) != str(default.get(VERSION))
    return dict(env) if is_other else {**default, **env}


def with_variable(text: str, default: Mapping[str, Any]) -> str:
    """Return a file of the inventory with VARIABLE as its last key. Raises ValueError."""
    line = f"{VARIABLE}: {{{', '.join(f'{key}: {json.dumps(default[key])}' for key in default)}}}"
    comment = (
        "# PostgreSQL's data has this version. To upgrade it, set postgres_env: docs/postgres.md."
    )
    newline = "\r\n" if "\r\n" in text else "\n"
    new = newline.join([text.removesuffix(newline), comment, line, ""])
    # Flow style, indentation and a document's end can defeat the edit, so the result is read again.
    with suppress(yaml.YAMLError):
        before, after, added = (yaml.load(one, yaml.BaseLoader) for one in (text, new, line))
        if after == before | added:
            return new
    raise ValueError(f"Add this line beside `stacks` in the inventory, and run this again: {line}")
