"""Durations and sizes, as messages and tables show them."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import units


@pytest.mark.parametrize(
    ("seconds", "text"),
    [
        (-5, "0 s"),
        (59.9, "59 s"),
        (60, "1 min"),
        (7199, "119 min"),
        (7200, "2 h"),
        (2 * 86400 - 1, "47 h"),
        (4.9 * 86400, "4 days"),
    ],
)
def test_a_duration_is_rounded_down_to_a_suitable_unit(seconds, text):
    assert units.duration_text(seconds) == text


@pytest.mark.parametrize(
    ("count", "text"),
    [
        (-1, "0 B"),
        (1000, "1000 B"),
        (1536, "1.5 KiB"),
        (2**26, "64 MiB"),
        (2**30 - 1, "1023 MiB"),
        (2**31, "2048 MiB"),
        (15.62 * 2**30, "15.6 GiB"),
        (3 * 2**39, "1.5 TiB"),
    ],
)
def test_a_size_is_shown_in_binary_units(count, text):
    assert units.size_text(count) == text
