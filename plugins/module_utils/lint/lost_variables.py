# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject a release that would take a variable's value away from the running services."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..dialect.supplied import Variables
from ..engine.client import Engine, short_name, stack_filter
from ..model.findings import Finding, error
from ..records.stored import current_record, read_records
from ..stackfile.schema import as_mapping, pairs

RULE = "env-lost"
SHARED = "staging-shared"


def check(engine: Engine, stack: str, document: Mapping[str, Any]) -> list[Finding]:
    """Compare a stack file with the stack's services and its last good release."""
    now = Variables.of(document)
    if not (now.unset or now.from_files or now.derived):
        return []
    running = {
        short_name(stack, spec["Name"]): pairs(
            spec["TaskTemplate"].get("ContainerSpec", {}).get("Env")
        )
        for spec in (one["Spec"] for one in engine.get("/services", filters=stack_filter(stack)))
    }
    record = current_record(read_records(engine.get("/configs", filters=stack_filter(stack))))
    recorded = (record or {}).get("compose") or {}
    if running and (names := newly_derived(document, recorded)):
        text = f"it runs with other values than it would now get for {', '.join(names)}"
        remedy = (
            "If its data depends on its stack's values, list these names under `shared` in its "
            f"entry in `stacks`. To give it new values, release once with -e skip_checks={SHARED}."
        )
        return [error(f"stack {stack}", text, remedy, SHARED)]
    if not (names := lost(document, recorded, running)):
        return []
    text = f"{', '.join(names)} {'has a value' if len(names) == 1 else 'have values'} in the "
    text += "running stack, but none here"
    remedy = (
        "If this clone is outdated, run git pull. If it lacks .env or an env_file, copy the file "
        "from whoever deployed last. To drop the values, release once with "
        f"-e skip_checks={RULE}."
    )
    return [error("variables", text, remedy, RULE)]


def newly_derived(document: Mapping[str, Any], recorded: Mapping[str, Any]) -> list[str]:
    """Return the values that an instance has run with, and that derived ones would replace."""
    now, before = Variables.of(document), Variables.of(recorded)
    had = {*before.used, *as_mapping(recorded.get("secrets")), *as_mapping(recorded.get("configs"))}
    for body in as_mapping(recorded.get("services")).values():
        had |= pairs(as_mapping(body).get("environment")).keys()
    return sorted(had.intersection(now.derived).difference(before.derived))


def lost(
    document: Mapping[str, Any],
    recorded: Mapping[str, Any],
    running: Mapping[str, Mapping[str, Any]],
) -> list[str]:
    """Return the unset variables that have a value in `running`, the environments by service.

    A variable that the stack file no longer names is not lost: that is an edit.
    """
    now, before = Variables.of(document), Variables.of(recorded)
    found = set(now.unset) & set(before.used) if running else set()
    for service, body in document["services"].items():
        old, new = running.get(service, {}), pairs(as_mapping(body).get("environment"))
        for entry, names in now.gaps.get(service, {}).items():
            if old.get(entry) and old[entry] != str(new.get(entry) or "").replace("$$", "$"):
                found |= set(names) - set(before.unset)
        if (supplied := now.from_files.get(service)) is not None:
            # Without a record of the files' entries, only files that supply nothing are evidence.
            expected = before.from_files.get(service, [] if supplied else old)
            found |= {name for name in expected if old.get(name) and name not in new}
    return sorted(found.difference(now.removed))
