# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the values that an application may need on a server, and that only its user knows."""

import re

from ...module_utils.model.secret_names import last_word
from . import secret_uses
from .model import Application

_COMMENTED_URL = re.compile(r"(?m)^#[ \t]*(\w+)=[\"']?https?://")
_LOCAL_SERVER = re.compile(r"^(?!http|ws)[\w+]+://(?:[^/]*@)?(?:localhost|127\.0\.0\.1)(?![\w.-])")


def lines(application: Application) -> list[str]:
    """Return the lines for `init`. They have no values, because those may be secrets."""
    unset: set[str] = set()
    local: set[str] = set()
    for service in application.services.values():
        for file in service.env_files:
            unset |= {*_COMMENTED_URL.findall(application.text(file))} - service.environment.keys()
        empty = (name for name, value in service.environment.items() if not value)
        unset |= {name for name in empty if not last_word(name)}  # the lint lists the secrets
        local |= {name for name, value in service.environment.items() if _LOCAL_SERVER.match(value)}
    texts = {
        "Without a value, which the application may need": unset,
        "With localhost, where another service is reached only by its name": local,
    }
    return [f"{text}: {', '.join(sorted(names))}." for text, names in texts.items() if names]


def stand_ins(application: Application) -> dict[str, str]:
    """Return a text for each secret without which the Compose files cannot be read.

    `init` then writes the project, where the secret gets a random value or `env set` can give one.
    """
    bodies = secret_uses.declared(application).values()
    names = {str(body["environment"]) for body in bodies if body.get("environment")}
    names |= set(filter(last_word, application.interpolation.required))
    return {name: "unset" for name in sorted(names) if not application.values.get(name)}
