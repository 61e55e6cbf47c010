"""The judge of the benchmark of applications finds each kind of defect."""

import re

import pytest

from benchmarks.stack_files.applications import listed
from benchmarks.stack_files.judge import Attempt, Needs, Verdict, defects

NEEDS = Needs(
    "a/b",
    "products",
    "",
    ["prod.yml"],
    ["web:80"],
    env={"web": {"URL": "https://.*"}},
    absent={"web": {"runserver": "development"}},
)
THEIRS = {"web": {"environment": {"URL": "http://localhost"}, "volumes": [{"target": "/data"}]}}
LABELS = {"a.rule": "Host(`app.example.com`)", "a.server.port": "80"}
GOOD = {**THEIRS["web"], "environment": {"URL": "https://a"}, "deploy": {"labels": LABELS}}
# Each row: a change to the service, one to the attempt, and a message that names the defect.
WRONG = {
    "an address": ({"environment": {"URL": "http://localhost"}}, {}, "Set URL."),
    "a port": ({"ports": ["5432:5432"]}, {}, "5432 stays public"),
    "a server": ({"labels": {"a": "runserver"}}, {}, "a development server"),
    "a route": ({"deploy": {"labels": {**LABELS, "a.server.port": "81"}}}, {}, "or web:80"),
    "a file": ({}, {"files": ["dev.yml"]}, "There is prod.yml too."),
    "a lost service": ({}, {"theirs": {**THEIRS, "db": {}}}, "db is left out"),
}


def verdict(body=None, **more):
    given = {"theirs": THEIRS, "ours": {"web": {**GOOD, **(body or {})}}, "files": ["prod.yml"]}
    attempt = Attempt(**{**given, **more})
    return Verdict.of(list(defects(NEEDS, attempt)), attempt)


@pytest.mark.parametrize(("body", "more", "message"), WRONG.values(), ids=WRONG)
def test_a_defect_is_silent_unless_a_message_names_it(body, more, message):
    assert verdict(body, **more, output="Error: BASE_URL") is Verdict.SILENT
    assert verdict(body, **more, output=message) is Verdict.TOLD


def test_only_an_accepted_stack_without_hidden_changes_counts_as_working():
    assert verdict() is Verdict.WORKS
    assert verdict(is_rejected=True) is Verdict.TOLD
    assert verdict(ours={}, is_rejected=True, output="a.yml: correct it") is Verdict.TOLD
    assert verdict(ours={}, is_rejected=True, output="Traceback") is Verdict.SILENT
    assert verdict(has_edited=True) is Verdict.SILENT
    assert verdict({"volumes": []}) is Verdict.SILENT
    assert verdict({"user": "root"}) is Verdict.SILENT


def test_half_of_the_projects_are_templates_and_all_patterns_compile():
    assert [needs.kind for needs in listed()] == ["templates"] * 15 + ["products"] * 15
    for needs in listed():
        for patterns in (*needs.env.values(), *needs.absent.values(), needs.unmet):
            assert all(map(re.compile, patterns.values()))
