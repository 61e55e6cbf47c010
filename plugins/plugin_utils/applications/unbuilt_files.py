# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the env files and secrets' files that git ignores out of builds.

`COPY .` would put them into an image, from which a web server may even serve them. An application
that opens such a file gets production's copy as a Swarm secret at the same place.
"""

import hashlib
import os
import posixpath
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from ...module_utils.engine import git_command
from ...module_utils.images.build_contexts import ignore_file
from ...module_utils.images.context_secrets import within
from ...module_utils.images.dockerfile import _instructions, may_read
from ...module_utils.images.dockerignore import ignore_patterns, is_ignored
from ...module_utils.model.api import Api
from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.model.references import image_name
from ...module_utils.stackfile.objects import SECRET_LIMIT, content_of
from ...module_utils.stackfile.schema import as_list, as_mapping, pairs
from ..stackfile import env_files, env_text
from ..stackfile.env_files import EnvFile, Stored, kept_from_git
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack
from . import image
from .model import Service
from .owner_jobs import is_owner_job
from .proxies import PROXIES
from .sources import MOST_BYTES, Sources, head_of

RULE = "env-built"
# Bundlers write these variables into the code while the image is built.
_INLINED = re.compile(r"(?:VITE|REACT_APP|NEXT_PUBLIC)_")
_JAVASCRIPT = re.compile(r"\b(?:node(?:js)?|npm|npx|yarn|pnpm|bunx?|deno)\b")
# These steps only install packages. Any other use of a package manager may run a bundler.
_INSTALLS = re.compile(
    r"\b(?:npm|yarn|pnpm|bun)(?: +-\S+)*(?: +(?:install|i|ci|add|prune|cache|config)\b[^&;|]*"
    r"| *(?=[&;|]|$))"
)
_BUILDS = re.compile(
    r"\b(?:npm|npx|yarn|pnpm|bunx?|deno) |node_modules/\S|\bbuild(?![\w-])|compile|\.sh\b|<<"
)
_INDEXES = ("index.html", "index.htm", "index.php")


class Contexts:
    """Reads each context once for all of a stack's builds, because many services may share one."""

    def __init__(self) -> None:
        self.sources = cache(Sources)
        self.ignored = cache(git_command.ignored)
        self.kept_from_git = cache(kept_from_git)


