"""The archive that a node unpacks at its first boot: what makes it different from the others."""

import io
import tarfile
import time
import uuid
from pathlib import Path

from lab import engine, host, login, recipes
from lab.plan import Lab, Node

Files = dict[str, tuple[bytes, int]]  # content and mode, by path


def own_files(lab: Lab, node: Node) -> Files:
    """Names and keys, this computer's name servers and proxies, and the choice of engine."""
    binaries = engine.binaries()
    texts = engine.settings(node) | (binaries.units() if binaries else {})
    key = login.host_key(lab, node)
    variables = "".join(f"{name}={value}\n" for name, value in host.proxy_environment().items())
    return {
        **{path: (text.encode(), 0o644) for path, text in texts.items()},
        "etc/hostname": (f"{node.name}\n".encode(), 0o644),
        "etc/hosts": (f"127.0.0.1 localhost\n{node.address} {node.name}\n".encode(), 0o644),
        "etc/machine-id": (f"{uuid.uuid4().hex}\n".encode(), 0o444),
        "etc/resolv.conf": (host.resolv_conf().encode(), 0o644),
        "etc/environment": (variables.encode(), 0o644),
        "etc/ssh/ssh_host_ed25519_key": (key.read_bytes(), 0o600),
        "etc/ssh/ssh_host_ed25519_key.pub": (key.with_suffix(".pub").read_bytes(), 0o644),
        "home/ops/.ssh/authorized_keys": (login.key(lab).with_suffix(".pub").read_bytes(), 0o600),
    }


def debian_files(node: Node) -> Files:
    """The package mirror and the certificates of this computer, which has to be a Debian."""
    suite = recipes.SYSTEMS[node.image].suite
    proxies = "".join(line + "\n" for line in host.apt_proxies())
    files = {
        "etc/apt/sources.list": (host.apt_sources(suite).encode(), 0o644),
        "etc/apt/apt.conf.d/90proxy": (proxies.encode(), 0o644),
        "etc/ssl/certs/ca-certificates.crt": (host.CA_BUNDLE.read_bytes(), 0o644),
    }
    for certificate in Path("/usr/local/share/ca-certificates").rglob("*.crt"):
        files[str(certificate.relative_to("/"))] = (certificate.read_bytes(), 0o644)
    return files


def archive(files: Files) -> bytes:
    """A tar archive of these; what is in the home of `ops` belongs to that user."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as tar:
        if any(name.startswith("home/ops/.ssh/") for name in files):
            folder = tarfile.TarInfo("home/ops/.ssh")
            folder.type, folder.mode, folder.uid, folder.gid = tarfile.DIRTYPE, 0o700, 1000, 1000
            tar.addfile(folder)
        for name, (content, mode) in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode, entry.mtime = len(content), mode, int(time.time())
            if name.startswith("home/ops/"):
                entry.uid = entry.gid = 1000
            tar.addfile(entry, io.BytesIO(content))
    return packed.getvalue()
