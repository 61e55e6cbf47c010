#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_prune
short_description: "[PRIVATE] Remove images that no recorded release names from the registry"
version_added: 0.1.0
description:
  - Does nothing on a manager that does not run the registry. Nobody may push meanwhile, so hold the
    cluster's lock.
  - Keeps the images of all recorded releases and of all services, repositories that none of them
    uses, and images that were pushed after the newest one in use.
  - After a removal the registry restarts once, because it caches which layers it has.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
options:
  address:
    description: The registry's host and port, as images name it.
    type: str
    required: true
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
"""

EXAMPLES = r"""
# Private: only the roles and playbooks of this collection may use it.
"""

RETURN = r"""
removed:
  description: The removed manifests, as C(repository@digest).
  returned: always
  type: list
  elements: str
lines:
  description: The same for people; empty where the registry does not run. It is printed.
  returned: always
  type: list
  elements: str
"""

import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.cluster import registry_storage
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.release import history
from ..module_utils.release.services import ServiceError, wait

RUNNING = {"label": ["com.docker.swarm.service.name=registry"], "status": ["running"]}
# This marker file exists from the first removal to the restart, so the next run can resume.
UNFINISHED = ".pruning"


def size_of(storage: Path) -> int:
    return sum(one.stat().st_size for one in storage.glob("docker/registry/v2/blobs/*/*/*/data"))


def collect_garbage(engine: Engine, container: Mapping[str, Any]) -> None:
    """Collect garbage without --delete-untagged, because releases use images by digest."""
    config = container["Command"].split()[-1]
    body = {"Cmd": ["registry", "garbage-collect", config], "AttachStderr": True}
    made = engine.post(f"/containers/{container['Id']}/exec", body)
    output = engine.raw("POST", f"/exec/{made['Id']}/start", body={"Detach": False}, timeout=3600)
    if engine.get(f"/exec/{made['Id']}/json")["ExitCode"]:
        text = "".join(c if c.isprintable() else " " for c in output.decode("utf-8", "replace"))
        raise ServiceError(
            f"The registry's garbage collection failed: {text[-300:].strip()}. "
            "backup.yml skips it with -e prune=false."
        )


def run(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    running = engine.get("/containers/json", filters=RUNNING)
    if not running:
        return {"changed": False, "removed": [], "lines": []}
    container = running[0]
    storage = Path(engine.get("/volumes/registry_data")["Mountpoint"])
    named = registry_storage.named_images(
        history.read_records(engine.get("/configs")), engine.get("/services"), engine.get("/tasks")
    )
    dropped = registry_storage.unneeded(storage, module.params["address"], named)
    if not dropped and not (storage / UNFINISHED).exists():
        return {"changed": False, "removed": [], "lines": ["registry: no image to remove"]}
    verb = "would remove" if module.check_mode else "removed"
    lines = [f"registry: {verb} {one.repository}:{tag}" for one in dropped for tag in one.tags]
    total = f"registry: {verb} {len(dropped)} manifest{'' if len(dropped) == 1 else 's'}"
    if not module.check_mode:
        before = size_of(storage)
        (storage / UNFINISHED).touch()
        registry_storage.unlink(storage, dropped)
        try:
            collect_garbage(engine, container)
        finally:
            # Swarm starts another task, and the service's spec stays as it is.
            engine.post(f"/containers/{container['Id']}/stop", None)
        (storage / UNFINISHED).unlink()
        total += f", {(before - size_of(storage)) / 2**20:.1f} MiB freed"

        def down() -> str:
            return "" if engine.get("/containers/json", filters=RUNNING) else "down"

        if wait(down, time.monotonic() + 120, Renewal(engine, module.params["lock_owner"]).keep):
            raise ServiceError("The registry has not restarted: see 'docker service ps registry'.")
    removed = [f"{one.repository}@{one.digest}" for one in dropped]
    return {"changed": True, "removed": removed, "lines": [*lines, total]}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**run(module, Engine(module.params["docker_host"], timeout=60)))
    except (ServiceError, EngineError, LockLostError, OSError) as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
