"""Cases that show only in the output of `init` and of the offline lint."""

import os
import shutil
import subprocess

import pytest

from tests.unit.applications.test_init_for_servers import Site, compose
from tests.unit.playing import PROJECT
from tests.unit.scaffold.test_compose_project import CLONE, COMMAND

INIT = ("init", ".", "--domain", "app.example.com", "--host")


def checkout(tmp_path, name):
    return shutil.copytree(PROJECT / "tests/unit/compose_cases" / name, tmp_path / "shop")


def command(folder, *words):
    return subprocess.run(
        [*COMMAND, *words],
        cwd=folder,
        env={**{k: v for k, v in os.environ.items() if k != "ANSIBLE_CONFIG"}, **CLONE},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


@pytest.mark.extended
def test_a_forwarded_host_passes_and_broken_yaml_is_the_only_error(tmp_path):
    folder = checkout(tmp_path, "yaml-second-error")
    done = command(folder, *INIT, "root@127.0.0.1:2222")
    assert done.returncode == 0, done.stdout
    shutil.copy(folder / "compose.after-init", folder / "compose.yml")
    done = command(folder, "lint", "--offline")
    assert done.returncode
    assert "line 3" in done.stdout
    assert "no service" not in done.stdout
    assert "127.0.0.1" not in done.stdout


@pytest.mark.extended
def test_a_dotenv_that_an_env_file_names_gets_no_warning(tmp_path):
    folder = checkout(tmp_path, "env-false-warning")
    done = command(folder, *INIT, "root@server.invalid", "--compose-file", "docker/compose.yml")
    assert done.returncode == 0, done.stdout
    assert "not read" not in done.stdout


@pytest.mark.parametrize(
    ("copied", "ignored", "is_read"), [(".", "", True), (".", ".env", False), ("src", "", False)]
)
def test_a_dotenv_is_checked_only_if_it_is_copied_into_the_image(
    tmp_path, copied, ignored, is_read
):
    files = {
        "compose.yml": compose(web={"build": ".", "ports": ["3000:3000"]}),
        "Dockerfile": f"FROM node\nCOPY {copied} /app\n",
        ".dockerignore": ignored,
        ".env": "DEFAULT_DOMAIN=localhost:3000\n",
    }
    site = Site(tmp_path, files)
    environment = site.services()["web"].get("environment", {})
    assert environment == ({"DEFAULT_DOMAIN": "blog.test"} if is_read else {})


@pytest.mark.extended
def test_init_prints_the_error_of_the_lint_and_does_not_advise_apply(tmp_path):
    done = command(checkout(tmp_path, "pid-host"), *INIT, "root@server.invalid")
    assert "[compose-unsupported]" in done.stdout
    assert "run: monsterstack apply" not in done.stdout
