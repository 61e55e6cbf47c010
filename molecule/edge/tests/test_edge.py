"""HTTPS through one address: what a client gets, and what releases cost."""

import http.client
import json
import re
import shlex
import time

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.credential.plan import VARIABLES
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import served_certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from tests.edge.authority import ENVIRONMENT, MANAGEMENT, Authority, authority
from tests.machines import kiosk
from tests.machines.cluster import Node, cluster, extra, note, until
from tests.machines.kiosk import HOST
from tests.machines.visitors import (
    Visitors,
    ask,
    ask_from,
    holder,
    shared_address,
    spare_the_first_manager,
    times_taken,
)
from tests.machines.walls import controller, variables

pytestmark = pytest.mark.machines
slow = pytest.mark.sampled(1, "slow")

# This server responds with 502 and the number of its calls, without a Content-Length.
FAILING = """
import http.server, itertools
calls = itertools.count()
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(502)
        self.send_header("Referrer-Policy", "no-referrer")
        self.end_headers()
        self.wfile.write(b"%d" % next(calls))
http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
"""


def site(*words):
    run = cluster().playbook("site.yml", *extra(*words))
    assert run.code == 0, run.output
    return run


def test_a_second_run_changes_nothing_even_from_an_empty_controller(tmp_path):
    """With the values of the inventory alone it makes the certificate that the edge has."""
    assert site().changed == 0
    here = cluster().credentials
    values = {of: (here / name).read_text().strip() for name, of in VARIABLES.items()}
    values["kiosk_secrets"] = {"token": (here / "kiosk.token").read_text().strip()}
    (tmp_path / "values.json").write_text(json.dumps(values))
    run = site(f"credentials_dir={tmp_path}/empty", f"@{tmp_path}/values.json")
    assert run.changed == 0, run.output


def test_the_page_by_https_through_the_address_and_each_node():
    for address in (shared_address(), *(node.address for node in cluster().managers)):
        answer = ask(address)
        assert (answer.status, answer.read()) == (200, b"hello")
        assert answer.headers["X-Content-Type-Options"] == "nosniff"
    assert ask(host="elsewhere.example").status == 503


def test_an_applications_502_arrives_with_its_headers_after_one_call(undo):
    route = {"host": HOST, "path": "/failing", "service": "web", "port": 8000}
    labels = labels_of("failing", [{**route, "headers": {"X-Frame-Options": ""}}])["web"]
    image = cluster().service(kiosk.WEB)["TaskTemplate"]["ContainerSpec"]["Image"]
    words = [f"--label={name}={value}" for name, value in labels.items()]
    words += ["--constraint=node.role==worker", "--network=edge", "--stop-grace-period=1s"]
    words += ["--no-resolve-image", image, "python3", "-c", FAILING]
    manager = cluster().managers[0]
    undo(manager.run, "docker service rm failing")
    manager.run(f"docker service create --detach --name failing {shlex.join(words)}")
    until(lambda: ask(path="/failing").read().isdigit(), 90, "the application's own body")
    before = int(ask(path="/failing").read())
    answer = ask(path="/failing")
    assert (answer.status, int(answer.read())) == (502, before + 1)
    assert answer.headers.get_all("Referrer-Policy") == ["no-referrer"]
    assert "X-Frame-Options" not in answer.headers


def test_http_leads_to_https() -> None:
    connection = http.client.HTTPConnection(shared_address(), timeout=10)
    connection.request("GET", "/x?y=1", headers={"Host": HOST})
    answer = connection.getresponse()
    assert (answer.status, answer.headers["Location"]) == (301, f"https://{HOST}/x?y=1")


def test_the_clients_own_address_arrives():
    mark = f"who={time.time_ns()}"
    ask(path=f"/?{mark}").read()
    log = f"docker logs --since 1m $(docker ps -qf name=edge_proxy) 2>&1 | grep {mark}"
    until(lambda: holder().run(log).startswith(f"{controller()} "), 15, "a line in the access log")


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


def test_a_release_loses_nothing_and_keeps_the_address_and_the_maintenance_page(undo):
    """This computer is allowed past the page, and the worker is not."""
    page, worker = "playbooks/maintenance_page.yml", cluster().workers[0]
    undo(lambda: ask_from(worker) == "hello 200" or kiosk.play(page, "state=off"))
    run = kiosk.play(page, "state=on", "message=Zurück um 15:00", f"allow={controller()}")
    assert run.code == 0, run.output
    until(lambda: ask_from(worker).endswith(" 503"), 30, "the maintenance page")
    spare_the_first_manager()
    before, tag = (holder(), times_taken()), kiosk.new_tag()
    with Visitors() as seen:
        run = kiosk.play("rolling_update.yml", f"tag={tag}")
    assert run.code == 0, run.output
    note("edge", "a release", **seen.figures())
    assert (seen.report["failures"], set(seen.forms)) == ([], {200})
    assert ask().headers["X-Version"] == tag
    assert (holder(), times_taken()) == before
    assert "Zur&#252;ck um 15:00" in ask_from(worker)
    assert kiosk.play(page, "state=off").code == 0
    until(lambda: ask_from(worker) == "hello 200", 30, "the stack's own page")


