# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the accounts of a stack's own PostgreSQL, MariaDB and MySQL, and who has their passwords.

The stack files here have single dollar signs, as the records of releases do.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any
from urllib.parse import quote, unquote

from ...module_utils.model.api import Api
from ...module_utils.model.postgres_images import is_postgres
from ...module_utils.model.references import image_name
from ...module_utils.model.secret_names import is_password
from ...module_utils.stackfile import go_templates, mounts, objects
from ...module_utils.stackfile.schema import as_list, as_mapping, networks_of, pairs, source_of

Contents = Mapping[str, str]  # the secrets' texts, by their keys in the stack file
_DATABASE_NAME = re.compile(r"(?i)(?<![a-z])(?:db|pg|my?sql)|database|datasource|postgres|maria")
_URL = re.compile(
    r"(?:(?P<scheme>[\w+.-]+)://|(?<![^\s=\"']))(?P<user>\$\{[^}]*\}|[^\s/:@=\"']+)"
    r":(?P<password>(?!//)[^\s@]+)@(?:tcp\()?(?P<host>[\w.${}-]*)"
)
_SCHEME = re.compile(r"(?i)postg|p(?:g|sql)|mysql|maria|ecto")
_NEEDS_NO_ESCAPE = re.compile(r"[\w.~-]+", re.ASCII)
_PASSWORD_ENDING = re.compile(r"(?i)(?:PASS(?:WORD|WD)?|PWD?)$")
_MYSQL = ("MARIADB", "MYSQL")
_OF_ANOTHER = re.compile(r"(?i)mongo|influx|couch|redis|clickhouse|mssql|surreal|arango")


@dataclass(frozen=True)
class Account:
    """An account that a service's image creates. The first of the `variables` has its password.

    `secret` is the key of the secret behind a _FILE variable. `password` is None if only Swarm or
    the container has that file. `hosts` are the service's names.
    """

    service: str
    user: str
    variables: tuple[str, ...]
    hosts: frozenset[str]
    password: str | None = field(repr=False)
    secret: str = ""

    @property
    def key(self) -> tuple[str, str]:
        return self.service, self.user


def environment(body: Api) -> dict[str, str]:
    given = pairs(body.get("environment")).items()
    return {
        name: str(text).replace(go_templates.ESCAPED, "{{")
        for name, text in given
        if text is not None
    }


def texts_of(secrets: Mapping[str, Any]) -> dict[str, str]:
    return {
        name: objects.content_bytes(value).decode(errors="replace")
        for name, value in secrets.items()
        if not objects.template_driver(value)
    }


def unescaped(value: Any) -> Any:
    """Undo compose.escaped."""
    if isinstance(value, Mapping):
        return {key: unescaped(entry) for key, entry in value.items()}
    if isinstance(value, list):
        return list(map(unescaped, value))
    return value.replace("$$", "$") if isinstance(value, str) else value


def _prefixes(body: Api) -> Sequence[str]:
    """Return how a server's variables begin. Its clients often get the same variables."""
    targets = [
        mounts.normal(str(as_mapping(one).get("target") or str(one).split(":")[:2][-1]))
        for one in as_list(body.get("volumes"))
    ]
    image, moved = image_name(str(body.get("image") or "")), environment(body).get("PGDATA")
    command = " ".join(map(str, as_list(body.get("command"))))
    serves = not body.get("entrypoint") and re.match(r"$|-|postgres|mysqld|mariadbd", command)
    if any(
        mounts.is_within(one, "/var/lib/postgresql") or (moved and mounts.is_within(moved, one))
        for one in targets
    ) or (serves and is_postgres(image)):
        return ["POSTGRES"]
    is_mysql = "/var/lib/mysql" in targets or (serves and image in ("mariadb", "mysql"))
    return _MYSQL if is_mysql else []


def _setting(body: Api, names: Sequence[str], contents: Contents) -> tuple[str | None, str]:
    """Return the value as the image reads it, and the secret that has it."""
    variables = environment(body)
    for name in names:
        if variables.get(name):
            return variables[name], ""
        if path := variables.get(f"{name}_FILE"):
            for entry in as_list(body.get("secrets")):
                target = str(as_mapping(entry).get("target") or source_of(entry))
                if path in (target, f"/run/secrets/{target}"):
                    text = contents.get(source_of(entry))
                    return text and text.rstrip("\n"), source_of(entry)
            return None, ""
    return "", ""


