"""init.yml and export_credentials.yml, as a user runs them with an installed collection."""

import json
import os
import re
import subprocess
import sys
import tarfile
from importlib import metadata

import pytest
import yaml
from packaging.requirements import Requirement

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import (
    compose_project,
    example,
    project,
)
from tests.unit.playing import PROJECT


def run(folder, *command, code=0, **variables):
    clean = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    done = subprocess.run(
        command,
        cwd=folder,
        env={**clean, "NO_COLOR": "1", **variables},
        input="",
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == code, done.stdout
    return done.stdout


def playbook(folder, name, *words, **more):
    return run(folder, "ansible-playbook", f"monsterstack.swarm.{name}", *words, **more)


def write_example(folder, stack, url):
    plan = compose_project.with_pipeline(example.plan(folder, stack), folder, stack, url)
    for name, file in plan.files.items():
        project.create(folder / name, file)


def contents(folder):
    return {
        file.relative_to(folder).as_posix(): file.read_bytes()
        for file in folder.rglob("*")
        if file.is_file() and "collections" not in file.parts
    }


@pytest.mark.extended
def test_init_and_export_credentials_give_a_project_that_ci_can_run(tmp_path):
    """One test, because each step needs the one before it."""
    home, clone = tmp_path / "My Café", {"ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections")}
    given = json.dumps({"dir": home.name})
    dry = ("--check", "-e", "collection_url=https://example.com/swarm.git", "-e", "stack=blog")
    assert "changed=1" in playbook(tmp_path, "init", "-e", given, *dry, **clone)
    assert list(tmp_path.iterdir()) == []
    playbook(tmp_path, "init", "-e", given, **clone)
    assert (home / ".vault-password").stat().st_mode & 0o777 == 0o600
    run(home, "ansible-galaxy", "collection", "install", "--no-deps", "-r", "requirements.yml")

    # From here on the installed copy runs. It restores only what is missing.
    (archive,) = (home / "ci/vendor").iterdir()
    with tarfile.open(archive) as built:
        names = set(built.getnames())
    assert [name for name in names if name.endswith((".github", "weekly.yml"))] == [
        "examples/project/.github"
    ]
    archive.unlink()
    (home / "app/server.py").write_text("mine")
    before = {name: text for name, text in contents(home).items() if "artifacts/" not in name}
    playbook(home, "init", "-e", "dir=.")
    after = {name: text for name, text in contents(home).items() if "artifacts/" not in name}
    assert after == {**before, f"ci/vendor/{archive.name}": archive.read_bytes()}
    with tarfile.open(archive) as packed:
        assert set(packed.getnames()) == names

    lookup = "lookup('monsterstack.swarm.credential', 'session_key', folder=credentials_folder)"
    with (home / "stacks/my-caf/definition.yml").open("a") as definition:
        definition.write(f'  secrets:\n    session_key: "{{{{ {lookup} }}}}"\n')
    with (home / "compose.yml").open("a") as compose:
        compose.write("    secrets: [session_key]\nsecrets: {session_key: {external: true}}\n")
    (home / "credentials").mkdir(exist_ok=True)
    values = {"secret_key": "0123", "my-caf.session_key": "a{{ b }}", "edge.peers": "c4"}
    for name, value in values.items():
        (home / "credentials" / name).write_text(f"{value}\n")
    vault = home / "inventory/group_vars/all/00-credentials.yml"
    output = playbook(home, "export_credentials")
    encrypted = vault.read_text()
    assert encrypted.startswith("$ANSIBLE_VAULT;")
    assert "0123" not in output
    assert "changed=0" in playbook(home, "export_credentials")
    assert vault.read_text() == encrypted

    # The runner has neither file, and a preview gets passwords of its own.
    password = (home / ".vault-password").read_text().strip()
    (home / ".vault-password").rename(tmp_path / "password")
    (home / "credentials").rename(tmp_path / "credentials")
    runner = {"SSH_PRIVATE_KEY": "unused", "VAULT_PASSWORD": password, "PREVIEW": "my-caf-mr-1"}
    assert "WARNING" not in run(home, "ci/playbook", "lint", "-e", "offline=true", **runner)
    assert json.loads((home / "artifacts/lint/result.json").read_text())["succeeded"]
    # Ansible masks a vault's values in its output, so they go to a file.
    names = "[secret_key, my_caf_secrets, edge_secrets, preview_passwords]"
    copy = json.dumps({"content": f"{{{{ {names} | to_json }}}}", "dest": str(tmp_path / "shown")})
    local = ("-e", "ansible_connection=local", "-e", f"ansible_python_interpreter={sys.executable}")
    runner["ANSIBLE_VAULT_PASSWORD_FILE"] = str(tmp_path / "password")
    run(home, "ansible", "m1", *local, "-m", "copy", "-a", copy, **runner)
    *exported, preview = json.loads((tmp_path / "shown").read_text())
    assert exported == ["0123", {"session_key": "a{{ b }}"}, {"peers": "c4"}]
    assert re.fullmatch("[0-9a-f]{64}", preview["session_key"])


