"""Small projects get no known key, no public console and no leak, as the command shows them."""

import json
import shutil
import subprocess

import pytest
import yaml

from tests.unit.applications.test_init_for_servers import CASES, compose
from tests.unit.dialect.test_compose_cases import INIT, command
from tests.unit.stackfile.test_stack_folders import write

WEB = {"image": "example/shop:1", "ports": ["8080:8000"]}
UNCHECKED = "inside the code or an image are not checked"
KNOWN = "teapot-signing-words"


def init(folder, files):
    write(folder, files)
    subprocess.run(["git", "init", "--quiet"], cwd=folder, check=True)
    return command(folder, *INIT, "root@127.0.0.1:2", "--stack", "shop")


def rendered(folder):
    done = command(folder, "lint", "--offline", "--render", "artifacts/r.yml", "--render-secrets")
    assert done.returncode == 0, done.stdout
    return yaml.safe_load((folder / "artifacts/r.yml").read_text())["services"]


def test_production_gets_random_keys_and_keeps_the_password_of_its_database(tmp_path):
    laptop = f"JWT_SECRET={KNOWN}\nSECRET_KEY=\nADMIN_PASSWORD=admin\nDB_PASSWORD=postgres\n"
    files = {"compose.yml": compose(web={**WEB, "env_file": ".env"}), ".env": laptop}
    done = init(tmp_path, files | {".env.example": f"JWT_SECRET={KNOWN}\n"})
    assert done.returncode == 0, done.stdout
    assert done.stdout.count(UNCHECKED) == 1
    values = rendered(tmp_path)["web"]["environment"]
    assert all(len(values[name]) >= 32 for name in ("JWT_SECRET", "SECRET_KEY", "ADMIN_PASSWORD"))
    assert values["DB_PASSWORD"] == "postgres"
    assert (tmp_path / ".env").read_text() == laptop
    visible = subprocess.check_output(["git", "status", "--porcelain", "-uall"], cwd=tmp_path)
    assert b"?? .env\n" not in visible


def test_a_key_that_imported_data_needs_is_kept_and_rejected(tmp_path):
    web = {**WEB, "env_file": ".env", "volumes": ["./data:/data"]}
    files = {"compose.yml": compose(web=web), ".env": "ENCRYPTION_KEY=changeme\nJWT_SECRET=\n"}
    database = {"data/shop.db": "SQLite format 3\0" + "\0" * 4096, ".gitignore": "data\n"}
    done = init(tmp_path, files | database)
    assert done.returncode
    assert "Production gets random values for JWT_SECRET," in done.stdout
    assert "ENCRYPTION_KEY of the public service web is a placeholder" in done.stdout


@pytest.mark.extended
def test_a_key_in_the_compose_file_is_replaced_and_one_command_sets_the_rest(tmp_path):
    values = {"SECRET_KEY": KNOWN, "JWT_SECRET": "${JWT_SECRET:?}", "GITHUB_TOKEN": "ghp_k7Qx"}
    services = compose(
        web={**WEB, "environment": values}, worker={"image": "a", "environment": values}
    )
    done = init(tmp_path, {"compose.yml": services})
    assert done.returncode == 0, done.stdout
    assert "env set --stack shop GITHUB_TOKEN`" in done.stdout
    done = command(tmp_path, "env", "set", "--stack", "shop", "GITHUB_TOKEN=ghp_m2Zc")
    assert done.returncode == 0, done.stdout
    web, worker = (body["environment"] for body in rendered(tmp_path).values())
    assert (len(web["SECRET_KEY"]), len(web["JWT_SECRET"]), web["GITHUB_TOKEN"]) == (
        64,
        64,
        "ghp_m2Zc",
    )
    assert web == worker
    assert "secret-known" not in next(tmp_path.glob("artifacts/**/lint*.json")).read_text()


