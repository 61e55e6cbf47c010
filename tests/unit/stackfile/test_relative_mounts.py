"""Files and folders beside a stack file reach the nodes as configs, or become volumes."""

import json
import os

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import data
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import RULES
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import volumes
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    compose_mounts,
    conversion,
    mounts,
    objects,
    relative_mounts,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from tests.unit.playing import needs_client
from tests.unit.stackfile.test_conversion import config

FILES = {
    "site.conf": b"a=1\n",
    "run.sh": b"#!/bin/sh\n",
    "acme.json": b"",
    "html/index.html": b"hello",
    "html/img/a $b.png": b"\x89PNG\xff",
    "html/.git/HEAD": b"x",
    "db/init.sql": b"select 1",
    "kept/.gitignore": b"*",
    "kept/acme.json": b"",
}


@pytest.fixture
def shop(tmp_path):
    folder = tmp_path / "shop"
    for name, content in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    (folder / "run.sh").chmod(0o700)
    return folder


def read(folder, *entries, other=None, **sections):
    services = {"web": {"image": "nginx", "volumes": list(entries)}}
    services |= {"other": {"image": "nginx", **other}} if other else {}
    (folder / "docker-stack.yml").write_text(json.dumps({"services": services, **sections}))
    stack = plain_stacks.read(folder, Definition(), {}).read
    assert all(one.rule in RULES for one in stack.remarks)
    return stack


def files(stack, service="web"):
    """What the service finds: {path: content}."""
    assert not stack.findings
    mounted = stack.document["services"][service].get("configs", ())
    return {one["target"]: objects.content_bytes(stack.configs[one["source"]]) for one in mounted}


def deployed(stack):
    names = objects.full_names("shop", stack.configs, "key", kind="config")
    return conversion.completed(stack.document, {}, {}, {}, names)


FORMS = {
    "read-only": "./site.conf:/etc/site.conf:ro",
    "writable": "./site.conf:/etc/site.conf",
    "long": {"type": "bind", "source": "site.conf", "target": "/etc/site.conf"},
    "without a dot": "html/../site.conf:/etc/site.conf",
    "of Windows": ".\\site.conf:/etc/site.conf",
}


@pytest.mark.parametrize("entry", FORMS.values(), ids=FORMS)
def test_a_mounted_file_becomes_a_config(shop, entry):
    stack = read(shop, entry)
    assert files(stack) == {"/etc/site.conf": b"a=1\n"}
    assert "volumes" not in stack.document["services"]["web"]
    assert [one.rule for one in stack.remarks] == ["bind-carried"]


@pytest.mark.parametrize("entry", ["./html:/srv:ro", "./html/:/srv/"])
def test_a_mounted_folder_becomes_configs_on_a_read_only_tmpfs(shop, entry):
    stack = read(shop, entry)
    assert files(stack) == {"/srv/index.html": b"hello", "/srv/img/a $b.png": b"\x89PNG\xff"}
    assert stack.document["services"]["web"]["volumes"] == [
        {"type": "tmpfs", "target": "/srv", "read_only": True}
    ]


def test_only_an_executable_gets_a_mode(shop):
    body = read(shop, "./run.sh:/run.sh", "./site.conf:/a").document["services"]["web"]
    assert [one.get("mode") for one in body["configs"]] == [0o555, None]


def test_an_empty_file_becomes_a_template_that_renders_empty(shop):
    stack = read(shop, "./acme.json:/acme.json")
    assert files(stack) == {"/acme.json": b'{{""}}'}
    assert list(map(objects.template_driver, stack.configs.values())) == ["golang"]
    assert [one.rule for one in stack.remarks] == ["bind-written"]


@pytest.mark.parametrize(
    ("entry", "command", "expected"),
    [
        ("./site.conf:/srv/.env", "", "warning bind-written"),
        ("./site.conf:/srv/.env:ro", "", "notice bind-carried"),
        ("./site.conf:/srv/settings.json", "", "warning bind-written"),
        ("./site.conf:/etc/a.conf", "cat /etc/a.conf", "notice bind-carried"),
        ("./site.conf:/etc/a.conf", "sh -c 'date >> /etc/a.conf'", "warning bind-written"),
        ("./site.conf:/etc/a.conf", "sed -i s/a/b/ /etc/a.conf", "warning bind-written"),
        ("./rows:/app/rows", "", "error mount-data"),
        ("./rows:/app/rows:ro", "", "notice bind-carried"),
    ],
)
def test_a_file_that_a_service_may_write_to_is_named(shop, entry, command, expected):
    (shop / "rows").write_bytes(b"SQLite format 3\0")
    stack = read(shop, other={"volumes": [entry], "command": command})
    assert [f"{one.level} {one.rule}" for one in stack.remarks] == [expected]


def test_inner_mounts_override_the_files_of_a_folder(shop):
    stack = read(shop, "./html:/srv", "./site.conf:/srv/index.html", "/srv/img")
    assert files(stack) == {"/srv/index.html": b"a=1\n"}


def test_an_edit_changes_only_the_services_that_mount_the_file(shop):
    def hashes():
        stack = read(shop, "./html:/srv", other={"volumes": ["./site.conf:/a"]})
        return history.config_hashes(deployed(stack))

    before = hashes()
    (shop / "html/index.html").write_text("new")
    assert {name for name, one in hashes().items() if one != before[name]} == {"web"}
    (shop / "html/index.html").write_text("hello")
    shop = shop.rename(shop.with_name("elsewhere"))
    assert hashes() == before


