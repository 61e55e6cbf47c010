"""`volume backup` covers the stack postgres, and its failure does not cost the volumes theirs."""

import pytest

from tests.unit.stand_ins import Stage

DONE = {"changed": True, "lines": ["all databases: backed up"]}
MEMBERS = {
    "no such stack": ({"is_due": False}, 0, ""),
    "a primary": (DONE, 0, ""),
    "no primary": ({"is_due": True}, 2, "no healthy member"),
    "an unreached node": ({"failed": True, "msg": "No route.", "is_unreached": True}, 0, ""),
    "no repository": ({"failed": True, "msg": "There are no backups."}, 2, "got no backup: There"),
}


@pytest.mark.extended
@pytest.mark.parametrize(("member", "code", "text"), MEMBERS.values(), ids=MEMBERS)
def test_a_backup_is_green_only_with_postgres_which_comes_first(tmp_path, member, code, text):
    stage = Stage(
        tmp_path,
        {
            "monsterstack.swarm._pgcluster": [({"command": "backup"}, member)],
            "monsterstack.swarm._volume_backup": [({}, {"report": ["shop_data: backed up"]})],
        },
    )
    done = stage.play("volume_backup.yml")
    assert (done.code, text in done.output) == (code, True), done.output
    assert done.order("_pgcluster", "_volume_backup") == ["_pgcluster", "_volume_backup"]
    assert "shop_data: backed up" in done.output
