#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_upgrade
short_description: "[PRIVATE] Plan a PostgreSQL service's major upgrade, and switch its image"
description:
  - V(located) runs on a manager, and finds the service's node and the stack's other services.
  - V(planned) runs on that node. It pulls the new image, also in check mode, and checks the disk.
  - V(switched) runs on a manager, and gives the service the new image.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description: The step.
    type: str
    choices: [located, planned, switched]
    required: true
  stack:
    description: The stack.
    type: str
    required: true
  service:
    description: The service's short name.
    type: str
    required: true
  document:
    description: The stack file, for V(located).
    type: dict
  earlier:
    description: The result of the step before.
    type: dict
  logins:
    description: The C(username) and C(password) of each registry's C(address).
    type: list
    elements: dict
    default: []
    suboptions:
      address: {description: The registry., type: str, required: true}
      username: {description: The user., type: str, required: true}
      password: {description: The password., type: str, required: true}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.pulls import LOGINS_OPTION, pull_image
from ..module_utils.engine.specs import update
from ..module_utils.model import stopped
from ..module_utils.model.api import Api
from ..module_utils.model.references import parse_reference
from ..module_utils.stackfile import compose, compose_mounts, mounts
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import data_folders, database_upgrade, folders
from ..module_utils.volumes.database_upgrade import UpgradeError, Wanted

# The places of PG_VERSION in a volume, for the layouts of the official images.
VERSION_FILES = ("PG_VERSION", "*/PG_VERSION", "*/docker/PG_VERSION")


def locate(engine: Engine, params: Api) -> dict[str, Any]:
    stack, short = params["stack"], params["service"]
    name, parsed = f"{stack}_{short}", compose.parse(params["document"])
    services, tasks = engine.get("/services"), engine.get("/tasks")
    running = next((one for one in services if one["Spec"]["Name"] == name), None)
    if not (running and short in parsed.services):
        raise UpgradeError(f"it must be in the stack file, and be deployed in {stack}.")
    if len(nodes := restores.nodes_of(running, tasks)) != 1:
        raise UpgradeError("it must run on exactly one node. If it is stopped, run start.yml.")
    service = parsed.services[short]
    own = compose_mounts.of_service(stack, parsed, service)
    volumes = {mounts.normal(one.target): one.name for one in own if one.kind == "volume"}
    pgdata = service.environment.get("PGDATA", "")
    active = restores.active(services, tasks).get(stack, {})
    return {
        "hostname": engine.get(f"/nodes/{nodes[0]}")["Description"]["Hostname"],
        "wanted": asdict(Wanted(name, service.image, volumes, pgdata)),
        "volumes": [mount.name for mount in mounts.of_spec(stopped.started(running["Spec"]))],
        "clients": sorted(active.keys() - {name}),
        "is_interrupted": any(active.values()),
    }


def plan(engine: Engine, located: Api, logins: list[Api]) -> dict[str, Any]:
    wanted = Wanted(**located["wanted"])
    progress.event(f"pulling {wanted.image}")
    pull_image(engine, wanted.image, logins)
    image = engine.get(f"/images/{wanted.image}/json")
    environment = dict(text.partition("=")[::2] for text in image["Config"].get("Env") or ())
    target = database_upgrade.target_of(wanted, environment, located["volumes"])
    reference = parse_reference(wanted.image)
    digests = [one.partition("@")[2] for one in image.get("RepoDigests") or ()]
    pinned = str(reference._replace(digest=reference.digest or next(iter(digests), "")))
    switch = {"image": pinned, "volume": target.volume, "target": target.target}
    result = {"switch": {**switch, "pgdata": wanted.pgdata}, "volumes": []}
    volume = engine.get(f"/volumes/{target.volume}")
    with data_folders.opened(volume) as root:
        files = [file for pattern in VERSION_FILES for file in root.glob(pattern)]
        old = database_upgrade.old_version(
            target, [file.read_text("ascii").strip() for file in files]
        )
        if not old:
            return {
                **result,
                "lines": [f"{target.volume} has the data of {target.version} already."],
            }
        data_folders.need_space(2 * folders.size_of(root), root, "the dump with the new database")
    aside = f"{target.volume}.before.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
    upgrade = {"image": wanted.image, "target": target.target, "data": target.data}
    entry = {
        "name": target.volume,
        "source": str(target.version),
        "aside": aside,
        "upgrade": upgrade,
    }
    line = (
        f"{target.volume} is copied from {old} to {target.version}. The old data stays in {aside}."
    )
    return {**result, "volumes": [entry], "lines": [line]}


def switch(engine: Engine, name: str, planned: Api, dry: bool) -> dict[str, Any]:
    """A service that runs has been switched by an earlier run."""
    path = f"/services/{name}"
    is_due = restores.is_paused(engine.get(path))
    if is_due and not dry:
        update(engine, path, lambda spec: database_upgrade.switched(spec, **planned["switch"]))
    return {"changed": is_due}


def run(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    params = module.params
    if params["state"] == "located":
        return locate(engine, params)
    if params["state"] == "planned":
        return plan(engine, params["earlier"], params["logins"])
    name = f"{params['stack']}_{params['service']}"
    return switch(engine, name, params["earlier"], module.check_mode)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {
                "type": "str",
                "choices": ["located", "planned", "switched"],
                "required": True,
            },
            "stack": {"type": "str", "required": True},
            "service": {"type": "str", "required": True},
            "document": {"type": "dict"},
            "earlier": {"type": "dict"},
            "logins": LOGINS_OPTION,
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**{"changed": False, **run(module, Engine(module.params["docker_host"]))})
    except (UpgradeError, BackupError, ComposeError, EngineError, OSError) as error:
        text = f"service {module.params['service']}: {error}"
        module.fail_json(msg=text, findings=[text])


if __name__ == "__main__":
    main()
