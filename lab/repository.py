"""A package repository shaped like Docker's, for machines that cannot reach the real one.

Its packages have Docker's names, version strings and paths, and hold Debian's builds of the same
programs. A second repository has empty RPMs under the names that Rocky's own would have.
"""

import hashlib
import re
import shutil
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from lab import build, host, recipes

PORT = 8080
# {folder: {suite: what Docker appends to a version}}
_APT = {
    "debian": {"bookworm": "debian.12~bookworm", "trixie": "debian.13~trixie"},
    "ubuntu": {"noble": "ubuntu.24.04~noble"},
}
# Newer than the real ones and without any file: an installer has to pass it over.
BAD_VERSION = "29.1.3"
_BASE_RPMS = ("gnupg2", "python3-pip", "python3-requests", "python3-pyyaml")
# Debian 11 has the versions of Python and of requests that Rocky 9 has.
_PYTHON = (
    "python3.9-minimal libpython3.9-minimal libpython3.9-stdlib libssl1.1 libffi7 libmpdec3 "
    "python3-distutils python3-requests python3-urllib3 python3-six python3-chardet python3-idna "
    "python3-certifi python3-yaml"
)
_GROUP = "getent group docker >/dev/null || groupadd --system docker\n"
# Docker's packages for apt start the engine; those for dnf do not.
_START = "systemctl daemon-reload\nsystemctl enable --now containerd.service docker.service\n"
_CONFLICTS = {"docker-ce": "docker.io", "containerd.io": "containerd, runc"}


@dataclass(frozen=True)
class _Package:
    name: str
    version: str
    tree: Path

    @property
    def is_engine(self) -> bool:
        return self.name == "docker-ce"


def folder() -> Path:
    """What a web server has to serve; made if it is not there. `fingerprint` names its key."""
    digest = recipes.digest(Path(__file__).read_text("utf-8"))
    target = host.cache("image", f"repository-{digest}")
    if not target.exists():
        host.check_packages(recipes.REPOSITORY_PACKAGES)
    return build.made(target, "the package repository", _make, minutes=2)


def _make(partial: Path) -> None:
    work = partial / "work"
    packages = _repack(work)
    gpg = ["gpg", "--homedir", str(work / "gnupg"), "--batch", "--yes"]
    (work / "gnupg").mkdir(mode=0o700)
    try:
        host.run([*gpg, "--passphrase", "", "--quick-gen-key", "lab", "rsa3072", "sign", "never"])
        listing = host.run([*gpg, "--with-colons", "--list-keys"])
        (partial / "fingerprint").write_text(re.findall(r"^fpr:+(\w+)", listing, re.MULTILINE)[0])
        for name in (*_APT, "rhel"):
            (partial / name).mkdir()
            (partial / name / "gpg").write_text(host.run([*gpg, "--armor", "--export"]))
        for name, suites in _APT.items():
            for suite, suffix in suites.items():
                _apt(partial / name, suite, suffix, packages, gpg)
        _dnf(partial / "rhel/9/x86_64/stable", packages, work)
    finally:
        host.run(["gpgconf", "--homedir", str(work / "gnupg"), "--kill", "all"])
    (work / "empty").mkdir()
    _dnf(
        partial / "base", [_Package(name, "1", work / "empty") for name in _BASE_RPMS], work, False
    )
    _python(partial / "python3.9.tar", work)
    shutil.rmtree(work)


def _repack(work: Path) -> list[_Package]:
    """Debian's programs, at the paths where Docker's packages have them."""
    old, new, bookworm = (
        build.Archive(work / suite, [suite])
        for suite in (recipes.SUITE, recipes.NEWER_ENGINE, "bookworm")
    )
    packages: list[_Package] = []

    def unpacked(archive: build.Archive, name: str) -> tuple[Path, str]:
        file = archive.fetch(name)
        host.run(["dpkg-deb", "-x", str(file), str(file.with_suffix(""))])
        version = host.run(["dpkg-deb", "-f", str(file), "Version"])
        return file.with_suffix(""), re.split(r"[+~-]", version)[0]

    def add(name: str, version: str, files: Mapping[str, Path]) -> Path:
        tree = work / "trees" / f"{name}-{version}"
        tree.mkdir(parents=True)
        for path, source in files.items():
            (tree / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, tree / path)
        packages.append(_Package(name, version, tree))
        return tree

    def same(root: Path, *paths: str) -> dict[str, Path]:
        return {path: root / path for path in paths}

    units = "usr/lib/systemd/system"
    init = unpacked(new, "tini-static")[0] / "usr/bin/tini-static"
    for archive in (old, new):
        root, version = unpacked(archive, "docker.io")
        files = {
            f"usr/bin/{name}": root / "usr/sbin" / name for name in ("dockerd", "docker-proxy")
        }
        files |= same(root, f"{units}/docker.service", f"{units}/docker.socket")
        unit = add("docker-ce", version, {**files, "usr/bin/docker-init": init}) / units
        text = (unit / "docker.service").read_text()
        (unit / "docker.service").write_text(text.replace("/usr/sbin/dockerd", "/usr/bin/dockerd"))
        add("docker-ce-cli", version, same(unpacked(archive, "docker-cli")[0], "usr/bin/docker"))
    root, version = unpacked(new, "containerd")
    files = same(root, "usr/bin/containerd", "usr/bin/containerd-shim-runc-v2")
    # The later ones need a newer C library than Debian 12 has.
    files["usr/bin/runc"] = unpacked(bookworm, "runc")[0] / "usr/sbin/runc"
    add("containerd.io", version, files | same(root, f"{units}/containerd.service"))
    root, version = unpacked(new, "docker-buildx")
    add("docker-buildx-plugin", version, same(root, "usr/libexec/docker/cli-plugins/docker-buildx"))
    for name in ("docker-ce", "docker-ce-cli"):
        add(name, BAD_VERSION, {})
    return packages


