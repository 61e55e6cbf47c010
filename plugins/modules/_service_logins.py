#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _service_logins
short_description: "[PRIVATE] Give running services the logins that this user has at registries"
description:
  - A service keeps the login it was deployed with. After a change of the password its tasks go on,
    but a node that has to pull the image for one of them cannot.
  - Writes each service's own spec once more, with the present login. Swarm restarts no task for it.
    Services of all stacks count whose image is in one of the registries.
  - Jobs are left alone, because any update runs them again, and services whose update has not
    ended, because any update would let it go on.
  - Cannot tell which login a service has, since the engine does not say. The caller knows when it
    has changed.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  registries:
    description: The registries as they stand at the beginning of the images' names.
    type: list
    elements: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import rewrite
from ..module_utils.images import logins
from ..module_utils.images.docker_config import ask_helper, read_config
from ..module_utils.model import references


def renew_login(engine: Engine, service_id: str, registry: str, header: dict[str, str]) -> str:
    """Give a service a registry login; return why it was skipped, or an empty string."""

    def why_not(service: dict[str, Any]) -> str:
        # Check again, because an update may have started since the services were listed.
        renewed, left = logins.at_registries([service], [registry])
        return (
            "" if renewed else "".join(left) or f"{service['Spec']['Name']}: has another image now."
        )

    return rewrite(engine, f"/services/{service_id}", why_not, header)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "registries": {"type": "list", "elements": "str", "required": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    registries, config = module.params["registries"], read_config(module)
    found = {
        one: references.login_for(one, config, partial(ask_helper, module)) for one in registries
    }
    try:
        engine = Engine(module.params["docker_host"])
        renewed, left = logins.at_registries(engine.get("/services"), registries)
        if not module.check_mode:
            for registry in sorted({registry for _name, registry in renewed.values()}):
                if not found[registry]:
                    text = f"this user is not logged in at {registry}: run site.yml, which logs in."
                    module.fail_json(msg=text)
            for service_id, (_name, registry) in list(renewed.items()):
                header = references.login_header(found[registry])
                why = renew_login(engine, service_id, registry, header)
                if why:
                    del renewed[service_id]
                    left.append(why)
    except EngineError as error:
        module.fail_json(msg=f"the services' logins at {', '.join(registries)}: {error}")
    names = sorted(name for name, _registry in renewed.values())
    module.exit_json(changed=bool(renewed), services=names, left=left)


if __name__ == "__main__":
    main()
