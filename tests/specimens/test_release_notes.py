"""The releases that earlier versions noted in a repository are found, with the real restic."""

import json

from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import code
from tests.specimens.files import unpacked
from tests.volume_backup.node import Node


def test_a_recovery_finds_the_release_that_ran_after_a_failed_one():
    with Node() as node:
        node.configure(repository=str(unpacked(9, "release-notes.tar.gz", node.root / "specimen")))
        listed = json.loads(node.run("snapshots")) | {"cluster": "new", "founded": 2**32}
    release = code.release_of_data(listed, "shop", {})
    assert str(release) == 'release 1 (tag a, commit ffffffff "Fix the total")'
    assert (release.source.sha256, release.files_sha256) == ("a" * 64, "b" * 64)
    assert (release.images, release.is_ahead) == ({"web": "web:a"}, True)
