# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make the encrypted files of a backup, and open them. No result has a secret key.

STACK-TIME.cluster has the swarm's state and the volumes, and STACK-TIME.credentials has the
credentials folder. `folder` has both, and `local_dir` has their unencrypted content meanwhile.
"""

import shutil
import tarfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from ...module_utils.backup.archive import ArchiveError, Kept, Keys, keep_pair, there, unseal
from ...module_utils.backup.archive_plan import ALL_STACKS, FORMAT_WITH_DUMPS
from ...module_utils.engine.calls import Changed
from ...module_utils.engine.signatures import CallError, Secret
from ...module_utils.model.units import size_text
from ..output import printing
from ..runtime import ignored_folders
from ..runtime.controller_calls import Controller


@dataclass(frozen=True)
class KeySources:
    """Whom archives are encrypted to, and what opens them. `key` opens only an earlier format."""

    identity_file: Path
    key_file: Path
    recipients: Sequence[str] = ()
    identity: Secret[str] = field(default="", repr=False)
    key: Secret[str] = field(default="", repr=False)

    def load(self) -> Keys:
        """Raises ArchiveError."""
        return Keys(asdict(self))


@dataclass(frozen=True)
class Opened:
    """A verified archive. `folder` gets its files when it is unpacked."""

    path: str
    folder: str
    manifest: Mapping[str, Any]


@dataclass(frozen=True)
class Verified:
    archives: list[Opened]


def seal(
    controller: Controller,
    *,
    stack: str,
    packed_variables: Sequence[str],
    manifest: Mapping[str, Any],
    folder: Path,
    local_dir: Path,
    credentials_dir: Path,
    keys: KeySources,
    keep: int,
) -> Mapping[str, object]:
    """Encrypt the collected files into a pair of archives, and always remove the files.

    The hosts have their results of `_node_archive` in `packed_variables`. The newest `keep`
    archives stay, or with 0 all.
    """
    if controller.check_mode:
        return {"msg": "Nothing is copied in check mode."}
    with _explained_failures():
        volumes, states = _packed(controller.variables, packed_variables)
        try:
            host, state = "", dict[str, Any]()
            if manifest.get("only") == "volumes":
                if not volumes or len(volumes) < manifest["copies"]:
                    return {"msg": "Not all volumes were copied."}
            elif states:
                ((host, state),) = states.items()
            else:
                return {"msg": "There is no copy of the swarm's state to keep."}
            manifest = _completed(manifest, stack, volumes, state)
            # Volume-only archives have their own name, so they never displace full ones in pruning.
            name = manifest["stack"] if state else f"{manifest['stack']}.volumes"
            loaded = keys.load()
            ignored_folders.ensure(folder)
            path = folder / f"{name}-{manifest['at']}.cluster"
            # List the files, because an interrupted run may have left others in the folder.
            files = [copy["file"] for copy in (state, *volumes) if copy]
            kept = keep_pair(path, local_dir, files, manifest, credentials_dir, loaded, keep)
            if kept.key_made and credentials_dir.is_dir():
                ignored_folders.ensure(credentials_dir)
            lines = _report(kept, loaded, credentials_dir, manifest, host, state)
            return {**printing.say(controller.display, lines), "changed": True, "path": kept.path}
        finally:
            if local_dir.exists():
                shutil.rmtree(local_dir)


def read(*, archives: Sequence[str], folder: Path, local_dir: Path, keys: KeySources) -> Verified:
    """Verify the archives that the user has named, and return their manifests."""
    with _explained_failures():
        paths = [Path.cwd() / Path(name).expanduser() for name in _typed(archives)]
        _refuse_others(paths, folder)
        opener = keys.load().open
        opened = [
            Opened(str(path), str(local_dir / str(number)), unseal(path, opener, None)["manifest"])
            for number, path in enumerate(paths)
        ]
    return Verified(opened)


def open_with_credentials(
    controller: Controller,
    *,
    archives: Sequence[str],
    stack: str,
    folder: Path,
    local_dir: Path,
    credentials_dir: Path,
    keys: KeySources,
) -> Mapping[str, object]:
    """Read the archives of a stack, and restore the newest credentials."""
    opened = read(archives=archives, folder=folder, local_dir=local_dir, keys=keys).archives
    manifests = [archive.manifest for archive in opened]
    stacks = [
        name for manifest in manifests for name in manifest.get("covers") or [manifest["stack"]]
    ]
    if stack not in stacks:
        typed = ",".join(_typed(archives))
        raise CallError(f"{typed} is of the stack {', '.join(stacks)}: add -e stack={stacks[0]}")
    names = {volume["name"]: None for manifest in manifests for volume in manifest["volumes"]}
    with _explained_failures():
        restored = _restore_credentials(controller, opened, credentials_dir, keys.load())
    return {**restored, "archives": opened, "volumes": [{"name": name} for name in names]}


def unpack(
    controller: Controller,
    *,
    archives: Sequence[str],
    local_dir: Path,
    keys: KeySources,
    members: Sequence[str] | None = None,
) -> Changed:
    """Unpack each archive, or only `members`, into a folder named after its index in the list."""
    if controller.check_mode:
        return Changed(False)
    with _explained_failures():
        if local_dir.exists():  # an interrupted run left it
            shutil.rmtree(local_dir)
        ignored_folders.ensure(local_dir)
        for number, path in enumerate(archives):
            only = members and [member.removeprefix(f"{number}/") for member in members]
            unseal(Path(path), keys.load().open, local_dir / str(number), only)
    return Changed(True)


@contextmanager
def _explained_failures() -> Iterator[None]:
    try:
        yield
    except (ArchiveError, OSError, tarfile.TarError, ValueError) as error:
        raise CallError(f"{error}.") from error


def _typed(archives: Sequence[str]) -> list[str]:
    return [name.strip() for name in archives if name.strip()]


def _completed(
    planned: Mapping[str, Any],
    stack: str,
    volumes: Sequence[Mapping[str, Any]],
    state: Mapping[str, Any],
) -> Mapping[str, Any]:
    """Return the planned manifest with what was copied."""
    manifest = {
        **planned,
        "stack": ALL_STACKS if planned.get("covers") else stack,
        "state_file": state.get("file", ""),
        "volumes": volumes,
    }
    if any(volume.get("dump") for volume in volumes):
        manifest["format"] = FORMAT_WITH_DUMPS
    return manifest


def _report(
    kept: Kept,
    keys: Keys,
    credentials: Path,
    manifest: Mapping[str, Any],
    host: str,
    state: Mapping[str, Any],
) -> list[str]:
    beside = (
        "and the credentials in the file beside it; both open"
        if kept.credentials
        else f"no credentials, because {credentials} holds none: the inventory gives them; it opens"
    )
    identity_file, key_file = keys.files
    lines = [
        f"{kept.path}, {size_text(kept.bytes)}, read back and verified",
        f"{beside} only with {keys.opened_with}: keep a copy of that elsewhere",
        f"the engine of {host} was stopped for {state['stopped_seconds']} s"
        if state
        else "it has only volumes, so no engine was stopped",
    ]
    if kept.key_made and key_file.is_file():
        lines.append(
            f"{identity_file} was made for it: backup_key opens only the archives of earlier "
            "versions"
        )
    lines += [f"not kept: {credentials}/{name} leads to no file" for name in kept.passed_over]
    if lacks := manifest.get("lacks"):
        lines.append(f"the archive lacks {', '.join(lacks)}, so no older one was removed")
    lines += [f"removed the older {name}" for name in kept.removed]
    return lines


def _restore_credentials(
    controller: Controller, opened: Sequence[Opened], folder: Path, keys: Keys
) -> Mapping[str, object]:
    """Restore the credentials, but only into a folder that has at most the backup keys."""
    newest = sorted(opened, key=lambda archive: str(archive.manifest["at"]), reverse=True)
    beside = [Path(archive.path).with_suffix(".credentials") for archive in newest]
    path = next((file for file in beside if file.is_file()), beside[0])
    own = [file.name for file in there(folder) if file not in keys.files]
    if path.is_file() and not own:
        if not controller.check_mode:
            ignored_folders.ensure(folder)
        unseal(path, keys.open, None if controller.check_mode else folder)
        return {"changed": True}
    why = f"{folder} holds {', '.join(own)} already" if path.is_file() else "there is no such file"
    text = (
        "The existing files stay in use. If they are not the restored cluster's, the run "
        "fails before it changes a service: then move them away, and run this again."
        if own
        else f"Credentials that are not in the inventory will be missing. Put {path.name} "
        f"beside {newest[0].path}, and run this again."
    )
    return printing.say(controller.display, f"{path} is not used: {why}. {text}")


def _packed(
    variables: Mapping[str, Any], names: Sequence[str]
) -> tuple[list[dict[str, Any]], dict[str, dict[str, Any]]]:
    """Return what node_archive has copied: the volumes, and the swarm's state by its host."""
    volumes: list[dict[str, Any]] = []
    states: dict[str, dict[str, Any]] = {}
    groups = variables["groups"]
    for host in dict.fromkeys([*groups.get("managers", []), *groups.get("workers", [])]):
        for name in names:
            result = variables["hostvars"][host].get(name) or {}
            volumes += result.get("volumes") or []
            if result.get("swarm"):
                states[host] = result["swarm"]
    return volumes, states


def _refuse_others(paths: list[Path], folder: Path) -> None:
    """Raise ArchiveError if `paths` is empty, or has a path that is not an archive."""
    missing = [path for path in paths if not path.is_file()]
    others = [path for path in paths if path.is_file() and path.suffix != ".cluster"]
    if paths and not missing + others:
        return
    text = "Name the archive: -e archive=….cluster."
    if paths:
        text = " ".join(
            [f"There is no archive {path}." for path in missing]
            + [f"{path} is not an archive: its name does not end in .cluster." for path in others]
        )
    names = [file.name for file in there(folder) if file.suffix == ".cluster"]
    raise ArchiveError(f"{text} In {folder} there are: {', '.join(names) or 'none'}")


CALLS = (seal, read, open_with_credentials, unpack)
