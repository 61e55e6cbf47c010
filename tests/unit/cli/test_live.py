"""The live commands and their program for the nodes, with stand-ins for ssh, sudo and Docker."""

import base64
import contextlib
import dataclasses
import http.server
import json
import os
import queue
import shutil
import signal
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import parse_qs

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import node_program
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.containers import (
    SERVICE_LABEL,
    STACK_LABEL,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_program import (
    HEADER,
)
from monsterstack.access import Access
from monsterstack.live import follow, one_off, ps
from monsterstack.live.cluster import Cluster
from monsterstack.live.inventory import Inventory, cache_file
from monsterstack.live.resolve.action_plugins.connection_settings import is_static
from monsterstack.live.ssh import Host, LoginError, Session
from monsterstack.project import Project
from tests.specimens.files import loaded
from tests.unit.cli import test_main
from tests.unit.cli.test_main import write
from tests.unit.cli.test_terminal import MAIN, PATIENCE, ROOT

project = test_main.project  # an autouse fixture

SSH = """#!/bin/sh
while [ "$1" != -- ]; do shift; done
[ "$2" = m1 ] || { echo "No route to host" >&2; exit 255; }
echo "Welcome"; exec sh -c "$3"
"""
SUDO = """#!/bin/sh
until [ "$typed" = "open sesame" ]; do printf %s "$4" >&2; read -r typed || exit; done
shift 6; exec "$@"
"""
LABELS = {SERVICE_LABEL: "shop_web", "com.docker.swarm.task.name": "shop_web.1.t"}
CONTAINER = {"Id": "c", "Labels": LABELS, "State": "running", "Status": "Up", "Created": 0}
TEMPLATE = {
    "ContainerSpec": {"Image": "web", "Secrets": ["key"], "Labels": {STACK_LABEL: "shop"}},
    "Networks": [{"Target": "net", "Aliases": ["web"]}],
}
SERVICE = {"Name": "shop_web", "Labels": {STACK_LABEL: "shop"}, "TaskTemplate": TEMPLATE}


def frame(data, stream=1):
    return HEADER.pack(stream, len(data)) + data


def task(second, state, desired="running", node="n", **status):
    return {
        "ID": str(second),
        "ServiceID": "s",
        "Slot": 1,
        "NodeID": node,
        "CreatedAt": f"2026-01-01T00:00:0{second}.123456789Z",
        "DesiredState": desired,
        "Status": {"State": state, "ContainerStatus": {"ContainerID": "c"}, **status},
        "Spec": TEMPLATE,
    }


class Handler(http.server.BaseHTTPRequestHandler):
    """Responds from `routes`: with JSON, by a function, or with 503 for a missing route."""

    def do_GET(self):
        path, _mark, self.query = self.path.partition("?")
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        route = self.server.routes.get(path)
        with contextlib.suppress(OSError):
            self.wfile.write(b"HTTP/1.0 %d -\r\n\r\n" % (503 if route is None else 200))
            if callable(route):
                route(self)
            else:
                self.wfile.write(json.dumps(route).encode())

    def do_POST(self):
        self.do_GET()

    def do_DELETE(self):
        self.server.deleted.put(self.path)
        self.wfile.write(b"HTTP/1.0 200 -\r\n\r\n")


def echo(request):
    request.wfile.write(frame(b"warning\n", 2))
    while data := request.rfile.read1(30000):
        request.wfile.write(frame(data))


def print_and_wait(request):
    request.wfile.write(frame(b"started\n"))
    request.rfile.read()


@pytest.fixture
def engine(monkeypatch):
    with (
        tempfile.TemporaryDirectory() as folder,  # a socket's path must be short
        socketserver.ThreadingUnixStreamServer(f"{folder}/engine", Handler) as server,
    ):
        monkeypatch.setenv("DOCKER_HOST", f"unix://{folder}/engine")
        server.daemon_threads, server.deleted = True, queue.Queue()
        server.routes = {
            "/version": {},
            "/nodes": [],
            "/configs": [],
            "/info": {"Swarm": {"NodeID": "n"}},
            "/tasks": [task(1, "running")],
            "/services": [{"ID": "s", "Spec": SERVICE}],
            "/services/create": {"ID": "job"},
            "/containers/json": [CONTAINER | {"Image": "web"}],
            "/containers/c/json": {
                "State": {"Pid": os.getpid()},
                "NetworkSettings": {"Networks": {}},
            },
            "/containers/c/exec": {"Id": "e"},
            "/exec/e/start": echo,
            "/exec/e/json": {"Running": False, "ExitCode": 7},
        }
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield server
        server.shutdown()


@pytest.fixture
def hosts(tmp_path, engine):  # noqa: ARG001
    """The manager m1, whose sudo needs a password, and the unreachable worker w1."""
    for name, text in (("ssh", SSH), ("sudo", SUDO)):
        write(tmp_path / name, text).chmod(0o755)
    unset = ["port", "remote_user", "private_key_file", "host_key_checking"]
    ssh = dict.fromkeys([*unset, "ssh_args", "ssh_common_args", "ssh_extra_args"])
    ssh |= {"ssh_executable": f"{tmp_path}/ssh", "timeout": PATIENCE}
    sudo = {"become_exe": f"{tmp_path}/sudo", "become_flags": "-H -S -n"}
    sudo["become_pass"] = "open sesame"
    return [
        Host(name, name == "m1", sys.executable, ssh | {"host": name}, sudo)
        for name in ("w1", "m1")
    ]


@pytest.fixture
def start(hosts):
    rows = [json.dumps({"stacks": ["shop"], "host": dataclasses.asdict(host)}) for host in hosts]
    program = (
        "from monsterstack.live import follow, inventory; follow.RETRY_SECONDS = 0.2; "
        f"inventory._resolve = lambda *_: '\\n'.join({rows}); {MAIN}"
    )
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    with contextlib.ExitStack() as processes:

        def start_command(line, *words, **streams):
            command = [sys.executable, "-c", program, *line.split(), *words]
            process = subprocess.Popen(command, **pipes | streams)
            watchdog = threading.Timer(PATIENCE, process.kill)
            watchdog.start()
            processes.enter_context(process)
            processes.callback(process.kill)
            processes.callback(watchdog.cancel)
            return process

        yield start_command


@pytest.fixture(autouse=True)
def _own_cache(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))


