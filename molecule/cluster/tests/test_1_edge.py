"""HTTPS through one virtual IP on a healthy cluster: what a client gets, also in a release."""

import ipaddress
import json
import re
import time

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.credential.plan import VARIABLES
from tests.machines import shop
from tests.machines.cluster import cluster, extra, until
from tests.machines.dry_runs import dry_run
from tests.machines.shop import SHOP
from tests.machines.visitors import (
    HOST,
    Visitors,
    ask,
    ask_from,
    holder,
    shared_address,
    spare_the_first_manager,
    times_taken,
)

pytestmark = pytest.mark.machines

PAGE = "playbooks/maintenance_page.yml"
# Segments of connections that nobody knows: an acknowledgement, the same one later, and a request.
STRAY = """
import random, select, socket, struct, sys
own, address = sys.argv[1:]
raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
raw.connect((address, 0))
def send(port, flags, data=b""):
    segment = struct.pack("!HHIIBBHHH", port, 443, 1, 1, 0x50, flags, 1000, 0, 0) + data
    whole = socket.inet_aton(own) + socket.inet_aton(address) + struct.pack("!HH", 6, len(segment))
    check = -sum(word for (word,) in struct.iter_unpack("!H", whole + segment)) % 0xFFFF
    raw.send(segment[:16] + struct.pack("!H", check) + segment[18:])
    while select.select([raw], [], [], 1.5)[0]:
        answer = raw.recv(100)[20:]
        if answer[2:4] == segment[:2] and answer[13] & 0x04:
            return "reset"
    return "silence"
port = random.randrange(2000, 30000)
print(send(port, 0x10), send(port, 0x10), send(port + 1, 0x18, b"GET "))
"""


def controller():
    """This computer has the last address of the lab's network."""
    return str(ipaddress.ip_interface(f"{shared_address()}/24").network[-2])


@pytest.mark.read_only
def test_a_second_run_changes_nothing_even_from_an_empty_controller(tmp_path):
    """With the values of the inventory alone it makes the certificate that the edge has."""
    here = cluster().credentials
    values = {of: (here / name).read_text().strip() for name, of in VARIABLES.items()}
    values["shop_secrets"] = {"password": (here / "shop.password").read_text().strip()}
    (tmp_path / "values.json").write_text(json.dumps(values))
    run = shop.succeed("site.yml", f"credentials_dir={tmp_path}/empty", f"@{tmp_path}/values.json")
    assert run.changed == 0, run.output


@pytest.mark.read_only
def test_the_virtual_ip_and_each_manager_serve_the_page_by_https():
    for address in (shared_address(), *(node.address for node in cluster().managers)):
        answer = ask(address)
        assert (answer.status, answer.read()) == (200, b"hello")
        assert answer.headers["X-Content-Type-Options"] == "nosniff"
    assert ask(host="elsewhere.example").status == 503


@pytest.mark.read_only
def test_the_clients_own_address_arrives():
    mark = f"who={time.time_ns()}"
    ask(path=f"/?{mark}").read()
    log = f"docker logs --since 1m $(docker ps -qf name=edge_proxy) 2>&1 | grep {mark}"
    until(lambda: holder().run(log).startswith(f"{controller()} "), 15, "a line in the access log")


@pytest.mark.read_only
def test_the_proxy_reads_services_but_no_secrets_and_changes_nothing():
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


@pytest.mark.read_only
def test_status_shows_when_the_certificate_expires():
    text = shop.succeed("playbooks/status.yml").text
    wanted = rf"https://{HOST} 20\d\d-\d\d-\d\d \d\d:\d\d \(82\d d\) m1, m2, m3"
    assert re.search(wanted, text), text


@pytest.mark.read_only
def test_a_connection_that_cannot_go_on_is_reset():
    """Only bare acknowledgements are spared, and only for a second."""
    node = shop.worker()
    said = node.run(f"python3 - {node.address} {shared_address()} <<'END'\n{STRAY}END")
    assert said.split() == ["silence", "reset", "reset"]


def test_responses_in_flight_arrive_when_the_virtual_ip_moves():
    """Many times, because only about one move in four falls into a response."""
    moves, before = 12, times_taken()
    with Visitors() as seen:
        for _ in range(moves):
            # More than five starts in ten seconds would make systemd give it up.
            holder().run("systemctl restart keepalived; sleep 1.5")
    assert seen.report["failures"] == []
    # Two nodes take it at once if the first one stalls for a tenth of a second.
    assert times_taken() - before in (moves, moves + 1)


def test_a_release_loses_nothing_and_keeps_the_virtual_ip_and_the_maintenance_page(undo):
    """This computer is allowed past the page, and the worker is not."""
    worker, tag = shop.worker(), str(int(time.time()))
    undo(lambda: ask_from(worker) == "hello 200" or shop.play(PAGE, SHOP, "state=off"))
    on = extra(SHOP, "state=on", "message=Zurück um 15:00", f"allow={controller()}")
    assert dry_run(cluster().playbook, PAGE, *on).result["changed"]
    run = cluster().playbook(PAGE, *on)
    assert run.code == 0, run.output
    until(lambda: ask_from(worker).endswith(" 503"), 30, "the maintenance page")
    spare_the_first_manager()
    before = holder(), times_taken()
    with Visitors() as seen:
        shop.succeed("rolling_update.yml", SHOP, f"tag={tag}")
    assert (seen.report["failures"], set(seen.forms)) == ([], {200})
    assert ask().headers["X-Version"] == tag
    assert (holder(), times_taken()) == before
    assert "Zur&#252;ck um 15:00" in ask_from(worker)
    shop.succeed(PAGE, SHOP, "state=off")
    until(lambda: ask_from(worker) == "hello 200", 30, "the stack's own page")
