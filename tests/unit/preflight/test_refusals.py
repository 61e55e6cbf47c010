"""Playbooks reject bad inventories and extra variables before they contact any host.

Each path to a rejection has one run here. Further cases of a check belong in the tables of
test_refusal_tables.py, test_words.py and plugins/, which start no playbook.
"""

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest

from tests.unit.playing import PROJECT, ansible_playbook

# As Docker's client says it: "must be a integer", "must be a boolean", and two durations.
WRONG_TEMPLATE = """
services:
  web:
    image: registry.example/web:1.0
    read_only: "true"
    ports: [{target: 80, published: "8080"}]
    stop_grace_period: soon
  worker:
    image: registry.example/worker:1.0
    stop_grace_period: later
    deploy: {replicas: "{{ 1 + 1 }}"}
"""


def hosts(*numbers: int, **more: Any) -> dict[str, Any]:
    """Hosts n1, n2, … each with an address and a zone of its own; `more` for all of them."""
    return {f"n{n}": {"ansible_host": f"192.0.2.{n}", "zone": f"z{n % 2}", **more} for n in numbers}


# What is wrong (extra variables), and what the line that refuses it must name.
Faults = dict[str, tuple[dict[str, Any], list[str]]]

# Each group is refused by one run, with a line for each of its faults.
TYPED: dict[str, Faults] = {
    "words of the command line": {
        "where nothing is put back": (
            {"aside": True},
            ["aside: this extra variable is not read by site.yml", "It belongs to restore.yml"],
        ),
        "a stack that would begin empty": (
            {"without": "shop"},
            ["without: this extra variable is not read by site.yml", "It belongs to restore.yml"],
        ),
        "the earlier word for it": ({"data": "aside"}, ["data", "lost"]),
        "a truth that is none": ({"canary": "ture"}, ["canary", "true or false"]),
        "seconds that are none": (
            {"canary_seconds": "soon"},
            ["canary_seconds", "from 5 to 3600"],
        ),
        "no folder of the credentials": (
            {"credentials_dir": ""},
            ["credentials_dir: it was given without a value"],
        ),
        "too many requests": ({"probe_rate": 5000}, ["probe_rate", "to 200"]),
        "a release that is none": ({"release": "last"}, ["release", "whole"]),
    },
    "SSH's port and more": {
        "SSH's port": ({"monsterstack_settings": {"port": 22}}, ["22", "SSH"]),
        "a number of replicas": (
            {"frontend": 9},
            ["frontend: only scale.yml takes numbers", "belongs in monsterstack_settings"],
        ),
        "an empty key": ({"secret_key": ""}, ["secret_key: it has no value"]),
        "a bad tag": ({"tag": "not a tag"}, ["tag", "not a tag"]),
        "a login that ends with a job": (
            {
                "registries": [
                    {"address": "ghcr.io", "username": "me", "password": "ghs_0123456789"},
                    {"address": "docker.io", "username": "me"},
                ]
            },
            ["registries, ghcr.io: it is the token of a GitHub job", "a deploy token"],
        ),
        "a registry without its password": (
            {"registry_mode": "external", "registry_host": "registry.example"},
            ["registry_password", "Give it, with registry_user"],
        ),
    },
    "the registry's port and more": {
        "the registry's port": ({"monsterstack_settings": {"port": 5443}}, ["5443"]),
        "an empty secret": (
            {"monsterstack_secrets": {"id_salt": ""}},
            ["monsterstack_secrets: id_salt has no value"],
        ),
        "a CA's key without its certificate": (
            {"registry_ca_key": "KEY"},
            ["registry_ca_certificate", "Give registry_ca_certificate too"],
        ),
        "half a pair of the registry": (
            {"registry_key": "KEY"},
            ["registry_certificate", "Give both or none"],
        ),
        "archives that are not named": (
            {"images_mode": "load"},
            ["images_archives", "docker save"],
        ),
        "a number for a tag": ({"tag": 2.1}, ["tag", "2.1"]),
        "a number for a key": ({"secret_key": 1234}, ["secret_key: it is not text", "in quotes"]),
    },
}


@pytest.mark.parametrize("faults", TYPED.values(), ids=TYPED)
@pytest.mark.extended
def test_invalid_extra_variables_are_rejected_before_a_host_is_contacted(
    tmp_path: Path, faults: Faults
) -> None:
    extra = {name: value for given, _words in faults.values() for name, value in given.items()}
    assert len(extra) == sum(len(given) for given, _words in faults.values())
    done = play(tmp_path, "site.yml", hosts(1), hosts(4), extra)
    refused_each(done, {name: words for name, (_given, words) in faults.items()})