def test_exec_passes_bytes_and_the_exit_code(start):
    process, data = start("exec web -- cat"), os.urandom(3_000_000)
    output, errors = process.communicate(data)
    assert (process.returncode, output == data) == (7, True), errors
    assert errors.endswith(b"warning\n")


@pytest.mark.parametrize("code", [130, 141, -9], ids=["Ctrl-C", "closed pipe", "killed"])
def test_an_interrupted_exec_stops_its_command(start, engine, code):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, start_new_session=True) as command:
        engine.routes["/exec/e/start"] = print_and_wait
        engine.routes["/exec/e/json"] = {"Running": True, "Pid": command.pid}
        process = start("exec web -- cat")
        assert process.stdout.readline() == b"started\n"
        if code == 141:
            process.stdout.close()
        else:
            process.send_signal(signal.SIGINT if code == 130 else signal.SIGKILL)
        assert (process.wait(), command.wait(PATIENCE)) == (code, -signal.SIGTERM)


@pytest.mark.parametrize("password", ["", "wrong"])
def test_sudo_without_the_right_password_is_not_tried_again(hosts, password):
    for attempt in (password, "open sesame"):
        hosts[1].sudo["become_pass"] = attempt
        with pytest.raises(LoginError):
            Session(hosts[1])


FAILURES = {
    "run web ls -l": (2, b"web -- ls"),
    "shell wbe": (1, b" web?"),
    "run wbe -- true": (1, b" web?"),
    "ps -s shpo": (1, b" shop?"),
    "shell web --node m11": (1, b" m1?"),
    "shell web --node w1": (255, b"w1: No route"),
}


@pytest.mark.parametrize("line", FAILURES)
def test_an_error_suggests_the_closest_name_or_names_the_unreachable_node(start, line):
    process, (code, text) = start(line), FAILURES[line]
    assert text in process.communicate()[1]
    assert process.returncode == code


