# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Carry out `monsterstack env merge`: decrypt both sides, ask, and write the merged files."""

import os
import shlex
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from ...module_utils.engine import private_files
from . import conflicts, encrypted_files, merging
from .local_edits import describe
from .merging import Clash
from .request import Request, Response


class VaultMerge:
    """`ask` puts a question, and returns whether the user has agreed. It needs a terminal."""

    def __init__(self, request: Request, ask: Callable[[str], bool] | None) -> None:
        self._request, self._ask = request, ask
        self._unanswered: list[str] = []

    def respond(self, is_dry: bool) -> Response:
        """Write all files or none. Raises OSError and ValueError."""
        contents = {path: self._merged(path) for path in map(Path, self._request.conflicts)}
        if self._unanswered:
            remedy = "Choose in a terminal, or add --ours NAME or --theirs NAME for each."
            raise ValueError("\n".join([*self._unanswered, f"Nothing was merged. {remedy}"]))
        names = shlex.join(os.path.relpath(path, self._request.folder) for path in contents)
        if is_dry:
            return Response(lines=[f"Would merge the variables of both sides in {names}."])
        texts = {path: encrypted_files.encrypted(content) for path, content in contents.items()}
        for path, text in texts.items():
            private_files.rewrite(path, text)
        finish = f"Run `git add {names}`, and finish your merge or rebase."
        return Response(lines=["Merged the variables of both sides.", finish])

    def _merged(self, path: Path) -> Mapping[str, Any]:
        stack, (ours, theirs) = conflicts.stack_of(path), conflicts.sides(path)
        contents = [encrypted_files.parsed(side.text, path) for side in (ours, theirs)]
        base: Mapping[str, Any] = {}
        with suppress(ValueError):  # with an earlier password, each difference counts as a clash
            base = encrypted_files.parsed(conflicts.base(path), path)
        takes_theirs = partial(self._takes_theirs, stack, ours.origin, theirs.origin)
        return merging.merged(stack, base, contents[0], contents[1], takes_theirs)

    def _takes_theirs(self, stack: str, ours: str, theirs: str, clash: Clash) -> bool:
        if clash.name in (*self._request.ours, *self._request.theirs):
            return clash.name in self._request.theirs
        verbs = {True: "removes it", False: "sets it"}
        what = describe(clash.key, [clash.name]) if clash.key else clash.name
        text = (
            f"Both sides have changed {what} of {stack}.\n"
            f"  ours:   {ours} {verbs[clash.ours_removes]}\n"
            f"  theirs: {theirs} {verbs[clash.theirs_removes]}"
        )
        if self._ask:
            return self._ask(f"{text}\nTake theirs instead of ours?")
        self._unanswered.append(text)
        return False
