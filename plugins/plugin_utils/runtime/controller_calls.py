# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the function that a task of `_controller` calls, and give it the task's surroundings."""

from importlib import import_module
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.playbook.task import Task
from ansible.template import Templar
from ansible.utils.display import Display

from ...module_utils.engine.signatures import Function
from .controller_action import ControllerAction

ACTION = "monsterstack.swarm._controller"


class Controller(ControllerAction):
    """The first parameter of the functions in `calls`."""

    variables: dict[str, Any]

    @property
    def check_mode(self) -> bool:
        return bool(self._task.check_mode)

    @property
    def display(self) -> Display:
        return self._display

    @property
    def loader(self) -> DataLoader:
        return self._loader

    @property
    def task(self) -> Task:
        return self._task

    @property
    def templar(self) -> Templar:
        return self._templar


def find(call: str) -> Function:
    """Return the function `FILE.NAME`. A run imports only the files that it calls."""
    file, _dot, name = call.partition(".")
    functions: tuple[Function, ...] = import_module(f"..calls.{file}", __package__).CALLS
    return {function.__name__: function for function in functions}[name]


def call_of(task: Task) -> str:
    """Return the `call` of a task of `_controller`, and an empty text for any other task."""
    return str(task.args["call"]) if task.action == ACTION else ""


def preload(task: Task) -> None:
    """Import a task's function in Ansible's main process, so that all later forks have it."""
    if call := call_of(task):
        find(call)