def test_ps_calls_the_nodes_by_their_inventory_names(start, engine):
    engine.routes["/nodes"] = [
        {"ID": key, "Description": {"Hostname": f"vps-{key}"}, "Status": status}
        for key, status in {
            "n": {"State": "ready", "Addr": "10.0.0.1"},
            "o": {"State": "down", "Addr": "w1"},  # the stand-in's SSH address
            "p": {"State": "down", "Addr": "10.0.0.3"},
        }.items()
    ]
    view = json.loads(start("ps --json").communicate()[0])
    assert ([row["node"] for row in view["tasks"]], view["missing"]) == (["m1"], ["w1", "vps-p"])


def test_ps_claims_nothing_about_the_quorum_of_a_manager_that_is_only_slow(
    hosts, engine, monkeypatch
):
    impatient = Path(node_program.__file__).read_bytes().replace(b"SECONDS = 15", b"SECONDS = 3")
    monkeypatch.setattr(Session.__init__, "__defaults__", (lambda: impatient,))
    engine.routes["/services"] = lambda request: request.rfile.read()
    view = ps.Tasks(Cluster(SimpleNamespace(hosts=hosts), "shop"), "", False).read()
    assert (view.document["quorum"], len(view.document["tasks"])) == (None, 1)
    assert view.lines[-1].startswith("! No manager has responded in time")


def test_ps_without_a_quorum_lists_containers(start, engine):
    del engine.routes["/services"]
    view = json.loads(start("ps --json").communicate()[0])
    assert (view["quorum"], view["missing"]) == (False, ["w1"])
    assert [(row["service"], row["slot"], row["node"]) for row in view["tasks"]] == [
        ("web", 1, "m1")
    ]


@pytest.mark.parametrize(("newest", "shown"), [("running", ["3"]), ("starting", ["3", "2"])])
def test_ps_shows_the_last_failure_until_a_task_runs(newest, shown):
    tasks = [*(task(n, "failed", "shutdown", Err="exit") for n in (1, 2)), task(3, newest)]
    assert [row.id for row in ps.listed_tasks(tasks, {"s": "web"}, {}, False)] == shown


@pytest.mark.waits
def test_followed_logs_need_no_quorum_resume_without_repeats_and_are_escaped(start, engine):
    written = [(1, b"first"), (2, b"\x1b[2Jsame\r\x07")]

    def log(request):
        since = float(parse_qs(request.query)["since"][0])
        for second, text in written:
            if second >= since:
                request.wfile.write(frame(b"1970-01-01T00:00:0%d.000000000Z %s\n" % (second, text)))

    def read(count):
        return [process.stdout.readline().partition(b" | ")[2] for _line in range(count)]

    del engine.routes["/services"]
    engine.routes["/containers/c/logs"] = log
    process = start("logs -f")
    assert read(2) == [b"first\n", b"same\\r\\x07\n"]
    containers = engine.routes.pop("/containers/json")
    assert any(line.startswith(b"m1:") for line in process.stderr)
    written += [written[1], (3, b"last")]
    engine.routes["/containers/json"] = containers
    assert read(2) == [b"same\\r\\x07\n", b"last\n"]


def test_a_cursor_keeps_lines_whose_times_are_out_of_order():
    cursor = follow.Cursor()
    lines = [{"when": f"1970-01-01T00:00:05.00000000{n}Z", "text": ""} for n in (3, 1, 2)]
    assert all(map(cursor.advance, lines[:2]))
    assert cursor.resume() == "5.000000003"
    assert list(map(cursor.advance, lines)) == [False, False, True]


def test_a_job_is_removed_even_if_the_command_is_killed(start, engine):
    engine.routes["/containers/c/logs"] = print_and_wait
    process = start("run web -- true")
    assert process.stdout.readline() == b"started\n"
    assert engine.deleted.empty()
    process.kill()
    assert engine.deleted.get(timeout=PATIENCE).startswith("/services/shop_web-run-")


@pytest.fixture
def created(engine):
    """The bodies that created a job or an execution. Both end with the exit code 0."""

    def create(request):
        bodies.append(json.loads(request.body))
        request.wfile.write(b'{"ID": "job", "Id": "e"}')

    bodies = []
    engine.routes |= {
        "/services/create": create,
        "/containers/c/exec": create,
        "/containers/c/logs": lambda _request: None,
        "/containers/c/wait": {"StatusCode": 0},
        "/exec/e/json": {"Running": False, "ExitCode": 0},
    }
    return bodies


