"""What the stacks show on a healthy cluster, and to whom."""

import asyncio
import json

import pytest

from tests.machines.cluster import cluster, open_ports, until
from tests.machines.dashboards import queries
from tests.machines.monitoring import (
    PASSWORDS,
    api,
    get,
    nodes_on_the_map,
    password,
    query,
    wait_until_scraped,
)


@pytest.fixture(scope="module", autouse=True)
def _scraped():
    wait_until_scraped()


@pytest.mark.parametrize(
    ("name", "path"),
    [("prometheus", "/api/v1/rules"), ("alertmanager", "/api/v2/status"), ("map", "/api/cluster")],
)
def test_only_the_right_password_opens_a_console(name, path):
    logins = (None, "admin", password(*PASSWORDS[name]))
    assert [get(name, path, login)[0] for login in logins] == [401, 401, 200]


@pytest.mark.parametrize("name", ["grafana", "portainer"])
def test_the_stand_in_found_what_the_real_program_needs(name):
    """Grafana has the password of its data source, and Portainer has its environment."""
    assert get(name) == (200, f"stand-in for {name.title()}\n".encode())


def test_only_the_edge_publishes_a_port():
    ports = [443, 2375, 3000, 8080, 8090, 9000, 9001, 9090, 9093, 9100]
    found = {one.name: asyncio.run(open_ports(one.address, ports, 5)) for one in cluster().nodes}
    assert found == {"m1": {443}, "w1": set()}


def test_the_audit_passes_and_excuses_no_other_service(tmp_path):
    def audit():
        run = cluster().playbook("playbooks/audit.yml", "-e", f"table={tmp_path}/cis.md")
        rows = [line.split(" | ") for line in (tmp_path / "cis.md").read_text().splitlines()[2:]]
        return run.code, {row[0].lstrip("| "): row[3] for row in rows if row[2] == "fail"}

    assert audit() == (0, {})
    manager = cluster().managers[0]
    image = cluster().service("map_socket")["TaskTemplate"]["ContainerSpec"]["Image"]
    try:
        manager.run(
            "docker service create -q --no-resolve-image --name own_socket --entrypoint sleep"
            f" --mount type=bind,src=/sys,dst=/host,readonly {image} 600"
        )
        code, failed = audit()
    finally:
        manager.run("docker service rm own_socket")
        until(
            lambda: not any(one.run("docker ps -qf name=own_socket") for one in cluster().nodes),
            60,
            "the service's removal",
        )
    assert code != 0
    assert set(failed) >= {"4.1", "4.6, 5.27", "5.4", "5.6", "5.12", "5.29"}
    assert all("own_socket" in seen and ";" not in seen for seen in failed.values()), failed


def test_each_task_is_one_target():
    targets = [one["labels"] for one in api("targets", state="active")["activeTargets"]]

    def nodes(**labels):
        return sorted(one["node"] for one in targets if labels.items() <= one.items())

    for service in ("monsterstack_frontend", "monsterstack_imagebackend"):
        assert nodes(service=service) == sorted(one["Node"] for one in cluster().tasks(service))
    assert nodes(job="edge") == ["m1"]
    assert nodes(job="node") == nodes(job="cadvisor") == ["m1", "w1"]


def test_each_task_has_its_cpu_and_memory():
    def counts_agree():
        tasks = query("sum(swarm_node_tasks_running)")[0]["value"][1]
        for name in ("container_cpu_usage_seconds_total", "container_memory_working_set_bytes"):
            (measured,) = query(f'count(count by (task) ({name}{{task!=""}} > 0))')
            assert measured["value"][1] == tasks
        return True

    # The exporters are scraped at different times, so one may still report a removed task.
    until(counts_agree, 60, "metrics for exactly the running tasks")


def test_every_query_of_the_dashboards_returns_data():
    empty = dict.fromkeys(queries("w1", "monsterstack"))

    def all_answered():
        # A rate needs requests in two scrapes.
        for path in ("/", f"/monster/name-{len(empty)}?size=80"):
            assert get("", path)[0] == 200
        for place, text in list(empty):
            if any(one["value"][1] != "NaN" for one in query(text)):
                del empty[place, text]
        assert not empty, [place for place, _text in empty]
        return True

    until(all_answered, 120, "data in every panel")


def test_own_rules_and_dashboards_are_in_place():
    rules = [rule for group in api("rules")["groups"] for rule in group["rules"]]
    assert "ManyPictures" in [rule["name"] for rule in rules]
    assert [rule["name"] for rule in rules if rule["health"] == "err"] == []
    ((node, container),) = cluster().containers("monitoring_grafana")
    files = node.run(f"docker exec {container} find /etc/grafana/dashboards -name '*.json'").split()
    assert len(files) == 6
    assert "/etc/grafana/dashboards/Custom/shop.json" in files


def test_the_heartbeat_arrives(inbox):
    until(lambda: inbox.heartbeats > 0, 120, "a heartbeat")


def test_the_map_shows_every_task():
    def shown():
        return {
            node["name"]: sum(task["state"] == "running" for task in node["tasks"])
            for node in nodes_on_the_map().values()
        }

    running = {node.name: len(node.run("docker ps -q").split()) for node in cluster().nodes}
    until(lambda: shown() == running, 60, f"a map with {running}")


def test_stats_lists_every_task_of_a_stack(tmp_path):
    words = ("-e", "stack=monsterstack", "-e", f"report={tmp_path}/stats.json")
    run = cluster().playbook("playbooks/stats.yml", *words)
    assert (run.code, run.changed) == (0, 0), run.output
    report = json.loads((tmp_path / "stats.json").read_text())
    names = ("edge-relay", "frontend", "imagebackend", "redis")
    services = [f"monsterstack_{name}" for name in names]
    expected = [(name, task["Node"]) for name in services for task in cluster().tasks(name)]
    assert sorted((one["service"], one["node"]) for one in report["tasks"]) == sorted(expected)
    assert all(0 < one["memory"] < one["memory_limit"] for one in report["tasks"])


def test_the_timer_reports_the_registrys_expiry():
    for node in cluster().nodes:
        node.run("systemctl is-active swarm-metrics.timer && systemctl start swarm-metrics.service")
    days = "(swarm_registry_certificate_expiry_timestamp_seconds - time()) / 86400"
    wanted = f"{days} > 820 < 826 and on (node) swarm_host_reboot_required == 0"
    until(lambda: bool(query(wanted)), 120, "the timer's metrics")


def test_the_shared_networks_are_large():
    command = "docker network inspect edge monitoring -f '{{(index .IPAM.Config 0).Subnet}}'"
    assert cluster().managers[0].run(command).split() == ["10.201.224.0/20", "10.201.208.0/20"]
