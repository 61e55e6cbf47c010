"""The alerts and the service discovery of stacks/monitoring, run by the real promtool."""

import json
import subprocess
import threading
from datetime import timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import support

HERE = Path(__file__).parent
STACK = HERE.parents[1] / "stacks/monitoring"


def promtool(*words):
    done = subprocess.run(["promtool", *words], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def alerts():
    files = [yaml.safe_load(path.read_text()) for path in STACK.glob("rules/*.yml")]
    rules = [rule for file in files for group in file["groups"] for rule in group["rules"]]
    return {rule["alert"]: rule for rule in rules if "alert" in rule}


@pytest.mark.extended
def test_the_cases_pass():
    promtool("test", "rules", HERE / "alerts.yml", HERE / "expiry.yml", HERE / "postgres.yml")


def test_each_alert_fires_in_a_case_and_has_a_command_and_a_row_in_the_docs():
    cases = yaml.safe_load((HERE / "alerts.yml").read_text())["tests"]
    cases += yaml.safe_load((HERE / "expiry.yml").read_text())["tests"]
    checks = [check for case in cases for check in case.get("alert_rule_test", [])]
    assert {check["alertname"] for check in checks if check.get("exp_alerts")} == set(alerts())
    bare = [name for name, rule in alerts().items() if "command" not in rule["annotations"]]
    assert bare == ["Heartbeat"]
    page = (HERE.parents[1] / "docs/monitoring.md").read_text()
    assert [name for name in alerts() if f"| `{name}` |" not in page] == []


def test_the_alert_has_the_same_ends_of_support_as_the_doctor(tmp_path):
    series, expected = [], []
    for product in support.PRODUCTS:
        limits = [limit for span in product.spans for limit in (span.first, span.last)]
        tags = {f"v{a}.{min(b + step, 99)}.1" for a, b in limits for step in range(-b, 2)}
        tags |= {"latest", *(f"{major}-alpine" for major in range(15))}
        days = sorted(span.end for span in product.spans)
        for path in (*product.paths, f"other/{product.paths[0]}"):
            for tag in tags:
                image = path if "alpine" in tag else f"mirror:5000/{path}"
                name = f'swarm_service_info{{image="{image}", tag="{tag}"}}'
                series.append({"series": name, "values": "1"})
                ends = [day for day in days if support.unsupported(image, tag, day + timedelta(1))]
                name = f'service:support_end:date{{path="{path}", tag="{tag}"}}'
                expected += [{"labels": name, "value": int(f"{day:%Y%m%d}")} for day in ends[:1]]
    check = {"expr": "service:support_end:date", "eval_time": "1m", "exp_samples": expected}
    case = {"interval": "1m", "input_series": series, "promql_expr_test": [check]}
    file = {"rule_files": [str(STACK / "rules/expiry.yml")], "tests": [case]}
    (tmp_path / "cases.yml").write_text(json.dumps(file))
    promtool("test", "rules", tmp_path / "cases.yml")


def node(name, state):
    return {
        "ID": f"id{name}",
        "Spec": {"Role": "worker", "Availability": "active"},
        "Description": {"Hostname": name},
        "Status": {"State": state, "Addr": "192.0.2.1"},
    }


def service(name, labels):
    ports = [{"Protocol": "tcp", "PublishedPort": port} for port in (80, 443)]
    spec = {"Name": name, "Labels": labels, "Mode": {"Replicated": {"Replicas": 2}}}
    return {"ID": name, "Spec": spec, "Endpoint": {"Ports": ports}}


def task(of, number, state="running"):
    return {
        "ID": f"task{number}",
        "ServiceID": of,
        "NodeID": "idw1",
        "Spec": {"ContainerSpec": {}},
        "DesiredState": "running",
        "Status": {"State": state},
        "NetworksAttachments": [
            {"Network": {"ID": name}, "Addresses": [f"10.0.{subnet}.{number}/24"]}
            for subnet, name in enumerate(("edge", "monitoring"))
        ],
    }


LABELS = {"prometheus.port": "9000", "prometheus.path": "/m", "com.docker.stack.namespace": "shop"}
SWARM = {
    "nodes": [node("w1", "ready"), node("w2", "down")],
    "networks": [{"Id": name, "Name": name, "Scope": "swarm"} for name in ("edge", "monitoring")],
    "services": [service("shop_web", LABELS), service("shop_db", {}), service("edge_proxy", {})],
    "tasks": [
        *(task("shop_web", number) for number in (1, 2)),
        task("shop_web", 3, "starting"),
        task("shop_db", 4),
        task("edge_proxy", 5),
    ],
}


class Docker(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Api-Version", "1.44")
        self.end_headers()
        if self.command == "GET":
            asked = self.path.partition("?")[0].rpartition("/")[2]
            self.wfile.write(json.dumps(SWARM.get(asked, {})).encode())

    do_HEAD = do_GET  # noqa: N815


@pytest.fixture
def targets(tmp_path):
    """The distinct targets of a job, as their labels. Nothing is scraped."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Docker)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    text = (STACK / "prometheus.yml").read_text()
    config = tmp_path / "prometheus.yml"
    config.write_text(text.replace("monitoring_socket:2375", f"127.0.0.1:{server.server_port}"))

    def of(job):
        found = json.loads(promtool("check", "service-discovery", "--timeout=4s", config, job))
        distinct = {json.dumps(one["labels"], sort_keys=True) for one in found if one["labels"]}
        return [json.loads(one) for one in sorted(distinct)]

    yield of
    server.shutdown()
    server.server_close()


@pytest.mark.extended
def test_two_networks_and_two_ports_give_one_target_for_each_running_task(targets):
    names = ("__address__", "__metrics_path__", "stack", "service", "node")
    found = {tuple(one[name] for name in names) for one in targets("tasks")}
    assert found == {(f"10.0.1.{n}:9000", "/m", "shop", "shop_web", "w1") for n in (1, 2)}


@pytest.mark.extended
def test_the_edge_is_scraped_in_its_own_network(targets):
    assert {one["__address__"] for one in targets("edge")} == {"10.0.0.5:8082"}


@pytest.mark.extended
def test_a_dead_node_stays_a_target(targets):
    found = {one["node"]: one["__address__"] for one in targets("node")}
    assert found == {"w1": "node-idw1:9100", "w2": "node-idw2:9100"}
