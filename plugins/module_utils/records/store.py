# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads and writes the records of releases, which are Swarm configs."""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Mapping
from typing import Any

from ..engine import specs
from ..engine.client import Engine, EngineError, stack_filter
from ..stackfile import objects
from . import history
from .migration import read_migrated
from .stored import (
    RELEASE_LABEL,
    VERDICT_LABEL,
    WATCHED,
    Record,
    current_record,
    read_records,
    retired,
)


def look_at_releases(
    engine: Engine, stack: str
) -> tuple[list[Record], dict[str, str], dict[str, dict[str, Any]]]:
    """Return (records newest first, config ids by name, the running services' state)."""
    mine = stack_filter(stack)
    configs = engine.get("/configs", filters=mine)
    ids = {config["Spec"]["Name"]: config["ID"] for config in configs}
    services = engine.get("/services", filters=mine)
    return read_migrated(configs), ids, history.running_state(services, stack)


def config_name(stack: str, number: int) -> str:
    """Return a record's config name. Records are found by label, so a long name is shortened."""
    name = f"{stack}_release_{number}"
    return name if len(name) <= objects.NAME_LIMIT else f"{stack}_r{number}"


def store(engine: Engine, record: Record) -> None:
    """Store a record. Its unique name prevents duplicate release numbers. Raises EngineError."""
    stack, number = record["stack"], record["number"]
    labels = {"com.docker.stack.namespace": stack, RELEASE_LABEL: str(number)}
    data = base64.b64encode(json.dumps(record).encode()).decode()
    try:
        engine.post(
            "/configs/create",
            {"Name": config_name(stack, number), "Labels": labels, "Data": data},
        )
    except EngineError as error:
        if error.status != 409:
            raise
        text = f"another run recorded the release {number} at the same time. See who deploys "
        raise EngineError(409, f"{text}the stack too, then run this again.") from error


def overturn(engine: Engine, stack: str, number: int, verdict: str) -> None:
    """Give a recorded release the verdict that it got later. Raises EngineError."""
    specs.update(
        engine,
        f"/configs/{config_name(stack, number)}",
        lambda spec: {**spec, "Labels": {**spec["Labels"], VERDICT_LABEL: verdict}},
    )


def record(engine: Engine, params: Mapping[str, Any], dry: bool) -> dict[str, Any]:
    """Record what runs, and forget the oldest releases.

    For `compose`, `tag`, `tag_from`, `secrets` and `scale`, None takes the last record's value.
    """
    stack = params["stack"]
    records, ids, running = look_at_releases(engine, stack)
    last = records[0] if records else None
    # After a failed release, the last record has other files than those that run.
    good = current_record(records) or {}
    of_files = {key: params.get(key) or good.get(key) for key in history.OF_FILES}
    document, key = params["compose"], params.get("inherits", "")
    if inherited := (good.get("compose") or {}).get(key):
        document = {**document, key: inherited}
    new = history.make_record(
        (last["number"] if last else 0) + 1,
        stack,
        running,
        document,
        last,
        tag=params["tag"],
        tag_from=params["tag_from"],
        verdict=params["verdict"],
        who=params["who"],
        secrets=params["secrets"],
        scale=params["scale"],
        given_sha256=params["given_sha256"],
        route_faults=params.get("route_faults"),
        debug_page=params.get("debug_page"),
        source=params.get("source"),
        variables=params.get("variables"),
        when=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        **of_files,
    )
    new |= {key: params[key] for key in ("jobs", "backup", "pages") if params.get(key)}
    new |= {} if params.get(WATCHED, True) else {WATCHED: False}
    # A rollback keeps the vault's revision, so that an older clone stays rejected. It keeps the
    # configured counts too, because it keeps the replicas.
    for key in ("revision", "configured"):
        if value := params.get(key, good.get(key)):
            new[key] = value
    new = history.placed(new, records, params.get("restores", 0))
    known = history.known_as(new, records)
    if known:
        return {
            "changed": False,
            "number": known["number"],
            "record": history.public(known),
            "removed": [],
            "retired": [],
        }
    numbers = history.to_prune([new, *records], params["keep"])
    old = [config_name(stack, number) for number in numbers]
    forgotten = [record for record in records if record["number"] in numbers]
    if forgotten or (last or {}).get("retired"):
        new["retired"] = retired(last, forgotten, named_images(engine, new, old))
    if not dry:
        store(engine, new)
        for name in old:
            if name in ids:
                engine.delete(f"/configs/{ids[name]}")
    return {
        "changed": True,
        "number": new["number"],
        "record": history.public(new),
        "removed": old,
        "retired": new.get("retired", []),
        "diff": {"before": history.public(last) or {}, "after": history.public(new)},
    }


def named_images(engine: Engine, new: Record, old: list[str]) -> list[str]:
    """The images of all services, and of the recorded releases of all stacks without those of `old`
    (names of configs)."""
    configs = [one for one in engine.get("/configs") if one["Spec"]["Name"] not in old]
    records = [new, *read_records(configs)]
    specs = [service["Spec"]["TaskTemplate"] for service in engine.get("/services")]
    running = [(spec.get("ContainerSpec") or {}).get("Image", "") for spec in specs]
    return running + [image for record in records for image in record["images"].values()]
