# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse and complete stack files on the controller."""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ...module_utils.lint import readings
from ...module_utils.model import networks
from ...module_utils.stackfile import command_jobs, compose, conversion
from ...module_utils.stackfile.compose_values import ComposeError


def compose_document(text: str) -> dict[str, Any]:
    """Parse a stack file. Raises AnsibleFilterError if the file is invalid."""
    try:
        return compose.load(readings.with_numbers_quoted(str(text)))
    except ComposeError as error:
        raise AnsibleFilterError(str(error)) from error


def with_commands(document: Any, commands: Mapping[str, Any], escapes: bool) -> Any:
    """Add the jobs that are commands. Raises AnsibleFilterError if one does not fit the file."""
    try:
        return command_jobs.added(document, commands, escapes)
    except ComposeError as error:
        raise AnsibleFilterError(str(error)) from error


def complete_stack(
    document: Mapping[str, Any],
    images: Mapping[str, str] | None = None,
    settings: Mapping[str, Any] | None = None,
    secrets: Mapping[str, str] | None = None,
    configs: Mapping[str, str] | None = None,
    routes: Mapping[str, Mapping[str, str]] | None = None,
    as_text: bool = False,
    encryption: bool = True,
) -> dict[str, Any] | str:
    """Fill a release's values into a stack file; `as_text` returns YAML for Docker's client."""
    result = conversion.completed(
        document, images or {}, settings or {}, secrets or {}, configs or {}, routes
    )
    result = result if encryption else networks.unencrypted(result)
    return compose.dump(compose.escaped(result)) if as_text else result
