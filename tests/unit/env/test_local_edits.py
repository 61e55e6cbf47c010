"""A release asks about the edits on the disk that production may need, and about no others."""

import shutil
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import local_edits, stack_vault
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.stack_vault import StackVault
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import (
    EnvFile,
    Stored,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_text import Format

FIRST = "A=1\nB=2\n"


class Clone:
    """Each step is a method, after which a release compares the files."""

    def __init__(self, root):
        self.root = root
        files = [EnvFile(root / ".env", Format.DOTENV)]
        self.vault = StackVault(root / "inventory", "shop", files, Stored(root))
        self.disk(FIRST)
        self.set(FIRST)

    def disk(self, text):
        (self.root / ".env").write_text(text)

    def set(self, text):
        self.vault = replace(self.vault, stored=self.vault.store({".env": text}))

    def pull(self, text):
        self.vault = replace(self.vault, stored=self.vault.changed({".env": text}))

    def replace(self, text):
        self.vault = replace(self.vault, stored=Stored(self.root, {".env": text}))

    def ignore(self, _text):
        stored = self.vault.store({}, self.vault.local_files().edits())
        self.vault = replace(self.vault, stored=stored)

    def take(self, _text):
        self.set(self.vault.imported(self.vault.local_files().edits())[".env"])

    def delete(self, _text):
        (self.root / ".env").unlink()

    def clone(self, _text):
        shutil.rmtree(self.root / "inventory" / local_edits.FOLDER)

    def commit(self, _text):
        (self.root / ".gitignore").unlink()

    def release(self):
        local = self.vault.local_files()
        local.remember(edits := local.edits())
        return edits.get(".env", [])


@pytest.fixture
def clone(tmp_path, monkeypatch):
    monkeypatch.setattr(StackVault, "_encrypted", lambda _self, _after: "")
    monkeypatch.setattr(stack_vault.private_files, "rewrite", lambda _path, _text: None)
    (tmp_path / ".gitignore").write_text(".env\n")
    return Clone(tmp_path)


STEPS = {
    "an addition": (["disk A=1 B=2 C=3"], ["C"]),
    "an edit": (["disk A=9 B=2"], ["A"]),
    "a deletion": (["disk A=1"], ["B"]),
    "other quotes": (["disk B='2' A=1"], []),
    "a missing file": (["delete"], []),
    "after env set": (["set A=live B=2"], []),
    "an edit of the laptop's own value": (["set A=live B=2", "disk A=9 B=2"], []),
    "a deletion of the laptop's own value": (["set A=live B=2", "disk B=2"], []),
    "an edit of a value that is equal again": (
        ["set A=5 B=2", "disk A=5 B=2", "disk A=9 B=2"],
        ["A"],
    ),
    "env set of another variable": (["disk A=9 B=2", "set A=1 B=5"], ["A"]),
    "env set of the edited variable": (["disk A=9 B=2", "set A=5 B=2"], []),
    "an ignored edit, edited again": (["disk A=9 B=2", "ignore", "disk A=8 B=2"], []),
    "an imported edit, taken back": (["disk A=9 B=2", "take", "disk A=1 B=2"], ["A"]),
    "a vault that env has not written": (["replace A=leaked B=2"], ["A"]),
    "a colleague's changes": (["pull A=live C=3"], []),
    "a colleague's change of an edited value": (["disk A=9 B=2", "pull A=live B=2"], ["A"]),
    "an older file in a new clone": (["disk A=9 B=2", "take", "disk A=1 B=2", "clone"], []),
    "an unexplained difference in a new clone": (["disk A=9 B=2", "clone"], ["A"]),
    "a committed file after env set": (["commit", "set A=live B=2", "clone"], []),
    "a committed file after an answer": (["commit", "disk A=9 B=2", "ignore", "clone"], []),
    "a committed file, edited twice": (
        ["commit", "disk A=9 B=2", "take", "disk A=8 B=2", "clone"],
        ["A"],
    ),
}


@pytest.mark.parametrize(("steps", "expected"), STEPS.values(), ids=STEPS)
def test_only_an_unanswered_edit_is_reported(clone, steps, expected):
    for step in steps:
        method, *lines = step.split()
        getattr(clone, method)("".join(f"{line}\n" for line in lines))
        clone.release()
    assert clone.release() == expected


def test_an_import_takes_only_the_edits_and_keeps_a_colleagues_value(clone):
    clone.pull("# Live\nA=live\nB=2\nD=4\n")
    clone.disk("A=1\nC='a $b'\n")
    clone.take("")
    assert clone.vault.stored.texts[".env"] == "# Live\nA=live\nD=4\nC='a $b'\n"
    assert clone.vault.stored.notes.removed == ["B"]
    clone.set("B=3\n")
    assert "B" not in clone.vault.stored.notes.removed


def test_the_baseline_has_no_value_and_stays_out_of_git(clone):
    clone.disk("A=laptop-secret\n")
    clone.ignore("")
    folder = clone.root / "inventory" / local_edits.FOLDER
    assert "laptop-secret" not in (folder / "shop.json").read_text() + str(clone.vault.stored)
    assert (folder / ".gitignore").read_text() == "*\n"


def test_a_file_that_is_not_utf_8_is_reported_by_name(clone):
    (clone.root / ".env").write_bytes(b"A=\xe9")
    assert clone.vault.local_files().problems == [".env is not saved as UTF-8."]
