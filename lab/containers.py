"""The container images that the lab can make. Pure; a change makes a new one in the cache."""

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from lab import applications, bases, monitoring, postgres
from lab.container import Container
from lab.plan import LabError
from lab.recipes import HERE

TRAEFIK = HERE / "traefik.txt"  # which one, with its hashes

_CA = "/etc/ssl/certs/ca-certificates.crt"
_REGISTRY_CONFIG = """\
version: 0.1
log: {fields: {service: registry}}
storage:
  filesystem: {rootdirectory: /var/lib/registry}
  delete: {enabled: true}
http:
  addr: :5000
  headers: {X-Content-Type-Options: [nosniff]}
health:
  storagedriver: {enabled: true, interval: 10s, threshold: 3}
"""
# Like upstream's image: a configuration file, a subcommand or a whole command may follow its name.
_REGISTRY_ENTRY = """\
#!/bin/sh
case "$1" in
  *.yml | *.yaml) set -- registry serve "$@" ;;
  serve | garbage-collect | help | -*) set -- registry "$@" ;;
esac
exec "$@"
"""

# Upstream's server is built to answer others without a password; Debian's has to be told.
_REDIS_ENTRY = """\
#!/bin/sh
[ "$1" != redis-server ] || { shift; set -- redis-server --protected-mode no "$@"; }
exec "$@"
"""

# Like upstream's image, it makes a database in an empty volume. Other containers may connect only
# if POSTGRES_PASSWORD is set then.
_POSTGRES_ENTRY = """\
#!/bin/sh
set -e
if [ "$1" = postgres ] && [ ! -s "$PGDATA/PG_VERSION" ]; then
  printf '%s\\n' "$POSTGRES_PASSWORD" >/tmp/password
  initdb --auth=trust --no-sync --encoding=UTF8 ${POSTGRES_PASSWORD:+--pwfile=/tmp/password}
  if [ -n "$POSTGRES_PASSWORD" ]; then
    echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
    echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
  fi
fi
exec "$@"
"""
_POSTGRES_DATA = "/var/lib/postgresql/data"

