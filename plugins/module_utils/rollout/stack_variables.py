# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the variable behind a refused host or a debug page, and the command that changes it."""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass

from ..model.route_targets import is_local
from ..model.secret_names import SECRET_NAME
from .page_parts import LOCAL

_HOST = re.compile(
    r"(?<![^\s,;|\"'\[])(?P<scheme>https?://)?(?:\*?\.)?"
    r"(?P<host>localhost|(?:[a-z0-9-]{1,63}\.){1,8}[a-z0-9-]{1,63})(?::\d+)?(?![^\s,;|\"'\]/])",
    re.IGNORECASE | re.ASCII,
)
_LIST = re.compile(r"[\w\s.,;|\"'\[\]:/*-]{1,300}", re.ASCII)
_MODE = re.compile(r"((?:\w+\.)*)(dev|development|local)", re.IGNORECASE | re.ASCII)
_OFF = {"1": "0", "true": "false", "True": "False", "TRUE": "FALSE", "on": "off", "yes": "no"}


@dataclass(frozen=True)
class Variables:
    """The names and values of all services of a stack, without those that may be secret."""

    stack: str
    pairs: Sequence[tuple[str, str]]

    @classmethod
    def of(cls, stack: str, environment: Iterable[str]) -> Variables:
        pairs = sorted({entry.partition("=")[::2] for entry in environment})
        return cls(stack, [pair for pair in pairs if not SECRET_NAME.search(pair[0])])

    def hosts(self) -> list[str]:
        """Return localhost, and each value or entry of a list that looks like a host."""
        found = (host for _name, value in self.pairs for host in _hosts(value))
        # A version, such as 3.14.1, is no host.
        names = (host for host in found if not re.fullmatch(r"\d+(?:\.\d+){1,2}", host))
        return list(dict.fromkeys(["localhost", *names]))

    def local_ports(self) -> set[str]:
        values = " ".join(value for _name, value in self.pairs)
        return set(re.findall(rf"(?:{LOCAL}):(\d+)", values))

    def host_remedy(self, accepted: Collection[str], wanted: Sequence[str]) -> str:
        """Return how the site's hosts, `wanted`, join the `accepted` ones, or "" if unknown."""
        fitting = [
            (name, value)
            for name, value in self.pairs
            if (hosts := _hosts(value))
            and wanted[0] not in hosts
            and all(host in accepted or is_local(host) for host in hosts)
            and any(host in accepted for host in hosts)
        ]
        if not fitting:
            return ""
        best = max(_evidence(*pair) for pair in fitting)
        chosen = [pair for pair in fitting if _evidence(*pair) == best][:3]
        words = [_assignment(name, _with_hosts(value, wanted)) for name, value in chosen]
        names = " or ".join(name for name, _value in chosen)
        if any(not is_local(host) for _name, value in chosen for host in _hosts(value)):
            return f"It accepts the name in {names}. Run: {self.command(*words)}"
        # Many programs accept localhost whatever their variables say.
        return (
            f"It accepts localhost. Add {wanted[0]} to its allowed hosts. If they come from "
            f"{names}, run: {self.command(*words)}"
        )

    def debug_remedy(self) -> str:
        """Return the command for the values that select a mode for development, or ""."""
        changes = {}
        for name, value in self.pairs:
            if mode := _MODE.fullmatch(value):
                # Such a value may also be a domain, a user, or a driver for files.
                if re.search(r"ENV|MODE|CONFIG|SETTINGS", name.upper()):
                    changes[name] = mode[1] + ("Production" if mode[2].istitle() else "production")
            elif "DEBUG" in name.upper() and value in _OFF:
                changes[name] = _OFF[value]
        words = [_assignment(*pair) for pair in changes.items()]
        names = " or ".join(changes)
        return f"{names} probably selects that mode. Run: {self.command(*words)}" if words else ""

    def command(self, *words: str) -> str:
        return f"monsterstack env set --stack {self.stack} {' '.join(words)}"


def _hosts(value: str) -> list[str]:
    return [found["host"].lower() for found in _HOST.finditer(value)]


def _evidence(name: str, value: str) -> tuple[bool, ...]:
    """Rank a variable with accepted hosts. Its name only decides between equal values."""
    hosts = _hosts(value)
    is_foreign = not all(map(is_local, hosts))
    return is_foreign, "://" not in value, len(hosts) > 1, "ALLOW" in name.upper()


def _with_hosts(value: str, wanted: Sequence[str]) -> str | None:
    """Return a value with the site's hosts, or None if it has text that may be secret."""
    first = _HOST.search(value)
    if not first or not _LIST.fullmatch(value) or re.search(r"/\w", _HOST.sub("", value)):
        return None
    entries = [f"https://{host}" if first["scheme"] else host for host in wanted]
    before, after = value[: first.start()], value[first.end() :]
    quote = before[-1] if before[-1:] in ("'", '"') else ""
    if separator := re.search(r"[,;|] ?| ", value.strip()):
        # The other entries stay, because a health check may need them.
        return before + f"{quote}{separator[0]}{quote}".join([*entries, first[0]]) + after
    return before + f"{quote},{quote}".join(entries[:1] if first["scheme"] else entries) + after


def _assignment(name: str, value: str | None) -> str:
    """Return an argument of `env set`, which asks for the value of a name alone."""
    return shlex.quote(name) + ("" if value is None else f"={shlex.quote(value)}")
