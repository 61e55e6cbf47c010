"""The lint with small files as people write them: every rule, and what passes without a word."""

import math
from dataclasses import replace
from typing import Any, ClassVar

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    Engine,
    EngineError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.stack_client import (
    CLIENT_WARNING,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    lookup as image_lookup,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import cluster as cluster_lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.facts import Image
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.runner import (
    Swarm,
    judge,
    lint,
    outcome,
    planned,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    Finding,
    Level,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import (
    RULES,
    excused,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose

GIB = 2**30
NODES = [
    Node("m1", "manager", 2, GIB, memory_total=2 * GIB, engine="28.5.2"),
    Node("w1", "worker", 2, GIB, memory_total=2 * GIB, engine="28.5.2"),
    Node("w2", "worker", 2, GIB, memory_total=2 * GIB, engine="28.5.2"),
]
KNOWN = Swarm(free=NODES, secrets=frozenset({"key"}), configs=frozenset(), networks={})


def known(**more: Any) -> Swarm:
    return replace(KNOWN, **more)


def nodes(**more: Any) -> Swarm:
    """The same with other facts about every node."""
    return known(free=[replace(node, **more) for node in NODES])


def web(image: str = "nginx:1.27", **body: Any) -> dict[str, Any]:
    return {"services": {"web": {"image": image, **body}}}


def database(target: str = "/var/lib/postgresql/data", **deploy: Any) -> dict[str, Any]:
    body = {"image": "example/postgres:16", "volumes": [f"data:{target}"], "deploy": deploy}
    return {"services": {"db": body}, "volumes": {"data": None}}


def on(*hosts: str, **more: Any) -> dict[str, Any]:
    """`deploy` of a service for one of these nodes, or for all but them with a ! before each."""
    rules = [f"node.hostname {'!=' if h[0] == '!' else '=='} {h.lstrip('!')}" for h in hosts]
    return {"placement": {"constraints": rules}, **more}


def dns(**deploys: Any) -> dict[str, Any]:
    """Services that take port 53 of their own node."""
    port = {"target": 53, "published": 53, "protocol": "udp", "mode": "host"}
    services = {
        name: {"image": "dns:1", "ports": [port], "deploy": deploy}
        for name, deploy in deploys.items()
    }
    return {"services": services}


NFS = {"driver_opts": {"type": "nfs", "o": "addr=192.0.2.9", "device": ":/data"}}
SOCKET = ["/var/run/docker.sock:/var/run/docker.sock"]
ON_ONE = on("w1")["placement"]
TWO_SPREADS = web(
    deploy={"placement": {"preferences": [{"spread": "node.labels.a"}, {"spread": "node.id"}]}}
)
AMD = known(facts={"nginx:1.27": Image(frozenset({"linux/amd64"}))})
MIXED = known(free=[*NODES, replace(NODES[1], name="w3", arch="aarch64")], facts=AMD.facts)
EXTERNAL = {**web(networks=["edge"]), "networks": {"edge": {"external": True}}}
SERVED = "traefik.http.services.web.loadbalancer.server.port"
GUARDED = {
    SERVED: "80",
    "traefik.http.routers.a.rule": "Host(`a.example`)",
    "traefik.http.routers.a.middlewares": "a@swarm",
    "traefik.http.middlewares.a.basicauth.users": "ann:x",
}
IN_EDGE = {"image": "nginx:1.27", "networks": ["edge"]}
ROUTED = {"traefik.enable": "true", "traefik.http.routers.web.rule": "Host(`a.example`)"}

# Each row: a file, what is known of the swarm, and the rules that it breaks.
CASES: dict[str, tuple[dict[str, Any], Swarm, list[str]]] = {
    "only an image": (web(), KNOWN, []),
    "an image without a tag is pinned": (web("nginx"), KNOWN, []),
    "no image but a build": ({"services": {"web": {"build": "."}}}, KNOWN, ["image-name"]),
    "an image's variable without a value": (web("shop/web:"), KNOWN, ["image-name"]),
    "no such image": (web(), known(images={"nginx:1.27": "not_found"}), ["image-missing"]),
    "no login": (web(), known(images={"nginx:1.27": "unauthorized"}), ["image-registry"]),
    "an image for these nodes": (web(), AMD, []),
    "an image for other nodes": (
        web(),
        replace(AMD, free=[replace(node, arch="aarch64") for node in NODES]),
        ["image-platform"],
    ),
    "an image for some nodes": (web(), MIXED, ["image-platform-some"]),
    "an image for the nodes that it is constrained to": (web(deploy=on("!w3")), MIXED, []),
    # Secrets, configs, networks, volumes
    "a secret that is there": (
        {**web(secrets=["key"]), "secrets": {"key": {"external": True}}},
        KNOWN,
        [],
    ),
    "a secret that is not there": (
        {**web(secrets=["pin"]), "secrets": {"pin": {"external": True}}},
        KNOWN,
        ["object-missing"],
    ),
    "a volume that the file does not define": (
        web(volumes=["data:/data"], deploy=on("w1")),
        KNOWN,
        ["object-undefined"],
    ),
    "a network that the file does not define": (web(networks=["a"]), KNOWN, ["object-undefined"]),
    "an external network that is not there": (EXTERNAL, KNOWN, ["network-missing"]),
    "an external network that is there": (EXTERNAL, known(networks={"edge": {}}), []),
    "an external network, nobody looked": (EXTERNAL, known(networks=None), []),
    "an external network that nothing uses": (
        {**web(), "networks": {"edge": {"external": True}}},
        KNOWN,
        [],
    ),
    "the host's network": (
        {**web(networks=["out"]), "networks": {"out": {"external": True, "name": "host"}}},
        KNOWN,
        [],
    ),
    "a health check without a command": (
        web(healthcheck={"test": ["CMD"]}, deploy={"mode": "replicated-job"}),
        KNOWN,
        ["health-command"],
    ),
    "an image of 32 bits": (
        web(),
        known(facts={"nginx:1.27": Image(frozenset({"linux/386"}))}),
        [],
    ),
    "a health check that never runs": (
        web(healthcheck={"test": ["python3", "-c", "1"]}),
        KNOWN,
        ["health-command"],
    ),
    "a network with another subnet": (
        {
            **web(networks=["a"]),
            "networks": {"a": {"ipam": {"config": [{"subnet": "10.55.0.0/24"}]}}},
        },
        known(networks={"shop_a": {"IPAM": {"Config": [{"Subnet": "10.0.1.0/24"}]}}}),
        ["network-changed"],
    ),
    "a network with other options": (
        {**web(networks=["a"]), "networks": {"a": {"attachable": True}}},
        known(networks={"shop_a": {"Options": {}, "Attachable": False}}),
        ["network-changed"],
    ),
    # Ports
    "a reserved port": (web(ports=["2377:22"]), KNOWN, ["port-reserved"]),
    "SSH's port": (web(ports=["22:22"]), known(ssh_ports=frozenset({22})), ["port-reserved"]),
    "a port that SSH left": (web(ports=["22:22"]), known(ssh_ports=frozenset({2222})), []),
    "an image's volume": (
        web(deploy={"replicas": 2}),
        known(unnamed_volumes={"web": ["/srv"]}),
        ["image-volume"],
    ),
    "a port for every address": (web(ports=["0.0.0.0:80:80", "[::]:81:81"]), KNOWN, []),
    "another stack's port": (
        web(ports=["80:80"]),
        known(taken_ports={(80, "tcp"): "the service x of the stack y"}),
        ["port-taken"],
    ),
    "a port that another stack takes of its nodes": (
        web(ports=["69:69/udp"]),
        known(taken_on_nodes={(69, "udp"): "the service x of the stack y"}),
        ["port-taken"],
    ),
    "mail behind the routing mesh": (web(ports=["2525:25"]), KNOWN, ["port-mesh"]),
    "another stack's route": (
        web(deploy={"labels": {"traefik.http.routers.web.rule": "Host(`a.example`)&&Path(`/`)"}}),
        known(taken_routes={"rule Host(`a.example`) && Path(`/`)": "blog_web"}),
        ["route-twice"],
    ),
    "a label for the monitoring outside its network": (
        web(deploy={"labels": {"prometheus.port": "9100"}}),
        known(stacks=frozenset({"monitoring"})),
        ["label-unused"],
    ),
    "labels inside, in the edge": (
        {**EXTERNAL, "services": {"web": {**IN_EDGE, "labels": {**ROUTED}}}},
        known(networks={"edge": {}}),
        ["route-unread"],
    ),
    "labels that Traefik 3 reads otherwise": (
        {**EXTERNAL, "services": {"web": {**IN_EDGE, "deploy": {"labels": ROUTED}}}},
        known(networks={"edge": {}}),
        ["route-unread"],
    ),
    "an open route, and a guarded one at another port": (
        web(
            ports=["8080:80"],
            deploy={
                "labels": {
                    **GUARDED,
                    "traefik.http.routers.a.service": "admin",
                    "traefik.http.services.admin.loadbalancer.server.port": "9000",
                }
            },
        ),
        KNOWN,
        [],
    ),
    # Usual: a Traefik with a password for its dashboard.
    "a port for others than the password's": (
        web("traefik:v3", ports=["80:80"], deploy={"labels": {**GUARDED, SERVED: "8080"}}),
        KNOWN,
        [],
    ),
    "both take it of their own nodes": (
        dns(web={}),
        known(taken_on_nodes={(53, "udp"): "the service x of the stack y"}),
        [],
    ),
    "one port of two nodes": (dns(a=on("w1"), b=on("w2")), KNOWN, []),
    "one port of one node": (dns(a=on("w1"), b=on("w1")), KNOWN, ["port-taken"]),
    "one port, and nodes enough": (dns(a={"replicas": 1}, b={"replicas": 2}), KNOWN, []),
    "one port, and too few nodes": (
        dns(a={"replicas": 2}, b={"replicas": 2}),
        KNOWN,
        ["port-taken"],
    ),
    "one port, one of them on every node": (dns(a={"mode": "global"}, b={}), KNOWN, ["port-taken"]),
    "one port, one of them does not run": (dns(a={"mode": "global"}, b={"replicas": 0}), KNOWN, []),
    "one port, the nodes are unknown": (dns(a={}, b={}), Swarm(), []),
    "more tasks than nodes for their port": (dns(a={"replicas": 5}), KNOWN, ["port-host-full"]),
    "a second task beside the port's holder": (
        dns(a={"mode": "global", "update_config": {"order": "start-first"}}),
        KNOWN,
        ["port-start-first"],
    ),
    "a second task on another node": (
        dns(a={"update_config": {"order": "start-first"}}),
        KNOWN,
        [],
    ),
    "dnsrr and the mesh": (
        web(ports=["80:80"], deploy={"endpoint_mode": "dnsrr"}),
        KNOWN,
        ["port-dnsrr"],
    ),
    "dnsrr and ports of the host": (dns(a={"endpoint_mode": "dnsrr"}), KNOWN, []),
    # Data
    "a database on one node": (database(placement=ON_ONE), KNOWN, []),
    "a database that starts before the old one stops": (
        database(placement=ON_ONE, update_config={"order": "start-first"}),
        KNOWN,
        ["database-start-first"],
    ),
    "no database starts before the old one stops": (
        database("/uploads", placement=ON_ONE, update_config={"order": "start-first"}),
        KNOWN,
        ["volume-writers"],
    ),
    "two databases on one volume": (
        database(placement=ON_ONE, replicas=2),
        KNOWN,
        ["database-shared"],
    ),
    "two servers with one volume": (
        {
            "services": {name: database()["services"]["db"] for name in ("db", "other")},
            "volumes": {"data": None},
        },
        KNOWN,
        ["database-shared", "volume-moves"],
    ),
    "two servers with one volume each on its node": (
        {
            "services": {name: database(**on(name))["services"]["db"] for name in ("w1", "w2")},
            "volumes": {"data": None},
        },
        KNOWN,
        [],
    ),
    "a volume of another stack's server": (
        {**database(**on("w1")), "volumes": {"data": {"name": "live_data"}}},
        known(taken_data={("live_data", "postgres"): ("live_db", frozenset({"w1"}))}),
        ["database-shared"],
    ),
    "two databases on NFS": (
        {**database(replicas=2), "volumes": {"data": NFS}},
        KNOWN,
        ["database-remote", "database-shared"],
    ),
    "two databases on two nodes": (
        database(replicas=2),
        KNOWN,
        ["database-replicas", "volume-moves"],
    ),
    "databases that replicate by themselves": (
        database(replicas=2, placement={**on("!m1")["placement"], "max_replicas_per_node": 1}),
        KNOWN,
        ["volume-moves"],
    ),
    "a volume for each task": (
        {
            "services": {
                "db": {
                    **database()["services"]["db"],
                    "volumes": [
                        {
                            "type": "volume",
                            "source": "data-{{.Task.Slot}}",
                            "target": "/var/lib/mysql",
                        }
                    ],
                    "deploy": {"replicas": 2, "placement": ON_ONE},
                }
            },
            "volumes": {"data-{{.Task.Slot}}": None},
        },
        KNOWN,
        [],
    ),
    "a volume stays behind": (database(), KNOWN, ["volume-moves"]),
    "NFS is everywhere": ({**database("/srv"), "volumes": {"data": NFS}}, KNOWN, []),
    "a database on NFS": ({**database(), "volumes": {"data": NFS}}, KNOWN, ["database-remote"]),
    "a folder of the shared storage": (web(volumes=["/mnt/shared/a:/a"]), KNOWN, []),
    "a cache": (database("/srv"), known(caches=frozenset({"data"})), []),
    "a plugin's volume is everywhere": (
        {**database(), "volumes": {"data": {"driver": "ceph"}}},
        KNOWN,
        [],
    ),
    "a volume without a name": (web(volumes=["/data"]), KNOWN, ["volume-unnamed"]),
    "a database in a folder of the host": (
        web("postgres:16", volumes=["/srv/db:/var/lib/postgresql/data"]),
        KNOWN,
        ["bind-moves"],
    ),
    "the same on one node": (
        web("postgres:16", volumes=["/srv/db:/var/lib/postgresql/data"], deploy=on("w1")),
        KNOWN,
        [],
    ),
    "what every host has": (
        web(volumes=["/etc/localtime:/etc/localtime:ro", "/proc:/host/proc:ro", "/:/rootfs:ro"]),
        KNOWN,
        [],
    ),
    "a folder beside the file": (
        web(volumes=["./html:/srv"], deploy=on("w1")),
        KNOWN,
        ["bind-relative"],
    ),
    "the engine's socket on a worker": (web(volumes=SOCKET), KNOWN, ["socket-worker"]),
    "the engine's socket on a manager": (
        web(volumes=SOCKET, deploy={"placement": {"constraints": ["node.role == manager"]}}),
        KNOWN,
        [],
    ),
    "an agent on every node": (web(volumes=SOCKET, deploy={"mode": "global"}), KNOWN, []),
    # Places
    "a constraint that is none": (
        web(deploy={"placement": {"constraints": ["node.zone == a"]}}),
        KNOWN,
        ["place-constraint"],
    ),
    "a global service that fits no node": (
        web(deploy=on("w9", mode="global")),
        KNOWN,
        ["place-none"],
    ),
    "no room": (
        web(deploy={"resources": {"reservations": {"memory": "4G"}}}),
        KNOWN,
        ["place-room"],
    ),
    "no room for an update": (
        web(
            deploy={
                "replicas": 3,
                "update_config": {"order": "start-first"},
                "rollback_config": {"order": "start-first"},
                "resources": {"reservations": {"memory": "800M"}},
            }
        ),
        KNOWN,
        ["place-update"],
    ),
    "a label to come": (
        web(deploy={"placement": {"constraints": ["node.labels.ssd == true"]}}),
        KNOWN,
        ["place-label"],
    ),
    "workers, and there are none": (
        web(deploy={"placement": {"constraints": ["node.role == worker"]}}),
        known(free=NODES[:1]),
        ["place-managers"],
    ),
    "a limit above every node": (
        web(deploy={"resources": {"limits": {"memory": "3G"}}}),
        KNOWN,
        ["place-limit"],
    ),
    "a limit above what is free just now": (
        web(deploy={"resources": {"limits": {"memory": "2G"}}}),
        KNOWN,
        [],
    ),
    "spread by a label to come": (
        web(deploy={"placement": {"preferences": [{"spread": "node.labels.rack"}]}}),
        KNOWN,
        ["spread-label"],
    ),
    "two spreads": (TWO_SPREADS, nodes(labels={"a": "1"}), []),
    "two spreads, an engine that hangs": (
        TWO_SPREADS,
        nodes(labels={"a": "1"}, engine="26.1.5+dfsg1"),
        ["spread-twice"],
    ),
    "two spreads, mended in 25.0.12": (
        TWO_SPREADS,
        nodes(labels={"a": "1"}, engine="25.0.12"),
        [],
    ),
    # Health, restarts, updates
    "Redis' ping": (
        web(
            "redis:8",
            command="redis-server --requirepass x",
            healthcheck={"test": ["CMD", "redis-cli", "ping"]},
            deploy={"update_config": {"monitor": "5m"}},
        ),
        KNOWN,
        ["health-redis"],
    ),
    "start-first without a health check": (
        web(deploy={"update_config": {"order": "start-first"}}),
        KNOWN,
        ["health-missing"],
    ),
    "on-failure": (
        web(deploy={"restart_policy": {"condition": "on-failure", "max_attempts": 3}}),
        KNOWN,
        ["restart-attempts", "restart-on-failure"],
    ),
    "none, for work that ends": (
        web(deploy={"restart_policy": {"condition": "none"}}),
        KNOWN,
        ["restart-none"],
    ),
    "killed in its drain": (web(environment={"DRAIN_SECONDS": 20}), KNOWN, ["stop-early"]),
    "1024 files": (web(), known(containerd="2.1.5"), ["open-files"]),
    "1024 files are not all": (
        web(ulimits={"nofile": 65536}),
        known(containerd="v2.2.0"),
        [],
    ),
    "an earlier containerd": (web(), known(containerd="1.7.24~ds1"), []),
    "a place per node and no spare one": (
        web(
            deploy={
                "replicas": 3,
                "placement": {"max_replicas_per_node": 1},
                "update_config": {"order": "start-first"},
                "rollback_config": {"order": "start-first"},
            }
        ),
        KNOWN,
        ["place-update", "update-places"],
    ),
    # What Docker's client says or keeps to itself
    "ignored": (
        web(
            restart="always",
            links=["db"],
            external_links=["db"],
            depends_on=["db"],
            container_name="web",
            domainname="example.org",
            devices=["/dev/ttyUSB0:/dev/ttyUSB0"],
            privileged=True,
            network_mode="host",
            pid="host",
            ipc="host",
            security_opt=["apparmor=strict"],
            tmpfs=["/tmp"],
            userns_mode="host",
            cgroup_parent="a",
            mac_address="02:00:00:00:00:01",
            shm_size="256m",
        ),
        KNOWN,
        sorted(rule for rule in RULES if rule.startswith("ignored-") and rule != "ignored-key"),
    ),
    "not ignored": (web(restart="", privileged=False, links=[]), KNOWN, []),
    "the client's warnings": (web(), known(said=["network a: driver b"]), ["client"]),
}


def broken(document: dict[str, Any], swarm: Swarm) -> list[Finding]:
    return lint(compose.parse(document), "shop", swarm)


@pytest.mark.parametrize(("document", "swarm", "rules"), CASES.values(), ids=CASES)
def test_each_stack_file_breaks_exactly_the_expected_rules(
    document: dict[str, Any], swarm: Swarm, rules: list[str]
) -> None:
    found = broken(document, swarm)
    # Several cases need start-first, and are about something else than its health check.
    incidental = {"health-missing"} - set(rules)
    assert sorted({finding.rule for finding in found} - incidental) == rules, found
    assert all(isinstance(finding.level, Level) for finding in found)
    assert all(finding.level == RULES[finding.rule].level for finding in found)


@pytest.mark.parametrize(
    "deploy",
    [{"mode": "replicated-job"}, {"mode": "global-job"}, {"replicas": 0}],
    ids=["a job", "a job on every node", "a service that does not run"],
)
def test_jobs_and_services_without_replicas_need_no_health_check(deploy: dict[str, Any]) -> None:
    assert broken(web(deploy={**deploy, "restart_policy": {"condition": "none"}}), KNOWN) == []


@pytest.mark.parametrize(("updating", "level"), [({"web"}, "error"), (set(), "warning")])
def test_start_first_with_a_host_port_is_an_error_only_for_an_update(
    updating: set[str], level: str
) -> None:
    deploy = {"mode": "global", "update_config": {"order": "start-first"}}
    document = web(ports=[{"target": 80, "published": 80, "mode": "host"}], deploy=deploy)
    found = broken(document, known(updating=frozenset(updating)))
    assert [one.level for one in found if one.rule == "port-start-first"] == [level]


def test_every_rule_has_a_case() -> None:
    # Judged before the lint: nodes that did not answer, routes of several stacks. Said after it:
    # entries without a use.
    elsewhere = {"place-away", "ignore-unused", "route-neighbour"}
    # test_data.py has those that need the nodes' disks or definition.yml.
    elsewhere |= {"data-left-behind", "bind-missing", "volume-in-use"}
    elsewhere |= {f"volume-{end}" for end in ("options", "external", "unwritable", "unknown")}
    # The reader of plain stack files finds these.
    elsewhere |= {"bind-carried", "bind-data", "bind-written", "network-bridge", "ignored-key"}
    elsewhere |= {"build-ignored", "env-quotes", "env-unset", "yaml-dropped", "file-unread"}
    elsewhere |= {"definition-unknown", "depends-on-missing"}
    # test_dialect.py
    elsewhere |= {f"compose-{end}" for end in ("unsupported", "dropped", "differs", "meaning")}
    elsewhere |= {"compose-default", "health-own-name", "route-one-node"}
    elsewhere |= {"compose-built"}  # test_compose_accepted.py
    # test_init_for_servers.py
    elsewhere |= {f"route-{end}" for end in ("development", "address")}
    elsewhere |= {"port-withheld", "port-undeclared", "volume-overridden"}
    # test_data_images.py and test_hidden_code.py
    elsewhere |= {"database-unpinned", "database-mount", "data-image-update"}
    elsewhere |= {"volume-hides", "data-not-imported", "database-wipe", "route-debugger"}
    elsewhere |= {"container-database", "container-data"}  # test_container_data.py
    elsewhere |= {"route-access"}  # test_lint_labels.py
    # test_init_keeps_data.py, test_init_advice.py, test_init_for_*.py
    elsewhere |= {"mount-data", "mount-dropped", "database-volume"}
    elsewhere |= {"secret-known", "env-unread", "env-built"}
    elsewhere |= {"data-abandoned", "database-version"}  # tests/unit/volumes
    elsewhere |= {"env-lost"}  # test_supplied.py
    elsewhere |= {"env-dollar", "env-number"}  # test_typed_values.py
    elsewhere |= {
        "env-vault",
        "secret-public",
        "staging-shared",
    }  # test_env_files.py, test_staging.py
    elsewhere |= {"staging-equal"}  # test_cli_env.py
    elsewhere |= {"staging-open", "staging-outside"}  # test_openings.py
    elsewhere |= {"database-password"}  # test_database_passwords.py
    elsewhere |= {"route-scheme"}  # test_proxies.py
    # test_swarmkit.py
    elsewhere |= {"spec-rejected", "task-rejected", "place-cpus", "place-missing"}
    elsewhere |= {"network-rejected", "network-full", "network-tight"}
    tried = {rule for _document, _swarm, rules in CASES.values() for rule in rules}
    assert tried | elsewhere == set(RULES)


ON_FAILURE = {"restart_policy": {"condition": "on-failure"}}
LIMITED = {"restart_policy": {"condition": "on-failure", "max_attempts": 3}}


def test_services_with_the_same_finding_share_a_line() -> None:
    many = {f"web{number}": {"image": "nginx", "deploy": ON_FAILURE} for number in range(3)}
    result = outcome(broken({"services": many}, KNOWN))
    assert result["errors"] == result["notices"] == []
    (line,) = result["warnings"]
    assert line.startswith(
        "service web0: a task that ends with exit code 0 is never replaced under 'on-failure'; "
        "the same for web1, web2. A server needs"
    )
    assert result["summary"] == "no errors, 1 warning"
    assert len(result["findings"]) == 3


def test_a_service_with_only_an_image_has_no_finding() -> None:
    assert broken(web(), KNOWN) == []


def test_each_missing_object_has_its_own_command() -> None:
    """A missing secret and a missing config each get their own `docker ... create` command."""
    body = web(secrets=["pin"], configs=["rules"])
    external = {"external": True}
    given = {**body, "secrets": {"pin": external}, "configs": {"rules": external}}
    said = "".join(outcome(broken(given, KNOWN))["errors"])
    assert "docker secret create pin FILE" in said
    assert "docker config create rules FILE" in said


def test_findings_are_returned_as_structured_data() -> None:
    first, *_others = outcome(broken(web("a:"), KNOWN))["findings"]
    assert first == {
        "rule": "image-name",
        "severity": "error",
        "service": "web",
        "where": "service web",
        "what": "'a:' is not a name of an image",
        "remedy": "Write NAME:TAG, in lower case. An empty part may be a variable without value.",
    }
    missing = next(one for one in outcome(broken(EXTERNAL, KNOWN))["findings"])
    assert (missing["where"], missing["service"]) == ("network edge", "")
    assert missing["remedy"].endswith("--attachable --opt encrypted=true edge")


def test_ignored_rules_are_dropped_and_unused_ignores_are_reported() -> None:
    found = broken(web(deploy=LIMITED), KNOWN)
    left = judge(found, {"ignore": {"restart-attempts": "old", "port-taken": "once"}})
    assert [finding.rule for finding in left] == ["restart-on-failure", "ignore-unused"]
    assert str(left[1]).startswith("lint.ignore.port-taken: nothing in the stack breaks this rule.")


def test_strict_and_ignore_apply_to_findings_of_the_file_reader() -> None:
    remark = {"level": "warning", "where": "w", "problem": "p", "remedy": "", "rule": "ignored-key"}
    assert [one.level for one in judge([], {"strict": True}, [remark])] == ["error"]
    assert judge([], {"ignore": {"ignored-key": "known"}}, [remark]) == []


@pytest.mark.parametrize("rule", ["route-neighbour", "place-away", "ignore-unused"])
def test_ignores_of_rules_checked_elsewhere_are_not_reported_as_unused(rule: str) -> None:
    assert judge([], {"ignore": {rule: "meant"}}) == []


@pytest.mark.parametrize(
    ("rule", "ignore", "force", "levels"),
    [
        ("port-taken", [], False, ["error"]),
        ("port-taken", ["port-taken"], False, []),
        ("port-taken", ["place-room"], True, ["warning"]),
        ("", [], True, ["error"]),
        ("port-reserved", [], True, ["error"]),
        ("port-reserved", ["port-reserved"], False, []),
    ],
    ids=["plain", "ignored", "forced", "no rule", "SSH is not forced", "but ignored by name"],
)
def test_ignore_drops_an_error_and_force_downgrades_only_some(
    rule: str, ignore: list[str], force: bool, levels: list[str]
) -> None:
    found = excused([Finding(Level.ERROR, "where", "what", "", rule)], ignore, force)
    assert [one.level for one in found] == levels


PROTECTING = [name for name, rule in RULES.items() if rule.protects]


@pytest.mark.parametrize("rule", PROTECTING)
def test_force_skips_no_rule_that_protects_data_or_access(rule):
    findings = [Finding(Level.ERROR, "where", "what", "", rule)]
    assert judge(findings, {}, force=True) == findings


@pytest.mark.parametrize("rule", PROTECTING)
def test_a_rollback_passes_only_the_rules_about_what_a_release_would_newly_do(rule):
    (finding,) = judge([Finding(Level.ERROR, "where", "what", "", rule)], {}, returns=True)
    assert finding.level == (Level.WARNING if RULES[rule].spares_returns else Level.ERROR)


def test_strict_turns_warnings_into_errors_and_leaves_notices() -> None:
    found = broken(web(deploy={**ON_FAILURE, "update_config": {"order": "start-first"}}), KNOWN)
    levels = {finding.rule: finding.level for finding in judge(found, {"strict": True})}
    assert levels == {"restart-on-failure": "error", "health-missing": "notice"}


def test_errors_raises_only_the_warnings_of_the_listed_rules() -> None:
    found = broken(web(deploy={**LIMITED, "update_config": {"order": "start-first"}}), KNOWN)
    judged = judge(found, {"errors": ["health-missing", "restart-attempts"]})
    levels = {finding.rule: finding.level for finding in judged}
    assert levels == {
        "restart-attempts": "error",
        "restart-on-failure": "warning",
        "health-missing": "notice",
    }


@pytest.mark.parametrize(
    ("wishes", "level", "remedy"),
    [
        ({"ignore": {"health-mising": "x"}}, "notice", "Did you mean health-missing?"),
        ({"ignore": {"zzz": "x"}, "strict": True}, "notice", "Take the entry out."),
        ({"errors": ["zzz"]}, "warning", "Take the entry out."),
    ],
    ids=["misspelt", "unknown under strict", "under errors"],
)
def test_a_name_that_no_rule_has_is_reported_and_rejects_nothing(wishes, level, remedy):
    (finding,) = judge([], wishes)
    assert (finding.level, finding.remedy) == (level, remedy)


def test_placement_is_linted_from_the_inventory_alone() -> None:
    """What only hosts could tell is not judged: their hardware, and names that they give
    themselves."""
    hosts = [InventoryHost("m1", "managers"), InventoryHost("w1", "workers", labels={"ssd": "1"})]
    shape = planned(hosts, {"shop.data": ["w1"]})
    assert [(node.name, node.role, node.cpus) for node in shape.free] == [
        ("m1", "manager", math.inf),
        ("w1", "worker", math.inf),
    ]

    def rules(*constraints: str, **deploy: Any) -> set[str]:
        placement = {"constraints": list(constraints)}
        found = broken(database(placement=placement, **deploy), shape)
        return {finding.rule for finding in found}

    assert rules("node.labels.shop.data == true") == set()
    assert rules("node.hostname == w1") == set()
    assert rules("node.role == worker", "node.platform.arch == aarch64") == set()
    assert rules("node.hostname == db.example.org") == {"volume-moves"}
    assert rules("node.labels.ssd == 2") == {"place-none"}
    assert rules("node.labels.rack == 2") == {"place-label"}
    assert rules("node.role == worker", replicas=2) == {"database-shared"}


def test_a_down_node_gives_a_warning_and_a_drained_node_an_error() -> None:
    """A node that is down does not block a release, even if a database can run only there. The
    finding distinguishes it from a paused or drained node."""
    where: dict[str, Any] = {"placement": {"constraints": ["node.hostname == w1"]}}
    gone = [replace(node, available=node.name != "w1", down=node.name == "w1") for node in NODES]
    (finding,) = (one for one in broken(database(**where), known(free=gone)) if "place" in one.rule)
    assert (finding.level, finding.rule) == ("warning", "place-away")
    assert "; w1 would and does not respond" in finding.problem
    drained = [replace(node, down=False) for node in gone]
    (finding,) = (
        one for one in broken(database(**where), known(free=drained)) if "place" in one.rule
    )
    assert (finding.level, finding.rule) == ("error", "place-none")
    assert "; w1 would and takes none, paused or drained" in finding.problem


def service(name: str, stack: str, mode: str) -> dict[str, Any]:
    """One of the engine's /services, with port 53."""
    port = {"PublishedPort": 53, "TargetPort": 53, "Protocol": "udp", "PublishMode": mode}
    labels = {"com.docker.stack.namespace": stack, "traefik.http.routers.a.rule": "Host(`A`)"}
    spec = {"Name": f"{stack}_{name}", "Labels": labels, "EndpointSpec": {"Ports": [port]}}
    spec["TaskTemplate"] = {"ContainerSpec": {"Image": f"{name}:1"}}
    return {"ID": name, "Spec": spec}


class Manager(Engine):
    """The engine of a manager that has one of the images."""

    answers: ClassVar[dict[str, Any]] = {
        "/services": [service("a", "x", "ingress"), service("b", "y", "host")],
        "/tasks": [],
        "/nodes": [{"ID": "n1", "Description": {"Resources": {"MemoryBytes": GIB}}}],
        "/secrets": [{"Spec": {"Name": "key"}}],
        "/configs": [],
        "/networks": [{"Name": "edge"}],
        "/version": {"Components": [{"Name": "containerd", "Version": "2.1.5"}]},
        "/images/web:1/json": {"Config": {"Healthcheck": {"Test": ["CMD", "check"]}}},
    }

    def get(self, path: str, **_query: Any) -> Any:
        if path not in self.answers:
            raise EngineError(404, "No such image")
        return self.answers[path]


def test_the_lint_gathers_ports_objects_and_images_from_a_manager() -> None:
    given = {"name": "web", "tag": "1", "error": None, "platforms": ["linux/amd64"]}
    params = {
        "stack": "shop",
        "images": [given],
        "replaced": [],
        "to_come": ["pin"],
        "ssh_ports": [22],
        "client_warnings": ["a"],
    }
    document = compose.parse(
        {"services": {"web": {"image": "web:1"}, "db": {"image": "db:1"}, "none": {"image": "a b"}}}
    )
    found = cluster_lint.look(Manager(), params, document)
    assert found.taken_ports == {(53, "udp"): "the service a of the stack x"}
    assert found.taken_on_nodes == {(53, "udp"): "the service b of the stack y"}
    assert not found.taken_routes, "nobody reads them"
    assert found.facts == {"web:1": Image(frozenset({"linux/amd64"}), True, ()), "db:1": Image()}
    assert (found.secrets, found.configs) == (frozenset({"key", "pin"}), frozenset({"pin"}))
    assert set(found.networks or ()) == {"edge", "pin"}
    assert (found.containerd, found.said, found.images) == ("2.1.5", ["a"], {"web:1": None})
    assert found.free[0].memory_total == GIB


def test_routes_count_as_taken_when_a_traefik_reads_them() -> None:
    """Route labels that two stacks share conflict only if a Traefik reads them."""
    document = compose.parse({"services": {"proxy": {"image": "reg:5000/traefik:v3.7@sha256:a"}}})
    params = {
        "stack": "edge",
        "images": [],
        "replaced": [],
        "to_come": [],
        "ssh_ports": [],
        "client_warnings": [],
    }
    found = cluster_lint.look(Manager(), params, document)
    assert found.taken_routes == {"router a": "y_b", "rule Host(`a`)": "y_b"}


def test_image_platforms_are_sorted_and_exclude_unknown_ones() -> None:
    platforms = [
        {"os": "linux", "architecture": "arm64", "variant": "v8"},
        {"os": "linux", "architecture": "amd64"},
        {"os": "unknown", "architecture": "unknown"},
    ]
    assert image_lookup.platforms_of({"Platforms": platforms}) == ["linux/amd64", "linux/arm64"]
    assert image_lookup.platforms_of({}) == []


def test_warnings_are_extracted_from_the_docker_client_log() -> None:
    log = (
        'time="2026-01-01T00:00:00Z" level=warning msg="ignoring IP-address (127.0.0.1:1:1/tcp)"\n'
    )
    assert CLIENT_WARNING.findall(log) == ["ignoring IP-address (127.0.0.1:1:1/tcp)"]


def test_replicas_on_separate_nodes_get_a_remedy_that_they_can_follow():
    def remedies(**deploy):
        found = broken(database(**deploy), KNOWN)
        return [finding.remedy for finding in found if finding.rule == "volume-moves"]

    (remedy,) = remedies(replicas=2, placement={"max_replicas_per_node": 1})
    assert "mode: global" in remedy
    assert remedies(mode="global", **on("!m1")) == []


@pytest.mark.parametrize("rule", ["route-tls", "database-tables", "secret-empty"])
def test_ignoring_a_deleted_rule_is_a_notice_that_suggests_no_other_rule(rule):
    (finding,) = judge([], {"ignore": {rule: "a demo"}, "strict": True})
    assert (finding.level, finding.remedy) == ("notice", "Take the entry out.")