def accounts_of(document: Api, contents: Contents, stack: str = "") -> list[Account]:
    """Return the accounts that have a password. Root comes last."""
    found = []
    for service, given in as_mapping(document.get("services")).items():
        prefixes = _prefixes(body := as_mapping(given))
        if not prefixes:
            continue
        hosts = {service, f"tasks.{service}", f"{stack}_{service}"}
        for network in networks_of(body.get("networks")).values():
            hosts |= set(as_list(as_mapping(network).get("aliases")))
        user, _secret = _setting(body, [f"{one}_USER" for one in prefixes], contents)
        if prefixes is _MYSQL:
            users = {"PASSWORD": "" if user == "root" else user, "ROOT_PASSWORD": "root"}
        else:
            users = {"PASSWORD": "postgres" if user == "" else user}
        for ending, name in users.items():
            variables = tuple(f"{one}_{ending}" for one in prefixes)
            password, secret = _setting(body, variables, contents)
            if name and password != "":
                found.append(Account(service, name, variables, frozenset(hosts), password, secret))
    return found


def _is_database_password(name: str) -> bool:
    is_named = _DATABASE_NAME.search(name) and not _OF_ANOTHER.search(name)
    return bool(is_named) and is_password(name)


def values_of(document: Api, contents: Contents) -> Iterator[tuple[str, str, str]]:
    """Yield (service, name, text) for the variables, commands and secrets of all services."""
    for service, given in as_mapping(document.get("services")).items():
        body = as_mapping(given)
        yield from ((service, name, text) for name, text in environment(body).items())
        yield service, "command", " ".join(map(str, as_list(body.get("command"))))
        for name in map(source_of, as_list(body.get("secrets"))):
            if name in contents:
                yield service, name, contents[name]


def claims(account: Account, document: Api, contents: Contents) -> dict[str, str]:
    """Return the passwords with which other services log in to an account, by their places."""
    servers = {one.service for one in accounts_of(document, contents)}
    found = {}
    for service, name, text in values_of(document, contents):
        if service in servers:
            continue
        for url in _URL.finditer(text):
            if url["host"] in account.hosts and unquote(url["user"]) == account.user:
                is_raw = url["password"] == account.password
                found[f"{name} of {service}"] = url["password"] if is_raw else unquote(url[3])
        if _is_database_password(name) and text:
            stem = _PASSWORD_ENDING.sub("", name)
            others = environment(document["services"][service])
            users = [others.get(f"{stem}{ending}") for ending in ("USER", "USERNAME")]
            host = others.get(f"{stem}HOST", "").partition(":")[0]
            if account.user in users and (host in account.hosts if host else len(servers) == 1):
                found[f"{name} of {service}"] = text
    return found


def contradictions(account: Account, document: Api, contents: Contents) -> list[str]:
    """Return the clients' places, if none of them has the password of the server's variable."""
    found = claims(account, document, contents)
    return [] if account.password in found.values() else list(found)


