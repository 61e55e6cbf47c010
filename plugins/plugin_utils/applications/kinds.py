# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the services and ports that clients must not reach."""

from ...module_utils.stackfile import exposure
from ...module_utils.stackfile.compose import Port
from .model import Service


def _image(service: Service) -> str:
    return service.built.base or str(service.body.get("image") or "")


def is_console(service: Service) -> bool:
    return exposure.is_console(service.name, _image(service))


def is_database(service: Service) -> bool:
    return exposure.is_database(_image(service))


def is_private(service: Service, port: Port) -> bool:
    return exposure.is_internal(service.name, _image(service), port)


def is_tool(service: Service) -> bool:
    return bool(exposure.TOOLS.fullmatch(service.program))
