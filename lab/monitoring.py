"""The container images of the monitoring stacks. Pure.

Prometheus, Alertmanager, the node exporter and cAdvisor are Debian's builds, with the paths and
users of upstream's images. Debian has no Grafana and no Portainer: their stand-ins check what the
stack file gives them, and then answer HTTP.
"""

from __future__ import annotations

from dataclasses import replace

from lab.container import Container

_CA = "/etc/ssl/certs/ca-certificates.crt"
# Upstream's images have BusyBox, which the health checks and the jobs use.
_BUSYBOX = (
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

_STAND_IN = """\
#!/bin/sh
set -e
answer() { exec nc -ll -p "$1" -e /stand-in reply "$2"; }
case "$1" in
  reply)
    while read -r line && [ "${#line}" -gt 1 ]; do :; done
    printf 'HTTP/1.0 200 OK\\r\\nContent-Type: text/plain\\r\\n\\r\\nstand-in for %s\\n' "$2" ;;
  grafana)
    test "$(id -u)" = 472
    test -n "$(cat "$GF_SECURITY_ADMIN_PASSWORD__FILE")"
    cat /etc/grafana/provisioning/datasources/*.yml /etc/grafana/provisioning/dashboards/*.yml
    touch /var/lib/grafana/grafana.db /tmp/grafana
    answer 3000 Grafana ;;
  agent)
    test -S /var/run/docker.sock
    answer 9001 "Portainer's agent" ;;
  portainer)
    for word; do case "$word" in
      --admin-password-file=*) test -n "$(cat "${word#*=}")"; touch /data/portainer.db ;;
      --host=tcp://*) until wget -q -T 5 -O - "http://${word#*//}/"; do sleep 1; done ;;
    esac; done
    answer 9000 Portainer ;;
esac
"""


def _folder(path: str, user: int) -> str:
    """A new volume takes its owner from the image."""
    return f'install -d -o {user} -g {user} "$1{path}"'


_GRAFANA = Container(
    name="stand-in-grafana",
    tag="1",
    title="A stand-in for Grafana and Portainer",
    packages="busybox-static",
    bare=True,
    hooks=(
        _BUSYBOX,
        _folder("/var/lib/grafana", 472),
        f"cat >\"$1/stand-in\" <<'EOF'\n{_STAND_IN}EOF",
        'chmod 755 "$1/stand-in"',
    ),
    entrypoint=("/stand-in", "grafana"),
    user="472",
)

CONTAINERS: tuple[Container, ...] = (
    Container(
        name="debian-prometheus",
        tag="2.53",
        title="Prometheus 2.53",
        packages="prometheus,promtool,busybox-static",
        bare=True,
        hooks=(_BUSYBOX, _folder("/prometheus", 65534)),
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
        hooks=(_BUSYBOX, _TRUST, _folder("/alertmanager", 65534)),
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
        hooks=(_BUSYBOX,),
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
        hooks=(_MERGE_USR, _BUSYBOX, _BOGOMIPS),
        entrypoint=("cadvisor", "-logtostderr"),
        suite="bullseye",  # the last one that has it
    ),
    _GRAFANA,
    replace(_GRAFANA, name="stand-in-portainer", entrypoint=("/stand-in", "portainer"), user=""),
    replace(_GRAFANA, name="stand-in-portainer-agent", entrypoint=("/stand-in", "agent"), user=""),
)
