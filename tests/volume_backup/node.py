"""A node for the program swarm-backup: its files below a folder, and a stand-in for Docker's API.

Volumes are real folders, and a command in a container is a real process.
"""

import json
import os
import platform
import shutil
import socketserver
import subprocess
import sys
import tempfile
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, Self

from tests.volume_backup.cheap_key import cheapen

PROGRAM = Path(__file__).resolve().parents[2] / "roles/volume_backup/files/launcher.py"
STACK = "com.docker.stack.namespace"
CONFIG = {
    "password": "the password of the tests",
    "environment": {},
    "ssh_key": "",
    "known_hosts": "",
    "keep": {"last": 1},
    "keep_removed": 86400,
    "exclude": [],
    "max_age": 3600,
    "connect_timeout": 60,
    "hook_timeout": 60,
    "delay": 0,
    "skew": 600,
    "schedules": {},
}


class Node:
    """Use it as a context manager."""

    def __init__(self, **config: Any) -> None:
        self.root = Path(tempfile.mkdtemp(prefix="node"))  # short: a socket's path has a limit
        self.config = {**CONFIG, "repository": str(self.root / "repository"), **config}
        self.volumes: dict[str, dict[str, Any]] = {}
        self.containers: list[dict[str, Any]] = []
        self.services: list[dict[str, Any]] = []
        self.pids: dict[str, int] = {}
        self.nodes = [platform.node()]
        self.commands: list[dict[str, Any]] = []
        self.environment = {**os.environ, "SWARM_BACKUP_ROOT": str(self.root)}
        (self.root / "etc/swarm-backup/stacks").mkdir(parents=True)
        (self.root / "var/run").mkdir(parents=True)
        (self.root / "proc").symlink_to("/proc")
        self.configure()
        node = self

        class Handler(BaseHTTPRequestHandler):
            def log_message(self, *_arguments: Any) -> None: ...

            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                answer = node.respond(self.command, self.path, json.loads(body or "{}"))
                raw = isinstance(answer, bytes)
                self.send_response(404 if answer is None else 200)
                self.send_header("Content-Type", "text/plain" if raw else "application/json")
                self.end_headers()
                if answer is not None:  # the client closes the connection after a 404
                    self.wfile.write(answer if raw else json.dumps(answer).encode())

            do_POST = do_DELETE = do_GET  # noqa: N815

        path = str(self.root / "var/run/docker.sock")
        self.server = socketserver.ThreadingUnixStreamServer(path, Handler)
        self.server.daemon_threads = True
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self.server.shutdown()
        self.server.server_close()
        shutil.rmtree(self.root)

    def respond(self, method: str, path: str, body: dict[str, Any]) -> Any:
        match method, path.split("/")[1:]:
            case "GET", ["volumes"]:
                return {"Volumes": list(self.volumes.values())}
            case "GET", ["nodes"]:
                return [{"Description": {"Hostname": name}} for name in self.nodes]
            case "GET", ["services" | "services?status=true"]:
                return self.services
            case "POST", ["volumes", "create"]:
                self.volume(body["Name"], stack="")
                return self.volumes[body["Name"]]
            case "DELETE", ["volumes", name] if name in self.volumes:
                shutil.rmtree(self.volumes.pop(name)["Mountpoint"])
                return b""
            case "GET", ["containers", name, "json"] if name in self.pids:
                return {"State": {"Pid": self.pids[name]}, "Image": "sha256:1", "Config": {}}
            case "GET", ["containers", query]:
                return [
                    one for one in self.containers if "all" in query or one["State"] == "running"
                ]
            case "POST", ["containers", _container, "exec"]:
                self.commands.append({"Cmd": body["Cmd"], "Running": False})
                return {"Id": len(self.commands) - 1}
            case "POST", ["exec", number, "start"]:
                command = self.commands[int(number)]
                command["Running"] = True
                done = subprocess.run(
                    command["Cmd"], cwd=self.root, capture_output=True, check=False
                )
                command.update(Running=False, ExitCode=done.returncode)
                return done.stdout + done.stderr
            case "GET", ["exec", number, "json"] if number.isdigit():
                return self.commands[int(number)]
        return None

    def volume(self, name: str, stack: str = "shop", **more: Any) -> Path:
        """A new volume's folder."""
        folder = self.root / "volumes" / name / "_data"
        folder.mkdir(parents=True)
        self.volumes[name] = {
            "Name": name,
            "Driver": "local",
            "Mountpoint": str(folder),
            "CreatedAt": "2020-01-01T00:00:00Z",
            "Labels": {STACK: stack} if stack else None,
            **more,
        }
        return folder

    def container(self, volume: str, service: str = "shop_db", slot: int = 1, **more: Any) -> None:
        """One that mounts a volume, or a host path. `more` are keys of the mount."""
        labels = {
            STACK: "shop",
            "com.docker.swarm.service.name": service,
            "com.docker.swarm.task.name": f"{service}.{slot}.id",
        }
        mounts = [{"Source" if volume.startswith("/") else "Name": volume, **more}]
        self.containers.append(
            {"Id": service, "State": "running", "Created": 1, "Labels": labels, "Mounts": mounts}
        )

    def hooks(self, volume: str, **commands: str) -> None:
        """Shell commands of the service shop_db, which run in the node's folder."""
        entry = {key: ["sh", "-c", text] for key, text in commands.items()}
        entries = [{"name": volume, "service": "shop_db", **entry}]
        (self.root / "etc/swarm-backup/stacks/shop.json").write_text(json.dumps(entries))

    def configure(self, file: str = "config.json", **changes: Any) -> None:
        (self.root / "etc/swarm-backup" / file).write_text(json.dumps({**self.config, **changes}))

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [sys.executable, PROGRAM, *arguments],
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run(self, *arguments: str, code: int = 0) -> str:
        """The program's output; it must exit with `code`."""
        with self.start(*arguments) as process:
            output = process.communicate(timeout=600)[0]
        assert process.returncode == code, output
        return output

    def install_with_real_key(self, code: int = 0, **changes: Any) -> str:
        self.configure("config.json.new", **changes)
        return self.run("install", "create", code=code)

    def install(self, code: int = 0, **changes: Any) -> str:
        output = self.install_with_real_key(code, **changes)
        config = self.config | changes
        if code == 0 and config["repository"].startswith("/"):
            cheapen(Path(config["repository"]), config["password"])
        return output

    def snapshots(self) -> list[dict[str, Any]]:
        return list(json.loads(self.run("snapshots"))["snapshots"])

    def status(self, job: str) -> dict[str, Any]:
        return dict(json.loads((self.root / f"var/lib/swarm-backup/{job}.status").read_text()))
