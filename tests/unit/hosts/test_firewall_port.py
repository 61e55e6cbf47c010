"""The role docker_engine works without the playbooks' variables."""

import yaml

from tests.unit import mock_engine
from tests.unit.playing import PROJECT

play = mock_engine.play


def test_the_firewalls_data_port_has_a_default(play):
    defaults = yaml.safe_load((PROJECT / "roles/docker_engine/defaults/main.yml").read_text())
    assert play({"port": defaults["docker_engine_firewall_data_port"].strip("{}")}).port == 4789
