# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a host's shared storage: its packages, its files, and whether they are current."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.text import sha256
from ..stackfile.mounts import SHARED, SHARED_ROOT

MOUNT = "/etc/systemd/system/mnt-shared.mount"
AUTOMOUNT = "/etc/systemd/system/mnt-shared.automount"
EXPORTS = "/etc/exports.d/monsterstack-swarm.exports"
SYSCTL = "/etc/sysctl.d/60-monsterstack-swarm-nfs.conf"
# SOURCE is written first and DONE last, so an interrupted run is repeated.
SOURCE = "/etc/monsterstack-swarm-storage-source"
DONE = "/etc/monsterstack-swarm-storage"
WRITTEN = (MOUNT, AUTOMOUNT, EXPORTS, SYSCTL, DONE, SOURCE)
HEAD = "# Written by monsterstack.swarm: edits are lost with its next run.\n"
# (client package, server package) by storage type and package manager.
PACKAGES = {
    "nfs": {"apt": ("nfs-common", "nfs-kernel-server"), "dnf": ("nfs-utils", "nfs-utils")},
    "glusterfs": {
        "apt": ("glusterfs-client", "glusterfs-server"),
        "dnf": ("glusterfs-fuse", "glusterfs-server"),
    },
}
WORD = re.compile(r"[\w/.:,=@+-]*")


@dataclass(frozen=True)
class Wanted:
    """The role's inputs. `nodes` and `hosts` are addresses by inventory name: of the swarm's
    nodes, and of the servers that are other hosts of the inventory."""

    kind: str = ""
    servers: Sequence[str] = ()
    path: str = "/srv/shared"
    volume: str = "shared"
    options: str = ""
    nodes: Mapping[str, str] = field(default_factory=dict)
    hosts: Mapping[str, str] = field(default_factory=dict)
    force: bool = False

    @property
    def managed(self) -> list[str]:
        """The servers that the role sets up."""
        return [one for one in self.servers if self.kind and one in {*self.nodes, *self.hosts}]

    @property
    def addresses(self) -> list[str]:
        known = {**self.hosts, **self.nodes}
        return [known.get(one, one) for one in self.servers]

    @property
    def source(self) -> str:
        """The server and the path or volume that the nodes mount."""
        server = self.addresses[0]
        if self.kind == "glusterfs":
            return f"{server}:/{self.volume}"
        return f"[{server}]:{self.path}" if ":" in server else f"{server}:{self.path}"


def problems(wanted: Wanted) -> list[str]:
    """Return the errors in the role's inputs."""
    if not wanted.kind:
        return ["shared_storage_servers needs shared_storage_type."] if wanted.servers else []
    if wanted.kind not in PACKAGES:
        return [f"shared_storage_type: {wanted.kind} is not known. Use nfs or glusterfs."]
    found: list[str] = []
    count, where = len(set(wanted.servers)), "shared_storage_servers"
    if not count or (wanted.kind == "nfs" and count > 1):
        found.append(f"{where}: name one server, a host of the inventory or an address.")
    if wanted.kind == "glusterfs" and wanted.managed and (count, len(wanted.managed)) != (3, 3):
        found.append(f"{where}: GlusterFS needs three hosts of the inventory, for three replicas.")
    inside = f"{wanted.path}/".startswith(f"{SHARED_ROOT}/") or not wanted.path.strip("/")
    if not wanted.path.startswith("/") or (wanted.managed and inside):
        text = f"write an absolute path of its own, outside of {SHARED_ROOT}"
        found.append(f"shared_storage_path: {text}, such as /srv/shared.")
    texts = {"path": wanted.path, "volume": wanted.volume, "options": wanted.options}
    for name, text in {**texts, "servers": ",".join(wanted.addresses)}.items():
        if not WORD.fullmatch(text):
            found.append(f"shared_storage_{name}: use only letters, digits and _ / . : , = @ + -")
    return found


def files(host: str, wanted: Wanted) -> dict[str, str]:
    """Return the contents of a host's files by path, without SOURCE and DONE."""
    found: dict[str, str] = {}
    if wanted.kind == "nfs" and host in wanted.managed:
        # Docker changes the owner of a new volume as root.
        rules = (f"{one}(rw,sync,no_subtree_check,no_root_squash)" for one in wanted.nodes.values())
        found[EXPORTS] = f"{HEAD}{wanted.path} {' '.join(rules)}\n"
        # Turn off NFS delegations, which let a node cache a file or folder. If that node becomes
        # unreachable, the other nodes must wait 90 s or more before they can write there.
        found[SYSCTL] = f"{HEAD}fs.leases-enable = 0\n"
    if not wanted.kind or host not in wanted.nodes:
        return found
    others = ":".join(wanted.addresses[1:])
    usual = "vers=4,hard,retry=0" if wanted.kind == "nfs" else "acl"
    usual += f",backup-volfile-servers={others}" if others else ""
    found[MOUNT] = (
        f"{HEAD}[Unit]\nDescription=Shared storage of the swarm\n"
        "# At a shutdown containers stop first, then the mount, then a server on this host.\n"
        "After=nfs-server.service glusterd.service\nBefore=docker.service\n"
        "# Every access tries again, however long the server is away.\nStartLimitIntervalSec=0\n"
        f"\n[Mount]\nWhat={wanted.source}\nWhere={SHARED_ROOT}\nType={wanted.kind}\n"
        f"Options=_netdev,{wanted.options or usual}\nTimeoutSec=30\n"
    )
    found[AUTOMOUNT] = (
        f"{HEAD}[Unit]\nDescription=Shared storage of the swarm, mounted at its first use\n"
        f"\n[Automount]\nWhere={SHARED_ROOT}\n\n[Install]\nWantedBy=multi-user.target\n"
    )
    return found


def plan(host: str, seen: Mapping[str, Any], wanted: Wanted) -> dict[str, Any]:
    """Return the role's work on a host; `seen` is host_info's result, empty for a non-node."""
    if refusals := problems(wanted):
        return {"work": False, "refusals": refusals}
    there, texts = seen.get("files") or {}, files(host, wanted)
    source = f"{wanted.kind} {wanted.source}" if wanted.kind else ""
    done = sha256(json.dumps([texts, wanted.addresses, sorted(wanted.nodes.values())]))
    every = {**texts, SOURCE: source, DONE: done} if wanted.kind else {}
    obsolete = [path for path in WRITTEN if path in there and path not in every]
    moves = SOURCE in there and there[SOURCE] != sha256(source)
    used = [name for name in seen.get("volumes") or () if name.endswith(SHARED)]
    if moves and used and not wanted.force:
        refusals.append(
            f"{host}: {', '.join(used)} is on the shared storage, and the inventory now names "
            f"{source or 'none'}. Restore the shared_storage variables. To change the storage: "
            "docs/storage.md, Change the storage."
        )
    serves, mounts = host in wanted.managed, MOUNT in texts
    return {
        "work": bool(obsolete) or any(there.get(p) != sha256(text) for p, text in every.items()),
        "refusals": refusals,
        "serves": serves,
        "mounts": mounts,
        "first": mounts and SOURCE not in there,
        "unmounts": moves and MOUNT in there,
        "packages": {
            manager: sorted({name for name, needed in zip(names, (mounts, serves)) if needed})
            for manager, names in PACKAGES.get(wanted.kind, {}).items()
        },
        "files": texts,
        "obsolete": obsolete,
        "markers": {"source": SOURCE, "done": DONE},
        "source": source,
        "done": done,
        "managed": wanted.managed,
        "addresses": wanted.addresses,
    }
