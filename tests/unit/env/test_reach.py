"""A change reaches each service that has the variable, or fails and names the line."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.release import values_only
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import override_lines
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.changes import (
    UnreachedError,
    Values,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored

# web is in line 2, worker in line 3, and db in line 4.
COMPOSE = """\
services:
  web: {{build: ., env_file: [.env], {web}}}
  worker: {{build: ., env_file: [.env], {worker}}}
  db: {{image: "postgres:17", env_file: [.env], {db}}}
"""
SERVER = "stacks/shop/compose.server.yml"


def opened(root, dotenv="A=old\n", *, server="", compose="", given=(), files=(), **bodies):
    folder = root / "stacks/shop"
    folder.mkdir(parents=True, exist_ok=True)
    (root / "Dockerfile").write_text("FROM python\n")
    bodies = {"web": "", "worker": "", "db": "", **bodies}
    (root / "compose.yml").write_text(compose or COMPOSE.format(**bodies))
    (root / SERVER).write_bytes((server or "services: {}").encode())
    definition = Definition(dialect="compose", files=["../../compose.yml", "compose.server.yml"])
    own, given = {".env": dotenv, **dict(files)}, dict(given)

    def render(texts):
        return plain_stacks.read(folder, definition, given, "", Stored.of(folder, own | texts))

    places = dict.fromkeys(given, (root / "inventory/cluster.yml", 7))
    return Values("shop", Stored.of(folder, own), given, render, ["web"], places)


def overriding(*services, value="fixed"):
    """The entries are in the lines 5, 9 and 13."""
    entry = '  {}:\n    environment:\n      # A is now that.\n      A: "{}"\n'
    return "services:\n" + "".join(entry.format(name, value) for name in services)


OWN, OLD = "environment: {A: own}", "environment: {A: old}"
EXTENDED = """\
x-common: &common {A: own}
services:
  base: {build: ., profiles: [never], environment: {<<: *common}}
  web: {extends: base, profiles: !reset [], env_file: .env}
"""
OTHER_FILE = """\
services:
  web: {build: ., env_file: [.env, web.env]}
  db: {image: "postgres:17", env_file: [.env]}
"""
BEHIND_PROXY = """\
services:
  web: {image: nginx}
  app: {build: ., env_file: .env}
  job: {build: ., env_file: .env}
