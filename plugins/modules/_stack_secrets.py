#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_secrets
short_description: "[PRIVATE] Create secrets named by content; prune old secrets and configs"
description:
  - Swarm's secrets and configs cannot be changed. A new value gets a new name, the service is
    updated to it, and the old one is removed once nothing uses it.
  - A config stays as long as a recorded release has it, since a rollback brings it back.
  - The name is C(<stack>_<name>_<hash>), where the hash is the first 12 hexadecimal digits of
    HMAC-SHA256(key, name NUL value). Without the key the value cannot be guessed from it.
  - Values are sent over the engine's socket. They never stand in a result, a diff or a command.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from dataclasses import dataclass

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine
from ..module_utils.engine.signatures import CallError, Secret
from ..module_utils.model.api import Api
from ..module_utils.release import cleanup, staging
from ..module_utils.stackfile import objects

FAILURE = "the secrets and configs of the stack: {error}"

calls = Calls()


@dataclass(frozen=True)
class Created:
    changed: bool
    names: dict[str, str]  # the full names by the short ones
    created: list[str]


@dataclass(frozen=True)
class Pruned:
    changed: bool
    removed: list[str]


@calls.add(supports_check_mode=True, failure=FAILURE)
def create(
    engine: Engine, check_mode: bool, *, stack: str, key: Secret[str], secrets: Secret[Api]
) -> Created:
    """Create the missing `secrets`, which are values by short name.

    A text is stored as it is, with a trailing newline. A value may also be a dictionary with
    `base64`, and optionally with `template_driver`.
    """
    if not secrets:
        return Created(False, {}, [])
    try:
        names = objects.full_names(stack, secrets, key)
    except ValueError as error:
        raise CallError(f"secret of the stack {stack}: {error}") from error
    created = staging.create_objects(engine, stack, "secret", names, secrets, check_mode)
    return Created(bool(created), names, sorted(created))


@calls.add(supports_check_mode=True, failure=FAILURE)
def prune(engine: Engine, check_mode: bool, *, stack: str, keep: Sequence[str] = ()) -> Pruned:
    """Remove this collection's secrets and configs that nothing needs. `keep` has full names."""
    removed = cleanup.prune(engine, stack, ("secret", "config"), keep, check_mode)
    return Pruned(bool(removed), removed)


main = calls.serve

if __name__ == "__main__":
    main()
