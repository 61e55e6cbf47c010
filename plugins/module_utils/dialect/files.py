# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read variables, env_file and command lines as Docker Compose does."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.findings import Finding, error, warning
from ..stackfile import compose, go_templates
from ..stackfile.compose_values import ComposeError
from ..stackfile.dotenv import DotEnv, Filler, read_dotenv
from ..stackfile.interpolation import line_of, read_env_file
from ..stackfile.schema import as_list, as_mapping, pairs
from ..stackfile.values import GIVE
from .service import DROPPED, Draft, is_on

# Compose gets these from every shell, so the author has never seen them empty.
SHELL = ("HOME", "PATH", "USER")
_ESCAPES = {"n": "\n", "t": "\t"}
_PIECE = re.compile(r"""\\.|'[^']*'|"(?:[^"\\]|\\.)*"|`[^`]*`|\$\([^)]*\)|[^\s\\'"`;&|<>]""", re.S)
_WORD = re.compile(rf"\s*((?:{_PIECE.pattern})+)", re.S)


@dataclass(frozen=True)
class Files:
    """The files beside a Compose file. `read` may raise OSError; `dotenv` is the path of .env."""

    read: Callable[[str], bytes]
    is_file: Callable[[str], bool]
    dotenv: str = ".env"


@dataclass
class Interpolation:
    """Fills in the variables of Compose files, and remembers those without a value."""

    unset: set[str] = field(default_factory=set)
    required: dict[str, str] = field(default_factory=dict)
    problems: set[str] = field(default_factory=set)

    def fill(self, value: Any, values: Mapping[str, str], escape: bool = True) -> Any:
        """Return an interpolated copy; with `escape` it can be interpolated again."""
        if isinstance(value, Mapping):
            return {key: self.fill(inner, values, escape) for key, inner in value.items()}
        if isinstance(value, list):
            return [self.fill(inner, values, escape) for inner in value]
        if not isinstance(value, str) or "$" not in value:
            return value
        filler = Filler(values, DotEnv(), {}, unset=self.unset, required=self.required)
        try:
            value = filler.fill(value)
        except ValueError as problem:
            self.problems.add(f"a value {problem}")
        if filler.broken:
            self.problems.add(f"{filler.broken} begins no variable")
        return compose.escaped(value) if escape else value

    def findings(self, texts: Mapping[str, str]) -> list[Finding]:
        """Return the errors and warnings, with their places in the files' `texts`."""
        first, twice = next(iter(texts)), "A dollar that belongs to the text is written twice: $$."
        found = [error(first, problem, twice) for problem in sorted(self.problems)]
        for name in sorted(self.unset):
            lines = ((path, line_of(text, name)) for path, text in texts.items())
            where = next((f"{path}:{line}" for path, line in lines if line), first)
            text, remedy = f"the variable {name} has no value", f"{GIVE.format(name)} {twice}"
            if name in self.required or name in SHELL:
                reason = self.required.get(name) or "the shell is not read"
                found.append(error(where, f"{text} ({reason})", remedy))
            else:
                found.append(warning(where, f"{text}, and is left empty", remedy, "env-unset"))
        return found


def missing_variables(findings: Sequence[Finding]) -> list[str]:
    """Return the required variables without a value, if the files have no other error."""
    found = [re.match(r"the variable (\w+) has no value \(", one.problem) for one in findings]
    return [one[1] for one in found if one] if all(found) else []


def as_texts(body: dict[str, Any], key: str) -> None:
    """Turn the pairs under a key into a mapping of texts. Raises ComposeError."""
    if not (given := body.get(key)):
        return
    entries = list(given.values()) if isinstance(given, dict) else given
    if not isinstance(entries, list) or any(isinstance(entry, (dict, list)) for entry in entries):
        raise ComposeError(f"{key} takes `NAME: value`, or a list of `NAME=value`")
    body[key] = {name: _text(value) for name, value in pairs(given).items()}


def _text(value: Any) -> str | None:
    if isinstance(value, (bool, float)):
        return str(value).lower().removesuffix(".0")
    return None if value is None else str(value)


def read_pairs(draft: Draft, values: Mapping[str, str], files: Files) -> None:
    """Make text of all values, and merge `env_file` and `label_file` in. Raises ComposeError."""
    body = draft.body
    for key in ("environment", "labels", "sysctls"):
        as_texts(body, key)
    for path in ("build.args", "build.labels", "deploy.labels", "logging.options"):
        parent, key = path.split(".")
        if isinstance(body.get(parent), dict):
            as_texts(body[parent], key)
    own = {k: values.get(k) if v is None else v for k, v in pairs(body.get("environment")).items()}
    known = {name: text for name, text in own.items() if text is not None} | dict(values)
    if environment := {**_from_files(draft, "env_file", known, files), **own}:
        # Swarm would take two braces for a template.
        body["environment"] = {
            name: text and text.replace("{{", go_templates.ESCAPED)
            for name, text in environment.items()
        }
    if labels := _from_files(draft, "label_file", values, files):
        body["labels"] = {**labels, **pairs(body.get("labels"))}


def _from_files(draft: Draft, key: str, values: Mapping[str, str], files: Files) -> dict[str, str]:
    found: dict[str, str] = {}
    for entry in as_list(draft.body.pop(key, None)):
        options = as_mapping(entry)
        path = str(options.get("path", entry))
        if not (is_on(options.get("required", True)) or files.is_file(path)):
            continue
        # The inventory overrides .env, also where a service gets the whole file.
        is_dotenv = posixpath.normpath(path) == files.dotenv
        try:
            text = files.read(path).decode("utf-8-sig")
            if options.get("format") == "raw":
                parsed = DotEnv(read_env_file(text, values))
            else:
                parsed = read_dotenv(text, values, found, overrides=is_dotenv, bare=True)
        except OSError as problem:
            raise ComposeError(f"{key} {path} cannot be read: {problem.strerror}") from None
        except UnicodeDecodeError:
            raise ComposeError(f"{key} {path} is not saved as UTF-8") from None
        except ValueError as problem:
            raise ComposeError(f"{key} {path}: {problem}") from None
        found |= parsed.values
        if parsed.incomplete:
            text = f"in {path}, {', '.join(parsed.incomplete)} uses a variable that has no value"
            draft.report("env-unset", text, "Set it, or put the value in single quotes.")
    return found


def split_commands(draft: Draft) -> None:
    """Split `command` and `entrypoint` into words. Raises ComposeError."""
    for key in ("command", "entrypoint"):
        if not isinstance(text := draft.body.get(key), str):
            continue
        words, place = [], 0
        while word := _WORD.match(text, place):
            words.append(_PIECE.sub(_unquoted, word[1]))
            place = word.end()
        if rest := text[place:].strip():
            if rest[0] not in ";&|<>":
                raise ComposeError(f"{key} has a quote that nothing closes")
            if text[place] == ">" and words and words[-1].isdecimal():
                words.pop()  # the number of a redirected file
            problem = f"its {key} ends before the first {rest[0]}, as in Compose: no shell reads it"
            draft.report(DROPPED, problem, "Write it as sh -c '…' if the rest must run.")
        draft.body[key] = words
    if draft.body.get("entrypoint") == []:
        # Docker's client drops an empty list. The engine clears the entrypoint for one empty word.
        draft.body["entrypoint"] = [""]


def _unquoted(found: re.Match[str]) -> str:
    piece = found[0]
    if piece[0] == "'":
        return piece[1:-1]
    text = piece[1:-1] if piece[0] == '"' else piece
    return re.sub(r"(?s)\\(.)", lambda escape: _ESCAPES.get(escape[1], escape[1]), text)
