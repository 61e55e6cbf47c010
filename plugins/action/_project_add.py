# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_add: see the module of that name for its documentation."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.model.run import path_of
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.runtime.vocabulary import role_variables
from ..plugin_utils.scaffold import addition, cluster_access, project
from ..plugin_utils.scaffold.addition import Home
from ..plugin_utils.scaffold.compose_project import Options, Plan
from . import _project_files

SPEC: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    **{name: {"type": "str"} for name in ("stack", "domain", "service")},
    **{name: {"type": "list", "elements": "str"} for name in ("compose_file", "expose")},
    "port": {"type": "int"},
    "public": {"type": "bool", "default": False},
}


class ActionModule(_project_files.ActionModule):
    """Write a further application's files on the controller."""

    spec = SPEC

    def _planned(
        self, args: Mapping[str, Any], task_vars: Mapping[str, Any]
    ) -> tuple[Path, Plan, bool]:
        context = Context(self._loader, self._templar, task_vars)
        try:
            return (*self._added(context, _home(context), args), True)
        except AnsibleError as problem:
            raise ValueError(problem.message) from None

    def _added(self, context: Context, home: Home, args: Mapping[str, Any]) -> tuple[Path, Plan]:
        source = Path(args["path"]).resolve()
        if not source.is_dir():
            raise ValueError(f"dir: {source} is not a directory. Name that of the Compose file.")
        names = ("domain", "service", "port", "compose_file", "expose", "public")
        options = Options(**{name: args[name] for name in names if args[name]})
        stack = project.stack_name(source, args["stack"])
        if home.holds(source):
            return home.root, addition.in_project(home, source, stack, options, self._ask)
        shared = cluster_access.shared_names(role_variables()[0])
        nodes = {name: context.values.of_host(name) for name in context.run.nodes}
        access = cluster_access.describe(
            context.values["groups"],
            {node: {n: values[n] for n in shared if n in values} for node, values in nodes.items()},
            Path(context.run.folders.credentials),
        )
        return source, addition.as_project(home, source, stack, options, access, self._ask)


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
