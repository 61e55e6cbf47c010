"""What visitors of the edge are shown, asked of real servers, and when somebody has to look."""

import datetime
import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import status
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import (
    certificates,
    served_certificates,
)

DAY = datetime.timedelta(days=1)
NOW = datetime.datetime.now(datetime.UTC)
HOST = "shop.example.com"


@contextmanager
def server(folder: Path, names: list[str], made: datetime.datetime) -> Iterator[int]:
    """Its port; it shows a private CA's certificate to whoever connects."""
    pair = certificates.issue(certificates.make_ca("CA", made), names, made)
    (folder / "pem").write_text(pair.certificate + pair.key)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "pem")
    listener = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            try:
                visitor, _address = listener.accept()
            except OSError:
                return
            try:
                context.wrap_socket(visitor, server_side=True).close()
            except OSError:
                visitor.close()

    thread = threading.Thread(target=serve)
    thread.start()
    try:
        yield int(listener.getsockname()[1])
    finally:
        listener.shutdown(socket.SHUT_RDWR)
        listener.close()
        thread.join()


# Each row: names of the certificate, when it was made, and what is wrong for a visitor.
SHOWN: dict[str, tuple[list[str], datetime.datetime, str | None]] = {
    "its own": ([HOST], NOW, None),
    "for all below": (["*.example.com"], NOW, None),
    "another one's": (["blog.example.com"], NOW, "Hostname mismatch"),
    "one that ended": ([HOST], NOW - 826 * DAY, "certificate has expired"),
}


@pytest.mark.parametrize(("names", "made", "expected"), SHOWN.values(), ids=SHOWN)
def test_the_expiry_and_errors_of_a_served_certificate_are_reported(
    tmp_path: Path, names: list[str], made: datetime.datetime, expected: str | None
) -> None:
    with server(tmp_path, names, made) as port:
        found = served_certificates.shown("127.0.0.1", HOST, port)
    end = made - certificates.BEHIND + certificates.LIFE
    assert found["not_after"] == f"{end:%Y-%m-%dT%H:%M:%SZ}"
    assert (found["error"] or "").startswith(expected or "")
    assert bool(found["error"]) == bool(expected)


def test_a_closed_port_is_reported_as_a_refused_connection() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    found = served_certificates.shown("127.0.0.1", HOST, port)
    assert found["not_after"] is None
    assert "refused" in (found["error"] or "")


def entry(node: str, life: int, left: int, **more: Any) -> dict[str, Any]:
    """A certificate that lives for so many days and has so many left."""
    end = NOW + left * DAY
    times = {"not_before": end - life * DAY, "not_after": end}
    written = {key: f"{value:%Y-%m-%dT%H:%M:%SZ}" for key, value in times.items()}
    return {"host": HOST, "node": node, **written, "error": None, "refused": "no", **more}


# Each row: what the nodes show, and by which nodes there is a problem.
JUDGED: dict[str, tuple[list[dict[str, Any]], list[tuple[list[str], str]]]] = {
    "well": ([entry("m1", 90, 31), entry("m2", 90, 31)], [(["m1", "m2"], "")]),
    "nobody renewed it": (
        [entry("m1", 90, 20)],
        [(["m1"], "it should have been renewed by now")],
    ),
    "short ones are renewed late": ([entry("m1", 6, 2)], [(["m1"], "")]),
    "long ones too": ([entry("m1", 825, 61)], [(["m1"], "")]),
    "two months' notice": (
        [entry("m1", 200, 59)],
        [(["m1"], "it should have been renewed by now")],
    ),
    "one node has an old one": (
        [entry("m1", 90, 60), entry("m2", 90, 5)],
        [(["m1"], ""), (["m2"], "it should have been renewed by now")],
    ),
    "refused": ([entry("m1", 90, 60, error="no answer")], [(["m1"], "no answer")]),
}


@pytest.mark.parametrize(("shown", "expected"), JUDGED.values(), ids=JUDGED)
def test_overdue_renewals_and_errors_are_reported_by_node(
    shown: list[dict[str, Any]], expected: list[tuple[list[str], str]]
) -> None:
    found = served_certificates.judge(shown, NOW.timestamp())
    assert [(one["nodes"], one["problem"]) for one in found] == expected
    # What an authority said once is no news where all is well.
    assert all(bool(one["refused"]) == bool(one["problem"]) for one in found)


def test_hosts_come_from_labels_and_addresses_from_running_proxies() -> None:
    """Names come from the labels of services, addresses from the nodes with a running proxy."""
    labels = {
        "traefik.enable": "true",
        "traefik.http.routers.shop-web.rule": "Host(`shop.example.com`) && PathPrefix(`/x`)",
    }
    service = status.summarise_service({"ID": "x", "Spec": {"Name": "shop_web", "Labels": labels}})
    assert service["hosts"] == [HOST]
    tasks = [
        {"service": served_certificates.PROXY, "node": "1", "state": "running"},
        {"service": served_certificates.PROXY, "node": "2", "state": "failed"},
        {"service": "shop_web", "node": "3", "state": "running"},
    ]
    nodes = [{"id": n, "hostname": f"m{n}", "addr": f"192.0.2.{n}"} for n in "123"]
    assert served_certificates.proxies({"tasks": tasks, "nodes": nodes}) == {"m1": "192.0.2.1"}
