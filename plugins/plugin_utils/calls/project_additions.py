# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add an application or a staging instance to the project. Both fail if its release would."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils.engine.signatures import CallError
from ...module_utils.model.run import path_of
from ...module_utils.stackfile.definition import inventory_variable
from ..env.instance_files import Production
from ..preflight.context import Context
from ..release.stack_reader import derivation_key, of_inventory, read_stack, stored_files
from ..runtime.controller_calls import Controller
from ..runtime.vocabulary import role_variables
from ..scaffold import addition, cluster_access, project
from ..scaffold.addition import Home
from ..scaffold.compose_project import Options
from ..stackfile import plain_stacks
from ..stackfile.selection import listed_stacks
from ..staging_env import plan as staging
from . import project_files


def add(
    controller: Controller,
    *,
    path: Path,
    stack: str | None = None,
    domain: str = "",
    service: str = "",
    port: int | None = None,
    expose: Sequence[str] | None = None,
    compose_file: Sequence[str] | None = None,
    public: bool = False,
) -> Mapping[str, object]:
    """Add the Compose application in `path`. The other arguments are those of `init`.

    A folder inside the project becomes a further stack. Any other becomes a project with this
    cluster's servers, settings and credentials. If it is one already, only those are renewed.
    """
    options = Options(
        domain=domain,
        service=service,
        port=port or 0,
        compose_file=compose_file or (),
        expose=expose or (),
        public=public,
    )
    ask = partial(project_files.ask, controller.display)
    with _planning(controller) as context:
        home, source = _home(context), path.resolve()
        if not source.is_dir():
            raise ValueError(f"dir: {source} is not a directory. Name that of the Compose file.")
        name = project.stack_name(source, stack)
        if home.holds(source):
            folder, plan = home.root, addition.in_project(home, source, name, options, ask)
        else:
            shared = cluster_access.shared_names(role_variables()[0])
            nodes = {node: context.values.of_host(node) for node in context.run.nodes}
            access = cluster_access.describe(
                context.values["groups"],
                {node: {n: own[n] for n in shared if n in own} for node, own in nodes.items()},
                Path(context.run.folders.credentials),
            )
            folder, plan = source, addition.as_project(home, source, name, options, access, ask)
    return project_files.write(controller, folder, plan, must_pass=True)


def add_staging(
    controller: Controller, *, name: str = "", domain: str = "", public: bool = False
) -> Mapping[str, object]:
    """Add an instance of the run's stack, with new passwords and none of the stack's secrets.

    An instance that exists keeps its values, and gets only the env files that it lacks.
    """
    with _planning(controller) as context:
        home = _home(context)
        origin, templar = context.run.stack, context.values.templar
        listed = {entry.name: entry for entry in listed_stacks(context.values.raw, templar)}
        stack = context.locate(origin)
        is_own = Path(stack["folder"]).resolve() == (home.root / "stacks" / origin).resolve()
        if origin not in listed or not is_own or not plain_stacks.is_plain(stack["folder"]):
            raise ValueError(
                f"stack: {origin} is no listed stack with plain files in stacks/{origin}. "
                "Name the one for production: -e stack=NAME"
            )
        plain = read_stack(controller.loader, templar, stack)
        if plain.read.findings:
            raise ValueError("\n".join(map(str, plain.read.findings)))
        env = of_inventory(templar, origin, ("env",))[0].get("env", {})
        given = plain_stacks.given_values(env, inventory_variable(origin, "env"))[0]
        production = Production(origin, plain, given, stored_files(templar, stack))
        name = name or f"{origin}-staging"
        key = derivation_key(templar, production.stored)
        plan = staging.plan(home, production, name, domain, listed.get(name), key, public)
    return project_files.write(controller, home.root, plan, must_pass=True)


@contextmanager
def _planning(controller: Controller) -> Iterator[Context]:
    """Yield the run's context, and fail the task for a mistake in the project's variables too."""
    with project_files.explained_failures():
        context = Context.of(controller)
        try:
            yield context
        except AnsibleError as problem:
            raise CallError(problem.message) from None


def _home(context: Context) -> Home:
    """Describe the project of this run. Raises AnsibleError and ValueError."""
    values = context.values
    stacks = Path(path_of(context.run.here, values.get("stacks_dir", ""))).resolve()
    if stacks.name != "stacks" or not (stacks.parent / "ansible.cfg").is_file():
        raise ValueError(
            "stacks_dir: this needs a project as init writes it, with ansible.cfg beside the "
            "folder stacks/. Set `stacks_dir: stacks` in the inventory."
        )
    is_trusted = bool(context.edge_env.get("ACME_EMAIL") or values.get("edge_certificates"))
    inventory = Path(values["inventory_dir"]).resolve()
    return Home(stacks.parent, inventory, context.hosts_by_stack(), is_trusted)


CALLS = (add, add_staging)
