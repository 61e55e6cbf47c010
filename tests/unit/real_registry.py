"""A registry with token authentication, as GitLab's and GHCR's have it, and an engine that asks it.

Both are Debian's packages, unpacked into a folder of the test: nothing is installed. The token
service is the one of the distribution project's "Token Authentication Specification".
"""

import base64
import fcntl
import io
import json
import os
import shutil
import subprocess
import tarfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from ipaddress import IPv4Address
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import parse_qs, urlsplit

import docker
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

PACKAGES = ("containerd", "docker-registry", "docker.io", "runc")
SERVICE, ISSUER = "registry of the tests", "token service of the tests"


def why_not() -> str:
    """Why these programs cannot be had or run here, or ""."""
    if os.geteuid():
        return "dockerd needs root"
    return "" if shutil.which("apt-get") else "the programs are Debian's packages"


def unpack(folder: Path) -> Path:
    """The programs below a folder that several processes may share."""
    folder.mkdir(exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "complete").exists():
            download = ["apt-get", "-qq", "download", *PACKAGES]
            if subprocess.run(download, cwd=folder, check=False).returncode:
                subprocess.run(["apt-get", "-qq", "update"], check=True)
                subprocess.run(download, cwd=folder, check=True)
            for package in folder.glob("*.deb"):
                subprocess.run(["dpkg-deb", "-x", package, folder / "root"], check=True)
            (folder / "complete").touch()
    return folder / "root/usr"


@dataclass
class Accounts:
    """Who may do what: {user: (password, actions)}; `asked` are the scopes that were asked for.

    With the lines of an `htpasswd` file, the registry takes passwords, as the cluster's does.
    """

    users: dict[str, tuple[str, set[str]]]
    asked: list[tuple[str, str]] = field(default_factory=list)
    htpasswd: str = ""


class Keys:
    """The pair by which the registry knows its token service, and that of its TLS."""

    def __init__(self, folder: Path, host: str = "127.0.0.1") -> None:
        self._key = ec.generate_private_key(ec.SECP256R1())
        name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, host)])
        now = datetime.now(UTC)
        certificate = (
            x509.CertificateBuilder()
            .subject_name(name)
            .issuer_name(name)
            .public_key(self._key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - timedelta(hours=1))
            .not_valid_after(now + timedelta(days=1))
            .add_extension(
                x509.SubjectAlternativeName([x509.IPAddress(IPv4Address(host))]),
                critical=False,
            )
            .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
            .sign(self._key, hashes.SHA256())
        )
        self._der = base64.b64encode(certificate.public_bytes(Encoding.DER)).decode()
        self.certificate, self.key = folder / "certificate.pem", folder / "key.pem"
        self.certificate.write_bytes(certificate.public_bytes(Encoding.PEM))
        self.key.write_bytes(
            self._key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        )

    def token(self, claims: dict[str, Any]) -> str:
        """A JSON Web Token, ES256, with its certificate in the header."""
        head = {"alg": "ES256", "typ": "JWT", "x5c": [self._der]}
        text = ".".join(_encoded(json.dumps(part).encode()) for part in (head, claims))
        r, s = decode_dss_signature(self._key.sign(text.encode(), ec.ECDSA(hashes.SHA256())))
        return f"{text}.{_encoded(r.to_bytes(32, 'big') + s.to_bytes(32, 'big'))}"


