"""A stack that comes up in seconds, for the many ways in which a release can go: services of one
Python program on the lab's own image, written anew for each release."""

import base64
import copy
import json
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from tests.machines.cluster import PROJECT, SHARED_STACKS, Node, Run, cluster, until

PORT = 5100
PROBE = {"path": "/", "contains": "hello"}
SMOKE = [{"name": "the page", **PROBE}]
PYTHON = "{{ lab_mirror }}/debian-python:3.13"
# What answers the page: its version in a header, as the probe wants it. `wait` is in seconds.
SERVER = """
import http.server, os, time
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b"hello"
        self.send_response(int(os.environ["STATUS"]))
        self.send_header("X-Version", os.environ["VERSION"])
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
"""
LISTENS = "import socket; socket.create_connection(('localhost', 8000), 2).close()"
HEALTHY = {
    "test": ["CMD", "python3", "-c", LISTENS],
    "interval": "1s",
    "timeout": "3s",
    "retries": 3,
    "start_period": "10s",
}
# A busy node learns late that a task is stopping, and sends it requests until then.
DRAIN = 8
DRAINING_SERVER = f"""
import http.server, os, signal, threading
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(os.environ["STATUS"]))
        self.send_header("X-Version", os.environ["VERSION"])
        self.send_header("Content-Length", "5")
        self.end_headers()
        self.wfile.write(b"hello")
    def log_message(self, *args):
        pass
signal.signal(signal.SIGTERM, lambda *args: threading.Timer({DRAIN}, os._exit, [0]).start())
http.server.ThreadingHTTPServer.request_queue_size = 128
server = http.server.ThreadingHTTPServer(("", 8000), Page)
open("/tmp/up", "w").close()
server.serve_forever()
"""
# Starting Python would cost a machine 0.4 s of its processor for each check.
IS_UP = {
    "test": ["CMD", "test", "-e", "/tmp/up"],
    "interval": "10s",
    "timeout": "10s",
    "retries": 3,
    "start_period": "60s",
    "start_interval": "1s",
}


def program(code: str, **more: Any) -> dict[str, Any]:
    """A service that runs some Python; `more` are keys of the service, `deploy` laid over."""
    deploy = {
        "replicas": 1,
        "restart_policy": {"condition": "any", "delay": "1s"},
        "update_config": {"order": "start-first", "monitor": "8s", "failure_action": "rollback"},
        **more.pop("deploy", {}),
    }
    return {
        "image": "{{ image.python }}",
        "command": ["python3", "-u", "-c", code],
        "stop_grace_period": "2s",
        "deploy": deploy,
        **more,
    }


def page(status: int = 200, **more: Any) -> dict[str, Any]:
    """The service that answers."""
    environment = {"VERSION": "{{ release.tag }}", "STATUS": str(status)}
    return program(
        SERVER,
        environment={**environment, **more.pop("environment", {})},
        healthcheck=HEALTHY,
        ports=[{"target": 8000, "published": PORT, "mode": "ingress"}],
        **more,
    )


