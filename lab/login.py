"""Logging in to a lab's nodes: the keys, and the ssh command."""

import socket
from pathlib import Path

from lab import host
from lab.plan import Lab, Node


def folder(lab: Lab) -> Path:
    """Where the lab's keys are. The inventories' ssh.yml looks for them in the same order."""
    return lab.state_dir if lab.state_dir.exists() else lab.run_dir


def key(lab: Lab) -> Path:
    """The private key with which this computer logs in to the lab's machines."""
    return folder(lab) / "ssh" / "id_ed25519"


def host_key(lab: Lab, node: Node) -> Path:
    return folder(lab) / "nodes" / node.name / "ssh_host_ed25519_key"


def make_keys(lab: Lab) -> None:
    """The lab's own SSH key, one host key per machine, and the known_hosts of them all."""
    key(lab).parent.mkdir(mode=0o700, exist_ok=True)
    _make_key(key(lab), lab.name)
    known = ""
    for node in lab.nodes:
        path = host_key(lab, node)
        path.parent.mkdir(parents=True, exist_ok=True)
        _make_key(path, node.name)
        kind, public, *_ = path.with_suffix(".pub").read_text().split()
        known += f"{node.address} {kind} {public}\n"
    key(lab).with_name("known_hosts").write_text(known)


def _make_key(path: Path, comment: str) -> None:
    """The public half is written last, so it tells that both are there."""
    if not path.with_suffix(".pub").exists():
        path.unlink(missing_ok=True)
        host.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", str(path)])


def ssh_answers(node: Node) -> bool:
    """Whether an SSH server greets at the machine's address."""
    try:
        with socket.create_connection((str(node.address), 22), timeout=2) as link:
            return link.recv(4) == b"SSH-"
    except OSError:
        return False


def ssh_command(lab: Lab, node: Node) -> list[str]:
    known = key(lab).with_name("known_hosts")
    return [
        *("ssh", "-i", str(key(lab)), "-o", "IdentitiesOnly=yes"),
        *("-o", f"UserKnownHostsFile={known}", "-o", "StrictHostKeyChecking=yes"),
        # The default key exchange takes half a second of processor time for each login.
        *("-o", "KexAlgorithms=curve25519-sha256"),
        *("-o", "LogLevel=ERROR", f"ops@{node.address}"),
    ]


def prove(lab: Lab, node: Node) -> None:
    """Log in once; where there is a Docker Engine it has to answer. Raises LabError."""
    probe = "if [ -e /usr/sbin/dockerd ]; then sudo docker version -f {{.Server.Version}}; fi"
    host.run([*ssh_command(lab, node), probe])
