#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _images_supply
short_description: "[PRIVATE] Resolve a release's images, and build the missing ones"
description:
  - Its action plugin reads the inputs of the role C(images), and sends the changed sources. The
    module looks up the images, and builds, pushes and tags the missing ones.
  - In check mode it prints what would be built.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  step:
    description:
      - With C(images_builder), V(resolve) returns no RV(resolved) if an image must be built. Then
        V(build) runs on that host, and V(push) on the first one.
      - V(early) only builds the changed sources, for a later V(resolve) of the same run.
      - V(forget) removes the contexts of C(images_stack).
    type: str
    choices: [early, resolve, build, push, forget]
    default: resolve
  if_logged_in:
    description: Do nothing, and return no RV(resolved), unless the host has C(images_logins).
    type: bool
    default: false
  order:
    description: Filled in by the action plugin. The masked C(Order).
    type: str
  key:
    description: Filled in by the action plugin. It masks the order and the outcome.
    type: str
  changes:
    description: Filled in by the action plugin. A small archive of sources, in base64.
    type: str
  archive:
    description: Filled in by the action plugin. The path of a large archive on the host.
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
resolved:
  description: The value of the fact C(images_resolved).
  returned: success
  type: dict
sent:
  description: The bytes of compressed sources or images that the host has received.
  returned: success
  type: int
"""

import base64
import io
import os
from contextlib import ExitStack, suppress
from dataclasses import asdict, replace
from functools import partial
from typing import IO

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.validation import check_type_path

from ..module_utils.engine import envelope
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.images.docker_config import other_login
from ..module_utils.images.lookup import Registries
from ..module_utils.images.supply import Supply
from ..module_utils.images.supply_order import Order


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {
                "type": "str",
                "choices": ["early", "resolve", "build", "push", "forget"],
                "default": "resolve",
            },
            "if_logged_in": {"type": "bool", "default": False},
            "order": {"type": "str", "no_log": True},
            "key": {"type": "str", "no_log": True},
            "changes": {"type": "str", "no_log": True},
            "archive": {"type": "path"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    order = Order.from_json(envelope.unseal(params["order"], params["key"]))
    order = replace(order, folder=check_type_path(order.folder))
    try:
        with ExitStack() as opened:
            archive: IO[bytes] | None = None
            if params["archive"]:
                archive = opened.enter_context(open(params["archive"], "rb"))
                # An interrupted controller would leave the file behind.
                with suppress(PermissionError):
                    os.unlink(params["archive"])
            elif params["changes"]:
                archive = io.BytesIO(base64.b64decode(params["changes"]))
            registries = Registries(module, Engine(params["docker_host"]), order.logins)
            pushing = partial(other_login, module, order.push_login)
            outcome = Supply(order, params["docker_host"], registries, pushing).run(archive)
    except (EngineError, OSError, ValueError) as error:
        module.fail_json(msg=str(error))
    # One key must not mask two texts.
    sealed = envelope.seal(asdict(outcome), params["key"][::-1])
    module.exit_json(changed=outcome.pushed, sealed=sealed)


if __name__ == "__main__":
    main()
