# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a Dockerfile reads: base images, build arguments and files of its context."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

# `FROM scratch` is no image.
SCRATCH = "scratch"

_DIRECTIVE = re.compile(r"#\s*(\w+)\s*=\s*(\S+)\s*$")
_HEREDOC = re.compile(r"\d*<<(-?)\s*([\"']?)([A-Za-z_][A-Za-z0-9_.]*)\2")
# A word includes its quotes, which may occur anywhere in it.
_WORD = re.compile(r"""(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\])+""")
_VARIABLE = re.compile(r"\$(?:(\w+)|\{(\w+)(?:(:[-+])([^}]*))?\})")
_ARGUMENT = re.compile(r"""(\w+)(?:(=)("[^"]*"|'[^']*'|\S*))?""")
_MOUNT = re.compile(r"--mount=(\S+)")
_GIT = r"\bgit(?: +(?:-[cC] +\S+|--\S+))* +"
_READS_GIT = re.compile(
    rf"{_GIT}(?:describe|log|ls-files|rev-list|rev-parse|show|submodule|symbolic-ref)\b"
    r"|(?<![\w.-])\.git/(?:HEAD|refs|packed-refs)"
)
_MAKES_GIT = re.compile(rf"{_GIT}(?:clone|init)\b")


@dataclass(frozen=True)
class Dockerfile:
    """A Dockerfile's inputs, sorted. `bases` are the images that it reads, with arguments expanded.
    `arguments` are the declared names; undeclared arguments have no effect."""

    bases: tuple[str, ...]
    arguments: tuple[str, ...]


def read(text: str, given: Mapping[str, str]) -> Dockerfile:
    """The bases and arguments of a Dockerfile that is built with the arguments `given`.

    As the Dockerfile reference has it: only arguments before the first FROM count in a FROM, an
    argument that is given wins over its default, stages are known by name or number. Raises
    ValueError for a FROM that names no image.
    """
    values: dict[str, str] = {}
    declared: set[str] = set()
    stages: list[str] = []
    bases: set[str] = set()

    def use(reference: str) -> None:
        known = reference.lower() in stages or (
            reference.isdigit() and int(reference) < len(stages)
        )
        if reference and reference != SCRATCH and not known:
            bases.add(reference)

    for word, rest in _instructions(text):
        if word == "ARG":
            for name, equals, default in _ARGUMENT.findall(rest):
                declared.add(name)
                if not stages and (equals or name in given):
                    values[name] = given.get(name, _expanded(_unquoted(default), values))
        elif word == "FROM":
            parts = [part for part in rest.split() if not part.startswith("--")]
            reference = _unquoted(_expanded(parts[0], values)) if parts else ""
            if not reference:
                raise ValueError(
                    f"FROM {rest}: names no image with these build arguments. "
                    "Give the argument, or write a default for it above the first FROM."
                )
            use(reference)
            stages.append(parts[2].lower() if len(parts) > 2 else "")
        elif word in ("COPY", "ADD"):
            for part in rest.split():
                if part.startswith("--from="):
                    use(_unquoted(part.removeprefix("--from=")))
        elif word == "RUN":
            for mount in _MOUNT.findall(rest):
                for field in mount.split(","):
                    if field.startswith("from="):
                        use(_unquoted(field.removeprefix("from=")))
    return Dockerfile(tuple(sorted(bases)), tuple(sorted(declared)))


def stage_names(text: str) -> set[str]:
    """Return the names of a Dockerfile's stages, in lower case."""
    lines = (rest.lower().split() for word, rest in _instructions(text) if word == "FROM")
    return {parts[-1] for parts in lines if parts[-2:-1] == ["as"]}


def may_read(text: str, path: str) -> bool:
    """Return False only if no stage of a Dockerfile can read this file of its context."""
    sources: list[str] = []
    for word, rest in _instructions(text):
        if word == "ONBUILD" or (word == "FROM" and "onbuild" in rest.lower()):
            return True
        if word == "RUN" and any(map(_mounts_context, _MOUNT.findall(rest))):
            return True
        sources += _copied(word, rest)
    # Without any COPY, a base image's ONBUILD probably copies the sources.
    return not sources or any(_may_match(source, path) for source in sources)


