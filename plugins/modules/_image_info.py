#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _image_info
short_description: "[PRIVATE] Ask the registries which digests some image tags have"
description: The engine asks, with its certificates and proxies. Nothing is pulled.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from dataclasses import asdict, dataclass

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.pulls import Login
from ..module_utils.images.lookup import TIMEOUT, Registries, image_of
from ..module_utils.model.api import Api

calls = Calls()


@dataclass(frozen=True)
class Found:
    images: Sequence[Api]


@calls.add(supports_check_mode=True, errors=(EngineError, ValueError))
def look_up(
    module: AnsibleModule,
    *,
    references: Sequence[str],
    logins: Sequence[Login] = (),
    within: int | None = None,
) -> Found:
    """Look up images as a compose file names them. A missing one is an answer, not a failure.

    `logins` come before the user's stored ones, so that a dry run needs no `docker login`.
    A registry that has not responded `within` these seconds counts as unreachable.
    """
    images = [image_of(reference) for reference in references]
    engine = Engine(module.params["docker_host"], timeout=TIMEOUT, within=within)
    return Found(Registries(module, engine, map(asdict, logins)).look_up(images))


main = calls.serve

if __name__ == "__main__":
    main()
