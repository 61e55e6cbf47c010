# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate a stack file's single-host settings for Swarm, or report them as ignored."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..model.findings import Finding, notice, warning
from . import compose
from .schema import as_list, as_mapping, networks_of, once, unique_lists

_BY_NAME = "Each task gets any free address: let clients use the service's name."
_LABELS = "Label the folder for SELinux on the nodes."
# Keys that Docker's schema accepts and its client leaves out of a service, with what to do. The
# lint has rules of its own for those in ignored.IGNORED.
_IGNORED = {
    "cgroupns_mode": "Set default-cgroupns-mode for the engines, or take it out.",
    "ipv4_address": _BY_NAME,
    "ipv6_address": _BY_NAME,
    "tmpfs.mode": "The mount gets the mode of the image's folder, or 1777.",
    "bind.create_host_path": "Create the folder on the nodes.",
    "bind.selinux": _LABELS,
    "mount option z": _LABELS,
}


def adapt(document: dict[str, Any]) -> list[Finding]:
    """Adapt the document to Swarm in place, and return the warnings and notices."""
    remarks: list[Finding] = []
    used: set[str] = set()
    for name, body in as_mapping(document.get("services")).items():
        for key, entries in unique_lists(body):
            # The last NAME=VALUE wins. Other lists keep the first, as their order may matter.
            last = key.endswith(("labels", "sysctls"))
            entries[:] = once(entries[::-1])[::-1] if last else once(entries)
        used.update(networks_of(as_mapping(body).get("networks")) or ["default"])
        remarks += [
            warning(f"service {name}", f"Swarm ignores its {key}", _IGNORED[key], "ignored-key")
            for key in dict.fromkeys(_keys(as_mapping(body)))
            if key in _IGNORED
        ]
    for name, body in as_mapping(document.get("networks")).items():
        if name in used and as_mapping(body).get("driver") == "bridge" and not body.get("external"):
            body["driver"] = "overlay"
            options = as_mapping(body.pop("driver_opts", None))
            if kept := {k: v for k, v in options.items() if ".bridge." not in str(k)}:
                body["driver_opts"] = kept
            text = "a bridge ends at its node, so it becomes an overlay network"
            remarks.append(notice(f"network {name}", text, "network-bridge"))
    return remarks


def _keys(body: Mapping[str, Any]) -> Iterator[str]:
    """Yield the options that a service sets, named as in _IGNORED."""
    for part in (body, *as_mapping(body.get("networks")).values()):
        yield from (key for key, value in as_mapping(part).items() if value)
    for mount in as_list(body.get("volumes")):
        if not isinstance(mount, Mapping):
            options = compose.mount(str(mount))[2].lower().split(",")
            yield from (f"mount option {option}" for option in options)
        for kind in ("bind", "tmpfs"):
            inner = as_mapping(as_mapping(mount).get(kind))
            yield from (f"{kind}.{key}" for key, value in inner.items() if value)
