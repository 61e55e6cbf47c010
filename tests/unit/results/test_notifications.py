"""What webhooks, Slack, ntfy and JUnit readers get of a release."""

import json
from xml.etree import ElementTree

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.results import junit, notifications
from ansible_collections.monsterstack.swarm.plugins.module_utils.results.notifications import (
    Receiver,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import notifier
from tests.unit.receiver import receiver
from tests.unit.results.test_result_file import JUDGED, OUTCOME, task
from tests.unit.stand_ins import OURS, Stage

WEB = JUDGED["services"]["web"]
GOOD = {**JUDGED, "stack": "shop", "number": 2, "tag": "2.0", "put_back": None}
GOOD |= {"source": None, "restores": None}
BAD = {
    **GOOD,
    "verdict": "rolled_back",
    "services": {"web": {**WEB, "verdict": "rolled_back", "message": "<!channel> & \x1b[0m é"}},
    "put_back": {"number": 1, "tag": "1.0", "verdict": "converged", "source": None},
}


def result(*releases, errors=(), **more):
    run = {"playbook": "site.yml", "started": "now", "seconds": 3.0, "dry_run": False}
    lists = {"errors": list(errors), "unreachable": [], "releases": list(releases), "probes": []}
    return {**run, "succeeded": not errors, **lists, **more}


EVENTS = {
    "a good release": (result(GOOD), ["shop"], ["shop 2.0: released"]),
    "a bad one": (result(BAD, errors=["log"]), ["shop"], ["shop 2.0: release failed"]),
    "one without a verdict": (result(errors=["log"]), ["shop"], ["shop: release failed"]),
    "nothing to deploy": (result(GOOD), [], []),
    "a dry run": (result(GOOD, dry_run=True), ["shop"], []),
}


@pytest.mark.parametrize(("document", "stacks", "titles"), EVENTS.values(), ids=EVENTS)
def test_only_runs_that_really_deploy_send_a_notification(document, stacks, titles):
    events = notifications.events(document, stacks, "")
    assert [event["title"] for event in events] == titles
    assert "log" not in json.dumps(events)


@pytest.mark.parametrize("document", [result(GOOD), result(BAD, errors=["log"])])
def test_a_notification_names_the_unreachable_nodes(document):
    (event,) = notifications.events({**document, "unreachable": ["w2"]}, ["shop"], "")
    assert (event["succeeded"], event["unreachable"]) == (document["succeeded"], ["w2"])
    assert "w2" in event["text"]


def test_each_kind_of_receiver_gets_its_format():
    good, bad = notifications.events(result(GOOD, BAD), ["shop"], "https://ci.example/1")
    with receiver() as (url, posts):
        given = [
            {"webhook": f"{url}/hook"},
            {"slack": f"{url}/slack", "only_failures": True},
            {"ntfy": f"{url}/topic\n", "token": "tk_1", "only_failures": True},
            {"webhook": ""},
        ]
        receivers, findings = notifications.read_receivers("notifications", given)
        assert (findings, notifier.send(receivers, [good, bad])) == ([], [])
    first, second, slack, ntfy = sorted(posts, key=lambda post: post[0])
    assert [json.loads(first[2]), json.loads(second[2])] == [good, bad]
    text = json.loads(slack[2])["text"]
    assert "Rolled back to 1.0." in text
    assert "&lt;!channel&gt; &amp;" in text
    headers = [ntfy[1][name] for name in ("Title", "Priority", "Authorization")]
    assert headers == ["shop 2.0: release failed", "high", "Bearer tk_1"]
    assert ntfy[2].endswith("é\nhttps://ci.example/1")


@pytest.mark.waits
@pytest.mark.extended
def test_failing_receivers_give_warnings_and_do_not_block_the_others():
    events = notifications.events(result(GOOD), ["shop"], "")
    paths = ["/silent", "/broken", "/moved", "/good"]
    with receiver() as (url, posts):
        warnings = notifier.send([Receiver("slack", url + path) for path in paths], events, 5)
    assert sorted(post[0] for post in posts) == sorted(paths)
    assert len(warnings) == 3
    assert not [path for path in paths if path in str(warnings)]


@pytest.mark.parametrize(
    "given",
    [
        "https://a.example/secret",
        ["https://a.example/secret"],
        [{"slak": "https://a.example/secret"}],
        [{"slack": "a.example/secret"}],
        [{"slack": None}],
        [{"webhook": "file:///secret"}],
        [{"webhook": "https://me:secret@a.example/"}],
        [{"webhook": "https://a.example:secret/"}],
        [{"ntfy": "https://a.example/t", "token": "secret\nX-Other: 1"}],
        [{"ntfy": "https://a.example/t", "only_failures": "secret"}],
        [{"ntfy": "https://a.example/t", "on": "secret"}],
    ],
)
def test_an_invalid_receiver_is_rejected_without_printing_its_values(given):
    receivers, (finding,) = notifications.read_receivers("notifications", given)
    assert receivers == []
    assert "secret" not in str(finding)


def test_a_run_notifies_at_its_end_and_survives_a_broken_receiver(tmp_path):
    answers = {
        f"{OURS}._release_plan": [({}, {"work": {"stack": "shop", "deploys": True}})],
        f"{OURS}._release_finish": [({}, {"outcome": OUTCOME})],
    }
    tasks = [task("_release_plan"), task("_release_finish")]
    plays = [
        {"import_playbook": "options.yml", "vars": {"preflight_release": True}},
        {"hosts": "managers", "gather_facts": False, "tasks": tasks},
    ]
    with receiver() as (url, posts):
        given = {"notify": [{"webhook": "{{ base }}/hook"}], "base": url}
        given["notifications"] = [{"slack": "{{ base }}/broken"}]
        done = Stage(tmp_path, answers).play(plays, **given)
    assert done.code == 0, done.output
    assert "HTTP status 500" in done.output
    (body,) = [body for path, _headers, body in posts if path == "/hook"]
    written = json.loads((tmp_path / "artifacts/staged/result.json").read_text())
    assert [json.loads(body)["release"]] == written["releases"]
    assert ElementTree.parse(tmp_path / "artifacts/staged/junit.xml").getroot().get("tests") == "3"


@pytest.mark.parametrize(
    ("document", "failed"),
    [
        (result(GOOD), []),
        (result(BAD, errors=["a\x00b"]), ["run", "release", "service web"]),
        (result(unreachable=["m1"], succeeded=False), ["run"]),
        (result(GOOD, unreachable=["w1"]), []),
    ],
)
def test_the_junit_report_marks_failed_runs_releases_and_services(document, failed):
    root = ElementTree.fromstring(junit.report(document))
    assert [case.get("name") for case in root.iterfind(".//testcase[failure]")] == failed
    assert root.get("failures") == str(len(failed))