@pytest.mark.parametrize("name", ["exec", "run"])
def test_arguments_keep_their_line_breaks(start, created, name):
    words = ["python3", "-c", "if True:\r\n\tprint('a')\n"]
    process = start(f"{name} web --", *words, stdin=subprocess.DEVNULL)
    assert process.wait() == 0, process.stderr.read()
    (body,) = created
    assert (body.get("Cmd") or body["TaskTemplate"]["ContainerSpec"]["Args"]) == words


@pytest.mark.parametrize(
    ("option", "image"), [("--release 2", "migrations:2"), ("", "migrations:1")]
)
def test_run_starts_a_job_that_has_no_service(start, engine, created, option, image):
    engine.routes |= {"/configs": loaded(9, "jobs.json")["configs"], "/secrets": []}
    process = start(f"run {option} migrate -- alembic downgrade 0002", stdin=subprocess.DEVNULL)
    assert process.wait() == 0, process.stderr.read()
    container = created[0]["TaskTemplate"]["ContainerSpec"]
    assert (container["Image"], container["Args"]) == (image, ["alembic", "downgrade", "0002"])


@pytest.mark.parametrize("source", ["file", "closed pipe", "open pipe"])
@pytest.mark.parametrize(("text", "code", "jobs"), [("hello", 2, 0), ("", 0, 1)])
def test_run_starts_a_job_only_if_standard_input_is_empty(
    start, created, tmp_path, source, text, code, jobs
):
    with write(tmp_path / "input", text).open() as file:
        process = start("run web -- wc -c", stdin=file if source == "file" else subprocess.PIPE)
    if source != "file":
        os.write(process.stdin.fileno(), text.encode())
    if source == "closed pipe":
        process.stdin.close()
    assert (process.wait(), len(created)) == (code, jobs)


def test_input_that_arrives_after_the_start_fails_the_run(start, engine, created):
    engine.routes["/containers/c/logs"] = lambda _request: os.write(process.stdin.fileno(), b"late")
    process = start("run web -- wc -c")
    assert (process.wait(), len(created), engine.deleted.qsize()) == (2, 1, 1)


def test_a_job_that_must_pull_gets_its_registrys_login(start, engine, tmp_path, monkeypatch):
    def create(request):
        logins.append(json.loads(base64.urlsafe_b64decode(request.headers["X-Registry-Auth"])))
        request.wfile.write(b'{"ID": "job"}')

    logins, stored = [], {"other.test": b"other:no", "https://index.docker.io/v1/": b"ops:sesame"}
    auths = {name: {"auth": base64.b64encode(login).decode()} for name, login in stored.items()}
    write(tmp_path / ".docker/config.json", json.dumps({"auths": auths}))
    monkeypatch.setenv("HOME", str(tmp_path))
    engine.routes |= {"/services/create": create, "/containers/c/logs": print_and_wait}
    assert start("run web -- true").stdout.readline() == b"started\n"
    assert [(login["username"], login["password"]) for login in logins] == [("ops", "sesame")]


def test_a_job_has_the_secrets_and_gets_no_traffic():
    job = one_off.job_spec(SERVICE | {"EndpointSpec": {"Ports": [80]}}, ["ls"], "n")
    assert job["TaskTemplate"]["ContainerSpec"]["Secrets"] == ["key"]
    assert job["TaskTemplate"]["Networks"] == [{"Target": "net"}]
    assert "EndpointSpec" not in job
    assert STACK_LABEL not in json.dumps(job)


@pytest.mark.parametrize(("state", "chosen"), [("ready", "a"), ("down", "b")])
def test_a_job_runs_beside_a_running_task(state, chosen):
    nodes = [
        {"ID": name, "Status": {"State": status}, "Spec": {"Availability": "active"}}
        for name, status in (("a", state), ("b", "ready"))
    ]
    tasks = [task(1, "running", node="a"), task(2, "failed", node="b")]
    assert one_off.choose_node(tasks, nodes) == chosen


@pytest.mark.skipif(sys.platform != "linux", reason="nodes run Linux")
def test_forward_delivers_a_response_after_the_clients_end_of_input(start):
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(PATIENCE)
        process = start(f"forward web 0:{server.getsockname()[1]}")
        port = int(process.stdout.readline().split()[1].partition(b":")[2])
        with socket.create_connection(("127.0.0.1", port), PATIENCE) as client:
            client.sendall(b"ping")
            client.shutdown(socket.SHUT_WR)
            with server.accept()[0] as peer, peer.makefile("rb") as request:
                peer.sendall(request.read().upper())
            with client.makefile("rb") as response:
                assert response.read() == b"PING"


