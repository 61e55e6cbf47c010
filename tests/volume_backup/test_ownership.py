"""Several swarms on one repository, with the real restic."""

import json
import platform
import subprocess
import time
from pathlib import Path

import pytest

from roles.volume_backup.files.swarm_backup import lineage, ownership
from roles.volume_backup.files.swarm_backup.ownership import Access, Member, Writer
from tests.volume_backup.node import Node

NODE, WROTE = platform.node(), ownership.fingerprint("/r")


class SwarmNode(Node):
    """A manager of the swarm `cluster`, with the volume shop_data."""

    def __init__(self, cluster, **config):
        super().__init__(**config)
        self.info = {"Swarm": {"Cluster": {"ID": cluster}}}
        self.data = self.volume("shop_data")
        self.container("shop_data")

    def respond(self, method, path, body):
        return self.info if path == "/info" else super().respond(method, path, body)

    def save(self, text):
        (self.data / "note").write_text(text)
        self.run("backup")

    def listed(self):
        return json.loads(self.run("snapshots"))


def files(node):
    """Each file and folder of the repository. A lock that came and went changes its folder."""
    return {one: one.stat().st_mtime_ns for one in Path(node.config["repository"]).rglob("*")}


def claim(cluster, since, **more):
    return Writer(cluster, NODE, since, since, since, **more)


def wrote(cluster, at, setup=10, node=NODE):
    return Writer(cluster, node, setup, at)


NEW, UPGRADED = Member("b", 100, machine="m"), Member("b", 100, 20, WROTE)
# The node, the repository's snapshots, and the result with the claim that is due.
ACCESS = {
    "a new repository": (NEW, [], Access.OWNER),
    "its own": (NEW, [claim("b", 10)], Access.OWNER),
    "another's": (NEW, [claim("a", 10)], Access.FOREIGN),
    "another's, without tags": (NEW, [wrote("", 50, 0)], Access.FOREIGN),
    "taken over": (NEW, [claim("a", 10), claim("b", 110), wrote("a", 120)], Access.OWNER),
    "taken from it": (NEW, [claim("b", 100), claim("c", 110)], Access.OWNER),
    "an upgrade": (UPGRADED, [wrote("", 50, 0)], Access.OWNER),
    "an upgraded rehearsal": (UPGRADED, [claim("a", 10, adopts=True)], Access.FOREIGN),
    "upgraded after a rehearsal": (UPGRADED, [claim("c", 30, adopts=True)], Access.OWNER),
    "upgraded, in another repository": (
        Member("b", 100, 20, "other"),
        [wrote("", 50, 0)],
        Access.FOREIGN,
    ),
    "a reinstalled server": (NEW, [wrote("", 5), claim("a", 10, machine="m")], Access.OWNER),
    "a spare server": (NEW, [claim("a", 10, machine="other")], Access.FOREIGN),
    "a node that left another swarm": (
        NEW,
        [claim("a", 10, machine="m"), wrote("a", 50, node="other")],
        Access.FOREIGN,
    ),
    "from an archive, or reinstalled": (NEW, [claim("b", 10), wrote("b", 90)], Access.OWNER),
    "from an archive of a living swarm": (NEW, [claim("b", 10), wrote("b", 110)], Access.TWIN),
    "the same, taken over": (NEW, [wrote("b", 110), claim("b", 120)], Access.OWNER),
    "the original of such a copy": (
        NEW,
        [wrote("b", 130, 120), wrote("b", 140, 100)],
        Access.OWNER,
    ),
}


@pytest.mark.parametrize(("member", "writers", "expected"), ACCESS.values(), ids=ACCESS)
def test_only_its_owners_write_to_a_repository(member, writers, expected):
    due = ownership.due_claim(member, "/r", writers)
    assert ownership.access(member, [*writers, *filter(None, [due])]) is expected


def test_a_worker_reads_the_swarms_id_from_its_certificate(tmp_path):
    folder, cluster = tmp_path / "swarm/certificates", "x7" * 12 + "k"
    folder.mkdir(parents=True)
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key"]
    subject = ["-subj", f"/O={cluster}/OU=swarm-worker/CN={'n' * 25}", "-out", "swarm-node.crt"]
    subprocess.run(["openssl", "req", "-x509", *key, *subject], cwd=folder, check=True)
    info = {"Swarm": {"NodeID": "n" * 25}, "DockerRootDir": str(tmp_path)}
    assert ownership.swarm_id(info) == cluster


@pytest.mark.extended
def test_a_second_swarm_only_reads_until_it_takes_over(tmp_path):
    with SwarmNode("old") as old, SwarmNode("new", repository=old.config["repository"]) as new:
        old.install()
        old.save("first")
        old.save("second")
        before = files(old)
        new.install(read_only=True)
        new.run("take-over")
        new.run("backup", code=1)
        new.install()
        for job in ("backup", "prune"):
            assert "data=lost" in new.run(job, code=1)
        listed = new.listed()
        root = new.run("fetch", listed["snapshots"][-1]["id"], str(tmp_path)).strip()
        assert Path(root, "note").read_text() == "second"
        assert (listed["writes"], files(old)) == (False, before)

        new.run("take-over")
        new.save("new")
        old.save("last")
        new.save("newer")
        new.run("prune")
        assert [one["cluster"] for one in new.snapshots()] == ["old", "old", "old", "new"]
        old.run("prune")
        assert [one["cluster"] for one in new.snapshots()] == ["old", "new"]


@pytest.mark.extended
def test_an_upgraded_swarm_keeps_its_snapshots_without_the_tag():
    with SwarmNode("") as node, SwarmNode("new", repository=node.config["repository"]) as new:
        node.install()
        node.save("untagged")
        (node.root / "var/lib/swarm-backup/member.json").unlink()  # 1.1.0 has no such file
        new.install()
        new.run("backup", code=1)
        node.info["Swarm"]["Cluster"]["ID"] = "old"
        time.sleep(1)
        node.save("tagged")
        found = [(one["cluster"], one["tagged"]) for one in new.snapshots()]
        assert found == [("old", False), ("old", True)]
        node.run("prune")
        assert [one["tagged"] for one in new.snapshots()] == [True]


def test_a_snapshot_records_where_its_volume_came_from():
    with SwarmNode("own") as node:
        node.install()
        node.volume("shop_new")
        (node.data.parent / "restored.json").write_text('{"source": "a", "time": 5.5}')
        node.save("restored")
        found = [(one["cluster"], one["restored"], one["empty"]) for one in node.snapshots()]
        assert found == [("own", 5, False), ("own", 0, True)]
        assert node.snapshots()[0]["born"] == lineage.birth(node.data.parent)


def test_a_rehearsal_creates_no_repository():
    with SwarmNode("new") as node:
        node.install(code=1, read_only=True)
        assert not Path(node.config["repository"]).exists()
