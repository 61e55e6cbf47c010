"""Runs the stack's image in Linux namespaces, with the traits of Swarm that matter to it.

A task has a read-only root, no capabilities and a new address at each start. The resolver knows
only healthy tasks, and forgets a task before it gets SIGTERM.
"""

import contextlib
import itertools
import json
import os
import shlex
import signal
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path

GATEWAY = "192.0.2.1"
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/bin:/usr/sbin"}
CONFINED = ("setpriv", "--reuid=999", "--regid=999", "--clear-groups", "--bounding-set=-all")
START = """
read -r connected
ip link set lo up; ip address add {address}/24 dev eth0; ip link set eth0 up
hostname {hostname}
mount --bind -o ro {root} {root}; cd {root}
mount -t proc proc proc
for folder in tmp dev/shm; do mount -t tmpfs -o noexec tmpfs $folder; done
mount --bind {volume} data; mount --bind {secrets} run/secrets; mount --bind {shared} repository
mount --bind -o ro {origin} restore-from
exec chroot . "$@"
"""


def ip(*commands):
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def until(condition, seconds=180, pause=1):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s"
        time.sleep(pause)
    return result


class Task:
    def __init__(self, swarm, node, service, command, environment, secrets):
        number = next(swarm.numbers)
        self.node, self.service, self.hostname = node, service, f"{service}-{node}"
        self.address, self.link = f"192.0.2.{number}", f"task{number}"
        self.environment, self.withdrawn = {**ENVIRONMENT, **environment}, False
        self.log = swarm.folder / f"{number:03}-{self.hostname}.log"
        (folder := swarm.folder / f"secrets-{number}").mkdir()
        for name, value in secrets.items():
            (folder / name).write_text(value)
        paths = {"root": swarm.root, "volume": swarm.volume(node), "shared": swarm.volume("shared")}
        paths["origin"] = swarm.volume("origin")
        quoted = {key: shlex.quote(str(path)) for key, path in {**paths, "secrets": folder}.items()}
        script = START.format(address=self.address, hostname=self.hostname, **quoted)
        isolated = ("unshare", "--net", "--mount", "--pid", "--uts", "--ipc", "--fork")
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                [*isolated, "sh", "-ec", script, "sh", *CONFINED, *command],
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                env=self.environment,
            )
        children = ["pgrep", "--parent", str(self.process.pid)]
        self.pid = int(until(lambda: subprocess.run(children, capture_output=True).stdout, 30, 0.1))
        bridge = swarm.bridge(node)
        ip(f"link add {self.link} master {bridge} up type veth peer name eth0 netns {self.pid}")
        with self.process.stdin as connected:
            connected.write(b"\n")

    @property
    def names(self):
        stack = "shop" if self.node == "app" else "postgres"
        return self.hostname, self.service, f"tasks.{stack}_{self.service}"

    @property
    def running(self):
        return self.process.poll() is None

    @property
    def healthy(self):
        checked = Path(f"/proc/{self.pid}/root/tmp/healthy")
        return self.running and (self.service != "member" or os.path.exists(checked))

    @property
    def enter(self):
        spaces = ("-m", "-u", "-i", "-n", "-p", "-r", "-w")
        return ["nsenter", f"--target={self.pid}", *spaces, *CONFINED]

    def run(self, *command, text=""):
        return subprocess.run(
            [*self.enter, *command],
            input=text,
            capture_output=True,
            text=True,
            env=self.environment,
            timeout=400,
        )

    @contextlib.contextmanager
    def blocking(self, port):
        """Drop the packets that this task sends to a port."""
        nft = ("nsenter", f"--target={self.pid}", "-n", "nft")
        chain = f"chain out {{ type filter hook output priority 0; tcp dport {port} drop; }}"
        subprocess.run([*nft, f"table ip blocked {{ {chain}; }}"], check=True)
        try:
            yield
        finally:
            subprocess.run([*nft, "delete table ip blocked"], check=True)

    def output(self, *command, text=""):
        done = self.run(*command, text=text)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def admin(self, command, **request):
        return json.loads(self.output("pgcluster", command, text=json.dumps(request)))

    def rejection(self, command, **request):
        done = self.run("pgcluster", command, text=json.dumps(request))
        assert done.returncode == 1, done.stdout
        assert "Traceback" not in done.stderr
        return done.stderr


