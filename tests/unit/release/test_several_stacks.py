"""An inventory with several stacks: playbooks that want a name, hosts that stand for stacks."""

import json
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.action import _node_drain
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.printing import machine
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.preflight.test_refusals import refused_first, run
from tests.unit.preflight.test_second_stack import second_stack
from tests.unit.stand_ins import OURS, Stage

INSTANCE = {"name": "shop-pr-12", "from": "shop"}


@pytest.mark.extended
def test_a_single_stack_playbook_needs_a_name_if_there_are_several_stacks(tmp_path: Path) -> None:
    """Before anything of the inventory is looked at."""
    _stack, _name, *words = second_stack(tmp_path)
    done = run(tmp_path, "scale.yml", *words, "-e", "web=2", stacks=["shop", INSTANCE])
    refused_first(
        done, ["this inventory has several (shop, shop-pr-12)", "Name one: -e stack=NAME"]
    )


@pytest.mark.extended
def test_an_instance_uses_its_stacks_files_and_its_own_variables(tmp_path: Path) -> None:
    """What the inventory says of it is found under its own name."""
    _stack, _name, *words = second_stack(tmp_path)
    words += ["-e", "stack=shop-pr-12"]
    said = {"shop_pr_12_settings": {"port": 81}, "monsterstack_setings": {}}
    done = run(tmp_path, "site.yml", *words, stacks=["shop", INSTANCE], **said)
    refused_first(done, ["monsterstack_setings: nothing here has such a variable"])
    assert "shop_pr_12_settings:" not in done.stdout
    done = run(tmp_path, "site.yml", *words, stacks=["shop"])
    assert "stack: there is no stack shop-pr-12 in " in done.stdout


HOSTS = """
- hosts: m1
  gather_facts: false
  tasks:
    - ansible.builtin.command: echo {% raw %}'{{ no_template }}'{% endraw %}
      register: __seen
    - ansible.builtin.add_host: "{{ host }}"
      vars:
        host: "{{ lookup('monsterstack.swarm._stack_host', item, through='m1', group='stacks') }}"
      loop: [shop, blog]
      changed_when: false
      no_log: true
- hosts: stacks
  gather_facts: false
  tasks:
    - ansible.builtin.debug:
        msg: "{{ inventory_hostname }}, {{ own }}, {{ ansible_user }}@{{ ansible_host }},
          {{ __seen.stdout }}, {{ group_names }}"
"""


@pytest.mark.extended
def test_each_stack_gets_a_host_that_inherits_the_managers_variables(tmp_path: Path) -> None:
    """Its variables are templates still: one that needs the stack's name gets it.

    Its connection is the manager's, also if that is derived from the manager's name.
    """
    inventory, play = tmp_path / "hosts.json", tmp_path / "play.yml"
    variables = {"ansible_connection": "local", "own": "of {{ stack }}", "no": "{{ undefined }}"}
    variables |= {"ansible_host": "{{ fqdn }}", "fqdn": "{{ inventory_hostname }}.test"}
    variables["ansible_user"] = "{{ hostvars[inventory_hostname].fqdn | length }}"
    inventory.write_text(json.dumps({"all": {"hosts": {"m1": variables}}}))
    play.write_text(HOSTS)
    done = ansible_playbook("-i", inventory, play)
    assert done.returncode == 0, done.stdout
    for name in ("shop", "blog"):
        expected = f"stack {name}, of {name}, 7@m1.test, {{{{ no_template }}}}, ['stacks']"
        assert expected in done.stdout


@pytest.mark.extended
def test_the_final_summary_reports_stacks_without_a_result_as_failed(tmp_path: Path) -> None:
    """A rejected release has no `lines` in its summary, and the last plays must handle that."""
    plays = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())
    (tmp_path / "play.yml").write_text(json.dumps(plays[-2:]))
    released: dict[str, dict[str, Any]] = {
        "shop": {"release_summary": {"lines": ["stack shop, release 1: converged", "  web 1/1"]}},
        "blog": {"release_summary": {"skipped": True, "changed": False}},
        "wiki": {},
    }
    groups = {
        "swarm_primary": {"hosts": {"m1": {"__cluster": {"stopped": []}}}},
        "several_stacks": {
            "hosts": {f"stack {name}": {"stack": name, **of} for name, of in released.items()}
        },
    }
    (tmp_path / "hosts.json").write_text(json.dumps(groups))
    done = ansible_playbook("-i", tmp_path / "hosts.json", tmp_path / "play.yml")
    assert done.returncode == 0, done.stdout
    assert "stack shop" not in done.stdout  # its release has printed the verdict
    for name in ("blog", "wiki"):
        assert f"stack {name}: failed" in done.stdout


