"""In a project from `init`, a changed value keeps the automatic tag, so nothing is built."""

import json
import os
import subprocess

import pytest

from tests.unit.scaffold.test_addition import run
from tests.unit.scaffold.test_compose_project import CLONE
from tests.unit.stand_ins import PROJECT

WEB = {"build": {"context": ".", "args": ["COLOUR"]}, "expose": [80], "env_file": [".env"]}


def git(folder, *words):
    subprocess.run(["git", "-C", folder, *words], check=True, capture_output=True)


def tag_of(folder):
    """Return the tag that a deploy gives the sources."""
    play = {
        "hosts": "managers",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/common.yml")],
        "vars": {"release_pull": True},
        "tasks": [{"ansible.builtin.debug": {"msg": "<{{ __inputs.tag }}>"}}],
    }
    file = folder.parent / "play.yml"
    file.write_text(json.dumps([play]))
    variables = {name: text for name, text in os.environ.items() if not name.startswith("ANSIBLE_")}
    variables |= CLONE | {"ANSIBLE_STDOUT_CALLBACK": "default"}
    variables["ANSIBLE_COLLECTIONS_PATH"] = str(PROJECT / "collections")
    done = subprocess.run(
        ["ansible-playbook", file],
        cwd=folder,
        env=variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert "<auto-" in done.stdout, done.stdout + done.stderr
    return done.stdout.partition("<auto-")[2].partition(">")[0]


@pytest.mark.extended
@pytest.mark.parametrize(
    ("copied", "is_in_git"), [(".", False), ("app.py", True)], ids=["untracked", "not copied"]
)
def test_only_a_value_that_the_build_reads_changes_the_tag(tmp_path, copied, is_in_git):
    (folder := tmp_path / "blog").mkdir()
    (folder / "compose.yml").write_text(json.dumps({"services": {"web": WEB}}))
    (folder / "Dockerfile").write_text(f"FROM python:3\nARG COLOUR\nCOPY {copied} /app/\n")
    (folder / "app.py").write_text("print(1)\n")
    (folder / ".env").write_text("TITLE=one\nCOLOUR=red\n")
    git(folder, "init")
    git(folder, "add", ".env" if is_in_git else "app.py")
    run(folder, "init", ".", "--host", "root@192.0.2.11", "--domain", "blog.test")
    first = tag_of(folder)

    (folder / ".env").write_text("TITLE=two\nCOLOUR=red\n")
    run(folder, "env", "set", "TITLE=three")
    assert tag_of(folder) == first

    run(folder, "env", "set", "COLOUR=blue")
    assert tag_of(folder) != first
