"""A recovery and a rebuild get the code of the recorded release, with the real git."""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest
from ansible.utils.display import Display

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.resolution import sent_paths
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.addresses import HOST_INFO
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.code import Choice
from ansible_collections.monsterstack.swarm.plugins.plugin_utils import _compat
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import printing, questions
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import recovered_code
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.context import Context
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.recorded_sources import (
    RecordedSources,
)
from tests.unit.recovery.project import (
    COMPOSE,
    DIGEST,
    FILES,
    OWN,
    commit,
    context,
    git,
    record_options,
    released,
    stack_file,
    write,
)

NEWER = {"app.py": "drops a column"}
DEFINITION = "stacks/shop/definition.yml"


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.setattr(Context, "lookup", stack_file)
    monkeypatch.setattr(_compat, "host_variables", dict.__getitem__)
    monkeypatch.setattr(_compat, "extra_variables", dict)
    git(tmp_path, "init", "shop")
    commit(tmp_path / "shop", FILES, "First")
    monkeypatch.chdir(tmp_path / "shop")
    return tmp_path / "shop"


@pytest.fixture
def printed(monkeypatch):
    lines = []
    monkeypatch.setattr(printing, "print_lines", lambda _display, more: lines.extend(more))
    return lines


def compared(release):
    return RecordedSources(context(), "shop").compare(release)


def decided(release, typed=Choice.NONE, running=(), may_ask=False, **variables):
    releases = {"shop": release}
    return recovered_code.decide(Display(), context(**variables), releases, running, typed, may_ask)


def recovered(release, typed, **variables):
    """Return a further run's inputs, the files of its build, and what it records."""
    decisions = {"shop": encode(decided(release, typed, **variables)["shop"])}
    with recovered_code.provided(context(**variables), decisions) as returns:
        inputs = context(stack_recovery={"returns": returns}, **variables).resolve()["shop"]
        assert inputs["errors"] == []
        build = inputs["build"].get("web")
        folder = build and Path(build["context"])
        paths = sent_paths(folder, withheld=build.get("withheld", ())) if build else ()
        sent = {one: (folder / one).read_text() for one in paths if (folder / one).is_file()}
        return inputs, sent, record_options(inputs)


EDITS = {
    "the new server's address": ({"inventory/hosts.yml": "the new server"}, True),
    "a file that no image has": ({"README.md": "Hello"}, True),
    "files that git ignores": ({"debug.log": "x", ".env": "KEY=laptop"}, True),
    "the code": (NEWER, False),
    "a new file": ({"migration.py": "drops a column"}, False),
    "the Compose file": ({"compose.yml": COMPOSE.replace(":17", ":18")}, False),
    "a mounted folder": ({"conf/site.ini": "second"}, False),
}


@pytest.mark.parametrize(("edit", "is_same"), EDITS.values(), ids=EDITS)
def test_only_what_a_release_reads_makes_other_sources(project, edit, is_same):
    release = released()
    write(project, edit)
    assert compared(release).is_same is is_same


def test_without_consent_both_commits_are_named_and_the_run_is_rejected(project, printed):
    release = released()
    newer = commit(project, NEWER)
    with pytest.raises(ValueError, match=r"sources=recorded.*sources=checkout"):
        decided(release)
    assert release.commit[:8] in printed[0]
    assert newer[:8] in printed[1]


@pytest.mark.parametrize(("answer", "is_recorded"), [("recorded", True), ("checkout", False)])
def test_an_answer_is_consent(project, monkeypatch, answer, is_recorded):
    release = released()
    commit(project, NEWER)
    monkeypatch.setattr(questions, "_read", lambda *_args: answer)
    assert decided(release, may_ask=True)["shop"].files == release.commit * is_recorded


