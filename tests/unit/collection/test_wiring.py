"""What the playbooks and roles hand to the modules: the parts that no module's own test can see."""

import hashlib
import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.host_parsers import (
    parse_hosts,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, LOOK_UP, VALIDATE
from tests.unit.mock_engine import task_of
from tests.unit.stand_ins import OURS, PROJECT, Answers, Played, Stage, role

STACK_FILES = ["vars/common.yml"]
HOST = "registry.swarm.internal"


def plays(playbook: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = yaml.safe_load((PROJECT / "playbooks" / playbook).read_text())
    return found


def play(playbook: str, name: str) -> dict[str, Any]:
    """One play of a playbook."""
    return next(one for one in plays(playbook) if one["name"] == name)


def interface(address: str, name: str = "eth0") -> dict[str, Any]:
    return {"address": address, "family": "ipv4", "interface": name, "prefix": 24}


@pytest.mark.extended
def test_the_firewall_and_the_smoke_test_get_every_nodes_addresses(tmp_path: Path) -> None:
    """What site.yml hands to the firewall, and where the page is asked for."""
    stage = Stage(tmp_path, {f"{OURS}._host_firewall": [({}, {})]})
    (engine,) = [
        one
        for part in plays("site.yml")
        for one in part.get("roles", [])
        if one["role"] == f"{OURS}.docker_engine"
    ]
    given = {k: v for k, v in engine.items() if k.startswith("docker_engine_")}
    (include,) = role("docker_engine", "firewall.yml", **given)[0]["tasks"]
    at = "asked at={{ __endpoint.smoke.addresses | join('+') }}"
    asked: list[dict[str, Any]] = [
        {"ansible.builtin.debug": {"msg": f"from here {at}"}},
        {"ansible.builtin.debug": {"msg": f"a manager {at}"}, "vars": {"probe_from": "manager"}},
    ]
    registry = {"msg": "closed={{ ports | join('+') }}"}
    ports = {"ports": given["docker_engine_firewall_node_ports"]}
    asked.append({"ansible.builtin.debug": registry, "vars": ports})
    swarm = {"state": "active", "data_path_port": 7777, "nodes": []}
    done = stage.play(
        [
            {
                "hosts": "managers:workers",
                "gather_facts": False,
                "vars_files": STACK_FILES,
                "tasks": [*asked, include],
            }
        ],
        "--check",
        hosts={
            "m1": {
                "ansible_host": "203.0.113.7",
                "ansible_port": 2200,
                "preflight_host": {
                    "ssh": {"ports": [2222], "connection": None},
                    "addresses": [interface("192.0.2.11"), interface("10.66.0.11", "eth1")],
                    "swarm": {**swarm, "node_addr": "10.66.0.11"},
                },
            },
            # Its name is its address.
            "192.0.2.21": {
                "preflight_host": {
                    "ssh": {"ports": [22], "connection": None},
                    "addresses": [interface("192.0.2.21")],
                    "swarm": {**swarm, "node_addr": ""},
                },
            },
        },
        docker_engine_firewall=True,
        docker_engine_firewall_rules=["ip saddr 192.0.2.7 tcp dport 9100 accept"],
    )
    assert "from here asked at=203.0.113.7+192.0.2.21" in done.output, done.output
    assert "a manager asked at=10.66.0.11+192.0.2.21" in done.output, done.output
    assert "closed=5443" in done.output, done.output
    rules = {call["host"]: call["args"]["rules"] for call in done.of("_host_firewall")}
    assert "tcp dport { 2200, 2222 } accept" in rules["m1"]
    assert "tcp dport { 22 } accept" in rules["192.0.2.21"]
    for text in rules.values():
        for words in (
            "elements = { 10.66.0.11, 192.0.2.11, 192.0.2.21, 203.0.113.7 }",
            "udp dport { 7777, 7946 } accept",
            "ip saddr 192.0.2.7 tcp dport 9100 accept",
        ):
            assert words in text, text


HEARING = """
import os
import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import async_job
from ..module_utils.engine.calls import OPTIONS

module = AnsibleModule(OPTIONS)
arguments = module.params["arguments"]
if module.params["call"] == "collect":
    module.exit_json(**async_job.collect(Path(arguments["job"]), 60))
folder, peers = Path(os.environ["STAND_INS"]), arguments["peers"]
(folder / arguments["address"]).touch()
end = time.monotonic() + float(arguments["seconds"])


def heard():
    return sorted(name for name, address in peers.items() if (folder / address).exists())


while len(heard()) < len(peers) and time.monotonic() < end:
    time.sleep(0.2)
module.exit_json(changed=False, heard=heard())
"""


@pytest.mark.extended
def test_the_doctors_connectivity_check_works_with_one_fork(tmp_path: Path) -> None:
    """A node hears only those that send while it listens."""
    info = {
        "engine": {"running": True, "data_root": "/x", "containerd_root": "/y"},
        "swarm": {"node_addr": "", "nodes": []},
        "addresses": [],
    }
    answers: Answers = {f"{OURS}._host_info": [({}, info)], f"{OURS}._swarm_info": [({}, {})]}
    answers[f"{OURS}._patches:list_pending"] = [({}, {})]
    stage = Stage(tmp_path, answers, {"_node_checkup": HEARING})
    look = play("doctor.yml", "Check every node")
    heard = "{{ inventory_hostname }} heard {{ swarm_checkup_late.heard | join('+') }}."
    look["tasks"].append({"ansible.builtin.debug": {"msg": heard}})
    done = stage.play(
        [look],
        "--forks=1",
        hosts={name: {"ansible_host": f"192.0.2.{n}"} for n, name in enumerate(["m1", "w1", "w2"])},
        ansible_async_dir=str(tmp_path / "async"),
    )
    assert done.code == 0, done.output
    for said in ("m1 heard w1+w2.", "w1 heard m1+w2.", "w2 heard m1+w1."):
        assert said in done.output, done.output
    assert not list((tmp_path / "async").iterdir())


def registry(stage: Stage, *options: str, **given: Any) -> Played:
    variables = {
        "registry_credentials_dir": str(stage.folder / "credentials"),
        "registry_secret_key": "0123456789abcdef" * 4,
        "registry_manager": "m1",
        "registry_nodes": ["m1"],
        "registry_user": "deploy",
        **given,
    }
    return stage.play(role("registry", **variables), *options)


# A registry of somebody else, with a password that no service has yet.
FOREIGN: dict[str, Any] = {
    "registry_mode": "external",
    "registry_host": "registry.example.org",
    "registry_port": 443,
    "registry_password": "new-password-of-the-test",
}


def handing_over(logins: dict[str, Any]) -> Answers:
    """What the modules answer to a login that is handed on; `logins` is that of `renew`."""
    return {
        "community.docker.docker_image_load": [({}, {})],
        "community.docker.docker_login": [({}, {})],
        f"{OURS}._registry_logins:renew": [({}, logins)],
        f"{OURS}._stack_secrets": [({}, {})],
    }


def test_a_new_password_reaches_the_services_and_old_secrets_are_pruned(tmp_path: Path) -> None:
    """By what is there: the run that was to do it may have ended before its handlers."""
    answers = handing_over({"left": [], "services": ["shop_web"]})
    old = ["registry_htpasswd_0123456789ab", "registry_login_0123456789ab"]
    done = registry(
        Stage(tmp_path, answers),
        **FOREIGN,
        registry_logins=[{"address": "ghcr.io", "username": "deploy", "password": "other"}],
        registry_host_info={"secrets": [*old, "shop_pin"], "swarm": {"control_available": True}},
    )
    assert done.code == 0, done.output
    # Noted last, so that an interrupted run does it again.
    assert [call["module"].rpartition(".")[2] for call in done.calls] == [
        "docker_login",
        "docker_login",
        "_registry_logins:renew",
        "_stack_secrets",
        "_stack_secrets",
    ]
    assert done.of("_registry_logins:renew")[0]["args"]["registries"] == [
        "registry.example.org:443",
        "ghcr.io",
    ]
    note, pruned = (call["args"] for call in done.of("_stack_secrets"))
    assert list(note["secrets"]) == ["login"]
    # By the name that it looks for: else every run would hand the logins on again.
    key = "0123456789abcdef" * 4
    assert objects.full_name("registry", "login", key, note["secrets"]["login"]) in pruned["keep"]
    assert pruned["call"] == "prune"
    assert not set(pruned["keep"]) & set(old)


@pytest.mark.parametrize("seen", [True, False], ids=["seen to wait", "began meanwhile"])
@pytest.mark.extended
def test_a_deferred_login_is_recorded_only_if_the_facts_showed_the_update(
    tmp_path: Path, seen: bool
) -> None:
    """Without the note every run would hand it on again, with the cluster's lock."""
    left = ["shop_web: keeps its old login"]
    answers = handing_over({"left": left, "services": []})
    web = {"image": "registry.example.org:443/web:1", "mode": "global", "under_way": seen}
    done = registry(
        Stage(tmp_path, answers),
        **FOREIGN,
        registry_host_info={
            "secrets": [],
            "swarm": {"control_available": True},
            "stacks": {"shop": {"services": {"web": {**web, "secrets": []}}}},
        },
    )
    assert done.code == 0, done.output
    assert len(done.of("_stack_secrets")) == (1 if seen else 0), done.output


@pytest.mark.extended
def test_retired_images_are_removed_only_from_nodes_that_have_them(tmp_path: Path) -> None:
    answers: Answers = {f"{OURS}._registry_expire:start_clean_up": [({}, {"changed": True})]}
    nodes = {"m1": ["reg/web@new"], "w1": ["reg/web@old", "redis@mine"], "w2": []}
    record = {"retired": ["reg/web@old", "reg/web@older"]}
    inputs = {"name": "shop", "build": {}, "build_args": {}}
    summary = {"record": record, "inputs": inputs, "nodes": list(nodes), "summary": {}}
    tasks = [
        {"ansible.builtin.add_host": {"name": "m1", "groups": ["swarm_primary"]}},
        {
            **task_of("_controller", "release_summary.print_summary", summary),
            "register": "release_summary",
        },
    ]
    find = {"hosts": "managers", "gather_facts": False, "tasks": tasks}
    remove = play("release.yml", "Remove images that no release names any more")
    hosts = {name: {"preflight_host": {"images": images}} for name, images in nodes.items()}
    done = Stage(tmp_path, answers).play([find, remove], hosts=hosts)
    assert done.code == 0, done.output
    (call,) = done.of("_registry_expire:start_clean_up")
    assert (call["host"], call["args"]["images"]) == ("w1", ["reg/web@old"])


@pytest.mark.extended
def test_the_registry_name_is_added_to_cloud_inits_hosts_template(tmp_path: Path) -> None:
    template = tmp_path / "hosts.debian.tmpl"
    template.write_text("127.0.0.1 localhost\n")
    right = hashlib.sha256(b"CA\n").hexdigest()
    known = {
        "hosts": {HOST: "192.0.2.11"},
        "files": {f"/etc/docker/certs.d/{HOST}:5443/ca.crt": right},
    }
    seen = {"dropped at boot": {str(template): {}}, "kept": {str(template): {HOST: "192.0.2.11"}}}
    variables = {
        "registry_credentials_dir": str(tmp_path),
        "registry_ca_certificate": "CA",
        "registry_node_address": "192.0.2.11",
        "registry_manager": "m2",
        "registry_nodes": [],
    }
    (trust,) = role("registry", "trust.yml", **variables)
    (include,) = trust["tasks"]
    include["ansible.builtin.include_role"]["public"] = True
    include["vars"]["registry_host_info"] = {**known, "hosts_templates": seen["dropped at boot"]}
    judged = [
        {
            "ansible.builtin.debug": {"msg": name + "={{ 'trust' not in __registry_plan.parts }}"},
            "vars": {**variables, "registry_host_info": {**known, "hosts_templates": templates}},
        }
        for name, templates in seen.items()
    ]
    # Dry: this computer's own /etc/hosts stays as it is.
    done = Stage(tmp_path / "stage", {}).play(
        [{**trust, "tasks": [include, *judged]}], "--check", "--diff"
    )
    assert done.code == 0, done.output
    assert f"+++ after: {template} (content)" in done.output
    assert f"+192.0.2.11 {HOST}" in done.output.split(f"after: {template}")[1]
    assert "dropped at boot=False" in done.output
    assert "kept=True" in done.output


# Each row: the lines of a hosts file, and what the run has to make of them.
RIGHT, OTHERS = f"192.0.2.11 {HOST}", f"192.0.2.9 files {HOST}"
HOSTS_FILES = {
    "a wrong line before ours": ([f"192.0.2.9 {HOST}", RIGHT], [RIGHT]),
    "a line with other names before ours": ([OTHERS, RIGHT], [RIGHT, OTHERS]),
    "a line with other names": ([OTHERS], [RIGHT, OTHERS]),
    "a comment": ([f"# 192.0.2.9 {HOST}"], [f"# 192.0.2.9 {HOST}", RIGHT]),
}


@pytest.mark.parametrize(("before", "after"), HOSTS_FILES.values(), ids=HOSTS_FILES)
@pytest.mark.extended
def test_the_first_hosts_entry_for_the_registry_points_to_this_node(
    tmp_path: Path, before: list[str], after: list[str]
) -> None:
    """The resolver uses the first line that has the name, so that line must be correct."""
    file = tmp_path / "hosts"
    file.write_text("".join(f"{line}\n" for line in before))
    remove, task = yaml.safe_load((PROJECT / "roles/registry/tasks/trust.yml").read_text())[-2:]
    variables = {"registry_host": HOST, "registry_node_address": "192.0.2.11"}
    # Another file than this computer's own.
    seen = [{"key": str(file), "value": parse_hosts(file.read_text())}]
    tasks = [{**remove, "loop": seen, "vars": variables}]
    tasks += [{**task, "loop": [str(file)], "vars": variables}] * 2
    done = Stage(tmp_path / "stage", {}).play(
        [{"hosts": "managers", "gather_facts": False, "tasks": tasks}]
    )
    assert done.code == 0, done.output
    assert file.read_text().splitlines() == after


# Each row: a playbook that moves the tasks of all stacks or works on the swarm itself, its words.
OPERATIONS: dict[str, list[str]] = {
    "backup.yml": [],
    "maintenance.yml": ["-e", "do=reboot"],
    "node_remove.yml": ["-e", "node=w1"],
    "rebalance.yml": [],
    "rotate_ca.yml": [],
}
LOOKING = {"_host_info", CLUSTER_PLAN, VALIDATE, CREDENTIALS}


@pytest.mark.parametrize(("playbook", "words"), OPERATIONS.items(), ids=OPERATIONS)
def test_an_operation_takes_the_clusters_lock_before_it_touches_anything(
    tmp_path: Path, playbook: str, words: list[str]
) -> None:
    running = {"installed": True, "running": True}
    info = {
        "engine": running,
        "swarm": {"state": "active", "node_addr": "", "nodes": []},
        "addresses": [],
        "stacks": {},
    }
    decided = {
        "exists": True,
        "primary": "m1",
        "leader": "m1",
        "cluster_id": "c",
        "silent": [],
        "autolock": False,
    }
    answers: Answers = {
        f"{OURS}._host_info": [({}, info)],
        VALIDATE: [({}, {})],
        CLUSTER_PLAN: [({}, decided)],
        CREDENTIALS: [({}, {"folder": str(tmp_path), "kept": {}})],
        f"{OURS}._stack_lock": [({}, {"failed": True, "msg": "the cluster is locked by ann"})],
    }
    changing = ("_node_archive", "_node_drain", "_service_spread", "_swarm_ca", "_swarm_members")
    answers |= {f"{OURS}.{name}": [({}, {})] for name in changing}
    hosts = {name: {"ansible_host": f"192.0.2.{n}"} for n, name in enumerate(["m1", "w1"], 1)}
    done = Stage(tmp_path, answers).play(playbook, *words, hosts=hosts)
    assert done.code == 2, done.output
    asked = done.of("_stack_lock")
    assert asked, done.output
    assert (asked[0]["args"]["scope"], asked[0]["args"]["state"]) == ("cluster", "taken")
    before = {call["module"].removeprefix(f"{OURS}.") for call in done.calls} - {"_stack_lock"}
    assert before <= LOOKING, "whoever is refused has touched nothing"


@pytest.mark.extended
def test_the_images_tag_builds_images_without_deploying(tmp_path: Path) -> None:
    """In what the role release does where something is to be released."""
    listed = {"ansible.builtin.import_role": {"name": f"{OURS}.release"}}
    playbook = tmp_path / "release.yml"
    playbook.write_text(json.dumps([{"hosts": "managers", "tasks": [listed]}]))
    done = subprocess.run(
        [
            "ansible-playbook",
            "-i",
            "inventory/example",
            str(playbook),
            "--list-tasks",
            "--tags=images",
        ],
        cwd=PROJECT,
        env={**os.environ, "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg")},
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
    )
    tasks = [line.strip() for line in done.stdout.splitlines() if "TAGS:" in line]
    # What Ansible itself checks of a role's arguments changes nothing.
    tasks = [line for line in tasks if "Validating arguments" not in line]
    assert [line for line in tasks if "supply the images" in line], done.stdout
    assert not [line for line in tasks if line.startswith(f"{OURS}.stack :")], done.stdout


@pytest.mark.parametrize("label", [False, True], ids=["as usual", "begun before"])
@pytest.mark.extended
def test_an_interrupted_upgrade_is_resumed(label: bool, tmp_path: Path) -> None:
    """Its packages are new already, and nobody has restarted the engine."""
    which = play("maintenance.yml", "Find the nodes that need maintenance")
    which["tasks"] = [
        which["tasks"][-1],
        {f"{OURS}.say": {"lines": "{{ inventory_hostname }} in {{ group_names | join('+') }}."}},
    ]
    labels = {"monsterstack.swarm.maintenance": "active"} if label else {"zone": "a"}
    listed = [{"id": "1", "labels": {}}, {"id": "2", "labels": labels}]
    known = {
        "preflight_plan": {"primary": "m1", "node_ids": {"m1": "1", "w1": "2"}},
        "preflight_host": {"swarm": {"nodes": listed}},
    }
    hosts = dict.fromkeys(("m1", "w1", "w2"), known)  # w2 is in no swarm
    done = Stage(tmp_path, {}).play([which], "-e", "do=upgrade", hosts=hosts)
    assert done.code == 0, done.output
    assert "m1 in managers." in done.output
    assert f"w1 in {'wants_turn+' * label}workers." in done.output
    assert "w2 in workers." in done.output


@pytest.mark.parametrize("dry", [False, True], ids=["done", "dry run"])
@pytest.mark.extended
def test_a_dry_run_accepts_an_image_that_it_has_not_loaded(dry: bool, tmp_path: Path) -> None:
    """A dry run loads no archive, so it must accept a tag that only the archive has."""
    lacks = {"name": "reg/shop/web", "tag": "2.0", "exists": False, "digest": None, "error": None}
    answers: Answers = {LOOK_UP: [({}, {"images": [lacks]})]}
    given = {
        "images_mode": "load",
        "images_registry": "reg",
        "images_build": {"web": {"context": "web", "repository": "shop/web"}},
        "images_sources_dir": str(tmp_path),
        "images_tag": "2.0",
    }
    steps = role("images", "resolve.yml", **given)
    done = Stage(tmp_path, answers).play(steps, *(["--check"] if dry else []))
    assert done.code == (0 if dry else 2), done.output


FAILING = """
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"stack": {}, "lock_owner": {"type": "dict"}})
module.fail_json(msg="the stack s is paused.", findings=["the stack s is paused.", "page: 1/2"])
"""


@pytest.mark.extended
def test_the_findings_of_a_module_that_takes_lock_owner_are_printed(tmp_path: Path) -> None:
    """The action that adds the lock's owner also prints the findings when its module fails."""
    stage = Stage(tmp_path, {}, {"stack_verdict": FAILING})
    task = {"name": "Wait", f"{OURS}.stack_verdict": {"stack": "s"}}
    done = stage.play([{"hosts": "managers", "gather_facts": False, "tasks": [task]}])
    assert done.code == 2, done.output
    assert "\nthe stack s is paused.\npage: 1/2\n" in done.output
    assert "The 2 lines above give the cause." in done.output


@pytest.mark.extended
def test_a_stack_is_linted_before_there_is_a_swarm(tmp_path: Path) -> None:
    """On the controller: the hosts of this inventory do not exist."""
    database = {"image": "postgres:16", "volumes": ["data:/var/lib/postgresql/data"]}
    page = {"image": "page:1", "deploy": {"restart_policy": {"condition": "none"}}}
    words = {
        "stack": "shop",
        "compose": {"services": {"db": database, "page": page}, "volumes": {"data": None}},
    }
    hosts = {name: {"ansible_connection": "ssh", "ansible_host": "192.0.2.1"} for name in "mw"}

    def lint(**more: Any) -> Played:
        task = {"name": "Lint", **task_of("_controller", "stack_lint.check", {**words, **more})}
        play = {"hosts": "localhost", "gather_facts": False, "tasks": [task]}
        return Stage(tmp_path / str(len(more)), {}).play([play], hosts=hosts)

    done = lint()
    assert done.code == 0, done.output
    said = " ".join(done.output.split())
    assert "service db: can move to another node, where its volume data is empty" in said
    assert "Notice: service page: a task that ends, for whatever reason, is never replaced" in said
    misspelt = lint(ignore={"health-mising": "a draft"}, strict=True)
    assert misspelt.code == 0, misspelt.output
    assert "no rule has this name. Did you mean health-missing?" in misspelt.output


@pytest.mark.extended
def test_docker_host_can_be_set_through_module_defaults(tmp_path: Path) -> None:
    """Also for a module behind an action plugin."""
    absent = tmp_path / "s"
    play = {
        "hosts": "managers",
        "gather_facts": False,
        "module_defaults": {f"group/{OURS}.engine": {"docker_host": f"unix://{absent}"}},
        "tasks": [{"name": "Read", **task_of("_stack_release", "read", {"stack": "s"})}],
    }
    done = Stage(tmp_path, {}).play([play])
    assert done.code == 2, done.output
    assert f"the Docker Engine at {absent} does not respond" in " ".join(done.output.split())
