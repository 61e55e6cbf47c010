# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stack file as Docker's own client reads it."""

from __future__ import annotations

import re
from typing import Any

from ..model.redaction import redacted
from ..stackfile import compose
from ..stackfile.compose_values import ComposeError
from . import commands

# Without a terminal, the client logs warnings as: time="…" level=warning msg="…".
CLIENT_WARNING = re.compile(r'level=warning msg="((?:[^"\\]|\\.)*)"')


def normalised(docker: str, text: str) -> tuple[dict[str, Any], list[str]]:
    """Return a compose file as the client at the path `docker` normalises it, and the client's
    warnings. Raises ComposeError."""
    return parse_output(*commands.run([docker, "stack", "config", "-c", "-"], text))


def parse_output(rc: int, output: str, error: str) -> tuple[dict[str, Any], list[str]]:
    """Return the same for a `docker stack config` that has run already."""
    if rc:
        raise ComposeError(f"the compose file is not valid: {' '.join(redacted(error).split())}")
    try:
        return compose.load(output), CLIENT_WARNING.findall(error)
    except ImportError as missing:
        # PyYAML is needed only here, not for reading release records.
        raise ComposeError(
            "this host has no PyYAML, which reads compose files: install python3-yaml."
        ) from missing