@dataclass(frozen=True)
class Build:
    """A service's build, and the files that stay out of it.

    `options` are its entry of the inputs' `build`, and `body` is the service in the stack file.
    """

    service: str
    context: Path
    options: Api
    body: Api
    contexts: Contexts = field(default_factory=Contexts)

    @cached_property
    def _dockerfile(self) -> Path:
        return self.context / str(self.options.get("dockerfile") or "Dockerfile")

    @cached_property
    def _recipe(self) -> str:
        return str(self.options.get("dockerfile_inline") or _text(self._dockerfile))

    @cached_property
    def _image(self) -> image.Image:
        target, arguments = self.options.get("target") or "", self.options.get("args") or {}
        return image.read(self._recipe, target, arguments)

    @cached_property
    def _patterns(self) -> tuple[str, ...]:
        return ignore_patterns(_text(ignore_file(self.context, self._dockerfile)))

    @cached_property
    def _code(self) -> str:
        commands = (str(self.body.get(key) or "") for key in ("entrypoint", "command"))
        started = (self._image.entrypoint, self._image.command)
        return "\n".join([*commands, *started, *self.contexts.sources(self.context).texts.values()])

    @cached_property
    def _bundled(self) -> str:
        """The manifests and the code that a bundler in this build can read; "" without one."""
        steps = self._image.steps
        runs = (_INSTALLS.sub("", step) for step in steps if step.startswith("RUN"))
        if not (any(map(_JAVASCRIPT.search, steps)) and any(map(_BUILDS.search, runs))):
            return ""
        sources = self.contexts.sources(self.context)
        manifests = (file for file in sources.files if file.name == "package.json")
        texts = sources.texts | {file: _text(file) for file in manifests}
        return "\n".join(
            text
            for file, text in texts.items()
            if self._copies(os.path.relpath(file, self.context))
        )

    @cached_property
    def _declared(self) -> set[str]:
        """The arguments that a bundler's step sees, or without one any step."""
        steps = _variables_of_steps(self._recipe)
        building = [names for step, names in steps if _BUILDS.search(_INSTALLS.sub("", step))]
        return set[str]().union(*(building or (names for _step, names in steps)))

    @cached_property
    def _arguments(self) -> set[str]:
        """The build's arguments that have a value and an effect."""
        given = self.options.get("args") or {}
        named = (name for name in given if given[name] and name in self._recipe)
        return {name for name in named if name in self._declared or not self._inlines(name)}

    def _inlines(self, name: str) -> bool:
        """Return whether the build needs a variable. Its first word is the bundler's package."""
        package = rf'"[\w@/-]*{re.escape(name.partition("_")[0].lower())}[\w/-]*" *:'
        return bool(_INLINED.match(name)) and (
            name in self._bundled or bool(re.search(package, self._bundled))
        )

    @cached_property
    def env_paths(self) -> list[Path]:
        """The env files in the context that git may ignore, at any depth."""
        ignored = self.contexts.ignored(self.context)
        paths = {*self.context.glob(".env"), *self.context.glob(".env.*")}
        return sorted(paths.union(filter(_is_env_file, (self.context / name for name in ignored))))

    def left_out(self, named: Sequence[EnvFile], root: Path) -> dict[str, Format]:
        """Return the formats of the files that stay out, by their paths in the context.

        `named` are the files that the stack reads, and `root` is the project's folder. Raises
        ValueError for an invalid .dockerignore.
        """
        sent = self._sent(named)
        top = root if self.context.is_relative_to(root) else self.context
        return dict(sent[path] for path in self.contexts.kept_from_git(tuple(sent), top))

    def in_vault(self, named: Sequence[EnvFile], stored: Stored) -> dict[str, Format]:
        """Return the formats of the files that the vault has, and that .dockerignore lets in."""
        formats = {file.path: file.format for file in named}
        found = {}
        for path in (Path(os.path.normpath(stored.root / key)) for key in stored.texts):
            if path.is_relative_to(self.context):
                relative = path.relative_to(self.context).as_posix()
                if not is_ignored(relative, self._patterns):
                    found[relative] = (
                        formats.get(path) or env_files.mounted_file(path, stored).format
                    )
        return found

    def findings(
        self, named: Sequence[EnvFile], stored: Stored, is_used: Callable[[str], bool]
    ) -> Iterator[Finding]:
        """Check the files with values, also those that this clone has only in the vault."""
        left_out = self.left_out(named, stored.root)
        for relative, kind in (self.in_vault(named, stored) | left_out).items():
            is_missing = not ((self.context / relative).exists() or self._lists(relative))
            if relative in left_out or (is_missing and kind is not Format.TEXT):
                yield from self.check(relative, kind, stored, is_used)
            elif not is_missing:
                yield from self.check_sent(relative, kind, stored)

    def unread(self, named: Sequence[EnvFile]) -> list[str]:
        """Return the files that no stage reads. In the context, each edit would cause a build."""
        paths = (relative for relative, _format in self._sent(named).values())
        return [relative for relative in paths if not may_read(self._recipe, relative)]

    def _sent(self, named: Sequence[EnvFile]) -> dict[Path, tuple[str, Format]]:
        formats = dict.fromkeys(self.env_paths, Format.DOTENV)
        formats |= {file.path: file.format for file in named}
        return {
            self.context / relative: (relative, kind)
            for path, kind in formats.items()
            for relative in within(str(self.context), [str(path)] if path.is_file() else [])
            if not (is_ignored(relative, self._patterns) or self._lists(relative))
        }

    def _lists(self, relative: str) -> bool:
        """Return whether COPY, or an exception in .dockerignore, has a file's own name."""
        name = posixpath.basename(relative)
        exceptions = (pattern for pattern in self._patterns if pattern.startswith("!"))
        return relative in self._image.sources or any(
            posixpath.basename(pattern[1:]) == name and not is_ignored(relative, ("**", pattern))
            for pattern in exceptions
        )

    def places_read(self, relative: str) -> list[str]:
        """Return where the image would have a file that its code opens. Raises ValueError.

        A file among a web server's pages has no such place, because everybody could download it.
        """
        places = self._image.places_of(relative)
        if not places or is_ignored(relative, self._patterns) or self._mounts(relative):
            return []
        folders = (self.context / folder for folder in Path(relative).parents)
        has_pages = any((folder / name).is_file() for folder in folders for name in _INDEXES)
        if has_pages or PROXIES.fullmatch(image_name(self._image.base)):
            return []
        is_loaded = posixpath.basename(relative) == ".env" and "dotenv" in self._code
        return places if is_loaded or _names(self._code, relative) else []

    def check(
        self, relative: str, kind: Format, stored: Stored, is_used: Callable[[str], bool]
    ) -> Iterator[Finding]:
        """Report a file that stays out, if the service may need it.

        `is_used` says whether the stack has another use for a variable.
        """
        if not self._copies(relative) or self._mounts(relative) or is_owner_job(self.body):
            return
        path = self.context / relative
        is_opened = _names(f"{self._recipe}\n{self._code}", relative)
        is_loaded = is_opened or "dotenv" in self._code
        lacking = self._lacking(path, kind, stored)
        built = list(filter(self._inlines, lacking))
        if self._may_run_with(relative):
            lacking = [
                name
                for name in lacking
                if not is_used(name) or name in built or (is_loaded and name in self._code)
            ]
        else:
            loaded = self._bundled if "dotenv" in self._bundled else ""
            lacking = [name for name in lacking if name in built or f"env.{name}" in loaded]
            built, is_opened = lacking, False
        text = f"git ignores it, so the image of {self.service} does not get it"
        listing = os.path.relpath(ignore_file(self.context, self._dockerfile))
        choice = f"add the line `{relative}` to {listing} if {self.service} can do without."
        if lacking:
            names = ", ".join(lacking[:3]) + (" and more" if lacking[3:] else "")
            how = f"the values with `{'build.args' if built else 'env_file'}`"
            if built and built != lacking:  # an image's history shows its build's arguments
                how = f"{', '.join(built)} with `build.args` and the others with `env_file`"
            remedy = f"Pass {how}, or {choice}{self._argument_advice(built, relative)}"
            yield error(str(path), f"{text}, and the service would lack {names}", remedy, RULE)
        elif is_opened and not kind.has_variables:
            remedy = f"Read the secret from /run/secrets, or {choice}"
            yield error(str(path), f"{text}, but its code names the file", remedy, RULE)
        elif is_opened:
            text += "; its code names the file, and gets the values only as variables"
            yield warning(str(path), text, f"A{choice[1:]}", RULE)

    def _argument_advice(self, names: Sequence[str], relative: str) -> str:
        """Return what else the build needs to get these variables as arguments."""
        if not names:
            return ""
        given, advice = self.options.get("args") or {}, ""
        if unlisted := [name for name in names if name not in given]:
            advice += f" An entry of `args` is `{unlisted[0]}: ${{{unlisted[0]}}}`."
        if undeclared := [name for name in names if name not in self._declared]:
            lines = ", ".join(f"`ARG {name}`" for name in undeclared)
            advice += f" {self._dockerfile.name} needs {lines} above the RUN that builds."
        if relative != ".env" or any(name in given and not given[name] for name in names):
            advice += " `monsterstack env set` gives production the value of such an entry."
        return advice

    def check_sent(self, relative: str, kind: Format, stored: Stored) -> Iterator[Finding]:
        """Report a file that the build gets from the disk, if production's copy is another."""
        path = self.context / relative
        if not (stored.has(path) and self._copies(relative)):
            return
        names = _differing(path, kind, stored)
        built = [name for name in names if self._inlines(name) and name not in self._arguments]
        advice = self._argument_advice(built, relative)
        text = f"the image of {self.service} would get this clone's file, and not production's"
        if not self.contexts.kept_from_git((path,), stored.root):
            if built:  # a file in git has no secrets, and the services get the vault's values
                remedy = f"Pass the values with `build.args`.{advice}"
                yield error(str(path), f"{text} {', '.join(built)}", remedy, RULE)
        elif names and self._lists(relative):
            listing = os.path.relpath(ignore_file(self.context, self._dockerfile))
            remedy = f"Delete the line that begins with `!` and names it from {listing}."
            if relative in self._image.sources:
                remedy = f"Take it out of the COPY in {self._dockerfile.name}."
            remedy += f" Pass what the build needs with `build.args`.{advice}"
            yield error(str(path), f"{text} copy in the vault", remedy, RULE)

    def _may_run_with(self, relative: str) -> bool:
        """Return whether more than a bundler may read a file.

        A build may copy the file into its result, from which a web server only serves pages.
        """
        if self._image.all_places_of(relative) or _names(self._recipe, relative):
            return True
        return bool(self._image.taken) and not PROXIES.fullmatch(image_name(self._image.base))

    def _copies(self, relative: str) -> bool:
        paths = (relative, *map(str, Path(relative).parents))
        return any(fnmatchcase(path, source) for path in paths for source in self._image.sources)

    def _mounts(self, relative: str) -> bool:
        """Return whether the containers get a file of this name as a config or a secret."""
        mounted = (*as_list(self.body.get("configs")), *as_list(self.body.get("secrets")))
        targets = [str(as_mapping(entry).get("target") or "") for entry in mounted]
        targets = [target for target in targets if "/" in target and not target.startswith("/run/")]
        return posixpath.basename(relative) in map(posixpath.basename, targets)

    def _lacking(self, path: Path, kind: Format, stored: Stored) -> list[str]:
        """Return a file's variables that the service gets in no other way."""
        environment = pairs(self.body.get("environment"))
        values: Mapping[str, str | None] = {}
        with suppress(OSError, ValueError):  # an application cannot read such a file either
            values = env_text.templates(stored.read(path).decode("utf-8-sig"), kind)
        return [
            name
            for name, value in values.items()
            if value and name not in self._arguments and not name.startswith("COMPOSE_")
            if name not in environment or self._inlines(name)
        ]


