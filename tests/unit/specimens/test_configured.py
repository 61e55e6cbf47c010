"""A scale starts from the counts that the running release was configured with."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import (
    read_migrated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.from_record import (
    released_counts,
)
from tests.specimens.files import loaded


@pytest.mark.parametrize("is_plain", [True, False], ids=["plain", "template"])
def test_each_record_gives_its_configured_counts_whatever_runs(is_plain):
    records = read_migrated(loaded(9, "configured.json")["configs"])
    assert [record["replicas"]["worker"] for record in records] == [3, 3, 1]
    counts = [released_counts(record, is_plain) for record in records]
    assert counts == [{"web": 2, "worker": 1}] * 3


def test_a_record_of_2_0_lends_its_replicas_only_to_a_plain_stack():
    record = read_migrated(loaded(8, "swarm.json")["configs"])[0]
    assert released_counts(record, is_plain=True).items() >= {"web": 5, "db": 1}.items()
    assert released_counts(record, is_plain=False) == {}
