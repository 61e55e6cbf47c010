"""The commit and the changed variables that `releases` shows."""

import base64
import json
import subprocess
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import status
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.addresses import HOST_INFO
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import as_lines
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import (
    history,
    listing,
    store,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.job_runs import BODIES
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import changes
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import release_source
from tests.specimens.files import loaded
from tests.unit.release.test_recordings import UPDATE, release

FIX = {"commit": "f" * 40, "subject": "Fix the total", "has_edits": False}
NEWER = {"commit": "a" * 40, "subject": "Add a page", "has_edits": True}


def recorded(*releases):
    """Record releases with these options, and return the end of their lines, newest first."""
    records = []
    for number, options in enumerate(releases, 1):
        given = {"verdict": "converged", "who": "ann", "when": "noon", "secrets": [], **options}
        images = {"web": f"web:{given['tag']}", "db": f"postgres:{given.get('db', 16)}"}
        running = {
            name: {"image": image, "replicas": 1, "spec_hash": ""} for name, image in images.items()
        }
        running["web"]["replicas"] = given.get("web", 1)
        before = records[0] if records else None
        record = history.make_record(number, "shop", running, None, before, **given)
        records.insert(0, history.placed(record, records, given.get("restores", 0)))
    return [line.partition("by ann: ")[2] for line in listing.lines(records)]


FIRST = {"tag": "1", "commit": FIX["commit"], "source": FIX}
SECOND = {"tag": "2", "commit": NEWER["commit"], "source": NEWER}
OF_FIX = 'commit ffffffff "Fix the total"'
RELEASES = {
    "an edit": ([SECOND], 'commit aaaaaaaa "Add a page" with uncommitted edits'),
    "more replicas": ([{"tag": "1", "web": 3}], f"{OF_FIX}; web scaled to 3"),
    "only values": ([{"tag": "1", "variables": ["A", "B"]}], f"{OF_FIX}; changed A, B"),
    "an older build from a newer checkout": ([{"tag": "1", "commit": NEWER["commit"]}], OF_FIX),
    "a build of unknown sources": ([{"tag": "7", "commit": NEWER["commit"]}], "db 16, web 7"),
    "a rollback": (
        [SECOND, {"tag": "1", "commit": NEWER["commit"], "restores": 1}],
        f"rollback to 1; {OF_FIX}",
    ),
    "a newer database": ([{**FIRST, "db": 17}], f"{OF_FIX}; db 17"),
}


@pytest.mark.parametrize(("later", "line"), RELEASES.values(), ids=RELEASES)
def test_a_release_names_the_commit_whose_code_runs(later, line):
    assert recorded(FIRST, *later)[0] == line


def test_new_values_after_a_failed_release_keep_the_sources_that_run():
    def config(record):
        data = base64.b64encode(json.dumps(record).encode()).decode()
        return {"ID": "id", "Spec": {"Name": "any", "Labels": {RELEASE_LABEL: "1"}, "Data": data}}

    usual = {"stack": "shop", "tag": "1", "who": "ann", "secrets": [], "scale": {}, "keep": 9}
    usual |= {"compose": None, "tag_from": None, "given_sha256": None}
    configs = []
    engine = SimpleNamespace(get=lambda path, **_filters: configs if path == "/configs" else [])
    good, failed = (
        {"commit": one["commit"], "source": one, "files_sha256": text, "job_images": {"job": text}}
        for one, text in ((FIX, "old"), (NEWER, "new"))
    )
    good["configured"], failed["configured"] = {"web": 2}, {"web": 4}
    for options in (good, {**failed, "verdict": "rolled_back"}, {"secrets": ["rotated"]}):
        result = store.record(engine, {**usual, "verdict": "converged", **options}, dry=True)
        configs.append(config({**result["record"], "compose": None}))
    assert result["number"] == 3
    unknown = {"sha256": "", "author": ""}
    assert {key: result["record"][key] for key in good} == good | {"source": FIX | unknown}


@pytest.mark.parametrize("keeps_jobs", [True, False])
def test_only_a_scaled_release_keeps_the_settings_of_the_jobs(keeps_jobs):
    document, jobs = {"services": {"web": {"image": "web:1"}}}, {"migrate": {"image": "web:1"}}
    options = {"stack": "shop", "tag": "1", "who": "ann", "secrets": [], "scale": {}, "keep": 9}
    options |= {"tag_from": None, "given_sha256": None, "verdict": "converged"}
    configs = []
    engine = SimpleNamespace(get=lambda path, **_filters: configs if path == "/configs" else [])
    first = store.record(engine, options | {"compose": document | {BODIES: jobs}}, dry=True)
    data = json.dumps({**first["record"], "compose": document | {BODIES: jobs}}).encode()
    spec = {"Name": "any", "Labels": {RELEASE_LABEL: "1"}, "Data": base64.b64encode(data).decode()}
    configs.append({"ID": "id", "Spec": spec})
    options |= {"inherits": BODIES} if keeps_jobs else {}
    second = store.record(engine, options | {"compose": document}, dry=True)
    assert (second["record"]["compose_sha256"] == first["record"]["compose_sha256"]) is keeps_jobs


@pytest.mark.parametrize("number", range(1, 8))
def test_the_records_of_earlier_formats_are_listed(number):
    configs = loaded(number, "swarm.json")["configs"]
    releases = status.summarise_releases(configs)
    lines = status.releases_lines({"releases": releases, "services": [{"stack": "shop"}]}, "shop")
    assert [line[2] for line in lines] == list("54321")
    assert all(" by " in line and "web " in line for line in lines)


def test_a_record_of_version_1_has_only_its_commit():
    record = {"number": 1, "tag": "1", "verdict": "converged", "when": "noon", "who": "ann"}
    (line,) = listing.lines([{**record, "images": {}, "commit": FIX["commit"]}])
    assert line == "* 1: 1, converged, noon by ann: commit ffffffff, edits unknown"


def git(folder, *words):
    identity = ["-c", "user.name=Ann", "-c", "user.email=ann@example.org"]
    subprocess.run(["git", "-C", folder, *identity, *words], check=True, capture_output=True)


@pytest.fixture
def project(tmp_path):
    (tmp_path / "stacks/shop").mkdir(parents=True)
    git(tmp_path, "init")
    git(tmp_path, "commit", "--allow-empty", "-m", "Show {{ 1 + 1 }}\u2028in \x1b[31mred\n\nWhy.")
    return tmp_path


def options(project, entries=(), **config):
    inputs = {"folder": str(project / "stacks/shop"), "build": {}, "build_args": {}}
    inputs["read_files"] = []
    variables = {"preflight_inputs": {"stacks": {"shop": inputs}}}
    variables["groups"] = {"managers": ["m1"]}
    variables["hostvars"] = {"m1": {HOST_INFO: {"sources": {}}}}
    comparison = Comparison(True, [], 0, plan=dict(entries))
    return release_source.record_options(StackConfig("shop", "1", **config), comparison, variables)


def test_a_subject_stays_one_line_of_text_and_a_new_file_is_an_edit(project):
    assert options(project)["source"]["has_edits"] is False
    assert options(project)["source"]["author"] == "Ann"
    (project / "page.html").touch()
    (line,) = as_lines(recorded({"tag": "1", **options(project)}))
    assert line.endswith(r' "Show {{ 1 + 1 }} in \x1b[31mred" with uncommitted edits; db 16, web 1')


def test_a_release_of_values_or_of_older_builds_does_not_claim_the_checkout(project, monkeypatch):
    assert options(project, values_only=True).keys() == {"revision", "files_work"}
    monkeypatch.setattr(release_source, "changed_sources", lambda *_args: ["web"])
    assert "source" not in options(project)


def test_variables_are_recorded_by_name_only(project):
    before, after = (
        {"services": {"web": {"image": "web", "command": [name], "environment": environment}}}
        for name, environment in (
            ("a", {"KEY": "hunter2", "SAME": "1", "OLD": "1"}),
            ("b", {"KEY": "hunter3", "SAME": "1", "NEW": "1"}),
        )
    )
    entry = {"action": "changed", "changes": changes.changed_settings(before, after)["web"]}
    assert options(project, {"web": entry})["variables"] == ["KEY", "NEW", "OLD"]
    assert "variables" not in options(project, {"edge-relay": entry})


@pytest.mark.extended
def test_a_deploy_records_its_checkout(tmp_path):
    git(tmp_path, "init")
    git(tmp_path, "commit", "--allow-empty", "-m", "Show {{ 1 + 1 }}")
    done = release(tmp_path, *UPDATE)
    assert done.code == 0, done.output
    (source,) = (call["args"]["source"] for call in done.calls if "source" in call["args"])
    assert (source["subject"], source["has_edits"]) == ("Show {{ 1 + 1 }}", True)