"""
ARGUMENT = "services:\n  web:\n    build:\n      args:\n        A: fixed\n"
PASSED = "services:\n  web: {build: {context: ., args: [A]}}\n"
# The project, the line that is named, and whether a terminal offers to delete it.
REJECTED = {
    "init's lines": ({"server": overriding("web", "worker")}, f"{SERVER}:9", True),
    "init's line for the site alone": ({"server": overriding("web")}, f"{SERVER}:5", True),
    "a later job behind a proxy": (
        {"server": overriding("app"), "compose": BEHIND_PROXY},
        f"{SERVER}:5",
        True,
    ),
    "a worker's address": (
        {"server": overriding("worker", value="${MONSTERSTACK_DOMAIN:-a.test}")},
        f"{SERVER}:5",
        True,
    ),
    "a new variable": ({"server": overriding("web"), "dotenv": ""}, f"{SERVER}:5", True),
    "a build argument": ({"server": ARGUMENT, "compose": PASSED}, f"{SERVER}:5", True),
    "a line above another": (
        {"server": overriding("web", "worker"), "web": OWN, "worker": OWN},
        f"{SERVER}:5",
        False,
    ),
    "only a database would get it": ({"web": OWN, "worker": OWN}, "compose.yml:3", False),
    "a copy of the value": ({"db": OLD}, "compose.yml:4", False),
    "a list": ({"worker": "environment: [A=old]"}, "compose.yml:3", False),
    "only the Compose file has it": ({"web": OWN, "dotenv": ""}, "compose.yml:2", False),
    "another variable": (
        {"db": 'environment: {A: "${B}"}', "dotenv": "B=old\n"},
        "compose.yml:4",
        False,
    ),
    "an anchor behind extends": ({"compose": EXTENDED}, "compose.yml:1", False),
    "a later env file": (
        {"compose": OTHER_FILE, "files": {"web.env": "\nA=own\n"}},
        "web.env:2",
        False,
    ),
    "the inventory": ({"given": {"A": "given"}}, "inventory/cluster.yml:7", False),
    "a stack with errors": (
        {"server": overriding("web"), "db": 'command: "${MISSING:?}"'},
        f"{SERVER}:5",
        True,
    ),
}
WAYS = {
    "set": lambda values: values.set({"A": "new"}, ".env"),
    "edit": lambda values: values.replace(".env", "B=old\nA=new\n"),
}


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize(("project", "place", "is_offered"), REJECTED.values(), ids=REJECTED)
def test_a_change_that_would_miss_a_service_names_the_line(
    tmp_path, project, place, is_offered, way
):
    with pytest.raises(UnreachedError, match=f"\n{place} sets ") as rejected:
        WAYS[way](opened(tmp_path, **project))
    assert bool(rejected.value.deletable) == is_offered
    assert not {"old", "new", "own", "fixed"} & set(str(rejected.value).split())


ACCEPTED = {
    "no other line": ({}, []),
    "a passed variable": ({"web": "environment: [A]", "db": 'environment: {A: "${A:-1}"}'}, []),
    "an override that passes it": ({"server": overriding("web", value="${A},more")}, []),
    "an override with the new value": ({"server": overriding("web", value="new")}, []),
    "a worker's own value": ({"worker": OWN}, ["worker"]),
    "a worker's own value on the server": ({"server": overriding("worker")}, ["worker"]),
    "a worker's own variable": (
        {"worker": 'environment: {A: "${B}"}', "dotenv": "A=old\nB=old\n"},
        ["worker"],
    ),
    "a database's own value": ({"db": OWN}, ["db"]),
    "a database's own value, and a new variable": ({"db": OWN, "dotenv": ""}, ["db"]),
    "a database that names it": (
        {"web": OWN, "worker": OWN, "db": 'command: "run ${A}"'},
        ["web", "worker"],
    ),
    "a service that does not run": ({"worker": f"profiles: [tools], {OLD}"}, []),
    "an entry that the override file resets": (
        {"web": OLD, "server": "services: {web: {environment: {A: !reset null}}}"},
        [],
    ),
}


@pytest.mark.parametrize(("project", "keeping"), ACCEPTED.values(), ids=ACCEPTED)
def test_a_service_may_keep_a_value_of_its_own(tmp_path, project, keeping):
    change = opened(tmp_path, **project).set({"A": "new"}, "")
    assert "A=new" in change.texts[".env"]
    assert ([line.split()[0] for line in change.lines], change.warnings) == (keeping, [])


def test_a_new_password_must_reach_the_database_that_has_one(tmp_path):
    values = opened(tmp_path, db="environment: {POSTGRES_PASSWORD: postgres}")
    with pytest.raises(UnreachedError, match=r"compose\.yml:4"):
        values.set({"POSTGRES_PASSWORD": "another"}, "")


def test_the_vaults_present_value_is_rejected_too_if_a_line_hides_it(tmp_path):
    with pytest.raises(UnreachedError):
        opened(tmp_path, server=overriding("web")).set({"A": "old"}, "")


@pytest.mark.parametrize("dotenv", ["A=old\n", ""])
def test_a_removal_must_reach_the_services_too(tmp_path, dotenv):
    with pytest.raises(UnreachedError, match=f"{SERVER}:5") as rejected:
        opened(tmp_path, dotenv, server=overriding("web")).unset(["A"], "")
    assert rejected.value.deletable
    with pytest.raises(UnreachedError, match=r"compose\.yml:2"):
        opened(tmp_path, dotenv, web=OWN, worker=OWN).unset(["A"], "")


def test_a_named_file_loses_a_value_that_no_service_gets(tmp_path):
    assert opened(tmp_path, web=OWN, worker=OWN).unset(["A"], ".env").texts == {".env": ""}


def test_a_removal_from_the_override_file_needs_a_whole_release(tmp_path):
    before, after = opened(tmp_path, "", server=overriding("web")), opened(tmp_path, "")
    after.follow(before)
    assert after.needs_whole_release({})
    assert not after.needs_whole_release({".env": "A=new\n"})


def test_a_release_of_values_alone_carries_the_value_of_a_deleted_line(tmp_path):
    recorded = opened(tmp_path, server=overriding("web")).plain.read.document
    today = opened(tmp_path, "A=new\n").plain
    released = values_only.applied(recorded, today.read.document, today.trace()[1].places)
    assert released["services"]["web"]["environment"] == {"A": "new"}


def test_a_stack_file_without_a_dialect_is_judged_too(tmp_path):
    (folder := tmp_path / "stacks/shop").mkdir(parents=True)
    (folder / "stack.yml").write_text(
        "services:\n  web: {image: a, env_file: .env}\n"
        "  worker: {image: a, env_file: .env, environment: [A=old, B=own]}\n"
    )
    own = {"stacks/shop/.env": "A=old\nB=old\n"}

    def render(texts):
        return plain_stacks.read(folder, Definition(), {}, "", Stored.of(folder, own | texts))

    values = Values("shop", Stored.of(folder, own), {}, render)
    assert values.set({"B": "new"}, "").texts
    with pytest.raises(UnreachedError, match=r"stacks/shop/stack\.yml:3 sets A for worker"):
        values.set({"A": "new"}, "")


BESIDE = "services:\n  web:\n    environment:\n      - A=1\n      - B=2\n    user: x\n"
TAGGED = "services:\n  web:\n    environment: !override\n"
DELETED = {
    "the only entries": (overriding("web", "worker"), "services: {}\n"),
    "CRLF": (overriding("web").replace("\n", "\r\n"), "services: {}\r\n"),
    "beside others": (BESIDE, BESIDE.replace("      - A=1\n", "")),
    "before another key": (
        f"# Heading\n{overriding('web')}    # Why\n    user: x\n",
        "# Heading\nservices:\n  web:\n    # Why\n    user: x\n",
    ),
    "a line with more": ("services:\n  web:\n    environment: {A: a, B: b}\n", None),
    "a value of two lines": (
        "services:\n  web:\n    environment:\n      A: a\n        b\n",
        "services: {}\n",
    ),
    "a value with a gap": ("services:\n  web:\n    environment:\n      A: a\n\n        b\n", None),
    "a tag above it": (f"{TAGGED}      A: a\n", TAGGED),
}


@pytest.mark.parametrize(("text", "expected"), DELETED.values(), ids=DELETED)
def test_only_the_entry_is_deleted_from_the_override_file(tmp_path, text, expected):
    with pytest.raises(UnreachedError) as rejected:
        opened(tmp_path, server=text).set({"A": "new"}, "")
    assert override_lines.without(text, rejected.value.deletable) == expected


def test_another_instance_can_keep_the_value_of_a_deleted_line(tmp_path):
    with pytest.raises(UnreachedError) as rejected:
        (values := opened(tmp_path, server=overriding("web"))).set({"A": "new"}, "")
    assert values.keeping(rejected.value.deletable) == {".env": "A=fixed\n"}
    hidden = opened(tmp_path, server=overriding("web"), given={"A": "given"})
    assert hidden.keeping(rejected.value.deletable) is None


def test_the_list_has_what_the_services_get_and_each_source(tmp_path):
    db = 'environment: {PASSWORD: "${B}"}'
    server = overriding("web", "worker", value="two words")
    values = opened(tmp_path, "A=old\nB=2\nC=3\n", server=server, db=db, given={"C": "4"})
    assert list(values.listing("", True)) == [
        "# .env, in the vault",
        "A=old  # only for db; overridden for web, worker",
        "B=2",
        "C=3  # unused: the inventory overrides it",
        f"# {SERVER}, the override file",
        "A='two words'  # for web (line 5), worker (line 9)",
        "# compose.yml, a Compose file",
        "PASSWORD=2  # for db (line 4), from B",
        "# shop_env in the inventory; it overrides .env",
        "C=4",
    ]
    assert "words" not in str(list(values.listing("", False)))


def test_additions_changes_and_removals_are_told_apart(tmp_path):
    difference = opened(tmp_path, "A=1\nB=2\nD=4\n").difference(".env", "A=9\nC=3\nD=4\n")
    assert str(difference) == "adds C to .env; changes A in .env; removes B from .env"
