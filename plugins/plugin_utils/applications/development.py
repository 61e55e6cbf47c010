# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the commands that a service runs, and find a development server among them."""

import json
import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.schema import as_mapping
from .model import Application, Service, place_in

RULE = "route-development"
_SERVER = re.compile(
    r"(?<![\w-])(?:runserver(?:_plus)?|flask (?:--app \S+ )?run|manage\.py run|artisan serve|php -S"
    r"|(?:npm|yarn|pnpm|bun)(?: run)? (?:start:)?(?:dev|watch)|(?:next|nuxt|astro|fastapi) dev"
    r"|vite(?: dev| serve)?(?= -|$)|(?:ng|webpack|vue-cli-service) serve|webpack-dev-server"
    r"|react-scripts start|nodemon|ts-node-dev|(?:tsx|dotnet|cargo) watch|debugpy"
    r"|--(?:reload|watch|inspect|debug))(?![\w-])"
)
_BRANCH = re.compile(
    r"(?m)(?:^|[;&|(\"']|\b(?:then|else|do)\b|-c)[ \t]*(if|case|fi|esac)(?![\w=.-])"
)
_REMARK = re.compile(
    r"""(?m)(?:^|(?<=\s))#.*|\b(?:echo|printf) (?:"[^"\n]*"|'[^'\n]*'|[^;&|\n])*"""
)


def named_files(service: Service) -> list[Path]:
    """Return the paths in a service's build context that the words of its command may name."""
    names: list[str] = []
    for word in re.findall(r"[\w./-]+", service.command)[:20]:
        name, parts = os.path.basename(word), word.strip("/").split("/")
        names += [source for source in service.built.sources if os.path.basename(source) == name]
        names += [f"{source}/{name}" for source in service.built.sources]
        names += ["/".join(parts[start:]) for start in range(len(parts))]
    return list(dict.fromkeys(service.context / name for name in names if service.context))


def scripts_of(application: Application, service: Service) -> Iterator[tuple[Path, str]]:
    """Yield the path and text of each shell script that a service's command names."""
    words = {os.path.basename(word) for word in re.findall(r"[\w./-]+", service.command)}
    mounted = [
        application.path(mount.source)
        for mount in service.mounts
        if mount.kind == "bind" and mount.source.startswith(".")
        if os.path.basename(mount.target) in words
    ]
    for file in dict.fromkeys([*named_files(service), *mounted]):
        text = application.text(file)
        if file.suffix == ".sh" or (text.startswith("#!") and "sh" in text.split("\n")[0]):
            yield file, text


def _certain_lines(file: Path, text: str) -> Iterator[tuple[str, str]]:
    """Yield the place and text of a script's lines that depend on no condition."""
    # An indented line may be a part of a function or a loop.
    for line in re.finditer(r"(?m)^(?!(?:if|elif|case)\b)[^\s#](?:.*\\\n)*.*", text):
        if not is_in_branch(text, line.start()):
            yield place_in(file, text, line.start()), without_remarks(line[0].replace("\\\n", " "))


def is_in_branch(script: str, index: int) -> bool:
    """Return whether a position in a shell script is inside `if` or `case`."""
    words = _BRANCH.findall(without_remarks(script[:index]))
    return sum(1 if word in ("if", "case") else -1 for word in words) > 0


def without_remarks(script: str) -> str:
    """Return a shell script without its comments and the texts that it prints."""
    return _REMARK.sub("", script)


def commands_of(application: Application, service: Service) -> Iterator[tuple[str, str]]:
    """Yield the place and text of a service's command, and of the scripts that it starts."""
    own = [key for key in ("command", "entrypoint") if service.body.get(key)]
    place = application.place(service, own[0]) if own else str(service.dockerfile)
    commands = [(place, service.command)]
    for file, text in scripts_of(application, service):
        commands += _certain_lines(file, text)
    package = (service.context or application.folder) / "package.json"
    scripts: dict[str, str] = {}
    with suppress(ValueError, LookupError, TypeError):
        scripts = dict(json.loads(application.text(package))["scripts"]) if service.context else {}
    while commands:
        place, text = commands.pop(0)
        yield place, text
        for called in re.findall(r"\b(?:npm|yarn|pnpm|bun)(?: run)? ([\w:-]+)", text):
            names = [name for name in (f"pre{called}", called) if name in scripts]
            commands += [(str(package), str(scripts.pop(name))) for name in names]


def development_server(application: Application, service: Service) -> tuple[str, str] | None:
    """Return the place and the words that start a development server."""
    for place, text in commands_of(application, service):
        if found := _SERVER.search(text):
            return place, found[0]
    build = as_mapping(service.body.get("build"))
    for key in ("target", "dockerfile"):
        if re.search(r"(?i)(?<![a-z])dev(?:elopment)?(?![a-z])", str(build.get(key))):
            return application.place(service, "build", key), f"{key}: {build[key]}"
    return None


def check_server(application: Application, service: Service) -> Iterator[Finding]:
    """Warn of a development server on a public route."""
    name = service.name
    if found := development_server(application, service):
        text = f"{name} runs a development server ({found[1]}) on a public route"
        yield warning(found[0], text, "Build and start it for production.", RULE)
