"""A repository on OpenSSH's server."""

import getpass
import os
import socket
import subprocess
import time
from pathlib import Path

import pytest

from roles.volume_backup.files.swarm_backup.repository import explained
from tests.machines.s3 import free_ports
from tests.volume_backup.node import Node


@pytest.fixture
def server(tmp_path):
    """Yield the server's URL and the settings to log in. Its home folder is `home`."""
    (port,) = free_ports(1)
    (tmp_path / "home").mkdir()
    for name in ("host", "user"):
        subprocess.run(
            ["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", tmp_path / name], check=True
        )
    (tmp_path / "config").write_text(
        f"ListenAddress 127.0.0.1:{port}\nHostKey {tmp_path}/host\nPidFile none\nStrictModes no\n"
        f"AuthorizedKeysFile {tmp_path}/user.pub\nPasswordAuthentication no\nUsePAM yes\n"
        f"Subsystem sftp internal-sftp -d {tmp_path}/home\n"
    )
    if os.geteuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)
    process = subprocess.Popen(["/usr/sbin/sshd", "-De", "-f", tmp_path / "config"])
    try:
        for _try in range(600):
            assert process.poll() is None
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.1)
        login = {
            "ssh_key": (tmp_path / "user").read_text(),
            "known_hosts": f"[127.0.0.1]:{port} {(tmp_path / 'host.pub').read_text()}",
        }
        yield f"sftp://{getpass.getuser()}@127.0.0.1:{port}", login
    finally:
        process.kill()
        process.wait()


def test_two_slashes_make_a_path_absolute(server, tmp_path):
    url, login = server
    with Node(**login) as node:
        node.install(repository=f"{url}/relative")
        node.install(repository=f"{url}/{tmp_path}/absolute")
        stranger = f"{login['known_hosts'].split()[0]} {(tmp_path / 'user.pub').read_text()}"
        rejected = node.install(code=1, repository=f"{url}/relative", known_hosts=stranger)
    assert (tmp_path / "home/relative/config").exists()
    assert (tmp_path / "absolute/config").exists()
    assert "volume_backup_known_hosts" in rejected


def test_a_restic_that_is_too_old_is_named():
    said = "Fatal: config cannot be loaded: unsupported repository version"
    assert "0.14 or newer" in explained(said)


def test_the_settings_are_named_if_restic_loses_the_message_of_ssh():
    output = "Fatal: unable to start the sftp session, error: read |0: file already closed"
    assert "volume_backup_ssh_key" in explained(output)
    assert "volume_backup_ssh_key" not in explained(f"Host key verification failed.\n{output}")
