# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe a release's checkout so that another clone can tell whether it has that work.

A rebase gives commits other IDs, and uncommitted edits have none. So a record has the patch IDs of
the commits that the main branch lacked, and a hash of each edited file.
"""

import hashlib
import os
import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Self

from ...module_utils.engine import git_command
from ...module_utils.engine.git_command import GitError, output, text
from . import git
from .git import Relation

MOST_COMMITS, MOST_FILES, MOST_SEARCHED = 20, 50, 1000
MAIN_BRANCHES = [f"--remotes=*/{name}" for name in ("HEAD", "main", "master")]
VAULTS = "00-env-*.yml"
MORE = "more"  # it stands for the edits beyond MOST_FILES, which no other clone can prove


@dataclass(frozen=True)
class Work:
    """The checkout at `commit`, of which a release has used all up to the commit `needed`.

    `patches` lead from the `bases` to `needed`, and change the `files`. Only the `clone` has the
    `edits`. With `skips_vaults`, a revision protects the vault files, so they do not count.
    """

    commit: str = ""
    needed: str = ""
    bases: list[str] = field(default_factory=list)
    patches: list[str] = field(default_factory=list)
    files: list[str] = field(default_factory=list)
    edits: list[str] = field(default_factory=list)
    clone: str = ""
    skips_vaults: bool = False

    def commits_in(self, stack_folder: str) -> Relation:
        """Return whether a stack's checkout has the commits, in any form. Raises GitError."""
        found = git.relation(stack_folder, self.commit)
        if found is not Relation.HAS and self.needed not in ("", self.commit):
            found = git.relation(stack_folder, self.needed)
        if found is Relation.HAS or not self.bases:
            return found
        clone = Clone.of(stack_folder, self.skips_vaults)
        if not all(map(clone.descends_from, self.bases)):
            return found
        later = clone.commits_after(self.bases)
        if set(self.patches) <= set(clone.patches(later)):
            return Relation.HAS
        if found is Relation.UNKNOWN or git.has_commit(clone.top, self.needed):
            return found
        # This clone may have the released commits squashed, if a later commit changes their files.
        is_touched = any(_mark(path) in self.files for path, _blob in clone.changes(later))
        return Relation.UNKNOWN if is_touched else Relation.LACKS

    def has_edits_in(self, stack_folder: str) -> bool:
        """Return whether a stack's checkout has made the edits, or has them. Raises GitError."""
        if not self.edits:
            return True
        clone = Clone.of(stack_folder, self.skips_vaults)
        if clone.identity() == self.clone:
            return True
        files = [*clone.changes(clone.commits_after([self.commit, *self.bases])), *clone.tree()]
        files += clone.contents(clone.edited())
        return set(self.edits) <= {_mark(*file) for file in files}


