"""The Alertmanager configuration of stacks/monitoring, run by the real programs on loopback."""

import contextlib
import email
import email.policy
import json
import queue
import socket
import socketserver
import subprocess
import threading
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import jinja2
import pytest
import yaml

STACK = Path(__file__).parents[2] / "stacks/monitoring"


def configuration(folder, **inventory):
    """The secret `alertmanager` of definition.yml as a file."""
    definition = yaml.safe_load((STACK / "definition.yml").read_text())["stack_definition"]
    jinja = jinja2.Environment(undefined=jinja2.StrictUndefined)
    jinja.filters["to_json"] = json.dumps
    inventory.setdefault("stack_env", {"WATCHDOG": "false"})
    text = jinja.from_string(definition["derived_secrets"]["alertmanager"]).render(inventory)
    (folder / "alertmanager.yml").write_text(text.replace("/etc/alertmanager", str(STACK)))
    return folder / "alertmanager.yml"


def check(file):
    command = ["sh", STACK / "check_receivers.sh", file]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def test_no_receiver_is_valid(tmp_path):
    assert check(configuration(tmp_path)).returncode == 0


BAD = {
    "misspelt kind": {"monitoring_receivers": {"webhook": [{"url": "https://a.invalid/t0ken"}]}},
    "no scheme": {"monitoring_receivers": {"webhook_configs": [{"url": "a.invalid/t0ken"}]}},
    "bad URL": {"monitoring_receivers": {"slack_configs": [{"api_url": "http://a b/t0ken"}]}},
    "no list": {"monitoring_receivers": {"slack_configs": "t0ken"}},
    "a list": {"monitoring_receivers": ["t0ken"]},
    "no server": {
        "monitoring_receivers": {"email_configs": [{"to": "a", "auth_password": "t0ken"}]}
    },
    "heartbeat": {"monitoring_heartbeat": "t0ken"},
}


@pytest.mark.parametrize("inventory", BAD.values(), ids=BAD)
def test_a_bad_receiver_is_rejected_without_its_secret(tmp_path, inventory):
    done = check(configuration(tmp_path, **inventory))
    assert done.returncode == 1
    assert next(iter(inventory)) in done.stdout
    assert "t0ken" not in done.stdout + done.stderr


class Web(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.inbox.put((self.path, body))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"ok")


class Mail(socketserver.StreamRequestHandler):
    """As little SMTP as Alertmanager needs."""

    def handle(self):
        self.wfile.write(b"220 test\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                data = b"".join(iter(self.rfile.readline, b".\r\n"))
                message = email.message_from_bytes(data, policy=email.policy.default)
                self.server.inbox.put(("mail", message.get_body().get_content()))
            self.wfile.write(b"221 bye\r\n" if line.startswith(b"QUIT") else b"250 ok\r\n")


@contextlib.contextmanager
def serving(kind, handler, inbox):
    with kind(("127.0.0.1", 0), handler) as server:
        server.inbox, server.daemon_threads = inbox, True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()


@contextlib.contextmanager
def alertmanager(file):
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    flags = [f"--config.file={file}", f"--storage.path={file.parent}", "--cluster.listen-address="]
    with subprocess.Popen(
        ["prometheus-alertmanager", f"--web.listen-address={address}", *flags]
    ) as process:
        try:
            for _ in range(600):
                assert process.poll() is None
                with (
                    contextlib.suppress(OSError),
                    urllib.request.urlopen(f"http://{address}/-/ready"),
                ):
                    break
                time.sleep(0.1)
            yield f"http://{address}"
        finally:
            process.kill()


def test_an_alert_reaches_webhook_slack_and_mail_and_the_heartbeat_only_its_watcher(tmp_path):
    inbox = queue.Queue()
    annotations = {"summary": "The node w1 is down.", "command": "run the doctor"}
    alerts = [
        {"labels": {"alertname": name}, "annotations": annotations}
        for name in ("NodeDown", "Heartbeat")
    ]
    with (
        serving(ThreadingHTTPServer, Web, inbox) as web,
        serving(socketserver.ThreadingTCPServer, Mail, inbox) as mail,
    ):
        people = {"to": "ops@example.com", "from": "swarm@example.com"}
        receivers = {
            "webhook_configs": [{"url": f"http://{web}/hook"}],
            "slack_configs": [{"api_url": f"http://{web}/slack"}],
            "email_configs": [{**people, "smarthost": mail, "require_tls": False}],
        }
        file = configuration(
            tmp_path, monitoring_receivers=receivers, monitoring_heartbeat=f"http://{web}/beat"
        )
        with alertmanager(file) as url:
            headers = {"Content-Type": "application/json"}
            post = urllib.request.Request(
                f"{url}/api/v2/alerts", json.dumps(alerts).encode(), headers
            )
            urllib.request.urlopen(post).close()
            got = dict(inbox.get(timeout=60) for _ in range(4))
    assert got["/hook"]["commonLabels"] == {"alertname": "NodeDown"}
    assert got["/beat"]["commonLabels"] == {"alertname": "Heartbeat"}
    for text in (got["/slack"]["attachments"][0]["text"], got["mail"]):
        assert all(one in text for one in annotations.values())
