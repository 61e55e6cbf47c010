"""Advice leads to a project without errors, and no warning is about something that is gone."""

import re
import shutil
import subprocess

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import on_server
from tests.unit.applications.test_init_for_servers import CASES, OVERRIDE, WEB, Site, compose
from tests.unit.dialect.test_compose_cases import INIT, command


def read(site):
    return on_server.read(site.home, site.definition(), {}).read


def test_the_advice_for_a_mount_of_the_project_works_as_printed(tmp_path):
    site = Site(tmp_path, "advice-copy-outside-context")
    web, db = (re.findall("`(.*?)`", finding.remedy) for finding in read(site).findings)
    assert web == [
        'build: {"context": ".", "dockerfile": "tools/php/Dockerfile"}',
        "COPY . /var/www/html",
    ]
    file = tmp_path / "compose.yml"
    file.write_text(file.read_text().replace("build: tools/php", web[0]))
    with (tmp_path / "tools/php/Dockerfile").open("a") as dockerfile:
        dockerfile.write(web[1])
    (tmp_path / OVERRIDE).write_text(f"services:\n  db:\n    {db[0]}\n")
    assert "volumes" not in site.services()["web"]
    assert [mount["source"] for mount in site.services()["db"]["volumes"]] == ["rows"]
    assert [finding.rule for finding in site.findings()] == ["route-debugger"]


def test_a_read_only_mount_from_the_home_folder_is_dropped_without_a_finding(tmp_path):
    site = Site(tmp_path, "home-mount-circle")
    (tmp_path / OVERRIDE).write_text("services:\n  web:\n    volumes: !override []\n")
    assert (site.services()["web"].get("volumes") or [], site.findings()) == ([], [])


def test_init_names_the_settings_that_only_the_user_knows(tmp_path):
    plan = Site(tmp_path, "required-setting-unnamed").plan
    text = " ".join([*plan.lines, *(finding.problem for finding in plan.predicted)])
    assert re.findall(r"SESSION_PASSWORD|\w+_URL|Tq4x", text) == [
        "PANTRY_URL",
        "DATABASE_URL",
        "SESSION_PASSWORD",
    ]


def test_an_application_that_opens_its_ignored_env_file_gets_it(tmp_path):
    folder = shutil.copytree(CASES / "advice-removes-env-file", tmp_path / "shop")
    subprocess.run(["git", "init", "-q"], cwd=folder, check=True)
    assert "0 warnings" in command(folder, *INIT, "root@127.0.0.1:2").stdout
    command(folder, "lint", "--offline", "--render", "artifacts/out.yml", "--render-secrets")
    web = yaml.safe_load((folder / "artifacts/out.yml").read_text())["services"]["web"]
    assert [secret["target"] for secret in web["secrets"]] == ["/srv/.env"]


def unset(site):
    return [remark.problem for remark in read(site).remarks if remark.rule == "env-unset"]


def test_a_variable_in_a_replaced_value_gets_no_warning(tmp_path):
    assert unset(Site(tmp_path, CASES / "stale-warnings")) == []


@pytest.mark.parametrize("keys", [{"user": "${OWNER}"}, {"volumes": ["a${OWNER}:/a"]}])
def test_a_variable_in_a_kept_value_gets_a_warning(tmp_path, keys):
    assert len(unset(Site(tmp_path, {"compose.yml": compose(["a"], web=WEB | keys)}))) == 1
