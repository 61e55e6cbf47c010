# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the dollars that cut a value short: in k7$Rt9, Compose takes Rt9 for an unset variable.

No message has the name behind such a dollar, because it is a part of a password.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils.dialect import supplied
from ...module_utils.dialect.includes import Project
from ...module_utils.lint.readings import environments_of
from ...module_utils.model.findings import Finding, error
from ...module_utils.stackfile import dotenv
from ...module_utils.stackfile.conversion import StackFile
from ...module_utils.stackfile.interpolation import line_of
from .env_files import Stored

RULE = "env-dollar"
_KEEP = "If a service runs with the shortened value and must keep it, write that value."
_CUT = "a dollar cuts the value of {} short: it begins an unset variable"
_DOLLAR = re.compile(r"\$(?:\$|([_a-zA-Z]\w*))", re.ASCII)
_SEPARATORS = " \t\n=:/@,.-'\"("


def _unset_dollars(text: str, known: Collection[str]) -> list[re.Match[str]]:
    """Return each $NAME without a value. Braces show that a variable is meant."""
    return [dollar for dollar in _DOLLAR.finditer(text) if dollar[1] and dollar[1] not in known]


def _is_variable(dollar: re.Match[str]) -> bool:
    """Return whether a $NAME is written as variables are: -p$DB_PASSWORD, a:$TAG, http=$http."""
    name, before = dollar[1], dollar.string[: dollar.start()]
    stands_apart = before[-1:] in _SEPARATORS
    return before.lower() == f"{name.lower()}=" or (
        name.isupper() and (stands_apart or "_" in name)
    )


def check_stack_files(project: Project, values: Mapping[str, str], stack: StackFile) -> None:
    """Report such dollars in the stack files, in place of the findings about unset variables."""
    known = supplied.known_values(project, values)
    names = {
        dollar[1]
        for text in supplied.written_texts(project, stack.resting)
        for dollar in _unset_dollars(text, known)
        if not _is_variable(dollar)
    }
    places = {
        f"{path}:{line}"
        for path, text in project.texts.items()
        for name in names
        if (line := line_of(text, name))
    }
    problem = "a dollar cuts a value short, because the name behind it is no variable with a value"
    remedy = f"If it belongs to the text, write it twice: $$. Else set the variable. {_KEEP}"
    errors = [error(place, problem, remedy, RULE) for place in sorted(places)]
    replaced = tuple(f"the variable {name} has no value" for name in names)
    stack.remarks = [remark for remark in stack.remarks if not remark.problem.startswith(replaced)]
    others = [finding for finding in stack.findings if not finding.problem.startswith(replaced)]
    if others == stack.findings:
        stack.remarks += errors
    else:  # the document is incomplete
        stack.findings = others + errors


@dataclass(frozen=True)
class EnvFiles:
    """A stack's .env, and the files that its services get whole, as Compose reads them."""

    stack: str
    variables: Path  # .env
    passed: Sequence[Path]
    stored: Stored

    def cuts(
        self,
        project: Project,
        document: Mapping[str, Any],
        values: Collection[str],
        given: Collection[str],
    ) -> dict[Path, list[dotenv.Entry]]:
        """Return the cut values that the `document` uses, by file. `given` overrides .env."""
        cut: dict[Path, list[dotenv.Entry]] = {}
        texts: dict[Path, str] = {}
        entries: dict[Path, dict[str, dotenv.Entry]] = {}
        for path in (self.variables, *self.passed):
            with suppress(OSError, ValueError):  # the stack's reader reports it
                texts[path] = self.stored.read(path).decode("utf-8-sig")
                entries[path] = {entry.name: entry for entry in dotenv.entries(texts[path])}
        received = {name for names in environments_of(document).values() for name in names}
        defined = received.union(values, *entries.values())
        for path, named in entries.items():
            for name, entry in named.items():
                if not _is_cut(entry, defined) or (path == self.variables and name in given):
                    continue
                is_received = path in self.passed and name in received
                if is_received or _is_used(name, project, texts.values()):
                    cut.setdefault(path, []).append(entry)
        return cut

    def findings(self, cuts: Mapping[Path, Sequence[dotenv.Entry]]) -> Iterator[Finding]:
        for path, cut in cuts.items():
            if self.stored.has(path):
                yield self._in_vault(path, cut)
            else:
                yield from (_on_disk(path, entry) for entry in cut)

    def _in_vault(self, path: Path, cut: Sequence[dotenv.Entry]) -> Finding:
        """Report all values of the vault's copy at once. Its lines may not be those on the disk."""
        names = [entry.name for entry in cut]
        command = f"`monsterstack env set --stack {self.stack} {' '.join(names)}`"
        remedy = (
            f"If the dollar belongs to the value, run {command}, and type the whole value. "
            f"The file on the disk does not count. {_KEEP}"
        )
        where = f"the vault's copy of {self.stored.key(path)}"
        return error(where, _CUT.format(", ".join(names)), remedy, RULE)


def _on_disk(path: Path, entry: dotenv.Entry) -> Finding:
    remedy = f"If the dollar belongs to the value, put the value in single quotes. {_KEEP}"
    return error(f"{path}:{entry.line}", _CUT.format(entry.name), remedy, RULE)


def _is_used(name: str, project: Project, env_texts: Collection[str]) -> bool:
    word = re.compile(rf"(?m)^[^#\n]*(?<!\w){re.escape(name)}(?!\w)")
    is_named = any(word.search(text) for text in project.texts.values())
    return is_named or any(line_of(text, name) for text in env_texts)


def _is_cut(entry: dotenv.Entry, defined: Collection[str]) -> bool:
    if entry.is_literal or not entry.value:
        return False
    filler = dotenv.Filler({}, dotenv.DotEnv(), {})
    filler.fill(entry.value)
    unset = {dollar[1] for dollar in _unset_dollars(entry.value, defined)}
    return bool(filler.broken or unset - {entry.name})
