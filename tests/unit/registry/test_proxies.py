"""An engine behind an HTTP proxy has to reach the cluster's registry directly."""

import json
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import dockerd
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import proxies
from ansible_collections.monsterstack.swarm.tests.unit.machines import machine

URL = "http://ann:secret@proxy.example:3128"
OWN = proxies.REGISTRY_HOST
PROXY = {"https-proxy": URL}


def engine(info, written=None):
    text = json.dumps({"proxies": written} if written else {})
    return dockerd.summarise_engine(
        info, installed=True, unit={}, journal=[], daemon_json=text, data_root="/", error=None
    )


def behind(exempt):
    return engine({"HttpsProxy": URL, "NoProxy": exempt})


def config(value):
    return {"docker_engine_config": {"proxies": value}}


# The engine, the inventory's variables, and whether the registry's requests go to the proxy.
CASES = {
    "no proxy": (engine({}), {}, False),
    "only for HTTP": (engine({"HttpProxy": URL}), {}, False),
    "no exception": (behind(""), {}, True),
    "other exceptions": (behind(f"localhost,127.0.0.1,x{OWN},{OWN}:443"), {}, True),
    **{
        f"exempt by {one}": (behind(f"localhost, {one}"), {}, False)
        for one in (OWN, f"{OWN}:5443", ".internal", "swarm.internal", "*.internal", "*")
    },
    "another name": (behind(OWN), {"registry_host": "images.example"}, True),
    "a new host": (engine(None), config(PROXY), True),
    "a new host, exempt": (engine(None), config({**PROXY, "no-proxy": OWN}), False),
    "the inventory adds the exception": (behind(""), config({"no-proxy": OWN}), False),
    "the inventory overrides it": (behind(OWN), config({"no-proxy": "localhost"}), True),
    "the inventory removes the proxy": (engine({"HttpsProxy": URL}, PROXY), config(None), False),
}


@pytest.mark.parametrize(("facts", "variables", "proxied"), CASES.values(), ids=CASES)
@pytest.mark.parametrize(("cluster", "level"), [(None, "error"), ("c1", "warning")])
def test_a_proxy_without_an_exception_for_the_registry_is_reported(
    facts, variables, proxied, cluster, level
):
    info = machine("w1", cluster) | {"engine": facts}
    node = InventoryHost(name="w1", group="workers", address="192.0.2.1", info=info)
    found = proxies.check_proxies([node], {"w1": variables}, 5443)
    assert [one.level for one in found] == [level] * proxied
    assert "secret" not in str(found) + str(facts["proxy"])


def test_the_registry_host_constant_matches_the_role_default():
    defaults = Path(__file__).parents[3] / "roles/registry/defaults/main.yml"
    assert yaml.safe_load(defaults.read_text())["registry_host"] == OWN