def names_git(text: str) -> bool:
    """Return whether a Dockerfile copies or mounts `.git`, or runs git on copied files."""
    lines = list(_instructions(text))
    commands = "\n".join(rest for word, rest in lines if word == "RUN")
    sources = [source for word, rest in lines for source in _copied(word, rest)]
    for mount in filter(_mounts_context, _MOUNT.findall(commands)):
        sources += re.findall(r"\b(?:source|src)=([^,]+)", mount)
    names = (name for path in sources if "://" not in path for name in path.strip("\"'").split("/"))
    if any(name.startswith(".g") and fnmatchcase(".git", name) for name in names):
        return True
    reads_own = _READS_GIT.search(commands) and not _MAKES_GIT.search(commands)
    return bool(reads_own) and may_read(text, ".git/HEAD")


def _copied(word: str, rest: str) -> list[str]:
    """Return the sources that an instruction copies from the context. They may be a JSON list."""
    if word not in ("COPY", "ADD") or re.match(r"(?:--\S+\s+)*--from=", rest):
        return []
    arguments = re.sub(r"^(?:--\S+\s+)*", "", rest)
    with suppress(ValueError):
        if arguments.startswith("["):
            return [str(path) for path in json.loads(arguments)[:-1]]
    return arguments.split()[:-1]


def _mounts_context(mount: str) -> bool:
    fields = dict(field.partition("=")[::2] for field in _unquoted(mount).split(","))
    return fields.get("type") not in ("cache", "tmpfs", "secret", "ssh") and "from" not in fields


def _may_match(source: str, path: str) -> bool:
    pattern = posixpath.normpath(f"/{source}").lstrip("/")
    if re.search(r"[$\\[\"']|\*\*", pattern):
        return True
    names = zip(path.split("/"), pattern.split("/")) if pattern else ()
    return all(fnmatchcase(name, wanted) for name, wanted in names)


def takes_tag(text: str, own_default: bool) -> bool:
    """Whether the argument VERSION is the release's tag in a Dockerfile.

    Many Dockerfiles use that name for the version of something else. So a default counts where it
    chooses a base image, and with `own_default` everywhere. The default `dev` is a placeholder.
    """
    lines = list(_instructions(text))
    defaults = {
        _unquoted(default)
        for word, rest in lines
        for name, _equals, default in (_ARGUMENT.findall(rest) if word == "ARG" else ())
        if name == "VERSION"
    }
    defaults |= {
        found[4]
        for _word, rest in lines
        for found in _VARIABLE.finditer(rest)
        if found[2] == "VERSION" and found[3] == ":-"
    }
    if not defaults - {"", "dev"}:
        return True
    return not own_default and not any(
        "VERSION" in (found[1], found[2])
        for word, rest in lines
        for found in (_VARIABLE.finditer(rest) if word == "FROM" else ())
    )


def _instructions(text: str) -> Iterator[tuple[str, str]]:
    """Yield (upper-case instruction, its arguments), with continuation lines joined."""
    lines = iter(re.split(r"\r?\n", text))
    escape, at_top, joined = "\\", True, ""
    for line in lines:
        stripped = line.strip()
        if at_top:
            directive = _DIRECTIVE.match(stripped)
            if directive:
                if directive[1].lower() == "escape":
                    escape = directive[2]
                continue
            at_top = False
        # Comments and blank lines stand between continued lines too.
        if not stripped or stripped.startswith("#"):
            continue
        if stripped.endswith(escape):
            joined += stripped[:-1] + " "
            continue
        word, *more = (joined + stripped).split(None, 1)
        rest, joined = "".join(more), ""
        word = word.upper()
        if word in ("RUN", "COPY", "ADD"):
            # Skip here-documents, whose lines are not instructions.
            for dash, _quote, end in _heredocs(rest):
                for inner in lines:
                    if (inner.lstrip("\t") if dash else inner) == end:
                        break
        yield word, rest.strip()


def _heredocs(text: str) -> list[tuple[str | Any, ...]]:
    """Return a command's here-document markers. Matching by word excludes `1<<n` and `<<<`."""
    return [found.groups() for word in _WORD.findall(text) if (found := _HEREDOC.match(word))]


def _unquoted(text: str) -> str:
    if len(text) > 1 and text[0] == text[-1] and text[0] in "\"'":
        return text[1:-1]
    return text


def _expanded(text: str, values: Mapping[str, str]) -> str:
    def substitute(match: re.Match[str]) -> str:
        value = values.get(match[1] or match[2], "")
        if match[3] == ":-":
            return value or match[4]
        if match[3] == ":+":
            return match[4] if value else ""
        return value

    return _VARIABLE.sub(substitute, text)
