"""Which names the edge orders by ACME, and which its private CA signs."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.certificates import (
    acme_names,
)
from tests.unit.playing import PROJECT, ansible_playbook

PUBLIC = ["shop.example.com", "*.preview.example.org", "local.example.com"]
PRIVATE = ["monsterstack.local", "*.shop.Internal", "nas.home.arpa", "shop"]
ADDRESSES = ["192.0.2.10", "2001:db8::1"]


@pytest.mark.parametrize(("private_ca", "ordered"), [(False, PUBLIC), (True, PUBLIC + PRIVATE)])
def test_names(private_ca, ordered):
    assert acme_names(PUBLIC + PRIVATE + ADDRESSES, private_ca) == ordered


def test_each_name_has_one_source(tmp_path):
    shop, local, address = names = ["shop.example.com", "monsterstack.local", "192.0.2.10"]
    on = {"ACME_EMAIL": "ops@example.com"}
    cases = [
        ({}, names, names),
        (on, [shop], ["edge.invalid", local, address]),
        ({**on, "ACME_ROOT": "PEM"}, [shop, local], ["edge.invalid", address]),
    ]
    text = "{{ [__edge_ordered, __edge_signed] | to_json }}"
    tasks = [
        {
            "ansible.builtin.copy": {"content": text, "dest": str(tmp_path / str(number))},
            "vars": {"edge_env": values, "__edge_names": names},
        }
        for number, (values, *_expected) in enumerate(cases)
    ]
    common = str(PROJECT / "playbooks/vars/common.yml")
    play = {"hosts": "localhost", "gather_facts": False, "vars_files": [common], "tasks": tasks}
    (tmp_path / "play.json").write_text(json.dumps([play]))
    done = ansible_playbook("-i", "inventory/example", str(tmp_path / "play.json"))
    assert done.returncode == 0, done.stdout
    for number, (_values, *expected) in enumerate(cases):
        assert json.loads((tmp_path / str(number)).read_text()) == expected
