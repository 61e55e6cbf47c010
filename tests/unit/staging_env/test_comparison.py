"""Staging is judged by what it would run, wherever a value is written."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import read_stacks
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.derived_values import Deriver
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.staging_env.comparison import (
    Kind,
    Rendered,
    compare,
)

SECRET, ADDRESS = Kind.SECRET, Kind.ADDRESS


def compared(root, web, files=(), own=(), top=(), **definition):
    """Compare a stack that reads `files` from the disk with an instance that has `own` copies."""
    folder = root / "stacks/shop"
    folder.mkdir(parents=True)
    services = {"web": {"image": "web:1", **web}, "db": {"image": "db:1", "hostname": "store"}}
    document = json.dumps({"services": services, **dict(top)})
    for name, text in {"compose.yml": document, ".gitignore": "private*", **dict(files)}.items():
        (root / name).write_text(text)
    stacks = []
    for name, texts in (("try", {".env": "", **dict(own)}), ("shop", {})):
        stored = Stored.of(folder, texts)
        read = Definition(dialect="compose", files=["../../compose.yml"], **definition)
        plain = plain_stacks.read(folder, read, {}, name, stored)
        assert not plain.read.findings
        stacks.append(
            Rendered(name, plain, stored, [f"{name}.test"], ["main_url", "main_password"])
        )
    return compare(*stacks)


VARIABLES = {
    "SMTP_PW": ("hunter2", SECRET),
    "spring.datasource.password": ("hunter2", SECRET),
    "IMAGE_STORE_URL": ("s3://KEY:hunter2@uploads", SECRET),
    "PAYMENTS": ("sk_live_51HqT8x2eZvKYlo2C", SECRET),
    "JAVA_OPTS": ("-Xmx1g -Dmail.password=hunter2", SECRET),
    "SENTRY": ("https://0a1b2c3d4e5f6a7b@errors.example.org/1", SECRET),
    "DBHOST": ("primary", ADDRESS),
    "DB_HOST_READ": ("replica", ADDRESS),
    "RELAYHOST": ("[smtp.example.org]:587", ADDRESS),
    "UPSTREAM": ("orders.example.com", ADDRESS),
    "PEERS": ("db:9092,10.0.0.5:9092", ADDRESS),
    "CONNECTION": ("Server=sql.example.net;Database=shop", ADDRESS),
    "S3_BUCKET": ("uploads", ADDRESS),
    "CACHE": ("redis://shop_db:6379", ADDRESS),
    "DATABASE_URL": ("postgres://shop@db/shop", None),
    "DB_HOST": ("store:5432", None),
    "HOST": ("0.0.0.0", None),
    "BIND": ("[::]:8000", None),
    "TRUSTED_PROXIES": ("10.0.0.1", None),
    "SUBNET": ("10.0.0.0/8", None),
    "DJANGO_SETTINGS_MODULE": ("shop.settings.production", None),
    "APP_MODULE": ("shop.wsgi:application", None),
    "FLASK_APP": ("app.py", None),
    "NODE_ENV": ("production", None),
    "MAIL_FROM": ("shop@example.org", None),
    "DB_PASSWORD_FILE": ("/run/secrets/db", None),
    "SSL_KEY": ("/certs/site.key", None),
    "ACCESS_TOKEN_LIFETIME": ("15m", None),
    "POSTGRES_HOST_AUTH_METHOD": ("trust", None),
    "RABBITMQ_DEFAULT_VHOST": ("shop", None),
    "PYTHON_IMAGE": ("example.org:5000/python:3", None),
    "CIPHER": ("AES256-GCM-SHA384", None),
    "TZ": ("Europe/Paris", None),
    "PUID": ("1000:1000", None),
}


@pytest.mark.parametrize("name", VARIABLES)
def test_an_equal_secret_or_outside_address_is_found_and_not_copied(tmp_path, name):
    value, kind = VARIABLES[name]
    assert compared(tmp_path, {"environment": {name: value}}) == ({kind: [name]} if kind else {})
    deriver = Deriver("try", "try.test", ["shop.test"], ["web", "db", "store"])
    deriver.learn({name: value}, {})
    assert not kind or deriver.derived({name: value})[name] != value


def mounted(name):
    return {"volumes": [f"./{name}:/app/{name}:ro"]}


LIVE = "STRIPE_KEY=sk_live_1\n"
NETWORK = {"networks": ["back"]}
CASES = {
    "a default": (
        {"web": {"environment": {"S3_BUCKET": "${S3_BUCKET:-production}"}}},
        {ADDRESS: ["S3_BUCKET"]},
    ),
    "a default that staging overrides": (
        {
            "web": {"environment": {"S3_BUCKET": "${S3_BUCKET:-production}"}},
            "own": {".env": "S3_BUCKET=try"},
        },
        {},
    ),
    "a secret under another name": (
        {
            "web": {"env_file": ".env"},
            "files": {".env": "API_KEY=correct-horse-battery"},
            "own": {".env": "FLAGS=-k correct-horse-battery"},
        },
        {SECRET: ["FLAGS"]},
    ),
    "production's site": (
        {
            "web": {"env_file": ".env"},
            "files": {".env": ""},
            "own": {".env": "A=//x https://shop.test"},
        },
        {ADDRESS: ["A"]},
    ),
    "a command": ({"web": {"command": "serve --token hunter2"}}, {SECRET: ["web.command"]}),
    "an extra host": ({"web": {"extra_hosts": ["erp:192.0.2.7"]}}, {ADDRESS: ["web.extra_hosts"]}),
    "an ignored file": (
        {"web": mounted("private.env"), "files": {"private.env": "A=1"}},
        {Kind.FILE: ["private.env"]},
    ),
    "a copy of a mounted env file": (
        {
            "web": mounted("private.env"),
            "files": {"private.env": LIVE},
            "own": {"private.env": LIVE},
        },
        {SECRET: ["STRIPE_KEY"]},
    ),
    "a committed setting": (
        {"web": mounted("app.yml"), "files": {"app.yml": "mail:\n  password: hunter2\n"}},
        {SECRET: ["app.yml"]},
    ),
    "a committed proxy": (
        {
            "web": mounted("site.conf"),
            "files": {
                "site.conf": "# see https://nginx.org\nfastcgi_pass db:9000;\nlisten [::]:80;"
            },
        },
        {},
    ),
    "a secret's file": (
        {"web": {"secrets": ["s"]}, "files": {"s": "x"}, "top": {"secrets": {"s": {"file": "s"}}}},
        {SECRET: ["s"]},
    ),
    "an external secret": (
        {"web": {"secrets": ["s"]}, "top": {"secrets": {"s": {"external": True}}}},
        {SECRET: ["s"]},
    ),
    "an external network": (
        {"web": NETWORK, "top": {"networks": {"back": {"external": True}}}},
        {Kind.NETWORK: ["back"]},
    ),
    "a network of its own": ({"web": NETWORK, "top": {"networks": {"back": {}}}}, {}),
    "the edge": (
        {"web": NETWORK, "top": {"networks": {"back": {"external": True, "name": "edge"}}}},
        {},
    ),
    "a database of the stack postgres": (
        {
            "web": {
                "environment": {"URL": "${DATABASE_MAIN_URL}", "PW": "${DATABASE_MAIN_PASSWORD}"}
            },
            "databases": {"main": {"services": ["web"]}},
        },
        {},
    ),
}


@pytest.mark.parametrize(("given", "expected"), CASES.values(), ids=CASES)
def test_secrets_and_resources_that_staging_shares_with_production_are_found(
    tmp_path, given, expected
):
    assert compared(tmp_path, **given) == expected


@pytest.mark.parametrize(
    "entry", [{"shared": "A"}, {"lint": ["a"]}, {"lint": {"errors": ["a"]}}, {"lint": {"a": 1}}]
)
def test_an_invalid_entry_is_an_error(entry):
    stacks, findings = read_stacks([{"name": "try", "from": "shop", **entry}])
    assert (stacks, len(findings)) == ([], 1)
