"""What Swarm rejects or never starts. The results in SERVICES are those of Docker 26.1 on NODE."""

from dataclasses import replace

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.swarmkit import check
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import (
    node_from_api,
)

NODE = node_from_api(
    {
        "ID": "n1",
        "Spec": {"Availability": "active"},
        "Status": {"State": "ready"},
        "Description": {
            "Hostname": "n1",
            "Resources": {"NanoCPUs": 2 * 10**9},
            "Engine": {"Plugins": [{"Type": "Log", "Name": "json-file"}]},
        },
    }
)


def overlay(subnet, **more):
    return {"Id": "a", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": subnet}]}, **more}


NETWORKS = {"ingress": overlay("10.0.0.0/24", Ingress=True), "theirs": overlay("10.9.0.0/24")}


def limits(text):
    return f"deploy: {{resources: {{limits: {{{text}}}}}}}"


def reserves(text):
    return f"deploy: {{resources: {{reservations: {{{text}}}}}}}"


def volume(text):
    return f"volumes: ['data:/x'], top: {{volumes: {{data: {{{text}}}}}}}"


def network(text):
    return f"networks: [n], top: {{networks: {{n: {{{text}}}}}}}"


def subnet(text):
    return f"ipam: {{config: [{{subnet: {text}}}]}}"


def two(first, second):
    bodies = f"n: {{{subnet(first)}}}, m: {{{subnet(second)}}}"
    return f"networks: [n, m], top: {{networks: {{{bodies}}}}}"


HOST_PORT = "{target: 80, published: 8080, mode: host}"
GPU = "generic_resources: [{discrete_resource_spec: {kind: gpu, value: 1}}]"
ON_HOST = "networks: [host], top: {networks: {host: {external: true}}}"
# The body of a service, with the rest of its file under `top`, by the rule that it breaks.
SERVICES = {
    "": [
        limits("memory: 32M, cpus: '0.01'"),
        limits("cpus: '2'"),
        reserves("memory: 4M, cpus: '0.001'"),
        "deploy: {resources: {limits: {memory: 32M}, reservations: {memory: 64M}}}",
        "deploy: {mode: replicated-job, rollback_config: {parallelism: 1}}",
        "deploy: {update_config: {max_failure_ratio: 1}, rollback_config: {max_failure_ratio: 2}}",
        "deploy: {replicas: 0}, working_dir: app",
        "healthcheck: {disable: true, interval: 10us}",
        f"ports: [{HOST_PORT}, {{target: 80, published: 8080, mode: host, protocol: udp}}]",
        "secrets: [a, {source: a, target: t, uid: '33'}], configs: [a]",
        "secrets: [a, {source: b, target: /run/secrets/a}]",
        "configs: [{source: a, target: /t}], volumes: ['/etc/passwd:/t', '/anonymous']",
        "working_dir: /tmp, hostname: '{{.Node.Hostname}}', isolation: default",
        "stop_signal: term, cap_add: [net_admin, CAP_SYS_TIME], cap_drop: [all]",
        "stop_signal: SIGRTMIN+3, ulimits: {nproc: 512, nofile: {soft: 512, hard: 1024}}",
        "sysctls: [net.core.somaxconn=1024, kernel.shmmax=100000, fs.mqueue.msg_max=20]",
        "dns: 192.0.2.1, extra_hosts: ['a:192.0.2.1', 'b:host-gateway', 'c:2001:db8::1']",
        "extra_hosts: {a: 192.0.2.1}",
        "logging: {driver: json-file, options: {max-file: '3', max-size: 1m, tag: a}}",
        "logging: {driver: none}",
        volume("driver: local, driver_opts: {type: none, o: bind, device: /tmp}"),
        volume("name: 'data-{{.Task.Slot}}'"),
        network("name: theirs, external: true"),
        two("10.60.0.0/24", "10.60.1.0/24"),
        f"top: {{networks: {{unused: {{{subnet('nonsense')}}}}}}}",
        f"deploy: {{replicas: 3}}, {network(subnet('10.61.0.0/29'))}",
        f"deploy: {{replicas: 4, endpoint_mode: dnsrr}}, {network(subnet('10.62.0.0/29'))}",
    ],
    "spec-rejected": [
        limits("memory: '512'"),
        reserves("memory: 3M"),
        reserves("cpus: '0.0005'"),
        "deploy: {mode: replicated-job, update_config: {parallelism: 1}}",
        "deploy: {mode: global-job, update_config: {}}",
        "deploy: {replicas: 0, update_config: {max_failure_ratio: 10}}",
        "healthcheck: {test: 'true', interval: 10us}",
        "healthcheck: {test: 'true', start_interval: 10us}",
        f"ports: [{HOST_PORT}, {{target: 81, published: 8080, mode: host}}]",
        "volumes: ['/tmp:/x', '/etc:/x/']",
        "volumes: [{type: tmpfs, source: a, target: /x}]",
        "volumes: [{type: bind, target: /x}]",
        "volumes: [{type: nfs, target: /x}]",
        "secrets: [a, {source: b, target: a}]",
        "configs: [{source: a, target: /t}, {source: b, target: /t}]",
    ],
    "task-rejected": [
        limits("memory: 5M"),
        limits("cpus: '0.005'"),
        limits("cpus: '2.5'"),
        "working_dir: app",
        f"environment: [A={'a' * (2**17 - 2)}]",
        f"hostname: {'a' * 65}",
        "isolation: process",
        "stop_signal: SIGFOO",
        "cap_add: [NETADMIN]",
        "cap_drop: [EVERYTHING]",
        "ulimits: {files: 1024}",
        "ulimits: {nofile: {soft: 2000, hard: 1000}}",
        "logging: {driver: json-file, options: {max_size: 1m}}",
        "sysctls: {vm.max_map_count: 65530}",
        f"sysctls: [net.core.somaxconn=1024], {ON_HOST}",
        "dns: [dns.example]",
        "extra_hosts: ['a:db.example']",
        "extra_hosts: {a: db.example}",
        "volumes: ['/tmp:data']",
        "volumes: ['/tmp:/']",
        "volumes: ['v:/x'], top: {volumes: {v: {}}}",
        volume("name: my data"),
        volume("driver_opts: {o: bind, device: /tmp}"),
        volume("driver_opts: {share: /tmp}"),
        "secrets: [{source: a, uid: www-data}]",
    ],
    "place-missing": ["logging: {driver: loki}", volume("driver: rexray"), reserves(GPU)],
    "network-rejected": [
        network(subnet("10.70.0.5/24")),
        network(subnet("10.71.0.0")),
        network(subnet("10.0.0.0/16")),
        two("10.72.0.0/24", "10.72.0.0/24"),
        two("10.73.0.0/16", "10.73.1.0/24"),
        network("name: ingress, external: true"),
        network("name: host"),
        network("driver: host"),
        network("name: theirs"),
    ],
    "network-full": [
        f"deploy: {{replicas: 4}}, {network(subnet('10.74.0.0/29'))}",
        f"deploy: {{replicas: 5, endpoint_mode: dnsrr}}, {network(subnet('10.75.0.0/29'))}",
    ],
}


def document(text):
    body = yaml.safe_load(f"{{image: web, {text}}}")
    return {**body.pop("top", {}), "services": {"web": body}}


def rules(text, nodes=(NODE,), networks=None, **more):
    networks = NETWORKS if networks is None else networks
    return [one.rule for one in check("shop", document(text), nodes, networks, **more)]


@pytest.mark.parametrize(
    ("rule", "text"), [(rule, text) for rule, texts in SERVICES.items() for text in texts]
)
def test_the_lint_predicts_how_swarm_treats_a_service_on_one_node(rule, text):
    assert rules(text) == ([rule] if rule else [])


@pytest.mark.parametrize("text", [*SERVICES["place-missing"], limits("cpus: '64'")])
def test_unknown_node_plugins_and_cpus_cause_no_finding(text):
    assert rules(text, [replace(NODE, offers=None, cpus_total=0)], None) == []


def test_a_missing_plugin_is_accepted_if_a_hook_may_install_it():
    assert rules("logging: {driver: loki}", hooked=True) == []


def test_plugins_and_resources_on_one_node_are_enough():
    description = {
        "Engine": {"Plugins": [{"Type": "Log", "Name": "loki:latest"}]},
        "Resources": {"GenericResources": [{"NamedResourceSpec": {"Kind": "gpu", "Value": "0"}}]},
    }
    offers = node_from_api({"ID": "n2", "Description": description}).offers
    nodes = [NODE, replace(NODE, name="n2", offers=offers)]
    assert rules(f"logging: {{driver: loki}}, {reserves(GPU)}", nodes) == []


def test_a_cpu_limit_that_only_some_nodes_reject_is_reported():
    assert rules(limits("cpus: '4'"), [NODE, replace(NODE, cpus_total=8)]) == ["place-cpus"]


def test_a_network_does_not_overlap_itself():
    own = overlay("10.70.0.0/24", Labels={"com.docker.stack.namespace": "shop"})
    assert rules(network(subnet("10.70.0.0/24")), networks={"shop_n": own}) == []


def test_nodes_count_towards_the_addresses_of_a_network():
    text = f"deploy: {{replicas: 3}}, {network(subnet('10.61.0.0/29'))}"
    assert rules(text, [NODE, replace(NODE, name="n2")]) == ["network-tight"]


@pytest.mark.parametrize(
    ("size", "found"), [(24, ["network-full"]), (23, []), (None, [])], ids=["24", "23", "unknown"]
)
def test_a_network_without_a_subnet_has_the_swarms_size(size, found):
    assert rules("deploy: {replicas: 260}", subnet_size=size) == found


def test_published_services_take_addresses_of_the_routing_mesh():
    assert rules("deploy: {replicas: 260}, ports: ['80:80']") == ["network-full"]
    assert rules("deploy: {replicas: 260}, ports: [{target: 80, mode: host}]") == []