@needs_client
def test_the_docker_client_accepts_the_converted_mounts(shop, tmp_path):
    stack = read(shop, "./html:/srv", "./run.sh:/run.sh", "./data:/data")
    body = config(tmp_path, compose.escaped(deployed(stack)))["web"]
    assert {one["target"] for one in body["configs"]} == set(files(stack))


# An entry: the volume that it becomes, if any, and the rule that says so.
FOLDERS = {
    "./data:/var/lib/postgresql/data": ("dir-data", "bind-data"),
    "./a/b.c:/etc/conf.d": ("dir-a-b-c", "bind-data"),
    "../state:/state": ("dir-up-state", "bind-data"),
    "./kept:/srv": ("dir-kept", "bind-data"),
    "./db:/var/lib/mysql": ("dir-db", "bind-data data-not-imported"),
    "./html:/app/uploads": ("dir-html", "bind-data data-not-imported"),
    "./db:/data:ro": (None, "bind-carried"),
    "./db:/docker-entrypoint-initdb.d": (None, "bind-carried"),
    "./html:/var/lib/grafana/dashboards": (None, "bind-carried"),
}


@pytest.mark.parametrize("entry", FOLDERS)
def test_data_folders_become_volumes_and_other_folders_become_configs(shop, entry):
    volume, rule = FOLDERS[entry]
    stack = read(shop, entry)
    assert bool(files(stack)) == (volume is None)
    assert stack.document["services"]["web"]["volumes"][0].get("source") == volume
    assert [one.rule for one in stack.remarks] == rule.split()


def test_a_reader_shares_the_volume_of_a_writer(shop):
    stack = read(shop, "./static:/srv:ro", other={"volumes": ["./static/:/out"]})
    parsed = compose.parse(stack.document).services
    assert parsed["web"].volumes == (compose.Volume("volume", "dir-static", "/srv", True),)
    assert parsed["other"].volumes == (compose.Volume("volume", "dir-static", "/out"),)


def test_nested_data_folders_get_a_warning(shop):
    stack = read(shop, "./a:/x", "./a/b:/y", "./ab:/z")
    assert [one.rule for one in stack.remarks].count("bind-written") == 1


def test_a_data_folder_is_pinned_and_abandoning_its_volume_is_reported(shop):
    nodes = [Node("w1", node_id="w1"), Node("w2", node_id="w2")]
    first = volumes.pinned("shop", deployed(read(shop, "./kept:/srv")), volumes.Cluster(nodes))
    parsed = compose.parse(first)
    web = parsed.services["web"]
    assert web.constraints == (mounts.pin_constraint("shop_dir-kept"),)
    running = volumes.Running(compose_mounts.of_service("shop", parsed, web), ran=["w1"])
    (shop / "kept/new").write_text("The folder would now be carried.")
    second = compose.parse(deployed(read(shop, "./kept:/srv")))
    release = data.Release("shop", second, {"web"}, volumes.Cluster(nodes, {"web": running}))
    assert [one.rule for one in data.check(release).findings] == ["data-left-behind"]


@pytest.mark.parametrize("entry", ["/a:/a", "~/a:/a", "a:/a", "/a", "./{{.Task.Slot}}:/a"])
def test_mounts_that_are_not_plain_relative_paths_are_unchanged(shop, entry):
    stack = read(shop, entry)
    assert stack.document == {"services": {"web": {"image": "nginx", "volumes": [entry]}}}


def many(folder, number, size):
    for name in range(number):
        (folder / f"html/{name}").write_bytes(b"x" * size)


# An entry, what is done to the stack's folder, and what the error names.
REJECTED = {
    "a missing file": ("./no.conf:/etc/no.conf", None, "./no.conf"),
    "a missing folder that nobody writes": ("./no:/srv:ro", None, "./no"),
    "the root": ("./html:/", None, "./html"),
    "the other stacks": ("..:/srv", None, "other stacks"),
    "a name that is taken": ("./taken:/data", None, "dir-taken"),
    "a large file": ("./html:/srv", lambda at: many(at, 1, objects.CONFIG_LIMIT), "html/0"),
    "many files": ("./html:/srv", lambda at: many(at, relative_mounts.MOST_FILES, 1), "./html"),
    "many bytes": ("./html:/srv", lambda at: many(at, 11, 10**6), "./html"),
    "a pipe": ("./html:/srv", lambda at: os.mkfifo(at / "html/p"), "html/p"),
    "a link out": ("./html:/srv", lambda at: (at / "html/l").symlink_to("../../x"), "html/l"),
    "a loop": ("./html:/srv", lambda at: (at / "html/l").symlink_to(".."), "html/l"),
    "a broken link": ("./html:/srv", lambda at: (at / "html/l").symlink_to("no"), "html/l"),
}


@pytest.mark.parametrize(("entry", "prepare", "named"), REJECTED.values(), ids=REJECTED)
def test_a_mount_that_cannot_be_converted_is_rejected_with_its_path(shop, entry, prepare, named):
    (shop.parent / "x").write_text("of the controller")
    if prepare:
        prepare(shop)
    (found,) = read(shop, entry, volumes={"dir-taken": {}}).findings
    assert found.where == "service web"
    assert named in found.problem


def test_a_link_within_the_stack_is_followed(shop):
    (shop / "db/link").symlink_to("../site.conf")
    assert files(read(shop, "./db:/srv"))["/srv/link"] == b"a=1\n"
