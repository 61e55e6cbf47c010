# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copy files from a running or ended container into a volume, on their node.

The functions raise BackupError, EngineError and OSError, and never change the container's files.
"""

from __future__ import annotations

import contextlib
import io
import json
import os
import posixpath
import re
import shutil
import signal
import subprocess
import tarfile
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, cast

from ..backup.node_program import BackupError
from ..engine.client import Engine, EngineError, epoch
from ..model.api import Api
from ..stackfile.mounts import is_within
from . import folders, import_source
from .data_folders import JOURNALS, SIDE_FILES, command, is_plain

# This file lies beside the volume's data, so that it is removed with the volume.
MARK = "kept.json"
SECONDS = 24 * 3600
_CODE = re.compile(r".*\.(?:py|[cm]?js|rb|php|pl|jar|class|exs?|beam|dll|so)")
_PROGRAMS = (b"#!", b"\x7fELF")


@dataclass(frozen=True)
class Copy:
    """The volume gets the container's `folder`, or else the paths in `entries` under their names.

    A volume without a `stack` only sets data aside. With `pauses`, a running container is frozen
    for the copy, because it has a database.
    """

    node: str
    task: str
    container: str
    volume: str
    stack: str
    folder: str
    entries: list[str] = field(default_factory=list)
    size: int = 0
    pauses: bool = False


@dataclass(frozen=True)
class Filling:
    """A volume's first `names`, and the `task` and `time` of the last copy into it.

    `is_final`: that task had ended. `is_untouched`: the volume has nothing but that copy.
    """

    names: list[str] = field(default_factory=list)
    task: str = ""
    time: float = 0.0
    is_final: bool = False
    is_untouched: bool = False

    def is_copy_of(self, task: str) -> bool:
        return self.is_untouched and self.task == task


def filling_of(volume: Api) -> Filling | None:
    """Describe a plain volume, or return None if it has no files."""
    data = Path(volume["Mountpoint"])
    if not data.is_dir() or folders.is_empty(str(data)):
        return None
    with os.scandir(data) as entries:
        names = [entry.name for entry, _count in zip(entries, range(1000))]
    if not (data.parent / MARK).is_file():
        return Filling(names)
    mark = json.loads((data.parent / MARK).read_text("utf-8"))
    try:
        is_untouched = mark["fingerprint"] == import_source.contents(data).fingerprint
    except FileNotFoundError:  # a task has just deleted a file
        is_untouched = False
    return Filling(names, mark["task"], mark["time"], mark["is_final"], is_untouched)


class _Archive(io.RawIOBase):
    """The engine's tar stream of a path in a container."""

    def __init__(self, engine: Engine, container: str, path: str) -> None:
        self._pieces = engine.stream(f"/containers/{container}/archive", {"path": path}, SECONDS)
        self._rest = next(self._pieces, b"")

    def read(self, size: int = -1) -> bytes:
        data = self._rest or next(self._pieces, b"")
        piece, self._rest = (data, b"") if size < 0 else (data[:size], data[size:])
        return piece


def _archive(engine: Engine, container: str, path: str) -> _Archive | None:
    try:
        return _Archive(engine, container, path)
    except EngineError as error:
        if error.status == 404 and "No such container" not in str(error):
            return None
        raise


def has_code(engine: Engine, container: Api, folder: str) -> bool:
    """Whether a folder has programs of the image, which a volume would hide from later builds."""
    if folder == "/":
        return True
    if not (archive := _archive(engine, container["Id"], folder)):
        return False
    created, inner = epoch(container["Created"]), _mounts_in(container, folder, itself=True)
    with tarfile.open(fileobj=archive, mode="r|") as tar:
        while member := tar.next():
            tar.members.clear()  # type: ignore[attr-defined]  # it would keep every header
            if member.mtime >= int(created) or any(is_within(member.name, one) for one in inner):
                continue
            file = tar.extractfile(member) if member.isfile() else None
            if file and (_CODE.fullmatch(member.name) or file.read(4).startswith(_PROGRAMS)):
                return True
    return False


def _mounts_in(container: Api, path: str, itself: bool = False) -> list[str]:
    """Return the mount points below a path, as its archive names them."""
    points = (mount["Destination"] for mount in container.get("Mounts") or ())
    return [
        posixpath.relpath(point, posixpath.dirname(path))
        for point in points
        if is_within(point, path) and (itself or point != path)
    ]


def fetch(engine: Engine, container: Api, path: str, into: Path) -> bool:
    """Unpack a path under its last name, without mounts inside it. Return whether it exists."""
    if not (archive := _archive(engine, container["Id"], path)):
        return False
    left_out = [f"--exclude={name}" for name in _mounts_in(container, path)]
    words = [*import_source.TAR, "--anchored", "--no-wildcards", *left_out, "-xpf", "-"]
    with tempfile.TemporaryFile() as errors:
        # run_command would hold the whole archive in memory.
        tar = subprocess.Popen(  # pylint: disable=ansible-bad-function
            words, cwd=into, stdin=subprocess.PIPE, stderr=errors
        )
        with contextlib.suppress(BrokenPipeError), tar:
            shutil.copyfileobj(archive, cast(IO[bytes], tar.stdin))
        if tar.wait():
            errors.seek(0)
            raise BackupError(f"{path} was not copied: {errors.read(500).decode(errors='replace')}")
    return True