@pytest.mark.parametrize(
    ("folder", "expected"),
    [
        ("shop", "shop"),
        ("My_Shop.v2", "my-shop-v2"),
        *((name, "main") for name in ("edge", "registry", "2048", "no", "stack", "___")),
    ],
)
def test_the_stack_is_named_after_the_directory(tmp_path, folder, expected):
    assert project.stack_name(tmp_path / folder, None) == expected


def test_a_renamed_clone_keeps_its_stack_and_gets_no_new_password(tmp_path):
    write_example(tmp_path, "blog", "git@example.com:a/b.git,v1")
    assert project.stack_name(tmp_path, None) == "blog"
    assert project.PASSWORD not in example.plan(tmp_path, "blog").files
    assert not [name for name in project.pipeline(tmp_path, "blog", None) if "vendor" in name]
    assert yaml.safe_load((tmp_path / "requirements.yml").read_text()) == {
        "collections": [{"name": "git@example.com:a/b.git,v1", "type": "git"}]
    }
    assert not [name for name, text in contents(tmp_path).items() if b"shop" in text]


@pytest.mark.parametrize(
    ("present", "expected"),
    [("notes.txt", True), ("compose.yml", False), ("stacks/shop/docker-stack.yml", False)],
)
def test_only_a_folder_without_an_application_gets_the_example(tmp_path, present, expected):
    project.create(tmp_path / present, project.File(b"services: {}".strip))
    assert example.is_wanted(tmp_path, "shop") is expected


@pytest.mark.extended
@pytest.mark.parametrize("public", [False, True])
def test_the_example_is_private_unless_it_is_asked_to_be_public(tmp_path, public):
    given = {"dir": "shop", "public": public, "collection_url": "https://example.com/swarm.git"}
    clone = {"ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections")}
    playbook(tmp_path, "init", "-e", json.dumps(given), **clone)
    definition = yaml.safe_load((tmp_path / "shop/stacks/shop/definition.yml").read_text())
    assert definition["stack_definition"].get("private", False) is not public


def test_a_project_with_a_stack_file_gets_only_its_pipelines_files_back(tmp_path):
    for name in ("ci/playbook", "stacks/shop/docker-stack.yml"):
        project.create(tmp_path / name, project.File(b"stack=shop".strip))
    clone = {"ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections")}
    playbook(tmp_path, "init", "-e", "dir=. collection_url=https://example.com/a.git", **clone)
    names = contents(tmp_path).keys()
    assert {"requirements.txt", "constraints.txt"} <= names
    assert names.isdisjoint({"compose.yml", "ci/requirements.txt"})


def test_bad_input_is_rejected(tmp_path):
    with pytest.raises(ValueError, match="cannot be named edge"):
        project.stack_name(tmp_path, "edge")
    with pytest.raises(ValueError, match="has a password"):
        project.pipeline(tmp_path, "shop", "https://me:token@example.com/a.git")


def test_a_project_pins_the_versions_that_are_tested():
    lines = (project.EXAMPLE / "requirements.txt").read_text().splitlines()
    wanted = {line for line in lines if not line.startswith("#")}
    assert wanted <= set((PROJECT / "requirements.in").read_text().splitlines())


def test_every_package_that_a_runner_installs_has_one_version(tmp_path):
    text = project.pipeline(tmp_path, "shop", None)["constraints.txt"].content().decode()
    pins = [Requirement(line) for line in text.splitlines()[1:]]
    pins += map(Requirement, (project.EXAMPLE / "requirements.txt").read_text().splitlines()[1:])
    exact = {pin.name for pin in pins if str(pin.specifier).startswith("==")}
    needed = [Requirement(one) for one in metadata.requires("ansible-core")]
    assert {one.name.lower() for one in pins + needed} <= exact


