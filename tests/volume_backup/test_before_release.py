"""The snapshots that a release takes before its jobs."""

import json

from tests.volume_backup.node import Node


def test_a_releases_snapshot_outlasts_the_retention_of_ordinary_ones():
    with Node(keep={"last": 1}) as node:
        node.install()
        for stack in ("shop", "blog"):
            (node.volume(f"{stack}_data", stack) / "file").touch()
        saved = [node.run("before", "shop", "7", part) for part in ("databases", "files")]
        assert list(map(json.loads, saved)) == [[], ["shop_data"]]
        for _hour in range(2):
            node.run("stack", "shop")
        node.run("prune")
        assert [one["before"] for one in node.snapshots()] == [7, 0]
