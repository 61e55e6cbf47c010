"""The base images of the stack postgres."""

from lab.container import Container
from lab.recipes import HERE, SUITE

_PACKAGES = (HERE.parent / "stacks/postgres/image/packages.txt").read_text()


def _base(version: str, suite: str) -> Container:
    """The stack's Dockerfile skips apt if its base has the packages. dpkg is slow in the lab."""
    packages = _PACKAGES.replace("postgresql-17", f"postgresql-{version}").split()
    folder = f"usr/lib/postgresql/{version}/lib"
    return Container(
        name="debian-patroni",
        tag=version,
        title=f"PostgreSQL {version} with Patroni, etcd and pgBackRest",
        packages=",".join(sorted([*packages, "haproxy"])),  # tests/postgres runs the proxy in it
        suite=suite,
        hooks=(
            # The query compiler is a third of the image, and the stack turns it off.
            f'cd "$1" && rm -rf usr/lib/*/libLLVM* usr/lib/*/libz3* {folder}/bitcode '
            f"{folder}/llvmjit* usr/share/i18n var/lib/postgresql/{version}",
        ),
    )


BASE = _base("17", SUITE)
NEXT = _base("18", "forky")
