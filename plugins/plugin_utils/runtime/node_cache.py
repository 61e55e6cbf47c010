# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let the modules of a release run from bytecode that each node keeps.

A release's facts copy bytecode.py to each node, into a folder that is named by the file's hash.
Python loads it from PYTHONPATH when it starts. Without that folder, a module runs as usual.
"""

import hashlib
from pathlib import Path

from ansible.plugins.action import ActionBase

ROOT = "/var/cache/monsterstack-swarm/python"
SOURCE = (Path(__file__).parents[1] / "bytecode.py").read_text(encoding="utf-8")
FOLDER = f"{ROOT}/{hashlib.sha256(SOURCE.encode()).hexdigest()[:16]}"
ENVIRONMENT = {"PYTHONPATH": FOLDER}


def environment(action: ActionBase) -> dict[str, str]:
    """Return the variables that turn the cache on; none where they would hide another path."""
    given = [one for one in action._task.environment or () if one != ENVIRONMENT]
    # A local module inherits the controller's environment.
    is_local = action._connection.transport == "local"
    return {} if is_local or "PYTHONPATH" in str(given) else dict(ENVIRONMENT)


def use(action: ActionBase) -> None:
    """Run the further modules of this action with the cache."""
    given = action._task.environment or []
    if ENVIRONMENT not in given and environment(action):
        action._task.environment = [*given, dict(ENVIRONMENT)]
