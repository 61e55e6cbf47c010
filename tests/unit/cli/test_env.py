"""`monsterstack env` and staging's lint, with Ansible and a real vault."""

import json
import os
import re
import shutil
import subprocess
import time

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.compose_project import (
    SETTINGS,
)
from tests.unit.cli.test_terminal import in_terminal
from tests.unit.records.test_source import git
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


def test_env_changes_the_vault_and_never_the_file_on_the_disk(tmp_path):
    project(tmp_path)
    run(tmp_path, "env", "set", "API_KEY=a", "--dry-run")
    assert not (tmp_path / VAULT).exists()
    output = run(tmp_path, "env", "set", "API_KEY=a", "TITLE=Blog")
    assert ("API_KEY in .env" in output, "TITLE" in output, OLD in output) == (True, False, False)
    assert "monsterstack deploy --stack blog --values-only" in output
    assert attempt(tmp_path, "env", "edit", EDITOR="sed -i s/=a/=b/").returncode == 0
    run(tmp_path, "env", "unset", "TITLE")
    assert (tmp_path / ".env").read_text() == DOTENV
    assert rendered(tmp_path, "blog")["environment"] == {"API_KEY": "b"}


@pytest.mark.extended
def test_the_first_env_set_gives_a_plain_project_a_vault_password(tmp_path):
    files = {
        "ansible.cfg": "[defaults]\ninventory = inventory\n",
        "inventory/hosts.yml": "managers: {hosts: {m1: {ansible_host: 192.0.2.11}}}",
        "inventory/group_vars/all.yml": "{stacks: [blog], stacks_dir: stacks}",
        "stacks/blog/stack.yml": "services: {web: {image: 'web:1', env_file: .env}}",
        "stacks/blog/.env": "API_KEY=test\nTITLE=Blog\n",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    run(tmp_path, "env", "set", "API_KEY=live")
    assert (tmp_path / "stacks/blog/.env").read_text() == files["stacks/blog/.env"]
    assert "/.vault-password" in (tmp_path / ".gitignore").read_text().splitlines()
    assert rendered(tmp_path, "blog")["environment"] == {"API_KEY": "live", "TITLE": "Blog"}


@pytest.mark.extended
def test_a_value_that_changes_an_image_is_released_with_the_working_tree(tmp_path):
    project(tmp_path, image="web:${VERSION:-1}")
    assert run(tmp_path, "env", "set", "VERSION=2").endswith("monsterstack deploy --stack blog\n")


def initialised(folder, dotenv, **web):
    web = {"image": "web:1", "expose": [80], "env_file": [".env"], **web}
    (folder / "compose.yml").write_text(json.dumps({"services": {"web": web}}))
    (folder / ".gitignore").write_text(".env\n")
    (folder / ".env").write_text(dotenv)
    return run(
        folder, "init", ".", "--stack", "blog", "--host", "root@192.0.2.11", "--domain", "blog.test"
    )


@pytest.mark.extended
def test_init_copies_the_values_and_replaces_a_known_signing_key(tmp_path):
    laptop = "SECRET_KEY=changeme\nDEBUG=true\n"
    assert "DEBUG is now false" in initialised(tmp_path, laptop)
    assert (tmp_path / ".env").read_text() == laptop
    (tmp_path / ".env").unlink()
    environment = rendered(tmp_path, "blog")["environment"]
    assert (environment["DEBUG"], len(environment["SECRET_KEY"])) == ("false", 64)


def test_an_edit_on_the_disk_is_rejected_until_a_printed_command_answers(tmp_path):
    initialised(tmp_path, DOTENV)
    for value, choice in (("rotated", 0), ("laptop", 1)):
        (tmp_path / ".env").write_text(DOTENV.replace(OLD, value))
        done = attempt(tmp_path, "deploy", "--yes", "--force")
        assert (done.returncode, "[env-vault]" in done.stdout) == (2, True), done.stdout
        assert value not in done.stdout
        run(tmp_path, *re.findall("`monsterstack (.*?)`", done.stdout)[choice].split())
    assert rendered(tmp_path, "blog")["environment"]["API_KEY"] == "rotated"


def test_a_new_clone_with_the_examples_values_changes_nothing_in_production(tmp_path):
    live = {
        "DB_PASSWORD": "Zk3j9s8d7f6g5h4",
        "SECRET_KEY": "a8f7d6s5a4f3d2s1",
        "SMTP_HOST": "a.net",
    }
    example = "DB_PASSWORD=changeme\nSECRET_KEY=changeme\n"
    (first := tmp_path / "first").mkdir()
    (first / ".env.example").write_text(example)
    initialised(first, "".join(f"{name}={value}\n" for name, value in live.items()))
    for words in (["init"], ["add", "--all"], ["commit", "-m", "Init"], ["clone", ".", "../new"]):
        git(first, *words)
    shutil.copy(first / ".vault-password", clone := tmp_path / "new")
    (clone / ".env").write_text(example)
    assert "Nothing changes" in run(clone, "env", "import")
    named = attempt(clone, "env", "import", "SECRET_KEY")
    assert (named.returncode, "placeholder" in named.stdout) == (1, True), named.stdout
    assert rendered(clone, "blog")["environment"] == live


@pytest.mark.parametrize(("answer", "released"), [("yes", "rotated"), ("no", OLD)])
@pytest.mark.extended
def test_a_terminal_asks_once_whether_production_gets_an_edit(tmp_path, answer, released):
    initialised(tmp_path, DOTENV)
    (tmp_path / ".env").write_text(DOTENV.replace(OLD, "rotated"))
    with terminal_in(tmp_path, "apply") as terminal:
        terminal.expect(r"(?s)API_KEY.*yes/no")
        time.sleep(1)  # Ansible discards what is typed before it reads
        terminal.type(f"{answer}\r")
        terminal.wait()  # the server does not exist
    assert "[env-vault]" not in terminal.text
    assert rendered(tmp_path, "blog")["environment"]["API_KEY"] == released


SERVER = "stacks/blog/compose.server.yml"


def terminal_in(folder, *words):
    inherited = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")}
    return in_terminal(words, cwd=folder, env=inherited | CLONE)


@pytest.mark.extended
def test_a_line_of_the_override_file_is_named_and_deleted_with_consent(tmp_path):
    initialised(tmp_path, "SITE_URL=http://localhost:8000\n", ports=["8000:80"])
    run(tmp_path, "add-staging", "try.test")
    before = [(tmp_path / name).read_bytes() for name in (SERVER, VAULT)]
    words = ("env", "set", "-s", "blog", "SITE_URL=https://www.blog.test")
    done = attempt(tmp_path, *words)
    line = int(re.findall(rf"{SERVER}:(\d+) sets SITE_URL for web", done.stdout)[0])
    assert (done.returncode, b"SITE_URL:" in before[0].splitlines()[line - 1]) == (1, True)
    assert [(tmp_path / name).read_bytes() for name in (SERVER, VAULT)] == before
    with terminal_in(tmp_path, *words) as terminal:
        terminal.expect(r"vault of blog-staging.*y/N")
        terminal.type("y\r")
        assert terminal.wait() == 0, terminal.text
    assert rendered(tmp_path, "blog")["environment"]["SITE_URL"] == "https://www.blog.test"
    assert rendered(tmp_path, "blog-staging")["environment"]["SITE_URL"] == "https://try.test"


@pytest.mark.extended
def test_a_terminal_asks_for_several_values_in_turn_and_shows_none(tmp_path):
    project(tmp_path)
    (tmp_path / ".env").write_text("DB_PASSWORD=old\nDB_URL=pg://a:old@db/a\nAPI_KEY=1\n")
    typed = {"DB_PASSWORD": "s3cr@t/1", "DB_URL": "", "API_KEY": "s3cret-2"}
    with terminal_in(tmp_path, "env", "set", *typed) as terminal:
        for name, value in typed.items():
            terminal.expect(rf"{name} \(hidden\)")
            terminal.type(f"{value}\r")
        assert (terminal.wait(), "s3cr" in terminal.text) == (0, False), terminal.text
    expected = {**typed, "DB_URL": "pg://a:s3cr%40t%2F1@db/a"}
    assert rendered(tmp_path, "blog")["environment"] == expected


@pytest.mark.extended
def test_a_release_asks_about_each_kind_of_edit_and_about_the_line_in_its_way(tmp_path):
    initialised(tmp_path, "TITLE=Blog\nDEBUG=true\nOLD=1\n")
    (tmp_path / ".env").write_text("TITLE=Blog\nDEBUG=off\nNEW=1\n")
    with terminal_in(tmp_path, "apply") as terminal:
        for question in (r"adds NEW.*changes DEBUG.*removes OLD.*yes/no", r"Delete .*y/N"):
            terminal.expect(f"(?s){question}")
            time.sleep(1)  # Ansible discards what is typed before it reads
            terminal.type("yes\r")
        terminal.expect("Commit and push")
    expected = {"TITLE": "Blog", "DEBUG": "off", "NEW": "1"}
    assert rendered(tmp_path, "blog")["environment"] == expected


@pytest.mark.extended
@pytest.mark.parametrize("words", [["rollback"], ["deploy", "--values-only"]])
def test_a_run_that_releases_no_files_asks_nothing(tmp_path, words):
    initialised(tmp_path, DOTENV)
    (tmp_path / ".env").write_text("NEW=1\n")
    output = attempt(tmp_path, *words).stdout
    assert ("env-vault" in output, "Gather facts" in output) == (False, True), output


@pytest.mark.extended
def test_a_preview_on_a_runner_gets_stable_values_of_its_own(tmp_path):
    secret = "made-up-4f9a2c71d8e3"
    dotenv = f"# OLD={secret}\nSECRET_KEY={secret}\nSTRIPE_KEY={secret}1\nTITLE=My blog\n"
    initialised(tmp_path, dotenv + f"DATABASE_URL=postgres://a:{secret}2@db.example.net/a\n")
    (tmp_path / ".env").unlink()

    def preview(*shared):
        stacks = [{"name": "blog-pr-1", "from": "blog", "shared": shared}, "edge"]
        (tmp_path / "inventory/group_vars/all/preview.yml").write_text(
            json.dumps({"stacks": stacks})
        )
        return rendered(tmp_path, "blog-pr-1")["environment"]

    first = preview()
    assert secret not in str(first)
    assert (first["STRIPE_KEY"], first["DATABASE_URL"], first["TITLE"]) == ("", "", "My blog")
    assert preview("STRIPE_KEY") == {**first, "STRIPE_KEY": f"{secret}1"}
    run(tmp_path, "env", "set", "STRIPE_KEY=test")
    assert preview() == {**first, "STRIPE_KEY": "test"}


@pytest.mark.extended
def test_a_clone_without_the_file_is_told_to_import_it_elsewhere(tmp_path):
    project(tmp_path)
    (tmp_path / ".env").unlink()
    assert "Warning: this clone had no .env" in run(tmp_path, "env", "set", "API_KEY=a")
    assert not (tmp_path / ".env").exists()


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
    assert lint(shared=[]) == (True, True)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("pair", "reason"),
    [("TITLE=News", "m1"), ("VERSION=2", "run: monsterstack deploy --stack blog\n")],
    ids=["the server does not respond", "the value changes an image"],
)
def test_a_value_that_cannot_be_released_stays_saved(tmp_path, pair, reason):
    project(tmp_path, image="web:${VERSION:-1}")
    done = attempt(tmp_path, "env", "set", pair, "--deploy", ANSIBLE_SSH_EXECUTABLE="false")
    assert done.returncode != 0
    assert ("stays saved" in done.stdout, reason in done.stdout) == (True, True), done.stdout
    assert pair.partition("=")[2] in run(tmp_path, "env", "list", "--show-values")
