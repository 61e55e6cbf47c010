# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_stack_render: see the module of that name for its documentation."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..module_utils.dialect.supplied import Supplied
from ..module_utils.engine import private_files
from ..module_utils.lint import runner as lint
from ..module_utils.model.codec import decode
from ..module_utils.model.registries import image_in
from ..module_utils.release import jobs, rendering, restarts
from ..module_utils.stackfile.conversion import TEMPLATE
from ..module_utils.stackfile.definition import FILE
from ..plugin_utils.output import printing
from ..plugin_utils.runtime import ignored_folders
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.scaffold import project
from ..plugin_utils.stackfile import encrypted_values, env_files, plain_stacks

SPEC: dict[str, Any] = {
    "path": {"type": "str", "required": True},
    "folder": {"type": "path", "required": True},
    "text": {"type": "str"},
    "draft": {"type": "dict"},
    "inputs": {"type": "dict", "default": {}},
    "pins": {"type": "dict", "default": {}},
    "registry": {"type": "str", "default": ""},
    "supplied": {"type": "dict", "default": {}},
    "show_secrets": {"type": "bool", "default": False},
}


class ActionModule(ControllerAction):
    """Works on the controller alone."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        path = Path(args["path"]).expanduser().resolve()
        folder = Path(args["folder"])
        try:
            is_read = path in [
                (folder / name).resolve() for name in args["inputs"].get("files", ())
            ]
            if is_read or (path.exists() and not path.is_file()):
                text = f"render: {path} is one of the stack's own files, or no regular file."
                return printing.refuse(self, f"{text} Name another file.")
            text = str(args["text"] or _offline(args, task_vars))
            if not text.startswith(rendering.HEAD):  # a template's text has no header
                text = f"{rendering.HEAD}.\n{text}"
            if not args["show_secrets"]:
                vault = encrypted_values.find(self._loader, task_vars, [folder / FILE])
                source = "" if plain_stacks.is_plain(folder) else (folder / TEMPLATE).read_text()
                text = rendering.masked_text(
                    text, decode(Supplied, args["supplied"]), vault, source
                )
            ignored_folders.ensure_parent(path)
            if args["show_secrets"]:
                _keep_from_git(path)
            private_files.write(path, text)
        except OSError as problem:
            return printing.refuse(self, f"render: {path} cannot be written: {problem.strerror}.")
        except ValueError as problem:
            return printing.refuse(self, f"render: {problem}")
        return printing.say(self._display, f"The stack file is in {path}.")


def _keep_from_git(path: Path) -> None:
    """Let git ignore a file and its draft. Raises ValueError if git tracks it, and OSError."""
    if ignored_folders.is_tracked(path):
        raise ValueError(f"git tracks {path}, which would get secrets. Name a file in artifacts/.")
    files = (path, private_files.part_of(path))
    visible = [file for file in files if not env_files.is_kept_from_git(file, Path.cwd())]
    if visible:
        patterns = [project.pattern_of(file.name) for file in visible]
        project.ignore(path.with_name(".gitignore"), patterns, dry=False)


def _offline(args: Mapping[str, Any], task_vars: Mapping[str, Any]) -> str:
    """Render the stack file without a cluster. Raises ValueError for an undeployable draft."""
    inputs = args["inputs"]
    stack = inputs["name"]
    swarm = lint.of_inventory(task_vars, args["pins"])
    whole = lint.planned_document(stack, args["draft"], swarm, inputs["volumes"], inputs["before"])
    built = {
        build["repository"]: f"{image_in(args['registry'], build['repository'])}:{inputs['tag']}"
        for build in inputs["build"].values()
    }
    return rendering.offline_text(
        stack,
        jobs.split(restarts.translated(whole, inputs["before"]), inputs["before"])[0],
        built,
        [*inputs["secrets"], *inputs["derived_secrets"]],
        plain_stacks.is_plain(args["folder"]),
    )
