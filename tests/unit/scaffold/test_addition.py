"""One command adds an application: to the project, or as a project of its own."""

import json
import os
import subprocess

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import (
    addition,
    cluster_access,
    compose_project,
    stack_list,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.addition import Home
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold.compose_project import (
    Options,
)
from tests.unit.scaffold.test_compose_project import CLONE, COMMAND, WEB, plan, write

LISTS = {
    "flow": ("stacks: [a, edge]  # all\nb: 1\n", "stacks: [a, edge, {}]  # all\nb: 1\n"),
    "block": ("stacks:\n- a  # one\n\n# b\nb: 1\n", "stacks:\n- a  # one\n- {}\n\n# b\nb: 1\n"),
    "a mapping last": (
        "stacks:\n  - name: c\n    from: a\n# b\nb: !vault x",
        "stacks:\n  - name: c\n    from: a\n  - {}\n# b\nb: !vault x",
    ),
    "Windows": ("stacks:\r\n  - a\r\n", "stacks:\r\n  - a\r\n  - {}\r\n"),
}


def inventory_with(folder, *texts):
    (folder / "group_vars/all").mkdir(parents=True)
    for number, text in enumerate(texts):
        (folder / f"group_vars/all/{number}.yml").write_bytes(text.encode())
    return folder


@pytest.mark.parametrize(("before", "after"), LISTS.values(), ids=LISTS)
def test_an_entry_is_the_only_change_to_the_file(tmp_path, before, after):
    entry = {"name": "s", "domain": "::1"}
    _file, text = stack_list.with_entry(inventory_with(tmp_path, "a: 1", before), entry)
    assert text == after.format('{name: s, domain: "::1"}')


@pytest.mark.parametrize("texts", [[], ["stacks: '{{ a }}'"], ["stacks: [a]", "stacks: [b]"]])
def test_a_list_that_cannot_be_extended_is_rejected(tmp_path, texts):
    with pytest.raises(ValueError, match="plain list"):
        stack_list.with_entry(inventory_with(tmp_path, *texts), "blog")


def test_another_project_gets_the_cluster_and_no_key_that_it_does_not_need(tmp_path):
    for name in ("secret_key", "registry_ca.key", "backup_identity", "swarm_unlock_key", "shop.db"):
        (tmp_path / name).write_text(f"the {name}\n")
    (tmp_path / "registry_password").write_text("outdated")
    common = {"ansible_user": "ops", "registry_password": "given"}
    hosts = {"m1": {**common, "ansible_host": "192.0.2.1"}, "w1": {**common, "zone": "b"}}
    access = cluster_access.describe({"managers": ["m1"], "workers": ["w1"]}, hosts, tmp_path)
    assert access.secret == {"secret_key": "the secret_key", "registry_password": "given"}
    assert access.hosts == {
        "all": {"vars": {"ansible_user": "ops"}},
        "managers": {"hosts": {"m1": {"ansible_host": "192.0.2.1"}}},
        "workers": {"hosts": {"w1": {"zone": "b"}}},
    }
    inputs = ["swarm_unlock_key", "swarm_encryption", "volume_backup_password"]
    assert set(cluster_access.shared_names(inputs)) & set(inputs) == {"swarm_encryption"}


@pytest.fixture
def home(tmp_path):
    """The project of the stack blog, with an application in its folder wiki."""
    root = tmp_path / "blog"
    root.mkdir()
    write(root, plan(root, domain="blog.test"))
    (root / "wiki").mkdir()
    (root / "wiki/compose.yml").write_text(WEB)
    return Home(root, root / "inventory", {"blog": ["blog.test"], "edge": []})


def test_a_nested_git_repository_is_not_part_of_the_project(home):
    assert home.holds(home.root / "wiki")
    assert not home.holds(home.root.parent)
    (home.root / "wiki/.git").mkdir()
    assert not home.holds(home.root / "wiki")


@pytest.mark.parametrize(
    ("stack", "domain", "problem"),
    [("blog", "wiki.test", "has a stack"), ("wiki", "Blog.test", "serves"), ("wiki", "", "needs")],
)
def test_a_taken_name_or_host_is_rejected(home, stack, domain, problem):
    with pytest.raises(ValueError, match=problem):
        addition.in_project(home, home.root / "wiki", stack, Options(domain=domain), str)


@pytest.mark.parametrize(("context", "is_ignored"), [(".", True), ("..", False)])
def test_a_subfolders_values_stay_out_of_the_other_applications_images(home, context, is_ignored):
    notes, file = home.root / "notes", home.root / ".dockerignore"
    notes.mkdir()
    file.touch()
    (notes / context / "Dockerfile").write_text("FROM scratch")
    (notes / "compose.yml").write_text(f"services: {{web: {{build: {context}, expose: [80]}}}}")
    planned = addition.in_project(home, notes, "notes", Options(domain="notes.test"), str)
    assert ("/notes/.env" in planned.docker_ignored[file]) == is_ignored


def test_a_project_of_another_cluster_gets_no_credentials(home, tmp_path):
    other = tmp_path / "other"
    other.mkdir()
    write(other, plan(other, host=["192.0.2.111"]))
    access = cluster_access.Access({"managers": {"hosts": {"192.0.2.11": {}}}}, {})
    with pytest.raises(ValueError, match="none of this cluster's managers"):
        addition.as_project(home, other, "other", Options(), access, str)


def run(folder, *words):
    """Run the command, which contacts no host. Return its output."""
    variables = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")} | CLONE
    done = subprocess.run(
        [*COMMAND, *words], cwd=folder, env=variables, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def rendered(folder, stack):
    """Return the service web as a release would deploy it."""
    file = folder / "artifacts/rendered.yml"
    run(folder, "lint", "--offline", "--stack", stack, "--render", str(file), "--render-secrets")
    return yaml.safe_load(file.read_text())["services"]["web"]


@pytest.mark.extended
def test_an_application_in_the_project_becomes_a_stack_with_its_own_host(home):
    run(home.root, "add", "wiki", "wiki.test")
    settings = yaml.safe_load((home.root / compose_project.SETTINGS).read_text())
    assert settings["stacks"] == ["blog", "edge", "wiki"]
    assert compose_project.existing_stack(home.root) == "blog"
    assert "`wiki.test`" in json.dumps(rendered(home.root, "wiki"))


@pytest.mark.extended
def test_another_repository_gets_cluster_access_and_can_export_its_env_values(home, tmp_path):
    (home.root / "credentials").mkdir()
    (home.root / "credentials/secret_key").write_text("k" * 64)
    shop = tmp_path / "shop"
    shop.mkdir()
    (shop / "compose.yml").write_text(WEB.replace("ports", "env_file: .env, ports"))
    (shop / ".env").write_text("TOKEN=the-token\n")
    (shop / ".gitignore").write_text(".env\n")
    run(home.root, "add", "../shop", "shop.test")
    vault = (shop / addition.CLUSTER).read_text()
    assert vault.startswith("$ANSIBLE_VAULT;")
    assert (shop / ".vault-password").read_text() != (home.root / ".vault-password").read_text()
    run(home.root, "add", "../shop")
    assert (shop / addition.CLUSTER).read_text() == vault

    run(shop, "export-credentials")
    (shop / ".env").unlink()
    assert rendered(shop, "shop")["environment"]["TOKEN"] == "the-token"
