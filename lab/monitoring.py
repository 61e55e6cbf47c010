"""The container images of the monitoring stacks. Pure.

Prometheus, Alertmanager, the node exporter and cAdvisor are Debian's builds, with the paths and
users of upstream's images. Debian has no Grafana and no Portainer: their stand-ins start, and fail
to start, as those programs do, and then answer HTTP.
"""

from dataclasses import replace

from lab.container import Container

_CA = "/etc/ssl/certs/ca-certificates.crt"
# Upstream's images have BusyBox, which the health checks and the jobs use.
BUSYBOX = (
    'for name in $("$1/usr/bin/busybox" --list); do '
    '[ -e "$1/usr/bin/$name" ] || ln -s busybox "$1/usr/bin/$name"; done'
)
_TRUST = f'mkdir -p "$1/etc/ssl/certs"; cp {_CA} "$1{_CA}"'
# Debian 11 still has /bin and /lib beside /usr.
_MERGE_USR = (
    'for name in bin lib lib64 sbin; do mkdir -p "$1/$name" "$1/usr/$name"; '
    '[ -L "$1/$name" ] || cp -a "$1/$name/." "$1/usr/$name/"; rm -r "$1/$name"; done'
)

# cAdvisor exits unless /proc/cpuinfo has a clock speed, and User-Mode Linux has only bogomips. The
# new pattern is as long as the old one, so the rest of the program stays in place.
_BOGOMIPS = 'LC_ALL=C sed -i "s/CPU MHz|clock/bogomips|cloc/" "$1/usr/bin/cadvisor"'

# Portainer's images have no shell, so the stand-ins keep BusyBox off the PATH.
_HIDDEN_BUSYBOX = (
    'mkdir "$1/tools" "$1/app"; mv "$1/usr/bin/busybox" "$1/tools/"; '
    'for name in $("$1/tools/busybox" --list); do '
    '[ -e "$1/tools/$name" ] || ln -s busybox "$1/tools/$name"; done'
)

STAND_IN = r"""#!/tools/sh
set -e
PATH=$PATH:/tools
answer() { exec nc -ll -p "$1" -e /stand-in reply "$2"; }
expanded() { sed 's/\$[A-Za-z0-9_]*//g'; }
case "$1" in
  reply)
    while read -r line && [ "${#line}" -gt 1 ]; do :; done
    printf 'HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n\r\nstand-in for %s\n' "$2" ;;
  grafana)
    test "$(id -u)" = 472
    for name in $(env | sed -n 's/^\(GF_[A-Z_]*\)__FILE=.*/\1/p'); do
      value=$(eval "cat \$${name}__FILE")
      export "$name=$value"
    done
    test -n "$GF_SECURITY_ADMIN_PASSWORD"
    cat /etc/grafana/provisioning/dashboards/*.yml
    touch /var/lib/grafana/grafana.db /tmp/grafana
    # Grafana expands variables a second time in what it gets from braces.
    given=$(sed -n 's/^ *basicAuthPassword: //p' /etc/grafana/provisioning/datasources/*.yml)
    inner=${given#*\{}
    case "$given" in
      '$__file{'*) password=$(expanded <"${inner%\}}") ;;
      '${'*) password=$(env | sed -n "s/^${inner%\}}=//p" | expanded) ;;
      *) password=$(env | sed -n "s/^${given#?}=//p") ;;
    esac
    [ "$password" = "$(cat /run/secrets/prometheus_password)" ] || answer 3000 "an empty Grafana"
    answer 3000 Grafana ;;
  agent)
    test -S /var/run/docker.sock
    sleep 3
    nslookup -type=a "$AGENT_CLUSTER_ADDR"
    touch /app/cert.pem
    answer 9001 "Portainer's agent" ;;
  portainer)
    shift
    for word; do case "$word" in
      --version) exit ;;
      --admin-password-file=*) password=$(cat "${word#*=}") ;;
      --host=tcp://*) agent=${word#*//} ;;
      --tlsskipverify) ;;
      *) echo "unknown flag $word"; exit 1 ;;
    esac; done
    # Only the start that creates the admin adds the environment, and it tries the agent once.
    if [ -n "$password" ] && [ ! -e /data/admin ]; then
      touch /data/admin
      wget -q -T 3 -O - "http://$agent/_ping"
      touch /data/environment
    fi
    [ -e /data/environment ] || answer 9000 "an empty Portainer"
    answer 9000 Portainer ;;
esac
"""
_INSTALL = (f"cat >\"$1/stand-in\" <<'EOF'\n{STAND_IN}EOF", 'chmod 755 "$1/stand-in"')


def _folder(path: str, user: int) -> str:
    """A new volume takes its owner from the image."""
    return f'install -d -o {user} -g {user} "$1{path}"'


_GRAFANA = Container(
    name="stand-in-grafana",
    tag="1",
    title="A stand-in for Grafana and Portainer",
    packages="busybox-static",
    bare=True,
    hooks=(BUSYBOX, 'ln -s usr/bin "$1/tools"', _folder("/var/lib/grafana", 472), *_INSTALL),
    entrypoint=("/stand-in", "grafana"),
    user="472",
)
_PORTAINER = replace(_GRAFANA, hooks=(_HIDDEN_BUSYBOX, *_INSTALL), user="")

CONTAINERS: tuple[Container, ...] = (
    Container(
        name="debian-prometheus",
        tag="2.53",
        title="Prometheus 2.53",
        packages="prometheus,promtool,busybox-static",
        bare=True,
        hooks=(BUSYBOX, _folder("/prometheus", 65534)),
        entrypoint=("prometheus",),
        user="65534",
        folder="/prometheus",
    ),
    Container(
        name="debian-alertmanager",
        tag="0.28",
        title="Alertmanager 0.28",
        packages="prometheus-alertmanager,busybox-static",
        bare=True,
        hooks=(BUSYBOX, _TRUST, _folder("/alertmanager", 65534)),
        entrypoint=("prometheus-alertmanager",),
        user="65534",
        folder="/alertmanager",
    ),
    Container(
        name="debian-node-exporter",
        tag="1.9",
        title="Node exporter 1.9",
        packages="prometheus-node-exporter,busybox-static",
        bare=True,
        hooks=(BUSYBOX,),
        # Debian turns this collector on, upstream does not.
        entrypoint=("prometheus-node-exporter", "--no-collector.systemd"),
        user="65534",
    ),
    Container(
        name="debian-cadvisor",
        tag="0.38",
        title="cAdvisor 0.38",
        packages="cadvisor,busybox-static",
        bare=True,
        hooks=(_MERGE_USR, BUSYBOX, _BOGOMIPS),
        entrypoint=("cadvisor", "-logtostderr"),
        suite="bullseye",  # the last one that has it
    ),
    _GRAFANA,
    replace(_PORTAINER, name="stand-in-portainer", entrypoint=("/stand-in", "portainer")),
    replace(_PORTAINER, name="stand-in-portainer-agent", entrypoint=("/stand-in", "agent")),
)
