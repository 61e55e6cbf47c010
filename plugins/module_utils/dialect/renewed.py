# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which anonymous volumes of built services hold data, and so keep their content."""

from __future__ import annotations

import copy
from collections.abc import Collection, Mapping
from typing import Any

from ..stackfile.dialect import ImageConfig, Notes, notes_of, with_notes
from .lifecycle import START_FIRST, choose_updates
from .mounts import absolute, keep_renewed, volume_key
from .service import Draft, section


def of_jobs(document: Mapping[str, Any]) -> dict[str, Any]:
    """Return a file whose notes name only the jobs with such volumes, as if they were services."""
    jobs = [name for name, notes in notes_of(document).items() if notes.is_job and notes.renewed]
    return with_notes(document, {name: Notes() for name in jobs})


def with_data_kept(
    stack: str,
    document: Mapping[str, Any],
    images: Mapping[str, ImageConfig],
    existing: Collection[str],
) -> dict[str, Any]:
    """Name the volumes that an image declares, and those whose full name is among `existing`.

    The notes keep listing the latter. The file is normalised by Docker's client. Raises
    ComposeError.
    """
    result, notes = copy.deepcopy(dict(document)), notes_of(document)
    for name in notes.keys() & result["services"].keys():
        draft = Draft(name, result["services"][name], result, notes[name])
        declared = set(map(absolute, images[name].volumes)) if name in images else set()
        kept = [
            path
            for path in draft.notes.renewed
            if absolute(path) in declared or f"{stack}_{volume_key(name, path)}" in existing
        ]
        for path in kept:
            keep_renewed(draft, path)
        draft.notes.renewed = [one for one in draft.notes.renewed if absolute(one) not in declared]
        if kept and START_FIRST in draft.notes.changes:
            _choose_updates_again(draft)
    return with_notes(result, notes)


def _choose_updates_again(draft: Draft) -> None:
    """Give a service the settings that it would have had with a named volume in the file."""
    deploy = section(draft.body, "deploy")
    del deploy["update_config"]["order"]
    if deploy["rollback_config"]["order"] == "start-first":
        del deploy["rollback_config"]["order"]
    if not deploy["rollback_config"]:
        del deploy["rollback_config"]
    draft.notes.changes.remove(START_FIRST)
    port, draft.notes.ready_port = draft.notes.ready_port, 0
    choose_updates(draft, port, lambda _path: False)
