#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_certificate
short_description: "[PRIVATE] Extend the expired certificates of a swarm's nodes"
description: No private key leaves its node.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import platform
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..module_utils.backup.downtime import engine_stopped
from ..module_utils.backup.tar_files import ArchiveError
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import CallError, Secret
from ..module_utils.engine.waiting import wait_until
from ..module_utils.hosts.node_certificate import parse_certificate
from ..module_utils.nodes import certificate_extension as extension

calls = Calls()
step = calls.add(
    supports_check_mode=True,
    errors=(ArchiveError, EngineError, OSError),
    failure="the expired certificate could not be extended: {error}",
)


@dataclass(frozen=True)
class Certificate:
    certificate: str


@dataclass(frozen=True)
class Signed:
    certificates: dict[str, str]  # by inventory name


@step
def read(engine: Engine) -> Certificate:
    return Certificate((swarm_folder(engine) / extension.CERTIFICATE).read_text("ascii"))


@step
def sign(
    engine: Engine,
    *,
    certificates: Mapping[str, str],
    managers: Sequence[str] = (),
    unlock_keys: Secret[Sequence[str]] = (),
) -> Signed:
    """On a manager, give the certificates new dates. Only `managers` may have a manager's."""
    swarm = swarm_folder(engine)
    signed = {}
    for name, pem in certificates.items():
        failure = f"{platform.node()} cannot extend the expired certificate of {name}"
        if parse_certificate(pem)["role"] == "manager" and name not in managers:
            raise CallError(
                f"{failure}: it is a manager's. If {name} was a manager, put it into the group "
                "managers until the swarm runs again."
            )
        try:
            signed[name] = extension.extend(swarm, pem, time.time(), unlock_keys)
        except extension.ExtensionError as error:
            raise CallError(f"{failure}: {error}") from error
    return Signed(signed)


@step
def install(engine: Engine, check_mode: bool, *, expired: str, extended: str) -> Changed:
    """Replace the certificate that was read, and restart the engine."""
    swarm = swarm_folder(engine)
    if not check_mode:
        with engine_stopped(engine):
            # If Docker has renewed the certificate since it was read, the node has another key.
            if (swarm / extension.CERTIFICATE).read_text("ascii") == expired:
                extension.install(swarm, extended)
    return Changed(True)


@step
def wait(engine: Engine, check_mode: bool) -> None:
    """Wait for this node to connect. A timeout is no failure."""
    wait_until(lambda: check_mode or is_settled(engine), 90, 1)


def swarm_folder(engine: Engine) -> Path:
    return Path(engine.get("/info")["DockerRootDir"], "swarm")


def is_settled(engine: Engine) -> bool:
    """Return whether the node has connected, or will not connect by itself."""
    try:
        swarm = engine.get("/info")["Swarm"]
        if swarm.get("ControlAvailable"):
            engine.get("/nodes")  # this fails without a leader
    except EngineError:
        return False
    return bool(swarm["LocalNodeState"] != "pending")


main = calls.serve

if __name__ == "__main__":
    main()
