"""The collection's side of the stack postgres. tests/postgres runs its image."""

import json
import os
import re
from functools import partial

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import checks
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import report as watch
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.creation import (
    CATCH_UP,
    CREATE_ETCD,
    CREATE_POSTGRES,
    TAKE_OVER,
    VOLUME,
    Disk,
    Seed,
    SeedError,
    plan_seed,
    read_disk,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import databases, objects
from tests.unit.function_stand_ins import COMPARE, CREATE, RECORD
from tests.unit.playing import ansible_playbook
from tests.unit.release import test_recordings as recordings
from tests.unit.release.test_recordings import AS_SITE, PLAIN, release
from tests.unit.stand_ins import PROJECT

EMPTY, ALONE, OF_THREE = Disk(), Disk(True, True, 1), Disk(True, True, 3)
CONTINUE = [CATCH_UP, CREATE_ETCD]
NEW = Seed("a", [CREATE_POSTGRES, CREATE_ETCD])
RESTORED = Seed("a", [TAKE_OVER, *NEW.markers])
REJECTED = [Disk(True, True, is_unconfirmed=True), Disk(etcd=True), EMPTY]


def seed(disks, accepts_loss=False, was_released=True):
    """The nodes a, b and c are members, and d is none."""
    return plan_seed(dict(zip("abcd", disks, strict=False)), "abc", was_released, accepts_loss)


SEEDS = {
    "first release": ([EMPTY] * 4, {"was_released": False}, NEW),
    "growth": ([EMPTY, ALONE, EMPTY], {"accepts_loss": True}, Seed()),
    "others still copy": ([OF_THREE, Disk(etcd=True), EMPTY], {"accepts_loss": True}, Seed()),
    "one lost": ([EMPTY, OF_THREE, OF_THREE], {"accepts_loss": True}, Seed()),
    "one lost, one unreachable": ([EMPTY, None, OF_THREE], {"accepts_loss": True}, Seed()),
    "two lost": (
        [EMPTY, EMPTY, OF_THREE],
        {"accepts_loss": True},
        Seed("c", [TAKE_OVER, *CONTINUE]),
    ),
    "all lost": ([EMPTY] * 3, {"accepts_loss": True}, RESTORED),
    "a new swarm after a loss": (
        [EMPTY] * 3,
        {"was_released": False, "accepts_loss": True},
        RESTORED,
    ),
    "a rejected start, repeated": (REJECTED, {"was_released": False}, Seed()),
    "a rejected start, confirmed": (REJECTED, {"accepts_loss": True}, Seed("a", [TAKE_OVER])),
    "etcd never started": ([Disk(postgres=True), EMPTY, EMPTY], {}, Seed("a", CONTINUE)),
}


@pytest.mark.parametrize(("disks", "options", "expected"), SEEDS.values(), ids=SEEDS)
def test_a_seed_node_is_chosen_only_if_the_cluster_must_be_created(disks, options, expected):
    assert seed(disks, **options) == expected


@pytest.mark.parametrize(
    ("markers", "expected"),
    [([CREATE_POSTGRES], True), ([CREATE_POSTGRES, TAKE_OVER], False), ([], False)],
)
def test_only_a_creation_without_the_marker_is_unconfirmed(tmp_path, markers, expected):
    for name in markers:
        (tmp_path / name).touch()
    assert read_disk(tmp_path).is_unconfirmed is expected


DOUBTS = {
    "all lost": ([EMPTY] * 3, False),
    "two lost": ([EMPTY, EMPTY, OF_THREE], False),
    "unreachable": ([EMPTY, EMPTY, None], True),
    "data on another node": ([EMPTY, EMPTY, EMPTY, ALONE], True),
    "only etcd is left": ([EMPTY, EMPTY, Disk(etcd=True)], True),
}


@pytest.mark.parametrize(("disks", "accepts_loss"), DOUBTS.values(), ids=DOUBTS)
def test_no_cluster_is_created_while_data_may_still_exist(disks, accepts_loss):
    with pytest.raises(SeedError) as rejection:
        seed(disks, accepts_loss)
    assert ("data=lost" in str(rejection.value)) != accepts_loss


@pytest.mark.parametrize(
    ("running", "wanted", "levels"),
    [
        ("", "t---", set()),
        ("", "----", {"error"}),
        ("", "tt--", {"warning"}),
        ("", "tttt", {"error"}),
        ("a", "ttt-", set()),
        ("a", "ft--", {"error"}),
        ("abc", "fttt", set()),
        ("abc", "-ttt", {"error"}),
        ("abc", "tff-", {"error"}),
    ],
)
def test_unsafe_member_counts_and_label_changes_are_reported(running, wanted, levels):
    labels = {"t": {"postgres": "true"}, "f": {"postgres": "false"}, "-": {}}
    nodes = [{"hostname": name, "labels": labels["t"]} for name in running]
    facts = {"swarm": {"nodes": nodes}, "stacks": {"postgres": {}}, "volumes": [VOLUME]}
    hosts = [
        InventoryHost(name, "managers", labels=labels[key], info={**facts, "hostname": name})
        for name, key in zip("abcd", wanted, strict=True)
    ]
    findings = checks.check_members("postgres", hosts) + checks.check_relabelling(hosts)
    assert {finding.level.value for finding in findings} == levels


@pytest.mark.parametrize(
    ("operation", "given", "errors"),
    [
        ("list", "", 0),
        ("lsit", "", 1),
        ("drop", "", 1),
        ("drop", "on_database to_time", 1),
        ("restore", "on_database", 1),
        ("restore", "on_database from_database to_time", 0),
        ("restore", "from_database to_time", 1),
        ("restore_all", "on_database to_time", 1),
        ("load", "on_database dump", 0),
        ("load", "on_database dump from_database", 1),
        ("restore", "on_database to_time", 0),
        ("restore", "on_database to_time before_release", 1),
    ],
)
def test_each_operation_rejects_missing_or_conflicting_variables(operation, given, errors):
    assert len(checks.check_operation({"do": operation, **dict.fromkeys(given.split())})) == errors


@pytest.mark.parametrize(
    ("stack", "name"),
    [("shop", "eu_main"), ("shop", 1), ("pg", "main"), ("s" * 43, "main"), ("shop", "db")],
)
def test_an_invalid_database_name_is_rejected(stack, name):
    (finding,) = databases.check_names("databases", stack, [name], ["db_password"])
    assert finding.where == f"databases.{name}"


def test_only_the_listed_services_get_a_database():
    given = {"services": {"web": {"secrets": ["token"]}, "cache": {}}}
    services = databases.connected(given, {"main": {"services": ["web"]}})["services"]
    assert services["web"]["secrets"] == ["token", "main_url", "main_password"]
    assert set(services["web"]["networks"]) == {"default", databases.PROXY}
    assert services["cache"] == {}
    assert databases.check_document("here", given, {"main": {"services": ["wbe"]}}, ())


@pytest.mark.parametrize(
    ("stack", "part"),
    [
        ("postgres", "prometheus.port"),
        ("ledger", "debian-haproxy"),
        ("monitoring", "swarm/postgres.yml"),
    ],
)
@pytest.mark.extended
def test_the_stacks_pass_the_lint(tmp_path, stack, part):
    report, rendered = tmp_path / "lint.json", tmp_path / "stack.yml"
    given = {"stack": stack, "stacks": ["ledger", "postgres", "monitoring"], "offline": True}
    given |= {"report": str(report), "render": str(rendered), "credentials_dir": str(tmp_path)}
    inventory = ("-i", "benchmarks/postgres_lab/inventory")
    done = ansible_playbook(*inventory, "playbooks/lint.yml", "-e", json.dumps(given))
    assert done.returncode == 0, done.stdout
    findings = json.loads(report.read_text())["findings"]
    assert [finding for finding in findings if finding["severity"] != "notice"] == []
    assert part in rendered.read_text()


@pytest.fixture
def requests(tmp_path, monkeypatch):
    """A stand-in for Docker's client, with one member. Returns the file with its requests."""
    (client := tmp_path / "docker").write_text(
        '#!/bin/sh\n[ "$1" = ps ] && exec echo member\n'
        f"cat >>{tmp_path}/requests\n"
        """echo '{"changed": true, "lines": ["the member has answered"]}'\n"""
    )
    client.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return tmp_path / "requests"


@pytest.mark.extended
def test_site_releases_postgres_first_and_then_creates_the_database(tmp_path, requests):
    (tmp_path / "stacks/postgres/image/pgcluster").mkdir(parents=True)
    (tmp_path / "stacks/postgres/stack.yml").write_text("services: {web: {image: 'web:1'}}")
    definition = {
        "stack_definition": {"databases": {"main": {"services": ["web"], "connections": 5}}}
    }
    web = {"image": "web:1", "environment": {"A": "$DATABASE_MAIN_URL"}, "secrets": ["dsn"]}
    file = {"services": {"web": web}, "secrets": {"dsn": {"content": "p=$DATABASE_MAIN_PASSWORD"}}}
    preflight, each_stack = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[:2]
    preflight["vars"] = {**AS_SITE[0]["vars"], "preflight_stacks": True}
    done = release(
        *(tmp_path, [preflight, each_stack, AS_SITE[1]], "-v"),
        files={**PLAIN, "stack.yml": json.dumps(file), "definition.yml": json.dumps(definition)},
        stacks=["shop", "postgres"],
        node_labels={"postgres": "true"},
        postgres_proxy_image="web:2",
    )
    assert done.code == 0, done.output
    steps = [
        *done.order("stack_verdict", "docker_stack"),
        done.of("docker_stack")[0]["args"]["name"],
    ]
    assert steps == ["docker_stack", "stack_verdict", "docker_stack", "stack_verdict", "postgres"]
    password = databases.password("shop_main", "k" * 64)
    request = json.loads(requests.read_text())
    assert request["passwords"] == {"shop_main": password}
    assert int(request["release"]) == 1  # a restore point, although the stack has no job
    assert (request["connections"], "extensions" in request) == ({"shop_main": 5}, False)
    stored = [call["args"]["values"].get("dsn") for call in done.of(CREATE)]
    assert f"p={password}" in stored
    compared_and_recorded = str(done.of(COMPARE, RECORD, "_stack_release"))
    assert "postgresql://shop_main:" in compared_and_recorded
    assert password not in done.output + compared_and_recorded


@pytest.mark.extended
def test_an_outdated_image_fails_with_the_command_that_updates_it(tmp_path, requests):
    error = "TypeError: Request.__init__() got an unexpected keyword argument 'extensions'"
    requests.with_name("docker").write_text(
        f'#!/bin/sh\n[ "$1" = ps ] && exec echo member\necho "{error}" >&2\nexit 1\n'
    )
    done = release(tmp_path, "postgres.yml")
    assert done.code == 2
    assert re.search(r"rolling_update.* -e stack=postgres -e tag=\d", done.output), done.output
    assert "TypeError" not in done.output


def deployed(stack):
    secrets = objects.full_names(stack, databases.secret_values(stack, ["main"], "k"), "k")
    web = {"secrets": list(secrets.values()), "ports": []}
    return {stack: {"services": {"web": web, databases.PROXY: {"secrets": [], "ports": []}}}}


@pytest.mark.parametrize(
    ("stack", "database", "errors"),
    [
        ("my_shop", "my_shop_main", 1),
        ("my_shop", "my_shop_main~20260504T133000", 0),
        ("my_shop", "my_shop_old", 0),
        ("my_shop", "my_main", 0),
    ],
)
def test_only_a_database_in_use_is_protected_from_a_drop(stack, database, errors):
    assert len(checks.check_drop(database, deployed(stack))) == errors


@pytest.mark.parametrize(
    ("stack", "stacks", "errors"),
    [("postgres", deployed("shop"), 1), ("postgres", {}, 0), ("shop", deployed("shop"), 0)],
)
def test_postgres_cannot_be_removed_while_a_stack_uses_it(stack, stacks, errors):
    assert len(checks.check_removal(stack, stacks)) == errors


@pytest.mark.parametrize(
    ("word", "drops"), [("", False), ("force=true", False), ("skip_checks=database-in-use", True)]
)
def test_dropping_a_database_in_use_needs_the_checks_name(
    tmp_path, requests, monkeypatch, word, drops
):
    monkeypatch.setattr(recordings, "info", partial(recordings.info, stacks=deployed("shop")))
    done = release(tmp_path, "postgres.yml", "-e", f"do=drop on_database=shop_main {word}")
    assert (done.code, requests.exists()) == (0 if drops else 2, drops), done.output
    assert "shop_web" in done.output


def test_the_playbook_passes_a_restore_to_a_member(tmp_path, requests):
    typed = "do=restore on_database=shop_main before_release=3"
    done = release(tmp_path, "postgres.yml", "--check", "-e", typed)
    assert done.code == 0, done.output
    wanted = {"database": "shop_main", "release": 3, "dry": True}
    assert json.loads(requests.read_text()).items() >= wanted.items()
    assert "from_database" not in requests.read_text()  # an earlier image would reject it
    assert "the member has answered" in done.output


def test_a_dump_reaches_the_member_after_a_dry_run(tmp_path, requests):
    (dump := tmp_path / "shop.dump").write_bytes(bytes(range(256)))
    with requests.with_name("docker").open("a") as client:
        client.write("echo 'pgcluster: half of it is done' >&2\n")
    done = release(tmp_path, "postgres.yml", "-e", f"do=load on_database=shop_main dump={dump}")
    assert done.code == 0, done.output
    *lines, data = requests.read_bytes().split(b"\n", 2)
    assert ([json.loads(line)["dry"] for line in lines], data) == ([True, False], dump.read_bytes())
    assert "half of it is done" in done.output


@pytest.mark.parametrize(
    ("names", "is_missing"),
    [(["my_shop_main"], False), (None, False), ([], True), (["my_main", "my_shop_main~1"], True)],
)
def test_a_stack_without_its_database_is_reported(names, is_missing):
    services = [{"stack": "my_shop", "name": databases.PROXY}, {"stack": "blog", "name": "web"}]
    found = watch.findings({"status": {"database_names": names}}, services)
    assert [finding.where for finding in found] == ["stack my_shop"] * is_missing
