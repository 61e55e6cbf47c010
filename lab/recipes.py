"""What the systems and kernels are made of. Pure; a change here makes a new one in the cache."""

import hashlib
import json
from dataclasses import dataclass
from pathlib import Path

SUITE = "trixie"
NEWER_ENGINE = "forky"  # the suite that has Docker 28
ENGINE_PARTS = ("docker.io", "docker-cli", "docker-buildx", "containerd", "runc", "tini-static")
HERE = Path(__file__).parent
OVERLAY = HERE / "overlay"
KERNEL_CONFIG = HERE / "uml-kernel.config"
WHOLE_SETS = HERE / "whole_sets.c"
# The series the configuration was made for; of a later one only if the archive has no more of it.
KERNEL_SERIES = "7.2"

# Debian packages of this computer, `bin/lab packages`.
HOST_PACKAGES = (
    "debian-archive-keyring",
    "e2fsprogs",
    "iproute2",
    "kmod",
    "mmdebstrap",
    "nftables",
    "openssh-client",
    "util-linux",
)
# And those that the fast kernel is built with, `bin/lab packages --build`.
BUILD_PACKAGES = (
    "bc",
    "bison",
    "flex",
    "gcc",
    "libc6-dev",
    "libelf-dev",
    "libssl-dev",
    "make",
    "xz-utils",
)

# And those that the package repository is built with.
REPOSITORY_PACKAGES = ("createrepo-c", "dpkg-dev", "gnupg", "rpm")

# And those without which the ready kernel does not run on a processor with AMX.
AMX_PACKAGES = ("gcc", "libc6-dev")

# A plain Debian server, as an installer leaves it.
_SERVER = (
    "ca-certificates,curl,dbus,iproute2,iputils-ping,kmod,less,linux-sysctl-defaults,netbase,"
    "openssh-server,procps,python3,python3-apt,sudo,systemd,systemd-sysv,udev"
)
_ENGINE = "docker-buildx,docker-cli,docker.io,iptables,python3-docker,python3-jsondiff,python3-yaml"

# What a machine that lives for an hour does not need, and what would only slow its boot.
MASKED = (
    "apt-daily-upgrade.timer apt-daily.timer console-getty.service dev-hugepages.mount "
    "dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer getty.target "
    "ldconfig.service modprobe@configfs.service modprobe@dm_mod.service modprobe@drm.service "
    "modprobe@efi_pstore.service modprobe@fuse.service modprobe@loop.service "
    "proc-sys-fs-binfmt_misc.automount sys-kernel-config.mount sys-kernel-debug.mount "
    "sys-kernel-tracing.mount systemd-ask-password-console.path systemd-ask-password-wall.path "
    "systemd-binfmt.service systemd-firstboot.service systemd-hwdb-update.service "
    "systemd-journal-catalog-update.service systemd-machine-id-commit.service "
    "systemd-pcrphase.service systemd-pstore.service systemd-random-seed.service "
    "systemd-remount-fs.service systemd-sysusers.service systemd-udev-load-credentials.service "
    "systemd-udev-trigger.service systemd-update-done.service"
)
LEAN = (
    "path-exclude=/usr/share/man/*",
    "path-exclude=/usr/share/doc/*",
    "path-exclude=/usr/share/info/*",
    "path-exclude=/usr/share/locale/*",
    "path-include=/usr/share/locale/locale.alias",
)