@dataclass(frozen=True)
class Clone:
    """The repository in the folder `top`. Its methods raise GitError."""

    top: Path
    skips_vaults: bool

    @classmethod
    def of(cls, stack_folder: str, skips_vaults: bool) -> Self:
        return cls(git.top_of(stack_folder), skips_vaults)

    def work(self, counts: Callable[[Path], bool], paths: Sequence[Path] = ()) -> Work:
        """Return the edits that count, and the commits up to the last one that changed `paths`."""
        commit = needed = text(self.top, "rev-parse", "--verify", "HEAD")
        if inside := [f":(literal){path}" for path in paths if path.is_relative_to(self.top)]:
            last = self._run("rev-list", "--max-count=1", commit, "--", *inside, *self._skipped)
            needed = last.decode().strip() or commit
        limit = f"--max-count={MOST_COMMITS}"
        listed = self._run("rev-list", "--parents", limit, needed, "--not", *MAIN_BRANCHES, "--")
        rows = map(str.split, listed.decode().splitlines())
        parents = {own: others for own, *others in rows if others}
        bases = sorted({one for others in parents.values() for one in others} - parents.keys())
        files = sorted({_mark(path) for path, _blob in self.changes(list(parents))})
        edited = [path for path in self.edited() if counts(self.top / path)]
        edits = [_mark(*file) for file in self.contents(edited[:MOST_FILES])]
        return Work(
            commit,
            needed,
            bases or [needed],
            self.patches(list(parents)),
            files[:MOST_FILES],
            [*edits, MORE] if edited[MOST_FILES:] else edits,
            self.identity() if edits else "",
            self.skips_vaults,
        )

    def identity(self) -> str:
        """Return what tells this clone from one at the same path on another computer."""
        return _mark(str(self.top), str((self.top / ".git").stat().st_ino))

    def descends_from(self, commit: str) -> bool:
        return commit.isalnum() and text(self.top, "merge-base", "HEAD", commit) == commit

    def commits_after(self, commits: Iterable[str]) -> list[str]:
        limits = [f"^{one}" for one in commits if git.has_commit(self.top, one)]
        listed = self._run("rev-list", f"--max-count={MOST_SEARCHED}", "HEAD", *limits, "--")
        return listed.decode().split()

    def patches(self, commits: Sequence[str]) -> list[str]:
        """Return the commits' patch IDs. Without context, a neighbouring edit changes none."""
        diffs = self._diff(commits, "--patch", "--unified=0", "--full-index")
        listed = self._run("patch-id", "--stable", given=diffs) if diffs else b""
        return [line[:12] for line in listed.decode().splitlines()]

    def changes(self, commits: Sequence[str]) -> list[tuple[str, str]]:
        """Return (path, blob) of each file that the commits change. A deleted one has no blob."""
        listed = os.fsdecode(self._diff(commits, "--raw", "-r", "-z", "--no-commit-id"))
        found = re.findall(r":\d+ \d+ \w+ (\w+) (\w)\0([^\0]*)\0", listed)
        return [(path, "" if status == "D" else blob) for blob, status, path in found]

    def tree(self) -> list[tuple[str, str]]:
        listed = os.fsdecode(self._run("ls-tree", "-r", "-z", "HEAD"))
        return [(path, blob) for blob, path in re.findall(r" (\w+)\t([^\0]*)\0", listed)]

    def edited(self) -> list[str]:
        """Return the changed, new and deleted files."""
        words = ("status", "--porcelain", "-z", "--untracked-files=all", "--no-renames")
        entries = os.fsdecode(self._run("--no-optional-locks", *words)).split("\0")[:-1]
        paths = dict.fromkeys(entry[3:] for entry in entries)
        return [p for p in paths if not (self.skips_vaults and fnmatchcase(Path(p).name, VAULTS))]

    def contents(self, paths: Sequence[str]) -> list[tuple[str, str]]:
        """Return (path, blob) as a commit of these files would have it."""
        files = [path for path in paths if (self.top / path).is_file()]
        listed = output(self.top, "hash-object", "--", *files).decode().split() if files else []
        blobs = dict(zip(files, listed, strict=True))
        return [(path, blobs.get(path, "")) for path in paths]

    @property
    def _skipped(self) -> list[str]:
        return [f":(exclude,glob)**/{VAULTS}"] if self.skips_vaults else []

    def _diff(self, commits: Sequence[str], *options: str) -> bytes:
        """Run git's plumbing, on which a user's settings for diffs have no effect."""
        if not commits:
            return b""
        given = "".join(f"{commit}\n" for commit in commits).encode()
        return self._run("diff-tree", "--stdin", *options, "--", *self._skipped, given=given)

    def _run(self, *words: str, given: bytes = b"") -> bytes:
        done = git_command.run(self.top, *words, given=given)
        if done.returncode:
            raise GitError(" ".join(os.fsdecode(done.stderr).split()))
        return done.stdout


def _mark(*parts: str) -> str:
    return hashlib.sha256(os.fsencode("\0".join(parts))).hexdigest()[:12]
