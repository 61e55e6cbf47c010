"""A secret that git or an example has is known: init replaces it, or one list names it."""

import re
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    on_server,
    secret_list,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.model import (
    Application,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.stack_vault import StackVault
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import first_secrets
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from tests.unit.applications.test_init_for_servers import OVERRIDE, WEB, Site, compose
from tests.unit.stackfile.test_stack_folders import write

KEY = "Vq7wTn3KxR8bLm2Z"
READER = {**WEB, "env_file": ".env"}
DB = {"image": "postgres:17", "env_file": ".env", "ports": ["5432:5432"]}
COMMIT = "git -c user.name=a -c user.email=a@b.test commit -qm a"


def git(folder, line):
    subprocess.run(f"git init -q && {line}", shell=True, cwd=folder, check=True)


def finding(folder, planned=None, **keys):
    keys = {"dialect": "compose", "routes": [{"service": "web"}], **keys}
    application = Application([folder / "compose.yml"], None, planned)
    return next(secret_list.check(application, Definition(**keys)), None)


def listed(folder, planned=None, **keys):
    found = finding(folder, planned, **keys)
    return re.findall(r"(\w+) \([\w./]+:\d+", found.problem) if found else []


# Each row has the tracked .env of web and of a closed database, and the names in the list.
TRACKED = {
    "a key of any name": (f"RAILS_MASTER_KEY={KEY}", "RAILS_MASTER_KEY"),
    "an issued key": ("STRIPE_SECRET_KEY=sk_1", "STRIPE_SECRET_KEY"),
    "as Windows saves it": ("\ufeffUPLOAD_TOKEN=k7Qx\r\nA=b\r\n", "UPLOAD_TOKEN"),
    "a comment": ("SECRET_KEY_BASE= # run rake secret", "SECRET_KEY_BASE"),
    "an outside database": ("URL=pg://a:k7Qx@db.example.com/a", "URL"),
    "settings": ("AUTH_MODEL=a.User CACHE_KEY=shop PUBLIC_KEY=pk TOKEN_TTL=60 DB_SEED=demo", ""),
    "paths and switches": ("TLS_KEY=/run/secrets/a USE_TOKEN=true MAIL_PASSWORD=null", ""),
    "the database": ("POSTGRES_PASSWORD=k7Qx STORE_PW=k7Qx URL=pg://a:k7Qx@db/a", ""),
    "its placeholder": ("POSTGRES_PASSWORD=secret DB_PASS=secret SQL_HOST=db SQL_PW=secret", ""),
    "that placeholder elsewhere": ("POSTGRES_PASSWORD=secret WEB_PASSWORD=secret", "WEB_PASSWORD"),
    "its password as a key": ("POSTGRES_PASSWORD=k7Qx SECRET_KEY=k7Qx", "SECRET_KEY"),
    "a feature that is off": ("SMTP_HOST= SMTP_PORT=587 SMTP_PASSWORD=", ""),
    "its key under two names": ("CHAT_ID= CHAT_KEY= PAGE_CHAT_KEY=${CHAT_KEY}", ""),
    "a feature that is on": ("SMTP_HOST=a.test SMTP_PASSWORD=", "SMTP_PASSWORD"),
    "half a login": ("ADMIN_USER= ADMIN_PASSWORD=k7Qx", "ADMIN_PASSWORD ADMIN_USER"),
}


@pytest.mark.parametrize(("lines", "names"), TRACKED.values(), ids=TRACKED)
def test_the_list_is_the_same_for_a_tracked_file_and_its_copy_in_the_vault(tmp_path, lines, names):
    text = re.sub(r" (?=\w+=)", "\n", lines)
    write(tmp_path, {"compose.yml": compose(web=READER, db=DB), ".env": text})
    git(tmp_path, "git add .")
    copy = {tmp_path / ".env": text.removeprefix("\ufeff")}
    assert listed(tmp_path) == listed(tmp_path, copy) == names.split()
    assert not re.search(f"k7Qx|{KEY}", str(finding(tmp_path)))
    assert listed(tmp_path, accepted_secrets=names.split()) == []


@pytest.mark.parametrize(
    ("line", "is_known"),
    [
        ("git add compose.yml", False),
        (f"git add . && {COMMIT} && git rm -q --cached .env && {COMMIT}", True),
        ("cp .env notes.md && git add notes.md", True),
        ("git add . && echo A=b >.env", True),
    ],
    ids=["untracked", "in the history", "in another file", "changed on the disk"],
)
def test_a_value_is_known_wherever_git_has_it(tmp_path, line, is_known):
    write(tmp_path, {"compose.yml": compose(web=READER), ".env": f"A_TOKEN={KEY}\n"})
    git(tmp_path, line)
    assert listed(tmp_path, {tmp_path / ".env": f"A_TOKEN={KEY}"}) == ["A_TOKEN"] * is_known
    assert listed(tmp_path, {tmp_path / ".env": "A_TOKEN=cJ5hYd9FgP4sAe6U"}) == []


@pytest.mark.parametrize(
    "keys", [{"public_ports": {"db": [5432]}}, {"routes": [{"service": "adminer"}]}]
)
def test_a_database_that_clients_reach_is_listed_with_its_url(tmp_path, keys):
    services = compose(web=READER, db=DB, adminer={"image": "adminer"})
    text = "POSTGRES_PASSWORD=postgres\nURL=pg://a:postgres@db\nB=pg://a:${POSTGRES_PASSWORD}@db"
    write(tmp_path, {"compose.yml": services, ".env": text})
    assert listed(tmp_path) == []
    assert "Run `monsterstack env set POSTGRES_PASSWORD URL`." in finding(tmp_path, **keys).remedy


@pytest.mark.parametrize("name", ["POSTGRES_PASSWORD", "STORE_PASSWORD"])
def test_an_empty_password_is_listed_if_only_the_database_has_a_default(tmp_path, name):
    db = {"image": "postgres:17", "environment": {"POSTGRES_PASSWORD": f"${{{name}:-dev}}"}}
    write(tmp_path, {"compose.yml": compose(web=READER, db=db), ".env": f"{name}=\n"})
    assert listed(tmp_path) == [name]
    assert f"Run `monsterstack env set {name}`." in finding(tmp_path).remedy
    assert listed(tmp_path, {tmp_path / ".env": f"{name}={KEY}"}) == []


COMMANDS = {
    'sh -c "./add-owner boss@example.com letmein1 && ./serve"': True,
    "serve --admin-password=letmein1": True,
    "serve --token letmein1": True,
    'sh -c "OWNER_PW=letmein1 ./seed"': True,
    'sh -c "./invite boss@example.com && ./serve"': False,
    "certbot --email boss@example.com certonly": False,
    "serve --key server.pem --password-file pw --no-password x": False,
    'sh -c "serve --password $$PW"': False,
    "serve --password ${OWN}": False,
    "migrate --password walnut pg://a:walnut@db": False,
}


@pytest.mark.parametrize(("line", "is_listed"), COMMANDS.items())
def test_a_password_in_a_command_is_listed(tmp_path, line, is_listed):
    services = compose(web={**WEB, "command": line}, db=DB)
    write(tmp_path, {"compose.yml": services, ".env": "POSTGRES_PASSWORD=walnut\nOWN=k7Qx"})
    assert listed(tmp_path) == ["WEB_COMMAND_PASSWORD"] * is_listed


def test_the_command_reaches_secrets_with_a_variable_a_file_or_two_values(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    services = """
        services:
          web: {image: a, secrets: [a, b], env_file: web.env}
        secrets: {a: {environment: SPICE}, b: {file: b.txt}}
    """
    files = {".env": "SPICE=changeme\nA_TOKEN=k7Qx", "web.env": "A_TOKEN=test", "b.txt": "secret\n"}
    write(tmp_path, {"compose.yml": services, **files})
    commands = re.findall("env set ([^`]+)", finding(tmp_path).remedy)
    assert commands == ["SPICE", "A_TOKEN --file web.env", "--file b.txt"]


def test_the_line_to_paste_accepts_only_empty_secrets_that_may_be_optional(tmp_path):
    write(
        tmp_path,
        {"compose.yml": compose(web=READER), ".env": "A_TOKEN=\nB_TOKEN=changeme\nSECRET="},
    )
    assert "`accepted_secrets: [C, A_TOKEN]`" in finding(tmp_path, accepted_secrets=["C"]).remedy


def test_the_password_of_a_bundled_database_is_not_empty(tmp_path):
    web = {**WEB, "environment": {"DB_ENGINE": "pg", "DB_PASSWORD": "${DATABASE_MAIN_PASSWORD}"}}
    write(tmp_path, {"compose.yml": compose(web=web)})
    assert listed(tmp_path) == ["DATABASE_MAIN_PASSWORD"]
    assert listed(tmp_path, databases={"main": {"services": ["web"]}}) == []


def production(folder, services, dotenv):
    """Return each service's variables after init, from files that git tracks."""
    write(folder, {".env": dotenv})
    git(folder, "git add .")
    site = Site(folder, {"compose.yml": compose(**services)})
    definition, override = site.definition(), folder / OVERRIDE
    files = on_server.read(site.home, definition, {}).value_files
    vault = StackVault(folder / "inventory", "blog", files, Stored.of(site.home, {}))
    before = first_secrets.FirstSecrets({".env": dotenv}, override.read_text())
    application = Application([folder / "compose.yml", override])
    after = first_secrets.plan(application, definition, vault, before, has_data=False)
    override.write_text(after.override)
    stack = on_server.read(site.home, definition, {}, stored=Stored.of(site.home, after.texts)).read
    return {name: body.get("environment", {}) for name, body in stack.document["services"].items()}


@pytest.mark.parametrize(
    ("line", "is_replaced"),
    [
        (f"SECRET_KEY={KEY}", True),
        (f"WEB_SECRET_KEY={KEY}", True),
        ("SECRET_KEY_BASE= # a comment", True),
        ("SECRET=", True),
        ("PRODUCT_SECRET_KEY=change-me", True),
        (f"PRODUCT_SECRET_KEY={KEY}", False),
        ("GITHUB_SECRET=changeme\nGITHUB_ID=a", False),
        ("STRIPE_SECRET_KEY=changeme", False),
        *((f"{name}={KEY}", False) for name in ("RAILS_MASTER_KEY", "ENCRYPTION_KEY", "A_TOKEN")),
        ("FERNET_KEY=changeme", False),
        (f"ADMIN_PASSWORD={KEY}", False),
        ("REDIS_PASSWORD=", False),
    ],
)
def test_init_replaces_only_a_key_that_works_with_any_value(tmp_path, line, is_replaced):
    values = production(tmp_path, {"web": READER}, f"{line}\n")["web"]
    assert (len(values[line.partition("=")[0]]) >= 32) == is_replaced


def test_a_key_changes_in_each_variable_that_has_it(tmp_path):
    services = {
        "web": {**WEB, "environment": [f"JWT_SECRET={KEY}"]},
        "rest": {"image": "a", "environment": {"REST_JWT_SECRET": KEY}},
        "other": {"image": "b", "env_file": ".env"},
    }
    after = production(tmp_path, services, f"JWT_SECRET={KEY[::-1]}\n")
    new = after["web"]["JWT_SECRET"]
    assert (len(new), after["rest"]["REST_JWT_SECRET"]) == (64, new)
    assert after["other"]["JWT_SECRET"] not in (new, KEY[::-1])


@pytest.mark.parametrize(
    "other",
    [
        {"image": "a", "command": f"verify {KEY}"},
        {"image": "a", "environment": {"CONFIG": f'{{"key": "{KEY}"}}'}},
        {"image": "postgres:17", "environment": {"POSTGRES_PASSWORD": "${JWT_SECRET}"}},
    ],
    ids=["a command", "a longer value", "a database"],
)
def test_a_key_stays_if_another_place_needs_its_value(tmp_path, other):
    after = production(tmp_path, {"web": READER, "other": other}, f"JWT_SECRET={KEY}\n")
    assert after["web"]["JWT_SECRET"] == KEY


def test_a_secret_that_moves_to_the_vault_keeps_its_value(tmp_path):
    web = {**WEB, "environment": {"A_TOKEN": "a$$b 'c' #d", "B_TOKEN": ""}}
    (tmp_path / "before").mkdir()
    before = Site(tmp_path / "before", {"compose.yml": compose(web=web)}).services()["web"]
    (tmp_path / "after").mkdir()
    assert production(tmp_path / "after", {"web": web}, "")["web"] == before["environment"]
    assert '"${A_TOKEN}"' in (tmp_path / "after" / OVERRIDE).read_text()
