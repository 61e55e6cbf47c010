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

    def example(self, text):
        (self.root / ".env.example").write_text(text)

    def both(self, text):
        self.example(text)
        self.disk(text)

    def equal(self, text):
        self.disk(text)
        self.set(text)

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
        shutil.rmtree(self.root / "inventory" / local_edits.FOLDER, ignore_errors=True)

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
    "a clone's first file": (["disk A=9 C=3", "clone"], []),
    "an edit of a clone's first file": (["disk A=9 B=2", "clone", "disk A=8 B=7"], ["B"]),
    "an unanswered edit of a committed file": (["commit", "disk A=9 B=2", "clone"], ["A"]),
    "an emptied file": (["disk"], []),
    "an emptied file, filled again": (["disk", "disk A=9 B=8"], []),
    "a file that is begun anew": (["disk C=3"], ["C"]),
    "the first file for a production without values": (
        ["delete", "set", "clone", "disk C=3"],
        ["C"],
    ),
    "a copy of the example": (["example A=0 C=3", "disk A=0 C=3"], []),
    "one value of the example": (["example A=0 C=3", "disk A=0 B=2"], ["A"]),
    "an edit of the file and of its equal example": (
        ["example A=1 B=2", "both A=9 B=2 C=3"],
        ["A", "C"],
    ),
    "a copy of the example, then edited": (
        ["example KEY=sample A=0 B=0", "equal KEY=live A=1 B=2 C=3", "disk KEY=sample A=0 B=7"],
        ["B"],
    ),
    "a rotated secret": (["equal KEY=live API_KEY=live", "disk KEY=live API_KEY=new"], ["API_KEY"]),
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


STAND_INS = {
    "a placeholder": ("DB_PASSWORD", "Zk3j9s8d", "changeme"),
    "the example's value": ("SECRET_KEY", "Zk3j9s8d", "from-the-example"),
    "another value of the example": ("JWT_SECRET", "Zk3j9s8d", "from-the-example"),
    "an empty value": ("STRIPE_KEY", "sk_live_1", ""),
    "a placeholder in a URL": ("URL", "postgres://a:Zk3j9s8d@db/a", "postgres://a:secret@db/a"),
    "the example's URL": ("BROKER", "amqp://a:Zk3j9s8d@mq", "amqp://mq"),
    "a secret by its shape": ("LICENCE", "a1b2c3d4e5f6a7b8c9d0e1", "<yours>"),
    "a short secret": ("DOOR_PIN", "7351", "1234"),
}


@pytest.mark.parametrize(("name", "live", "disk"), STAND_INS.values(), ids=STAND_INS)
def test_a_stand_in_never_replaces_a_secret(clone, name, live, disk):
    clone.example("SECRET_KEY=from-the-example\r\nBROKER=amqp://mq\r\n")
    clone.equal(f"{name}={live}\nTITLE=a\n")
    clone.disk(f"{name}={disk}\nTITLE=b\n")
    assert clone.vault.local_files().passed_over() == {".env": [name]}
    assert clone.release() == ["TITLE"]
    with pytest.raises(ValueError, match=f"{name} in .env: the disk has a placeholder"):
        clone.vault.imported({".env": [name]})


@pytest.mark.parametrize(("name", "new"), [("MODE", "test"), ("AUTH_ENABLED", "false")])
def test_a_setting_may_get_the_examples_value(clone, name, new):
    clone.example(f"{name}={new}\n")
    clone.equal(f"{name}=true\nTITLE=a\n")
    clone.disk(f"{name}={new}\nTITLE=a\n")
    assert clone.release() == [name]


@pytest.mark.parametrize(("disk", "is_edit"), [("", False), ("changeme\n", False), ("new", True)])
def test_a_secrets_file_with_a_stand_in_is_no_edit(clone, disk, is_edit):
    clone.vault = replace(clone.vault, files=[EnvFile(clone.root / ".env", Format.SECRET)])
    clone.equal("live")
    clone.disk(disk)
    assert bool(clone.release()) == is_edit


def test_a_clone_offers_the_rest_of_a_file_that_another_clone_has_begun(clone):
    clone.delete("")
    clone.clone("")
    clone.vault = replace(clone.vault, stored=Stored(clone.root))
    clone.set("A=live\n")
    clone.disk(FIRST)
    assert clone.release() == clone.release() == ["B"]
    clone.take("")
    assert clone.vault.stored.texts[".env"] == "A=live\nB=2\n"
    assert not clone.vault.stored.notes.partial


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
