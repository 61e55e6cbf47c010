"""A rehearsal alerts nobody, and its edge needs neither ACME nor the user's certificates."""

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.monsterstack.swarm.plugins.plugin_utils import _compat
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup import rehearsal
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.edge.names import EdgeNames
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.context import Context
from tests.unit.edge.test_names import ACME, BLOG, SHOP, given
from tests.unit.stand_ins import PROJECT

BOTH = pytest.mark.parametrize("is_rehearsal", [False, True], ids=["production", "rehearsal"])


@pytest.fixture
def context(monkeypatch, is_rehearsal):
    monkeypatch.setattr(_compat, "host_variables", dict.__getitem__)
    variables = {
        "groups": {"managers": ["m1"]},
        "hostvars": {
            "m1": {"preflight_host": {"ports": [], "recovery": {"is_rehearsal": is_rehearsal}}}
        },
        "monitoring_receivers": {"webhook_configs": [{"url": "http://127.0.0.1/alerts"}]},
        "monitoring_heartbeat": "http://127.0.0.1/beat",
        "stack_env": {"WATCHDOG": "false"},
        "edge_env": ACME,
        "edge_certificates": given(SHOP),
    }
    return Context(DataLoader(), Templar(DataLoader()), variables)


@BOTH
def test_only_production_sends_alerts_and_heartbeats(context, is_rehearsal):
    definition = yaml.safe_load((PROJECT / "stacks/monitoring/definition.yml").read_text())
    text = trust_as_template(definition["stack_definition"]["derived_secrets"]["alertmanager"])
    receivers = yaml.safe_load(context.values.templar.template(text))["receivers"]
    assert [bool(one.get("webhook_configs")) for one in receivers] == [not is_rehearsal] * 2


@BOTH
def test_the_private_ca_signs_all_names_of_a_rehearsal(context, is_rehearsal):
    names = EdgeNames(context)._split([SHOP, BLOG], context.edge_env)
    assert bool(context.values["edge_certificates"]) != is_rehearsal
    assert ({SHOP, BLOG} <= set(names.signed)) == is_rehearsal


@BOTH
@pytest.mark.parametrize(
    ("stack", "folder", "is_application"),
    [
        ("shop", "stacks/shop", True),
        ("postgres", "stacks/postgres", False),
        ("postgres", "the-users-own/postgres", True),
        ("edge", "stacks/edge", False),
    ],
)
def test_a_rehearsal_closes_only_the_applications(
    context, is_rehearsal, stack, folder, is_application
):
    closes = rehearsal.closes(context.values, stack, str(PROJECT / folder))
    assert closes == (is_rehearsal and is_application)
