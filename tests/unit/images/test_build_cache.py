"""The limit of the build cache."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_cache import (
    Record,
    excess,
)

OURS = [
    Record("reused", 10, created=1, used=9),
    Record("old", 10, created=2, used=2),
    Record("new", 10, created=3, used=3),
    Record("an image's layer", 99, created=4, used=4, is_shared=True),
]


@pytest.mark.parametrize(
    ("limit", "gone"), [(30, []), (29, ["old"]), (0, ["old", "new", "reused"])]
)
def test_only_our_least_recently_used_cache_records_are_pruned(limit, gone):
    records = [*OURS, Record("by hand", 99, created=5, used=5)]
    assert excess(records, [record.id for record in OURS], limit) == gone
