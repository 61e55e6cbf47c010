# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the stack file that would be deployed, also in check mode."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...module_utils.dialect.supplied import Supplied
from ...module_utils.engine import private_files
from ...module_utils.engine.signatures import EMPTY, CallError
from ...module_utils.lint import runner as lint
from ...module_utils.model.codec import decode
from ...module_utils.model.registries import image_in
from ...module_utils.release import jobs, rendering, restarts
from ...module_utils.stackfile.conversion import TEMPLATE
from ...module_utils.stackfile.definition import FILE
from ..output import printing
from ..runtime import ignored_folders
from ..runtime.controller_calls import Controller
from ..scaffold import project
from ..stackfile import encrypted_values, env_files, plain_stacks


def write(
    controller: Controller,
    *,
    path: str,
    folder: Path,
    inputs: Mapping[str, Any],
    text: str | None = None,
    draft: Mapping[str, Any] = EMPTY,
    pins: Mapping[str, Any] = EMPTY,
    registry: str = "",
    supplied: Mapping[str, Any] = EMPTY,
    show_secrets: bool = False,
) -> Mapping[str, object]:
    """Write the `text` that a release has planned. Only the file's owner can read it.

    Without a cluster, `pins` and `registry` complete a `draft` instead. `supplied` has the values
    from outside of a plain stack file. These and a vault's are masked, unless `show_secrets`.
    """
    file, variables = Path(path).expanduser().resolve(), controller.variables
    try:
        is_read = file in [(folder / name).resolve() for name in inputs.get("files", ())]
        if is_read or (file.exists() and not file.is_file()):
            cause = f"render: {file} is one of the stack's own files, or no regular file."
            raise CallError(f"{cause} Name another file.")
        text = str(text or _offline(variables, inputs, folder, draft, pins, registry))
        if not text.startswith(rendering.HEAD):  # a template's text has no header
            text = f"{rendering.HEAD}.\n{text}"
        if not show_secrets:
            vault = encrypted_values.find(controller.loader, variables, [folder / FILE])
            source = "" if plain_stacks.is_plain(folder) else (folder / TEMPLATE).read_text()
            text = rendering.masked_text(text, decode(Supplied, supplied), vault, source)
        ignored_folders.ensure_parent(file)
        if show_secrets:
            _keep_from_git(file)
        private_files.write(file, text)
    except OSError as problem:
        raise CallError(f"render: {file} cannot be written: {problem.strerror}.") from None
    except ValueError as problem:
        raise CallError(f"render: {problem}") from None
    return printing.say(controller.display, f"The stack file is in {file}.")


def _keep_from_git(path: Path) -> None:
    """Let git ignore a file and its draft. Raises ValueError if git tracks it, and OSError."""
    if ignored_folders.is_tracked(path):
        raise ValueError(f"git tracks {path}, which would get secrets. Name a file in artifacts/.")
    files = (path, private_files.part_of(path))
    visible = [file for file in files if not env_files.is_kept_from_git(file, Path.cwd())]
    if visible:
        patterns = [project.pattern_of(file.name) for file in visible]
        project.ignore(path.with_name(".gitignore"), patterns, dry=False)


def _offline(
    variables: Mapping[str, Any],
    inputs: Mapping[str, Any],
    folder: Path,
    draft: Mapping[str, Any],
    pins: Mapping[str, Any],
    registry: str,
) -> str:
    """Render the stack file without a cluster. Raises ValueError for an undeployable draft."""
    stack = inputs["name"]
    swarm = lint.of_inventory(variables, pins)
    whole = lint.planned_document(stack, draft, swarm, inputs["volumes"], inputs["before"])
    built = {
        build["repository"]: f"{image_in(registry, build['repository'])}:{inputs['tag']}"
        for build in inputs["build"].values()
    }
    return rendering.offline_text(
        stack,
        jobs.split(restarts.translated(whole, inputs["before"]), inputs["before"])[0],
        built,
        [*inputs["secrets"], *inputs["derived_secrets"]],
        plain_stacks.is_plain(folder),
    )


CALLS = (write,)
