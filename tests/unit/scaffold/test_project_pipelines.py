"""Who gets the production key in a project's pipelines, and how previews come and go."""

import json
import os
import re
import shutil
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.project import EXAMPLE

GITHUB = yaml.safe_load((EXAMPLE / ".github/workflows/deploy.yml").read_text())
HEADER, GITLAB = yaml.safe_load_all((EXAMPLE / ".gitlab-ci.yml").read_text())
TOKEN = "the-job-token"
# Lines of status.yml, from a cluster with two previews of each platform and another stack's.
STATUS = """SERVICE          TASKS  TAG      IMAGE   PORTS  UPDATE
shop_web         2/2    1.0      web:1   -      -
shop-mr-7_web    2/2    1.0      web:1   -      -
shop-mr-8_web    0/2    1.0      web:1   -      -
shop-pr-7_web    2/2    1.0      web:1   -      -
shop-pr-8_web    0/2    1.0      web:1   -      -
my-shop-mr-9_web 2/2    1.0      web:1   -      -
"""


def test_github_gives_secrets_only_to_single_steps_in_the_protected_environment():
    assert "secrets." not in json.dumps({**GITHUB, "jobs": None})
    with_secrets = set()
    for name, job in GITHUB["jobs"].items():
        assert "secrets." not in json.dumps({**job, "steps": None})
        for step in job["steps"]:
            assert "${{" not in step.get("run", "")
            if "secrets." in json.dumps(step):
                with_secrets.add(name)
                assert step["run"].startswith(("ci/playbook ", "ci/previews prune", "ci/doctor"))
                environment = job["environment"]
                assert environment == "production" or environment["name"] == "production"
                assert "'pull_request'" not in job["if"]
    assert set(GITHUB["jobs"]) - with_secrets == {"check"}


def test_gitlab_runs_only_the_lint_for_a_merge_request():
    jobs = {name: job for name, job in GITLAB.items() if "script" in job and name[0] != "."}
    excluded = '$CI_PIPELINE_SOURCE != "merge_request_event" && '
    assert [
        name
        for name, job in jobs.items()
        for rule in job.get("rules") or GITLAB[job["extends"]]["rules"]
        if not rule["if"].startswith(excluded) and rule["if"] != '$CI_PIPELINE_SOURCE == "schedule"'
    ] == ["lint"]


def test_a_schedule_on_gitlab_releases_nothing():
    def holds(rule):  # Bash reads these conditions as GitLab does
        script = f"CI_PIPELINE_SOURCE=schedule; [[ {rule['if']} ]]"
        return subprocess.run(["bash", "-c", script], check=False).returncode == 0

    jobs = {name: job for name, job in GITLAB.items() if "rules" in job and name != "workflow"}
    assert [n for n in jobs if any(map(holds, jobs[n]["rules"]))] == ["doctor", "prune-previews"]


@pytest.mark.parametrize(
    ("code", "level", "check", "fails"),
    [
        (0, "warning", "cluster-certificates", True),
        (0, "warning", "stack-updates", False),
        (0, "notice", "host-updates", False),
        (2, "error", "node-paths", True),
    ],
)
def test_the_scheduled_doctor_fails_for_errors_and_expiries(tmp_path, code, level, check, fails):
    shutil.copytree(EXAMPLE / "ci", tmp_path / "ci")
    report = json.dumps({"findings": [{"level": level, "check": check}]})
    script = f"#!/bin/sh\nmkdir artifacts; echo '{report}' >${{3#report=}}; exit {code}\n"
    (tmp_path / "ci/playbook").write_text(script)
    assert bool(subprocess.run([tmp_path / "ci/doctor"], check=False).returncode) is fails


def test_a_push_cannot_cancel_a_waiting_rollback():
    assert GITLAB["workflow"]["auto_cancel"] == {"on_new_commit": "none"}
    assert GITHUB["concurrency"].startswith("${{ github.event_name }}-")
    jobs = GITHUB["jobs"]
    assert [name for name in jobs if "concurrency" in jobs[name]] == ["release", "rollback"]


@pytest.mark.parametrize(
    ("value", "accepted"),
    [("", True), ("previous", True), ("12", True), ("1 force=true", False), ("{{ 1 }}", False)],
)
def test_a_rollback_takes_only_previous_or_a_number(value, accepted):
    script = GITHUB["jobs"]["rollback"]["steps"][0]["run"]
    environment = {**os.environ, "RELEASE": value}
    done = subprocess.run(["bash", "-ec", script], env=environment, check=False)
    assert (done.returncode == 0) is accepted
    assert bool(re.search(HEADER["spec"]["inputs"]["rollback"]["regex"], value)) is accepted


