# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build and interpret release records, and compare them with the running services."""

from __future__ import annotations

import copy
import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ..engine.client import IMAGE_LABEL, short_name
from ..model import replaced, stopped
from ..model.api import Api
from ..model.codec import encode
from ..model.held import resumed
from ..model.ignored import IGNORED
from ..model.modes import mode_name
from ..model.private_site import PRIVATE, without_gate
from ..model.references import familiar, parse_reference
from ..stackfile import compose, mounts
from ..stackfile.schedule import is_cronjob
from .source import Source
from .stored import FORMAT, WATCHED, Record, current_record, late_failure

# Records that differ only in these keys describe the same release.
INCIDENTAL = (
    *("number", "when", "who", "commit", "compose", "undo", "retired"),
    *("given_sha256", "format", "source", "variables", "restores", "files_sha256"),
    *("code_work", "files_work", "revision"),
)
# These keys describe the stack's files and jobs. A release that does not read the files keeps them.
OF_CHECKOUT = ("commit", "files_sha256", "code_work", "files_work")
OF_FILES = (*OF_CHECKOUT, "job_images")
ROUTE_FAULTS = "route_faults"
SUMMARY = (
    *("number", "tag", "when", "who", "verdict", "images", "replicas"),
    *("commit", "source", "variables", "restores", WATCHED),  # a record may lack these
    *("jobs", "backup"),  # see job_runs.py
)


