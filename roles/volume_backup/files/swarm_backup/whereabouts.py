"""Find out whether the repository would outlive this node."""

from __future__ import annotations

import enum
import ipaddress
import json
import re
from collections.abc import Sequence
from urllib.parse import urlsplit

from .engine import docker
from .repository import ssh_target
from .system import STATE, BackupError, Json, run, write

TAG = "site"  # a snapshot has site=own if the loss of its volume's node would take it too
RECORD = STATE / "site"  # the modules _host_info and _volume_backup read it
SECONDS = 10  # a name server or a mount that does not respond leaves the answer open
CLOUDS = ("azure", "b2", "gs", "swift")  # restic's names of hosted storage
MEMORY = ("tmpfs", "ramfs")
DISTRIBUTED = ("ceph", "fuse.glusterfs")  # the mounted server need not have the only copy
DOCKER_BRIDGE = re.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}")


class Site(str, enum.Enum):
    """Where the repository is. The collection's backup/node_loss.py explains each value."""

    OWN = "own"
    ATTACHED = "attached"  # a further disk, which only the provider may keep apart from the node
    ELSEWHERE = "elsewhere"
    UNKNOWN = "unknown"


def find(repository: str) -> Site:
    """Return where the repository is now, and record that for the doctor."""
    site = site_of(repository)
    write(RECORD, site.value)
    return site


def site_of(repository: str) -> Site:
    """Return where a restic repository is, as seen from this node."""
    kind, _colon, rest = repository.partition(":")
    try:
        if kind == "sftp":
            settings = _output("ssh", "-G", *ssh_target(repository)).splitlines()
            return _of_host(dict(line.partition(" ")[::2] for line in settings)["hostname"])
        if kind in ("s3", "rest"):
            return _of_host(urlsplit(rest if "//" in rest[:8] else f"//{rest}").hostname or "")
        if kind == "local" or repository.startswith("/"):
            return _of_folder(repository.removeprefix("local:"))
    except (BackupError, OSError, ValueError, LookupError):
        return Site.UNKNOWN
    return Site.ELSEWHERE if kind in CLOUDS else Site.UNKNOWN


def _output(*command: str) -> str:
    code, output, errors = run(command, SECONDS)
    if code != 0:
        raise BackupError(errors)
    return output


def _of_host(host: str) -> Site:
    try:
        addresses = [str(ipaddress.ip_address(host))]
    except ValueError:
        addresses = [line.split()[0] for line in _output("getent", "ahosts", host).splitlines()]
    links = json.loads(_output("ip", "-json", "address"))
    return Site.OWN if any(is_own(address, links) for address in addresses) else Site.ELSEWHERE


def is_own(text: str, links: Sequence[Json]) -> bool:
    """Whether an address is this node's or its containers'. `links` are from `ip -json address`."""
    address = ipaddress.ip_address(text.partition("%")[0])
    address = getattr(address, "ipv4_mapped", None) or address
    for link in links:
        for entry in (entry for entry in link.get("addr_info", ()) if "local" in entry):
            own = ipaddress.ip_interface(f"{entry['local']}/{entry['prefixlen']}")
            is_bridge = DOCKER_BRIDGE.fullmatch(link["ifname"])
            if address == own.ip or (is_bridge and address in own.network):
                return True
    return address.is_loopback or address.is_unspecified


def _mount_of(path: str) -> Json:
    columns = "--output=SOURCE,FSTYPE,OPTIONS"
    found = json.loads(_output("findmnt", "--json", "--nofsroot", columns, "--target", path))
    mount: Json = found["filesystems"][-1]  # the last one hides the others, such as an automount
    return mount


def _of_folder(path: str) -> Site:
    mount = _mount_of(path)
    engine = docker("GET", "/info", seconds=SECONDS) or {}
    own = [_mount_of(folder) for folder in ("/", engine.get("DockerRootDir", "/"))]
    if mount["fstype"] in MEMORY or _storage(mount) in map(_storage, own):
        return Site.OWN
    if not mount["source"].startswith("/dev/"):
        if not (host := _server(mount)):
            return Site.ATTACHED if mount["fstype"] == "zfs" else Site.UNKNOWN
        site = _of_host(host)
        return Site.UNKNOWN if site is Site.OWN and mount["fstype"] in DISTRIBUTED else site
    disks = _disks(mount)
    if loop := next((name for name in disks if name.startswith("/dev/loop")), None):
        return _of_folder(_output("losetup", "--noheadings", "--output=BACK-FILE", loop).strip())
    is_own_disk = disks and any(disks <= _disks(other) for other in own)
    return Site.OWN if is_own_disk else Site.ATTACHED


def _storage(mount: Json) -> str:
    """Return a mount's source. All datasets of a ZFS pool are on the same disks."""
    return str(mount["source"].partition("/")[0] if mount["fstype"] == "zfs" else mount["source"])


def _server(mount: Json) -> str:
    """Return the host of a network file system, or an empty text if the mount names none."""
    if option := re.search(r"(?:^|,)addr=([^,]+)", mount["options"]):
        return option[1]
    if mount["fstype"] == "fuse.rclone":  # its source begins with a name from rclone's settings
        return ""
    named = re.match(r"(?:\w*:?//|[^/@]*@|(?=[^/]+:))(\[[^]]+]|[^/:,]+)", mount["source"])
    return named[1].strip("[]") if named else ""


def _disks(mount: Json) -> set[str]:
    """Return the devices below a mount's partitions, logical volumes, RAID and encryption."""
    if not mount["source"].startswith("/dev/"):
        return set()
    listed = _output("lsblk", "--inverse", "--paths", "-nro", "TYPE,NAME", mount["source"])
    rows = (line.split() for line in listed.splitlines())
    return {name for kind, name in rows if kind in ("disk", "loop")}
