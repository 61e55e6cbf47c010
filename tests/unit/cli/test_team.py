"""Two clones of a project with a real vault: a merge, and a colleague who joins and leaves."""

import os
import shutil
import subprocess

import pytest

from tests.unit import team_manual
from tests.unit.cli.test_env import VAULT, attempt, project
from tests.unit.cli.test_terminal import in_terminal
from tests.unit.records.test_source import git
from tests.unit.scaffold.test_addition import run

pytestmark = pytest.mark.extended


def commit(folder, subject):
    git(folder, "add", "--all")
    git(folder, "commit", "--message", subject)


@pytest.fixture
def ann(tmp_path):
    folder = tmp_path / "ann"
    folder.mkdir()
    project(folder)
    (folder / ".gitignore").write_text(".env*\n.vault-password\ncredentials\nartifacts\n")
    run(folder, "export-credentials")
    git(folder, "init", "--initial-branch=main")
    commit(folder, "Begin")
    return folder


def test_a_conflict_is_named_and_merged_with_one_question(ann):
    git(ann, "switch", "--create", "feature")
    run(ann, "env", "set", "WORKERS=4", "TITLE=of-the-feature")
    commit(ann, "Add workers")
    git(ann, "switch", "main")
    run(ann, "env", "set", "API_KEY=replaced", "TITLE=of-main")
    commit(ann, "Replace the key")
    with pytest.raises(subprocess.CalledProcessError):
        git(ann, "merge", "feature")
    conflict = (ann / VAULT).read_text()

    for words in (["rollback"], ["env", "list"], ["logs"]):
        output = attempt(ann, *words).stdout
        assert (VAULT in output, "`monsterstack env merge`" in output) == (True, True), output
    direct = ["! ansible-playbook monsterstack.swarm.rollback"]
    collections = {"ANSIBLE_COLLECTIONS_PATH": f"{team_manual.ROOT}/collections"}
    assert "`monsterstack env merge`" in team_manual.follow(direct, ann, env=collections)

    done = attempt(ann, "env", "merge")
    assert (done.returncode, (ann / VAULT).read_text()) == (1, conflict)
    assert done.stdout.count("Both sides") == 1, done.stdout
    assert ("TITLE in .env" in done.stdout, "of-main" in done.stdout) == (True, False)
    assert "Would merge" in run(ann, "env", "merge", "--ours", "TITLE", "--dry-run")
    variables = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")}
    with in_terminal(["env", "merge"], cwd=ann, env=variables) as terminal:
        terminal.expect(r'theirs: commit \w+ "Add workers" by Ann sets it\s+Take .*\[y/n\]')
        terminal.type("y\n")
        assert terminal.wait() == 0, terminal.text
    listed = run(ann, "env", "list", "--show-values")
    assert "API_KEY=replaced\nTITLE=of-the-feature\nWORKERS=4\n" in listed
    assert "Warning" not in listed
    assert run(ann, "env", "merge") == "No vault file has a conflict.\n"


def test_the_manual_gives_a_colleague_a_login_and_takes_only_that_one_away(tmp_path):
    """A script takes the place of ssh, and runs the command in the server's home folder."""
    for name in ("bin", "laptop/.ssh", "server/.ssh"):
        (tmp_path / name).mkdir(parents=True)
    for name in ("ann", "ben", "ruben"):
        words = ["-t", "ed25519", "-N", "", "-C", f"{name}@laptop", "-f", tmp_path / name]
        subprocess.run(["ssh-keygen", "-q", *words], check=True)
    (tmp_path / "ben").unlink()
    keys = tmp_path / "server/.ssh/authorized_keys"
    others = "".join((tmp_path / f"{name}.pub").read_text() for name in ("ann", "ruben"))
    keys.write_text(others)
    script = f'for last; do :; done; cd {tmp_path}/server && HOME=$PWD sh -c "$last"'
    (tmp_path / "bin/ssh").write_text(f'#!/bin/sh\n[ "$1" = -V ] && exit\n{script}\n')
    (tmp_path / "bin/ssh").chmod(0o755)
    laptop = tmp_path / "laptop"
    env = {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "HOME": str(laptop)}
    team_manual.follow(team_manual.ADD_KEY, laptop, env=env)
    assert keys.read_text() == others + (tmp_path / "ben.pub").read_text()
    team_manual.follow(team_manual.REMOVE_KEY, laptop, env=env)
    assert keys.read_text() == others


def test_the_manual_lets_a_colleague_read_the_values_until_he_leaves(ann, tmp_path):
    shutil.copy(ann / ".vault-password", tmp_path / "vault-password")
    assert "API_KEY" in team_manual.follow(team_manual.CLONE, tmp_path, URL=ann)
    ben = tmp_path / "shop"
    offline = [*team_manual.NEW_PASSWORD, team_manual.NEW_SECRET[0].removesuffix(" --deploy")]
    team_manual.follow(offline, ann, typed="after-ben")
    assert (ann / ".vault-password").stat().st_mode & 0o077 == 0
    commit(ann, "Change the vault password")
    git(ben, "pull")
    done = attempt(ben, "env", "list", "--show-values")
    assert (done.returncode, "after-ben" in done.stdout) == (1, False)
    shutil.copy(ann / ".vault-password", ben)
    assert "STRIPE_KEY=after-ben" in run(ben, "env", "list", "--show-values")
