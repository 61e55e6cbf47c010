"""Base images under upstream's names, for Dockerfiles that the lab builds unedited."""

from dataclasses import replace

from lab.applications import minimal_system
from lab.container import Container

_CA = "/etc/ssl/certs/ca-certificates.crt"
# Behind some proxies, only the certificates that this computer trusts work.
_TRUST = f'cp {_CA} "$1{_CA}"'
_NGINX_CONFIG = """\
user www-data;
error_log stderr notice;
events {}
http {
  include mime.types;
  access_log /dev/stdout;
  include conf.d/*.conf;
}
"""
# Debian 10 had a package of this name. Now it is virtual, and apt does not install it.
_NETCAT = (
    "Package: netcat\\nStatus: install ok installed\\nVersion: 1\\nArchitecture: all\\n"
    "Maintainer: lab\\nDescription: netcat-traditional\\n\\n"
)

_PYTHON = Container(
    name="library/python",
    tag="3.14.7-slim-trixie",
    title="Python 3.13",
    packages="apt,ca-certificates,netbase,passwd,python3-dev,python3-venv,tzdata",
    # As in upstream's image, pip owns /usr/local.
    hooks=('chroot "$1" python3 -m venv /usr/local', _TRUST),
    environment=(f"PIP_CERT={_CA}", f"SSL_CERT_FILE={_CA}"),
    command=("python3",),
)
_OLDER_PYTHON = replace(
    _PYTHON,
    tag="3.11.4-slim-buster",
    title="Python 3.11",
    suite="bookworm",
    packages="adduser,apt,ca-certificates,netbase,netcat-traditional,python3-venv,tzdata",
    hooks=(*_PYTHON.hooks, f"printf '{_NETCAT}' >>\"$1/var/lib/dpkg/status\""),
)
_NGINX = Container(
    name="library/nginx",
    tag="1.25",
    title="nginx 1.26",
    packages="nginx",
    hooks=(
        f"cat >\"$1/etc/nginx/nginx.conf\" <<'EOF'\n{_NGINX_CONFIG}EOF",
        'echo "server { listen 80; root /usr/share/nginx/html; }" '
        '>"$1/etc/nginx/conf.d/default.conf"',
    ),
    command=("nginx", "-g", "daemon off;"),
    port=80,
    stop_signal="SIGQUIT",
)
# It has a compiler, because native modules download their binaries from outside the npm registry.
_NODE = Container(
    name="library/node",
    tag="22-alpine",
    title="Node.js 20",
    packages="ca-certificates,g++,make,nodejs,npm,passwd",
    hooks=('chroot "$1" useradd --uid 1000 --create-home node', _TRUST),
    environment=(
        f"NODE_EXTRA_CA_CERTS={_CA}",
        "npm_config_build_from_source=true",
        "npm_config_nodedir=/usr",
        "CFLAGS=-O0",
        "CXXFLAGS=-O0",
    ),
    command=("node",),
)
# Debian's Node.js is too old. conda-forge's finds its own libraries in ../lib.
_NODE_26 = Container(
    name="library/node",
    tag="26-slim",
    title="conda-forge's Node.js 26",
    packages="busybox-static,libc6",
    bare=True,
    hooks=(
        *minimal_system("node", 1000, "/home/node"),
        'env -u TMPDIR bash -ec \'. "$PROJECT_DIR/bin/lib.sh"; ensure_conda nodejs==26.10.0; '
        'from=${PATH##*:}; install -D "$from/node" "$0/usr/local/bin/node"; '
        'install -D -t "$0/usr/local/lib" $(ldd "$from/node" | grep -o "$from[^ ]*")\' "$1"',
    ),
    command=("node",),
)
# The lab does not reach rubygems.org, so this image has the gems of a new Rails project.
_RUBY = Container(
    name="library/ruby",
    tag="3.3-slim",
    title="Ruby 3.3 with Rails 7.2",
    packages="ruby-rails,bundler,puma,ruby-sqlite3,ruby-jbuilder,ruby-bootsnap,tzdata,passwd",
    hooks=('chroot "$1" useradd --uid 1000 --create-home rails',),
    command=("irb",),
)


def containers(postgres: Container) -> tuple[Container, ...]:
    """Return the images. The earlier tags of `postgres` share its layer, and so its version."""
    tags = (replace(postgres, tag=tag) for tag in ("15", "16"))
    nodes = (_NODE, replace(_NODE, tag="20-alpine"), _NODE_26)
    return (_PYTHON, _OLDER_PYTHON, _NGINX, *nodes, _RUBY, *tags)
