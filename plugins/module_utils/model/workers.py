# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a service's name and command suggest before it has run. rollout/exits.py has the facts."""

from __future__ import annotations

import re

# This deploy label marks a Compose service without `restart`, which may be a worker or a script.
UNDECLARED = "monsterstack.swarm.restart-if-worker"
# This deploy label marks a worker whose update continues only because Swarm takes exit code 0 for a
# failure. The release ends such an update at the first crash, as Swarm would.
FAILS_ON_CRASH = "monsterstack.swarm.fails-on-crash"

_WORKER_NAME = re.compile(r"(?:^|[_-])(?:workers?|consumers?|scheduler|sidekiq|celery)[_-]?\d*$")
_WORKER_COMMAND = re.compile(
    r"\b(?:celery\b.* (?:worker|beat)|rq ?worker|queue:(?:work|listen)|messenger:consume)(?: |$)"
)
_ENDS_BY_ITSELF = re.compile(r"--(?:burst|once|stop-when-empty)\b")
_SCRIPT_NAME = re.compile(r"(?:^|[_-])(?:(?:init|setup|seeds?|import)(?:$|[_-])|migrat|create)")


def looks_like_worker(name: str, command: str) -> bool:
    """Return whether a service with this short name is meant to keep running."""
    is_named = _WORKER_NAME.search(name) and not looks_like_script(name)
    return bool(is_named or _WORKER_COMMAND.search(command)) and not _ENDS_BY_ITSELF.search(command)


def looks_like_script(name: str) -> bool:
    return bool(_SCRIPT_NAME.search(name))
