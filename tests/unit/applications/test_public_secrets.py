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
    "an administrator": ({"GF_ADMIN_PASSWORD": "admin"}, PUBLIC, "${GF_ADMIN_PASSWORD}` under"),
    "another key": ({"ACCESS_TOKEN_SECRET": "changeme"}, PUBLIC, "env set ACCESS_TOKEN_SECRET`"),
    "an unset variable": ({"JWT_SECRET": "${JWT}"}, PUBLIC, "run `monsterstack env set JWT`"),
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