@pytest.mark.extended
def test_a_rewritten_override_file_keeps_the_random_key(tmp_path):
    init(tmp_path, {"compose.yml": compose(web={**WEB, "environment": {"SECRET_KEY": KNOWN}})})
    override = tmp_path / "stacks/shop/compose.server.yml"
    first = override.read_text()
    override.unlink()
    done = command(tmp_path, "init", ".")
    assert "${SECRET_KEY}" in first
    assert override.read_text() == first, done.stdout


def committed(tmp_path, case):
    folder = shutil.copytree(CASES / case, tmp_path / "shop")
    subprocess.run("git init -q && git add .", shell=True, cwd=folder, check=True)
    return folder, command(folder, *INIT, "root@127.0.0.1:2")


def test_a_committed_key_does_not_reach_production(tmp_path):
    folder, done = committed(tmp_path, "committed-key-unnamed")
    assert (done.returncode, "secret-known" in done.stdout) == (0, False), done.stdout
    assert (
        rendered(folder)["web"]["environment"]["SECRET_KEY"]
        not in (folder / "settings/web.env").read_text()
    )


@pytest.mark.extended
def test_init_names_no_next_step_while_the_database_cannot_start(tmp_path):
    _folder, done = committed(tmp_path, "values-left-open")
    assert (bool(done.returncode), "Next" in done.stdout) == (True, False), done.stdout
    assert "random values for SECRET, PANTRY_SECRET_KEY," in done.stdout
    assert "env set --stack shop POSTGRES_PASSWORD`" in done.stdout


@pytest.mark.extended
def test_a_secret_from_the_shell_gets_a_random_value(tmp_path):
    _folder, done = committed(tmp_path, "shell-variables")
    assert done.returncode == 0, done.stdout
    assert "random values for NOTES_PEPPER," in done.stdout


@pytest.mark.extended
def test_an_application_with_dotenv_gets_its_file_with_a_random_key(tmp_path):
    files = {"compose.yml": compose(web={"build": ".", "ports": ["8080:8000"]})}
    files |= {"Dockerfile": "FROM python:3\nWORKDIR /app\nCOPY . .\n", "app.py": "import dotenv"}
    done = init(tmp_path, files | {".env": "SECRET_KEY=changeme\n"})
    assert done.returncode == 0, done.stdout
    assert "Production gets random values for SECRET_KEY," in done.stdout
    assert [use["target"] for use in rendered(tmp_path)["web"]["secrets"]] == ["/app/.env"]


def project(folder, stacks, **variables):
    hosts = {"managers": {"hosts": {"m1": {"ansible_host": "127.0.0.1", "ansible_port": 2}}}}
    files = {"ansible.cfg": "[defaults]\ninventory = inventory\n"}
    files["inventory/hosts.yml"] = json.dumps(hosts)
    files["inventory/group_vars/all/cluster.yml"] = json.dumps({"stacks": stacks, **variables})
    write(folder, files)


@pytest.mark.parametrize("stack", ["portainer", "map", "monitoring"])
def test_a_console_without_the_edge_publishes_no_port(tmp_path, stack):
    project(tmp_path, [stack])
    assert [name for name, body in rendered(tmp_path).items() if body.get("ports")] == []


def test_allow_leaves_out_the_gateway_that_a_node_has(tmp_path):
    bridge = {"interface": "docker_gwbridge", "address": "10.0.0.1", "prefix": 24}
    project(tmp_path, ["shop", "edge"], stacks_dir="stacks", preflight_host={"addresses": [bridge]})
    route = {"host": "a.example.com", "service": "web", "port": 80, "allow": ["10.0.0.0/30"]}
    files = {"definition.yml": json.dumps({"stack_definition": {"routes": [route]}})}
    files["docker-stack.yml"] = compose(web={"image": "example/shop:1"})
    write(tmp_path / "stacks/shop", files)
    labels = rendered(tmp_path)["web"]["deploy"]["labels"]
    (ranges,) = (value for name, value in labels.items() if name.endswith("sourcerange"))
    assert ranges == "10.0.0.0/32,10.0.0.2/31"
