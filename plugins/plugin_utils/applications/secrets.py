# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find every place that has a secret, and make a new one."""

import base64
import re
import secrets
from dataclasses import dataclass

from ..stackfile.env_examples import PLACEHOLDER
from .model import Application, place_in
from .sources import Sources, mounted_texts


@dataclass(frozen=True)
class Holder:
    """A variable, a command or a file that has a secret. `place` is FILE:LINE.

    `written` is a command with its variables.
    """

    name: str
    place: str
    written: str = ""


def _pattern(application: Application, secret: str) -> re.Pattern[str]:
    """Return the pattern of a secret in a text. A common word counts only in a password's place."""
    services, word = application.services.values(), rf"{re.escape(secret)}(?![\w$-])"
    names = {text for one in services for text in (one.name, one.program)}
    names |= {
        text
        for one in services
        for name, text in one.environment.items()
        if text == secret and re.search(r"(?i)(?:USER|NAME|DB|DATABASE|HOST|ENV)$", name)
    }
    if len(secret) > 5 and secret not in names and not PLACEHOLDER.fullmatch(secret):
        return re.compile(rf"(?:(?<!\w)|(?<=-p)){word}")
    return re.compile(
        rf"(?m)\w*:{re.escape(secret)}@|\s-[pa] ?{word}|^\w*AUTH=\w+[/:]{word}"
        rf"|(?i:pass\w*|pwd|_pw|secret\w*|_key|_token|auth|identified by)[\s\"',=:>\]]+{word}"
    )


def holders(application: Application, secret: str, in_code: bool = False) -> list[Holder]:
    """Return the settings and mounted files that have a secret, and with `in_code` the sources."""
    pattern, found = _pattern(application, secret), []
    for service in application.services.values():
        for is_argument, values in ((False, service.environment), (True, service.arguments)):
            found += [
                Holder(name, application.place_of_variable(service, name, is_argument))
                for name, text in values.items()
                if secret in text and pattern.search(f"{name}={text}")
            ]
        for key in ("command", "entrypoint", "healthcheck"):
            words = re.sub(r"['\"], ['\"]", " ", str(service.body.get(key)))
            if pattern.search(words):
                place, written = application.place(service, key), application.written(service, key)
                found.append(Holder(f"the {key} of {service.name}", place, str(written)))
        texts = dict(mounted_texts(application, service))
        if in_code and service.context and service.dockerfile:
            # A variable that the service gets replaces its default in the code.
            given = "|".join(map(re.escape, service.environment)) or "(?!)"
            default = re.compile(rf"(?i:env)\w*(?:\.\w+)?\W{{1,3}}(?:{given})\b.*")
            code = Sources(service.context).texts.items()
            texts |= {file: default.sub("", text) for file, text in code if secret in text}
            texts[service.dockerfile] = application.text(service.dockerfile)
        found += [
            Holder(file.name, place_in(file, text, match.end()))
            for file, text in texts.items()
            if file not in service.mounted_files and secret in text
            if (match := pattern.search(text))
        ]
    return list(dict.fromkeys(found))


def random_value(name: str, old: str) -> str:
    """Return a secret. Some servers demand mixed characters, or their example's length."""
    if name == "APP_KEY":  # Laravel takes no other format
        return f"base64:{base64.b64encode(secrets.token_bytes(32)).decode()}"
    if "PASS" in name.upper():
        return f"Aa1-{secrets.token_hex(14)}"
    return secrets.token_hex(16 if len(old) == 32 else 32)
