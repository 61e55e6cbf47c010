# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""sealed_archive: see the module of that name for its documentation."""

import shutil
import tarfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.backup.archive import SPEC, ArchiveError, Keys, keep_pair, there, unseal
from ..module_utils.backup.archive_plan import ALL_STACKS, FORMAT_WITH_DUMPS
from ..module_utils.model.units import size_text
from ..plugin_utils.output import printing
from ..plugin_utils.runtime import ignored_folders


class ActionModule(ActionBase):
    """Works on the controller alone, where the archives and the keys are."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        needed = ["local_dir", "credentials_dir", "stack", "keys"]
        _validation, args = self.validate_argument_spec(
            argument_spec=SPEC,
            required_if=[
                ("state", "sealed", [*needed, "manifest"]),
                ("state", "opened", [*needed, "archives"]),
                ("state", "unpacked", [*needed, "archives"]),
                ("state", "read", [*needed, "archives"]),
            ],
        )
        try:
            if args["state"] == "sealed":
                return self._seal(args, task_vars or {})
            return self._unpack(args) if args["state"] == "unpacked" else self._open(args)
        except (ArchiveError, OSError, tarfile.TarError, ValueError) as error:
            return printing.refuse(self, f"{error}.")

    def _seal(self, args: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Encrypt the collected files into a pair of archives, and always remove the files."""
        if self._task.check_mode:
            return {"changed": False, "msg": "Nothing is copied in check mode."}
        collected = Path(args["local_dir"])
        volumes, states = _packed(task_vars, args["packed_variables"])
        try:
            if args["manifest"].get("only") == "volumes":
                if not volumes or len(volumes) < args["manifest"]["copies"]:
                    return {"changed": False, "msg": "Not all volumes were copied."}
                return self._keep(args, collected, volumes, "", {})
            if not states:
                return {"changed": False, "msg": "There is no copy of the swarm's state to keep."}
            ((host, state),) = states.items()
            return self._keep(args, collected, volumes, host, state)
        finally:
            if collected.exists():
                shutil.rmtree(collected)

    def _keep(
        self,
        args: Mapping[str, Any],
        collected: Path,
        volumes: list[dict[str, Any]],
        host: str,
        state: Mapping[str, Any],
    ) -> dict[str, Any]:
        stack = ALL_STACKS if args["manifest"].get("covers") else args["stack"]
        # Volume-only archives have their own name, so they never displace full ones in pruning.
        name = stack if state else f"{stack}.volumes"
        manifest = {
            **args["manifest"],
            "stack": stack,
            "state_file": state.get("file", ""),
            "volumes": volumes,
        }
        if any(volume.get("dump") for volume in volumes):
            manifest["format"] = FORMAT_WITH_DUMPS
        keys, credentials = Keys(args["keys"]), Path(args["credentials_dir"])
        ignored_folders.ensure(Path(args["folder"]))
        kept = keep_pair(
            Path(args["folder"], f"{name}-{manifest['at']}.cluster"),
            collected,
            # List the files, because an interrupted run may have left others in the folder.
            [one["file"] for one in (state, *volumes) if one],
            manifest,
            credentials,
            keys,
            args["keep"],
        )
        if kept.key_made and credentials.is_dir():
            ignored_folders.ensure(credentials)
        beside = (
            "and the credentials in the file beside it; both open"
            if kept.credentials
            else f"no credentials, because {credentials} holds none: the inventory gives them; it "
            "opens"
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
        printed = printing.say(self._display, lines)
        return {**printed, "changed": True, "path": str(kept.path)}

    def _open(self, args: Mapping[str, Any]) -> dict[str, Any]:
        """Verify the archives; unless only reading, restore the newest credentials too."""
        typed = [one.strip() for one in args["archives"] if one.strip()]
        paths = [Path.cwd() / Path(one).expanduser() for one in typed]
        _refuse_others(paths, Path(args["folder"]))
        keys, local = Keys(args["keys"]), Path(args["local_dir"])
        opened = [
            {
                "path": str(path),
                "folder": str(local / str(number)),
                "manifest": unseal(path, keys.open, None)["manifest"],
            }
            for number, path in enumerate(paths)
        ]
        if args["state"] == "read":
            return {"changed": False, "archives": opened}
        manifests = [one["manifest"] for one in opened]
        stacks = [stack for one in manifests for stack in one.get("covers") or [one["stack"]]]
        if args["stack"] not in stacks:
            text = (
                f"{','.join(typed)} is of the stack {', '.join(stacks)}: add -e stack={stacks[0]}"
            )
            return printing.refuse(self, text)
        names = {volume["name"]: None for one in opened for volume in one["manifest"]["volumes"]}
        return {
            **self._restore_credentials(opened, Path(args["credentials_dir"]), keys),
            "archives": opened,
            "volumes": [{"name": name} for name in names],
        }

    def _unpack(self, args: Mapping[str, Any]) -> dict[str, Any]:
        """Unpack each archive into a folder named after its index in the list."""
        local = Path(args["local_dir"])
        if self._task.check_mode:
            return {"changed": False}
        if local.exists():  # an interrupted run left it
            shutil.rmtree(local)
        ignored_folders.ensure(local)
        for number, path in enumerate(args["archives"]):
            only = args["members"] and [one.removeprefix(f"{number}/") for one in args["members"]]
            unseal(Path(path), Keys(args["keys"]).open, local / str(number), only)
        return {"changed": True}

    def _restore_credentials(
        self, opened: list[dict[str, Any]], folder: Path, keys: Keys
    ) -> dict[str, Any]:
        """Restore the credentials, but only into a folder that has at most the backup keys."""
        newest = sorted(opened, key=lambda one: str(one["manifest"]["at"]), reverse=True)
        beside = [Path(one["path"]).with_suffix(".credentials") for one in newest]
        path = next((one for one in beside if one.is_file()), beside[0])
        own = [one.name for one in there(folder) if one not in keys.files]
        if path.is_file() and not own:
            if not self._task.check_mode:
                ignored_folders.ensure(folder)
            unseal(path, keys.open, None if self._task.check_mode else folder)
            return {"changed": True}
        why = (
            f"{folder} holds {', '.join(own)} already"
            if path.is_file()
            else "there is no such file"
        )
        text = (
            "The existing files stay in use. If they are not the restored cluster's, the run "
            "fails before it changes a service: then move them away, and run this again."
            if own
            else f"Credentials that are not in the inventory will be missing. Put {path.name} "
            f"beside {newest[0]['path']}, and run this again."
        )
        return printing.say(self._display, f"{path} is not used: {why}. {text}")


def _packed(
    task_vars: Mapping[str, Any], names: list[str]
) -> tuple[list[dict[str, Any]], dict[str, dict[str, Any]]]:
    """Return what node_archive has copied: the volumes, and the swarm's state by its host."""
    volumes: list[dict[str, Any]] = []
    states: dict[str, dict[str, Any]] = {}
    groups = task_vars["groups"]
    for host in dict.fromkeys([*groups.get("managers", []), *groups.get("workers", [])]):
        for name in names:
            result = task_vars["hostvars"][host].get(name) or {}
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
    names = [one.name for one in there(folder) if one.suffix == ".cluster"]
    raise ArchiveError(f"{text} In {folder} there are: {', '.join(names) or 'none'}")
