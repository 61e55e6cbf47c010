"""A database of the stack postgres replaces a Compose service, and no release loses its data."""

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import database_copy
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import database_move
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    model as application_model,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases import (
    clients as database_clients,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases import (
    files as database_files,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks

SERVER = {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": "p@ss/w0rd", "POSTGRES_DB": "shop"}
LOGIN = "{USER}:{PASSWORD}@{HOST}:{PORT}/{NAME}"
# Each variable has its old and its new value. None means that it stays.
CLIENTS = {
    "URL": {
        "DATABASE_URL": (
            "postgres://shop:p@ss/w0rd@db/shop?schema=$b",
            f"postgres://{LOGIN}?schema=$$b",
        ),
        "ASYNC": ("postgresql+asyncpg://shop:x@db:5433/shop", f"postgresql+asyncpg://{LOGIN}"),
        "OTHER_URL": ("postgres://db:db@db.example.com/db", None),
        "REDIS_URL": ("redis://cache/0", None),
    },
    "parts": {
        "SQL_HOST": ("postgres", "{HOST}"),
        "SQL_PORT": ("5432", "{PORT}"),
        "SQL_USER": ("of-an-init-script", "{USER}"),
        "SQL_PASSWORD": ("its-own", "{PASSWORD}"),
        "SQL_DATABASE": ("shop", "{NAME}"),
        "DATABASE": ("postgres", None),
        "DB_TYPE": ("postgres", None),
        "ADMIN_USER": ("shop", None),
        "REDIS_PASSWORD": ("p@ss/w0rd", None),
        "APP_NAME": ("shop", None),
        "PORT": ("8000", None),
    },
    "the server's own variables": {
        "POSTGRES_USER": ("shop", "{USER}"),
        "POSTGRES_DB": ("shop", "{NAME}"),
        "PGPASSWORD": ("p@ss/w0rd", "{PASSWORD}"),
    },
    "another server with the same login": {
        "LEGACY_DB_HOST": ("mysql", None),
        "LEGACY_DB_USER": ("shop", None),
        "LEGACY_DB_PASSWORD": ("p@ss/w0rd", None),
    },
    "Gitea": {
        "GITEA__database__HOST": ("db:5432", "{HOST}:{PORT}"),
        "GITEA__database__PASSWD__FILE": ("/run/secrets/db", "/run/secrets/main_password"),
    },
    "JDBC": {
        "SPRING_DATASOURCE_URL": (
            "jdbc:postgresql://db/shop?password=x&ssl=false",
            "jdbc:postgresql://{HOST}:{PORT}/{NAME}?password={PASSWORD}&ssl=false",
        ),
        "SPRING_DATASOURCE_USERNAME": ("shop", "{USER}"),
    },
    "connection strings": {
        "DSN": ("host=db password='a b' dbname=s", "host={HOST} password={PASSWORD} dbname={NAME}"),
        "BARE": ("host=db password=a&b;c user=u", "host={HOST} password={PASSWORD} user={USER}"),
        "NET": ("Server=db;User Id=a;Pwd=b &c;", "Server={HOST};User Id={USER};Pwd={PASSWORD};"),
    },
}


@pytest.mark.parametrize("variables", CLIENTS.values(), ids=CLIENTS)
def test_only_the_old_servers_address_and_login_are_replaced(variables):
    redirection = database_clients.Redirection(["db", "postgres"], SERVER, "main")
    found = redirection.of({name: old for name, (old, _new) in variables.items()})
    expected = {name: new for name, (_old, new) in variables.items() if new}
    assert found == {name: new.replace("{", "${DATABASE_MAIN_") for name, new in expected.items()}


SECRETS = {
    "Java's options": "-Ddb.host=db -Dmail.password=x -Dstripe.key=SECRET",
    "a URL among options": "-Durl=jdbc:postgresql://db/shop -Dstripe.key=SECRET",
    "a command line": "serve host=db --token SECRET",
    "libpq": "host=db sslpassword=SECRET",
    "a short key password": "host=db sslpassword=1234",
    ".NET": "Host=db;Certificate Password=SECRET",
    "a query": "postgres://db/shop?mail.password=SECRET",
    "a query without a key": "postgres://db/shop?SECRET",
}


@pytest.mark.parametrize("value", SECRETS.values(), ids=SECRETS)
def test_an_address_mixed_with_secrets_is_rejected_without_printing_them(value):
    with pytest.raises(ValueError, match=r"^OPTS: ") as raised:
        database_clients.Redirection(["db"], SERVER, "main").of({"OPTS": value})
    assert "SECRET" not in str(raised.value)


def test_a_setting_that_the_compose_file_has_is_kept():
    url = "postgres://db/shop?pool_mode=session"
    found = database_clients.Redirection(["db"], SERVER, "main", f"URL: {url}").of({"URL": url})
    assert found["URL"].endswith("?pool_mode=session")


COMPOSE = """
services:
  web:
    image: web
    env_file: [.env]
    depends_on: {db: {condition: service_healthy}, cache: {condition: service_started}}
  worker: {image: web, links: ["db:sql", cache], environment: [DB_HOST=sql]}
  cache: {image: redis}
  db: {image: "postgres:17", volumes: ["db:/var/lib/postgresql/data"]}
volumes: {db: {}}
"""
DEFINITION = "stack_definition:\n  dialect: compose\n  files: [compose.yml]  # mine\n"
DB = database_files.Replacement("db", "main")


def read(folder, text):
    definition = Definition.of(yaml.safe_load(text)["stack_definition"])
    return plain_stacks.read(folder, definition, {}, "shop")


@pytest.fixture(scope="module")
def documents(tmp_path_factory):
    """The stack file before and after the move, and the override file."""
    folder = tmp_path_factory.mktemp("shop")
    (folder / "compose.yml").write_text(COMPOSE)
    (folder / ".env").write_text("DATABASE_URL=postgres://shop:the-password@db/shop\n")
    old = read(folder, DEFINITION)
    override = DB.override(application_model.Application([folder / "compose.yml"]), old)
    (folder / DB.file).write_text(override)
    new = read(folder, DB.definition(DEFINITION, DB.clients(override), []))
    assert not old.read.findings + new.read.findings
    return {"old": old.read.document, "new": new.read.document, "override": override}


def test_the_new_files_omit_the_old_database_and_its_password(documents):
    services = documents["new"]["services"]
    assert set(services) == {"web", "worker", "cache", "postgres-proxy"}
    assert services["web"]["environment"]["DATABASE_URL"].endswith("@postgres-proxy:5432/shop_main")
    assert services["worker"]["environment"] == {"DB_HOST": "postgres-proxy"}
    assert services["postgres-proxy"]["networks"]["postgres-proxy"] == {"aliases": ["db"]}
    assert services["cache"] == documents["old"]["services"]["cache"]
    assert "the-password" not in documents["override"]


@pytest.mark.parametrize("rest", ["", "  databases:\n    logs: {services: [a]}\n  auto_tag: true"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_the_definition_keeps_its_other_lines(rest, newline):
    text = DB.definition((DEFINITION + rest).replace("\n", newline), ["web"], ["plpgsql", "vector"])
    entry = {"replaces": "db", "services": ["web"], "extensions": ["vector"]}
    assert yaml.safe_load(text)["stack_definition"]["databases"]["main"] == entry
    files = '  files: [compose.yml, "compose.postgres.yml"]  # mine'
    assert {files, *rest.split("\n")} <= {*text.split(newline), ""}


@pytest.mark.parametrize("keys", ["{files: [a]}", "\n  files: '{{ a }}'", "\n  dialect: compose"])
def test_a_definition_that_cannot_be_extended_is_rejected(keys):
    with pytest.raises(ValueError, match="plain list"):
        DB.definition(f"stack_definition: {keys}", ["web"], [])


OLD, STOPPED = {"stopped": False}, {"stopped": True}
NEW = {"stopped": False, "mounts": ["shop_main_url_0a1b"]}
JOB = NEW | {"mode": "replicatedjob"}
BEFORE = {"db": OLD, "web": OLD, "worker": OLD, "cache": OLD}
PROXY = {"postgres-proxy": {"replaced": {"db": "main"}}}
AFTER = {"web": NEW, "worker": NEW, **PROXY}
RELEASES = {
    "the move": ("new", BEFORE, {}, "copies"),
    "a new preview": ("new", {}, {}, "no move"),
    "after the move": ("new", AFTER, {}, "no move"),
    "interrupted in the copy": ("new", BEFORE | {"web": STOPPED}, {}, "copies"),
    "a job of version 1.1": ("new", BEFORE | PROXY | {"migrate": JOB}, {}, "copies"),
    "interrupted later": ("new", AFTER | {"db": STOPPED, "worker": STOPPED}, {}, "completes"),
    "writers on both": ("new", AFTER | {"db": OLD, "worker": OLD}, {}, "rejected"),
    "an outdated clone after the handover": (
        "old",
        BEFORE | PROXY | {"db": STOPPED | {"copied": "17:a"}},
        {},
        "rejected",
    ),
    "scale": ("new", BEFORE, {"keep_images": True}, "rejected"),
    "an outdated clone": ("old", AFTER, {}, "rejected"),
    "a rollback": ("old", AFTER, {"recorded": True}, "rejected"),
    "a forced rebuild of an old tag": ("old", AFTER, {"force": True}, "rejected"),
    "forced on both": (
        "new",
        AFTER | {"db": OLD, "worker": OLD},
        {"force": True},
        "rejected",
    ),
    "a return on purpose": ("old", AFTER, {"old_database": ["db"]}, "no move"),
    "another service's return": ("old", AFTER, {"old_database": ["cache"]}, "rejected"),
    "renamed clients": ("old", PROXY | {"app": NEW}, {}, "rejected"),
    "no clients": ("old", PROXY, {}, "rejected"),
    "renamed in an interrupted move": ("old", PROXY | {"db": STOPPED, "app": NEW}, {}, "rejected"),
    "after a failed move": ("old", BEFORE | PROXY, {}, "no move"),
}


@pytest.mark.parametrize(("files", "running", "given", "expected"), RELEASES.values(), ids=RELEASES)
def test_a_release_that_would_use_outdated_data_is_rejected(
    documents, files, running, given, expected
):
    rejected = database_move.rejections(
        StackConfig("shop", "1", **given), documents[files], running
    )
    assert bool(rejected) == (expected == "rejected")
    if not rejected:
        move = database_move.Move("db", "shop_main", ["web", "worker"], expected == "completes")
        moves = database_move.due("shop", documents[files], running)
        assert moves == ([] if expected == "no move" else [move])


@pytest.mark.parametrize(
    "databases",
    [[{"tables": 1}, {"tables": 2}], [{"tables": 1, "has_policies": True, "logins": ["a", "b"]}]],
    ids=["a second database", "row security for another user"],
)
def test_a_server_that_one_database_and_user_cannot_replace_is_rejected(databases):
    with pytest.raises(database_copy.CopyError):
        database_copy.choose([database_copy.Database("a", 17, **facts) for facts in databases])


MEMBERS = {
    "one server": ({"m1": {}}, "", ["managers.yml"]),
    "a folder": ({"m1": {}, "m2": {}, "m3": {}}, "managers/a.yml", ["managers/postgres.yml"]),
    "chosen already": ({"m1": {"postgres": "true"}, "m2": {}}, "", []),
    "the user's file": ({"m1": {}}, "managers.yaml", None),
    "other labels": ({"m1": {"ssd": "true"}}, "", None),
    "two managers": ({"m1": {}, "m2": {}}, "", None),
    "members elsewhere": ({"m1": {}, "m2": {"postgres": "true"}}, "", None),
}


@pytest.mark.parametrize(("labels", "existing", "written"), MEMBERS.values(), ids=MEMBERS)
def test_managers_are_labelled_as_members_only_without_conflicts(
    tmp_path, labels, existing, written
):
    file = tmp_path / "group_vars" / (existing or "all.yml")
    file.parent.mkdir(parents=True)
    file.touch()
    if written is None:
        with pytest.raises(ValueError, match="m1"):
            database_files.member_labels(tmp_path, labels, list(labels), "m1")
    else:
        files = database_files.member_labels(tmp_path, labels, list(labels), "m1")
        assert list(files) == [tmp_path / "group_vars" / name for name in written]
