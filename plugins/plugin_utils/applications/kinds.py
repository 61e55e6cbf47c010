# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the services and ports that clients must not reach."""

from __future__ import annotations

import re

from ...module_utils.stackfile import exposure
from ...module_utils.stackfile.compose import Port
from .model import Service

_NO_LOGIN = re.compile(
    r"(?i).*(?:ANONYMOUS|(?:DISABLE|SKIP|NO)_?(?:AUTH|LOGIN|SECURITY)|(?:AUTH|SECURITY)_DISABLE)"
    r"[\w.]*=(?:true|yes|on|1)"
    r"|(?!.*(?:SMTP|MAIL|LDAP|DB_))(?:.*[._])?(?:AUTH(?:ENTICATION)?|SECURITY)"
    r"(?:[._](?:ENABLED?|TYPE|MODE|METHOD))?=(?:false|no|off|0|none|disabled)"
)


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


def lacks_login(service: Service, port: Port) -> bool:
    """Return whether a port of a service beside the site may be open without a proper login."""
    settings = (f"{name}={value}" for name, value in service.environment.items())
    is_open = not service.context and any(map(_NO_LOGIN.fullmatch, settings))
    return (is_tool(service) or is_open) and port.target not in exposure.MQTT
