"""A file that another task has with equal content blocks no release."""

from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import (
    container_data as checks,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_twins,
    container_writes,
)
from tests.unit.volumes import test_container_writes
from tests.unit.volumes.test_container_writes import LATER, SQLITE, Container

web = test_container_writes.web
STYLE = "/app/static/site.css"


@pytest.fixture
def twin(web, tmp_path):
    """Another task of the service, on another node."""
    (tmp_path / "twin").mkdir()
    other = Container(tmp_path / "twin")
    other.ctimes = web.ctimes
    other.inspected["Id"] = "c2"
    other.inspected["Config"]["Labels"][container_writes.TASK] = "t2"
    return other


def onto_one_node(web, twin):
    web.api["/containers/c2/json"] = twin.inspected
    web.api["/containers/json?all=true"] = [
        {"Id": one.inspected["Id"], "Labels": one.inspected["Config"]["Labels"]}
        for one in (web, twin)
    ]


def verdict(web, twin, place):
    """Return what a release does about web's files."""
    facts = {}
    if place == "another node":
        facts["w1"] = {checks.FACT: [asdict(twin.scan())]}
    else:
        twin.inspected["State"]["Running"] = place == "running"
        onto_one_node(web, twin)
    facts["m1"] = {checks.FACT: [asdict(web.scan())]}
    losses = checks.losses(checks.scanned(facts)[-1], {}, ())
    return (
        "rejects" if any(one.needs_consent for one in losses) else "saves" if losses else "passes"
    )


# The task's files and the twin's, each with its second and its content.
CASES = {
    "made at each start": ({STYLE: (10, b"a")}, {STYLE: (40, b"a")}, "passes"),
    "a schema": ({"/app/db": (10, SQLITE)}, {"/app/db": (10, SQLITE)}, "passes"),
    "made at the first request": ({STYLE: (LATER, b"a")}, {STYLE: (LATER, b"a")}, "saves"),
    "copied from the other task": ({STYLE: (60, b"a")}, {STYLE: (LATER, b"a")}, "saves"),
    "a copied database": ({"/app/db": (60, SQLITE)}, {"/app/db": (LATER, SQLITE)}, "saves"),
    "a key of each task": ({"/app/key": (10, b"a")}, {"/app/key": (10, b"b")}, "rejects"),
    "another name": ({"/app/a": (10, b"a")}, {"/app/b": (10, b"a")}, "rejects"),
    "an upload beside it": (
        {STYLE: (10, b"a"), "/app/static/a.jpg": (20, b"a")},
        {STYLE: (10, b"a")},
        "rejects",
    ),
    "rows in the log": (
        {"/app/db": (10, SQLITE), "/app/db-wal": (20, b"rows")},
        {"/app/db": (10, SQLITE)},
        "rejects",
    ),
}


@pytest.mark.parametrize("place", ["running", "ended", "another node"])
@pytest.mark.parametrize(("own", "others", "expected"), CASES.values(), ids=CASES)
def test_only_equal_files_pass(web, twin, own, others, expected, place):
    for container, files in ((web, own), (twin, others)):
        for path, (second, content) in files.items():
            container.write(path, second, content)
    assert verdict(web, twin, place) == expected


@pytest.mark.parametrize("place", ["running", "another node"])
@pytest.mark.parametrize("cause", ["another service", "the limit"])
def test_an_equal_file_rejects_without_a_valid_comparison(web, twin, monkeypatch, place, cause):
    for container in (web, twin):
        container.write(STYLE, 10)
    if cause == "the limit":
        monkeypatch.setattr(container_twins, "MOST_BYTES", 0)
    else:
        twin.inspected["Config"]["Labels"][container_writes.SERVICE] = "shop_worker"
    assert verdict(web, twin, place) == "rejects"
