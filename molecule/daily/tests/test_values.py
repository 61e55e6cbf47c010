"""A colleague rotates secrets with `env set`, and the first clone cannot undo that."""

import os
import shutil
import subprocess
import sys
import time

import pytest

from tests.machines.cluster import PROJECT, cluster
from tests.machines.command import monsterstack
from tests.machines.daily import SECRET_KEY, STACK
from tests.unit.cli import test_terminal as terminals

pytestmark = pytest.mark.machines

STAGING = f"{STACK}-staging"
NEW = {STACK: "new-key of 'production' $1", STAGING: "new-key of staging\nin two lines"}
VARIABLES = {name: text for name, text in os.environ.items() if not name.startswith("ANSIBLE_")}
VARIABLES["PYTHONPATH"] = f"{PROJECT}/cli:{PROJECT}/collections"


def git(folder, *words):
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
    subprocess.run(["git", "-C", folder, *identity, *words], check=True, capture_output=True)


def set_key(folder, stack, key):
    command = [sys.executable, "-m", "monsterstack", "env", "set", "SECRET_KEY", "--stack", stack]
    subprocess.run(command, cwd=folder, env=VARIABLES, input=f"{key}\n", text=True, check=True)


def succeed(folder, *words):
    run = monsterstack(folder, *words)
    assert run.code == 0, run.output
    assert "new-key" not in run.everything
    return run


def export(site):
    site.write(".gitignore", f"{(site.folder / '.gitignore').read_text()}/.env\n")
    site.succeed("export-credentials")


def running_key(site, stack):
    container = f"$(docker ps -qlf name={stack}_web -f health=healthy -f health=none)"
    return site.node.run(f"docker exec {container} printenv SECRET_KEY").removesuffix("\n")


def test_a_colleagues_clone_rotates_a_secret_in_production_and_in_staging(site, undo, tmp_path):
    export(site)
    site.succeed("add-staging", "staging.shop.test")
    undo(site.succeed, "teardown", STAGING, "--volumes", "--yes")
    site.succeed("deploy", "--stack", STAGING)
    assert running_key(site, STACK) == SECRET_KEY != running_key(site, STAGING)
    git(site.folder, "init")
    git(site.folder, "add", "--all")
    git(site.folder, "commit", "--message", "Deploy the shop")

    clone = tmp_path / STACK
    git(tmp_path, "clone", site.folder, clone)
    shutil.copy(site.folder / ".vault-password", clone)
    assert not (clone / ".env").exists()
    for stack, key in NEW.items():
        set_key(clone, stack, key)
        assert succeed(clone, "deploy", "--stack", stack).verdicts["web"] == "converged"
    assert {stack: running_key(site, stack) for stack in NEW} == NEW
    git(clone, "commit", "--all", "--message", "Rotate the keys")
    files = [file for file in clone.rglob("*") if file.is_file()]
    assert not [file for file in files if b"new-key" in file.read_bytes()]

    # The first clone's .env still has the old key.
    git(site.folder, "pull", clone)
    tasks = cluster().stack_tasks(STACK)
    for command in ("deploy", "apply"):
        run = succeed(site.folder, command, "--stack", STACK)
        assert "[env-vault]" not in run.everything
        assert SECRET_KEY not in run.everything
    assert (cluster().stack_tasks(STACK), running_key(site, STACK)) == (tasks, NEW[STACK])


def test_a_release_in_a_terminal_takes_the_edited_file_when_its_user_says_so(site, monkeypatch):
    monkeypatch.setattr(terminals, "PATIENCE", 900)
    export(site)
    site.edit(".env", SECRET_KEY, "new-key-from-the-disk")
    with terminals.in_terminal(["deploy"], cwd=site.folder, env=VARIABLES) as terminal:
        terminal.expect(r"(?s)SECRET_KEY.*yes/no")
        time.sleep(1)  # Ansible discards what is typed before it reads
        terminal.type("yes\r")
        assert terminal.wait() == 0, terminal.text
    assert running_key(site, STACK) == "new-key-from-the-disk"
    (site.folder / ".env").unlink()
    assert succeed(site.folder, "deploy").changed == 0
