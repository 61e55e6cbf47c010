# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copying volumes with the host's rsync.

Between nodes rsync runs in two containers on an overlay network, the only path that is sure to be
open and encrypted. Their image is empty: the host's /usr is mounted into it.
"""

from __future__ import annotations

import io
import os
import tarfile
import tempfile
from collections.abc import Mapping, Sequence

from ..engine import commands

# The network, the image and the containers all have this name.
NAME = "monsterstack-move"
CONFIG = "/run/monsterstack-move.conf"
DAEMON = """\
uid = 0
gid = 0
use chroot = no
numeric ids = yes
munge symlinks = no
reverse lookup = no
log file = /dev/stdout
[data]
path = /data
read only = yes
"""
# Attributes of a file system itself, and labels that Docker sets for each container, stay out.
OPTIONS = (
    "--archive",
    "--hard-links",
    "--acls",
    "--xattrs",
    "--sparse",
    "--numeric-ids",
    "--delete",
    "--modify-window=-1",
    "--timeout=600",
    "--filter=-x system.*",
    "--filter=-x security.selinux",
)
COMPARE = ("--dry-run", "--checksum", "--itemize-changes", "--omit-dir-times", "--omit-link-times")
PARTIAL, VANISHED = 23, 24


class TransferError(Exception):
    """A transfer failed; the message is meant for the user."""


def docker(*words: str) -> str:
    """Run Docker's client and return its output. Raises TransferError."""
    code, output, error = commands.run(["docker", *words])
    if code:
        raise TransferError(f"docker {words[0]} failed: {' '.join(error.split())}")
    return output.strip()


def make_image() -> None:
    """Import an image that has only the links into /usr."""
    with tempfile.NamedTemporaryFile(suffix=".tar") as file:
        with tarfile.open(file.name, "w") as archive:
            for name in ("bin", "lib", "lib64", "sbin"):
                link = tarfile.TarInfo(name)
                link.type, link.linkname = tarfile.SYMTYPE, f"usr/{name}"
                archive.addfile(link, io.BytesIO())
        docker("import", file.name, NAME)


def in_container(folders: Mapping[str, str], read_only: bool, *more: str) -> list[str]:
    """Return the `docker` arguments for a container with {container path: host path} mounted."""
    mode = ",readonly" if read_only else ""
    return [
        *("run", f"--name={NAME}", f"--network={NAME}", "--pull=never"),
        *("--cap-add=SYS_ADMIN", "--security-opt=label=disable"),  # for all extended attributes
        "--mount=type=bind,src=/usr,dst=/usr,readonly",
        *(f'--mount=type=bind,"src={path}",dst={inside}{mode}' for inside, path in folders.items()),
        *more,
        NAME,
    ]


def serve(folders: Mapping[str, str]) -> str:
    """Offer folders by name, read-only; returns the address. Raises TransferError."""
    clean()
    make_image()
    with open(CONFIG, "w", encoding="utf-8") as file:
        file.write(DAEMON)
    inside = {"/rsyncd.conf": CONFIG, **{f"/data/{name}": path for name, path in folders.items()}}
    program = ("/usr/bin/rsync", "--daemon", "--no-detach", "--config=/rsyncd.conf")
    docker(*in_container(inside, True, "--detach"), *program)
    return docker(
        "inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", NAME
    )


def clean() -> None:
    """Remove the container and the image, also those of an interrupted run."""
    commands.run(["docker", "rm", "--force", NAME])
    commands.run(["docker", "rmi", NAME])
    if os.path.exists(CONFIG):
        os.remove(CONFIG)


def rsync(source: str, folder: str, more: Sequence[str] = ()) -> tuple[int, str, str]:
    """Run rsync from a path or an rsync:// address into a folder."""
    words = ["/usr/bin/rsync", *OPTIONS, *more, f"{source}/"]
    if not source.startswith("rsync://"):
        return commands.run([*words, f"{folder}/"])
    commands.run(["docker", "rm", "--force", NAME])
    return commands.run(["docker", *in_container({"/data": folder}, False), *words, "/data/"])


def copy(source: str, folder: str, more: Sequence[str] = (), live: bool = False) -> None:
    """Copy a folder once; with `live`, files may change meanwhile. Raises TransferError."""
    for _attempt in range(3):
        code, _output, error = rsync(source, folder, more)
        if code == 0 or (live and code == VANISHED):
            return
        if code != PARTIAL and not source.startswith("rsync://"):
            break
    raise TransferError(f"rsync failed: {' '.join(error.splitlines()[:3])}")


def differences(source: str, folder: str) -> list[str]:
    """What differs in content, owner, mode, time or attributes. Raises TransferError."""
    code, output, error = rsync(source, folder, COMPARE)
    if code:
        raise TransferError(f"the comparison failed: {' '.join(error.splitlines()[:3])}")
    return output.splitlines()


def complete(source: str, folder: str) -> None:
    """Copy the rest from a source that nobody writes to, and verify all. Raises TransferError."""
    copy(source, folder)
    if differences(source, folder):
        # A file can change and keep its size and time.
        copy(source, folder, ["--checksum"])
        if found := differences(source, folder):
            raise TransferError(f"the copy differs from its source: {', '.join(found[:3])}")
