"""Certificates by ACME: a real authority, three nodes of the edge, a real proxy and its visitors.

The authority is Debian's pebble. All of it is on the loopback; each node has an address of its own.
"""

import datetime
import importlib.util
import json
import os
import shutil
import socket
import ssl
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace

import pytest
from cryptography import x509

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import (
    certificates,
    served_certificates,
)
from tests.edge.authority import DIRECTORY, ENVIRONMENT, NAMES_MANAGEMENT, Authority, authority

PROGRAM = Path(__file__).resolve().parents[2] / "stacks/edge/acme/acme.py"
NAMES = ["shop.example.com", "blog.example.com"]
REFUSED = "blocked.example.com"  # by the authority
ADDRESSES = ["127.0.0.2", "127.0.0.3", "127.0.0.4"]
# What docker-stack.yml leaves root of its rights.
AS_IN_THE_CONTAINER = ("setpriv", "--bounding-set=-all,+chown") if os.geteuid() == 0 else ()
LIFE = 48  # seconds of a certificate
PORTS = {"visitors": 15443, "challenges": 15080}


class Programs:
    """Everything that runs for the test; stopped by its own process at the end."""

    def __init__(self, folder: Path, ca: Authority) -> None:
        self._folder, self._ca = folder, ca
        self.ca = ca
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, name: str, *command: str, **environment: str) -> None:
        assert shutil.which(command[0]), f"{command[0]} is missing: bin/test services installs it"
        with (self._folder / f"{name}.log").open("wb") as log:
            self.running[name] = subprocess.Popen(
                command, env={**os.environ, **environment}, stdout=log, stderr=subprocess.STDOUT
            )

    def start_node(
        self, address: str, names: list[str], python: str = sys.executable, **environment: str
    ) -> None:
        """One that is to have certificates for these names."""
        (self._folder / "names").write_text(" ".join(names))
        (self._folder / address).mkdir(exist_ok=True)
        self.start(
            address,
            *(*AS_IN_THE_CONTAINER, python, str(PROGRAM)),
            ADDRESS=address,
            PAUSE="1",
            RETRY_SECONDS="4",
            STATE=str(self._folder / f"state-{address}"),
            FILE=str(self._folder / address / "acme.yml"),
            SECRETS=str(self._folder),
            ACME_ROOT=self._ca.root,
            **{
                "ACME_SERVER": self._ca.directory,
                "PORT": str(PORTS["challenges"]),
                "PEERS": " ".join(ADDRESSES),
                # The CA reaches these nodes without a proxy, and some of them do not run.
                "PROXIES": " ".join(ADDRESSES),
                "PROXY_SECONDS": "0",
                **environment,
            },
        )

    def stop(self, name: str) -> None:
        self.running[name].kill()
        self.running.pop(name).wait()

    def said(self, name: str) -> str:
        return (self._folder / f"{name}.log").read_text()


@pytest.fixture
def programs(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Programs]:
    """An authority whose certificates live for less than a minute, and a name server for it that
    leads every name to the first node alone."""
    ca = authority(
        str(tmp_path),
        "127.0.0.1",
        ADDRESSES[0],
        getattr(request, "param", LIFE),
        http=PORTS["challenges"],
        https=PORTS["visitors"],
        refused=[REFUSED],
    )
    for name, text in {**ca.files, "peers": "something secret"}.items():
        (tmp_path / name).write_text(text)
    all_of_it = Programs(tmp_path, ca)
    try:
        for name, command in ca.commands.items():
            all_of_it.start(name, *command, **ENVIRONMENT)
        # A node that comes earlier records a failure, which tests would take for the CA's response.
        deadline = time.monotonic() + 60
        while not all(map(listens, (DIRECTORY, NAMES_MANAGEMENT))):
            assert time.monotonic() < deadline, [all_of_it.said(name) for name in ca.commands]
            time.sleep(0.05)
        yield all_of_it
    finally:
        for name in list(all_of_it.running):
            all_of_it.stop(name)


