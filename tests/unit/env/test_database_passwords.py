"""A database's new password reaches each value that has the old one, and no other."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import (
    database_accounts,
    password_rotation,
)
from tests.unit.env.test_reach import opened

# The lines of .env after POSTGRES_PASSWORD=shop, and whether they follow. The user is shop too.
LINES = {
    "DATABASE_URL=postgresql+psycopg://shop:{}@db:5432/shop": True,
    'URL="postgres://${POSTGRES_USER}:{}@${HOST:-db}/shop" # note': True,
    "POOLED=postgres://shop:{}@pgbouncer/shop": True,
    "DSN='shop:{}@tcp(db:5432)/shop'": True,
    "JDBC=jdbc:postgresql://db/shop?user=shop&password={}&a=1": True,
    "DB_PASSWORD={}": True,
    "PGPASSWORD={}": True,
    "DB_NAME={}": False,
    "SMTP_PASSWORD={}": False,
    "MONGODB_PASSWORD={}": False,
    "BROKER=amqp://shop:{}@rabbit/": False,
    "REPORTS=postgres://reader:{}@db/shop": False,
    "REMOTE=postgres://shop:{}@db.example.net/shop": False,
}
DOTENV = "POSTGRES_USER=shop\nPOSTGRES_PASSWORD={}\n"
WITH_FILES = """
services:
  web: {image: web, env_file: .env, secrets: [url]}
  db:
    image: mariadb:11
    environment:
      MARIADB_USER: shop
      MARIADB_PASSWORD_FILE: /run/secrets/one
      MARIADB_ROOT_PASSWORD: ${ADMIN:-root-default}
    secrets: [one]
secrets: {one: {file: ./one.txt}, url: {file: ./url.txt}}
"""


def rotated(values, service=""):
    change, accounts = password_rotation.plan(values, service)
    return change.texts, [one.password for one in accounts]


def test_a_rotation_changes_the_values_of_this_account(tmp_path):
    def dotenv(new):
        lines = [line.replace("{}", new if follows else "shop") for line, follows in LINES.items()]
        return DOTENV.format(new) + "\n".join(lines)

    texts, (new,) = rotated(opened(tmp_path, dotenv("shop")))
    assert len(new) == 32
    assert texts == {".env": dotenv(new)}


def test_a_rotation_reaches_the_files_of_secrets_and_replaces_a_default(tmp_path):
    files = {"one.txt": "a@b$\n", "url.txt": "mysql://shop:a%40b%24@db/shop"}
    values = opened(tmp_path, "DB_PASS='a@b$'\n", compose=WITH_FILES, files=files)
    texts, (user, root) = rotated(values, "db")
    assert user != root
    assert texts == {
        ".env": f"DB_PASS={user}\nADMIN={root}\n",
        "one.txt": f"{user}\n",
        "url.txt": f"mysql://shop:{user}@db/shop",
    }


@pytest.mark.parametrize(
    ("bodies", "service", "message"),
    [
        ({"db": "environment: {POSTGRES_PASSWORD: fixed}"}, "", "from a Compose file"),
        ({"web": 'environment: {URL: "postgres://shop:old@db"}'}, "", "in URL of web"),
        ({}, "web", "web is no PostgreSQL"),
    ],
)
def test_a_rotation_that_would_lock_a_client_out_is_rejected(tmp_path, bodies, service, message):
    with pytest.raises(ValueError, match=message):
        rotated(opened(tmp_path, DOTENV.format("old"), **bodies), service)


def test_env_set_carries_a_password_without_a_question(tmp_path):
    rest = "DB_PASSWORD={}\nURL=postgres://shop:{}@db\n"
    values = opened(tmp_path, DOTENV.format("old") + rest.format("old", "old"))
    change = values.set({"POSTGRES_PASSWORD": "n@w$"}, "", pytest.fail)
    web = values.rendered(change.texts)[0]["services"]["web"]["environment"]
    assert (web["DB_PASSWORD"], web["URL"]) == ("n@w$", "postgres://shop:n%40w%24@db")
    assert [one.new for one in values.renewals(change.texts)] == ["n@w$"]


def release(server, url, query="", **more):
    db = {"image": "postgres:17", "environment": server}
    web = {"image": "web", "environment": {"URL": f"postgres://postgres:{url}@db/a{query}"}, **more}
    return json.loads(json.dumps({"services": {"db": db, "web": web}}))


def plain(password):
    return {"POSTGRES_PASSWORD": password}


FILE = {"POSTGRES_PASSWORD_FILE": "/run/secrets/one"}
# The earlier release, the current one, and the rollback's file.
ROLLBACKS = {
    "only the password stays": (
        release(plain("postgres"), "postgres", "?a", command=["-ppostgres"]),
        release(plain("n@w"), "n%40w", "?b", command=["-pn@w"]),
        release(plain("n@w"), "n%40w", "?a", command=["-pn@w"]),
    ),
    "the server has a secret": (release(FILE, "old", "?a"), *[release(FILE, "new", "?a")] * 2),
    "an outdated variable": (
        release(plain("first"), "used"),
        release(plain("second"), "used"),
        release(plain("first"), "used"),
    ),
}


@pytest.mark.parametrize(("earlier", "current", "expected"), ROLLBACKS.values(), ids=ROLLBACKS)
def test_a_rollback_keeps_the_password_that_the_clients_use(earlier, current, expected):
    assert database_accounts.kept(earlier, current) == (expected, ["db"] * (earlier != expected))