def sha256(value: Any) -> str:
    """The hash of a value's canonical JSON."""
    text = json.dumps(value, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    return hashlib.sha256(text.encode()).hexdigest()


def given_sha256(
    text: str,
    jobs: Iterable[str] = (),
    volumes: Api | None = None,
    schedule: Api | None = None,
    outside: bool | None = None,
) -> str:
    """Hash a compose file's text, jobs, volume settings, schedule and key `outside`, to detect
    changes without Docker's client."""
    # Recorded hashes have the empty list.
    parts = [text, sorted(jobs), *([volumes, []] if volumes else [])]
    later = [*([schedule] if schedule else []), *([] if outside is None else [outside])]
    return sha256([*parts, *later])


def spec_hash(spec: Api) -> str:
    """Hash a service's Spec without its image and replicas, which are compared separately, and
    without its count of forced restarts, which is not a change."""
    rest = copy.deepcopy(dict(spec))
    template = rest.get("TaskTemplate") or {}
    (template.get("ContainerSpec") or {}).pop("Image", None)
    template.pop("ForceUpdate", None)
    (rest.get("Labels") or {}).pop(IMAGE_LABEL, None)
    ((rest.get("Mode") or {}).get("Replicated") or {}).pop("Replicas", None)
    return sha256(rest)


def other_spec_hash(spec: Api) -> str:
    """Hash a Spec as other engines report it: Docker 29.0 and 29.1 add a null MemorySwappiness."""
    resources = dict(spec["TaskTemplate"].get("Resources") or {})
    if (value := resources.pop("MemorySwappiness", "absent")) is not None:
        resources["MemorySwappiness"] = None if value == "absent" else value
    return spec_hash({**spec, "TaskTemplate": {**spec["TaskTemplate"], "Resources": resources}})


def running_state(services: Iterable[Api], stack: str) -> dict[str, dict[str, Any]]:
    """Return the state of a stack's services by short name.

    Each has {image, tag, digest, mode, replicas (None for global services), spec_hash, version,
    update_state, stopped, mounts (names of secrets and configs)}. One that mounts data also has
    {volumes (names by path), has_data (whether it can write)}. A stopped service is described as
    it will be once started. The database proxy may have {replaced}: see model/replaced.py.
    A service has {halted} while volume_keep.yml copies its data, or {copied} after a move.
    The routed services of a private site have {private}.
    """
    state: dict[str, dict[str, Any]] = {}
    for service in services:
        spec = stopped.started(service["Spec"])
        container = spec["TaskTemplate"].get("ContainerSpec") or {}
        image = container.get("Image", "")
        reference = parse_reference(image)
        mode = resumed(spec).get("Mode") or {"Replicated": {"Replicas": 1}}
        kind = mode_name(spec)
        if kind == "Replicated" and is_cronjob(spec.get("Labels") or {}):
            mode = {kind: {"Replicas": 0}}  # swarm-cronjob scales it, which is no drift
        state[short_name(stack, spec["Name"])] = {
            "image": image,
            "tag": reference.tag,
            "digest": reference.digest or None,
            "mode": kind.lower(),
            "replicas": (mode[kind] or {}).get("Replicas") if kind == "Replicated" else None,
            "spec_hash": spec_hash(spec),
            "other_spec_hash": other_spec_hash(spec),
            "version": service["Version"]["Index"],
            "update_state": (service.get("UpdateStatus") or {}).get("State"),
            "stopped": stopped.is_stopped(service["Spec"]),
            "mounts": [
                *(one["SecretName"] for one in container.get("Secrets") or ()),
                *(one["ConfigName"] for one in container.get("Configs") or ()),
            ],
            **_data_of(spec),
        }
        if PRIVATE in (spec.get("Labels") or {}):
            state[short_name(stack, spec["Name"])]["private"] = True
        if stopped.is_halted(spec):
            state[short_name(stack, spec["Name"])]["halted"] = True
        if fingerprint := stopped.copied(service["Spec"]):
            state[short_name(stack, spec["Name"])]["copied"] = fingerprint
        if services_replaced := replaced.replaced_in(spec.get("Labels") or {}):
            state[short_name(stack, spec["Name"])]["replaced"] = services_replaced
    return dict(sorted(state.items()))


def _data_of(spec: Api) -> dict[str, Any]:
    found = [mount for mount in mounts.of_spec(spec) if mount.is_data]
    volumes = {mount.target: mount.name for mount in found if mount.kind == "volume"}
    return {"volumes": volumes, "has_data": not all(m.read_only for m in found)} if found else {}


def drift(name: str, running: Api, record: Record | None) -> list[str]:
    """Return the parts of a running service that differ from its record: image, replicas, spec."""
    if not record or name not in record["images"]:
        return []
    found: list[str] = []
    if running["image"] != record["images"][name]:
        found.append("image")
    if running["replicas"] != record["replicas"].get(name):
        found.append("replicas")
    if record["spec_hashes"].get(name, "") not in (
        running["spec_hash"],
        running.get("other_spec_hash"),
    ):
        found.append("spec")
    return found


def config_hashes(document: Api) -> dict[str, str]:
    """The hash of each service's entry in `configurations`."""
    return {name: sha256(parts) for name, parts in configurations(document).items()}


def configurations(document: Api) -> dict[str, tuple[Api, Api]]:
    """Each service of a normalised compose file: (its body without image, replicas and what Swarm
    ignores; the definitions that it refers to, by section and name)."""
    parsed = compose.parse(document)
    found: dict[str, tuple[Api, Api]] = {}
    for name, service in parsed.services.items():
        given = document["services"][name] or {}
        restart = "restart" if compose.restarts_by(given) else ""
        left_out = [key for key in ("image", *IGNORED) if key != restart]
        body = copy.deepcopy({k: v for k, v in given.items() if k not in left_out})
        (body.get("deploy") or {}).pop("replicas", None)
        # scale.yml and rollback.yml write replicas even if the file has no `deploy`.
        if not body.get("deploy"):
            body.pop("deploy", None)
        used = {
            "networks": service.networks,
            "secrets": service.secrets,
            "configs": service.configs,
            "volumes": tuple(volume.source for volume in service.volumes),
        }
        definitions = {
            section: {key: (document.get(section) or {}).get(key) for key in keys}
            for section, keys in used.items()
        }
        found[name] = (body, definitions)
    return found


def same_image(wanted: str, running: str) -> bool:
    """Return whether two references match. The digest counts only if `wanted` has one."""
    want, have = parse_reference(wanted), parse_reference(running)
    if familiar(want.name) != familiar(have.name):
        return False
    if want.digest:
        return (want.tag, want.digest) == (have.tag, have.digest)
    return (want.tag or "latest") == (have.tag or "latest")


def short_image(image: str) -> str:
    """Shorten an image for messages to `name:tag@sha256:` and the digest's first digits."""
    reference = parse_reference(image)
    digest = f"@{reference.digest[:19]}" if reference.digest else ""
    return f"{reference.name.rpartition('/')[2]}:{reference.tag or 'latest'}{digest}"


def configured_counts(settings: Api) -> dict[str, int]:
    """Return each service's replica count from a stack's `settings`."""
    counts = {}
    for name, body in settings.items():
        # An invalid count is skipped here, and rejected when the stack file is parsed.
        with suppress(KeyError, TypeError, ValueError):
            counts[name] = int(body["replicas"])
    return counts


def kept_scale(
    settings: Api, recorded: Mapping[str, Api], asked: Mapping[str, int]
) -> dict[str, dict[str, int]]:
    """Replicas that scale.yml set: {service: {replicas, instead_of (what the inventory says)}}.

    `settings` are the inventory's, with replicas under each service's name. A recorded count
    applies until the inventory's count changes, because that change is the newer decision.
    """
    kept: dict[str, dict[str, int]] = {}
    for name, configured in configured_counts(settings).items():
        known = recorded.get(name)
        if name in asked:
            if int(asked[name]) != configured:
                kept[name] = {"replicas": int(asked[name]), "instead_of": configured}
        elif known and known["instead_of"] == configured:
            kept[name] = {"replicas": int(known["replicas"]), "instead_of": configured}
    return kept


def recorded_configs(records: Iterable[Record]) -> set[str]:
    """Names in Swarm of the configs that any of these releases uses."""
    bodies = [
        body
        for record in records
        for body in ((record.get("compose") or {}).get("configs") or {}).values()
    ]
    return {str(body["name"]) for body in bodies if body and body.get("name")}


def _undo_target(record: Record, records: Sequence[Record], restores: int) -> int | None:
    """Return the "undo" of a new record. `restores` is the release that it rolls back to, or 0."""
    targets: dict[int, int | None] = {
        earlier["number"]: earlier["undo"]
        for earlier in records
        if earlier["verdict"] == "converged"
    }
    current = current_record(records)
    if restores in targets:
        return targets[restores]
    if current is None:
        return None
    if record["verdict"] == "converged" and definition(record) == definition(current):
        return targets[current["number"]]
    return int(current["number"])


def definition(record: Record) -> tuple[Any, Any]:
    """Return all that a rollback restores: not replica counts, secrets' values or the gate."""
    parts = configurations(without_gate(record["compose"])) if record.get("compose") else {}
    return record["images"], {
        name: (body, {**used, "secrets": sorted(used["secrets"])})
        for name, (body, used) in parts.items()
    }


def previous_record(records: Sequence[Record]) -> Record | None:
    """Return what ran before the last release that changed more than replicas or secrets."""
    current = current_record(records)
    number = current["undo"] if current else None
    return next((record for record in records if record["number"] == number), None)


def summary(
    records: Sequence[Record], running: Mapping[str, Mapping[str, Any]], secrets: Iterable[Api]
) -> dict[str, Any]:
    """What is recorded and what runs, as stack_release and stack_lock return it.

    `secrets` are all of Swarm's as the API gives them; only their names are returned."""
    current = current_record(records)
    owners = {
        one["Spec"]["Name"]: (one["Spec"].get("Labels") or {}).get("com.docker.stack.namespace")
        for one in secrets
    }
    mounted = {name for entry in running.values() for name in entry["mounts"]}
    adopted = (records[0].get("adopted") or {}) if records else {}
    return {
        # An adopted name lasts until its content is replaced; a mounted object cannot be removed.
        "adopted": {made: name for made, name in adopted.items() if name in mounted},
        "current": public(current),
        "last": public(records[0]) if records else None,
        "previous": public(previous_record(records)),
        "releases": [
            {key: record[key] for key in (*SUMMARY, "tag_from") if key in record}
            for record in records
        ],
        "secrets": sorted(owners),
        # Match by label, because names in the stack shop_eu begin like those in shop.
        "own_secrets": sorted(n for n in owners if records and owners[n] == records[0]["stack"]),
        "versions": {name: entry["version"] for name, entry in running.items()},
        "running": {
            name: {
                **entry,
                "drift": (found := drift(name, entry, current)),
                "drifted": bool(found),
            }
            for name, entry in running.items()
        },
    }


def public(record: Record | None) -> Record | None:
    """A record without the whole compose file."""
    return {k: v for k, v in record.items() if k != "compose"} if record else None


def make_record(
    number: int,
    stack: str,
    running: Mapping[str, Api],
    document: Api | None,
    before: Record | None,
    **given: Any,
) -> Record:
    """Return a record of what runs or, if the release did not converge, of what it tried to run.

    `given` has tag, verdict, who, when, secrets, scale, tag_from, job_images, commit, given_sha256
    (of the file's text), files_sha256, source, variables (the names of the changed ones),
    route_faults, debug_page and adopted (actual names of secrets and configs by generated name).
    A missing `document` and None values in `given` are taken from `before`."""
    before = before or {}
    tag, secrets, scale = given["tag"], given["secrets"], given.get("scale")
    if document is not None:
        # Services that the release removes still run now, but do not belong in its record.
        wanted = compose.parse(document).services
        running = {name: entry for name, entry in running.items() if name in wanted}
    images = {name: entry["image"] for name, entry in running.items()}
    if document is not None and given["verdict"] != "converged":
        images |= {name: service.image for name, service in wanted.items()}
    stored = document if document is not None else before.get("compose")
    stored = compose.without_version(stored) if stored else None
    tag_from = given.get("tag_from")
    tag_from = before.get("tag_from") if tag_from is None else tag_from
    adopted = before.get("adopted") if given.get("adopted") is None else given["adopted"]
    of_files = {key: given.get(key) or before.get(key) for key in OF_FILES}
    return {
        # Only a release from a git checkout has a commit, and only one with jobs their images.
        **{key: value for key, value in of_files.items() if value},
        **{key: given[key] for key in ("source", "variables", "debug_page") if given.get(key)},
        # Only a release with a route that did not respond well has this key.
        **({ROUTE_FAULTS: dict(given[ROUTE_FAULTS])} if given.get(ROUTE_FAULTS) else {}),
        # Only an adopted stack has this key.
        **({"adopted": dict(adopted)} if adopted is not None else {}),
        # Only a stack whose files have the tag as a variable has this key.
        **({"tag_from": dict(tag_from)} if tag_from else {}),
        "format": FORMAT,
        "number": number,
        "stack": stack,
        "tag": before.get("tag") if tag is None else tag,
        "images": dict(sorted(images.items())),
        "replicas": {name: entry["replicas"] for name, entry in running.items()},
        "config_hashes": config_hashes(stored) if stored else {},
        "spec_hashes": {name: entry["spec_hash"] for name, entry in running.items()},
        "when": given["when"],
        "who": given["who"],
        "verdict": given["verdict"],
        "secrets": before.get("secrets", []) if secrets is None else sorted(secrets),
        "scale": before.get("scale", {}) if scale is None else dict(scale),
        "compose_sha256": sha256(stored) if stored else None,
        "given_sha256": (before if document is None else given).get("given_sha256"),
        "compose": stored,
        "undo": None,  # see `placed`
    }


def placed(record: Record, records: Sequence[Record], restores: int = 0) -> Record:
    """Return a new record with the target of its rollback.

    `records` are those before it, and `restores` is the release that it rolls back to, or 0.
    """
    earlier = next((one for one in records if one["number"] == restores), record)
    # `commit` is that of the stack's files, and an image may have been built from an older one.
    candidates = filter(None, [current_record(records), *records])
    same_tag = next((one for one in candidates if one["tag"] == record["tag"]), {})
    source = Source.of(earlier if restores or "source" in record else same_tag)
    return {
        **{key: value for key, value in record.items() if key not in OF_CHECKOUT},
        **({"source": encode(source)} if source != Source() or "commit" in earlier else {}),
        **{key: earlier[key] for key in OF_FILES if key in earlier},
        **({"restores": restores} if restores else {}),
        "undo": _undo_target(record, records, restores),
    }


def known_as(record: Record, records: Sequence[Record]) -> Record | None:
    """Return an equivalent existing record, or None. The candidates are the last record and the
    current good one, which matches if a failed attempt in between left no trace."""
    if late_failure(records):
        return None  # only a newer record ends that failure
    keys = {*record, ROUTE_FAULTS}.difference(INCIDENTAL)
    for known in (records[0] if records else None, current_record(records)):
        if known and all(record.get(key) == known.get(key) for key in keys):
            return known
    return None


def to_prune(records: Sequence[Record], keep: int) -> list[int]:
    """Return the numbers of the releases to delete (`records` newest first).

    The current release and the rollback's target always stay, so that scaling ten times does not
    make a rollback impossible."""
    spared = [current_record(records), previous_record(records)]
    return [record["number"] for record in records[keep:] if record not in spared]
