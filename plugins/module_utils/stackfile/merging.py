# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge several stack files into one."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ..model.findings import Finding, warning
from . import compose
from .compose_values import ComposeError
from .schema import as_list, as_mapping, networks_of, pairs

# Entries of these lists have a key; a later entry replaces an earlier one with the same key.
_KEYED = {"ports": "published", "volumes": "target", "secrets": "source", "configs": "source"}
_MAPPINGS = ("environment", "labels", "deploy.labels", "sysctls", "build.args", "build.labels")
_LISTS = ("dns", "dns_search", "tmpfs")  # each may also be a single string
_WHOLE = ("command", "entrypoint", "healthcheck.test")


def merged(
    documents: Iterable[Mapping[str, Any]], remarks: list[Finding] | None = None
) -> dict[str, Any]:
    """Merge documents as `docker stack deploy -c … -c …` does.

    Services are merged; a later network, volume, secret or config replaces the earlier one. A later
    empty string changes nothing, and adds a warning to `remarks`. Three bugs of Docker's client are
    not copied: it joins two health check commands into one that fails, ignores a later `false` or
    0, and loses later options of a log driver or a network.
    """
    result: dict[str, Any] = {}
    for document in documents:
        for section, bodies in document.items():
            earlier = result.setdefault(section, {})
            if not isinstance(bodies, Mapping) or not isinstance(earlier, Mapping):
                result[section] = bodies
                continue
            result[section] = {**earlier, **bodies}
            for name in bodies if section == "services" else ():
                if isinstance(earlier.get(name), Mapping):
                    service = _Service(name, [] if remarks is None else remarks)
                    result[section][name] = service.laid_over("", earlier[name], bodies[name] or {})
    return result


@dataclass(frozen=True)
class _Service:
    name: str
    remarks: list[Finding]

    def laid_over(self, place: str, below: Any, above: Any) -> Any:
        """Merge the earlier and the later value of one key, such as deploy.labels."""
        if place in _MAPPINGS:
            below, above = pairs(below), pairs(above)
            if place != "environment":
                return {**below, **above}
            # A variable without a value does not remove the earlier value.
            named = {
                key: below[key] for key in below if above.get(key) is None and below[key] != ""
            }
            return {**above, **self._merge_keys(place, below, {**above, **named})}
        if place == "build":
            below, above = (
                one if isinstance(one, Mapping) else {"context": one} for one in (below, above)
            )
        if place == "logging.options":
            return {**as_mapping(below), **as_mapping(above)}
        if place == "networks":
            return _networks(networks_of(below), networks_of(above))
        if place == "extra_hosts" and not _agree(below, above):
            below, above = _hosts(below), _hosts(above)
        if place in _LISTS:
            below, above = as_list(below), as_list(above)
        if isinstance(below, Mapping) and isinstance(above, Mapping):
            if (
                place == "logging"
                and len({str(one["driver"]) for one in (below, above) if one.get("driver")}) > 1
            ):
                return above  # the earlier options belong to another driver
            return self._merge_keys(place, below, above)
        if isinstance(below, list) and isinstance(above, list) and place not in _WHOLE:
            return _joined(place, below, above)
        if above in ("", []) and below not in ("", [], None):
            text = f"a later file empties its {place}, which Docker ignores"
            remedy = "Move the earlier value into a file that this cluster does not use."
            self.remarks.append(warning(f"service {self.name}", text, remedy, "ignored-key"))
            return below
        return above

    def _merge_keys(
        self, place: str, below: Mapping[str, Any], above: Mapping[str, Any]
    ) -> dict[str, Any]:
        both = {
            key: self.laid_over(f"{place}.{key}".lstrip("."), below[key], above[key])
            for key in below
            if key in above
        }
        return {**below, **above, **both}


def _networks(below: Mapping[str, Any], above: Mapping[str, Any]) -> dict[str, Any]:
    """Merge networks. A bare name keeps the earlier settings; new settings drop old aliases."""
    result = {**below, **above}
    for name in below.keys() & above.keys():
        kept = {key: value for key, value in as_mapping(below[name]).items() if key != "aliases"}
        result[name] = below[name] if above[name] is None else {**kept, **as_mapping(above[name])}
    return result


def _agree(below: Any, above: Any) -> bool:
    """Whether both are mappings, and no name has two values."""
    both = isinstance(below, Mapping) and isinstance(above, Mapping)
    return both and all(above.get(name, value) == value for name, value in below.items())


def _hosts(value: Any) -> list[Any]:
    return [f"{k}:{v}" for k, v in value.items()] if isinstance(value, Mapping) else as_list(value)


def _joined(place: str, below: list[Any], above: list[Any]) -> list[Any]:
    if place not in _KEYED:
        return [*below, *(entry for entry in above if entry not in below)]
    entries = [*below, *above]
    if place == "ports":
        single = [_single_ports(entry) for entry in entries]
        counts = Counter(_entry(place, entry) for ports in single for entry in ports)
        # A range stays as it is written, unless one of its ports is replaced.
        entries = [
            port
            for entry, ports in zip(entries, single)
            for port in (ports if any(counts[_entry(place, p)] > 1 for p in ports) else [entry])
        ]
    return list({_entry(place, entry): entry for entry in entries}.values())


def _single_ports(entry: Any) -> list[Any]:
    """Split an entry of `ports` with a published range into one entry per port."""
    try:
        ports = list(compose.ports_of(entry, ""))
    except ComposeError:
        return [entry]  # reported with the merged file
    if len(ports) < 2 or isinstance(entry, Mapping) or not ports[0].published:
        return [entry]
    address = "".join(f"{part}:" for part in str(entry).split(":")[:-2])
    return [f"{address}{one.published}:{one.target}/{one.protocol}" for one in ports]


def _entry(key: str, item: Any) -> Any:
    """Return the key that identifies a list entry."""
    if isinstance(item, Mapping):
        entry = item.get(_KEYED[key])
        return None if entry is None else str(entry)
    if key == "volumes":
        return compose.mount(str(item))[1]
    parts = str(item).split(":")
    if key == "ports":
        return parts[-2] if len(parts) > 1 else None
    return parts[0]
