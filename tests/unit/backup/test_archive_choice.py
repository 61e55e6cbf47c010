"""A restore never chooses an archive by itself."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls import archive


@pytest.mark.parametrize(
    ("files", "listed"),
    [([], "none"), (["shop-1.cluster", "shop-1.credentials"], "shop-1.cluster")],
    ids=["no archive", "one archive"],
)
def test_without_a_name_the_archives_are_listed(files, listed, tmp_path):
    for name in files:
        (tmp_path / name).touch()
    with pytest.raises(archive.ArchiveError, match="-e archive=") as refusal:
        archive._refuse_others([], tmp_path)
    assert str(refusal.value).endswith(f": {listed}")
