# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Locate a mount's data, in the same way for a stack file and for a running service."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..model.text import sha256

# This prefix and a volume's name form the label of the node that has the volume's data.
PIN = "monsterstack.volume."
# A service label: the volumes and host folders that the service may leave behind.
MOVABLE = "monsterstack.swarm.movable"
# The label of a volume that assets.py has added, and the prefix of its key in a stack file.
ASSETS, ASSETS_KEY = "monsterstack.swarm.assets", "monsterstack-assets-"
# Every node mounts the shared storage at SHARED_ROOT; the names of its volumes end with SHARED.
SHARED_ROOT = "/mnt/shared"
SHARED = "-shared"
LOADED = "load"  # in NAME.before.load, the copy of another stack's data that a load has replaced
# Types of file systems that several nodes can mount at once.
NETWORK_TYPES = ("nfs", "cifs", "smb", "ceph", "glusterfs", "fuse.", "lustre", "gfs2", "ocfs2")
# Folders and files that every Linux host has, with what a container expects there.
COMMON = re.compile(
    r"/|/(?:dev|proc|run|sys|tmp|var/run|var/log|var/lib/docker|lib/modules)(?:/.*)?"
    r"|/etc/(?:localtime|timezone|hostname|hosts|machine-id|os-release|passwd|group|ssl(?:/.*)?)"
)
# A path in a volume of the engine.
IN_VOLUME = r".*/volumes/[^/]+/_data(?:/|$)"
# Backups and restores never touch these paths. The program swarm-backup has the same pattern.
SYSTEM = re.compile(
    r"/(?:etc|home|root|tmp|usr(?:/local|/share)?|var(?:/cache|/lib|/log|/spool|/tmp)?)?"
    r"|/etc/(?:fstab|group|g?shadow|hostname|hosts|localtime|machine-id|os-release|passwd|pki"
    r"|resolv[.]conf|ssl|timezone)|.*[.]sock"
    # The following folders match with all their contents.
    rf"|(?!{IN_VOLUME})(?:/(?:boot|dev|proc|run|sys|(?:usr/(?:local/)?)?(?:s?bin|lib(?:32|64|exec)?))"
    r"|/var/(?:lock|run|log/journal|lib/(?:containerd|docker|dpkg|rpm|swarm-backup|systemd))"
    r"|/etc/(?:apt|cron[^/]*|docker|netplan|network|pam[.]d|security|ssh|ssl/certs|sudoers[^/]*"
    r"|swarm-backup|systemd)|.*/[.]ssh)(?:/.*)?"
)


@dataclass(frozen=True)
class Mount:
    """A named volume or a bind mount. `name` is the volume's name in Docker, or the host's path."""

    kind: str
    name: str
    target: str
    read_only: bool = False
    driver: str = "local"
    options: Mapping[str, str] = field(default_factory=dict)
    external: bool = field(default=False, compare=False)

    @property
    def flags(self) -> dict[str, str]:
        """The mount options of a volume of the local driver."""
        pairs = (one.partition("=") for one in self.options.get("o", "").split(","))
        return {key.strip(): value for key, _equals, value in pairs}

    @property
    def path(self) -> str:
        """The host folder or file that is mounted, or ""."""
        if self.kind == "bind":
            return self.name.rstrip("/") or "/"
        is_bind = self.driver == "local" and {"bind", "rbind"} & set(self.flags)
        return self.options.get("device", "").rstrip("/") if is_bind else ""

    @property
    def is_shared(self) -> bool:
        """Whether the mount is on the cluster's shared storage."""
        return f"{self.path}/".startswith(f"{SHARED_ROOT}/")

    @property
    def is_remote(self) -> bool:
        """Whether the mount has the same data on every node."""
        networked = self.options.get("type", "").startswith(NETWORK_TYPES)
        return self.is_shared or networked or self.driver != "local"

    @property
    def is_plain(self) -> bool:
        """Whether the mount is defined as a volume in the engine's own folder."""
        local = self.kind == "volume" and self.driver == "local" and not self.options
        return local and "{{" not in self.name

    @property
    def is_data(self) -> bool:
        """Whether the mount can hold data that a service stored or was given."""
        if "{{" in self.name or self.options.get("type") == "tmpfs":
            return False
        system = self.path.endswith(".sock") or bool(COMMON.fullmatch(self.path))
        return not (self.path and (self.read_only or system))

    @property
    def place(self) -> str:
        """The data's location, for messages. On one node, equal places mean the same data."""
        if self.path:
            return self.path
        device = self.options.get("device", "") if self.driver == "local" else ""
        return f"{self.flags.get('addr', '')}{device}" if device else self.name


