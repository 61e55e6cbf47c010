"""Fixtures that run real modules against a mock engine."""

import json
import re
import socketserver
import sys
import threading
from http.server import BaseHTTPRequestHandler
from types import SimpleNamespace
from urllib.parse import parse_qs, unquote, urlsplit

import pytest

from tests.unit.playing import ansible_playbook
from tests.unit.stand_ins import OURS


class Api(BaseHTTPRequestHandler):
    """An engine: answers from `routes`, by default an empty list, and notes all requests."""

    def log_message(self, *args):
        pass

    def do_GET(self):
        url = urlsplit(self.path)
        sent = self.rfile.read(int(self.headers["Content-Length"] or 0))
        call = SimpleNamespace(
            route=f"{self.command} {re.sub(r'^/v1[.][0-9]+', '', unquote(url.path))}",
            query=parse_qs(url.query),
            headers=self.headers,
            body=json.loads(sent or "null"),
        )
        self.server.calls.append(call)
        answer = self.server.routes.get(call.route, [])
        answer = answer(call) if callable(answer) else answer
        status, answer = answer if isinstance(answer, tuple) else (200, answer)
        data = answer if isinstance(answer, bytes) else json.dumps(answer).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_POST(self):
        self.do_GET()

    def do_DELETE(self):
        self.do_GET()


@pytest.fixture
def engine(tmp_path):
    with socketserver.ThreadingUnixStreamServer(str(tmp_path / "s"), Api) as server:
        server.daemon_threads, server.routes, server.calls = True, {}, []
        server.asked = lambda start: [one for one in server.calls if one.route.startswith(start)]
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


def task_of(module, options, arguments=None):
    if isinstance(options, str):
        options = {"call": options, "arguments": arguments or {}}
    return {f"{OURS}.{module}": options}


@pytest.fixture
def play(tmp_path):
    """Runs {register: (module, options)} on m1, or {register: expression}; returns the results.

    A typed function is (module, call, arguments). Hosts named m… are managers.
    """

    def run(tasks, hosts=None, words=()):
        groups = {"managers": {"hosts": {}}, "workers": {"hosts": {}}}
        for name, variables in (hosts or {"m1": {}}).items():
            groups["managers" if name[0] == "m" else "workers"]["hosts"][name] = variables
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        groups["managers"]["hosts"]["m1"] = {**groups["managers"]["hosts"]["m1"], **local}
        steps = [
            {"ansible.builtin.set_fact": {f"__{name}": f"{{{{ {task} }}}}"}}
            if isinstance(task, str)
            else {**task_of(*task), "register": f"__{name}", "ignore_errors": True}
            for name, task in tasks.items()
        ]
        results = "{{ {" + ", ".join(f"'{name}': __{name}" for name in tasks) + "} | to_json }}"
        steps.append({"ansible.builtin.copy": {"content": results, "dest": str(tmp_path / "out")}})
        socket = {f"group/{OURS}.engine": {"docker_host": f"unix://{tmp_path}/s"}}
        one = {"hosts": "m1", "gather_facts": False, "module_defaults": socket, "tasks": steps}
        (tmp_path / "play.json").write_text(json.dumps([one]))
        (tmp_path / "hosts.json").write_text(json.dumps(groups))
        given = ("-i", tmp_path / "hosts.json", tmp_path / "play.json", *words)
        done = ansible_playbook(*given, timeout=300)
        assert done.returncode == 0, done.stdout
        return SimpleNamespace(**json.loads((tmp_path / "out").read_text()))

    return run
