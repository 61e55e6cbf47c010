"""The edge as its stack file has it, for the loopback: without a swarm, with routes as a file."""

from __future__ import annotations

import datetime
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stack_file
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.dotenv import read_dotenv

STACK = Path(__file__).resolve().parents[2] / "stacks/edge"
HOST = "shop.example.com"
WEB, SECURE, HEALTH, PAGES = 15180, 15543, 15182, 15183  # ports
_PORTS = {"8080": WEB, "8443": SECURE, "8082": HEALTH}


@dataclass(frozen=True)
class Programs:
    """What the containers `proxy` and `pages` run, their variables, and the visitors' authority."""

    proxy: list[str]
    pages: list[str]
    environment: dict[str, str]
    ca: str


_LISTS = ("middlewares", "prefixes", "sourcerange", "users")  # which labels write with commas


def as_file(services: Iterable[Mapping[str, str]]) -> dict[str, Any]:
    """Labels of services as Traefik reads the same from a file.

    Its servers are on the loopback, where a label has the service's port alone.
    """
    found: dict[str, Any] = {}
    for name, value in ((name, value) for labels in services for name, value in labels.items()):
        if not name.startswith("traefik.http."):
            continue
        *path, last = name.removeprefix("traefik.http.").split(".")
        place = found
        for part in path:
            place = place.setdefault(part, {})
        place[last] = value.split(",") if last in _LISTS else value
    for service in found["services"].values():
        balancer = service["loadbalancer"]
        port = balancer.pop("server")["port"]
        balancer["servers"] = [{"url": f"http://127.0.0.1:{port}"}]
    return found


def written(folder: Path, services: Iterable[Mapping[str, str]]) -> Programs:
    """The programs' files in a folder; `services` are the labels of what runs."""
    values = read_dotenv((STACK / ".env").read_text("utf-8"), {}, {}).values
    text = (STACK / "docker-stack.yml").read_text("utf-8")
    stack = stack_file.read({"docker-stack.yml": text}, values, str)
    assert not stack.findings
    now = datetime.datetime.now(datetime.UTC)
    ca = certificates.make_ca("CA", now)
    pair = certificates.issue(ca, [HOST], now)
    files = {
        "files/rules.yml": stack.configs["rules"].replace("edge_pages:8080", f"127.0.0.1:{PAGES}"),
        "files/certificates.yml": certificates.for_traefik([pair]),
        "files/shop.yml": json.dumps({"http": as_file(services)}),
        "page.html": stack.configs["page"],
        "haproxy.cfg": stack.configs["pages"]
        .replace("/run/edge/", f"{folder}/")
        .replace(":8080", f"127.0.0.1:{PAGES}"),
        "pair.pem": pair.certificate + pair.key,
    }
    (folder / "files").mkdir()
    for name, content in files.items():
        (folder / name).write_text(content)
    words = stack.document["services"]["proxy"]["command"]
    proxy = [word for word in words if not word.startswith("--providers.swarm")]
    for inside, port in _PORTS.items():
        proxy = [word.replace(f"address=:{inside}", f"address=127.0.0.1:{port}") for word in proxy]
    return Programs(
        ["traefik", *(word.replace("=/files", f"={folder}/files") for word in proxy)],
        ["haproxy", "-db", "-f", str(folder / "haproxy.cfg")],
        stack.document["services"]["pages"]["environment"],
        ca.certificate,
    )