def _apt(root: Path, suite: str, suffix: str, packages: list[_Package], gpg: list[str]) -> None:
    pool = root / "dists" / suite / "pool"
    pool.mkdir(parents=True)
    for package in packages:
        epoch = "5:" if package.name.startswith("docker-ce") else ""
        fields = {
            "Package": package.name,
            "Version": f"{epoch}{package.version}-1~{suffix}",
            "Architecture": "amd64",
            "Maintainer": "the lab of monsterstack.swarm",
            "Depends": "containerd.io, docker-ce-cli, iptables" if package.is_engine else "libc6",
            "Conflicts": _CONFLICTS.get(package.name),
            "Description": "Debian's build, in place of Docker's package",
        }
        control = package.tree / "DEBIAN"
        control.mkdir(mode=0o755)
        text = "".join(f"{key}: {value}\n" for key, value in fields.items() if value)
        (control / "control").write_text(text)
        if package.is_engine:
            (control / "postinst").write_text(f"#!/bin/sh\nset -e\n{_GROUP}{_START}")
            (control / "postinst").chmod(0o755)
        # Not compressed: the machines' processors are slower than their network.
        host.run(["dpkg-deb", "-Znone", "--root-owner-group", "-b", str(package.tree), str(pool)])
        shutil.rmtree(control)
    name = "stable/binary-amd64/Packages"
    index = host.run(["env", "-C", str(root), "dpkg-scanpackages", "-m", f"dists/{suite}/pool"])
    (pool.parent / name).parent.mkdir(parents=True)
    (pool.parent / name).write_text(index)
    release = (
        f"Suite: {suite}\nComponents: stable\nArchitectures: amd64\n"
        f"Date: {time.strftime('%a, %d %b %Y 00:00:00 UTC', time.gmtime())}\n"
        f"SHA256:\n {hashlib.sha256(index.encode()).hexdigest()} {len(index.encode())} {name}\n"
    )
    (pool.parent / "InRelease").write_text(host.run([*gpg, "--clearsign"], text=release))


def _dnf(root: Path, packages: list[_Package], work: Path, signed: bool = True) -> None:
    root.mkdir(parents=True)
    settings = {
        "_topdir": work / "rpm",
        "_rpmdir": root,
        "_binary_payload": "w0.ufdio",
        "__os_install_post": "%{nil}",
        "_build_id_links": "none",
        "_gpg_path": work / "gnupg",
        "_gpg_name": "lab",
        "__gpg": shutil.which("gpg"),
    }
    defined = [f"--define={key} {value}" for key, value in settings.items()]
    for package in packages:
        files = [path for path in package.tree.rglob("*") if path.is_file()]
        lines = [
            f"Name: {package.name}\nVersion: {package.version}\nRelease: 1.el9",
            f"Epoch: {({'docker-ce': 3, 'docker-ce-cli': 1}).get(package.name, 0)}",
            "Summary: In place of the real package\nLicense: ASL 2.0\nAutoReqProv: no",
            "Requires: containerd.io, docker-ce-cli" if package.is_engine else "",
            "%description\nDebian's build.",
            f"%install\nmkdir -p %{{buildroot}}; cp -a {package.tree}/. %{{buildroot}}",
            "%files",
            *(f"/{path.relative_to(package.tree)}" for path in files),
            # Without a dependency on a shell, which no RPM provides on a Debian machine.
            f'%post -p <lua>\nos.execute("{_GROUP.strip()}")' if package.is_engine else "",
        ]
        (work / "package.spec").write_text("\n".join(lines) + "\n")
        host.run(["rpmbuild", *defined, "--nodeps", "-bb", str(work / "package.spec")])
    if signed:
        host.run(["rpmsign", *defined, "--addsign", *map(str, root.rglob("*.rpm"))])
    host.run(["createrepo_c", str(root)])


def _python(target: Path, work: Path) -> None:
    """An archive that adds /usr/bin/python3.9 to a machine, with libraries of its own."""
    archive, tree = build.Archive(work / "bullseye", ["bullseye"]), work / "python"
    for name in _PYTHON.split():
        host.run(["dpkg-deb", "-x", str(archive.fetch(name)), str(tree)])
    (tree / "usr/local/lib/python3.9").mkdir(parents=True)
    (tree / "usr/lib/python3/dist-packages").rename(tree / "usr/local/lib/python3.9/dist-packages")
    # Each start of a module would compile the standard library anew.
    python = [str(tree / "usr/bin/python3.9"), "-m", "compileall", "-q", "-s", str(tree), "-p", "/"]
    host.run([*python, str(tree / "usr/lib/python3.9"), str(tree / "usr/local")], check=False)
    parts = ["usr/bin/python3.9", "usr/lib/python3.9", "usr/lib/x86_64-linux-gnu", "usr/local"]
    host.run(["tar", "-C", str(tree), "-c", "-f", str(target), *parts])
