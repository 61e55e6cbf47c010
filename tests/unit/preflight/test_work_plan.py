"""The plan of the roles' work, which a run makes again after it has waited for the lock."""

import pytest

from tests.unit.stand_ins import OURS, Stage


@pytest.mark.extended
def test_the_hosts_that_stand_for_stacks_get_no_work(tmp_path):
    alias = f"{{{{ lookup('{OURS}._stack_host', 'shop', through='m1', group='several_stacks') }}}}"
    tasks = [
        {"ansible.builtin.add_host": "{{ alias }}", "vars": {"alias": alias}},
        {"plan_work": {"roles": ["volume_backup"]}, "register": "plan"},
        {f"{OURS}.say": {"lines": "{{ ansible_play_hosts }}: {{ plan.work.volume_backup }}"}},
    ]
    done = Stage(tmp_path, {}).play(
        [{"hosts": "managers", "gather_facts": False, "tasks": tasks}],
        volume_backup_host_info={"files": {}},
        volume_backup_repository="/srv/backups",
        volume_backup_password="x",
    )
    assert "['m1', 'stack shop']: ['m1']" in done.output, done.output
