# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a project's missing files, and run the offline lint on them."""

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.utils.display import Display

from ...module_utils.engine import private_files
from ...module_utils.engine.signatures import CallError
from ...module_utils.model.findings import Finding, Level
from ...module_utils.stackfile.definition import FILE
from ..applications.web_service import Hidden
from ..output import printing
from ..output.advice import as_typed
from ..output.subcommands import Invocation
from ..runtime.controller_calls import Controller
from ..scaffold import compose_project, example, first_vault, project
from ..scaffold.application_report import offline_lint
from ..scaffold.compose_project import Options, Plan

READY = "Next, in {}, run: {}"
READ_FIRST = "Read the warnings above first: a site can start and still be wrong or unsafe."
NOT_READY = (
    "The project is written, but cannot be released yet. Correct the errors above, and in {} run: "
    "ansible-playbook monsterstack.swarm.lint -e offline=true -e stack={}"
)


def init(
    controller: Controller,
    *,
    path: Path,
    stack: str | None = None,
    collection_url: str | None = None,
    host: Sequence[str] | None = None,
    domain: str = "",
    email: str = "",
    service: str = "",
    port: int | None = None,
    expose: Sequence[str] | None = None,
    compose_file: Sequence[str] | None = None,
    pipeline: bool = False,
    public: bool = False,
) -> Mapping[str, object]:
    """Create a project around the folder's Compose file, or else from examples/project.

    Each `host` is [USER@]ADDRESS[:PORT], and each of `expose` is SERVICE:PORT=ANSWER.
    `collection_url` is a git URL, optionally with `,VERSION`. Without it, a pipeline gets an
    archive of the collection in vendor/.
    """
    options = Options(
        host or (), domain, email, service, port or 0, compose_file or (), expose or (), public
    )
    with explained_failures():
        folder = path.resolve()
        if folder.exists() and not folder.is_dir():
            raise ValueError(f"dir: {folder} is not a directory. Name another one.")
        plan = _plan(controller.display, folder, stack, options, collection_url, pipeline)
    # Without servers, the run only completes a project, whose variables may be elsewhere.
    return write(controller, folder, plan, must_pass=bool(host))


@contextmanager
def explained_failures() -> Iterator[None]:
    """Fail the task with the text of a ValueError or an OSError."""
    try:
        yield
    except ValueError as problem:
        raise CallError(str(problem)) from problem
    except OSError as problem:
        text = f"The project cannot be written: {problem}. Fix that and run this again."
        raise CallError(text) from problem


def write(
    controller: Controller, folder: Path, plan: Plan, must_pass: bool
) -> Mapping[str, object]:
    """Carry out a plan. With `must_pass`, the task fails if a release would."""
    dry, display = controller.check_mode, controller.display
    with explained_failures():
        files = first_vault.with_moved_secrets(folder, plan.linted, plan.files)
        ignored = project.ignore(folder / ".gitignore", plan.ignored, dry)
        for file, patterns in plan.docker_ignored.items():
            project.append(file, patterns, dry)
        kept = [name for name in files if os.path.lexists(folder / name)]
        created = [name for name in files if name not in kept]
        for name in () if dry else created:
            project.create(folder / name, files[name])
        is_new_stack = f"stacks/{plan.linted}/{FILE}" in created
        if is_new_stack and dry:
            plan.lines.append("Production would get its own copy of the values, in the vault.")
        elif is_new_stack:
            is_new = "ansible.cfg" in files
            variables = controller.variables
            inventory = folder / "inventory" if is_new else Path(variables["inventory_dir"])
            told = first_vault.for_new_stack(folder, inventory, plan.linted, is_new, plan.typed)
            plan.lines.extend(told)
        # Last, so that the inventory never lists a stack without its files.
        for name, new in () if dry else plan.replaced.items():
            private_files.rewrite(folder / name, new.content())
    lines = [f"{'would create' if dry else 'created'} {name}" for name in created]
    lines += [f"{'would change' if dry else 'changed'} {name}" for name in plan.replaced]
    lines += [f"kept {name}" for name in kept if name not in plan.replaced]
    added = {folder / ".gitignore": ignored, **plan.docker_ignored}
    lines += [
        f"{'would add' if dry else 'added'} to {os.path.relpath(file, folder)}: {' '.join(new)}"
        for file, new in added.items()
        if new
    ]
    printing.say(display, lines + plan.lines if plan.linted or not dry else lines)
    changed = bool(created or plan.replaced or any(added.values()))
    result = {"changed": changed, "created": created, "kept": kept}
    if dry or not plan.linted:
        said = {found.problem for found in plan.findings}
        _warn(display, [*plan.findings, *(f for f in plan.predicted if f.problem not in said)])
    elif obstacle := _report(display, folder, plan):
        if must_pass:
            return printing.refuse(controller, obstacle) | result
        display.warning(as_typed(obstacle))
    return result


def _report(display: Display, folder: Path, plan: Plan) -> str:
    """Print the lint and the next step. Return why `apply` would fail."""
    passed, output = offline_lint(folder, plan.linted)
    printing.say(display, output, quoted=True)
    # A lint that cannot read the stack stops before its own rules.
    _warn(display, [found for found in plan.findings if found.problem not in " ".join(output)])
    if not passed or any(found.level == Level.ERROR for found in plan.findings):
        return NOT_READY.format(folder, plan.linted)
    has_warnings = plan.findings or any("[WARNING]" in line for line in output)
    printing.say(display, [READ_FIRST] if has_warnings else [])
    printing.say(display, READY.format(folder, plan.command))
    return ""


def _warn(display: Display, findings: Sequence[Finding]) -> None:
    for found in findings:
        if found.level == Level.ERROR:
            printing.say(display, f"Error: {found}")
        else:
            # Ansible holds its own warnings back until the task ends, after the next step.
            printing.say(display, f"[WARNING]: {found}", quoted=True)


def _plan(
    display: Display,
    folder: Path,
    name: str | None,
    options: Options,
    url: str | None,
    pipeline: bool,
) -> Plan:
    existing, has_options = compose_project.existing_stack(folder), options != Options()
    stack = project.stack_name(folder, name or existing)
    has_pipeline = (folder / "ci/playbook").is_file()
    if replace(options, public=False) == Options() and example.is_wanted(folder, stack):
        plan = example.plan(folder, stack, options.public)
        return compose_project.with_pipeline(plan, folder, stack, url)
    if existing and not has_options:
        plan = compose_project.existing(folder, existing)
    elif has_pipeline and not has_options:
        # A project around a stack file for Swarm has the pipeline's lists in its root.
        return Plan(project.pipeline(folder, stack, url), compose_project.IGNORED)
    else:
        plan = compose_project.new(folder, stack, options, partial(ask, display))
    if pipeline or has_pipeline:
        return compose_project.with_pipeline(plan, folder, stack, url)
    if url:
        raise ValueError("collection_url: only a pipeline uses it. Add -e pipeline=true.")
    return plan


def ask(display: Display, question: str) -> str:
    """Return the answer, or "" if nothing is asked. Raises ValueError after Ctrl-C."""
    invocation = Invocation.current()
    if invocation and invocation.yes:
        return ""
    try:
        answer = display.prompt_until(question, private=isinstance(question, Hidden))
    except AnsiblePromptNoninteractive:
        return ""
    except AnsiblePromptInterrupt:
        raise ValueError("Cancelled. Nothing was written.") from None
    display.display("")  # Ansible does not echo the Enter key
    return str(answer.decode(errors="replace"))


CALLS = (init,)
