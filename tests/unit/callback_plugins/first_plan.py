"""Keep a run's first ReleasePlan in the stand-ins' folder, because no verbosity prints it."""

import json
import os
from pathlib import Path

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "first_plan"

    def v2_runner_on_ok(self, result):
        file = Path(os.environ["STAND_INS"], "plan.json")
        is_plan = result.task.action.endswith(("._release_begin", "._release_plan"))
        if is_plan and "work" in result.result and not file.exists():
            file.write_text(json.dumps(result.result["work"]))