def _names(code: str, relative: str) -> bool:
    """Return whether code names a file. A secret's own path in a container begins with /run/."""
    name = re.escape(relative)  # a pattern that begins with a literal is searched much faster
    mention = rf"""{name}(?<=["'=/ ]{name})(?<!/run/{name})(?<!/run/secrets/{name})(?![\w.-])"""
    return bool(re.search(mention, code))


def _variables_of_steps(recipe: str) -> list[tuple[str, set[str]]]:
    """Return each RUN with the names that ARG has given its stage by then."""
    stages: dict[str, set[str]] = {}
    names: set[str] = set()  # an ARG above the first FROM reaches no step
    steps = []
    for word, rest in _instructions(recipe):
        parts = [part for part in rest.lower().split() if not part.startswith("--")]
        if word == "FROM" and parts:
            names = stages[parts[2] if parts[2:] else ""] = set(stages.get(parts[0], ()))
        elif word == "ARG":
            names.update(re.findall(r"(?<!\S)\w+", rest))
        elif word == "RUN":
            steps.append((" ".join(re.findall(r"[^\s\"',\[\]]+", rest)), set(names)))
    return steps


def _differing(path: Path, kind: Format, stored: Stored) -> list[str]:
    """Return the variables that the disk and the vault do not have alike, or the file's name."""
    own, live = head_of(path, SECRET_LIMIT), stored.read(path)
    with suppress(ValueError):
        if kind.has_variables:
            return env_text.differing_names(own.decode("utf-8-sig"), live.decode("utf-8-sig"), kind)
    return [] if own == live else [path.name]


