# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out whether a checkout has changed a setting, from its inventory's files and their history.

Vault files are decrypted in memory only.
"""

import json
import os
import re
import tempfile
import time
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ...module_utils.engine import git_command
from ..runtime import git

MOST_COMMITS = 200
FILE_MODES = ("100644", "100755")  # the others are links and submodules
VARIABLES = ("group_vars", "host_vars")
ENDINGS = re.compile(r"\.(ya?ml|json)$")
INI_VALUE = re.compile(r"""(\w+)[ \t]*=[ \t]*("[^"\n]*"|'[^'\n]*'|[\[{].*|\S*)""")

Keys = tuple[str, ...]
# A setting's places and values in each file that has it.
Entries = dict[str, list[str]]


@dataclass(frozen=True)
class Setting:
    """A setting of one host. `matches` takes the keys that lead to a value in a file.

    `is_off` says that it has the value that ends its protection.
    """

    matches: Callable[[Keys], bool]
    host: str
    groups: Collection[str]
    is_off: bool = False


def histories_of(loader: DataLoader, source: Path) -> list[SettingHistory]:
    """Return the history of a source, and one for each link in it: git stores only the link."""
    histories = []
    unread, seen = [SettingHistory(loader, source)], {source.absolute()}
    while unread:
        history = unread.pop(0)
        histories.append(history)
        for name, target in history.links():
            if target not in seen:
                seen.add(target)
                unread.append(SettingHistory(loader, target, name))
    return histories


