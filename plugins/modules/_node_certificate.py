#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_certificate
short_description: "[PRIVATE] Extend the expired certificates of a swarm's nodes"
description:
  - No private key leaves its node.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  step:
    description:
      - V(read) returns this node's certificate.
      - V(sign), on a manager, returns O(certificates) with new dates.
      - V(install) replaces O(expired) with O(extended), and restarts the engine.
      - V(wait) waits up to 90 seconds for this node to connect. A timeout is no failure.
    type: str
    choices: [read, sign, install, wait]
    required: true
  certificates:
    description: Certificates by inventory name.
    type: dict
  managers:
    description: The names that may have a manager's certificate.
    type: list
    elements: str
    default: []
  unlock_keys:
    description: The keys to try on a locked manager.
    type: list
    elements: str
    default: []
  expired:
    description: The certificate that was read.
    type: str
  extended:
    description: Its replacement.
    type: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import platform
import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.downtime import engine_stopped
from ..module_utils.backup.tar_files import ArchiveError
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.waiting import wait_until
from ..module_utils.hosts.node_certificate import parse_certificate
from ..module_utils.nodes import certificate_extension as extension


def sign(module: AnsibleModule, swarm: Path, name: str, pem: str) -> str:
    failure = f"{platform.node()} cannot extend the expired certificate of {name}"
    if parse_certificate(pem)["role"] == "manager" and name not in module.params["managers"]:
        module.fail_json(
            msg=f"{failure}: it is a manager's. If {name} was a manager, put it into the group "
            "managers until the swarm runs again."
        )
    try:
        extended = extension.extend(swarm, pem, time.time(), module.params["unlock_keys"])
    except extension.ExtensionError as error:
        module.fail_json(msg=f"{failure}: {error}")
    return extended


def install(module: AnsibleModule, engine: Engine, swarm: Path) -> None:
    with engine_stopped(engine):
        # If Docker has renewed the certificate since it was read, the node has another key.
        if (swarm / extension.CERTIFICATE).read_text("ascii") == module.params["expired"]:
            extension.install(swarm, module.params["extended"])


def is_settled(engine: Engine) -> bool:
    """Return whether the node has connected, or will not connect by itself."""
    try:
        swarm = engine.get("/info")["Swarm"]
        if swarm.get("ControlAvailable"):
            engine.get("/nodes")  # this fails without a leader
    except EngineError:
        return False
    return bool(swarm["LocalNodeState"] != "pending")


def run(module: AnsibleModule, engine: Engine) -> None:
    step = module.params["step"]
    if step == "wait":
        wait_until(lambda: module.check_mode or is_settled(engine), 90, 1)
        module.exit_json(changed=False)
    swarm = Path(engine.get("/info")["DockerRootDir"], "swarm")
    if step == "read":
        pem = (swarm / extension.CERTIFICATE).read_text("ascii")
        module.exit_json(changed=False, certificate=pem)
    if step == "sign":
        given = module.params["certificates"]
        signed = {name: sign(module, swarm, name, pem) for name, pem in given.items()}
        module.exit_json(changed=False, certificates=signed)
    if not module.check_mode:
        install(module, engine, swarm)
    module.exit_json(changed=True)


def main() -> None:
    steps = ["read", "sign", "install", "wait"]
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": steps, "required": True},
            "certificates": {"type": "dict"},
            "managers": {"type": "list", "elements": "str", "default": []},
            "unlock_keys": {"type": "list", "elements": "str", "default": [], "no_log": True},
            "expired": {"type": "str"},
            "extended": {"type": "str"},
            **ENGINE_OPTIONS,
        },
        required_if=[
            ("step", "sign", ["certificates"]),
            ("step", "install", ["expired", "extended"]),
        ],
        supports_check_mode=True,
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except (ArchiveError, EngineError, OSError) as error:
        module.fail_json(msg=f"the expired certificate could not be extended: {error}")


if __name__ == "__main__":
    main()
