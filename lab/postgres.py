"""The base image of the stack postgres."""

from __future__ import annotations

from lab.container import Container
from lab.recipes import HERE

_PACKAGES = (HERE.parent / "stacks/postgres/image/packages.txt").read_text().split()

# The stack's Dockerfile skips apt if its base has the packages. dpkg is slow on the lab's machines.
BASE = Container(
    name="debian-patroni",
    tag="17",
    title="PostgreSQL 17 with Patroni, etcd and pgBackRest",
    packages=",".join(sorted([*_PACKAGES, "haproxy"])),  # tests/postgres runs the proxy in it too
    hooks=(
        # The query compiler is a third of the image, and the stack turns it off.
        'cd "$1" && rm -rf usr/lib/*/libLLVM* usr/lib/*/libz3* usr/lib/postgresql/17/lib/bitcode '
        "usr/lib/postgresql/17/lib/llvmjit* usr/share/i18n var/lib/postgresql/17",
    ),
)
