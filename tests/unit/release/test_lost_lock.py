"""A run that has lost its lock deploys nothing, whichever way its release would take."""

import json

import pytest

from tests.unit.function_stand_ins import DEPLOY, RECORD
from tests.unit.release.test_role import PLAN, released

# This lookup notes what the run's keeper notes after a renewal that finds no lock.
LOSE = """
from ansible.plugins.lookup import LookupBase
from ansible_collections.monsterstack.swarm.plugins.plugin_utils._compat import controller_pid
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.run_locks import RunLocks

class LookupModule(LookupBase):
    def run(self, terms, variables=None, **options):
        locks = RunLocks(controller_pid())
        locks.taken("shop_lock")
        locks.note_lost(set(terms))
        return terms
"""
NEW_IMAGE = {"action": "changed", "reasons": ["image"], "changes": []}
WAYS = {
    "another structure": (PLAN["plan"], "docker_stack"),
    "another image": ({"web": NEW_IMAGE}, DEPLOY),
}


@pytest.mark.parametrize(("plan", "deployment"), WAYS.values(), ids=WAYS)
@pytest.mark.parametrize("lost", ["shop_lock", "blog_lock"])
def test_a_release_stops_only_if_its_own_lock_is_lost(tmp_path, plan, deployment, lost):
    lookups = tmp_path / "stage/collections/ansible_collections/test/locks/plugins/lookup"
    lookups.mkdir(parents=True)
    (lookups / "lose.py").write_text(LOSE)
    hook = tmp_path / "hook.json"
    lose = {"msg": f"{{{{ lookup('test.locks.lose', '{lost}') }}}}"}
    hook.write_text(json.dumps([{"name": "Lose it", "ansible.builtin.debug": lose}]))
    done = released(tmp_path, plan={"plan": plan}, stack_hooks={"before": str(hook)})
    work = done.order("docker_stack", DEPLOY, RECORD)
    if lost == "shop_lock":
        assert (done.code, work) == (2, []), done.output
        assert "lost its lock" in done.output
    else:
        assert (done.code, work) == (0, [deployment, RECORD]), done.output