def test_the_recorded_commit_is_built_and_recorded_and_leaves_no_trace(project):
    release = released(is_ahead=True)
    private = FILES[DEFINITION].replace("{dialect", "{private: true, dialect")
    commit(project, {**NEWER, "compose.yml": COMPOSE.replace(":17", ":18"), DEFINITION: private})
    write(project, {".env": "KEY=secret"})
    inputs, sent, options = recovered(release, Choice.RECORDED)
    assert (sent["app.py"], {".env", "inventory/hosts.yml"} & sent.keys()) == ("first", set())
    assert (inputs["tag"], inputs["known"]) == ("1.4", {"db": f"postgres:17@{DIGEST}"})
    assert (inputs["skips_jobs"], inputs["private"]) == (True, True)
    recorded = {"commit": release.commit, "files_sha256": release.files_sha256}
    works = [options.pop(key) for key in ("code_work", "files_work")]
    assert [(work["commit"], work["edits"]) for work in works] == [(release.commit, [])] * 2
    assert options == {**recorded, "source": encode(release.source), "revision": {}}
    assert len(git(project, "worktree", "list").splitlines()) == 1
    assert git(project, "status", "--porcelain") == ""


@pytest.mark.parametrize(("version", "known"), [("17", ["db"]), ("18", [])])
def test_the_checkout_runs_its_jobs_and_keeps_a_database_of_the_same_tag(project, version, known):
    release = released(is_ahead=True)
    commit(project, {**NEWER, "compose.yml": COMPOSE.replace(":17", f":{version}")})
    inputs, sent, _options = recovered(release, Choice.CHECKOUT)
    assert (sent["app.py"], list(inputs["known"])) == (NEWER["app.py"], known)
    assert "skips_jobs" not in inputs


@pytest.mark.parametrize("typed", [Choice.NONE, Choice.CHECKOUT])
def test_an_image_with_a_typed_tag_returns(project, typed):
    commit(project, {"compose.yml": "services: {web: {image: 'ghcr.io/ann/web:${TAG:-1.0}'}}"})
    images = {"web": f"ghcr.io/ann/web:1.4@{DIGEST}"}
    release = released(images=images, with_data=[], tag_from={"value": "1.4", "files": None})
    inputs, _sent, _options = recovered(release, typed)
    assert inputs["images"] == {"web": "ghcr.io/ann/web:1.4"}
    assert inputs["known"] == (images if typed is Choice.NONE else {})
    assert inputs["tag_from"] == {"value": "1.4", "files": None}


def test_a_promoted_image_in_a_hosted_registry_returns_without_a_build():
    images = {"web": f"ghcr.io/ann/staging/web:auto-0123456789ab@{DIGEST}"}
    release = released(images=images, tag="auto-0123456789ab")
    inputs, *_rest = recovered(
        release, Choice.NONE, registry_host="ghcr.io", registry_path="ann", registry_mode="external"
    )
    assert (inputs["known"], inputs["tag"]) == (images, release.tag)


def test_promoted_images_and_newer_stack_files_come_from_their_own_commits(project):
    staging = released()
    commit(project, {**NEWER, "conf/site.ini": "second"})
    release = replace(released(), source=staging.source)
    commit(project, {"conf/site.ini": "third"})
    _inputs, sent, options = recovered(release, Choice.RECORDED)
    assert (sent["app.py"], options["source"]) == ("first", encode(staging.source))
    assert (options["commit"], options["files_sha256"]) == (release.commit, release.files_sha256)


def test_a_tag_that_an_earlier_attempt_gave_to_other_sources_is_not_reused():
    facts = {"m1": {HOST_INFO: {"sources": {f"{OWN}/shop/web:1.4": "of the checkout"}}}}
    inputs, *_rest = recovered(released(), Choice.NONE, hostvars=facts)
    assert inputs["tag"].startswith("auto-")


def test_edits_that_were_committed_after_their_release_are_found(project):
    write(project, {"app.py": "released"})
    release = released()
    later = commit(project, {})
    assert compared(release).is_same
    commit(project, NEWER)
    found = compared(release)
    assert (found.is_exact, found.files, found.builds) == (True, later, later)


def test_edits_that_no_commit_has_need_consent_even_at_the_same_commit(project, printed):
    write(project, {"app.py": "released"})
    release = released()
    git(project, "restore", ".")
    with pytest.raises(ValueError, match="sources=recorded"):
        decided(release, running=["shop"])
    assert "lacks them" in printed[-1]


