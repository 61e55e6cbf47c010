"""The edge as its stack file has it, for the loopback: without a swarm, with routes as a file."""

import datetime
import http.client
import json
import os
import shutil
import subprocess
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import conversion
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dotenv import read_dotenv

STACK = Path(__file__).resolve().parents[2] / "stacks/edge"
HOST = "shop.example.com"
WEB, SECURE, HEALTH, PAGES = 15180, 15543, 15182, 15183  # ports
FRONT, FORWARDER = 15544, 15181  # with TRUSTED_PROXIES, FRONT is the node's port 443
_PORTS = {"8080": WEB, "8443": SECURE, "8082": HEALTH, "8444": FRONT}


@dataclass(frozen=True)
class Programs:
    """What the containers `proxy` and `pages` run, their variables, and the visitors' authority."""

    proxy: list[str]
    pages: list[str]
    environment: dict[str, str]
    ca: str
    forwarder: list[str]


_LISTS = ("middlewares", "prefixes", "sourcerange", "users", "entrypoints")  # written with commas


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
        server = balancer.pop("server")
        url = server.get("url") or f"{server.get('scheme', 'http')}://127.0.0.1:{server['port']}"
        balancer["servers"] = [{"url": url}]
    return found


def written(
    folder: Path, services: Iterable[Mapping[str, str]], shift: int = 0, **env: str
) -> Programs:
    """The programs' files in a folder; `services` are the labels of what runs.

    `shift` is added to every port, and `env` is the inventory's edge_env.
    """
    values = read_dotenv((STACK / ".env").read_text("utf-8"), {}, {}).values | env
    names = ["docker-stack.yml", *(["behind-proxy.yml"] if values["TRUSTED_PROXIES"] else [])]
    texts = {name: (STACK / name).read_text("utf-8") for name in names}
    stack = conversion.read(texts, values, lambda name: (STACK / name).read_text("utf-8"))
    assert not stack.findings
    bodies = stack.document["services"]
    now = datetime.datetime.now(datetime.UTC)
    ca = certificates.make_ca("CA", now)
    pair = certificates.issue(ca, [HOST], now)
    pages = f"127.0.0.1:{PAGES + shift}"
    files, forwarder = {}, []
    if body := bodies.get("forwarder"):
        port = str(FORWARDER + shift)
        labels = body["deploy"]["labels"]
        services = [*services, {k: port if v == "8080" else v for k, v in labels.items()}]
        files["forwarder.cfg"] = (
            stack.configs["forwarder"]
            .replace("/tmp/", f"{folder}/")
            .replace(":8080", f"127.0.0.1:{port}")
            .replace("edge_proxy:8443", f"127.0.0.1:{SECURE + shift}")
        )
        script = body["command"][0].replace("/tmp/", f"{folder}/")
        script = script.replace("/run/edge/haproxy.cfg", f"{folder}/forwarder.cfg")
        forwarder = ["env", f"TRUSTED_PROXIES={values['TRUSTED_PROXIES']}", "sh", "-ec", script]
    files |= {
        "files/rules.yml": stack.configs["rules"].replace("edge_pages:8080", pages),
        "files/certificates.yml": certificates.for_traefik([pair]),
        "files/shop.yml": json.dumps({"http": as_file(services)}),
        "page.html": stack.configs["page"],
        "haproxy.cfg": stack.configs["pages"]
        .replace("/run/edge/", f"{folder}/")
        .replace(":8080", pages),
        "pair.pem": pair.certificate + pair.key,
    }
    for mount in bodies["proxy"]["configs"]:
        files[mount["target"].lstrip("/")] = stack.configs[mount["source"]]
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(content)
    words = [*bodies["proxy"].get("entrypoint", ["traefik"]), *bodies["proxy"]["command"]]
    proxy = [word for word in words if not word.startswith("--providers.swarm")]
    for inside, number in _PORTS.items():
        address = f"address=127.0.0.1:{number + shift}"
        proxy = [word.replace(f"address=:{inside}", address) for word in proxy]
    variables = [f"{name}={value}" for name, value in bodies["proxy"]["environment"].items()]
    return Programs(
        [
            "env",
            "-C",
            str(folder),
            *variables,
            *(word.replace("=/files", "=files") for word in proxy),
        ],
        ["haproxy", "-db", "-f", str(folder / "haproxy.cfg")],
        bodies["pages"]["environment"],
        ca.certificate,
        forwarder,
    )


@contextmanager
def running(folder: Path, programs: Programs, *more: list[str]) -> Iterator[None]:
    """Run the edge's programs and these commands; their output goes to the file `log`."""
    processes = []
    environment = {**os.environ, **programs.environment}
    try:
        with (folder / "log").open("wb") as log:
            for words in filter(None, (programs.proxy, programs.pages, programs.forwarder, *more)):
                assert shutil.which(words[0]), f"{words[0]} is missing: bin/test installs it"
                processes.append(subprocess.Popen(words, env=environment, stdout=log, stderr=log))
        yield
    finally:
        for process in processes:
            process.kill()
            process.wait()


def wait_for(condition: Callable[[], bool], log: Path) -> None:
    """Wait until a condition holds; connections may fail meanwhile."""
    deadline = time.monotonic() + 60
    while True:
        with suppress(OSError, http.client.HTTPException):
            if condition():
                return
        assert time.monotonic() < deadline, log.read_text()
        time.sleep(0.1)