def normal(path: str) -> str:
    """Remove doubled and trailing slashes from an absolute path; leave other text unchanged."""
    return posixpath.normpath("/" + path.lstrip("/")) if path.startswith("/") else path


def is_within(path: str, folder: str) -> bool:
    """Whether a normal path is the folder, or is in it."""
    return f"{path}/".startswith(f"{folder}/")


def is_affected(mounted: str, read_only: bool, path: str) -> bool:
    """Whether a container that mounts a host path must stop while `path` is replaced."""
    if not (mounted and path) or SYSTEM.fullmatch(mounted):
        return False
    return is_within(mounted, path) or (not read_only and is_within(path, mounted))


def volume_stem(name: str) -> str:
    """Return the name prefix of the volumes that a restore creates for a volume or path."""
    if not name.startswith("/"):
        return name
    return f"folder{re.sub('[^A-Za-z0-9_.]+', '-', name)[:100]}-{sha256(name)[:6]}"


def volume_name(stack: str, key: str, body: Mapping[str, Any]) -> str:
    """The name in Docker of an entry under `volumes` of a stack file."""
    external = body.get("external")
    inner = external.get("name") if isinstance(external, Mapping) else None
    return str(inner or body.get("name") or (key if external else f"{stack}_{key}"))


def of_spec(spec: Mapping[str, Any]) -> list[Mount]:
    """Return the named volumes and bind mounts in a service's Spec."""
    container = (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}
    return [
        Mount(
            mount["Type"],
            mount["Source"],
            mount.get("Target", ""),
            bool(mount.get("ReadOnly")),
            driver.get("Name") or "local",
            driver.get("Options") or {},
        )
        for mount in container.get("Mounts") or ()
        for driver in [(mount.get("VolumeOptions") or {}).get("DriverConfig") or {}]
        if mount.get("Source") and mount.get("Type") in ("volume", "bind") and not _is_assets(mount)
    ]


def assets_in(spec: Mapping[str, Any]) -> str:
    """Return the folder of assets in a service's Spec, or ""."""
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    return next((one["Target"] for one in container.get("Mounts") or () if _is_assets(one)), "")


def _is_assets(mount: Mapping[str, Any]) -> bool:
    return ASSETS in ((mount.get("VolumeOptions") or {}).get("Labels") or {})


def movable(labels: Mapping[str, str] | None) -> set[str]:
    """The names of the mounts that a service with these labels may leave behind."""
    return set(filter(None, (labels or {}).get(MOVABLE, "").split(",")))


def masked(options: Mapping[str, str]) -> dict[str, str]:
    """Options of a volume without the values of passwords."""
    secret = re.compile(r"((?:^|,)(?:pass\w*|secret)=)(?:[^,]|,,)*")
    return {key: secret.sub(r"\1***", str(value)) for key, value in options.items()}


def pin_constraint(volume: str) -> str:
    """The placement constraint that keeps a service with a volume."""
    return f"node.labels.{PIN}{volume} == true"


def pinned_volume(constraint: str) -> str:
    """Return the volume that a pin constraint names, or "" for any other constraint."""
    found = re.fullmatch(rf"node\.labels\.{re.escape(PIN)}(\S+) == true", constraint)
    return found[1] if found else ""