def test_a_release_from_before_git_init_is_compared_by_its_hashes(project):
    shutil.rmtree(project / ".git")
    release = released()
    git(project, "init")
    first = commit(project, {})
    assert compared(release).is_same
    commit(project, NEWER)
    assert compared(release).builds == first


def test_a_record_without_hashes_is_compared_by_its_commit(project):
    release = released()
    release = replace(release, files_sha256="", source=replace(release.source, sha256=""))
    commit(project, {"README.md": "Hello"})
    assert compared(release).is_same
    commit(project, NEWER)
    assert compared(release).builds == release.commit


def test_a_record_without_hashes_from_before_the_stacks_first_commit_is_compared_by_that(project):
    git(project, "rm", "-r", "--cached", "stacks")
    git(project, "commit", "-m", "Before init")
    release = released()
    assert release.source.has_edits
    release = replace(release, files_sha256="", source=replace(release.source, sha256=""))
    first = commit(project, {})
    assert (compared(release).is_same, compared(release).is_exact) == (True, False)
    commit(project, NEWER)
    found = compared(release)
    assert (found.is_same, found.obstacle, found.builds) == (False, "", first)


def test_a_shallow_clone_needs_the_commit_only_for_other_sources(project, printed, monkeypatch):
    release = released()
    commit(project, {"README.md": "Hello"})
    git(project, "clone", "--depth=1", f"file://{project}", "../clone")
    monkeypatch.chdir(project.with_name("clone"))
    assert compared(release).is_same
    commit(project, NEWER)
    git(project, "clone", "--depth=1", f"file://{project}", "../later")
    monkeypatch.chdir(clone := project.with_name("later"))
    with pytest.raises(ValueError, match="are needed"):
        decided(release, Choice.RECORDED)
    assert "'git fetch --unshallow'" in printed[-1]
    git(clone, "fetch", "--unshallow")
    assert decided(release, Choice.RECORDED)["shop"].builds == release.commit


def test_a_submodule_returns_at_its_recorded_commit(project):
    git(project, "init", "../library")
    commit(project.with_name("library"), {"code.py": "first"})
    git(project, "submodule", "add", "../library", "library")
    commit(project, {})
    release = released()
    commit(project / "library", {"code.py": "second"})
    commit(project, {})
    assert recovered(release, Choice.RECORDED)[1]["library/code.py"] == "first"
    assert len(git(project / "library", "worktree", "list").splitlines()) == 1


def test_a_repeated_recovery_keeps_what_it_has_released_without_a_question(project):
    release = released()
    commit(project, NEWER)
    assert decided(release, Choice.CHECKOUT, running=["shop"])["shop"].builds == release.commit


def test_a_backup_without_a_record_restores_and_says_so(printed):
    assert decided(None) == {"shop": recovered_code.Decision()}
    assert "could not be compared" in printed[0]


def test_a_rebuild_needs_consent_only_for_other_build_contexts(project, monkeypatch):
    def rebuilds(typed=Choice.NONE):
        return recovered_code.for_rebuilds(Display(), context(), [release], typed, {})[0]

    release = released()
    commit(project, {"conf/site.ini": "second"})
    assert rebuilds() == {}
    commit(project, NEWER)
    monkeypatch.setattr(questions, "_read", lambda *_args: None)
    with pytest.raises(ValueError, match="sources="):
        rebuilds()
    assert rebuilds(Choice.CHECKOUT) == {}
    assert rebuilds(Choice.RECORDED)["shop"]["builds"] == release.commit


def test_a_second_rebuild_of_one_run_asks_nothing(project, monkeypatch):
    release = released()
    commit(project, NEWER)
    answers = iter(["recorded"])
    monkeypatch.setattr(questions, "_read", lambda *_args: next(answers))
    first = recovered_code.for_rebuilds(Display(), context(), [release], Choice.NONE, {})
    again = recovered_code.for_rebuilds(Display(), context(), [release], Choice.NONE, first[1])
    assert (again, again[1]) == (first, {"shop": Choice.RECORDED})