def _is_env_file(path: Path) -> bool:
    if "env" in re.split(r"[._-]", path.name.lower()) and path.is_file():
        with suppress(ValueError):
            return env_text.is_env_file(path.name, _text(path))
    return False


def mount_opened(plain: PlainStack, stored: Stored) -> None:
    """Give each built service the files of values that its code opens, as secrets."""
    stack, contexts = plain.read, Contexts()
    services = as_mapping(stack.document.get("services"))
    for name, options in stack.builds.items():
        body = as_mapping(services.get(name))
        context = Path(os.path.normpath(plain.beside / options["context"]))
        build = Build(name, context, options, body, contexts)
        # A worker often runs the image that another service builds.
        users = [
            other
            for other in services.values()
            if other is body or (body.get("image") and other.get("image") == body["image"])
        ]
        with suppress(ValueError):  # the build reports an invalid .dockerignore
            for file, places in list(_opened(build, plain, stored)):
                _mount(plain, file, stored.read(file.path), places, users)


def _opened(build: Build, plain: PlainStack, stored: Stored) -> Iterator[tuple[EnvFile, list[str]]]:
    """Yield the opened files that stay out of the build, or of which the vault has a copy."""
    # A clone has these files only in the vault.
    in_vault = (Path(os.path.normpath(stored.root / key)) for key in stored.texts)
    paths = [*build.env_paths, *in_vault]
    files = {path: env_files.mounted_file(path, stored) for path in paths}
    files |= {file.path: file for file in plain.env_files}
    for path, file in sorted(files.items()):
        has_values = file.format is not Format.TEXT and stored.is_file(path)
        if has_values and path.is_relative_to(build.context):
            relative = path.relative_to(build.context).as_posix()
            places = build.places_read(relative)
            if places and (stored.has(path) or relative in build.left_out([file], stored.root)):
                yield file, places


