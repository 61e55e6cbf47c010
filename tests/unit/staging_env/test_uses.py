"""Staging's values follow from what the services do with them."""

import base64
import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import Listed
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.job_entries import (
    JobCommand,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import instance_files
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.staging_env.comparison import (
    Kind,
    Rendered,
    compare,
)
from tests.unit.staging_env.test_plan import derive

NEW, EMPTY, COPIED = "new", "empty", "copied"


def read(root, db, dotenv="", **top):
    folder = root / "stacks/shop"
    folder.mkdir(parents=True)
    document = {"services": {"db": {"image": "postgres:17", **db}}, **top}
    (folder / "compose.yml").write_text(json.dumps(document))
    (folder / ".env").write_text(dotenv)
    (folder / "login.txt").write_text("tiger\n")
    stored = Stored.of(folder, {})
    return plain_stacks.read(folder, Definition(dialect="compose"), {}, "shop", stored), stored


def staged(plain, stored):
    production = instance_files.Production("shop", plain, {}, stored)
    deriver = production.deriver(Listed("try", "shop"), "try.test", [])
    return instance_files.lacking(production, Stored(stored.root), deriver)


@pytest.mark.parametrize(
    ("name", "db", "expected"),
    [
        ("TOKEN", {"environment": {"POSTGRES_PASSWORD": "${TOKEN}"}}, NEW),
        ("WORD", {"environment": ["POSTGRES_PASSWORD=${WORD:?needed}"]}, NEW),
        ("API_DB_PASSWORD", {"environment": {"POSTGRES_PASSWORD": "$API_DB_PASSWORD"}}, NEW),
        ("TOKEN", {"environment": {"URL": "postgres://a:${TOKEN}@db/a"}}, NEW),
        ("TOKEN", {"command": "redis-server --requirepass ${TOKEN}"}, NEW),
        ("TOKEN", {"environment": {"URL": "https://a:${TOKEN}@example.org"}}, EMPTY),
        ("TOKEN", {"environment": {"GITHUB_TOKEN": "${TOKEN}"}}, EMPTY),
        ("WORD", {"environment": {"SMTP_PASSWORD": "${WORD}"}}, EMPTY),
        ("WORD", {"environment": {"SMTP_HOST": "${WORD}"}}, EMPTY),
        ("WORD", {"environment": {"GREETING": "${WORD}"}}, COPIED),
        ("PROJECT_KEY", {"environment": {"POSTGRES_DB": "${PROJECT_KEY}"}}, COPIED),
    ],
)
def test_a_variable_is_judged_by_its_use(tmp_path, name, db, expected):
    text = staged(*read(tmp_path, db, f"{name}=tiger\n"))["stacks/shop/.env"]
    value = text.strip().removeprefix(f"{name}=").strip("'\"")
    assert {"": EMPTY, "tiger": COPIED}.get(value, NEW) == expected


@pytest.mark.parametrize(("variable", "length"), [("PASSWORD", 32), ("USER", len("tiger"))])
def test_a_secrets_file_is_judged_by_its_use(tmp_path, variable, length):
    db = {"secrets": ["a"], "environment": {f"POSTGRES_{variable}_FILE": "/run/secrets/a"}}
    text = staged(*read(tmp_path, db, secrets={"a": {"file": "login.txt"}}))
    assert len(text["stacks/shop/login.txt"]) == length
    assert (text["stacks/shop/login.txt"] == "tiger") == (variable == "USER")


def test_settings_are_kept_and_secrets_with_a_suffix_are_not():
    settings = {
        "TOKEN_TTL": "15m",
        "JWT_TOKEN_EXPIRY": "7d",
        "REFRESH_TOKEN_VALID": "30 days",
        "PASSWORD_HASHER": "argon2",
        "KEYCLOAK_REALM": "shop",
        "CACHE_KEY_PREFIX": "shop",
        "PASSENGER_APP_ENV": "production",
        "COMPASS_THEME": "dark",
        "TOKENIZER": "bert",
    }
    secrets = ["API_KEY_STRIPE", "PASSWORD_ADMIN", "TOKEN2", "DBPASS_OLD", "PASSCODE", "SECRETWORD"]
    values = {**settings, **dict.fromkeys(secrets, "tiger"), "KEY_NAME": "a1b2c3d4e5f6a7b8c9d0e1"}
    assert {name: value for name, value in derive(values).items() if value} == settings


@pytest.mark.parametrize("name", ["FIELD_ENCRYPTION_KEY", "FERNET_KEY"])
def test_a_fernet_key_gets_a_valid_one(name):
    old = base64.urlsafe_b64encode(b"\xff" * 32).decode()
    new = derive({name: old})[name]
    assert new != old
    assert len(base64.b64decode(new, validate=True)) == 32


@pytest.mark.parametrize(
    ("written", "expected"),
    [("postgres", {}), ("${WORD}", {Kind.SECRET: ["POSTGRES_PASSWORD"]})],
)
def test_only_a_fixed_password_of_the_own_database_may_be_equal(tmp_path, written, expected):
    files = read(tmp_path, {"environment": {"POSTGRES_PASSWORD": written}}, "WORD=postgres")
    assert compare(Rendered("try", *files), Rendered("shop", *files)) == expected


def test_a_built_database_may_have_its_fixed_password_and_its_users_file_in_common(tmp_path):
    db = {
        "image": "own:1",
        "volumes": ["data:/var/lib/postgresql"],
        "secrets": ["a"],
        "environment": {"POSTGRES_PASSWORD": "postgres", "POSTGRES_USER_FILE": "/run/secrets/a"},
    }
    files = read(tmp_path, db, secrets={"a": {"file": "login.txt"}}, volumes={"data": {}})
    assert compare(Rendered("try", *files), Rendered("shop", *files)) == {}


def test_a_jobs_command_is_compared(tmp_path):
    files, jobs = read(tmp_path, {}), {"ping": JobCommand("db", ["curl", "https://example.org"])}
    stacks = (Rendered(name, *files, commands=jobs) for name in ("try", "shop"))
    assert compare(*stacks) == {Kind.ADDRESS: ["ping.command"]}
