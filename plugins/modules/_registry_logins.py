#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_logins
short_description: "[PRIVATE] Try registry logins, give them to services, and pull images with one"
description: The engine contacts the registries, with its certificates and proxies.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import shutil
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics.disks import engine_folders
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.pulls import Login, pull_image
from ..module_utils.engine.signatures import CallError, Secret
from ..module_utils.engine.specs import rewrite
from ..module_utils.images.docker_config import ask_helper, read_config
from ..module_utils.images.logins import at_registries
from ..module_utils.model import references
from ..module_utils.model.api import Api
from ..module_utils.model.registries import DAY, ending

TIMEOUT = 10  # seconds that a registry may take to check a login
SOON = 14 * DAY
# An image that no task needs yet must not fill the disk.
MIN_FREE_SHARE = 0.15

calls = Calls()


@dataclass(frozen=True)
class Answer:
    """A registry's answer to a login. `ending` says why the login will expire."""

    address: str
    username: str
    error: str | None
    message: str | None
    ending: str


@dataclass(frozen=True)
class Answers:
    logins: list[Answer]


@dataclass(frozen=True)
class Renewed:
    changed: bool
    services: list[str]
    left: list[str]  # why each other service keeps its login


@dataclass(frozen=True)
class Pulled:
    problems: list[str]


@calls.add(supports_check_mode=True)
def check(module: AnsibleModule, *, logins: Sequence[Login]) -> Answers:
    """Try the logins, and store none. A refusal is an answer, not a failure."""
    engine = Engine(module.params["docker_host"], timeout=TIMEOUT)
    with ThreadPoolExecutor(max_workers=8) as pool:
        return Answers(list(pool.map(partial(ask, engine), logins)))


def ask(engine: Engine, login: Login) -> Answer:
    username, password = login.username, login.password
    kind, message = None, None
    try:
        key = references.login_key(login.address)
        engine.post("/auth", {"username": username, "password": password, "serveraddress": key})
    except EngineError as error:
        kind, message = references.classify(error.status, str(error)), str(error)
    expiry = ending(username, password, time.time(), SOON)
    return Answer(login.address, username, kind, message, expiry)


@calls.add(supports_check_mode=True)
def renew(module: AnsibleModule, *, registries: Sequence[str]) -> Renewed:
    """Give all services with an image at these registries this user's present login.

    A service keeps the login that it was deployed with, and the engine does not show it, so the
    caller must know when it has changed. No task restarts. Jobs and unfinished updates are left
    alone, because any write would run or continue them.
    """
    config = read_config(module)
    stored = {
        registry: references.login_for(registry, config, partial(ask_helper, module))
        for registry in registries
    }
    try:
        engine = Engine(module.params["docker_host"])
        renewed, left = at_registries(engine.get("/services"), registries)
        if not module.check_mode:
            for registry in sorted({registry for _name, registry in renewed.values()}):
                if not stored[registry]:
                    raise CallError(
                        f"this user is not logged in at {registry}: run site.yml, which logs in."
                    )
            for service_id, (_name, registry) in list(renewed.items()):
                header = references.login_header(stored[registry])
                if why := renew_login(engine, service_id, registry, header):
                    del renewed[service_id]
                    left.append(why)
    except EngineError as error:
        raise CallError(f"the services' logins at {', '.join(registries)}: {error}") from error
    return Renewed(bool(renewed), sorted(name for name, _registry in renewed.values()), left)


def renew_login(engine: Engine, service_id: str, registry: str, header: dict[str, str]) -> str:
    """Give a service a registry login; return why it was skipped, or an empty string."""

    def why_not(service: Api) -> str:
        # Check again, because an update may have started since the services were listed.
        renewed, left = at_registries([service], [registry])
        return (
            "" if renewed else "".join(left) or f"{service['Spec']['Name']}: has another image now."
        )

    return rewrite(engine, f"/services/{service_id}", why_not, header)


@calls.add(supports_check_mode=True)
def pull_standby(
    engine: Engine, check_mode: bool, *, images: Sequence[str], username: str, password: Secret[str]
) -> Pulled:
    """Pull images that the node may have to run later, and do not store the login.

    `images` are name@digest, the most important first. They are a cache, so no change is
    reported, and a failed pull is only a problem.
    """
    login = Login("", username, password)
    return Pulled([] if check_mode else pull_all(engine, images, login))


def pull(engine: Engine, image: str, login: Login) -> None:
    """Pull an image unless the node has it. Raises EngineError and OSError."""
    if engine.find(f"/images/{image}/json"):
        return
    disks = map(shutil.disk_usage, engine_folders(engine.get("/info")))
    if any(disk.free < disk.total * MIN_FREE_SHARE for disk in disks):
        raise OSError(f"less than {MIN_FREE_SHARE:.0%} of the disk is free")
    pull_image(engine, image, [replace(login, address=references.registry_of(image))])


def pull_all(engine: Engine, images: Sequence[str], login: Login) -> list[str]:
    """Pull the images, and return the problems. Stop at one that would recur for every image."""
    problems = []
    for image in images:
        try:
            pull(engine, image, login)
        except (EngineError, OSError) as error:
            problems.append(f"{references.image_name(image)}: {error}")
            if references.classify(getattr(error, "status", 0), str(error)) != "not_found":
                break
    return problems


main = calls.serve

if __name__ == "__main__":
    main()
