# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Point a service's variables at a database of the stack postgres, instead of another service."""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from ...module_utils.model import passwords

# The last word of a variable's name, or a key in a connection string, tells the part.
_PARTS = {
    "HOST": "HOST|HOSTNAME|SERVER|ADDR|ADDRESS",
    "PORT": "PORT",
    "USER": "USER|USER_?NAME|USER ID|UID",
    "PASSWORD": "PASS|PASSWD|PASSWORD|PWD",
    "NAME": "NAME|DB|(?:DB|DATABASE)_?NAME|DATABASE",
}
# The settings in a URL's query, in the strings of .NET, and in those of libpq.
_QUERY, _DOTNET, _LIBPQ = (
    re.compile(rf"""(?P<key>\w[{key}]*)=('(?:\\.|[^'\\])*'|"[^"]*"|[^{end}]*)""")
    for key, end in ((r"\w.-", "&"), (r"\w ", ";"), (r"\w", r"\s"))
)
# The override file is committed, so it gets only settings that cannot be secrets.
_PUBLIC_KEY = re.compile(
    r"(?i)ssl[ _]?(?:mode|cert|key|root_?cert)|(?:current_?)?schema|search[ _]?path|application"
    r"[ _]?name|time_?zone|charset|(?:client_)?encoding|server_?version|target_session_attrs"
    r"|channel_binding|driver|provider"
)
_PUBLIC_VALUE = re.compile(r"(?i)\d{0,5}|true|false|yes|no|on|off")
_URL = re.compile(
    r"(?P<scheme>[\w+:.-]+://)(?P<login>[^?\s]*@)?(?P<host>[\w.-]+)(?::\d+)?"
    r"(?:/[^?\s]*)?(?P<query>\?\S*)?"
)
_OF_A_DATABASE = re.compile(r"(?i)^PG|(?:^|_)(?:DB|DATABASE|DATASOURCE|POSTGRES\w*|SQL)(?:_|$)")
_SERVER = {"USER": "POSTGRES_USER", "PASSWORD": "POSTGRES_PASSWORD", "NAME": "POSTGRES_DB"}


@dataclass(frozen=True)
class Redirection:
    """`hosts` are the old service's names, and `server` is its environment.

    `key` is the new database's under `databases`. `public` is the text of the Compose files.
    """

    hosts: Collection[str]
    server: Mapping[str, str]
    key: str
    public: str = ""

    def of(self, environment: Mapping[str, str]) -> dict[str, str]:
        """Return the variables that change, as Compose's text. None has a secret.

        Raises ValueError for an address that cannot be rewritten without one.
        """
        found = {n: new for n, old in environment.items() if (new := self._address(n, old))}
        found = {n: new for n, new in found.items() if _is_address(n, environment[n])}
        ours = _prefixes(found)
        others = _prefixes([name for name, value in environment.items() if value]) - ours
        for name, value in environment.items():
            if name not in found and (new := self._login(name, value, ours, others)):
                found[name] = new
        return found

    def _variable(self, part: str) -> str:
        return f"${{{passwords.variable(self.key, part)}}}"

    def _address(self, name: str, value: str) -> str:
        """Rewrite a host, a URL or a connection string. Return "" if it names another host."""
        new, value = self._variable, value.replace("$", "$$")
        address = f"{new('HOST')}:{new('PORT')}"
        if re.sub(r":\d+$", "", value) in self.hosts:
            return address if ":" in value else new("HOST")
        if (url := _URL.fullmatch(value)) and url["host"] in self.hosts:
            login = f"{new('USER')}:{new('PASSWORD')}@" if url["login"] else ""
            query = self._settings(name, _QUERY, url["query"] or "")
            return f"{url['scheme']}{login}{address}/{new('NAME')}{query}"
        for form in (_LIBPQ, _DOTNET):
            hosts = (text for key, text in form.findall(value) if _part(key) == "HOST")
            if any(re.sub(r":\d+$", "", host.strip("'\"")) in self.hosts for host in hosts):
                return self._settings(name, form, value)
        hosts_of_urls = re.findall(r"(?i)postgres[\w+]*://(?:[^?\s]*@)?([\w.-]+)", value)
        if any(host in self.hosts for host in hosts_of_urls):
            raise _mixed(name)
        return ""

    def _settings(self, name: str, form: re.Pattern[str], text: str) -> str:
        """Rewrite a text that consists of settings. Raises ValueError for any other."""
        if form.sub("", text).strip("?&; \t\n"):
            raise _mixed(name)

        def rewrite(found: re.Match[str]) -> str:
            key, value = found.groups()
            if part := _part(key):
                return f"{key}={self._variable(part)}"
            is_number = _PUBLIC_VALUE.fullmatch(value) and not re.search("(?i)pass|pwd", key)
            if is_number or _PUBLIC_KEY.fullmatch(key) or found[0] in self.public:
                return found[0]
            raise ValueError(
                f"{name}: its setting {key} may be a secret, and the override file goes into git. "
                "Give the application that setting in another variable, and deploy that first."
            )

        return form.sub(rewrite, text)

    def _login(self, name: str, value: str, ours: Collection[str], others: Collection[str]) -> str:
        """Rewrite a user, password, port or database's name. Return "" for other variables."""
        stem, is_file = re.subn(r"_+FILE$", "", name)
        if not (part := _part_after(ours, stem)):
            # Without an address of the same prefix, the old server must have the same value.
            part = _part(stem.rpartition("_")[2].removeprefix("PG"))
            theirs = self.server.get(_SERVER.get(part, "") + "_FILE" * is_file)
            if value != theirs or not _OF_A_DATABASE.search(name) or _part_after(others, stem):
                return ""
        if is_file:
            return f"/run/secrets/{self.key}_password" if part == "PASSWORD" else ""
        return "" if part == "HOST" else self._variable(part)


def _mixed(name: str) -> ValueError:
    return ValueError(
        f"{name}: it has the database's address among other text, which may be secret. Give the "
        "address and the login variables of their own, and deploy that first."
    )


def _part(word: str) -> str:
    return next((part for part, words in _PARTS.items() if re.fullmatch(words, word, re.I)), "")


def _prefixes(names: Collection[str]) -> set[str]:
    """Return the starts of the names of addresses, such as DB_ for DB_HOST."""
    found = (re.fullmatch(f"(?i)(.+?)(?:{_PARTS['HOST']}|URL|URI|DSN)", name) for name in names)
    return {one[1] for one in found if one}


def _part_after(prefixes: Collection[str], name: str) -> str:
    parts = (_part(name.removeprefix(one)) for one in prefixes if name.startswith(one))
    return next(filter(None, parts), "")


def _is_address(name: str, value: str) -> bool:
    """Return False for a bare name in a variable such as DB_TYPE=postgres."""
    return bool(re.search("[:=]", value) or re.search(f"(?i)(?:{_PARTS['HOST']})S?$", name))