class Swarm:
    def __init__(self, root, folder):
        self.root, self.folder = root, folder
        self.numbers, self.tasks, self.cut_off, self._nodes = itertools.count(2), [], set(), set()
        ip("link set lo up", "link add hub address 02:00:00:00:00:01 up type bridge")
        ip(f"address add {GATEWAY}/24 dev hub")
        self._resolver = socket.socket(type=socket.SOCK_DGRAM)
        self._resolver.bind((GATEWAY, 53))
        self._resolver.settimeout(1)
        threading.Thread(target=self._answer_queries, daemon=True).start()

    def close(self):
        self.stop(self.tasks, signal.SIGKILL)
        self._resolver.close()

    def volume(self, node):
        (folder := self.folder / node).mkdir(exist_ok=True)
        os.chown(folder, 999, 999)
        return folder

    def bridge(self, node):
        if node not in self._nodes:
            self._nodes.add(node)
            ip(
                f"link add br-{node} up type bridge",
                f"link add to-{node} master hub up type veth peer name from-{node}",
                f"link set from-{node} master br-{node} up",
            )
        return f"br-{node}"

    def start(self, node, service, command, environment=None, secrets=None):
        self.tasks.append(Task(self, node, service, command, environment or {}, secrets or {}))
        return self.tasks[-1]

    def on(self, node):
        return [task for task in self.tasks if task.node == node and task.running]

    def stop(self, tasks, number=signal.SIGTERM):
        for task in tasks:
            task.withdrawn = True
        if number == signal.SIGTERM:
            time.sleep(2)
        for task in tasks:
            if task.running:
                os.kill(task.pid, number)
        for task in tasks:
            try:
                task.process.wait(60 if task.service == "member" else 5)  # the grace periods
            except subprocess.TimeoutExpired:
                self.stop([task], signal.SIGKILL)

    @contextlib.contextmanager
    def partition(self, node):
        ip(f"link set to-{node} nomaster")
        self.cut_off.add(node)
        try:
            yield
        finally:
            self.cut_off.remove(node)
            ip(f"link set to-{node} master hub")

    def kill(self, node):
        """End a node's tasks without a last packet. Unlike a power loss, the page cache stays."""
        ip(*(f"link set {task.link} nomaster" for task in self.on(node)))
        self.stop(self.on(node), signal.SIGKILL)

    def _addresses(self, name):
        return [
            task.address
            for task in self.tasks
            if name in task.names
            and not (task.withdrawn or task.node in self.cut_off)
            and task.healthy
        ]

    def _answer_queries(self):
        while self._resolver.fileno() >= 0:
            with contextlib.suppress(OSError):
                query, client = self._resolver.recvfrom(512)
                self._resolver.sendto(self._answer(query), client)

    def _answer(self, query):
        """Return the response to a DNS query (RFC 1035, section 4.1)."""
        labels, end = [], 12
        while length := query[end]:
            labels.append(query[end + 1 : end + 1 + length].decode())
            end += 1 + length
        known = self._addresses(".".join(labels))
        addresses = known if query[end + 1 : end + 3] == b"\0\1" else []
        header = struct.pack("!5H", 0x8180 if known else 0x8183, 1, len(addresses), 0, 0)
        record = struct.pack("!3HIH", 0xC00C, 1, 1, 600, 4)
        records = b"".join(record + socket.inet_aton(address) for address in addresses)
        return query[:2] + header + query[12 : end + 5] + records
