"""Two versions of a vault file are merged by name, and a revision shows what a file lacks."""

import subprocess
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dotenv import LITERAL
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import (
    conflicts,
    merging,
    revisions,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.stack_vault import StackVault
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import (
    Notes,
    Stored,
)
from tests.unit.records.test_source import git

MARK = f"{LITERAL}\n"
# Each row: base, ours, theirs, the result if theirs wins each question, and those questions.
FILES = {
    "two changes": ("A=1\nB=1\n", "A=2\nB=1\n", "A=1\nB=2\n", "A=2\nB=2\n", []),
    "two additions": ("A=1", "A=1\nB=2", "A=1\nC=3", "A=1\nB=2\nC=3\n", []),
    "a removal": ("A=1\nB=1\n", "A=2\nB=1\n", "A=1\n", "A=2\n", []),
    "the same change": ("A=1\n", "A=2\nB=1\n", "A=2\nC=1\n", "A=2\nB=1\nC=1\n", []),
    "one value twice": ("A=1\nB=1\n", "A=2\nB=2\n", "A=3\nB=1\n", "A=3\nB=2\n", ["A"]),
    "removed and changed": ("A=1\nB=1\n", "B=1\n", "A=2\nB=1\n", "A=2\nB=1\n", ["A"]),
    "changed and removed": ("A=1\nB=1\n", "A=2\nB=1\n", "B=1\n", "B=1\n", ["A"]),
    "without a base": (None, "A=1\nB=1\n", "A=2\nC=1\n", "A=2\nB=1\nC=1\n", ["A"]),
    "a reference": ("U=1\n", "U=1\nB=1\n", "H=a\nU=${H}\n", "H=a\nU=${H}\nB=1\n", []),
    "comments": ("A=1\n", "A=2\n", "# a\nA=1\n# b\nB=1\n# c\n", "# a\nA=2\n# b\nB=1\n# c\n", []),
    "several lines": ("A=1\n", "A=2\n", 'A=1\nK="a\nA=b"\n', 'A=2\nK="a\nA=b"\n', []),
    "a lone quote": ('A="\n', 'A="\nB=1\n', 'A="\nC=1\n', 'A="\nB=1\nC=1\n', []),
    "Windows": ("A=1\r\nB=1\r\n", "A=2\r\nB=1\r\n", "A=1\r\nB=2\r\n", "A=2\r\nB=2\r\n", []),
    "a name twice": ("A=1\nA=2\n", "A=1\nA=3\n", "A=1\nA=2\nB=1\n", "A=1\nA=3\nB=1\n", []),
    "a literal": ("A=1\nB=1\n", "A=1\nB=2\n", f"{MARK}A=$a\nB=1\n", f"{MARK}A=$a\nB=2\n", []),
    "a new file": (None, None, "A=1\n", "A=1\n", []),
}


def merge(key, *texts):
    asked = []
    versions = [{"shop_env_files": {} if text is None else {key: text}} for text in texts]
    content = merging.merged("shop", *versions, lambda clash: asked.append(clash.name) or True)
    return content["shop_env_files"][key], asked


@pytest.mark.parametrize("row", FILES.values(), ids=FILES)
def test_a_merge_keeps_both_changes_and_asks_only_about_a_clash(row):
    assert merge(".env", *row[:3]) == row[3:]


@pytest.mark.parametrize("texts", [("aaa=", "bbb=", "ccc="), ("AAA===", "BBB===", "CCC===")])
def test_a_secrets_file_is_one_value(texts):
    assert merge("secrets/key", *texts) == (texts[2], ["secrets/key"])


def test_an_env_file_is_known_by_its_variables_too():
    assert merge("web.conf", "A=1\n", "A=1\nB=1\n", "A=2\n") == ("A=2\nB=1\n", [])


@pytest.fixture
def change(tmp_path):
    """Returns the vault's content after each of some new texts."""

    def changed(stored, *texts, is_instance=False):
        for text in texts:
            vault = StackVault(tmp_path, "shop", [], replace(stored, root=tmp_path), is_instance)
            stored = vault.changed({".env": text})
        return stored

    return changed


def lack(own, released):
    return revisions.lack(own.texts, own.notes, revisions.of(released.texts, released.notes))


@pytest.mark.parametrize("first", [Stored(), Stored(texts={".env": "of 2.0"})])
def test_only_a_file_that_was_made_from_the_running_one_passes(change, first):
    base = change(first, "KEY=old")
    running = change(base, "KEY=new")
    assert [lack(one, running) for one in (running, change(running, "KEY=old"))] == ["", ""]
    assert "older" in lack(base, running)
    assert "older" in lack(first, running)
    assert "other values" in lack(change(base, "A=1"), running)
    assert "not made from" in lack(change(base, "A=1", "A=2"), running)
    assert lack(first, first) == lack(running, first) == ""


@pytest.mark.parametrize("is_instance", [False, True])
def test_only_a_change_raises_the_revision(change, is_instance):
    assert change(Stored(), "A=1", "A=1", "A=2", is_instance=is_instance).notes.revision == 2


def test_an_edit_by_hand_is_rejected_until_a_command_changes_the_file(change):
    running = change(Stored(), "A=1")
    edited = replace(running, texts={".env": "A=2"})
    assert "other values" in lack(edited, running)
    assert lack(change(edited, "A=3"), running) == lack(change(edited, "A=3"), edited) == ""


def test_a_merged_file_follows_both_sides_and_keeps_their_notes(change):
    base = change(Stored(), "A=1\n")
    ours, theirs = change(base, "A=2\n"), change(base, "A=1\nB=1\n", "A=1\nB=2\n")
    ours = replace(ours, notes=replace(ours.notes, removed=["C"], separate={".env": ["A"]}))
    theirs = replace(theirs, notes=replace(theirs.notes, removed=["D"], separate={".env": ["B"]}))
    versions = (
        {"shop_env_files": one.texts, "shop_env_notes": one.notes.for_vault()}
        for one in (base, ours, theirs)
    )
    content = merging.merged("shop", *versions, pytest.fail)
    both = Stored(texts=content["shop_env_files"], notes=Notes.of(content["shop_env_notes"]))
    assert (lack(both, ours), lack(both, theirs), both.notes.revision) == ("", "", 4)
    assert (both.notes.removed, both.notes.separate) == (["C", "D"], {".env": ["A", "B"]})


@pytest.mark.parametrize("style", ["merge", "diff3"])
@pytest.mark.parametrize("steps", [0, 1, 2], ids=["in the conflict", "added", "committed"])
def test_the_three_versions_are_found(tmp_path, style, steps):
    file = tmp_path / "group_vars/all/00-env-shop.yml"
    file.parent.mkdir(parents=True)
    texts = {name: f"$ANSIBLE_VAULT;1.1;AES256\n{name}\n" for name in ("base", "theirs", "ours")}
    git(tmp_path, "init", "--initial-branch=base")
    for name, text in texts.items():
        if name != "base":
            git(tmp_path, "switch", "--create", name, "base")
        file.write_text(text)
        git(tmp_path, "add", ".")
        git(tmp_path, "commit", "--message", name)
    assert conflicts.find([tmp_path]) == []
    with pytest.raises(subprocess.CalledProcessError):
        git(tmp_path, "-c", f"merge.conflictStyle={style}", "merge", "theirs")
    for words in [("add", "."), ("commit", "--no-edit")][:steps]:
        git(tmp_path, *words)
    file.with_suffix(".yml.orig").write_text(file.read_text())
    assert conflicts.find([tmp_path]) == [file]
    assert [side.text for side in conflicts.sides(file)] == [texts["ours"], texts["theirs"]]
    assert conflicts.base(file) == texts["base"].strip()
