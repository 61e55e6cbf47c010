# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect the commands that may write to a volume when a release starts its tasks."""

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...module_utils.release.config import StackConfig
from ...module_utils.stackfile import compose
from ..applications import development
from ..applications.model import Application


def commands_of(config: StackConfig, document: Mapping[str, Any], volume: str) -> str:
    """Return the stack's hooks, and the commands and scripts of the services with a volume."""
    users = [
        service
        for service in compose.parse(document).services.values()
        if any(mount.source == volume and not mount.read_only for mount in service.volumes)
    ]
    texts = [service.command for service in users]
    texts += [Path(hook).read_text("utf-8", "replace") for hook in config.hooks.values()]
    if config.compose_paths:
        with suppress(ValueError):  # only Docker's client can read the files
            application = Application(list(map(Path, config.compose_paths)), profiles=["*"])
            for name in {service.name for service in users} & application.services.keys():
                service = application.services[name]
                texts += [text for _place, text in development.commands_of(application, service)]
                texts += [text for _file, text in development.scripts_of(application, service)]
    return development.without_remarks("\n".join(texts))
