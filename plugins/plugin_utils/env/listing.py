# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lines of `env list`: what the services get, grouped by the place that sets it."""

import re
from collections.abc import Iterable, Iterator

from ...module_utils.model.redaction import HIDDEN
from ..stackfile import env_text
from ..stackfile.env_text import Format
from .sources import ARGUMENTS, Setting, Source, Sources

_KINDS = {Source.OVERRIDE_FILE: "the override file", Source.COMPOSE_FILE: "a Compose file"}


def remark(sources: Sources, key: str, name: str) -> str:
    """Return the comment for a variable of an env file that services do not get from there."""
    having = [one for one in sources.settings if one.name == name]
    getting = [one for one in having if one.source is Source.ENV_FILE and one.file == key]
    is_dotenv = key == sources.dotenv
    hidden = [
        one
        for one in having
        if one not in getting
        and (key in sources.files_of(one.service) or (is_dotenv and one.source in _KINDS))
    ]
    if is_dotenv and name in sources.given and not getting:
        return "  # unused: the inventory overrides it"
    if hidden:
        only = f"only for {_services(getting)}; " if getting else ""
        return f"  # {only}overridden for {_services(hidden)}"
    word = re.compile(rf"\$\{{?{re.escape(name)}\b|environment: *[\"']?{re.escape(name)}\b")
    texts = [*sources.plain.texts, *sources.stored.texts.values()]
    is_used = getting or sources.plain.read.findings or any(map(word.search, texts))
    return "" if is_used else "  # no service gets it"


def written(sources: Sources, shows: bool) -> Iterator[str]:
    """Yield the variables that come from neither an env file nor the inventory."""
    groups: dict[str, dict[str, list[Setting]]] = {}
    for setting in sorted(sources.settings, key=lambda one: (one.source.value, one.line)):
        if setting.source in (Source.ENV_FILE, Source.INVENTORY) or setting.value is None:
            continue
        heading = "# added by the release, for definition.yml"
        if setting.source in _KINDS:
            heading = f"# {setting.file}, {_KINDS[setting.source]}"
        alike = repr((setting.name, setting.value, setting.uses))
        groups.setdefault(heading, {}).setdefault(alike, []).append(setting)
    for heading, group in groups.items():
        yield heading
        for first, *others in group.values():
            users = ", ".join(
                f"{_user(one)} (line {one.line})" if one.line else _user(one)
                for one in (first, *others)
            )
            uses = f", from {', '.join(first.uses)}" if first.uses else ""
            yield f"{first.name}={shown(first.value or '', shows)}  # for {users}{uses}"


def shown(value: str, shows: bool) -> str:
    """Return a value as an env file would have it, or its mask."""
    if not (shows and value):
        return value and HIDDEN
    return env_text.with_value("", "A", value, [Format.DOTENV]).removeprefix("A=").rstrip("\n")


def _user(setting: Setting) -> str:
    return f"the build of {setting.service}" if setting.part == ARGUMENTS else setting.service


def _services(settings: Iterable[Setting]) -> str:
    return ", ".join(dict.fromkeys(map(_user, settings)))
