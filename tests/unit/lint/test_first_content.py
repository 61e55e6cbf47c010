"""A new volume gets the files that git tracks, and other local data needs the user's choice."""

import subprocess
import tarfile

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import data, first_content
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.first_content import Answer
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.volumes import Cluster
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, mounts
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import local_folder

VOLUME, DATABASE = "shop_dir-data", "SQLite format 3\0"


def folder_with(top, tracked=None, untracked=None, name="data"):
    subprocess.run(["git", "init", "-q", top], check=True)
    for files in (tracked or {}, untracked or {}):
        subprocess.run(["git", "-C", top, "add", "--all", "--force"], check=True)
        for path, text in files.items():
            (top / name / path).parent.mkdir(parents=True, exist_ok=True)
            (top / name / path).write_text(text)
    return top / name


def decide(folder, answer=Answer.NONE, entries=({}, {}), released=()):
    """`entries` are the probes of two nodes; the second one has the volume's pin."""
    placement = {"constraints": [mounts.pin_constraint(VOLUME)]}
    web = {"image": "shop", "volumes": ["dir-data:/data"], "deploy": {"placement": placement}}
    document = compose.parse({"services": {"web": web}, "volumes": {"dir-data": {}}})
    nodes = [Node("a", node_id="a"), Node("b", node_id="b", labels={mounts.PIN + VOLUME: "true"})]
    seen = {
        node.name: {"volumes": {VOLUME: entry}}
        for node, entry in zip(nodes, entries, strict=True)
        if entry is not None
    }
    release = data.Release("shop", document, {"web"}, Cluster(nodes), seen)
    return first_content.check(release, {"dir-data": str(folder)}, released, {str(folder): answer})


# Each row has the tracked files, the others, the answer, whether it is rejected, and the copy.
FOLDERS = {
    "tracked": ({"a.json": "1"}, {}, Answer.NONE, False, "tracked"),
    "placeholders": ({".gitkeep": ""}, {".DS_Store": "a", "empty": ""}, Answer.NONE, False, ""),
    "kept subfolders": ({"views/.gitignore": "*"}, {}, Answer.NONE, False, "tracked"),
    "untracked": ({}, {"a/b.png": "1"}, Answer.NONE, True, ""),
    "a tracked database": ({"rows": DATABASE}, {}, Answer.NONE, True, ""),
    "imported": ({"a.json": "1"}, {"rows": DATABASE}, Answer.IMPORT, False, "all"),
    "declined": ({"a.json": "1"}, {"rows": DATABASE}, Answer.EMPTY, False, "tracked"),
    "a declined tracked database": ({"rows": DATABASE}, {}, Answer.EMPTY, False, ""),
}


@pytest.mark.parametrize(
    ("tracked", "untracked", "answer", "is_rejected", "copied"), FOLDERS.values(), ids=FOLDERS
)
def test_a_new_volume_gets_its_files_on_the_node_with_its_pin(
    tmp_path, tracked, untracked, answer, is_rejected, copied
):
    outcome = decide(folder_with(tmp_path, tracked, untracked), answer)
    assert [one.level for one in outcome.findings] == ["error"] * is_rejected
    assert list(outcome.unanswered) == ["dir-data"] * is_rejected
    seeds = [(seed.node, "tracked" if seed.tracked_only else "all") for seed in outcome.seeds]
    assert seeds == [("b", copied)] * bool(copied)


@pytest.mark.parametrize(
    "state",
    [
        pytest.param({"entries": ({}, {"empty": False})}, id="has-data"),
        pytest.param({"entries": ({"empty": False}, {})}, id="on-another-node"),
        pytest.param({"entries": ({}, None)}, id="node-down"),
        pytest.param({"released": ["dir-data"]}, id="released"),
    ],
)
def test_a_volume_that_may_have_data_gets_no_files_and_no_question(tmp_path, state):
    outcome = decide(folder_with(tmp_path, {"a": "1"}, {"rows": DATABASE}), **state)
    assert (outcome.findings, outcome.seeds) == ([], [])


def test_the_rejection_after_an_interrupted_import_names_both_ways(tmp_path):
    folder = folder_with(tmp_path, {}, {"rows": DATABASE}, "my data")
    (finding,) = decide(folder, entries=({}, {"empty": True})).findings
    assert finding.remedy.endswith(f"-e volume=dir-data -e from_path='{folder}' -e to=b")
    assert "-e skip_checks=data-not-imported" in finding.remedy


def test_local_logs_need_no_answer(tmp_path):
    assert decide(folder_with(tmp_path, {}, {"a.log": "1"}, "logs")).findings == []


def test_only_tracked_files_are_packed_and_any_user_may_write_to_them(tmp_path):
    folder = folder_with(tmp_path, {"a/b.json": "1"}, {"a/private": "2"})
    local_folder.pack_tracked(folder, tmp_path / "files.tar")
    with tarfile.open(tmp_path / "files.tar") as tar:
        assert {one.name: one.mode for one in tar} == {".": 0o777, "a": 0o777, "a/b.json": 0o666}
