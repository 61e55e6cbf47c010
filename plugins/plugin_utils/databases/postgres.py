# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the controller knows of the stack postgres and of the stacks that use it."""

from collections.abc import Mapping
from typing import Any

from ansible.template import Templar

from ...module_utils.model import bundled
from ...module_utils.model.findings import Finding, error
from ...module_utils.stackfile import databases
from ...module_utils.stackfile.definition import VARIABLE
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.postgres_proxy import POSTGRES, PROXY_IMAGE
from ..backup import rehearsal
from ..backup.setup import FOR_POSTGRES, with_default_repository
from ..stackfile import plain_stacks
from ..stackfile.selection import listed_stacks
from . import version

_PROXY_VARIABLE = "postgres_proxy_image"


def is_cluster(inputs: Mapping[str, Any]) -> bool:
    """Return whether a stack is the bundled one or a copy. Users have other stacks of its name."""
    return bundled.describe(POSTGRES).is_in(inputs["folder"])


def completed_env(templar: Templar, stack: Mapping[str, str], env: Any) -> Any:
    """Return a stack's NAME_env; that of postgres with the defaults that commands have written."""
    default = templar.available_variables.get(FOR_POSTGRES)
    if not (stack["name"] == POSTGRES and is_cluster(stack) and isinstance(env, Mapping)):
        return env
    env = with_default_repository(env, templar.template(default)["env"]) if default else env
    return rehearsal.applied(templar, POSTGRES, versioned_env(templar, env))


def versioned_env(templar: Templar, env: Mapping[str, Any]) -> dict[str, Any]:
    """Return postgres_env with the version with which the project has created the stack."""
    default = templar.template(templar.available_variables.get(version.VARIABLE) or {})
    return version.with_default_version(env, default)


def proxy_image(templar: Templar) -> str:
    given = templar.available_variables.get(_PROXY_VARIABLE)
    return str(templar.template(given) if given else PROXY_IMAGE)


def is_default_proxy(templar: Templar, image: str | None) -> bool:
    """Return whether the collection has chosen this image, and not the user."""
    return image == PROXY_IMAGE and not templar.available_variables.get(_PROXY_VARIABLE)


def check_databases(
    templar: Templar, stack: Mapping[str, str], definition: Definition
) -> list[Finding]:
    """Return the errors of a definition's `databases` that do not depend on its stack file."""
    where = f"{stack['file']}: {VARIABLE}.databases"
    secrets = [*definition.secrets, *definition.derived_secrets]
    findings = databases.check_names(where, stack["name"], definition.databases, secrets)
    if not plain_stacks.is_plain(stack["folder"]):
        findings.append(error(where, "it does not work with a template", "Use a plain stack file."))
    if all(entry.name != POSTGRES for entry in listed_stacks(templar.available_variables, templar)):
        remedy = f"Add {POSTGRES} to `stacks`: docs/postgres.md."
        findings.append(error(where, f"the inventory has no stack {POSTGRES}", remedy))
    return findings
