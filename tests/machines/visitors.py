"""Clients of the edge, and the virtual IP that they come to."""

import http.client
import os
import threading
import time
from pathlib import Path
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import (
    samples as probe_samples,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import sender as probe
from lab import machines, plan
from tests.machines.cluster import Node, cluster, until

HOST = "shop.local"


class Visitors:
    """Requests by HTTPS, as browsers send them, beside whatever happens in its block.

    Half of them come on connections of their own; afterwards `report` is what they got. They are
    50 a second, and fewer where the lab's machines have few processors. Beside them a
    form a second is sent once, answered or not; `forms` has the status or the error of each.
    They trust `ca`, by default the private CA; with "" they take any certificate.

    Meanwhile the machine with the address has a processor before the others, as a real one has its
    own. Its proxy needs about half a core, and got less than that while others started tasks:
    docs/measurements.md, "The edge".
    """

    def __init__(self, ca: str | None = None) -> None:
        address, ca = shared_address(), private_ca() if ca is None else ca
        self._rate = min(50, 4 * len(os.sched_getaffinity(0)))
        edge = {"addresses": [address], "host": HOST, "ca": ca, "verify": bool(ca)}
        self._ways = Ways(0, edge)
        self._shots = probe.schedule(
            self._rate, probe.MAX_REQUESTS / self._rate, self._ways.nodes([])
        )
        self._address = f"https://{address}"
        self._samples: list[probe.Sample] = []
        self.forms: list[int | str] = []
        self._over = threading.Event()
        self._pulled: list[tuple[float, float]] = []
        self.report: dict[str, Any] = {}

    def pull(self, node: Node) -> None:
        """Pull the plug of a machine."""
        begun = time.time()
        cluster().lab("off", node.name)
        self._pulled.append((begun, time.time()))

    @property
    def lost(self) -> list[dict[str, Any]]:
        """The failures but for requests that a node had taken when its plug was pulled.

        It has acknowledged them, so nothing tells the visitor's computer to send them again.
        """
        return [
            one
            for one in self.report["failures"]
            if one["kind"] != "timeout"
            or not any(
                begun - 0.5 < self.report["started"] + one["at"] < ended
                for begun, ended in self._pulled
            )
        ]

    def __enter__(self) -> Visitors:
        self._started = time.time()
        works = (self._favour_the_holder, self._ask, self._send_forms)
        self._threads = [threading.Thread(target=one) for one in works]
        for thread in self._threads:
            thread.start()
        until(lambda: len(self._samples) > self._rate, 60)
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        for thread in self._threads:
            thread.join()
        self.report = probe_samples.summarise(self._samples, self._started)
        # pytest shows this of a failed test; an assertion's list it cuts after a few entries.
        for one in self.report["failures"]:
            clock = time.strftime("%T", time.gmtime(self._started + one["at"]))
            print(f"{clock} UTC {one}")

    def _favour_the_holder(self) -> None:
        """By this computer's own table of neighbours, which costs the machines nothing."""
        lab = cluster().machines
        favoured: set[plan.Node] = set()
        while True:
            over = self._over.wait(0.5)
            rows = [line.split() for line in Path("/proc/net/arp").read_text().splitlines()]
            macs = {row[3] for row in rows if self._address == f"https://{row[0]}"}
            wanted = set() if over else {node for node in lab.nodes if node.mac in macs}
            for node in favoured ^ wanted:
                machines.favour(lab, node, node in wanted)
            favoured = wanted
            if over:
                return

    def _ask(self) -> None:
        people = probe.Visitors(self._ways, {"contains": "hello"}, timeout=5)
        probe.run(self._shots, people.shoot, self._samples.append, self._over.is_set)
        people.close()

    def _send_forms(self) -> None:
        headers = self._ways.headers(self._address)
        headers["Content-Type"] = "application/x-www-form-urlencoded"
        while not self._over.wait(1):
            try:
                connection = self._ways.connect(self._address, 5)
                connection.request("POST", "/", "name=visitor", headers)
                self.forms.append(connection.getresponse().status)
                connection.close()
            except (OSError, http.client.HTTPException) as error:
                self.forms.append(type(error).__name__)

    def figures(self) -> dict[str, Any]:
        """A row of benchmarks/cluster_faults.py."""
        names = ("requests", "failed", "longest_gap")
        times = {name: self.report["seconds"][name] for name in ("p50", "max")}
        repeated = self.report["reopened"]
        taken = len(self.report["failures"]) - len(self.lost)
        found = {name: self.report[name] for name in names} | times
        found |= {"per_second": self._rate, "repeated": repeated}
        found |= {"forms": len(self.forms), "forms_lost": [x for x in self.forms if x != 200]}
        return {**found, "taken_by_a_dead_node": taken} if self._pulled else found


def shared_address() -> str:
    """The one address of the edge, in the lab's own network."""
    return cluster().managers[0].address.rpartition(".")[0] + ".100"


def holders() -> list[Node]:
    """The nodes that have the address: two while a network is cut."""
    address = f" {shared_address()}/"
    return [node for node in cluster().managers if address in node.run("ip -brief address")]


def give_address_to(node: Node) -> None:
    """Move the virtual IP to a manager. It does not move back when the others return."""
    if holders() == [node]:
        return
    others = [other for other in cluster().managers if other != node]
    try:
        for other in others:
            other.run("systemctl stop keepalived")
        until(lambda: holders() == [node], 30, f"{node.name} has the virtual IP")
    finally:
        for other in others:
            other.run("systemctl start keepalived")


def spare_the_first_manager() -> None:
    """Lets another manager have the address.

    The first one builds, has the registry and runs tasks. On the lab's one slow processor that
    leaves too little for the visitors' handshakes: docs/measurements.md, "The edge".
    """
    if holder() == cluster().managers[0]:
        give_address_to(cluster().managers[-1])


def holder() -> Node:
    """The one node that has the address."""
    found = holders()
    assert len(found) == 1, found
    return found[0]


def private_ca() -> str:
    return (cluster().credentials / "edge_ca.pem").read_text()


def ask(address: str = "", path: str = "/", host: str = HOST) -> http.client.HTTPResponse:
    """A response by HTTPS, with a certificate of the private CA; by default from the virtual IP."""
    ways = Ways(0, {"addresses": [], "host": HOST, "ca": private_ca()})
    connection = ways.connect(f"https://{address or shared_address()}", 10)
    connection.request("GET", path, headers={"Host": host})
    return connection.getresponse()


def ask_from(node: Node) -> str:
    """The body and the status that a client on a node gets; the status 000 stands for none."""
    curl = f"curl -sk -m 5 -w ' %{{http_code}}' --resolve {HOST}:443:{shared_address()}"
    return node.run(f"{curl} https://{HOST}/ || :")


def wait_until_served(seconds: float = 120) -> None:
    """Until every proxy serves the page, and one node has the address."""
    addresses = [shared_address(), *(node.address for node in cluster().managers)]
    until(
        lambda: all(ask(one).status == 200 for one in addresses) and len(holders()) == 1,
        seconds,
        "every proxy serves the page",
    )


def times_taken() -> int:
    """How often a node has taken the address."""
    log = "journalctl -u keepalived --no-pager -o cat"
    return sum(node.run(log).count("MASTER STATE") for node in cluster().managers)