@contextlib.contextmanager
def frozen(engine: Engine, container: str) -> Iterator[None]:
    """Pause a container. Neither a lost connection nor a signal may leave it paused."""
    signals = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
    handlers = [signal.signal(number, signal.SIG_IGN) for number in signals]
    try:
        if not engine.get(f"/containers/{container}/json")["State"]["Paused"]:
            engine.post(f"/containers/{container}/pause", None)
        try:
            yield
        finally:
            engine.post(f"/containers/{container}/unpause", None)
    finally:
        for number, handler in zip(signals, handlers):
            signal.signal(number, handler)


def _stage(engine: Engine, copy: Copy, container: Api, scratch: Path) -> Path:
    """Fetch the data into a scratch folder, and return the folder that has the volume's content."""
    for path in copy.entries or [copy.folder]:
        if not fetch(engine, container, path, scratch):
            raise BackupError(f"the task {copy.task[:12]} has no {path}.")
        for suffix in JOURNALS if copy.entries else ():
            fetch(engine, container, path + suffix, scratch)
    if not copy.entries:
        root = scratch / posixpath.basename(copy.folder)
        if root.is_symlink() or not root.is_dir():
            raise BackupError(f"{copy.folder} is no folder. Name the folder that has the data.")
        return root
    # The owner of the files must be able to create their journals.
    owner = (scratch / posixpath.basename(copy.entries[0])).lstat()
    os.chown(scratch, owner.st_uid, owner.st_gid)
    scratch.chmod(0o755)
    return scratch


def _set_aside(engine: Engine, volume: str, present: list[Path]) -> str:
    """Move files into a new volume, and return its name."""
    name = f"{volume}.before.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
    aside = Path(engine.post("/volumes/create", {"Name": name})["Mountpoint"])
    if any(aside.iterdir()):
        raise BackupError(f"{name} holds data already, so {volume} is unchanged.")
    for path in present:
        path.rename(aside if path.name == "_data" else aside / path.name)
    return name


def _place(engine: Engine, copy: Copy, root: Path, data: Path, filling: Filling | None) -> str:
    """Move the staged data into the volume. Return the volume that got what it replaced, or ""."""
    is_own = filling is not None and filling.is_copy_of(copy.task)
    if copy.entries and filling and not is_own:
        names = [posixpath.basename(path) for path in copy.entries]
        paths = [data / (name + end) for name in names for end in ("", *SIDE_FILES)]
        present = [path for path in paths if os.path.lexists(path)]
        aside = _set_aside(engine, copy.volume, present) if present else ""
        for path in list(root.iterdir()):
            path.rename(data / path.name)
        return aside
    aside = _set_aside(engine, copy.volume, [data]) if filling and not is_own else ""
    if is_own:
        data.rename(data.with_name("replaced"))
    root.rename(data)
    return aside


def fill(engine: Engine, copy: Copy) -> str | None:
    """Make a copy. Return the volume with replaced data or "", and None if it was made before."""
    labels = {"com.docker.stack.namespace": copy.stack} if copy.stack else {}
    volume = engine.find(f"/volumes/{copy.volume}") or engine.post(
        "/volumes/create", {"Name": copy.volume, "Labels": labels}
    )
    filling, data = filling_of(volume), Path(volume["Mountpoint"])
    if filling and filling.is_final and filling.is_copy_of(copy.task):
        return None
    if not is_plain(volume):
        raise BackupError(f"{copy.volume} is no plain local volume.")
    if users := engine.get("/containers/json", filters={"volume": [copy.volume]}):
        raise BackupError(f"{users[0]['Names'][0].lstrip('/')} uses {copy.volume}. Stop it first.")
    container = engine.get(f"/containers/{copy.container}/json")
    is_running, scratch = container["State"]["Running"], data.with_name("fetched")

    def clean_up() -> None:
        for folder in (scratch, data.with_name("replaced")):
            shutil.rmtree(folder, ignore_errors=True)

    clean_up()
    scratch.mkdir()
    try:
        freezes = is_running and copy.pauses
        with frozen(engine, copy.container) if freezes else contextlib.nullcontext():
            root = _stage(engine, copy, container, scratch)
        command("sync", "-f", str(root))
        aside = _place(engine, copy, root, data, filling)
    finally:
        clean_up()
    # A volume with other files too must never count as a mere copy, which may be replaced.
    is_whole = not (copy.entries and filling and not filling.is_copy_of(copy.task))
    has_files = not folders.is_empty(str(data))
    fingerprint = import_source.contents(data).fingerprint if is_whole and has_files else ""
    mark = {"task": copy.task, "time": time.time(), "is_final": not is_running}
    part = data.with_name(f"{MARK}.part")
    part.write_text(json.dumps({**mark, "fingerprint": fingerprint}), "utf-8")
    part.replace(data.with_name(MARK))
    command("sync", "-f", str(data))
    return aside
