"""A record's revision still fits the vault file from which it was released."""

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import decode, encode
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import revisions
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.released_work import Work
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Notes
from tests.specimens.files import loaded


def test_the_released_vault_file_passes_and_the_earlier_one_does_not():
    team = loaded(9, "team.json")
    released = decode(revisions.Revision, team["record"]["revision"])
    reasons = [
        revisions.lack(vault["shop_env_files"], Notes.of(vault["shop_env_notes"]), released)
        for vault in team["vaults"]
    ]
    assert reasons == ["it is older than the running revision 2", ""]


def test_a_records_work_keeps_all_its_fields():
    work = loaded(9, "team.json")["record"]["code_work"]
    assert work.items() <= encode(decode(Work, work)).items()
