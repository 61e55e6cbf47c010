# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What `logs`, `stats`, `exec` and the other live commands do on a node.

A playbook's module imports this file. The command sends it through SSH and never stores it, so it
imports only the standard library of Python 3.9. Every command waits for those imports, so it speaks
HTTP/1.0 to the engine by itself. When the connection ends, it stops what it has started.
"""

from __future__ import annotations

import contextlib
import enum
import json
import os
import signal
import socket
import struct
import sys
import threading
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from io import BufferedReader
    from typing import IO, Any

# A frame's kind and length, as in the engine's own streams.
HEADER = struct.Struct("!B3xI")
CHUNK = 256 * 1024
ENGINE_SECONDS = 15
BACKUP_PROGRAM = "/usr/local/sbin/swarm-backup"
CLONE_NEWNET = 0x40000000


class Frame(enum.IntEnum):
    STDIN = 0  # an empty one ends the input
    STDOUT = 1
    STDERR = 2
    ERROR = 3
    REQUEST = 4
    RESULT = 5
    RESIZE = 6
    HEARTBEAT = 7
    STARTED = 8  # the operation accepts input from now on
    CONTAINER = 9  # a listed container, whose lines follow
    LINE = 10  # a container's ID, a space, and a line with its time


class EngineError(Exception):
    def __init__(self, status: int, body: bytes) -> None:
        text = json.loads(body)["message"] if body[:1] == b"{" else body.decode(errors="replace")
        super().__init__(text)
        self.status = status


def read_frames(stream: IO[bytes]) -> Iterator[tuple[int, bytes]]:
    while len(header := stream.read(HEADER.size)) == HEADER.size:
        kind, size = HEADER.unpack(header)
        if len(data := stream.read(size)) == size:
            yield kind, data


@contextlib.contextmanager
def engine_stream(
    method: str, target: str, body: Any = None, seconds: float | None = None, **headers: str
) -> Iterator[tuple[socket.socket, BufferedReader]]:
    """Send a request, and yield the socket and the response's body."""
    payload = b"" if body is None else json.dumps(body).encode()
    extra = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    head = (
        f"{method} {target} HTTP/1.0\r\nHost: docker\r\n{extra}"
        f"Content-Type: application/json\r\nContent-Length: {len(payload)}\r\n\r\n"
    )
    path = os.environ.get("DOCKER_HOST", "").partition("unix://")[2] or "/var/run/docker.sock"
    with socket.socket(socket.AF_UNIX) as wire, wire.makefile("rb") as response:
        try:
            wire.settimeout(seconds)
            wire.connect(path)
            wire.sendall(head.encode() + payload)
            status = int(response.readline().split()[1])
        except (OSError, IndexError) as problem:
            raise OSError(f"the Docker Engine does not respond ({problem})") from problem
        while response.readline().strip():
            pass
        if status >= 400:
            raise EngineError(status, response.read())
        yield wire, response


def engine(method: str, target: str, body: Any = None, **headers: str) -> Any:
    with engine_stream(method, target, body, ENGINE_SECONDS, **headers) as (_wire, response):
        return json.loads(response.read() or "null")


def find(target: str) -> Any:
    try:
        return engine("GET", target)
    except EngineError as problem:
        if problem.status != 404:
            raise
        return None


def stop_command(execution: str, tty: bool) -> None:
    """Signal a command that still runs. The engine would leave it running."""
    state = engine("GET", f"{execution}/json")
    if state["Running"] and state["Pid"] > 1:
        kill = os.killpg if os.getpgid(state["Pid"]) == state["Pid"] else os.kill
        kill(state["Pid"], signal.SIGHUP if tty else signal.SIGTERM)


def enter_network(pid: int) -> None:
    """Move this thread into the network namespace of a process."""
    import ctypes

    path = f"/proc/{pid}/ns/net"
    if os.path.samefile(path, "/proc/self/ns/net"):
        return
    with open(path, "rb") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET):
            raise OSError(f"cannot enter the task's network: {os.strerror(ctypes.get_errno())}")