def digest(*parts: object) -> str:
    """12 hex digits that change when a part changes."""
    text = json.dumps(parts, sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def tree_digest(folder: Path) -> str:
    """12 hex digits over the names, contents and executability of all files below a folder."""
    files = sorted(path for path in folder.rglob("*") if path.is_file())
    return digest(
        *(
            (
                str(path.relative_to(folder)),
                path.stat().st_mode & 0o100,
                hashlib.sha256(path.read_bytes()).hexdigest(),
            )
            for path in files
        )
    )


@dataclass(frozen=True)
class System:
    """A machine's system. engine: the suite that its Docker Engine comes from, or '' for none."""

    suite: str
    engine: str = ""
    extra: tuple[str, ...] = ()  # packages beside those of a plain server


# By the values of `lab_image`.
SYSTEMS = {
    "engine": System(SUITE, engine=SUITE),
    "bare": System(SUITE),
    "engine28": System(SUITE, engine=NEWER_ENGINE),
    "debian12": System("bookworm", extra=("ufw",)),
    # Debian with the tools of Rocky and Alma, which the lab cannot have.
    "dnf": System(
        SUITE, extra=("dnf", "firewalld", "gpg", "iptables", "python3-dnf", "python3-pip", "rpm")
    ),
}


def system_packages(image: str) -> list[str]:
    system = SYSTEMS[image]
    packages = [*_SERVER.split(","), *(_ENGINE.split(",") if system.engine else ()), *system.extra]
    if system.suite == "bookworm":
        packages.remove("linux-sysctl-defaults")  # new in Debian 13
    return packages


def system_arguments(image: str, overlay: Path = OVERLAY) -> list[str]:
    """mmdebstrap's arguments for a machine's system, without target and mirror."""
    system = SYSTEMS[image]
    hooks = [
        f'tar -C "{overlay}" --owner=0 --group=0 --mode=u=rwX,go=rX -c . | '
        'tar -C "$1" -x --no-overwrite-dir',
        'chroot "$1" useradd --create-home --shell /bin/bash ops',
        'rm -f "$1"/etc/ssh/ssh_host_* "$1/etc/apt/sources.list" "$1/etc/hostname"',
        f'chroot "$1" systemctl mask --quiet {MASKED}',
        'chroot "$1" systemctl enable --quiet lab-ready.service',
        'mkdir -p "$1/usr/lib/modules"',
    ]
    if system.engine:
        # Debian's ready kernel has no nf_tables for IPv4.
        hooks += [
            f'chroot "$1" update-alternatives --quiet --set {tool} /usr/sbin/{tool}-legacy'
            for tool in ("iptables", "ip6tables")
        ]
    return [
        "--variant=apt",
        f"--include={','.join(system_packages(image))}",
        *(_engine_of(system.engine) if system.engine not in ("", system.suite) else ()),
        *(f"--dpkgopt={option}" for option in LEAN),
        *(f"--customize-hook={hook}" for hook in hooks),
        system.suite,
    ]


def _engine_of(suite: str) -> list[str]:
    """Takes the engine's packages, and no others, from a later suite."""
    pins = (
        f"Package: *\\nPin: release n={suite}\\nPin-Priority: -1\\n\\n"
        f"Package: {' '.join(ENGINE_PARTS)}\\nPin: release n={suite}\\nPin-Priority: 900\\n"
    )
    return [f'--setup-hook=printf "{pins}" >"$1/etc/apt/preferences.d/engine"']


def system_digest(image: str) -> str:
    """Of a machine's system; every checkout shares it, wherever it lies."""
    return digest(system_arguments(image, Path("overlay")), tree_digest(OVERLAY))


def kernel_digest(kind: str) -> str:
    """Of the kernel `fast` (its configuration) or `ready` (its package and suite)."""
    if kind == "fast":
        return digest(KERNEL_SERIES, KERNEL_CONFIG.read_text())
    return digest("user-mode-linux", SUITE)


def preload_digest() -> str:
    """Of the library that the ready kernel needs on a processor with AMX."""
    return digest(WHOLE_SETS.read_text())


def host_packages(kind: str, *, amx: bool, build: bool = False) -> tuple[str, ...]:
    """The Debian packages that this computer needs, sorted.

    kind: the machines' kernel, fast, ready, or auto where that is not known yet; amx: whether the
    processor has AMX; build: with those for building the fast kernel.
    """
    names = {*HOST_PACKAGES, *(BUILD_PACKAGES if build else ())}
    if amx and kind != "fast":
        names.update(AMX_PACKAGES)
    return tuple(sorted(names))


def pick_kernel_source(packages: list[str]) -> str | None:
    """The package to build from: the series the configuration is for, else the next later one."""
    wanted = _series(f"linux-source-{KERNEL_SERIES}")
    later = sorted(
        (series, package)
        for package in packages
        if (series := _series(package)) is not None and wanted is not None and series >= wanted
    )
    return later[0][1] if later else None


def _series(package: str) -> tuple[int, int] | None:
    major, _, minor = package.removeprefix("linux-source-").partition(".")
    if package.startswith("linux-source-") and major.isdecimal() and minor.isdecimal():
        return int(major), int(minor)
    return None