_OURS = (
    Container(
        name="debian-python",
        tag="3.13",
        title="Python 3.13",
        packages="python3,python3-pip,python3-venv,ca-certificates",
        hooks=(
            'ln -s python3 "$1/usr/bin/python"',
            # In an image pip is the package manager for Python, not apt.
            'rm "$1/usr/lib/python3.13/EXTERNALLY-MANAGED"',
            # The certificates this computer trusts: behind some proxies nothing else works.
            f'cp {_CA} "$1{_CA}"',
        ),
        environment=(f"PIP_CERT={_CA}", f"SSL_CERT_FILE={_CA}", f"REQUESTS_CA_BUNDLE={_CA}"),
        command=("python3",),
    ),
    Container(
        name="debian-redis",
        tag="8.0",
        title="Redis 8.0",
        packages="redis-server",
        hooks=(
            # The user's numbers are the upstream image's, so that volumes fit both.
            'chroot "$1" groupmod -g 999 redis',
            'chroot "$1" usermod -u 999 -g 999 redis',
            'install -d -o 999 -g 999 "$1/data"',
            'chown -R 999:999 "$1/var/lib/redis" "$1/etc/redis"',
            f"cat >\"$1/entrypoint.sh\" <<'EOF'\n{_REDIS_ENTRY}EOF",
            'chmod 755 "$1/entrypoint.sh"',
        ),
        command=("redis-server", "--dir", "/data", "--protected-mode", "no"),
        user="redis",
        folder="/data",
        volume="/data",
        port=6379,
    ),
    Container(
        name="debian-registry",
        tag="2.8",
        title="Docker registry 2.8",
        packages="docker-registry,ca-certificates",
        hooks=(
            'ln -s docker-registry "$1/usr/bin/registry"',
            'mkdir -p "$1/etc/docker/registry" "$1/var/lib/registry"',
            f"cat >\"$1/etc/docker/registry/config.yml\" <<'EOF'\n{_REGISTRY_CONFIG}EOF",
            f"cat >\"$1/entrypoint.sh\" <<'EOF'\n{_REGISTRY_ENTRY}EOF",
            'chmod 755 "$1/entrypoint.sh"',
        ),
        entrypoint=("/entrypoint.sh",),
        command=("/etc/docker/registry/config.yml",),
        volume="/var/lib/registry",
        port=5000,
    ),
    Container(
        name="traefik",
        tag="3.7",
        title="Traefik 3.7",
        packages="busybox-static",
        bare=True,
        hooks=(
            # Upstream's has a shell too, with what belongs to it.
            'for name in $("$1/usr/bin/busybox" --list); do '
            '[ -e "$1/usr/bin/$name" ] || ln -s busybox "$1/usr/bin/$name"; done',
            f'mkdir -p "$1/usr/local/bin" "$1{Path(_CA).parent}"; cp {_CA} "$1{_CA}"',
            # Debian has no Traefik; PyPI has upstream's own program.
            f"cat >\"$1/lock.txt\" <<'EOF'\n{TRAEFIK.read_text().strip()}\nEOF",
            "python -m pip -q --disable-pip-version-check install --no-deps --no-compile "
            '--require-hashes --only-binary :all: --target "$1/pip" -r "$1/lock.txt"',
            'mv "$1/pip/bin/traefik" "$1/usr/local/bin/"; rm -r "$1/pip" "$1/lock.txt"',
        ),
        entrypoint=("traefik",),
    ),
    Container(
        name="debian-haproxy",
        tag="3.0",
        title="HAProxy 3.0",
        packages="haproxy,busybox-static,libc-bin",  # the proxies need getent
        bare=True,
        hooks=(monitoring.BUSYBOX,),
        command=("haproxy", "-f", "/etc/haproxy/haproxy.cfg"),
    ),
    Container(
        name="debian-postgres",
        tag="17",
        title="PostgreSQL 17",
        packages="postgresql-17,busybox-static",
        bare=True,
        hooks=(
            # Without the query compiler and Debian's wrappers, which are most of its size.
            'cd "$1" && rm -rf usr/lib/*/libLLVM* usr/lib/*/libz3* usr/lib/*/*perl* '
            "usr/share/perl* "
            "usr/lib/postgresql/17/lib/bitcode usr/lib/postgresql/17/lib/llvmjit* usr/share/i18n",
            'for name in $("$1/usr/bin/busybox" --list); do '
            '[ -e "$1/usr/bin/$name" ] || ln -sf busybox "$1/usr/bin/$name"; done',
            'cd "$1" && mkdir -p usr/local && ln -s ../lib/postgresql/17/bin usr/local/bin',
            'printf "root:x:0:0::/:/bin/sh\\npostgres:x:999:999::/tmp:/bin/sh\\n" >"$1/etc/passwd"',
            f'install -d -m 700 -o 999 -g 999 "$1{_POSTGRES_DATA}" "$1/var/run/postgresql"',
            'install -d -m 1777 "$1/tmp"',
            f"cat >\"$1/entrypoint.sh\" <<'EOF'\n{_POSTGRES_ENTRY}EOF",
            'chmod 755 "$1/entrypoint.sh"',
        ),
        environment=(f"PGDATA={_POSTGRES_DATA}", "LANG=C"),
        entrypoint=("/entrypoint.sh",),
        command=("postgres",),
        user="postgres",
        volume=_POSTGRES_DATA,
        port=5432,
    ),
)

_PYTHON, _REDIS, REGISTRY, *_, _POSTGRES = _OURS

# What the tutorial's stack file names, which Docker Hub has: for machines whose engine takes the
# lab's registry as its mirror.
_PICTURES = Container(
    name="amouat/dnmonster",
    tag="1.0",
    title="A stand-in for the tutorial's services",
    packages="python3,curl,wget",
    hooks=(f"cat >\"$1/stand_in.py\" <<'EOF'\n{(HERE / 'stand_in.py').read_text()}EOF",),
    command=("python3", "/stand_in.py", "pictures"),
)
_PAGE = replace(
    _PICTURES, name="student/monsterstack-frontend", command=("python3", "/stand_in.py", "page")
)

_UPSTREAM = applications.under_upstream_names(_POSTGRES)

CONTAINERS = (
    *_OURS,
    replace(_REDIS, name="library/redis", tag="7-alpine", entrypoint=("/entrypoint.sh",)),
    _PICTURES,
    _PAGE,
    replace(_PAGE, tag="2.0"),
    replace(_PAGE, tag="broken", command=("python3", "-c", "raise SystemExit('it crashes')")),
    *monitoring.CONTAINERS,
    postgres.BASE,
    postgres.NEXT,
    applications.MINIFLUX,
    *_UPSTREAM,
    *bases.containers(_UPSTREAM[-1]),
)


def named(references: Collection[str]) -> list[Container]:
    """The images of these `name:tag`. Raises LabError for one that has no recipe."""
    known = {container.reference: container for container in CONTAINERS}
    if unknown := sorted(set(references) - set(known)):
        raise LabError(
            f"The lab cannot make the image {', '.join(unknown)}: it has {', '.join(known)}."
        )
    return [container for reference, container in known.items() if reference in references]
