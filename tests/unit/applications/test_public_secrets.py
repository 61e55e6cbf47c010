"""A first release with a known signing key or administrator's password is rejected."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import public_secrets

PUBLIC = [{"host": "shop.test", "service": "web", "port": 80}]
CASES = {
    "a placeholder": ({"SECRET_KEY": "changeme"}, PUBLIC, "env set SECRET_KEY`"),
    "an administrator": ({"GF_ADMIN_PASSWORD": "admin"}, PUBLIC, "`${GF_ADMIN_PASSWORD}` for"),
    "another key": ({"ACCESS_TOKEN_SECRET": "changeme"}, PUBLIC, "env set ACCESS_TOKEN_SECRET`"),
    "an unset variable": ({"JWT_SECRET": "${JWT}"}, PUBLIC, "Run `monsterstack env set JWT`"),
    "an example's value": ({"APP_KEY": "teapot-signing-words"}, PUBLIC, "env set APP_KEY`"),
    "a published port": ({"SECRET_KEY": ""}, [], "env set SECRET_KEY`"),
    "a value of its own": ({"SECRET_KEY": "f3a9c1d07b2e"}, PUBLIC, None),
    "a secret's file": ({"SECRET_KEY": "", "SECRET_KEY_FILE": "/run/secrets/a"}, PUBLIC, None),
    "an unused feature": ({"GITHUB_SECRET": "", "MAIL_ADMIN_PASSWORD": ""}, PUBLIC, None),
    "a database's password": ({"POSTGRES_PASSWORD": "postgres"}, PUBLIC, None),
    "a closed route": ({"SECRET_KEY": "changeme"}, [{**PUBLIC[0], "allow": ["10.0.0.1"]}], None),
}


@pytest.mark.parametrize(("environment", "routes", "remedy"), CASES.values(), ids=CASES)
def test_only_a_certain_secret_of_a_public_service_is_an_error(
    tmp_path, environment, routes, remedy
):
    web = {"image": "web:1", "ports": ["80:80"], "environment": environment}
    worker = {"image": "worker:1", "environment": {"SECRET_KEY": "changeme"}}
    (tmp_path / "compose.yml").write_text(json.dumps({"services": {"web": web, "worker": worker}}))
    (tmp_path / ".env.example").write_text("APP_KEY=teapot-signing-words\n")
    errors = public_secrets.check([tmp_path / "compose.yml"], Definition(routes=routes), {}, {})
    assert [remedy in error.remedy for error in errors] == ([True] if remedy else [])


DATABASES = {
    "empty": ("postgres:17", {"POSTGRES_PASSWORD": ""}, True),
    "unset": ("postgis/postgis", {"POSTGRES_PASSWORD": "${PW}"}, True),
    "MySQL": ("mariadb", {"MYSQL_ROOT_PASSWORD": "", "MYSQL_PASSWORD": "a"}, True),
    "known": ("postgres:17", {"POSTGRES_PASSWORD": "postgres"}, False),
    "trust": ("postgres", {"POSTGRES_PASSWORD": "", "POSTGRES_HOST_AUTH_METHOD": "trust"}, False),
    "allowed": ("mysql", {"MYSQL_ROOT_PASSWORD": "", "MYSQL_ALLOW_EMPTY_PASSWORD": "1"}, False),
    "another server's": ("redis", {"POSTGRES_PASSWORD": "", "REDIS_PASSWORD": ""}, False),
}


@pytest.mark.parametrize(("image", "environment", "stops"), DATABASES.values(), ids=DATABASES)
def test_a_database_that_cannot_start_is_an_error(tmp_path, image, environment, stops):
    services = {"web": {"image": "web:1"}, "db": {"image": image, "environment": environment}}
    (tmp_path / "compose.yml").write_text(json.dumps({"services": services}))
    errors = public_secrets.check([tmp_path / "compose.yml"], Definition(routes=PUBLIC), {}, {})
    assert ["db cannot start" in error.problem for error in errors] == [True] * stops


def test_an_accepted_key_is_no_error_and_an_unused_secret_is_a_notice(tmp_path):
    web = {"image": "web:1", "environment": {"SECRET_KEY": "changeme", "SMTP_PASSWORD": ""}}
    (tmp_path / "compose.yml").write_text(json.dumps({"services": {"web": web}}))
    definition = Definition(dialect="compose", routes=PUBLIC, accepted_secrets=["SECRET_KEY"])
    (found,) = public_secrets.check([tmp_path / "compose.yml"], definition, {}, {})
    assert (found.level, found.problem.split(": ")[1]) == ("notice", "SMTP_PASSWORD")
