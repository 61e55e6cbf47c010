"""Where a rollback leads."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history, rollback
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import migrated

FIRST = {"tag": "1.0", "level": "info", "replicas": 2, "secret": "a"}
V2, SETTING, SCALE, ROTATE = {"tag": "2.0"}, {"level": "debug"}, {"replicas": 5}, {"secret": "b"}


def recorded(*steps, earlier_version=False):
    """Return the records, newest first, of a first release and these changes or rollbacks."""
    records, states = [], {}
    state = FIRST
    for number, step in enumerate(({}, *steps), 1):
        restores = chosen(records, "previous")["number"] if step == "undo" else 0
        wanted = states[restores] if restores else {**state, **step}
        verdict = wanted.pop("verdict", "converged")
        image = f"web:{wanted['tag']}"
        web = {
            "image": image,
            "environment": {"LEVEL": wanted["level"]},
            "secrets": [{"source": "key"}],
            "deploy": {"replicas": wanted["replicas"]},
        }
        secrets = {"key": {"external": True, "name": f"shop_key_{wanted['secret']}"}}
        running = {"web": {"image": image, "replicas": wanted["replicas"], "spec_hash": ""}}
        given = {"tag": wanted["tag"], "verdict": verdict, "who": "", "when": "", "secrets": []}
        document = {"services": {"web": web}, "secrets": secrets}
        record = history.make_record(number, "shop", running, document, None, **given)
        records.insert(0, history.placed(record, records, restores))
        states[number] = wanted
        state = wanted if verdict == "converged" else state
    if earlier_version:
        new_keys = ("format", "undo")
        return migrated([{k: v for k, v in made.items() if k not in new_keys} for made in records])
    return records


def chosen(records, release, running=None):
    return rollback.target("shop", history.summary(records, running or {}, []), release)


UNDONE = {
    "a new tag": ([V2], 1),
    "a setting": ([V2, SETTING], 2),
    "a setting, then a scaling and a rotation": ([V2, SETTING, SCALE, ROTATE], 2),
    "a tag, then a rotation": ([V2, ROTATE], 1),
    "a failed release in between": ([V2, SETTING, {"tag": "3.0", "verdict": "failed"}], 2),
    "a second undo goes further back": ([V2, SETTING, "undo"], 1),
    "a release after an undo": ([V2, SETTING, "undo", {"tag": "3.0"}], 4),
}


@pytest.mark.parametrize("earlier_version", [False, True])
@pytest.mark.parametrize(("steps", "number"), UNDONE.values(), ids=UNDONE)
def test_previous_undoes_the_last_release(steps, number, earlier_version):
    records = recorded(*steps, earlier_version=earlier_version)
    assert chosen(records, "previous")["number"] == number
    assert chosen(records, None)["number"] == number


def test_a_release_that_brings_an_old_setting_back_can_be_undone():
    assert chosen(recorded(V2, SETTING, {"level": "info"}), "previous")["number"] == 3


@pytest.mark.parametrize("steps", [[], [SCALE, ROTATE], [V2, "undo"]], ids=str)
def test_previous_fails_if_there_is_no_release_to_undo(steps):
    with pytest.raises(rollback.MissingReleaseError, match="release=N"):
        chosen(recorded(*steps), "previous")


def test_after_an_interrupted_release_previous_is_the_last_good_one():
    running = {"image": "web:3.0", "replicas": 2, "spec_hash": "", "version": 1, "mounts": []}
    assert chosen(recorded(V2, SETTING), "previous", {"web": running})["number"] == 3


def test_a_stored_target_that_skips_settings_is_ignored():
    newest, *older = recorded(V2, SETTING)
    assert chosen([{**newest, "behind": 1}, *older], None)["number"] == 2


def test_pruning_after_many_scalings_keeps_the_rollback_target():
    records = recorded(V2, SETTING, *({"replicas": count} for count in range(3, 15)))
    assert set(history.to_prune(records, 10)) == {1, 3, 4, 5}
