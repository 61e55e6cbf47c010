"""The saved copies of every version open."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import saved_copies
from tests.specimens import files


@pytest.mark.parametrize(("number", "temporary"), [(8, []), (9, ["/tmp"])])
def test_a_saved_copy_opens_and_does_not_expire_with_its_uploads(number, temporary):
    volume = {
        "Mountpoint": files.path(number, "saved-copy"),
        "Labels": {saved_copies.LABEL: "shop"},
    }
    copy = saved_copies.read(volume)
    assert (copy.volume, copy.is_temporary) == ("shop_web.saved.t1", False)
    assert copy.paths[0] == saved_copies.SavedPath("/app/media", 1, 4)
    assert [entry.path for entry in copy.paths if entry.is_temporary] == temporary
    assert files.content(saved_copies.files_of(volume)) == {"app/media/1.txt": "one\n"}