def test_a_stacks_host_is_reported_under_its_managers_name() -> None:
    """Messages name the real machine that sends the requests, not the host `stack shop`."""
    groups = {"several_stacks": ["stack shop"], "swarm_primary": ["m1"]}
    for name, expected in (("stack shop", "m1"), ("w1", "w1")):
        action: Any = SimpleNamespace(_task=SimpleNamespace(delegate_to=None))
        assert machine(action, {"inventory_hostname": name, "groups": groups}) == expected


@pytest.mark.extended
def test_each_stack_is_validated_with_its_own_context(tmp_path: Path) -> None:
    """The first two plays of site.yml, for a new cluster."""
    plays = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[:2]
    plays[0]["vars"]["preflight_roles"] = ["swarm", "virtual_address"]
    text = "{{ __run.stack }} has {{ preflight_fits.services | sort | first }} on {{ __present }}."
    plays[1]["tasks"].append({f"{OURS}.say": {"lines": text}})
    facts = info("m1", files={}, memory_bytes=2**33, disk_free_bytes=2**35, cpus=8)
    done = Stage(tmp_path, {f"{OURS}._host_info": [({}, facts)]}).play(
        plays, hosts={"m1": {"ansible_host": "192.0.2.1"}}, stacks=["monsterstack", "edge"]
    )
    assert done.code == 0, done.output
    assert "monsterstack has frontend on ['m1']." in done.output
    assert "edge has files on ['m1']." in done.output
    assert not (tmp_path / "inventory/credentials").exists(), "no secret was needed yet"


@pytest.mark.extended
def test_a_stacks_host_reads_the_nodes_facts_and_not_its_neighbours(tmp_path):
    """Other stacks' hosts have their facts as a template, which `hostvars` cannot evaluate."""
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "compose.yml").write_text("services: {web: {image: 'web:1'}}")
    route = {"host": "shop.test", "service": "web", "port": 80, "allow": ["172.18.0.0/30"]}
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": {"routes": [route]}}))
    plays = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[:2]
    plays[0]["vars"]["preflight_roles"] = ["swarm", "virtual_address"]
    lost = "hostvars | monsterstack.swarm._node_addresses(['localhost'], known_to='nodes') | list"
    text = f"{{{{ __run.stack }}}} has {{{{ __inputs.routes }}}} and {{{{ {lost} }}}}."
    plays[1]["tasks"] += [
        {"ansible.builtin.include_role": {"name": f"{OURS}.preflight", "tasks_from": "inputs.yml"}},
        {f"{OURS}.say": {"lines": text}},
    ]
    facts = info("m1", files={}, memory_bytes=2**33, disk_free_bytes=2**35, cpus=8)
    facts["addresses"].append(
        {"interface": "docker_gwbridge", "address": "172.18.0.1", "prefix": 16}
    )
    done = Stage(tmp_path, {f"{OURS}._host_info": [({}, facts)]}).play(
        plays,
        hosts={"m1": {"ansible_host": "192.0.2.1"}},
        stacks=["shop", "edge"],
        stacks_dir=str(folder.parent),
    )
    assert done.code == 0, done.output
    (line,) = (line for line in done.output.splitlines() if "shop has" in line)
    assert ("172.18.0.2/31" in line, "172.18.0.0/30" in line) == (True, False)


def test_a_drained_manager_is_the_only_resting_node_although_its_stacks_inherit_that(monkeypatch):
    monkeypatch.setattr(_node_drain.OwnedAction, "owned", lambda _self, args, _variables: args)
    monkeypatch.setattr(_node_drain.progress, "following", lambda *_arguments: nullcontext())
    drained = {"node_availability": "drain"}
    variables = {
        "hostvars": {"m1": drained, "w1": {}, "stack shop": drained},
        "groups": {"several_stacks": ["stack shop"]},
    }
    action = object.__new__(_node_drain.ActionModule)
    options = action.owned({"call": "drain_node", "arguments": {"node": "w1"}}, variables)
    assert options["arguments"] == {"node": "w1", "resting": ["m1"]}
