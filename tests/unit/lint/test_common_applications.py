"""The examples of docs/common-applications.md pass the lint and do what the page says."""

import re
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import swarmkit
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys import (
    check_definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import jobs, sequence
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import conversion, routes

PAGE = (Path(__file__).resolve().parents[3] / "docs/common-applications.md").read_text("utf-8")
BLOCKS = {
    title: dict(re.findall(r"```yaml\n# (?:added to )?(\S+)\n(.*?)```", text, re.S))
    for title, text in re.findall(r"^## (.*?)\n(.*?)(?=^## |\Z)", PAGE, re.S | re.M)
}
BASE = "Web, worker, migration and database"
# Each row: a section, and the steps of a first release.
SECTIONS = {
    BASE: ["db", "migrate"],
    "WebSockets, gRPC and TCP": ["db", "migrate"],
}
# The page says that the lint asks for these.
NODES = [Node("m1", "manager", 2, 2**32), *(Node(n, "worker", 2, 2**32) for n in ("w1", "w2"))]


def test_every_example_is_tested():
    assert sum(len(BLOCKS[title]) for title in SECTIONS) == PAGE.count("```yaml")


@pytest.mark.parametrize(("title", "order"), SECTIONS.items())
def test_each_example_passes_the_lint_and_starts_in_the_documented_order(title, order):
    files = {one: BLOCKS[one]["docker-compose.yml"] for one in (BASE, title)}
    stack = conversion.read(files, {"DB_PASSWORD": "new"}, str)
    assert stack.findings + stack.remarks == []
    defined = yaml.safe_load({**BLOCKS[BASE], **BLOCKS[title]}["definition.yml"])
    assert check_definition("definition.yml", defined) == []
    labels = routes.labels_of("shop", defined["stack_definition"]["routes"])
    assert labels.keys() <= stack.document["services"].keys()

    document = conversion.completed(stack.document, {}, {}, {}, {}, labels)
    assert list(conversion.mistakes(document, "file")) == []
    swarm = lint.Swarm(free=NODES, stacks=frozenset({"shop", "edge"}))
    found = lint.planned_findings("shop", document, swarm, {}, ())
    found += swarmkit.check("shop", document, NODES)
    assert [str(one) for one in found] == []

    lasting, made = jobs.split(document, [])
    work = sequence.Work(new=frozenset(lasting["services"]))
    steps = jobs.steps("shop", document, made, True, work)
    assert [name for step in steps for name in step["services"]] == order
