"""A release from a clone that lacks the running release's commit."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.git_command import GitError
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime import git
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Notes
from tests.unit.function_stand_ins import RECORD
from tests.unit.protections.test_older_checkout import AFTER, BEFORE, Checkout
from tests.unit.release import test_recordings as recordings

UNSEEN = "a" * 40


@pytest.fixture
def clone(tmp_path):
    """A repository with two commits. The remote branch has the second, which was released."""
    checkout = Checkout(tmp_path / "clone")
    checkout.commit({}, BEFORE)
    checkout.git("branch", "--move", "main")
    checkout.running = checkout.commit({"a": 1}, BEFORE, "released.yml")
    checkout.git("update-ref", "refs/remotes/origin/main", "HEAD")
    return checkout


def relation(clone):
    return git.relation(str(clone.folder), clone.running).value


def start_other_branch(clone):
    clone.git("checkout", "--quiet", "-b", "other", "HEAD~")
    clone.commit({}, AFTER, "other.yml")


def test_a_later_commit_has_the_running_one(clone):
    assert relation(clone) == "has"
    clone.commit({"a": 2}, AFTER)
    assert relation(clone) == "has"


def test_a_clone_lacks_a_commit_that_it_has_not_fetched_or_merged(clone):
    assert git.relation(str(clone.folder), UNSEEN).value == "lacks"
    start_other_branch(clone)
    assert relation(clone) == "lacks"
    clone.git("reset", "--quiet", "--hard", "HEAD~")
    assert relation(clone) == "lacks"


def test_an_amended_commit_counts_before_it_is_pushed(clone):
    clone.write("released.yml", {"a": 2})
    clone.git("commit", "--quiet", "--all", "--amend", "--no-edit")
    assert relation(clone) == "has"


def test_a_rebased_commit_counts_after_further_edits(clone):
    start_other_branch(clone)
    clone.git("cherry-pick", clone.running)
    clone.commit({"a": 2}, AFTER, "released.yml")
    assert relation(clone) == "has"


def test_a_squashed_branch_counts(clone):
    clone.running = clone.commit({"a": 2}, BEFORE, "released.yml")
    clone.git("checkout", "--quiet", "-b", "other", "HEAD~2")
    clone.git("merge", "--quiet", "--squash", "main")
    clone.git("commit", "--quiet", "--message", "Squash")
    assert relation(clone) == "has"


def test_a_shallow_clone_and_a_folder_without_git_cannot_tell(clone, tmp_path):
    clone.commit({"a": 2}, AFTER)
    clone.git("clone", "--quiet", "--depth=1", f"file://{clone.folder}", tmp_path / "shallow")
    for folder in (tmp_path / "shallow", tmp_path):
        assert git.relation(str(folder), clone.running).value == "unknown"


def test_a_damaged_repository_is_an_error_with_gits_message(clone):
    (clone.folder / ".git/config").write_text("[")
    with pytest.raises(GitError, match="config"):
        relation(clone)


def deploy(folder, monkeypatch, *words):
    current = {**recordings.RUNNING["current"], "commit": UNSEEN}
    monkeypatch.setitem(recordings.RUNNING, "current", current)
    return recordings.release(folder, *recordings.UPDATE, *words)


@pytest.mark.extended
def test_a_stale_clone_is_rejected_before_the_build_despite_force(tmp_path, monkeypatch):
    Checkout(tmp_path).commit({}, BEFORE)
    done = deploy(tmp_path, monkeypatch, "-e", "force=true")
    assert done.code == 2, done.output
    assert "Run git pull." in done.output
    assert "[stale-clone]" in done.output
    assert "Log in, resolve and build" not in done.output


@pytest.mark.extended
def test_the_checks_name_lets_a_stale_clone_release_its_commit(tmp_path, monkeypatch):
    commit = Checkout(tmp_path).commit({}, BEFORE)
    done = deploy(tmp_path, monkeypatch, "-e", "skip_checks=stale-clone")
    assert done.code == 0, done.output
    (recorded,) = done.of(RECORD)
    assert recorded["args"]["commit"] == commit


@pytest.mark.extended
def test_a_release_without_git_warns_that_it_could_not_check(tmp_path, monkeypatch):
    done = deploy(tmp_path, monkeypatch)
    assert done.code == 0, done.output
    assert "without a full git clone" in done.output


def deploy_values(folder, monkeypatch, running, *words):
    """Release from a vault file at revision 2."""
    notes = Notes(revision=2, salt="salt", lineage=["of-1"])
    current = {**recordings.RUNNING["current"], "revision": running}
    monkeypatch.setitem(recordings.RUNNING, "current", current)
    given = json.dumps({"shop_env_files": {}, "shop_env_notes": notes.for_vault()})
    return recordings.release(folder, *recordings.UPDATE, "-e", given, *words)


def test_an_older_vault_file_is_rejected_even_in_a_pipeline(tmp_path, monkeypatch):
    running = {"number": 3, "digest": "of-3"}
    done = deploy_values(tmp_path, monkeypatch, running, "-e", "pipeline_number=5")
    assert done.code == 2, done.output
    assert "00-env-shop.yml: it is older than the running revision 3" in done.output


@pytest.mark.extended
def test_a_later_vault_file_is_released_and_recorded(tmp_path, monkeypatch):
    done = deploy_values(tmp_path, monkeypatch, {"number": 1, "digest": "of-1"})
    assert done.code == 0, done.output
    (recorded,) = done.of(RECORD)
    assert recorded["args"]["revision"]["number"] == 2


@pytest.mark.extended
@pytest.mark.parametrize("words", [(), ("-e", "pipeline_number=5")], ids=["laptop", "pipeline"])
def test_only_a_pipeline_passes_where_git_cannot_tell(tmp_path, monkeypatch, words):
    commit = Checkout(tmp_path).commit({}, BEFORE)
    (tmp_path / ".git/shallow").write_text(f"{commit}\n")
    done = deploy(tmp_path, monkeypatch, *words)
    assert "this clone is shallow" in done.output
    assert ("Plan for release 2" in done.output) == bool(words), done.output