class Tiny:
    """The stack's folder on the controller, and what is done with it."""

    def __init__(self, folder: Path, name: str = "tiny", port: int = PORT) -> None:
        self.name, self.port = name, port
        self.stacks = folder / "stacks"
        self.folder = self.stacks / name
        # Beside the others: what an inventory says of those is then no stranger.
        for others in (PROJECT / "stacks", SHARED_STACKS):
            shutil.copytree(others, self.stacks, dirs_exist_ok=True)
        self.folder.mkdir(exist_ok=True)

    def web(self, status: int = 200, first: str = "", **more: Any) -> dict[str, Any]:
        """A service on this stack's port that loses no request in a rollout.

        `first` is Python that runs before the server; `more` is as in program().
        """
        environment = {"VERSION": "{{ release.tag }}", "STATUS": str(status)}
        update = {"order": "start-first", "monitor": "5s"}
        deploy = {
            "replicas": 2,
            "update_config": {**update, "failure_action": "rollback"},
            "rollback_config": update,
            **more.pop("deploy", {}),
        }
        own = {
            "environment": {**environment, **more.pop("environment", {})},
            "healthcheck": IS_UP,
            "ports": [{"target": 8000, "published": self.port, "mode": "ingress"}],
            "stop_grace_period": f"{DRAIN + 3}s",
            "deploy": deploy,
        }
        return program(first + DRAINING_SERVER, **{**own, **more})

    def up(self, services: dict[str, Any] | None = None, **definition: Any) -> Run:
        """Release 1, with a probe and a smoke test; without `services` it has web() as `web`."""
        self.write(
            services or {"web": self.web()}, **{"probe": PROBE, "smoke": SMOKE, **definition}
        )
        run = self.release("1", "probe=false")
        assert run.code == 0, run.output
        return run

    def versions(self, through: Sequence[Node] = ()) -> set[str]:
        """The versions that respond now, through these nodes or all."""
        nodes = through or cluster().nodes
        return {node.get("/", self.port)[1]["x-version"] for node in nodes for _ in range(4)}

    def responds_as(self, version: str, through: Sequence[Node] = ()) -> None:
        """Fails unless only this version responds, once the old tasks have drained."""
        until(lambda: self.versions(through) == {version}, 2 * DRAIN, f"only version {version}")

    def write(
        self,
        services: dict[str, Any],
        volumes: Sequence[str] = (),
        networks: Mapping[str, Any] | None = None,
        **definition: Any,
    ) -> None:
        """The stack file and what stands beside it. JSON is YAML too."""
        whole: dict[str, Any] = {"services": services}
        whole |= {"volumes": {name: {} for name in volumes}} if volumes else {}
        whole |= {"networks": networks} if networks else {}
        used = {name for service in services.values() for name in service.get("secrets", ())}
        for name in sorted(used):
            secret = {"external": True, "name": f"{{{{ secret_names.{name} }}}}"}
            whole.setdefault("secrets", {})[name] = secret
        text = json.dumps(whole, indent=1)
        (self.folder / "compose.yml.j2").write_text(text, encoding="utf-8")
        known = {"tag": "1", "images": {"python": PYTHON}, "settings": {"port": self.port}}
        text = json.dumps({"stack_definition": {**known, **copy.deepcopy(definition)}})
        (self.folder / "definition.yml").write_text("---\n" + text, encoding="utf-8")

    def words(self, *more: str) -> list[str]:
        """Arguments of ansible-playbook for this stack; `more` are as `tag=2` or `--check`."""
        given = [f"stack={self.name}", f"stacks_dir={self.stacks}", *more]
        return [word for one in given for word in ([one] if one[0] == "-" else ["-e", one])]

    def run(self, playbook: str, *more: str) -> Run:
        """A playbook with this stack."""
        return cluster().playbook(playbook, *self.words(*more))

    def release(self, tag: str, *more: str) -> Run:
        return self.run("rolling_update.yml", f"tag={tag}", *more)

    def spec(self, service: str) -> dict[str, Any]:
        return cluster().service(f"{self.name}_{service}")

    def services(self) -> set[str]:
        """The services that Swarm has of the stack, by short name."""
        mine = f"--filter label=com.docker.stack.namespace={self.name}"
        names = cluster().managers[0].run(f"docker service ls {mine} --format '{{{{.Name}}}}'")
        return {name.removeprefix(f"{self.name}_") for name in names.split()}

    def record(self, number: int) -> dict[str, Any]:
        """A recorded release."""
        manager = cluster().managers[0]
        data = manager.docker(f"config inspect {self.name}_release_{number}")[0]["Spec"]["Data"]
        found: dict[str, Any] = json.loads(base64.b64decode(data))
        return found

    def recorded(self) -> list[int]:
        """The numbers of the recorded releases, oldest first."""
        manager, mine = cluster().managers[0], f"--filter name={self.name}_release_"
        names = manager.run(f"docker config ls {mine} --format '{{{{.Name}}}}'")
        return sorted(int(name.rpartition("_")[2]) for name in names.split())

    def remove(self) -> None:
        """The whole stack, with its releases, its volumes and their pins."""
        manager, mine = cluster().managers[0], f"label=com.docker.stack.namespace={self.name}"
        # `stack rm` may fail at a network whose tasks are still stopping, which does no harm.
        labels = manager.run(
            f"docker stack rm {self.name} >/dev/null 2>&1; set -e;"
            f" docker service ls -qf {mine} | xargs -r docker service rm >/dev/null;"
            f" docker config ls -qf {mine} | xargs -r docker config rm >/dev/null;"
            " docker node inspect --format '{{.ID}} {{json .Spec.Labels}}' $(docker node ls -q)"
        )
        for node, found in (line.split(maxsplit=1) for line in labels.splitlines()):
            for label in json.loads(found) or ():
                if label.startswith(f"monsterstack.volume.{self.name}_"):
                    manager.run(f"docker node update --label-rm {label} {node}")
        file = self.folder / "compose.yml.j2"
        if file.exists() and '"volumes"' in file.read_text(encoding="utf-8"):
            remove = f"docker volume ls -qf name=^{self.name}_ | xargs -r docker volume rm"
            for one in cluster().nodes:
                until(lambda one=one: one.run(remove) is not None, 90, "unused volumes")
