"""Playbooks reject bad inventories and extra variables before they contact any host.

Each path to a rejection has one run here. Further cases of a check belong in the tables of
test_words.py and plugins/, which start no playbook.
"""

from __future__ import annotations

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
    "a misspelt word": {
        "a misspelt word": ({"cannary": True}, ["cannary", "Did you mean canary?"]),
        "a dry run as other tools have it": ({"dry_run": True}, ["dry_run: ", "write --check"]),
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
    "Swarm's port and more": {
        "Swarm's port": ({"monsterstack_settings": {"port": 7946}}, ["7946"]),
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
    "the registry's port and more": {
        "the registry's port": ({"monsterstack_settings": {"port": 5443}}, ["5443"]),
        "an archive that is not there": (
            {"images_mode": "load", "images_archives": ["/nowhere/images.tar"]},
            ["/nowhere/images.tar cannot be found"],
        ),
    },
    # Only the first error of a compose file is reported, so each of these needs a run.
    "fewer than no replicas": {
        "fewer than no replicas": (
            {"monsterstack_settings": {"frontend": {"replicas": -1}}},
            ["monsterstack_settings.frontend.replicas: -1 is below 0"],
        ),
    },
    "replicas in words": {
        "replicas in words": (
            {"monsterstack_settings": {"frontend": {"replicas": "three"}}},
            ["service frontend, replicas: 'three' is not a number"],
        ),
    },
    "a number for a service": {
        "a number for a service": (
            {"monsterstack_settings": {"frontend": 5}},
            ["monsterstack_settings.frontend: 5 is not a dictionary", "replicas"],
        ),
    },
    "an unknown key": {
        "an unknown key": (
            {"monsterstack_settings": {"frontend": {"replica": 2}}},
            ["monsterstack_settings.frontend.replica", "replicas"],
        ),
    },
}


@pytest.mark.parametrize("faults", TYPED.values(), ids=TYPED)
def test_refused_before_any_host_is_touched(tmp_path: Path, faults: Faults) -> None:
    extra = {name: value for given, _words in faults.values() for name, value in given.items()}
    assert len(extra) == sum(len(given) for given, _words in faults.values())
    done = play(tmp_path, "site.yml", hosts(1), hosts(4), extra)
    refused_each(done, {name: words for name, (_given, words) in faults.items()})


# Each row: managers, workers, and by fault what the line that refuses it must name.
INVENTORIES: dict[str, tuple[dict[str, Any], dict[str, Any], dict[str, list[str]]]] = {
    "no manager": ({}, hosts(4), {"no manager": ["managers", "Put 1, 3, 5 or 7 hosts into it"]}),
    "everything else": (
        hosts(1, 2, 3, 5, 6, 7, 8, 9, 10),
        {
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
        },
        {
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
        },
    ),
}


@pytest.mark.parametrize(("managers", "workers", "faults"), INVENTORIES.values(), ids=INVENTORIES)
def test_inventories_that_are_refused(
    tmp_path: Path,
    managers: dict[str, Any],
    workers: dict[str, Any],
    faults: dict[str, list[str]],
) -> None:
    refused_each(play(tmp_path, "site.yml", managers, workers, {}), faults)


@pytest.mark.fault("C1")
@pytest.mark.parametrize("playbook", ["site.yml", "playbooks/logs.yml", "playbooks/doctor.yml"])
def test_an_inventory_without_our_groups(tmp_path: Path, playbook: str) -> None:
    """Without this check, logs.yml would query no host and report that there are no logs."""
    inventory = tmp_path / "hosts.json"
    inventory.write_text(json.dumps({"manager": {"hosts": hosts(1)}}))
    done = ansible_playbook("-i", inventory, playbook)
    refused_first(done, ["managers: the group has no host", "group manager: ", "Did you mean man"])


WATCH = {"canary": True, "tag": "2"}
# Each row: the playbook, its words, the `probe` of definition.yml, what the refusal must name.
UNWATCHED: dict[str, tuple[str, dict[str, Any], Any, list[str]]] = {
    "without its probe": (
        "rolling_update.yml",
        {**WATCH, "probe": False},
        {"path": "/"},
        ["canary: with probe=false nothing watches", "Leave out one of"],
    ),
    "a rollback of such a stack": (
        "playbooks/rollback.yml",
        {"canary": True},
        None,
        ["plain/definition.yml defines no `probe`"],
    ),
}


@pytest.mark.fault("B4")
@pytest.mark.parametrize(("playbook", "extra", "probe", "words"), UNWATCHED.values(), ids=UNWATCHED)
def test_a_canary_that_nobody_watches(
    tmp_path: Path, playbook: str, extra: dict[str, Any], probe: Any, words: list[str]
) -> None:
    folder = tmp_path / "stacks" / "plain"
    folder.mkdir(parents=True)
    settings = {"port": 5200, "web": {"replicas": 1}}
    definition = {"tag": "1", "settings": settings, **({"probe": probe} if probe else {})}
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": definition}))
    (folder / "compose.yml.j2").write_text(json.dumps({"services": {"web": {"image": "web:1"}}}))
    where = {"stack": "plain", "stacks_dir": str(tmp_path / "stacks")}
    refuses(tmp_path, playbook, hosts(1), hosts(4), {**where, **extra}, words)


@pytest.mark.fault("P10")
@pytest.mark.parametrize("playbook", ["site.yml", "playbooks/teardown.yml"])
def test_no_stack_is_called_like_the_clusters_registry(tmp_path: Path, playbook: str) -> None:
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


@pytest.mark.fault("A8")
def test_words_of_the_inventory_are_refused(tmp_path: Path) -> None:
    inherited = {"confirm": "monsterstack", "volumes": True, "swarm": True}
    done = run(tmp_path, "teardown.yml", **inherited)
    refused_first(done, [f"{word}: the inventory sets a variable" for word in inherited])


@pytest.mark.fault("A8")
def test_braces_are_refused_before_they_are_used(tmp_path: Path) -> None:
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


# Each row: the playbook, its words, a piece of the refusal.
UNNAMED: dict[str, tuple[str, list[str], str]] = {
    "a stack that nobody has confirmed": ("teardown.yml", [], "-e confirm=monsterstack"),
    "a group that is dead": (
        "node_remove.yml",
        ["node=n1,workers", "dead=true"],
        "workers is a group of the inventory. Name single nodes",
    ),
    "an update of nothing": (
        "rolling_update.yml",
        ["services=db"],
        "there are images of frontend, imagebackend, redis, not of db",
    ),
    "a misspelt release": (
        "rolling_update.yml",
        ["tga=2.0"],
        "tga is a variable of no playbook here. Did you mean tag=2.0?",
    ),
    "a service that has no tag": (
        "rolling_update.yml",
        ["tag=2.0", "services=redis"],
        "a tag can be given to frontend, imagebackend, not to redis",
    ),
    "a tag for nobody": ("site.yml", ["tag=2.0", "services=wbe"], ", not to wbe"),
    "a misspelt service": ("scale.yml", ["frontned=6"], "frontend, imagebackend, not frontned"),
    "a folder for a report": ("doctor.yml", ["report=/"], "report: / is a folder. Name a file in"),
    "another name for node": ("maintenance.yml", ["do=reboot", "host=n1"], "Write -e node="),
    "no work": ("maintenance.yml", ["do=rebot"], "do=rebot: there is no such action"),
}


@pytest.mark.fault("A8", "A1")
@pytest.mark.parametrize(("playbook", "words", "piece"), UNNAMED.values(), ids=UNNAMED)
def test_what_is_not_named_is_refused_before_a_host_is_looked_at(
    tmp_path: Path, playbook: str, words: list[str], piece: str
) -> None:
    options = [option for word in words for option in ("-e", word)]
    refused_first(run(tmp_path, playbook, *options), [piece])


@pytest.mark.parametrize(
    ("playbook", "options", "piece"),
    [
        ("doctor.yml", ["--limit", "n1"], "leaves out n4"),
        ("teardown.yml", ["-e", "confirm=monsterstack", "--tags", "x"], "has no parts"),
        ("site.yml", ["--skip-tags", "images"], "a release needs its images"),
    ],
    ids=lambda value: value if isinstance(value, str) else " ".join(value),
)
@pytest.mark.fault("B8", "C2")
def test_options_that_leave_out_the_judges(
    tmp_path: Path, playbook: str, options: list[str], piece: str
) -> None:
    refused_first(run(tmp_path, playbook, *options), [piece])


@pytest.mark.parametrize(
    "options",
    [
        ["--start-at-task", "Log in at the registry"],
        ["--skip-tags", "always"],
        ["--skip-tags", "tagged"],
    ],
    ids=lambda value: value[1],
)
@pytest.mark.fault("C2")
def test_options_that_pass_over_every_judge(tmp_path: Path, options: list[str]) -> None:
    done = run(tmp_path, "site.yml", *options)
    assert done.returncode != 0, done.stdout
    assert "PLAY [" not in done.stdout
    assert f"{' '.join(options[:1])}" in done.stdout
    assert "Remove it" in done.stdout


@pytest.mark.fault("A8")
@pytest.mark.parametrize(
    ("playbook", "word", "meant"),
    [
        ("locks.yml", "relese_lock", "release_lock"),
        ("status.yml", "credential_dir", "credentials_dir"),
    ],
    ids=["locks.yml", "status.yml"],
)
def test_a_misspelt_word_is_refused_without_a_survey(
    tmp_path: Path, playbook: str, word: str, meant: str
) -> None:
    done = run(tmp_path, playbook, "-e", f"{word}=x")
    refused_first(
        done, [f"{word}: nothing here reads this extra variable", f"Did you mean {meant}?"]
    )
    assert "Query" not in done.stdout


@pytest.mark.fault("A8")
def test_playbooks_of_others_pass_on_what_ours_read(tmp_path: Path) -> None:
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


@pytest.mark.fault("A8")
@pytest.mark.parametrize("word", ["stacks_dir", "credentials_dir"])
@pytest.mark.parametrize("value", ["", "{{ lookup('ansible.builtin.pipe', 'touch MADE') }}"])
def test_folders_are_taken_as_they_are(tmp_path: Path, word: str, value: str) -> None:
    made = tmp_path / "made"
    given = {word: value.replace("MADE", str(made))}
    done = run(tmp_path, "site.yml", "-e", json.dumps(given))
    assert done.returncode != 0
    assert "Gather facts" not in done.stdout
    what = "its value has braces" if value else "it was given without a value"
    assert f"{word}: {what}" in " ".join(done.stdout.split())
    assert not made.exists()
    if not value:
        done = run(
            tmp_path / "inherited",
            "audit.yml" if word == "credentials_dir" else "site.yml",
            **given,
        )
        assert f"{word}: {what}" in " ".join(done.stdout.split()), done.stdout


@pytest.mark.fault("A8")
def test_replicas_are_typed_never_inherited(tmp_path: Path) -> None:
    done = run(tmp_path, "scale.yml", frontend=9)
    refused_first(done, ["Name a service and its number of replicas"])
    done = run(tmp_path / "both", "scale.yml", "-e", "frontend=none", frontend=9, imagebackend=8)
    refused_first(done, ["frontend=none is not a number of replicas"])
    assert "imagebackend=8" not in done.stdout


@pytest.mark.fault("C7")
def test_a_number_is_no_name(tmp_path: Path) -> None:
    done = run(tmp_path, "node_remove.yml", "-e", json.dumps({"node": 5}))
    refused_first(done, ["node: 5 is not valid", "Write a text: in JSON"])


@pytest.mark.fault("C14")
def test_every_fault_of_a_template_is_named_before_a_host_is_asked(tmp_path: Path) -> None:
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
