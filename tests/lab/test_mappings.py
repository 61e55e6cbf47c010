"""A process in a machine may map all of the machine's pages."""

import pytest

from lab import host


@pytest.mark.parametrize(("before", "after"), [(65530, 512000), (1048576, 1048576)])
def test_the_limit_of_mappings_is_raised_and_never_lowered(tmp_path, before, after):
    (limit := tmp_path / "max_map_count").write_text(f"{before}\n")
    host.allow_mappings(2000, limit)
    assert int(limit.read_text()) == after


def test_a_limit_that_cannot_be_set_only_warns(tmp_path, capsys):
    host.allow_mappings(2000, tmp_path / "missing")
    assert "vm.max_map_count=512000" in capsys.readouterr().err
