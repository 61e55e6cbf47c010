"""A task that plans the work of `roles`, without the earlier steps of preflight."""

from ansible.plugins.action import ActionBase

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import work_plan
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.variables import Variables


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        return work_plan.make(self, self._task.args["roles"], Variables(self._templar, task_vars))