class Controller:
    """The connection to the command."""

    def __init__(self) -> None:
        self.gone = threading.Event()
        self._sending = threading.Lock()

    def send(self, kind: int, data: bytes = b"") -> None:
        try:
            with self._sending:
                sys.stdout.buffer.write(HEADER.pack(kind, len(data)) + data)
                sys.stdout.buffer.flush()
        except OSError:
            self.gone.set()

    def spawn(self, work: Callable[..., None], *arguments: Any) -> None:
        """Run `work` in a thread, and report its failure."""

        def guarded() -> None:
            try:
                work(*arguments)
            except Exception as problem:
                self.send(Frame.ERROR, str(problem).encode())

        threading.Thread(target=guarded, daemon=True).start()

    def send_heartbeats(self) -> None:
        while not self.gone.wait(1):
            self.send(Frame.HEARTBEAT)


class Operations:
    """What the command can request. Arguments and results are JSON."""

    def __init__(self, controller: Controller) -> None:
        self._controller, self._send = controller, controller.send
        self._input: socket.socket | None = None
        self._execution = ""
        self._cleanups: list[Callable[[], object]] = []
        self._creating = threading.RLock()

    def get(self, targets: list[str]) -> list[Any]:
        return [find(target) for target in targets]

    def execute(self, container: str, settings: dict[str, Any]) -> int:
        """Run a command in a container, and return its exit code."""
        tty = settings["Tty"]
        created = engine("POST", f"/containers/{container}/exec", settings)
        execution = self._execution = f"/exec/{created['Id']}"
        self._cleanups.append(lambda: stop_command(execution, tty))
        with engine_stream("POST", f"{execution}/start", {"Tty": tty}) as (self._input, output):
            self._send(Frame.STARTED)
            # A command that leaves input unread resets the connection after its last output.
            with contextlib.suppress(ConnectionResetError):
                self._relay(output, framed=not tty)
        while (state := engine("GET", f"{execution}/json"))["ExitCode"] is None or state["Running"]:
            time.sleep(0.05)
        self._cleanups.pop()
        return int(state["ExitCode"])

    def connect(self, container: str, port: int) -> None:
        """Relay one TCP connection to a port of a container."""
        details = engine("GET", f"/containers/{container}/json")
        enter_network(details["State"]["Pid"])
        own = [network["IPAddress"] for network in details["NetworkSettings"]["Networks"].values()]
        # Loopback comes last, because a database may ask such clients for no password.
        for address in filter(None, [*own, "127.0.0.1", "::1"]):
            with contextlib.suppress(OSError):
                self._input = socket.create_connection((address, port), 5)
                break
        if not self._input:
            raise OSError(f"the task does not listen on port {port}")
        self._input.settimeout(None)
        self._send(Frame.STARTED)
        self._relay(self._input.makefile("rb"), framed=False)

    def backup_program(self, words: list[str]) -> int:
        """Send the output of the node's backup program, and return its exit code."""
        import subprocess

        if not os.path.exists(BACKUP_PROGRAM):
            raise OSError("it makes no backups. Set them up with 'monsterstack add-backups'")
        with subprocess.Popen(  # pylint: disable=ansible-bad-function
            [BACKUP_PROGRAM, *words],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        ) as process:
            self._cleanups.append(lambda: os.killpg(process.pid, signal.SIGTERM))
            errors = threading.Thread(target=self._relay_pipe, args=(Frame.STDERR, process.stderr))
            errors.start()
            self._relay_pipe(Frame.STDOUT, process.stdout)
            errors.join()
        self._cleanups.pop()
        return process.returncode

    def _relay_pipe(self, kind: Frame, pipe: IO[bytes] | None) -> None:
        while pipe and (data := pipe.read(CHUNK)):
            self._send(kind, data)

    def stored_logins(self) -> Any:
        """Return the registry logins of the Docker client's configuration file."""
        path = os.path.expanduser("~/.docker/config.json")
        with contextlib.suppress(OSError, ValueError), open(path, "rb") as config:
            return json.load(config).get("auths")
        return None

    def create_service(self, spec: dict[str, Any], headers: dict[str, str]) -> str:
        """Create a service that exists as long as this connection, and return its ID."""
        with self._creating:
            # A request that times out may still create the service.
            self._cleanups.append(lambda: engine("DELETE", f"/services/{spec['Name']}"))
            return str(engine("POST", "/services/create", spec, **headers)["ID"])

    def output(self, container: str) -> int:
        """Send all output of a container, and return its exit code."""
        path = f"/containers/{container}"
        with engine_stream("GET", f"{path}/logs?stdout=1&stderr=1&follow=1") as (_wire, output):
            self._relay(output, framed=True)
        with engine_stream("POST", f"{path}/wait") as (_wire, response):
            return int(json.load(response)["StatusCode"])

    def history(self, listing: str, seconds: float | None, tail: str, grep: str) -> str:
        """Send the listed containers' past lines, and return the node's time before that."""
        now = time.time()
        since = 0 if seconds is None else max(0, now - seconds)
        for container in engine("GET", listing):
            self._send_log(container, f"tail={tail}&since={since:.9f}", grep)
        return f"{now:.9f}"

    def follow(self, listing: str, start: str, cursors: dict[str, str], grep: str) -> None:
        """Send the lines of present and future containers, from their cursors or from `start`."""
        followed: set[str] = set()
        while True:
            started = [item for item in engine("GET", listing) if item["State"] != "created"]
            for container in started:
                if container["Id"] not in followed:
                    query = f"follow=1&since={cursors.get(container['Id'], start)}"
                    self._controller.spawn(self._send_log, container, query, grep)
            followed = {container["Id"] for container in started}
            time.sleep(1)

    def clean_up(self) -> None:
        with self._creating:
            while self._cleanups:
                self._cleanups.pop()()

    def _relay(self, output: BufferedReader, framed: bool) -> None:
        if framed:
            for kind, data in read_frames(output):
                self._send(kind, data)
        else:
            while data := output.read1(CHUNK):
                self._send(Frame.STDOUT, data)

    def _send_log(self, container: dict[str, Any], query: str, grep: str) -> None:
        self._send(Frame.CONTAINER, json.dumps(container).encode())
        target = f"/containers/{container['Id']}/logs?stdout=1&stderr=1&timestamps=1&{query}"
        prefix, wanted = f"{container['Id']} ".encode(), grep.encode()
        try:
            with engine_stream("GET", target) as (_wire, log):
                has_tty = log.peek(1)[:1].isdigit()
                for kind, line in ((1, line) for line in log) if has_tty else read_frames(log):
                    if kind == Frame.ERROR:
                        self._send(Frame.STDERR, line)
                    elif wanted in line or b"\x1b" in line:  # a colour may split the text
                        self._send(Frame.LINE, prefix + line)
        except EngineError as problem:
            if problem.status not in (404, 409):  # Swarm has just removed the container
                self._send(Frame.STDERR, f"{container['Names'][0][1:]}: {problem}".encode())

    def serve(self) -> None:
        try:
            for kind, data in read_frames(sys.stdin.buffer):
                if kind == Frame.REQUEST:
                    self._controller.spawn(self.respond, *json.loads(data))
                else:
                    with contextlib.suppress(OSError, EngineError):  # the command may have ended
                        self._accept_input(kind, data)
        finally:
            self._controller.gone.set()

    def respond(self, operation: str, arguments: dict[str, Any]) -> None:
        operations: dict[str, Callable[..., Any]] = {
            "get": self.get,
            "execute": self.execute,
            "connect": self.connect,
            "backup_program": self.backup_program,
            "stored_logins": self.stored_logins,
            "create_service": self.create_service,
            "output": self.output,
            "history": self.history,
            "follow": self.follow,
        }
        result = operations[operation](**arguments)
        self._send(Frame.RESULT, json.dumps(result).encode())

    def _accept_input(self, kind: int, data: bytes) -> None:
        if kind == Frame.RESIZE:
            engine("POST", f"{self._execution}/resize?{data.decode()}")
        elif self._input and data:
            self._input.sendall(data)
        elif self._input:
            self._input.shutdown(socket.SHUT_WR)


def main() -> None:
    controller = Controller()
    operations = Operations(controller)
    for number in (signal.SIGHUP, signal.SIGTERM):
        signal.signal(number, lambda _number, _frame: controller.spawn(controller.gone.set))
    controller.spawn(operations.serve)
    controller.spawn(controller.send_heartbeats)
    try:
        controller.gone.wait()
        operations.clean_up()
    finally:
        os._exit(0)  # other threads still hold the standard streams


if __name__ == "__main__":
    main()