def test_the_cache_key_depends_on_files_options_and_the_environment(monkeypatch):
    found = Project.find()
    files = [cache_file(found, Access()), cache_file(found, Access((("-u", "other"),)))]
    assert files[0] == cache_file(found, Access())
    write(found.root / "inventory/group_vars/all.yml", "a: \"{{ lookup('env', 'STAGE') }}\"")
    files.append(cache_file(found, Access()))
    monkeypatch.setenv("STAGE", "other")
    assert len({*files, cache_file(found, Access())} - {None}) == 4


@pytest.mark.parametrize("text", ["$ANSIBLE_VAULT;", "#!/bin/sh", "plugin: x"])
def test_an_encrypted_or_dynamic_inventory_is_not_cached(text):
    write(Project.find().root / "inventory/more", text)
    assert cache_file(Project.find(), Access()) is None


ADDRESSES = {
    "{{ plain }}": True,
    "{{ lookup('env', 'HOST') }}": True,
    "{{ ansible_host }}": True,
    "{{ lookup('file', 'host') }}": False,
    "{{ nested.hosts[0] }}": False,
    "{{ hidden }}": False,
    "{{ hostvars.m2.plain }}": False,
}


@pytest.mark.parametrize("address", ADDRESSES)
def test_only_the_variables_that_a_setting_uses_prevent_caching(address):
    others = {"plain": "a", "hidden": "b", "nested": {"hosts": ["{{ q('pipe', 'host') }}"]}}
    assert is_static({"ansible_host": address, **others}, {"hidden"}) == ADDRESSES[address]


@pytest.mark.waits
@pytest.mark.parametrize("secret", ["token", "ansible_port", "inline"])
def test_the_example_project_is_cached_unless_a_setting_is_encrypted(secret, tmp_path, monkeypatch):
    def encrypted(text):
        return VaultLib().encrypt(text, VaultSecret(b"sesame")).decode()

    root = shutil.copytree(ROOT / "examples/project", tmp_path / "example")
    monkeypatch.chdir(root)
    write(root / ".vault-password", "sesame")
    write(root / "inventory/hosts.yml", "managers: {hosts: {m1: {ansible_host: m1.invalid}}}")
    inline = f"ansible_ssh_extra_args: !vault {json.dumps(encrypted('-4'))}"
    text = inline if secret == "inline" else encrypted(f"{secret}: 2222")
    write(root / "inventory/group_vars/all/vault.yml", text)
    assert Inventory.load(Project.find(), Access()).cache.exists() == (secret == "token")


@pytest.mark.waits
@pytest.mark.parametrize("option", ["--vault-password-file", "--become-password-file"])
def test_ansible_resolves_the_settings_and_no_password_is_stored(option, tmp_path):
    found = Project.find()
    variables = {
        "ansible_ssh_executable": "/bin/false",
        "ansible_port": 2222,
        "ansible_ssh_common_args": "-J {{ inventory_hostname }}.invalid",
        "stacks": ["edge", "shop"],
    }
    write(found.root / "inventory/hosts.yml", json.dumps({"managers": {"hosts": {"m": variables}}}))
    if "vault" in option:
        vault = VaultLib().encrypt("ansible_become_password: sesame", VaultSecret(b"sesame"))
        write(found.root / "inventory/group_vars/all.yml", vault.decode())
    access = Access(((option, str(write(tmp_path / "password", "sesame"))), ("-u", "ops")))
    inventory = Inventory.load(found, access)
    (host,) = inventory.hosts
    assert (inventory.stacks, host.is_manager, host.sudo_password) == (["shop"], True, "sesame")
    assert {"m", "Port=2222", 'User="ops"', "m.invalid"} <= set(host.command(["id"]))
    assert "sesame" not in str(host.command(["id"]))
    stored = [file for file in (tmp_path / "cache").rglob("*") if file.is_file()]
    assert {file.parent.name for file in stored} <= {"bytecode"}
    assert not any(b"sesame" in file.read_bytes() for file in stored)