@dataclass(frozen=True)
class Renewal:
    """An account's password changes. `others` are the stack's other accounts."""

    account: Account
    old: str = field(repr=False)
    new: str = field(repr=False)
    others: Sequence[Account] = ()
    is_shared: bool = False  # one of them has had the old password too, and does not get the new

    def is_whole(self, name: str, text: str) -> bool:
        """Return whether a variable or a file is this password."""
        return not self.is_shared and text.rstrip("\n") == self.old and _is_database_password(name)

    def followed(self, name: str, text: str) -> str:
        """Return a value with the new password wherever it has the old one for this account."""
        if self.is_whole(name, text):
            return self.new + text[len(self.old) :]
        text = _URL.sub(self._in_url, text)
        if self.is_shared or not _NEEDS_NO_ESCAPE.fullmatch(self.new):
            return text
        names_host = any(re.search(rf"\b{re.escape(one)}\b", text) for one in self.account.hosts)

        def in_setting(found: re.Match[str]) -> str:
            is_bare = names_host and not _PASSWORD_ENDING.sub("", found["key"]).strip("-")
            is_ours = is_bare or _is_database_password(found["key"])
            return found["head"] + (self.new if is_ours else self.old)

        key = r"(?<![\w.-])(?P<key>[\w.-]{0,80}(?i:pass(?:word|wd)?|pwd))"
        head = rf"(?P<head>{key}[\"']?\s*[=:,]\s*[\"']?)"
        return re.sub(rf"{head}{re.escape(self.old)}(?![^\s;&\"',)])", in_setting, text)

    def _in_url(self, url: re.Match[str]) -> str:
        host, user = url["host"], unquote(url["user"])
        is_user = user == self.account.user or ("$" in user and not self.is_shared)
        # A pooler or a variable may stand for the server.
        may_lead_there = "." not in host or "$" in host or host == "127.0.0.1"
        is_others = any(host in one.hosts for one in self.others)
        is_near = may_lead_there and not is_others and _SCHEME.match(url["scheme"] or "")
        has_old = self.old in (url["password"], unquote(url["password"]))
        if not (has_old and is_user and (host in self.account.hosts or is_near)):
            return url[0]
        start, end = (place - url.start() for place in url.span("password"))
        return f"{url[0][:start]}{quote(self.new, safe='')}{url[0][end:]}"

    def left_in(self, document: Api, contents: Contents) -> list[str]:
        """Return the places that still have the old password."""
        marked = replace(self, new=f"{len(self.old)}-new")
        return [
            f"{name} of {service}"
            for service, name, text in values_of(document, contents)
            if marked.followed(name, text) != text
        ]


def renewals(before: Sequence[Account], after: Sequence[Account]) -> list[Renewal]:
    """Return the accounts whose passwords are known and differ."""
    old = {one.key: one.password for one in before}
    found = []
    for account in after:
        earlier, others = old.get(account.key), [one for one in after if one is not account]
        if earlier and account.password and earlier != account.password:
            is_shared = any(
                old.get(one.key) == earlier and one.password != account.password for one in others
            )
            found.append(Renewal(account, earlier, account.password, others, is_shared))
    return found


def kept(document: Api, current: Api) -> tuple[Api, list[str]]:
    """Return an earlier release's file with the passwords of the `current` one, and their services.

    A rollback gets today's secrets anyway, but its clients may have such a password in a variable.
    """
    now = {one.key: one for one in accounts_of(current, {})}
    before, after = [], []
    for account in accounts_of(document, {}):
        if later := now.get(account.key):
            before.append(as_clients_have_it(account, document))
            after.append(as_clients_have_it(later, current))
    changes = renewals(before, after)
    services = {
        name: _followed(body, as_mapping(current.get("services")).get(name), changes)
        for name, body in document["services"].items()
    }
    if services == document["services"]:
        return document, []
    return {**document, "services": services}, sorted({one.account.service for one in changes})


def as_clients_have_it(account: Account, document: Api) -> Account:
    """The server's own variable may be outdated, or be in a secret."""
    used = set(claims(account, document, {}).values())
    return replace(account, password=used.pop()) if len(used) == 1 else account


def _followed(old: Any, now: Any, changes: Sequence[Renewal], name: str = "") -> Any:
    """Give a part of a service the new passwords. `now` is that part in the current release."""
    if old == now:
        return old
    if isinstance(old, Mapping):
        return {k: _followed(one, as_mapping(now).get(k), changes, k) for k, one in old.items()}
    if isinstance(old, list):
        later = now if isinstance(now, list) and len(now) == len(old) else [None] * len(old)
        return [_followed(*both, changes) for both in zip(old, later, strict=True)]
    if not isinstance(old, str):
        return old
    reverted = now if isinstance(now, str) else None
    for change in changes:
        for text in (change.new, quote(change.new, safe="")):
            reverted = reverted and reverted.replace(text, change.old)
    if reverted == old:
        return now
    for change in changes:
        old = change.followed(name, old)
    return old