@slow
@pytest.mark.scenario("edge-faults")
def test_the_published_port_is_closed_and_opened(undo, tmp_path):
    """With an edge the stack needs no port of its own, and canaries are seen all the same."""
    closed, node, tag = kiosk.settings(port=0), cluster().workers[0], kiosk.new_tag()
    undo(lambda: cluster().service(kiosk.WEB)["EndpointSpec"].get("Ports") or site("stack=kiosk"))
    spare_the_first_manager()
    with Visitors() as seen:
        site("stack=kiosk", closed)
        with pytest.raises(ConnectionRefusedError):
            node.get("/")
        words = (f"tag={tag}", "canary=true", "canary_seconds=10", f"probe_dir={tmp_path}")
        run = kiosk.play("rolling_update.yml", closed, *words)
        assert run.code == 0, run.output
        site("stack=kiosk")
        assert node.get("/")[0] == 200
    note("edge", "port closed, a canary, port opened", **seen.figures())
    assert (seen.report["failures"], run.lost) == ([], 0)
    report = json.loads((tmp_path / "report.json").read_text())
    assert set(report["by_node"]) == {f"https://{shared_address()}"}
    assert {entry["version"] for entry in report["versions"]} > {tag}


@slow
def test_the_proxies_are_replaced_without_loss():
    """As in a release with another image: one after the other, each stopped first."""
    before = set(cluster().containers("edge_proxy"))
    with Visitors() as seen:
        run = cluster().playbook("playbooks/restart.yml", "-e", "stack=edge", "-e", "service=proxy")
    assert run.code == 0, run.output
    assert not before & set(cluster().containers("edge_proxy"))
    note("edge", "the proxies replaced", **seen.figures())
    assert seen.report["failures"] == []


def started(helper: Node, life: int) -> tuple[Authority, str]:
    """A certification authority on a machine, and the root of what it signs."""
    folder = "/run/authority"
    ca = authority(folder, helper.address, shared_address(), life)
    helper.run("command -v pebble || { apt-get -qq update && apt-get -qq install -y pebble; }")
    for name, text in ca.files.items():
        helper.run(f"mkdir -p {folder} && cat >{folder}/{name} <<'END'\n{text}\nEND")
    given = " ".join(f"-E {name}={value}" for name, value in ENVIRONMENT.items())
    for name, command in ca.commands.items():
        helper.run(f"systemd-run --quiet --collect --unit {name} {given} {shlex.join(command)}")
    ask_for = (
        f"curl -sk --retry 9 --retry-connrefused https://{helper.address}:{MANAGEMENT}/roots/0"
    )
    return ca, helper.run(ask_for)


def until_when() -> str | None:
    """The end of the certificate that visitors are shown."""
    return served_certificates.shown(shared_address(), HOST)["not_after"]


def test_acme_is_switched_on_and_renews_without_loss(undo):
    """tests/edge/test_acme.py has more renewals, and one without the node that renewed last."""
    life, worker = 120, cluster().workers[0]
    undo(worker.run, "systemctl stop pebble names || :")
    ca, root = started(worker, life)
    mirror = variables("m1")["lab_mirror"]
    # An extra variable replaces the inventory's, so the lab's images are repeated.
    values = {
        name: image.replace("{{ lab_mirror }}", mirror)
        for name, image in variables("m1")["edge_env"].items()
    }
    values |= {
        "ACME_EMAIL": "ops@example.com",
        "ACME_SERVER": ca.directory,
        "ACME_ROOT": ca.root + root,
        "ACME_RETRY_SECONDS": 20,
    }
    private = until_when()
    spare_the_first_manager()
    for node in cluster().managers:  # the next Pebble knows none of these accounts
        undo(node.run, "rm -rf /var/lib/docker/volumes/edge_acme/_data/*")
    undo(site, "stack=edge")
    with Visitors("") as seen:
        site("stack=edge", json.dumps({"edge_env": values}))
    note("edge", "ACME switched on", **seen.figures())
    assert seen.report["failures"] == []

    def all_show_a_new_one(old):
        shown = [served_certificates.shown(node.address, HOST) for node in cluster().managers]
        return all(one["not_after"] != old and not one["error"] for one in shown)

    until(lambda: all_show_a_new_one(private), 180, "a certificate by ACME on every proxy")
    first = until_when()
    with Visitors(root) as seen:
        until(lambda: all_show_a_new_one(first), life + 60, "a renewal on every proxy")
    note("edge", "a certificate renewed", **seen.figures())
    assert seen.report["failures"] == []
