"""A release's message names its commit, and new certificates are no release worth a message."""

import json
import re

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.release import changes
from ansible_collections.monsterstack.swarm.plugins.module_utils.results import notifications
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.run_result import RunResult
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)
from tests.unit.function_stand_ins import WAIT
from tests.unit.playing import PROJECT
from tests.unit.receiver import receiver
from tests.unit.records.test_source import git
from tests.unit.release import test_role
from tests.unit.release.test_recordings import OURS, UPDATE, release
from tests.unit.results.test_run_result import BACK, BAD, GOOD, finished, plan

FIX = {"commit": "f" * 40, "subject": "Fix the total", "has_edits": False, "author": "Ann"}
FIX |= {"sha256": ""}
NEWER = {"commit": "a" * 40, "subject": "Add a page", "has_edits": True, "author": "Bob"}
OF_FIX = 'commit ffffffff "Fix the total", by Ann.'
OF_NEWER = 'From commit aaaaaaaa "Add a page" with uncommitted edits, by Bob.'


def with_keys(step, **more):
    module, args, answer = step
    return module, args, answer | more


def events(*steps, errors=()):
    result = RunResult("deploy.yml", "now")
    for module, args, answer in steps:
        result.take(module, "m1", args, answer)
    return notifications.events(result.document(1, True, errors, []), result.announced, "")


READ = ("_stack_release", {}, {"release": {"stack": "shop", "source": FIX}})
MESSAGES = {
    "a release": ([with_keys(finished(*GOOD), record={"source": NEWER})], [OF_NEWER]),
    "a rollback": (
        [with_keys(finished(*GOOD), record={"source": FIX, "restores": 4})],
        ["It returns to release 4.", f"From {OF_FIX}"],
    ),
    "a bad release": (
        [READ, with_keys(finished(*BAD, rollback=BACK), record={"source": NEWER})],
        [OF_NEWER, "Rolled back to 1.0.", f"That is {OF_FIX}"],
    ),
    "a failed job": (
        [with_keys(finished(None, None, "failed"), attempt={"source": NEWER})],
        [OF_NEWER],
    ),
    "a record of version 1": (
        [with_keys(finished(*GOOD), record={"commit": "f" * 40})],
        ["From commit ffffffff, edits unknown."],
    ),
    "no git": ([with_keys(finished(*GOOD), record={})], []),
}


@pytest.mark.parametrize(("steps", "lines"), MESSAGES.values(), ids=MESSAGES)
def test_a_message_names_the_commits(steps, lines):
    (event,) = events(plan(), *steps)
    assert event["text"].splitlines()[:-1] == lines


@pytest.mark.parametrize("kind", ["webhook", "slack", "ntfy"])
@pytest.mark.parametrize("field", ["subject", "author"])
def test_a_commits_text_mentions_nobody_and_stays_one_line_outside_the_headers(kind, field):
    source = FIX | {field: "<!channel> @everyone <users/all> é\r\nPriority: max\x1b[0m"}
    (event,) = events(plan(), with_keys(finished(*GOOD), record={"source": source}))
    headers, body = notifications.request(notifications.Receiver(kind, "u"), event)
    text = body.decode() if kind == "ntfy" else json.loads(body)["text"]
    assert "é Priority: max\\x1b" in text
    assert not re.search(r"@\w|<[!\w]", text)
    assert "max" not in str(headers)
    assert event["release"]["source"] == source


@pytest.mark.extended
def test_a_failed_migration_names_the_checkout_and_the_commit_that_runs_again(tmp_path):
    git(tmp_path, "init")
    git(tmp_path, "commit", "--allow-empty", "-m", "Show {{ 1 + 1 }}")
    bad = {"verdict": "failed", "report": [], "services": {"migrate": test_role.SERVICE}}
    last = test_role.LAST | {"release": {"number": 1, "stack": "shop", "source": FIX}}
    answers = {
        WAIT: [({"job": True}, bad), ({}, test_role.GOOD)],
        f"{OURS}._stack_release": [({"release": 1}, last)],
    }
    steps = [step | {"changed": ["db"]} for step in (test_role.STEP, test_role.JOB)]
    with receiver() as (url, posts):
        given = {"compared": {"steps": steps}, "notifications": [{"webhook": url}]}
        done = release(tmp_path, *UPDATE, more=answers, **given)
    assert done.code == 2, done.output
    (event,) = (json.loads(body) for _path, _headers, body in posts)
    tried, _back, running = event["text"].splitlines()[:3]
    assert tried.endswith(' "Show {{ 1 + 1 }}" with uncommitted edits, by Ann.')
    assert running == f"That is {OF_FIX}"


def edge_plan(*secrets, stack="edge", reasons=("config",)):
    """Return the plan that gives the bundled edge other values for these secrets."""
    document = yaml.safe_load((PROJECT / "stacks/edge/docker-stack.yml").read_text())
    kept = ("image", "secrets")
    services = {
        name: {key: body[key] for key in kept if key in body}
        for name, body in document["services"].items()
    }
    document = {"services": services, "secrets": document["secrets"]}
    old = {name: f"edge_{name}_1" for name in document["secrets"]}
    new = old | {name: f"edge_{name}_2" for name in secrets}
    found = changes.changed_settings(*(complete_stack(document, secrets=one) for one in (old, new)))
    entries = {
        name: {"action": "changed", "reasons": list(reasons), "changes": settings}
        if settings
        else {"action": "unchanged", "reasons": [], "changes": []}
        for name, settings in found.items()
    }
    return with_keys(plan(stack), plan=entries)


EDGE_GOOD, RELEASED = finished(*GOOD, "edge"), ["edge 1.0: released"]
EDGE = {
    "a name for ACME": ([edge_plan("names"), EDGE_GOOD], []),
    "a certificate": ([edge_plan("names", "certificates"), EDGE_GOOD], []),
    "another secret too": ([edge_plan("names", "dns_token"), EDGE_GOOD], RELEASED),
    "an image too": ([edge_plan("names", reasons=["image", "config"]), EDGE_GOOD], RELEASED),
    "after another release": ([plan("edge"), EDGE_GOOD, edge_plan("names")], RELEASED),
    "a failure": ([edge_plan("names"), finished(*BAD, "edge")], ["edge 2.0: release failed"]),
    "no verdict": ([edge_plan("names")], ["edge: release failed"]),
    "another stack": ([edge_plan("names", stack="shop"), finished(*GOOD)], ["shop 1.0: released"]),
}


@pytest.mark.parametrize(("steps", "titles"), EDGE.values(), ids=EDGE)
def test_new_certificates_alone_are_announced_only_if_they_fail(steps, titles):
    assert [event["title"] for event in events(*steps, errors=["log"])] == titles
