# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A release's last call, and the work that the manager does after it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..backup.node_program import note_releases
from ..engine import background
from ..engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..model.codec import decode
from ..registry import clean_up
from ..registry.expiry import Expiry
from ..release.finishing import FinishCall, finish

OPTIONS = {"call": {"type": "dict"}, "registry": {"type": "dict"}, **ENGINE_OPTIONS}
# It watches the release with this number, and returns a line.
Watcher = Callable[[Engine, FinishCall, int], str]


def run(module: AnsibleModule, watch: Watcher | None = None) -> None:
    """Do the work of a module with OPTIONS, and exit."""
    call = decode(FinishCall, module.params.pop("call"))
    try:
        result = finish(Engine(module.params["docker_host"]), call, module.check_mode)
        if call.record and not module.check_mode and _start(module, call, result, watch):
            result["cleans_up"] = True
        module.exit_json(**result)
    except (EngineError, OSError) as error:
        module.fail_json(
            msg=f"the release of the stack {call.stack} was not recorded or cleaned up: "
            f"{error}. Run this again."
        )


def _start(
    module: AnsibleModule, call: FinishCall, result: dict[str, Any], watch: Watcher | None
) -> bool:
    """Start what the run does not wait for, and return whether that removes old images."""
    host, registry = module.params["docker_host"], module.params["registry"]
    for failure in background.take_failures():
        module.warn(failure)
    if watch:

        def watch_and_note() -> Iterator[str]:
            yield watch(Engine(host), call, result["number"])
            note_releases()

        background.start("watch", watch_and_note)
    elif "diff" in result:  # only a new record has one
        note_releases()
    if not (registry and result.get("retired")):
        return False
    clean_up.start(host, result["retired"], decode(Expiry, registry))
    return True
