"""The advice for a variable gives the service that value, if it is followed as printed."""

import re
import shlex

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.env_advice import (
    to_set,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.model import (
    Application,
)
from tests.unit.env.test_reach import OLD, OTHER_FILE, OWN, SERVER, opened, overriding

ARGUMENT = 'services:\n  web: {{build: {{context: ., args: {{A: "{}"}}}}, env_file: .env}}\n'
PROJECTS = {
    "an env file": {},
    "another variable": {"web": 'environment: {A: "${B}"}', "dotenv": "A=1\nB=old\n"},
    "two env files": {"compose": OTHER_FILE, "files": {"web.env": "A=own\n"}},
    "a worker's own value": {"worker": OWN},
    "a copy of the value": {"db": OLD},
    "an override with the new value": {"server": overriding("worker", value="new")},
    "an override with another value": {"server": overriding("db")},
    "a build argument": {"compose": ARGUMENT.format("${B}"), "dotenv": "A=old\nB=old\n"},
}


def advice(root, project, is_argument=False):
    values = opened(root, **project)
    planned = {root / key: text for key, text in values.stored.texts.items()}
    application = Application([root / "compose.yml", root / SERVER], values.given, planned)
    return to_set(application, application.services["web"], "A", "new", is_argument)


@pytest.mark.parametrize("name", PROJECTS)
def test_the_advice_works_as_printed(tmp_path, monkeypatch, name):
    monkeypatch.chdir(tmp_path)
    project, is_argument = dict(PROJECTS[name]), name == "a build argument"
    text = advice(tmp_path, project, is_argument)
    for file, number in re.findall(r"([\w./]+):(\d+)", text):
        lines = (tmp_path / file).read_text().splitlines(keepends=True)
        lines[int(number) - 1] = re.sub(r'A: [\w"]+', 'A: "${A}"', lines[int(number) - 1])
        project["server" if file == SERVER else "compose"] = "".join(lines)
    assignment, *file = shlex.split(re.findall("`monsterstack env set (.*)`", text)[0])
    change = opened(tmp_path, **project).set(dict([assignment.split("=")]), "".join(file[1:]))
    project["files"] = {**project.get("files", {}), **change.texts}
    read = opened(tmp_path, **project).plain.read
    web = read.document["services"]["web"]
    assert (read.builds["web"]["args"] if is_argument else web["environment"])["A"] == "new"


def test_no_command_is_advised_where_it_cannot_work(tmp_path):
    assert advice(tmp_path, {"server": overriding("web")}) == ""
    assert advice(tmp_path, {"compose": ARGUMENT.format("fixed")}, is_argument=True) == ""
    assert advice(tmp_path, {"given": {"A": "given"}}) == "give A the value new in the inventory"