def test_the_github_and_gitlab_pipelines_run_the_same_commands():
    def commands(name):
        text = (project.EXAMPLE / name).read_text()
        text = text.replace("${GITHUB_SHA::8}", "$CI_COMMIT_SHORT_SHA")
        return set(re.findall(r"\bci/\w+.*", text.replace("GITHUB_RUN_NUMBER", "CI_PIPELINE_IID")))

    gitlab, github = commands(".gitlab-ci.yml"), commands(".github/workflows/deploy.yml")
    assert len(github) == 11
    assert github <= gitlab
    # GitHub has no job that stops an environment.
    assert [command.split()[1] for command in gitlab - github] == ["teardown"]


@pytest.mark.waits
def test_a_merge_request_is_linted_without_any_secret(tmp_path):
    write_example(tmp_path, "shop", "https://example.com/swarm.git")
    (tmp_path / ".vault-password").unlink()
    variables = tmp_path / "inventory/group_vars/all"
    for name in ("00-credentials.yml", "vault.yml"):
        (variables / name).write_text("$ANSIBLE_VAULT;1.1;AES256\n3132\n")
    registry = variables / "registry.yml"
    registry.write_text(registry.read_text().replace("# registry_", "registry_"))
    (variables / "mine.yml").write_text(
        "shop_env:\n  KEY: !vault |\n    $ANSIBLE_VAULT;1.1;AES256\n    3132\n    3334\n"
        "  TOKEN: '{{ vault_token }}'\nnotifications: [slack: '{{ vault_slack }}']\n"
    )
    stack = tmp_path / "compose.yml"
    text = stack.read_text().replace("VERSION: ${RELEASE_TAG:-dev}", "VERSION: ${KEY:?}${TOKEN:?}")
    stack.write_text(text)
    clone = {"ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections")}
    run(tmp_path, "ci/lint", "-e", "render=rendered.yml render_secrets=true", **clone)
    rendered = yaml.safe_load((tmp_path / "rendered.yml").read_text())
    assert rendered["services"]["web"]["environment"]["VERSION"] == "placeholder" * 2
    run(tmp_path, "ci/lint", code=1, CI_PIPELINE_SOURCE="merge_request_event", VAULT_PASSWORD="x")


@pytest.mark.extended
def test_a_clone_is_linted_without_the_files_that_only_the_vault_has(tmp_path):
    write_example(tmp_path, "shop", "https://example.com/swarm.git")
    vault = tmp_path / "inventory/group_vars/all/00-env-shop.yml"
    vault.write_text("$ANSIBLE_VAULT;1.1;AES256\n3132\n")
    document = yaml.safe_load((tmp_path / "compose.yml").read_text())
    web = document["services"]["web"]
    web |= {"env_file": ["./.env", {"path": "app/web.env"}], "secrets": ["token"]}
    web["environment"]["KEY"] = "${KEY:?}"
    document["secrets"] = {"token": {"file": "secrets/token"}}
    (tmp_path / "compose.yml").write_text(yaml.safe_dump(document))
    clone = {"ANSIBLE_COLLECTIONS_PATH": str(PROJECT / "collections")}
    run(tmp_path, "ci/lint", **clone)
    vault.unlink()  # a release would lack them too
    assert "[stack-files]" in run(tmp_path, "ci/lint", code=2, **clone)


def test_what_a_runner_installs_in_the_checkout_stays_out_of_the_images(tmp_path):
    (tmp_path / "compose.yml").write_text("services: {web: {build: ., ports: ['81:81']}}")
    (tmp_path / "Dockerfile").write_text("FROM scratch")
    options = compose_project.Options(host=["root@192.0.2.11"])
    plan = compose_project.new(tmp_path, "blog", options, lambda _question: "")
    before = plan.docker_ignored[tmp_path / ".dockerignore"]
    plan = compose_project.with_pipeline(plan, tmp_path, "blog", None)
    lines = plan.docker_ignored[tmp_path / ".dockerignore"]
    assert sorted(lines) == sorted([*before, "/.cache/pip", "/collections/ansible_collections"])