@pytest.mark.extended
def test_all_inventory_errors_are_reported_in_one_run(tmp_path: Path) -> None:
    managers = hosts(1, 2, 3, 5, 6, 7, 8, 9, 10)
    workers = {
        **hosts(1, 4),
        "twin": {"ansible_host": "192.0.2.4", "zone": "a"},
        "w": {"ansible_host": "192.0.2.19"},
        "unknown": {
            "ansible_host": "192.0.2.20",
            "zone": "a",
            "swarm_adress_pool": ["10.0.0.0/8"],
        },
        "long": {"ansible_host": "2001:db8::1", "zone": "a"},
        "short": {"ansible_host": "2001:DB8:0::1", "zone": "b"},
        "nobody": {"ansible_host": "0.0.0.0", "zone": "b"},
        "port": {"ansible_host": "192.0.2.21", "zone": "a", "ansible_port": "abc"},
        "labels": {"ansible_host": "192.0.2.22", "zone": "a", "node_labels": "ssd"},
    }
    faults = {
        "nine managers": ["9 managers", "Use at most 7"],
        "a node in two groups": ["n1", "managers", "workers"],
        "one address for two": ["twin", "192.0.2.4"],
        "a worker without zone": ["w/zone"],
        "an unknown variable": ["swarm_adress_pool", "Did you mean swarm_address_pool?"],
        "two spellings of one address": ["short/ansible_host", "is the address of long too"],
        "an address of nobody": ["nobody/ansible_host: 0.0.0.0 is a loopback or unspecified"],
        "a port that is none": [
            "port/ansible_port: 'abc' is not a port",
            "from 1 to 65535",
        ],
        "labels that are none": ["labels/node_labels: 'ssd' is not a dictionary"],
    }
    refused_each(play(tmp_path, "site.yml", managers, workers, {}), faults)


@pytest.mark.extended
def test_an_inventory_without_a_managers_group_is_rejected(tmp_path: Path) -> None:
    """Without this check, logs.yml would query no host and report that there are no logs."""
    inventory = tmp_path / "hosts.json"
    inventory.write_text(json.dumps({"manager": {"hosts": hosts(1)}}))
    done = ansible_playbook("-i", inventory, "playbooks/logs.yml")
    refused_first(done, ["managers: the group has no host", "group manager: ", "Did you mean man"])


@pytest.mark.extended
def test_a_canary_is_rejected_for_a_stack_without_a_probe(tmp_path: Path) -> None:
    folder = tmp_path / "stacks" / "plain"
    folder.mkdir(parents=True)
    definition = {"tag": "1", "settings": {"port": 5200, "web": {"replicas": 1}}}
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": definition}))
    (folder / "compose.yml.j2").write_text(json.dumps({"services": {"web": {"image": "web:1"}}}))
    extra = {"stack": "plain", "stacks_dir": str(tmp_path / "stacks"), "canary": True}
    words = ["plain/definition.yml defines no `probe`"]
    refuses(tmp_path, "playbooks/rollback.yml", hosts(1), hosts(4), extra, words)


@pytest.mark.parametrize("playbook", ["site.yml", "playbooks/teardown.yml"])
@pytest.mark.extended
def test_a_stack_named_registry_is_rejected(tmp_path: Path, playbook: str) -> None:
    """A release or teardown of such a stack would remove the registry's service."""
    folder = tmp_path / "stacks" / "registry"
    folder.mkdir(parents=True)
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": {"tag": "1"}}))
    (folder / "compose.yml.j2").write_text(json.dumps({"services": {"web": {"image": "web:1"}}}))
    extra = {"stack": "registry", "stacks_dir": str(tmp_path / "stacks")}
    if "teardown" in playbook:
        extra["confirm"] = "registry"
    words = ["stack: registry is the cluster's own registry"]
    refuses(tmp_path, playbook, hosts(1), hosts(4), extra, words)


def refuses(
    tmp_path: Path,
    playbook: str,
    managers: dict[str, Any],
    workers: dict[str, Any],
    extra: dict[str, Any],
    words: list[str],
) -> None:
    """Assert that the playbook prints these words and fails before it gathers facts."""
    refused_first(play(tmp_path, playbook, managers, workers, extra), words)


def play(
    tmp_path: Path,
    playbook: str,
    managers: dict[str, Any],
    workers: dict[str, Any],
    extra: dict[str, Any],
) -> subprocess.CompletedProcess[str]:
    inventory = tmp_path / "inventory" / "hosts.json"
    inventory.parent.mkdir()
    inventory.write_text(
        json.dumps({"managers": {"hosts": managers}, "workers": {"hosts": workers}})
    )
    return ansible_playbook("-i", inventory, playbook, "-e", json.dumps(extra))


