"""A real S3 server for backups: SeaweedFS from conda-forge, with one account."""

from __future__ import annotations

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


@contextlib.contextmanager
def server(folder: Path, address: str = "127.0.0.1", port: int = 0) -> Iterator[str]:
    """Its URL. Only S3 listens on `address`; the rest of SeaweedFS stays on loopback."""
    install = "source bin/lib.sh && ensure_conda seaweedfs==4.18 && command -v weed"
    weed = subprocess.check_output(["bash", "-c", install], cwd=PROJECT, text=True).strip()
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
        *(weed, "server", "-s3", f"-dir={folder}", f"-s3.config={folder / 's3.json'}"),
        *("-ip=127.0.0.1", f"-s3.ip.bind={address}", "-s3.port.iceberg=0"),
        *("-master.telemetry=false", "-master.volumeSizeLimitMB=512", "-volume.max=100"),
        *(f"-{name}={number}" for name, number in ports.items()),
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
        yield f"http://{address}:{ports['s3.port']}"
    finally:
        process.kill()
        process.wait()