def _mount(
    plain: PlainStack,
    file: EnvFile,
    content: bytes,
    places: Sequence[str],
    bodies: Sequence[dict[str, Any]],
) -> None:
    if not content or len(content) >= SECRET_LIMIT:
        return  # Swarm rejects such a secret, and `check` reports what the service then lacks
    stack, path = plain.read, os.path.relpath(file.path, plain.beside)
    name = f"file-{hashlib.sha256(path.encode()).hexdigest()[:10]}"
    stack.secrets[name] = content_of(content)
    stack.document["secrets"] = {**as_mapping(stack.document.get("secrets")), name: {"file": path}}
    for body in bodies:
        mounts = as_list(body.get("secrets"))
        taken = {
            as_mapping(entry).get("target") for entry in (*mounts, *as_list(body.get("configs")))
        }
        added = [{"source": name, "target": place} for place in sorted(set(places) - taken)]
        body["secrets"] = [*mounts, *added]
    if file.path not in {known.path for known in plain.value_files}:
        plain.mounted.append(file)


def reads_dotenv(service: Service) -> bool:
    """Return whether a service gets the .env of its build's context at run time."""
    if service.context and service.copied_files:
        options = {"dockerfile": service.dockerfile}
        with suppress(ValueError):
            return bool(
                Build(service.name, service.context, options, service.body).places_read(".env")
            )
    return False


def built_files(service: Service, root: Path) -> list[Path]:
    """Return the env files that a service's image gets. Raises ValueError."""
    if not service.context:
        return []
    build = Build(service.name, service.context, {"dockerfile": service.dockerfile}, service.body)
    left_out = build.left_out([], root)
    return [path for path in service.copied_files if path.is_file() and path.name not in left_out]


def _text(file: Path) -> str:
    return head_of(file, 16 * MOST_BYTES).decode("utf-8-sig", "replace")


def guarded(
    builds: Mapping[str, Api],
    stored: Stored,
    services: Mapping[str, Api],
    named: Sequence[EnvFile],
    uses: Callable[[str], bool],
) -> tuple[dict[str, Api], list[Finding]]:
    """Return the builds with the files that stay out under `withheld`, and the findings.

    `named` are the files that the stack reads. `uses` says whether its stack files have a variable.
    """
    passed = {
        name for body in services.values() for name in pairs(as_mapping(body).get("environment"))
    }

    def is_used(name: str) -> bool:
        return name in passed or uses(name)

    result, contexts = dict(builds), Contexts()
    findings: list[Finding] = []
    for service, options in builds.items():
        context = Path(os.path.normpath(stored.root / str(options.get("context", ""))))
        build = Build(service, context, options, as_mapping(services.get(service)), contexts)
        with suppress(ValueError):  # the build reports an invalid .dockerignore
            left_out = build.left_out(named, stored.root)
            if withheld := {*left_out, *build.unread(named)}:
                result[service] = {**options, "withheld": sorted(withheld)}
            findings += build.findings(named, stored, is_used)
    return result, findings
