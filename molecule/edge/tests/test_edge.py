"""HTTPS through one address: what a visitor gets, and what releases cost."""

from __future__ import annotations

import http.client
import json
import re
import shlex
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.credentials import (
    VARIABLES,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import edge
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch.secure import Ways
from tests.edge.authority import ENVIRONMENT, MANAGEMENT, Authority, authority
from tests.machines.cluster import Node, cluster, note, until
from tests.machines.life import Visitors, all_well, shared_address, spare_the_first_manager

pytestmark = pytest.mark.machines

SCENARIO = "edge"
ADDRESS = shared_address()
HOST = "monsterstack.local"
STACK = "stack=monsterstack"
MIRROR = ADDRESS.replace(".100", ".1:5000")
IMAGES = {
    "PROXY_IMAGE": f"{MIRROR}/traefik:3.7",
    "SOCKET_IMAGE": f"{MIRROR}/debian-haproxy:3.0",
    "PYTHON_IMAGE": f"{MIRROR}/debian-python:3.13",
}
OWN = ADDRESS.replace(".100", ".254")  # by which this computer comes


def private_ca() -> str:
    """The private CA that browsers are told of."""
    return (cluster().credentials / "edge_ca.pem").read_text()


def ask(address: str, path: str = "/", host: str = HOST) -> http.client.HTTPResponse:
    """An answer by HTTPS whose certificate is right for `host`."""
    ways = Ways(0, {"addresses": [], "host": host, "ca": private_ca()})
    connection = ways.connect(f"https://{address}", 10)
    connection.request("GET", path, headers=ways.headers(f"https://{address}"))
    return connection.getresponse()


def visit() -> str:
    """What a visitor from another address gets: one of the nodes."""
    return cluster().workers[0].run(f"curl -sk --resolve {HOST}:443:{ADDRESS} https://{HOST}/")


def test_a_second_run_changes_nothing() -> None:
    run = cluster().playbook("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output
    assert all_well()


@pytest.mark.fault("A7")
def test_a_controller_that_starts_empty_changes_nothing(tmp_path: Path) -> None:
    """With the values of the inventory alone it makes the certificate that the edge has."""
    here = cluster().credentials
    values: dict[str, object] = {
        of: (here / name).read_text().strip() for name, of in VARIABLES.items()
    }
    values["monsterstack_secrets"] = {
        name: cluster().secret(name).read_text().strip() for name in ("redis_password", "id_salt")
    }
    (tmp_path / "values.json").write_text(json.dumps(values))
    for start in ("one", "two"):
        folder = ("-e", f"credentials_dir={tmp_path / start}")
        for check in (["--check"], []):
            run = cluster().playbook("site.yml", *folder, "-e", f"@{tmp_path}/values.json", *check)
            assert (run.code, run.changed) == (0, 0), run.output


def test_the_page_by_https_through_the_address_and_each_node() -> None:
    for address in (ADDRESS, *(node.address for node in cluster().managers)):
        answer = ask(address)
        assert answer.status == 200
        assert b"<title>MonsterStack" in answer.read()
        assert answer.headers["X-Content-Type-Options"] == "nosniff"
    assert ask(ADDRESS, "/monster/somebody?size=80").headers["Content-Type"] == "image/png"


def test_http_leads_to_https() -> None:
    connection = http.client.HTTPConnection(ADDRESS, timeout=10)
    connection.request("GET", "/x?y=1", headers={"Host": HOST})
    answer = connection.getresponse()
    assert (answer.status, answer.headers["Location"]) == (301, f"https://{HOST}/x?y=1")


def test_another_host_is_nobodys() -> None:
    ways = Ways(0, {"addresses": [], "host": HOST, "ca": private_ca()})
    connection = ways.connect(f"https://{ADDRESS}", 10)
    connection.request("GET", "/", headers={"Host": "elsewhere.example"})
    assert connection.getresponse().status == 404


def test_the_visitors_own_address_arrives() -> None:
    ask(ADDRESS, "/?who=me")
    log = "docker service logs --raw --since 1m edge_proxy 2>&1"
    (line,) = [x for x in cluster().managers[0].run(log).splitlines() if "who=me" in x]
    assert line.startswith(f"{OWN} "), line


def test_the_engine_answers_the_proxy_and_changes_nothing() -> None:
    """From a container in the proxy's place: the socket's proxy reads, and that is all."""
    node, container = cluster().containers("edge_proxy")[0]
    pid = node.run(f"docker inspect -f '{{{{.State.Pid}}}}' {container}").strip()
    inspect = "docker service inspect -f '{{(index .Endpoint.VirtualIPs 0).Addr}}' edge_socket"
    socket = cluster().managers[0].run(inspect).partition("/")[0]
    curl = f"nsenter -t {pid} -n curl -s -o /dev/null -w '%{{http_code}}'"
    asked = f"{curl} http://{socket}:2375"
    for path, status in (("/services", 200), ("/secrets", 403), ("/containers/json", 403)):
        assert node.run(f"{asked}{path}") == str(status), path
    assert node.run(f"{asked}/services/x/update -X POST") == "403"


def test_until_when_the_certificate_is_good() -> None:
    text = cluster().playbook("playbooks/status.yml").text
    wanted = rf"https://{HOST} 20\d\d-\d\d-\d\d \d\d:\d\d \(82\d d\) m1, m2, m3"
    assert re.search(wanted, text), text


def test_a_maintenance_page() -> None:
    """It is there for visitors, not for those who are allowed to look, and outlives a release."""
    words = ("-e", "message=Zurück um 15:00", "-e", f"allow={OWN}")
    page = ("playbooks/maintenance_page.yml", "-e", STACK, "-e")
    assert cluster().playbook(*page, "state=on").code == 0
    until(lambda: ask(ADDRESS).status == 503, 20)
    assert b"We will be right back" in ask(ADDRESS).read()
    run = cluster().playbook("rolling_update.yml", "-e", STACK, "-e", "tag=1.1")
    assert run.code == 0, run.output
    assert ask(ADDRESS).status == 503
    assert cluster().playbook(*page, "state=on", *words).code == 0
    until(lambda: ask(ADDRESS).status == 200, 20)
    assert "Zur&#252;ck um 15:00" in visit()
    assert cluster().playbook(*page, "state=off").code == 0
    until(lambda: ask(ADDRESS).status == 200 and "title>Monster" in visit(), 20)


def test_a_release_through_the_edge() -> None:
    with Visitors(ADDRESS, HOST, private_ca()) as visitors:
        run = cluster().playbook("rolling_update.yml", "-e", STACK, "-e", "tag=2.0")
    assert run.code == 0, run.output
    note(SCENARIO, "good release", **visitors.figures())
    assert visitors.report["failed"] == 0, visitors.report["failures"]
    assert set(visitors.forms) == {200}


def test_a_release_of_the_edge_itself() -> None:
    before = cluster().containers("edge_proxy")
    # What is another version for Swarm: the lab has one Traefik.
    other = "registry.swarm.internal:5443/traefik:next"
    recipe = f"FROM {IMAGES['PROXY_IMAGE']}\\nLABEL next=1\\n"
    build = f"printf '{recipe}' | docker build -q -t {other} -"
    cluster().managers[0].run(f"{build} && docker push -q {other}")
    with Visitors(ADDRESS, HOST, private_ca()) as visitors:
        # Typed words take the place of the inventory's, so the lab's images are among them.
        words = {"edge_env": {**IMAGES, "PROXY_IMAGE": other, "LOG_LEVEL": "WARN"}}
        run = cluster().playbook("site.yml", "-e", "stack=edge", "-e", json.dumps(words))
    assert run.code == 0, run.output
    assert not {c for _n, c in before} & {c for _n, c in cluster().containers("edge_proxy")}
    note(SCENARIO, "release of the edge", **visitors.figures())
    assert visitors.report["failed"] == 0, visitors.report["failures"]


def started(helper: Node, life: int) -> tuple[Authority, str]:
    """A certification authority on a machine, and the root of what it signs."""
    folder = "/run/authority"
    ca = authority(folder, helper.address, ADDRESS, life)
    helper.run("apt-get -qq update && apt-get -qq install -y pebble")
    for name, text in ca.files.items():
        helper.run(f"mkdir -p {folder} && cat >{folder}/{name} <<'END'\n{text}\nEND")
    given = " ".join(f"-E {name}={value}" for name, value in ENVIRONMENT.items())
    for name, command in ca.commands.items():
        helper.run(f"systemd-run --quiet --unit {name} {given} {shlex.join(command)}")
    ask_for = (
        f"curl -sk --retry 9 --retry-connrefused https://{helper.address}:{MANAGEMENT}/roots/0"
    )
    return ca, helper.run(ask_for)


def until_when() -> str | None:
    """The end of the certificate that visitors are shown."""
    return edge.shown(ADDRESS, HOST)["not_after"]


def renewed(before: str | None, seconds: float) -> str:
    """Waits for another certificate; its end."""
    seen: list[str] = []

    def look() -> bool:
        now = until_when()  # None while the address moves
        seen.extend([now] if now and now != before else [])
        return bool(seen)

    until(look, seconds)
    return seen[0]


def who_renewed_last() -> Node:
    log = "docker service logs --timestamps edge_acme 2>&1 | grep 'UTC, new' | sort | tail -n 1"
    found = re.search(r"@(\w+) ", cluster().managers[0].run(log))
    assert found
    return cluster().node(found[1])


def test_certificates_by_acme_renew_themselves() -> None:
    """They live for five minutes, and one renewal has to do without the node that renewed last."""
    life = 300
    ca, root = started(cluster().workers[0], life)
    private = until_when()
    values = {
        "ACME_EMAIL": "ops@example.com",
        "ACME_SERVER": ca.directory,
        "ACME_ROOT": ca.root + root,
        "ACME_RETRY_SECONDS": 20,
    }
    words = json.dumps({"edge_env": {**IMAGES, **values}})
    spare_the_first_manager()
    # A new service with a network of its own, beside another configuration of the proxies.
    with Visitors(ADDRESS, HOST, "") as visitors:
        run = cluster().playbook("site.yml", "-e", "stack=edge", "-e", words)
    assert run.code == 0, run.output
    note(SCENARIO, "ACME switched on", **visitors.figures())
    assert visitors.report["failed"] == 0, visitors.report["failures"]
    until(lambda: until_when() != private and not edge.shown(ADDRESS, HOST)["error"], 180)
    victim = None
    shown = until_when()
    with Visitors(ADDRESS, HOST, root) as visitors:
        for renewal in range(3):
            shown = renewed(shown, life)
            if renewal == 1:
                victim = who_renewed_last()
                visitors.pull(victim)
    assert victim
    cluster().lab("on", victim.name)
    until(lambda: all_well(next(node for node in cluster().managers if node != victim)), 180)
    note(SCENARIO, "certificate renewed three times, a plug pulled", **visitors.figures())
    assert visitors.lost == []
