# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collects the result of a task that Ansible runs in the background."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from .waiting import attempts

# AnsibleModule fills these keys itself, and does not accept them from another module's result.
RESERVED = ("invocation", "warnings", "deprecations", "exception")


def collect(results_file: Path, timeout: float) -> dict[str, Any]:
    """Wait for the job's result, return it, and remove its file. Return a failure on timeout."""
    results_file = results_file.expanduser()  # Ansible's default is ~/.ansible_async
    result = {"failed": True, "msg": f"the background job has not ended after {timeout:g} s"}
    for _last in attempts(timeout, 0.2):
        try:
            written = json.loads(results_file.read_text(encoding="utf-8"))
        except FileNotFoundError:
            return {"failed": True, "msg": f"there is no background job {results_file.name}"}
        except ValueError:  # The job is still writing the file.
            continue
        if "started" not in written:
            result = {key: value for key, value in written.items() if key not in RESERVED}
            break
    results_file.unlink()
    return result