def listens(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


def shown() -> int:
    """The serial number of the certificate that a visitor of the first name sees.

    Raises OSError for a handshake that fails.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # pebble's root is new
    with (
        socket.create_connection(("127.0.0.1", PORTS["visitors"]), timeout=5) as plain,
        context.wrap_socket(plain, server_hostname=NAMES[0]) as secure,
    ):
        one = x509.load_der_x509_certificate(secure.getpeercert(binary_form=True) or b"")
        names = one.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        assert names.get_values_for_type(x509.DNSName) == [NAMES[0]]
        assert datetime.datetime.now(datetime.UTC) < one.not_valid_after_utc
        return one.serial_number


def is_shown() -> bool:
    try:
        return shown() > 0
    except OSError, AssertionError:  # Traefik is starting, or shows its own certificate
        return False


def until_all_have_one(folder: Path) -> None:
    files = [folder / address / "acme.yml" for address in ADDRESSES]
    deadline = time.monotonic() + 60
    while not all(file.exists() and file.read_text().count("certFile") == 2 for file in files):
        assert time.monotonic() < deadline, "not every node has both certificates"
        time.sleep(0.2)


@pytest.mark.extended
def test_renewed_three_times_and_once_without_who_renewed_last(
    programs: Programs, tmp_path: Path
) -> None:
    for address in ADDRESSES:
        programs.start_node(address, [*NAMES, REFUSED])
    until_all_have_one(tmp_path)
    programs.start(
        "traefik",
        "traefik",
        f"--entrypoints.visitors.address=127.0.0.1:{PORTS['visitors']}",
        f"--providers.file.directory={tmp_path / ADDRESSES[0]}",
    )
    until(is_shown, programs)
    seen = [shown()]
    deadline = time.monotonic() + 5 * LIFE
    while len(seen) < 4:
        assert time.monotonic() < deadline, [programs.said(address) for address in ADDRESSES]
        if (serial := shown()) != seen[-1]:
            seen.append(serial)
            if len(seen) == 3:
                # The first node has the proxy and the names, so of the others who renews more.
                renewals = {one: programs.said(one).count("UTC, new") for one in ADDRESSES[1:]}
                programs.stop(max(renewals, key=lambda one: renewals[one]))
        time.sleep(0.1)
    assert len(set(seen)) == 4
    # What status.yml and doctor.yml tell of the name without one.
    refusals = served_certificates.refusals(programs.said(ADDRESSES[0]).splitlines())
    assert list(refusals) == [REFUSED], refusals
    assert REFUSED in refusals[REFUSED]


def test_the_first_order_waits_for_the_proxy(programs, tmp_path):
    """The CA asks on the proxy's port, and the service listens behind it."""
    address, inside = ADDRESSES[0], PORTS["challenges"] + 1
    proxy = f"{address}:{PORTS['challenges']}"
    behind = {"PORT": str(inside), "PEERS": address, "PROXIES": proxy, "PROXY_SECONDS": "120"}
    programs.start_node(address, NAMES[:1], **behind)
    until((tmp_path / address / "acme.yml").exists, programs)
    time.sleep(5)
    assert not (tmp_path / f"state-{address}/certbot").exists()
    services = {"acme": {"loadBalancer": {"servers": [{"url": f"http://{address}:{inside}"}]}}}
    routers = {"acme": {"rule": "PathPrefix(`/.well-known/acme-challenge/`)", "service": "acme"}}
    rules = tmp_path / "rules.yml"
    rules.write_text(json.dumps({"http": {"routers": routers, "services": services}}))
    options = (f"--entrypoints.web.address={proxy}", f"--providers.file.filename={rules}")
    programs.start("traefik", "traefik", *options)
    until(lambda: stored(tmp_path), programs)
    assert "no certificate" not in programs.said(address)


# What ACME_DNS_HOOK names, for the name server of these tests.
HOOK = f"""#!/bin/sh
[ "$1" = cleanup ] && exit
printf '{{"host": "_acme-challenge.%s.", "value": "%s"}}' "$CERTBOT_DOMAIN" "$CERTBOT_VALIDATION" |
  curl -s -d @- http://127.0.0.1:{NAMES_MANAGEMENT}/set-txt
"""


def test_a_wildcard_is_proven_by_dns(programs: Programs, tmp_path: Path) -> None:
    hook = tmp_path / "hook"
    hook.write_text(HOOK)
    hook.chmod(0o755)
    programs.start_node(ADDRESSES[0], ["*.preview.example.com"], ACME_DNS_HOOK=str(hook))
    file = tmp_path / ADDRESSES[0] / "acme.yml"
    deadline = time.monotonic() + 60
    while not file.exists() or "certFile" not in file.read_text():
        assert time.monotonic() < deadline, programs.said(ADDRESSES[0])
        time.sleep(0.2)
    (pair,) = json.loads(file.read_text())["tls"]["certificates"]
    one = x509.load_pem_x509_certificate(pair["certFile"].encode())
    assert certificates.names_of(one) == ["*.preview.example.com"]


def until(condition, programs, seconds=90):
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, programs.said(ADDRESSES[0])
        time.sleep(0.2)


def stored(folder, address=ADDRESSES[0]):
    """The certificates that a node has given its proxy."""
    file = folder / address / "acme.yml"
    pairs = json.loads(file.read_text())["tls"]["certificates"] if file.exists() else []
    return [x509.load_pem_x509_certificate(pair["certFile"].encode()) for pair in pairs]


# For lego's provider `exec`. The password proves that edge_dns_token arrives unchanged.
PROVIDER = f"""#!/bin/sh
[ "$1" = cleanup ] && exit
[ "$DNS_PASSWORD" = 'a,b #c"d=' ] || exit 1
printf '{{"host": "%s", "value": "%s"}}' "$2" "$3" |
  curl -s -d @- http://127.0.0.1:{NAMES_MANAGEMENT}/set-txt
"""


@pytest.mark.extended
def test_a_wildcard_through_a_dns_provider_of_lego(programs, tmp_path):
    plugin, script = tmp_path / "plugin", tmp_path / "provider"
    # The plugin has no build for the services' Python, so the node runs with that of its image.
    activate = ["bash", "-c", 'source bin/lib.sh && ensure_venv acme && echo "$VIRTUAL_ENV/bin"']
    commands = subprocess.check_output(activate, cwd=PROGRAM.parents[3], text=True).strip()
    python = f"{commands}/python"
    install = [python, "-m", "pip", "install", "-q", "--require-hashes", "--no-deps"]
    locked = PROGRAM.with_name("requirements-dns.txt")
    subprocess.run([*install, "--only-binary=:all:", "--target", plugin, "-r", locked], check=True)
    script.write_text(PROVIDER)
    script.chmod(0o755)
    (tmp_path / "dns_token").write_text(f'EXEC_PATH={script}\n\nDNS_PASSWORD = a,b #c"d=\n')
    programs.start_node(
        ADDRESSES[0],
        ["*.preview.example.com"],
        python,
        PATH=f"{commands}:{os.environ['PATH']}",
        ACME_DNS_PROVIDER="exec",
        DNS_SECONDS="0",
        LEGO_DISABLE_CNAME_SUPPORT="true",  # or lego asks this machine's name server
        PYTHONPATH=str(plugin),
    )
    until(lambda: stored(tmp_path), programs)
    assert certificates.names_of(stored(tmp_path)[0]) == ["*.preview.example.com"]
    files = [file for file in (tmp_path / f"state-{ADDRESSES[0]}").rglob("*") if file.is_file()]
    assert not [file for file in files if b"a,b #c" in file.read_bytes()]


class Front(BaseHTTPRequestHandler):
    """Pebble's directory with what Debian's Pebble lacks: renewal information and a rate limit."""

    def do_GET(self):
        server = self.server
        if self.path == "/dir":
            trust = ssl.create_default_context(cadata=server.ca.root)
            with urllib.request.urlopen(server.ca.directory, context=trust) as response:
                own = {name: f"{server.url}/{name}" for name in server.answers}
                self.send(200, {**json.load(response), **own})
        else:
            server.asked.append(self.path)
            year = 2001 if self.path in server.revoked else 2999
            window = {"start": f"{year}-01-01T00:00:00Z", "end": f"{year}-01-02T00:00:00Z"}
            self.send(200, {"suggestedWindow": window}, "1")

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.asked.append(self.path)
        self.send(429, {"type": "urn:ietf:params:acme:error:rateLimited", "detail": "x"}, "7200")

    def send(self, status, body, retry_after="0"):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Retry-After", retry_after)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_args):
        """Quiet."""


@pytest.fixture
def front(programs):
    with ThreadingHTTPServer(("127.0.0.1", 0), Front) as server:
        server.ca, server.url = programs.ca, f"http://127.0.0.1:{server.server_port}"
        server.answers, server.asked, server.revoked = [], [], []
        thread = threading.Thread(target=server.serve_forever, args=(0.05,))
        thread.start()
        yield server
        server.shutdown()
        thread.join()


@pytest.mark.parametrize("programs", [86400], indirect=True)  # seconds of a certificate
@pytest.mark.extended
def test_the_ca_says_when_to_renew(programs, front, tmp_path):
    front.answers = ["renewalInfo"]
    programs.start_node(ADDRESSES[0], NAMES[:1], ACME_SERVER=f"{front.url}/dir")
    until(lambda: len(front.asked) >= 2, programs)
    (first,) = stored(tmp_path)
    assert len(set(front.asked)) == 1, "nothing was renewed while the CA said to wait"
    front.revoked.append(front.asked[0])
    until(lambda: stored(tmp_path) != [first], programs)
    until(lambda: front.asked[-1] != front.asked[0], programs)
    assert programs.said(ADDRESSES[0]).count("UTC, new") == 2


@pytest.mark.extended
def test_retry_after_holds_for_every_node_and_after_a_restart(programs, front, tmp_path):
    def waits(address):
        files = list((tmp_path / f"state-{address}").glob("failures-*.json"))
        return files and json.loads(files[0].read_text())[NAMES[0]][3] - time.time()

    front.answers = ["newOrder"]
    first, second = ADDRESSES[:2]
    given = {"ACME_SERVER": f"{front.url}/dir"}
    programs.start_node(first, NAMES[:1], **given)
    until(lambda: waits(first), programs)
    programs.start_node(second, NAMES[:1], **given)
    until(lambda: waits(second), programs)
    assert 7000 < waits(second) < 7200
    assert list(served_certificates.refusals(programs.said(second).splitlines())) == NAMES[:1]
    programs.stop(first)
    programs.start_node(first, NAMES[:1], **given)
    time.sleep(14)  # each node is in charge once
    assert front.asked == ["/newOrder"]


@pytest.fixture
def program(tmp_path, monkeypatch):
    """acme.py as a module, with its default timing."""
    (tmp_path / "names").write_text(NAMES[0])
    for name in ("SECRETS", "STATE"):
        monkeypatch.setenv(name, str(tmp_path))
    spec = importlib.util.spec_from_file_location("edge_acme", PROGRAM)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


@pytest.mark.parametrize(
    ("suggested", "due"), [(None, 80), (30, 30), (85, 85), (119, 90), (9999, 90)]
)
def test_a_certificate_is_due_well_before_it_expires(program, monkeypatch, suggested, due):
    """In seconds of a lifetime of 120."""
    monkeypatch.setattr(program, "validity", lambda _pem: (0.0, 120.0))
    monkeypatch.setattr(program.Schedule, "_ask", lambda *_args: (suggested, 0.0))
    schedule, found = program.Schedule(), []
    for now in (due - 1, due):
        monkeypatch.setattr(program, "time", SimpleNamespace(time=lambda now=now: now))
        found.append(schedule.is_due(NAMES[0], "a certificate"))
    assert found == [False, True]


@pytest.mark.parametrize("switched_off", [False, True])
def test_the_proxy_keeps_its_certificates_after_a_stop_unless_acme_was_switched_off(
    program, tmp_path, switched_off
):
    program.FILE = tmp_path / "acme.yml"
    program.Handler.certificates = kept = program.Certificates()
    kept.show()
    if switched_off:
        program.FILE.unlink()
    renewed = certificates.make_ca("any", datetime.datetime.now(datetime.UTC)).certificate
    assert kept.take(NAMES[0], renewed)
    with pytest.raises(SystemExit):
        program.stop()
    assert program.FILE.exists() != switched_off


def test_the_wait_grows_from_a_minute_to_a_day(program):
    failure, minutes = None, []
    for _attempt in range(2000):
        failure = program.back_off(failure, None, "no", 0.0, 0.0)
        minutes.append(failure.until / 60)
    assert minutes[:7] == [1, 4, 16, 64, 256, 1024, 1440]
    assert set(minutes[7:]) == {1440}


def test_a_restart_ends_our_wait_and_a_certificate_the_count(program):
    now = datetime.datetime.now(datetime.UTC)
    failure = program.Failure(1000.0, 1000.0, 9, 87400.0, 0.0, 0.0, "no")
    program.Failures().take(NAMES[0], failure)
    restarted = program.Failures()
    assert not restarted.take(NAMES[0], failure), "another node's copy does not bring it back"
    assert restarted.of(NAMES[0], None)[2:4] == (9, 1060.0)
    assert restarted.of(NAMES[0], certificates.make_ca("any", now).certificate) is None


@pytest.mark.parametrize(
    ("log", "expected"),
    [
        ("HTTP 503\nretry-after: Thu, 01 Jan 1970 01:00:00 GMT\n\n", 3600),
        ("HTTP 200\nRetry-After: 3\n\nHTTP 429\nServer: x\n\nRetry-After: 5\n", 0),
        ("HTTP 429\nRetry-After: soon\n\n", 0),
    ],
    ids=["a date", "not of a refusal", "unreadable"],
)
def test_retry_after(program, log, expected):
    assert program.retry_after(log, 100.0) == expected


def test_a_bare_token_is_refused_and_not_shown(program):
    with pytest.raises(program.OrderError, match="NAME=value") as raised:
        program.dns_credentials("cloudflare", "s3cret")
    assert "s3cret" not in str(raised.value)
