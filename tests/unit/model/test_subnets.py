"""The addresses of shared networks and the pool: the lint, the doctor, and new networks."""

from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import cluster as cluster_lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import subnets
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.subnets import (
    LARGE,
    Pool,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import staging
from ansible_collections.monsterstack.swarm.plugins.modules import _swarm_info

NODES = ("n1", "n2", "n3")
OF_INIT = Path(__file__).resolve().parents[3] / "examples/project/inventory/group_vars/all"
POOL = tuple(yaml.safe_load((OF_INIT / "cluster.yml").read_text())["swarm_address_pool"])


class Swarm:
    """Three nodes, on which each stack has a global service in one shared network."""

    def __init__(self, pool=POOL):
        cluster = {"DefaultAddrPool": pool, "SubnetSize": 24}
        node = {"Spec": {"Availability": "active", "Role": "worker"}, "Status": {"State": "ready"}}
        self.networks, self.services, self.tasks = [], [], []
        self.answers = {
            "/swarm": cluster,
            "/version": {},
            "/images/web:1/json": {},
            "/info": {"Swarm": {"ControlAvailable": True, "Cluster": cluster}},
            "/nodes": [{"ID": name, "Description": {"Hostname": name}, **node} for name in NODES],
            "/networks": self.networks,
            "/services": self.services,
            "/tasks": self.tasks,
        }

    def get(self, path, **_query):
        return self.answers.get(path, [])

    def post(self, _path, body):
        self.networks.append({"Id": body["Name"], "Driver": "overlay", **body})

    def filled(self, stacks, subnet="10.201.0.0/27", state="running", name="shared"):
        self.post(
            "",
            {"Name": name, "Ingress": name == "ingress", "IPAM": {"Config": [{"Subnet": subnet}]}},
        )
        addresses = map(str, subnets.Subnet(subnet))
        for stack in (f"s{number}" for number in range(stacks)):
            labels = {"com.docker.stack.namespace": stack}
            spec = {"Name": f"{stack}_web", "Labels": labels, "Mode": {"Global": {}}}
            spec["TaskTemplate"] = {"ContainerSpec": {"Image": "web:1"}}
            vips = [{"NetworkID": name, "Addr": next(addresses)}]
            self.services.append({"ID": stack, "Spec": spec, "Endpoint": {"VirtualIPs": vips}})
            for node in NODES:
                task = {"ID": stack + node, "ServiceID": stack, "NodeID": node, "Spec": {}}
                task |= {"DesiredState": "running", "Status": {"State": state}}
                attached = {
                    "Network": {"ID": name, "Spec": {"Name": name}},
                    "Addresses": [next(addresses)],
                }
                self.tasks.append({**task, "NetworksAttachments": [attached]})
        return self

    def is_full_for(self, stack, **service):
        web = {"image": "web:1", "deploy": {"mode": "global"}, **service}
        document = {"services": {"web": web}, "networks": {"shared": {"external": True}}}
        lists = (
            "images",
            "to_come",
            "replaced",
            "ssh_ports",
            "client_warnings",
            "updating",
            "remarks",
        )
        params = {"stack": stack, "compose": document, "volumes": None, "hooked": False}
        params |= {"strict": False, "ignore": {}, **dict.fromkeys(lists, ())}
        return any("network-full" in line for line in cluster_lint.run(self, params)["errors"])

    def warned(self):
        found = _swarm_info.read_swarm(self, with_neighbours=True)["neighbours"]
        return [one["where"] for one in found if one["rule"] == subnets.CHECK]


@pytest.mark.parametrize(
    ("stacks", "state", "released", "is_warned", "is_full"),
    [
        pytest.param(5, "running", "new", False, False, id="23 of 29"),
        pytest.param(6, "running", "new", True, True, id="27 of 29"),
        pytest.param(6, "running", "s0", True, False, id="its own count once"),
        pytest.param(6, "complete", "new", False, False, id="ended tasks hold none"),
    ],
)
def test_all_stacks_count_in_a_shared_network(stacks, state, released, is_warned, is_full):
    swarm = Swarm().filled(stacks, state=state)
    assert swarm.is_full_for(released, networks=["shared"]) is is_full
    assert swarm.warned() == ["network shared"] * is_warned


def test_the_doctor_warns_while_releases_still_fit():
    swarm = Swarm().filled(50, "10.201.0.0/24")
    assert swarm.warned() == ["network shared"]
    assert not swarm.is_full_for("new", networks=["shared"])


def test_a_full_routing_mesh_rejects_only_published_ports():
    swarm = Swarm().filled(6, name="ingress")
    assert swarm.is_full_for("new", ports=["80:80"])
    assert not swarm.is_full_for("new")


def test_a_full_pool_rejects_only_new_networks():
    swarm = Swarm(["10.201.0.0/24"]).filled(0)
    assert swarm.warned() == ["address pool"]
    assert swarm.is_full_for("new")
    assert not swarm.is_full_for("new", networks=["shared"])


def test_a_new_project_has_addresses_for_250_stacks():
    swarm = Swarm()
    staging.create_networks(swarm, LARGE, True)
    assert [subnets.capacity(subnets.held(one)) for one in swarm.networks] == [4093] * 3
    assert Pool.of(swarm.get("/swarm")).free(subnets.held(*swarm.networks)) == 976


def test_an_existing_network_stays_small():
    swarm = Swarm().filled(0, name="edge")
    assert staging.create_networks(swarm, ["edge"], True) == []
    assert subnets.capacity(subnets.held(*swarm.networks)) == 29


@pytest.mark.parametrize(
    ("pool", "name"),
    [
        pytest.param(POOL, "own", id="the user's network"),
        pytest.param(["10.9.0.0/16"], "edge", id="its place is taken"),
        pytest.param(["10.8.0.0/18"], "edge", id="a small pool"),
        pytest.param(["10.0.0.0/8"], "edge", id="Docker's pool"),
        pytest.param(None, "edge", id="an unknown pool"),
    ],
)
def test_swarm_chooses_the_subnet_where_no_large_one_fits(pool, name):
    swarm = Swarm(pool).filled(0, "10.9.230.0/24")
    assert staging.create_networks(swarm, [name], True) == [name]
    assert "IPAM" not in swarm.networks[-1]
