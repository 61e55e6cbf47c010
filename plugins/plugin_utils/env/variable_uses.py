# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the names under which services get the variables of .env and the secrets' files."""

import os
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...module_utils.stackfile.schema import as_list, as_mapping, pairs, source_of
from ..stackfile.plain_stacks import PlainStack

_VARIABLE = r"\$\{?(\w+)(?::?[-?][^}]*)?\}?"
_IN_URL = re.compile(rf"://[^/@:\s]*:{_VARIABLE}@([\w.-]+)")
_AFTER_OPTION = re.compile(rf"--([\w-]+)[ =][\"']?{_VARIABLE}")


def name_of_file(path: Path) -> str:
    """Return the variable's name that stands for a secret's file."""
    name = re.sub(r"\W", "_", path.stem)
    is_password = re.search(r"(?i)(?:pass\w*|secret|key|salt)$", name)
    return name if is_password else f"{name} (a secret)"


def uses_of(plain: PlainStack) -> dict[str, set[str]]:
    """Return, for example, {"TOKEN": {"POSTGRES_PASSWORD"}}."""
    uses = defaultdict(set)
    running = as_mapping(plain.read.document.get("services"))
    for document in plain.project.written.values():
        for body in as_mapping(document.get("services")).values():
            for variable, name in _written(as_mapping(body), running):
                uses[variable].add(name)
    declared = as_mapping(plain.read.document.get("secrets"))
    for body in running.values():
        for key, name in through_files(as_mapping(body)):
            secret = as_mapping(declared.get(key))
            file = Path(str(secret.get("file")))
            uses[str(secret.get("environment") or name_of_file(file))].add(name)
    return dict(uses)


def _written(body: Mapping[str, Any], services: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    command = " ".join(map(str, as_list(body.get("command")))).replace("$$", "")
    texts = {
        name: str(value).replace("$$", "") for name, value in pairs(body.get("environment")).items()
    }
    for name, text in texts.items():
        if whole := re.fullmatch(_VARIABLE, text):
            yield whole[1], name
    for text in (command, *texts.values()):
        yield from ((name, "PASSWORD") for name, host in _IN_URL.findall(text) if host in services)
    yield from ((name, key.replace("-", "_")) for key, name in _AFTER_OPTION.findall(command))


def through_files(body: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield each secret whose path a variable such as POSTGRES_PASSWORD_FILE has."""
    paths = {
        os.path.join("/run/secrets", as_mapping(one).get("target") or source_of(one)): source_of(
            one
        )
        for one in as_list(body.get("secrets"))
    }
    for name, value in pairs(body.get("environment")).items():
        if name.endswith("_FILE") and str(value) in paths:
            yield paths[str(value)], name.removesuffix("_FILE").rstrip("_")
