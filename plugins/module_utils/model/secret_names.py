# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two patterns for the names of secrets: a wide one to mask and find, a narrow one to generate.

A mask hides each value whose name has a word of SECRET_NAME anywhere.
"""

from __future__ import annotations

import re

SECRET_NAME = re.compile(
    r"(?i)PASS(?:WORD|WD|PHRASE)?|PWD?|SECRET|KEY|TOKEN|SALT|PEPPER|PIN|AUTH|CREDENTIAL|PRIVATE|SEED"
)
# The application chooses these itself, so any random value works.
OWN_KEY = re.compile(
    r"(?:DJANGO_|FLASK_|APP_)?SECRET_KEY(?:_BASE)?|(?:APP|JWT|SIGNING|ENCRYPTION)_KEY"
    r"|(?:JWT|NEXTAUTH|AUTH|SESSION|COOKIE|APP)_SECRET(?:_KEY)?|SECRET|SALT|PEPPER"
    r"|\w*(?:ADMIN|SUPERUSER)_PASS(?:WORD)?"
)
# Another party issues these secrets.
ISSUED = re.compile(r"(?i)SMTP|MAIL|CLIENT|AWS|S3|LDAP|OAUTH|OIDC|API|STRIPE|CAPTCHA|WEBHOOK|PROXY")
# These names end with a word of SECRET_NAME, but their values are public or choose a mode.
_SETTING = re.compile(
    r"PUBLI|SITE_?KEY|(?:AUTH|PRIVATE|SEED|BYPASS|PROXY_PASS|^PWD|(?:CACHE|ROUTING|SORT)_KEY)$"
)
_LAST = re.compile(rf"({SECRET_NAME.pattern.removeprefix('(?i)')})S?(?:_BASE|_?\d+)?$")


def last_word(name: str) -> str:
    """Return the word of SECRET_NAME with which a secret's name ends, or "" for another name."""
    found = _LAST.search(name.upper())
    return found[1] if found and not _SETTING.search(name.upper()) else ""


def is_password(name: str) -> bool:
    return last_word(name).startswith(("PASS", "PW"))


def ends_like_own_key(name: str) -> bool:
    """Return whether a name is a signing key's after any prefix, as in PRODUCT_SECRET_KEY.

    Another party may have issued such a key, so only a value that cannot work is replaced.
    """
    rests = (name.upper().split("_", count)[-1] for count in range(name.count("_") + 1))
    # Many providers call their keys APP_KEY or SIGNING_KEY too.
    return any(
        OWN_KEY.fullmatch(rest) and not re.fullmatch(r"(?!SECRET)\w+_KEY", rest) for rest in rests
    ) and not ISSUED.search(name)
