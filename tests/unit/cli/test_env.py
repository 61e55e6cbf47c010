"""`monsterstack env` and staging's lint, with Ansible and a real vault."""

import json
import os
import subprocess

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.compose_project import (
    SETTINGS,
)
from tests.unit.scaffold.test_addition import rendered, run
from tests.unit.scaffold.test_compose_project import CLONE, COMMAND, plan, write

OLD, NEW = "the-leaked-key", "it's {{ new }} $HOME\n{# 2 #}"
DOTENV = f"# Payments\nAPI_KEY={OLD}  # live\nTITLE=Blog\n"
VAULT = "inventory/group_vars/all/00-env-blog.yml"


def attempt(folder, *words, given="", **variables):
    inherited = {k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "VISUAL"))}
    return subprocess.run(
        [*COMMAND, *words],
        cwd=folder,
        env=inherited | CLONE | variables,
        input=given,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


def project(folder, **web):
    web = {"image": "web:1", "expose": [80], "env_file": [".env"], **web}
    files = {"compose.yml": json.dumps({"services": {"web": web}}), ".gitignore": ".env*\n"}
    files |= {".env": DOTENV, ".env.production": f"STRIPE_KEY={OLD}\n"}
    write(folder, plan(folder, files, domain="blog.test"))
    (folder / "credentials").mkdir()
    (folder / "credentials/secret_key").write_text("k" * 64)


def test_a_secret_from_standard_input_reaches_the_vault_and_no_output(tmp_path):
    project(tmp_path)
    run(tmp_path, "export-credentials")
    (tmp_path / ".env").unlink()
    log = tmp_path / "ansible.log"
    debugging = {"ANSIBLE_LOG_PATH": str(log), "ANSIBLE_VERBOSITY": "4"}
    done = attempt(tmp_path, "env", "set", "API_KEY", given=f"{NEW}\n", **debugging)
    assert (done.returncode, VAULT in done.stdout) == (0, True), done.stdout
    files = [file.read_text(errors="replace") for file in tmp_path.rglob("*") if file.is_file()]
    assert not any("{{ new }}" in text for text in [done.stdout, *files])
    assert not (tmp_path / ".env").exists()
    listed = run(tmp_path, "env", "list", "--show-values")
    assert 'API_KEY="it\'s {{ new }} \\$HOME\\n{# 2 #}"\nTITLE=Blog\n' in listed


@pytest.mark.extended
def test_env_edits_the_local_file_and_after_an_export_the_vault_copy(tmp_path):
    project(tmp_path)
    dotenv = tmp_path / ".env"
    run(tmp_path, "env", "set", "API_KEY=a", "--dry-run")
    assert dotenv.read_text() == DOTENV
    output = run(tmp_path, "env", "set", "API_KEY=a", "TITLE=Blog")
    assert ("API_KEY in .env" in output, "TITLE" in output, OLD in output) == (True, False, False)
    assert dotenv.read_text() == DOTENV.replace(OLD, "a")
    assert not (tmp_path / VAULT).exists()
    run(tmp_path, "export-credentials")
    assert attempt(tmp_path, "env", "edit", EDITOR="sed -i s/=a/=b/").returncode == 0
    assert dotenv.read_text() == DOTENV.replace(OLD, "b")
    dotenv.write_text("TITLE=Laptop\n")
    run(tmp_path, "env", "unset", "TITLE")
    assert dotenv.read_text() == "TITLE=Laptop\n"
    assert rendered(tmp_path, "blog")["environment"] == {"API_KEY": "b"}


@pytest.mark.extended
def test_a_clone_without_the_file_is_told_to_export_it_first(tmp_path):
    project(tmp_path)
    (tmp_path / ".env").unlink()
    assert "Warning: this clone had no .env" in run(tmp_path, "env", "set", "API_KEY=a")
    assert (tmp_path / ".env").stat().st_mode & 0o777 == 0o600


@pytest.mark.extended
def test_an_invalid_edit_changes_nothing_and_is_kept_as_a_draft(tmp_path):
    project(tmp_path)
    (runtime := tmp_path / "run").mkdir()
    editor = {"EDITOR": "sed -i 's/=Blog/ Blog/'", "XDG_RUNTIME_DIR": str(runtime)}
    done = attempt(tmp_path, "env", "edit", **editor)
    assert (done.returncode, (tmp_path / ".env").read_text()) == (1, DOTENV)
    (draft,) = runtime.glob("*/.env")
    assert "TITLE Blog" in draft.read_text()
    assert not draft.parent.stat().st_mode & 0o077


@pytest.mark.parametrize("words", [["KEY", "hunter2"], ["hunter2!"], ["A=hunter2", "A=b"], ["KEY"]])
def test_a_usage_error_does_not_print_the_arguments(tmp_path, words):
    project(tmp_path)
    done = attempt(tmp_path, "env", "set", *words)
    assert (done.returncode, "hunter2" in done.stdout) == (2, False)


@pytest.mark.extended
def test_a_new_staging_is_rejected_until_it_shares_only_what_is_declared(tmp_path):
    environment = {"SMTP_PASSWORD": "hunter2", "S3_BUCKET": "${S3_BUCKET:-production}"}
    project(tmp_path, environment=environment, volumes=["./.env.production:/app/.env:ro"])

    def lint(**entry):
        content = yaml.safe_load((tmp_path / SETTINGS).read_text())
        content["stacks"][-1] |= entry
        (tmp_path / SETTINGS).write_text(yaml.safe_dump(content))
        done = attempt(tmp_path, "lint", "--offline", "--stack", "blog-staging")
        return done.returncode != 0, "[staging-equal]" in done.stdout

    added = attempt(tmp_path, "add-staging", "try.test")
    assert added.returncode != 0
    assert all(name in added.stdout for name in environment), added.stdout
    assert not any(secret in added.stdout for secret in ("hunter2", OLD))
    listed = run(tmp_path, "env", "list", "-s", "blog-staging", "--show-values")
    assert ("STRIPE_KEY=\n" in listed, OLD in listed) == (True, False)
    run(tmp_path, "env", "set", "-s", "blog-staging", "S3_BUCKET=try")
    assert (tmp_path / ".env").read_text() == DOTENV
    assert lint(shared=["SMTP_PASSWORD"]) == (False, False)
    assert lint(shared=[], lint={}) == (False, True)
