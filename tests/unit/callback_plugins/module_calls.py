"""With NOTE_MODULES set, note the real modules that a run executes among the stand-ins' calls."""

import json
import os
from pathlib import Path

from ansible.plugins.action import ActionBase
from ansible.plugins.callback import CallbackBase

execute = ActionBase._execute_module


def note_and_execute(self, module_name=None, module_args=None, *more, **options):
    args = self._task.args if module_args is None else module_args
    call = {"module": module_name or self._task.action, "args": args, "seen": {}, "row": None}
    with Path(os.environ["STAND_INS"], "calls").open("a") as file:
        print(json.dumps(call, default=str), file=file)
    return execute(self, module_name, module_args, *more, **options)


class CallbackModule(CallbackBase):
    """No event tells of the modules that an action executes, so this replaces the method."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "module_calls"

    def v2_playbook_on_start(self, _playbook):
        if os.environ.get("NOTE_MODULES"):
            ActionBase._execute_module = note_and_execute
