"""Read a stack's files with the plugins' own functions, without starting a playbook."""

from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.lookup import _stack_file
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import error
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import stack_inputs


class StackFile(_stack_file.LookupModule):
    """The lookup with its default options, which only Ansible's plugin loader would define."""

    def set_options(self, **_options: Any) -> None:
        pass

    def get_option(self, _name: str) -> bool:
        return False


class HostVars(dict[str, dict[str, Any]]):
    """Ansible's `hostvars`, for values without templates."""

    raw_get = dict.__getitem__


def definition_file(folder: Path, **inventory: Any) -> str:
    """Return the definition that the lookup chooses. Raises AnsibleOptionsError."""
    variables = {"inventory_hostname": "m1", "playbook_dir": f"{folder.parents[1]}/playbooks"}
    (file,) = StackFile(DataLoader(), Templar()).run([folder.name], {**variables, **inventory})
    return str(file)


def inputs_of(
    folder: Path, asked: dict[str, Any] | None = None, **inventory: Any
) -> dict[str, Any]:
    """Return a stack's inputs on a new cluster of one manager and one worker."""
    groups = {"all": ["m1", "w1"], "managers": ["m1"], "workers": ["w1"]}
    variables = {"groups": groups, "hostvars": HostVars(m1={}, w1={}), **inventory}
    stack = {"name": folder.name, "folder": str(folder), "file": definition_file(folder)}
    loader = DataLoader()
    templar = Templar(loader, variables)
    return stack_inputs.take(loader, templar, variables, [stack], asked or {}, {})[folder.name]


def errors_of(folder: Path, asked: dict[str, Any] | None = None, **inventory: Any) -> list[str]:
    """Return the errors of a stack's files and variables, in preflight's words."""
    return [str(error(**one)) for one in inputs_of(folder, asked, **inventory)["errors"]]