def refused_each(done: subprocess.CompletedProcess[str], faults: dict[str, list[str]]) -> None:
    """Assert that the run failed before gathering facts, with a line for each fault."""
    refused_first(done, [])
    lines = done.stdout.splitlines()
    unsaid = [
        name
        for name, words in faults.items()
        if not any(all(word in line for word in words) for line in lines)
    ]
    assert not unsaid, done.stdout


def refused_first(done: subprocess.CompletedProcess[str], words: list[str]) -> None:
    assert done.returncode == 2, done.stdout
    assert "Gather facts and plan the run" not in done.stdout
    message = " ".join(done.stdout.split("TASK", 1)[1].replace("''", "'").split())
    for word in words:
        assert word in message, done.stdout


def run(folder: Path, playbook: str | Path, *options: str, **inherited: Any) -> Any:
    """Run a playbook on one manager and one worker, with `inherited` in group_vars/all."""
    inventory = folder / "inventory" / "hosts.json"
    (inventory.parent / "group_vars").mkdir(parents=True, exist_ok=True)
    inventory.write_text(
        json.dumps({"managers": {"hosts": hosts(1)}, "workers": {"hosts": hosts(4)}})
    )
    (inventory.parent / "group_vars/all.json").write_text(json.dumps(inherited))
    return ansible_playbook("-i", inventory, Path("playbooks", playbook), *options)


def test_destructive_variables_in_the_inventory_are_rejected(tmp_path: Path) -> None:
    inherited = {"confirm": "monsterstack", "volumes": True, "swarm": True}
    done = run(tmp_path, "teardown.yml", **inherited)
    refused_first(done, [f"{word}: the inventory sets a variable" for word in inherited])


def test_templates_in_extra_variables_are_rejected_without_being_evaluated(tmp_path: Path) -> None:
    made = tmp_path / "made"
    harm = f"{{{{ lookup('ansible.builtin.pipe', 'touch {made}') }}}}"
    words = dict.fromkeys(("node", "dead", "do", "tag"), harm)
    done = run(tmp_path, "maintenance.yml", "-e", json.dumps(words))
    refused_first(done, [f"{word}: its value has braces" for word in words])
    # This one stands in the path of a file that Ansible reads before the first task.
    done = run(tmp_path / "stack", "maintenance.yml", "-e", json.dumps({"stack": harm}))
    assert done.returncode != 0
    assert "stack: its value has braces" in done.stdout
    assert not made.exists()


# Each row: the playbook, its options, a piece of the refusal.
DESTRUCTIVE = {
    "a stack that nobody has confirmed": ("teardown.yml", "", "-e confirm=monsterstack"),
    "a part of a teardown": ("teardown.yml", "-e confirm=monsterstack --tags x", "has no parts"),
    "a group that is dead": (
        "node_remove.yml",
        "-e node=n1,workers -e dead=true",
        "workers is a group of the inventory. Name single nodes",
    ),
}


@pytest.mark.parametrize(("playbook", "options", "piece"), DESTRUCTIVE.values(), ids=DESTRUCTIVE)
def test_an_unclear_removal_is_rejected_before_a_host_is_contacted(
    tmp_path: Path, playbook: str, options: str, piece: str
) -> None:
    refused_first(run(tmp_path, playbook, *options.split()), [piece])


# Each row: the playbook, its options, pieces of the refusal.
MISTYPED = {
    "a misspelt release of no service": (
        "rolling_update.yml",
        "-e tga=2.0 -e services=db",
        [
            "tga is a variable of no playbook here. Did you mean tag=2.0?",
            "there are images of frontend, imagebackend, redis, not of db",
        ],
    ),
    "a tag for nobody": (
        "site.yml",
        "-e tag=2.0 -e services=wbe",
        ["a tag can be given to frontend, imagebackend, not to wbe"],
    ),
    "half of a release": ("site.yml", "--skip-tags images", ["a release needs its images"]),
    "a limit, and a folder for a report": (
        "doctor.yml",
        "--limit n1 -e report=/",
        ["leaves out n4", "report: / is a folder. Name a file in"],
    ),
    "no work, and another name for node": (
        "maintenance.yml",
        "-e do=rebot -e host=n1",
        ["do=rebot: there is no such action", "Write -e node="],
    ),
}