class Runner:
    """A checkout of main, its remote with request 7, and the platform's API on loopback."""

    def __init__(self, folder, kind, url, responses):
        self.folder, self.kind, self.responses = folder, kind, responses
        (folder / "ci").mkdir()
        shutil.copy(EXAMPLE / "ci/previews", folder / "ci")
        (folder / "status").write_text(STATUS)
        (folder / "calls").touch()
        (folder / "ci/playbook").write_text(
            '#!/bin/sh\n[ "$1" != status ] || exec cat status\n'
            'echo "$PREVIEW $*" >>calls\n[ "$PREVIEW" != "$FAILS" ]\n'
        )
        (folder / "ci/playbook").chmod(0o755)
        self.environment = {"PATH": os.environ["PATH"]}
        if kind == "pr":
            self.requests, self.refs = "/repos/a/b/pulls", "refs/pull"
            self.environment |= {"GITHUB_ACTIONS": "true", "GITHUB_API_URL": url}
            self.environment |= {"GITHUB_REPOSITORY": "a/b", "GITHUB_TOKEN": TOKEN}
            self.environment |= {"GITHUB_ACTOR": "someone"}
            self.role("maintain")
        else:
            self.requests, self.refs = "/projects/1/merge_requests", "refs/merge-requests"
            self.environment |= {"CI_API_V4_URL": url, "CI_PROJECT_ID": "1", "CI_JOB_TOKEN": TOKEN}

    def role(self, name):
        self.responses["/repos/a/b/collaborators/someone/permission"] = {"role_name": name}

    def states(self, states):
        self.responses |= {f"{self.requests}/{n}": {"state": one} for n, one in states.items()}

    def git(self, *words):
        who = ("-c", "user.name=test", "-c", "user.email=test@example.com")
        return subprocess.check_output(["git", *who, *words], cwd=self.folder, text=True).strip()

    def commits(self):
        """Return main's commit, and the older and the newest one of the request."""
        self.git("init", "-q")
        self.git("remote", "add", "origin", str(self.folder))
        found = []
        for message in ("main", "reviewed", "pushed later"):
            self.git("commit", "-q", "--allow-empty", "-m", message)
            found.append(self.git("rev-parse", "HEAD"))
        self.git("update-ref", f"{self.refs}/7/head", "HEAD")
        self.git("reset", "-q", "--hard", found[0])
        return found

    def succeeds(self, command, **variables):
        done = subprocess.run(
            [self.folder / "ci/previews", command],
            env=self.environment | variables,
            capture_output=True,
            text=True,
            check=False,
        )
        assert "Traceback" not in done.stderr
        assert TOKEN not in done.stdout + done.stderr
        return done.returncode == 0

    def removed(self):
        calls = [line.split() for line in (self.folder / "calls").read_text().splitlines()]
        for name, *words in calls:
            assert words[:5] == ["teardown", "-e", f"confirm={name}", "-e", "volumes=true"]
        return [int(name.removeprefix(f"shop-{self.kind}-")) for name, *_words in calls]


@pytest.fixture(params=["mr", "pr"], ids=["GitLab", "GitHub"])
def runner(request, tmp_path):
    responses = {}

    class Api(BaseHTTPRequestHandler):
        def do_GET(self):
            known = self.headers["JOB-TOKEN"] == TOKEN
            known = known or self.headers["Authorization"] == f"Bearer {TOKEN}"
            self.send_response(401 if not known else 200 if self.path in responses else 404)
            self.end_headers()
            self.wfile.write(json.dumps(responses.get(self.path)).encode())

    with HTTPServer(("127.0.0.1", 0), Api) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield Runner(tmp_path, request.param, f"http://127.0.0.1:{server.server_port}", responses)
        server.shutdown()


def test_only_the_approved_commit_is_checked_out(runner):
    main, older, newest = runner.commits()
    for number, commit in (("7", older), ("7", newest[:8]), ("8", newest), ("7, a: b", newest)):
        assert not runner.succeeds("checkout", PREVIEW_NUMBER=number, PREVIEW_COMMIT=commit)
    assert runner.git("rev-parse", "HEAD") == main
    assert runner.succeeds("checkout", PREVIEW_NUMBER="7", PREVIEW_COMMIT=newest)
    assert runner.git("rev-parse", "HEAD") == newest


@pytest.mark.parametrize("runner", ["pr"], indirect=True)
@pytest.mark.parametrize("actor", ["someone", "github-actions[bot]"])
def test_write_access_on_github_approves_no_preview(runner, actor):
    main, _older, newest = runner.commits()
    runner.role("write")
    given = {"PREVIEW_NUMBER": "7", "PREVIEW_COMMIT": newest, "GITHUB_ACTOR": actor}
    assert not runner.succeeds("checkout", **given)
    assert runner.git("rev-parse", "HEAD") == main


def test_previews_of_closed_requests_are_removed_even_without_a_service(runner):
    running, merged = ("open", "closed") if runner.kind == "pr" else ("opened", "merged")
    runner.states({7: running, 8: merged, 9: "closed", 10: "closed"})
    assert runner.succeeds("prune", PREVIEW_NUMBER="10")
    assert runner.removed() == [8, 10]


def test_a_failed_removal_does_not_stop_the_pruning_of_other_previews(runner):
    runner.states({7: "closed", 8: "closed"})
    assert not runner.succeeds("prune", FAILS=f"shop-{runner.kind}-7")
    assert runner.removed() == [7, 8]


def test_no_preview_is_removed_if_the_api_or_the_status_request_fails(runner):
    assert not runner.succeeds("prune")
    runner.states({7: "closed", 8: "closed"})
    assert not runner.succeeds("prune", GITHUB_TOKEN="expired", CI_JOB_TOKEN="expired")
    (runner.folder / "status").unlink()
    assert not runner.succeeds("prune")
    assert runner.removed() == []
