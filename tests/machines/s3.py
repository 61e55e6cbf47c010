"""A real S3 server for backups: SeaweedFS from conda-forge, with one account."""

import contextlib
import json
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
LOGIN = {"AWS_ACCESS_KEY_ID": "backups", "AWS_SECRET_ACCESS_KEY": "the-secret-key-of-the-tests"}


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        sockets = [
            stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)
        ]
        return [one.getsockname()[1] for one in sockets]


def program() -> str:
    install = "source bin/lib.sh && ensure_conda seaweedfs==4.18 && command -v weed"
    return subprocess.check_output(["bash", "-c", install], cwd=PROJECT, text=True).strip()


def certificate(file: Path, address: str) -> str:
    """Write a key and a self-signed certificate into one file, and return the certificate."""
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-keyout", str(file)]
    command += ["-subj", "/CN=s3", "-addext", f"subjectAltName=IP:{address}"]
    text = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    file.write_text(file.read_text() + text)
    return text


@contextlib.contextmanager
def server(
    folder: Path, address: str = "127.0.0.1", port: int = 0, tls: Path | None = None
) -> Iterator[str]:
    """Its URL. Only S3 listens on `address`; the rest of SeaweedFS stays on loopback.

    `tls` is a file with a key and its certificate.
    """
    key, secret = LOGIN.values()
    account = {"name": key, "credentials": [{"accessKey": key, "secretKey": secret}]}
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "s3.json").write_text(json.dumps({"identities": [{**account, "actions": ["Admin"]}]}))
    names = [
        f"{part}.port{kind}"
        for part in ("master", "volume", "filer", "s3")
        for kind in ("", ".grpc")
    ]
    ports = dict(zip(names, free_ports(len(names)), strict=True)) | (
        {"s3.port": port} if port else {}
    )
    command = [
        *(program(), "server", "-s3", f"-dir={folder}", f"-s3.config={folder / 's3.json'}"),
        *("-ip=127.0.0.1", f"-s3.ip.bind={address}", "-s3.port.iceberg=0"),
        *("-master.telemetry=false", "-master.volumeSizeLimitMB=512", "-volume.max=100"),
        *(f"-{name}={number}" for name, number in ports.items()),
        *((f"-s3.key.file={tls}", f"-s3.cert.file={tls}") if tls else ()),
    ]
    with (folder / "log").open("w") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, cwd=folder)
    try:
        end = time.monotonic() + 180
        while True:
            with contextlib.suppress(OSError):
                socket.create_connection((address, ports["s3.port"]), 1).close()
                break
            assert process.poll() is None, (folder / "log").read_text()[-2000:]
            assert time.monotonic() < end, (folder / "log").read_text()[-2000:]
            time.sleep(0.2)
        yield f"{'https' if tls else 'http'}://{address}:{ports['s3.port']}"
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def kept_in(folder: Path, ca: Path, address: str) -> Iterator[str]:
    """Yield a restic repository whose data outlives the run. `ca` gets its certificate."""
    folder.mkdir(parents=True, exist_ok=True)
    if not ca.exists():
        ca.write_text(certificate(folder / "s3.key", address))
    with server(folder / "s3", address, 9000, folder / "s3.key") as url:
        yield f"s3:{url}/backups"


def create_bucket(url: str, tls: Path) -> None:
    command = ["curl", "-fsS", "--noproxy", "*", "--retry", "5", "--cacert", str(tls), "-X", "PUT"]
    command += ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", ":".join(LOGIN.values()), url]
    subprocess.run(command, check=True)