@pytest.mark.extended
@pytest.mark.parametrize(("playbook", "options", "pieces"), MISTYPED.values(), ids=MISTYPED)
def test_a_mistyped_command_is_rejected_before_a_host_is_contacted(
    tmp_path: Path, playbook: str, options: str, pieces: list[str]
) -> None:
    refused_first(run(tmp_path, playbook, *options.split()), pieces)


@pytest.mark.parametrize(
    "options",
    [
        ["--start-at-task", "Log in at the registry"],
        ["--skip-tags", "always"],
        ["--skip-tags", "tagged"],
    ],
    ids=lambda value: value[1],
)
@pytest.mark.extended
def test_ansible_options_that_skip_validation_are_rejected(
    tmp_path: Path, options: list[str]
) -> None:
    done = run(tmp_path, "site.yml", *options)
    assert done.returncode != 0, done.stdout
    assert "PLAY [" not in done.stdout
    assert f"{' '.join(options[:1])}" in done.stdout
    assert "Remove it" in done.stdout


@pytest.mark.extended
def test_a_playbook_without_preflight_rejects_a_misspelt_variable(tmp_path: Path) -> None:
    done = run(tmp_path, "locks.yml", "-e", "relese_lock=x")
    refused_first(
        done, ["relese_lock: nothing here reads this extra variable", "Did you mean release_lock?"]
    )
    assert "Query" not in done.stdout


@pytest.mark.extended
def test_a_users_playbook_accepts_the_variables_of_those_that_it_imports(tmp_path: Path) -> None:
    """An extra variable is accepted if any playbook that the user's own imports reads it."""
    first = f"[{{'import_playbook': '{PROJECT}/rolling_update.yml'}}]"
    (tmp_path / "first.yml").write_text(first)
    own = {"hosts": "localhost", "gather_facts": False, "tasks": []}
    imports = [{"import_playbook": "first.yml"}, {"import_playbook": "monsterstack.swarm.status"}]
    (tmp_path / "mine.yml").write_text(json.dumps([own, *imports]))
    words = json.dumps(
        {"tag": "2", "page": str(tmp_path / "x"), "release": 3, "mine": 1, "table": "t"}
    )
    given = {"other_variables": ["table"]}
    done = run(tmp_path, tmp_path / "mine.yml", "-e", words, **given)
    refused_first(
        done, ["release: this extra variable is not read by rolling_update.yml and status.yml"]
    )
    assert "table:" not in done.stdout
    assert "tag:" not in done.stdout
    assert "page:" not in done.stdout


@pytest.mark.parametrize("word", ["stacks_dir", "credentials_dir"])
def test_a_template_in_a_folder_variable_is_rejected_without_being_evaluated(
    tmp_path: Path, word: str
) -> None:
    made = tmp_path / "made"
    given = {word: f"{{{{ lookup('ansible.builtin.pipe', 'touch {made}') }}}}"}
    done = run(tmp_path, "site.yml", "-e", json.dumps(given))
    assert done.returncode != 0
    assert "Gather facts" not in done.stdout
    assert f"{word}: its value has braces" in " ".join(done.stdout.split())
    assert not made.exists()


def test_an_empty_credentials_dir_in_the_inventory_is_rejected(tmp_path: Path) -> None:
    done = run(tmp_path, "audit.yml", credentials_dir="")
    refused_first(done, ["credentials_dir: it was given without a value"])


@pytest.mark.extended
def test_scale_reads_replicas_from_extra_variables_and_not_the_inventory(tmp_path: Path) -> None:
    done = run(tmp_path, "scale.yml", "-e", "frontned=6", frontend=9, imagebackend=8)
    refused_first(
        done, ["Name a service and its number of replicas", "frontend, imagebackend, not frontned"]
    )
    assert "imagebackend=8" not in done.stdout


@pytest.mark.extended
def test_all_template_errors_are_reported_before_a_host_is_contacted(tmp_path: Path) -> None:
    stack = tmp_path / "shop"
    stack.mkdir()
    (stack / "compose.yml.j2").write_text(WRONG_TEMPLATE)
    words = ("-e", "stack=shop", "-e", f"stacks_dir={tmp_path}")
    done = ansible_playbook("-i", "inventory/example", "site.yml", *words)
    assert done.returncode == 2, done.stdout
    said = " ".join(done.stdout.split())
    for fault in (
        "services.web.read_only: 'true' is not right here",
        "services.web.ports.published: '8080' is not right here",
        "services.worker.deploy.replicas: '2' is not right here",
        "'soon' is not a duration",
        "'later' is not a duration",
    ):
        assert fault in said
    assert "Gather facts" not in said