class SettingHistory:
    """One inventory source, a file or a folder, with its group_vars and host_vars.

    With `link`, the source is the target of the inventory's link of that name. The methods that
    read the history raise GitError.
    """

    def __init__(self, loader: DataLoader, source: Path, link: str = "") -> None:
        self._loader, self._link = loader, link
        self._folder = source if source.is_dir() else source.parent
        self._paths = ["."] if source.is_dir() else [source.name, *(() if link else VARIABLES)]
        self._loaded: dict[bytes, object] = {}
        self._blobs: dict[str, bytes] = {}

    def links(self) -> Iterator[tuple[str, Path]]:
        """Yield the inventory's name and the target of each symbolic link."""
        for name, path in self._files().items():
            if path.is_symlink() and path.exists():
                yield self._inventory_name(name), path.resolve()

    def has(self, setting: Setting) -> bool:
        return bool(self._on_disk(setting))

    def has_changed(self, setting: Setting, since: float) -> bool:
        """Return whether an edit or a commit has changed the setting since this time.

        Without git, a file that has the setting counts from its modification time.
        """
        present, committed = self._on_disk(setting), self._at("HEAD", setting)
        if _values(present) != _values(committed):
            edited = (n for n in {*present, *committed} if present.get(n) != committed.get(n))
            if max(map(self._modified, edited)) >= since:
                return True
        # A merge counts as a change at its own time.
        commits = list(self._commits("--first-parent", "HEAD"))
        for commit, made in commits:
            if _values(self._at(commit, setting)) != _values(committed):
                return True
            if made < int(since):
                return False
        # The first commit has added the setting, unless the history is cut off there.
        if committed and not setting.is_off and git.is_shallow(self._folder):
            raise git_command.GitError("the clone is shallow; git fetch --unshallow completes it")
        return bool(committed) and len(commits) < MOST_COMMITS

    def differs_elsewhere(self, setting: Setting) -> bool:
        """Return whether a commit outside HEAD's history has another value, as after a reset."""
        own = _values(self._on_disk(setting))
        others = self._commits("--all", "--reflog", "--not", "HEAD")
        return any(_values(self._at(commit, setting)) not in ([], own) for commit, _made in others)

    def _commits(self, *revisions: str) -> Iterator[tuple[str, int]]:
        """Yield the commits that change the inventory with their times, newest first."""
        options = ("--timestamp", f"--max-count={MOST_COMMITS}", *revisions, "--", *self._paths)
        for line in self._git("rev-list", *options).splitlines():
            made, commit = line.split()
            yield commit, int(made)

    @cached_property
    def _has_commits(self) -> bool:
        return git.has_commits(self._folder)

    def _git(self, *words: str) -> str:
        return os.fsdecode(git_command.output(self._folder, *words)) if self._has_commits else ""

    def _inventory_name(self, name: str) -> str:
        """Return the path by which Ansible finds a file."""
        if not self._link:
            return name
        return f"{self._link}/{name}" if self._paths == ["."] else self._link

    def _modified(self, name: str) -> float:
        file = self._folder / name
        return file.stat().st_mtime if file.exists() else time.time()

    def _files(self) -> dict[str, Path]:
        """Return the source's files, folders and links by name, without following the links."""
        files = [self._folder / name for name in self._paths if name != "."]
        tops = [path for path in files if not path.is_symlink()] if files else [self._folder]
        for top in tops:
            for folder, folders, names in os.walk(top):
                folders[:] = [name for name in folders if not name.startswith(".")]
                files += [Path(folder, name) for name in (*names, *folders)]
        return {str(file.relative_to(self._folder)): file for file in files}

    def _on_disk(self, setting: Setting) -> Entries:
        read = {
            name: file.read_bytes()
            for name, file in self._files().items()
            if file.is_file() and not file.is_symlink()
            if _applies(self._inventory_name(name), setting)
        }
        return self._entries(read, setting)

    def _at(self, commit: str, setting: Setting) -> Entries:
        contents = {}
        listing = self._git("ls-tree", "-r", "-z", commit, "--", *self._paths)
        for line in filter(None, listing.split("\0")):
            head, _tab, name = line.partition("\t")
            if head.startswith(FILE_MODES) and _applies(self._inventory_name(name), setting):
                if (blob := head.split()[2]) not in self._blobs:
                    self._blobs[blob] = git_command.output(self._folder, "cat-file", "blob", blob)
                contents[name] = self._blobs[blob]
        return self._entries(contents, setting)

    def _entries(self, contents: Mapping[str, bytes], setting: Setting) -> Entries:
        found = {n: list(_find(self._load(data), (), setting)) for n, data in contents.items()}
        return {name: entries for name, entries in found.items() if entries}

    def _load(self, content: bytes) -> object:
        """Return the variables of a YAML or INI file; none if the vault password does not fit."""
        if content not in self._loaded:
            with tempfile.NamedTemporaryFile() as file:  # Ansible decrypts only what is in a file
                file.write(content)
                file.flush()
                try:
                    loaded = self._loader.load_from_file(file.name, cache="none")
                except AnsibleError:
                    loaded = None
            if not isinstance(loaded, Mapping):
                lines = re.sub(r"(?m)^\s*[#;].*", "", content.decode(errors="replace"))
                loaded = [{name: value} for name, value in INI_VALUE.findall(lines)]
            self._loaded[content] = loaded
        return self._loaded[content]


def _applies(name: str, setting: Setting) -> bool:
    """Return whether Ansible reads a file for the host."""
    top, *below = parts = Path(name).parts
    if any(one.startswith(".") or one.endswith(("~", ".orig", ".bak")) for one in parts):
        return False
    owners = setting.groups if top == "group_vars" else [setting.host]
    return not (top in VARIABLES and below) or ENDINGS.sub("", below[0]) in owners


def _find(value: object, keys: Keys, setting: Setting) -> Iterator[str]:
    """Yield the setting's keys and value wherever it is written in a file's data."""
    if keys and setting.matches(keys):
        try:
            yield json.dumps([keys, value], sort_keys=True, default=str)
        except AnsibleError, TypeError:  # a value of another vault, or keys of mixed types
            yield json.dumps(keys)
    elif isinstance(value, Mapping):
        for key, inner in value.items():
            if keys[-1:] != ("hosts",) or key == setting.host:
                yield from _find(inner, (*keys, str(key)), setting)
    elif isinstance(value, list):
        for inner in value:
            yield from _find(inner, keys, setting)


def _values(entries: Entries) -> list[str]:
    """Return the entries without their files, because moving a setting does not change it."""
    return sorted(entry for found in entries.values() for entry in found)
