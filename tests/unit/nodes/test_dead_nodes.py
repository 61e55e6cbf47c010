"""A machine that is called dead is looked at; one that does not answer stops nothing."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.playing import PROJECT, ansible_playbook

# Nothing listens there, so SSH is refused at once.
SILENT = {"ansible_host": "127.0.0.1", "ansible_port": 1, "ansible_connection": "ssh"}
ANSWERS = {"ansible_connection": "local", "ansible_become": False}


def look(folder: Path, machine: dict[str, Any], *words: str) -> str:
    """What the preflight's own play finds of w1, as cluster_plan reads it afterwards."""
    plays = yaml.safe_load((PROJECT / "playbooks/preflight.yml").read_text())
    (play,) = [one for one in plays if one["name"] == "Check the node that is declared dead"]
    play["vars_files"] = [str(PROJECT / "playbooks/vars/common.yml")]
    # The test must not ask this computer's own engine.
    no_engine = {"docker_host": f"unix://{folder}/absent"}
    play["module_defaults"] = {"monsterstack.swarm._host_info": no_engine}
    seen = "w1 said {{ 'swarm' in hostvars['w1'].preflight_host | default({}) }}"
    after = {
        "hosts": "managers",
        "gather_facts": False,
        "tasks": [{"ansible.builtin.debug": {"msg": seen}}],
    }
    (folder / "play.yml").write_text(json.dumps([play, after]))
    groups = {"managers": {"hosts": {"m1": ANSWERS}}, "workers": {"hosts": {"w1": machine}}}
    (folder / "hosts.json").write_text(json.dumps(groups))
    done = ansible_playbook("-i", folder / "hosts.json", folder / "play.yml", *words)
    assert done.returncode == 0, done.stdout
    return done.stdout


# Each row: the machine, the words, and whether it is known afterwards what is on it.
LOOKS: dict[str, tuple[dict[str, Any], dict[str, str], bool]] = {
    "it answers": (ANSWERS, {"node": "w1", "dead": "true"}, True),
    "it does not": (SILENT, {"node": "w1", "dead": "true"}, False),
    "nobody calls it dead": (ANSWERS, {"node": "w1"}, False),
    "one of several, with blanks": (ANSWERS, {"node": "x9, w1", "dead": "true"}, True),
    "the inventory has forgotten it": (ANSWERS, {"node": "x9", "dead": "true"}, False),
}


@pytest.mark.parametrize(("machine", "words", "known"), LOOKS.values(), ids=LOOKS)
def test_facts_are_gathered_from_a_node_declared_dead_if_it_responds(
    machine: dict[str, Any], words: dict[str, str], known: bool, tmp_path: Path
) -> None:
    given = ["-e", json.dumps(words)]
    assert f"w1 said {known}" in look(tmp_path, machine, *given)


@pytest.mark.extended
def test_unresponsive_nodes_and_nodes_outside_the_swarm_are_skipped(tmp_path: Path) -> None:
    """The plan leaves such a node out; probe, smoke test and maintenance are about `__present`."""
    play = {
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/common.yml")],
        "vars": {
            "preflight_plan": {"silent": ["w1"], "outside": ["w2"]},
            "stacks_dir": str(PROJECT / "stacks"),
        },
        "tasks": [{"ansible.builtin.debug": {"msg": "present={{ __present }}"}}],
    }
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    (tmp_path / "hosts.ini").write_text("[managers]\nm1\n[workers]\nw1\nw2\n")
    done = ansible_playbook("-i", tmp_path / "hosts.ini", tmp_path / "play.yml")
    assert "present=['m1']" in done.stdout.replace('"', ""), done.stdout
    maintenance = yaml.safe_load((PROJECT / "playbooks/maintenance.yml").read_text())
    (wanted,) = [
        one["vars"]["__wanted"] for one in maintenance if "__wanted" in one.get("vars", {})
    ]
    assert wanted == "{{ inventory_hostname in (__run.named_nodes or __present) }}"
