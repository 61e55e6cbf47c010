# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the vault files in which git has left a conflict, and read their versions.

Ansible cannot read such an inventory, and names no file. The command imports this file, so it must
not import Ansible.
"""

import os
import re
import shlex
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.engine import git_command

_CONFLICT = re.compile(
    r"(?ms)^<{7} (?P<our_label>[^\n]*)\n(?P<ours>.*?)(?:^\|{7}.*?)?^={7}\n"
    r"(?P<theirs>.*?)^>{7} (?P<their_label>[^\n]*)\n?"
)
_HEAD = re.compile(rb"(?:<{7} [^\n]*\n)?\$ANSIBLE_VAULT;")
_STACK = re.compile(r"00-env-(.+)\.yml")


@dataclass(frozen=True)
class Side:
    """One version of a file, still encrypted. `origin` describes its commit."""

    text: str
    origin: str


def stack_of(path: Path) -> str:
    """Return the stack whose env files a vault file has, or ""."""
    found = _STACK.fullmatch(path.name)
    return found[1] if found else ""


def find(sources: Iterable[str | Path]) -> list[Path]:
    """Return the vault files with a conflict in these inventories, which are folders or files."""
    folders = (one if one.is_dir() else one.parent for one in map(Path, sources) if one.exists())
    files = (
        file
        for folder in dict.fromkeys(folders)
        for name in ("group_vars", "host_vars")
        for file in sorted((folder / name).rglob("*"))
        if _is_read(file.relative_to(folder))
    )
    return list(filter(_has_conflict, files))


def _is_read(path: Path) -> bool:
    """Return whether Ansible reads a file. It passes over a merge tool's copies, such as .orig."""
    is_hidden = any(part.startswith(".") or part.endswith("~") for part in path.parts)
    return not is_hidden and path.suffix in ("", ".yml", ".yaml", ".json")


def _has_conflict(path: Path) -> bool:
    with suppress(OSError):
        content = path.read_bytes() if path.is_file() else b""
        return bool(_HEAD.match(content)) and bool(re.search(rb"(?m)^[<=>]{7}", content))
    return False


def rejection(paths: Iterable[Path]) -> str:
    """Return a line with the remedy for each file."""
    lines = []
    for path in paths:
        name = shlex.quote(os.path.relpath(path))
        remedy = "To merge its variables by name, run `monsterstack env merge`."
        if not stack_of(path):
            remedy = (
                f"Take one side with `git checkout --ours {name}`, and repeat the other side's "
                "change."
            )
        lines.append(f"{name}: git has left a merge conflict in this vault file. {remedy}")
    return "\n".join(lines)


def sides(path: Path) -> tuple[Side, Side]:
    """Return what git calls ours and theirs. Raises OSError and ValueError."""
    text = path.read_text("utf-8", "replace")
    if not (found := _CONFLICT.search(text)):
        name = shlex.quote(os.path.relpath(path))
        raise ValueError(
            f"{name}: the marks of its conflict were edited. To get them back, run `git checkout "
            f"--merge {name}`."
        )
    return (
        Side(_CONFLICT.sub(r"\g<ours>", text), _origin(path, found["our_label"])),
        Side(_CONFLICT.sub(r"\g<theirs>", text), _origin(path, found["their_label"])),
    )


def _origin(path: Path, label: str) -> str:
    """Name a side's last change, because a rebase swaps the meanings of ours and theirs."""
    commit = git_command.text(
        path.parent,
        *("log", "-1", "--no-show-signature", '--format=commit %h "%s" by %aN'),
        *("--end-of-options", label.partition(" ")[0], "--", path.name),
    )
    return "".join(filter(str.isprintable, commit or label))


def base(path: Path) -> str:
    """Return the encrypted version from which both sides began, or "" if git knows none."""
    texts = (git_command.text(path.parent, "cat-file", "blob", one) for one in _bases(path))
    return next(filter(None, texts), "")


def _bases(path: Path) -> Iterator[str]:
    """Yield the names of that version: in the conflict, after `git add`, and after a commit."""
    folder, name = path.parent, path.name
    yield f":1:./{name}"
    if not git_command.text(folder, "status", "--porcelain", "--", name):
        parents = git_command.text(folder, "log", "-1", "--format=%P", "--", name).split()
        if parents[1:] and (commit := git_command.text(folder, "merge-base", *parents)):
            yield f"{commit}:./{name}"
    elif not git_command.text(folder, "ls-files", "--unmerged", "--", name):
        stages = git_command.text(folder, "ls-files", "--resolve-undo", "--", name)
        yield from re.findall(r"(?m)^\d+ (\w+) 1\t", stages)