def _encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def token_service(keys: Keys, accounts: Accounts) -> type[BaseHTTPRequestHandler]:
    """Gives tokens to those that say who they are by basic authentication."""

    class Handler(BaseHTTPRequestHandler):
        def log_message(self, *_args: Any) -> None: ...

        def do_POST(self) -> None:  # by it the engine asks for OAuth 2 first
            self.send_error(404)

        def do_GET(self) -> None:
            said = self.headers.get("Authorization", "").removeprefix("Basic ")
            user, _colon, password = base64.b64decode(said).decode().partition(":")
            known, actions = accounts.users.get(user, ("", set()))
            if user and password != known:
                self.send_error(401)
                return
            access = []
            for scope in parse_qs(urlsplit(self.path).query).get("scope", []):
                accounts.asked.append((user, scope))
                (kind, _colon, rest), wanted = scope.partition(":"), scope.rpartition(":")[2]
                name = rest.rpartition(":")[0]
                granted = sorted(actions & set(wanted.split(",")))
                access.append({"type": kind, "name": name, "actions": granted})
            now = int(time.time())
            claims = {"iss": ISSUER, "sub": user, "aud": SERVICE, "jti": str(now), "iat": now}
            claims |= {"nbf": now - 10, "exp": now + 300}
            body = json.dumps({"token": keys.token({**claims, "access": access})}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    return Handler


@contextmanager
def program(*argv: str | Path, ready: Callable[[], bool], log: Path, path: Path) -> Iterator[None]:
    """A program until the end of the block; `path` has more programs that it starts."""
    environment = {**os.environ, "PATH": f"{path}/bin:{path}/sbin:{os.environ['PATH']}"}
    with log.open("wb") as out:
        process = subprocess.Popen(argv, stdout=out, stderr=out, env=environment)
    try:
        end = time.monotonic() + 60
        while not ready():
            waits = process.poll() is None and time.monotonic() < end
            assert waits, log.read_text()[-3000:]
            time.sleep(0.1)
        yield
    finally:
        process.terminate()
        process.wait(30)


@dataclass(frozen=True)
class Place:
    """`registry` is its address, `engine` the socket of an engine that trusts it."""

    registry: str
    engine: str
    client: docker.DockerClient
    accounts: Accounts
    certificate: Path


@contextmanager
def registry(
    programs: Path, folder: Path, accounts: Accounts, host: str = "127.0.0.1", port: int = 0
) -> Iterator[tuple[str, Path]]:
    """The registry and its token service at an address of this computer: (address, certificate)."""
    keys = Keys(folder, host)
    with ExitStack() as stack:
        server = stack.enter_context(ThreadingHTTPServer((host, 0), token_service(keys, accounts)))
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        stack.callback(server.shutdown)
        with ThreadingHTTPServer((host, port), BaseHTTPRequestHandler) as free:
            address = f"{host}:{free.server_port}"
        config = {
            "version": "0.1",
            "storage": {"filesystem": {"rootdirectory": str(folder / "storage")}},
            "http": {
                "addr": address,
                "tls": {"certificate": str(keys.certificate), "key": str(keys.key)},
            },
            "auth": {
                "token": {
                    "realm": f"http://{host}:{server.server_port}/token",
                    "service": SERVICE,
                    "issuer": ISSUER,
                    "rootcertbundle": str(keys.certificate),
                }
            },
        }
        if accounts.htpasswd:
            (folder / "htpasswd").write_text(accounts.htpasswd)
            config["auth"] = {"htpasswd": {"realm": SERVICE, "path": str(folder / "htpasswd")}}
        (folder / "registry.json").write_text(json.dumps(config))  # JSON is YAML too
        log = folder / "registry.log"
        stack.enter_context(
            program(
                *(programs / "bin/docker-registry", "serve", folder / "registry.json"),
                ready=lambda: "listening on" in log.read_text(),
                log=log,
                path=programs,
            )
        )
        yield address, keys.certificate


@contextmanager
def registry_and_engine(programs: Path, folder: Path, accounts: Accounts) -> Iterator[Place]:
    """Both of them, empty. An engine takes a registry on 127.0.0.1 whatever its certificate."""
    with ExitStack() as stack:
        address, certificate = stack.enter_context(registry(programs, folder, accounts))
        engine = f"unix://{folder}/docker.sock"
        stack.enter_context(
            program(
                *(programs / "sbin/dockerd", "--host", engine, "--pidfile", folder / "pid"),
                *("--data-root", folder / "data", "--exec-root", folder / "exec"),
                # The host's network stays as it is.
                *("--bridge=none", "--iptables=false", "--ip6tables=false", "--ip-forward=false"),
                "--storage-driver=vfs",
                ready=lambda: "API listen on" in (folder / "engine.log").read_text(),
                log=folder / "engine.log",
                path=programs,
            )
        )
        client = docker.DockerClient(base_url=engine, timeout=60)
        stack.callback(client.close)
        yield Place(address, engine, client, accounts, certificate)


def push(place: Place, name: str, tag: str, user: str) -> str:
    """Makes an image, pushes it as this user and returns its digest."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        archive.addfile(tarfile.TarInfo(f"{name.replace('/', '-')}-{tag}"))
    reference = f"{place.registry}/{name}"
    place.client.api.import_image_from_data(packed.getvalue(), reference, tag)
    login = {"username": user, "password": place.accounts.users[user][0]}
    said = place.client.api.push(reference, tag, auth_config=login, stream=True, decode=True)
    digests = [one["aux"]["Digest"] for one in said if "aux" in one]
    assert digests, f"{name}:{tag} was not pushed"
    place.client.images.remove(f"{reference}:{tag}", force=True)
    return str(digests[0])
