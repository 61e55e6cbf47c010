"""OpenSSH's SFTP server, with the three host keys that a new installation has."""

import contextlib
import getpass
import os
import socket
import subprocess
import time
from pathlib import Path

from tests.machines.s3 import free_ports

KINDS = ("ed25519", "ecdsa", "rsa")


@contextlib.contextmanager
def server(folder, address="127.0.0.1", kinds=KINDS):
    """Yield its URL, and a login that knows only the first key. The login starts in `home`."""
    (port,) = free_ports(1)
    (folder / "home").mkdir()
    for name, kind in {"user": "ed25519", **dict(zip(kinds, kinds, strict=True))}.items():
        subprocess.run(["ssh-keygen", "-qt", kind, "-N", "", "-f", folder / name], check=True)
    (folder / "config").write_text(
        "".join(f"HostKey {folder}/{kind}\n" for kind in kinds)
        + f"ListenAddress {address}:{port}\nPidFile none\nStrictModes no\nUsePAM yes\n"
        f"AuthorizedKeysFile {folder}/user.pub\nPasswordAuthentication no\n"
        f"Subsystem sftp internal-sftp -d {folder}/home\n"
    )
    if os.geteuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)
    with subprocess.Popen(["/usr/sbin/sshd", "-Dq", "-f", folder / "config"]) as process:
        try:
            for _try in range(600):
                assert process.poll() is None
                with socket.socket() as probe:
                    if probe.connect_ex((address, port)) == 0:
                        break
                time.sleep(0.1)
            known = f"[{address}]:{port} {(folder / f'{kinds[0]}.pub').read_text()}"
            login = {"ssh_key": (folder / "user").read_text(), "known_hosts": known}
            yield f"sftp://{getpass.getuser()}@{address}:{port}", login
        finally:
            process.terminate()
