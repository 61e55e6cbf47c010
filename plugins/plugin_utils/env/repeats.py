# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Carry a new password into the other values of the vault that repeat the old one.

Two unrelated secrets may be equal, such as two placeholders. So only a URL that clearly has this
password changes by itself, and any other value needs consent.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from urllib.parse import quote, unquote

from ...module_utils.model.secret_names import is_password, last_word
from ..stackfile.env_examples import PLACEHOLDER
from . import secret_marks
from .sources import Source, Sources

_IN_URL = re.compile(r"(?P<scheme>[\w+.-]+)://[^\s/:@]*:(?P<old>[^\s@]*)@(?P<host>[\w.-]*)")
# As in `Host=db;Password=…`. Such a text has no common way to escape a character.
_IN_SETTINGS = re.compile(r"(?i)(?<![\w-])(?:password|pwd)=(?P<old>[^;&\s\"']+)")
_NEEDS_NO_ESCAPE = re.compile(r"[\w.~-]+", re.ASCII)


class Repeats:
    """`before` are the vault's values by their names, and `new` those that a user sets.

    `ask` puts a question, and returns whether the user has agreed.
    """

    def __init__(
        self,
        before: Mapping[str, str],
        new: Mapping[str, str],
        sources: Sources,
        ask: Callable[[str], bool],
    ) -> None:
        self._before, self._sources, self._ask = before, sources, ask
        self._new = {
            name: value
            for name, value in new.items()
            if value and before.get(name, value) != value and last_word(name)
        }
        self._typed = set(new)

    def equal_secrets(self) -> dict[str, str]:
        """Return the new values of the secrets that were equal to a changed one, and stay so."""
        found: dict[str, str] = {}
        for name, value in self._new.items():
            old = self._before[name]
            for other in (one for one in self._before if one not in {*self._typed, *found}):
                are_passwords = is_password(name) and is_password(other)
                may_be_one = are_passwords or (last_word(other) and not PLACEHOLDER.fullmatch(old))
                question = f"{other} has the old value of {name}. Does it get the new one too?"
                if old and self._before[other] == old and may_be_one and self._ask(question):
                    found[other] = value
        self._new |= found
        self._typed |= found.keys()
        return found

    def rewritten(self, name: str, written: str) -> str:
        """Return a variable's value, as its file spells it, with the new passwords inside."""
        if name in self._typed:
            return written
        for pattern in (_IN_URL, _IN_SETTINGS):
            for found in reversed(list(pattern.finditer(written))):
                value = self._value_for(name, found)
                if value and (pattern is _IN_URL or _NEEDS_NO_ESCAPE.fullmatch(value)):
                    start, end = found.span("old")
                    written = f"{written[:start]}{quote(value, safe='')}{written[end:]}"
        return written

    def _value_for(self, name: str, found: re.Match[str]) -> str:
        """Return the new password for one place in the variable `name`, or ""."""
        scores = dict(self._owners(name, found))
        best = [owner for owner, score in scores.items() if score == max(scores.values())]
        changed = [owner for owner in best if owner in self._new]
        if not changed:
            return ""
        if any(scores[changed[0]]) and len({self._new.get(owner) for owner in best}) == 1:
            return self._new[changed[0]]
        question = "{} has the old value of {} as a password. Does it get the new one?"
        agreed = (owner for owner in changed if self._ask(question.format(name, owner)))
        return self._new.get(next(agreed, ""), "")

    def _owners(self, name: str, found: re.Match[str]) -> Iterator[tuple[str, tuple[bool, ...]]]:
        """Yield the secrets that a password may belong to, each with the evidence, best first."""
        sources, parts = self._sources, found.groupdict()
        olds, host = {parts["old"], unquote(parts["old"])}, parts.get("host") or ""
        if "host" not in parts:
            assigned = re.findall(r"=([\w.-]+)", found.string)
            host = next((word for word in assigned if word in sources.services), "")
        label = host.partition(".")[0]
        words = re.split(r"[\W_]", f"{name} {parts.get('scheme', '')} {label}".lower())
        theirs = [one for one in sources.settings if one.service == host]
        is_local = bool(host) and not secret_marks.outside([host], ())
        for owner in (one for one, value in self._before.items() if value in olds):
            is_named = bool(theirs) and sources.mentions(host, owner)
            if is_password(owner) or (last_word(owner) and is_named):
                prefix = owner.partition("_")[0]
                # POSTGRES_PASSWORD belongs to postgresql:// URLs, and DB_PASSWORD to DB_HOST's.
                is_related = any(word.startswith(prefix.lower()) for word in words) or any(
                    one.startswith(f"{prefix}_") and value == host != ""
                    for one, value in self._before.items()
                )
                gets_it = is_local or any(one.name == owner for one in theirs)
                yield owner, (is_named, "_" in owner and is_related, gets_it)
        for one in theirs:  # the server may have the password from a Compose file
            is_written = one.source is not Source.ENV_FILE and not one.uses
            if is_written and is_password(one.name) and one.value in olds:
                yield one.place, (True, True, True)
