"""The rows of docs/security.md, from outside and on the nodes."""

import base64
import re

import pytest

from tests.machines.cluster import PROJECT, cluster, environment, everything_said_on, run_here
from tests.machines.kiosk import STORE, assert_no_secret
from tests.machines.walls import DATA_PORT, PAGE, REGISTRY, SSH, arriving, as_command, exposed

pytestmark = [pytest.mark.machines, pytest.mark.read_only]

CIS_ROW = re.compile(r"^\| ([\d., -]+) \| .*? \| (pass|fail|exception|not here) \|", re.MULTILINE)
EXCEPTIONS = (
    *("2.1", "2.2", "2.5", "2.9", "2.12", "2.13", "2.15", "2.16", "4.1", "4.5", "4.6, 5.27"),
    *("5.2", "5.14", "5.15", "5.29", "7.1", "7.2", "7.3", "7.5"),
)


def test_from_outside_only_ssh_and_the_page_are_open():
    for node in cluster().nodes:
        assert exposed(node.name) == {*SSH[node.name], PAGE}
        assert node.get("/")[0] == 200


def test_udp_and_esp_of_swarm_are_closed_to_others_and_open_to_nodes():
    m1, w1 = cluster().node("m1"), cluster().node("w1")
    wanted = [f"{m1.address} {port}" for port in ("esp", DATA_PORT, 7946)]
    assert arriving(m1, w1, DATA_PORT) == wanted


def test_dockers_api_is_on_no_tcp_port():
    for node in cluster().nodes:
        ports = {
            int(line.split()[3].rpartition(":")[2])
            for line in node.run("ss --no-header -tlnp").splitlines()
            if '"dockerd"' in line
        }
        assert {7946} <= ports <= {2377, 7946, PAGE, REGISTRY}
        assert "-H tcp" not in node.run("cat /proc/$(pidof dockerd)/cmdline | tr '\\0' ' '")


def test_secrets_are_in_no_facts_no_log_and_no_inspect():
    command = ["ansible", "-i", cluster().inventory, "all", "-bm", "ansible.builtin.setup"]
    facts = run_here(command, PROJECT, environment(), 300)
    assert (facts.returncode, facts.stdout.count("ansible_hostname")) == (0, 4)
    assert_no_secret(facts.stdout, "the facts")
    for node in cluster().nodes:
        assert_no_secret(everything_said_on(node), node.name)


# On a node: to all others the registry's port is closed.
ASK = """
import http.client, ssl
name, port = "registry.swarm.internal", 5443
context = ssl.create_default_context(cafile=f"/etc/docker/certs.d/{{name}}:{{port}}/ca.crt")
for method, path in {requests}:
    connection = http.client.HTTPSConnection(name, port, context=context, timeout=10)
    connection.request(method, path, headers={headers})
    print(connection.getresponse().status)
"""
# List, pull an image that is not there, and push.
REQUESTS = [("GET", "/v2/_catalog"), ("GET", "/v2/a/manifests/1"), ("POST", "/v2/a/blobs/uploads/")]


def ask_registry(login=""):
    token = base64.b64encode(login.encode()).decode()
    headers = {"Authorization": f"Basic {token}"} if login else {}
    program = ASK.format(requests=REQUESTS, headers=headers)
    return cluster().workers[0].run(as_command(program)).split()


def test_the_registry_rejects_pulls_and_pushes_without_a_login():
    password = (cluster().credentials / "registry_password").read_text().strip()
    assert ask_registry() == ask_registry("swarm:wrong") == ["401"] * 3
    assert ask_registry(f"swarm:{password}") == ["200", "404", "202"]


def audit(folder, *options):
    """The run of audit.yml, and its table."""
    run = cluster().playbook("playbooks/audit.yml", "-e", f"table={folder / 'cis.md'}", *options)
    return run, (folder / "cis.md").read_text()


def test_the_benchmark_passes_and_the_document_says_the_same(tmp_path):
    run, table = audit(tmp_path, "-vvv")
    assert run.code == 0, table
    results = dict(CIS_ROW.findall(table))
    others = {number: result for number, result in results.items() if result != "pass"}
    assert others == dict.fromkeys(EXCEPTIONS, "exception")
    counted = f"{len(results) - len(others)} of the table's {len(results)} rows pass"
    assert counted in (PROJECT / "docs/security.md").read_text()
    assert_no_secret(run.output, "the output of audit.yml -vvv")


def test_the_benchmark_fails_for_a_privileged_container(tmp_path, undo):
    ((node, container),) = cluster().containers(STORE)
    image = node.run(f"docker inspect -f {{{{.Image}}}} {container}").strip()
    undo(node.run, "docker rm -f harm")
    node.run(
        "docker run -d --rm --name harm --privileged --network host -v /etc:/host --user 0"
        f" -e ROOT_PASSWORD=x --entrypoint sleep {image} 600"
    )
    run, table = audit(tmp_path)
    assert run.code != 0
    failed = {number for number, result in CIS_ROW.findall(table) if result == "fail"}
    assert failed >= {"4.1", "5.4", "5.5", "5.6", "5.10", "5.11", "5.13", "7.4"}, table
    assert f"{node.name}: harm" in table
