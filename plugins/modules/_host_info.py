#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _host_info
short_description: "[INTERNAL] Everything a Swarm playbook must know of a host, in one call"
version_added: 0.1.0
description:
  - Reads the operating system, resources, addresses, open ports, the Docker Engine and the Swarm.
  - Needs nothing but Python on the host. Works before Docker is installed. Never changes anything.
  - An action plugin of the same name adds the controller's clock, which shows a clock skew.
    It also computes the facts about stacks from a manager's responses.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
options:
  services:
    description: On a manager also list every stack's services and what tasks reserve per node.
    type: bool
    default: false
  releases:
    description: Stacks of which a manager also returns what is released, with O(services=true).
    type: list
    elements: str
    default: []
  member_within:
    description:
      - Wait up to so many seconds until the engine is a node of a swarm, as after a reboot.
        Fail if it is none by then.
      - Within the same time, also wait until the node has found the others in the routing mesh.
        That alone is no failure.
    type: int
    default: 0
  cloud_init_within:
    description:
      - Where cloud-init is still running, say so and wait up to so many seconds for it. Fail if it
        has not ended by then.
    type: int
    default: 0
  scan_within:
    description:
      - Spend up to so many seconds on finding the data that tasks wrote outside their volumes. The
        scan runs beside the other work.
    type: float
    default: 0
    version_added: 1.2.0
  scan_stacks:
    description: The stacks whose tasks are scanned. Default is all tasks.
    type: list
    elements: str
    default: []
    version_added: 1.2.0
  scan_ended:
    description: Also find the databases that a crash or a reboot has left in ended tasks.
    type: bool
    default: false
    version_added: 1.2.0
  envelope_key:
    description: Hides a manager's responses from Ansible's logs. Filled in by the action plugin.
    type: str
    version_added: 1.0.0
notes:
  - Without root, other users' process names and a worker's cluster ID are missing.
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
os:
  description:
    - C(id), C(version_id), C(codename), C(arch), C(pretty_name), C(package_manager).
    - C(supported) says whether the role C(docker_engine) can install an engine there.
  returned: always
  type: dict
kernel:
  description: Release of the running kernel.
  returned: always
  type: str
kernel_features:
  description: Whether the kernel has or can load C(ipvs), C(esp) and C(xtables); null if not known.
  returned: always
  type: dict
engine_package:
  description: The package of the installed engine if that is docker-ce or docker.io, else null.
  returned: always
  type: str
docker_sources:
  description: The files of apt or dnf that list Docker's repository.
  returned: always
  type: list
  elements: str
busy:
  description: Whether C(cloud_init) is running, and under C(packages) who holds a lock of apt.
  returned: always
  type: dict
other_firewall:
  description:
    - The C(name) of an active ufw or firewalld, else null. C(rules) are this collection's in it,
      and C(vrrp) and C(ipv6) say whether it takes rules for these.
  returned: always
  type: dict
docker_rules_lost:
  description:
    - Whether the running engine's iptables rules are gone, as after a firewall reload.
    - False also where the engine makes none, or where they cannot be read.
  returned: always
  type: bool
sysctl_sha256:
  description: SHA-256 of the kernel settings that the host was last given; empty if one differs.
  returned: always
  type: str
python:
  description: Version of the Python that ran the module.
  returned: always
  type: str
python_path:
  description: Where that Python is.
  returned: always
  type: str
hostname:
  description: The host's own name, which Swarm uses too.
  returned: always
  type: str
memory_bytes:
  description: Total memory in bytes.
  returned: always
  type: int
cpus:
  description: Number of CPUs.
  returned: always
  type: int
disk_free_bytes:
  description: Free bytes for an unprivileged user where the engine keeps its data.
  returned: always
  type: int
addresses:
  description: Global addresses with C(address), C(family) (ipv4, ipv6), C(interface), C(prefix)
    and C(mtu).
  returned: always
  type: list
  elements: dict
containerd_free_bytes:
  description: The same where containerd keeps its data, images included with newer engines.
  returned: always
  type: int
routes:
  description: Routes with C(network) and C(interface), without the default route.
  returned: always
  type: list
  elements: dict
listening_tcp:
  description: Listening TCP sockets with C(port), C(address) and C(process) (null if unknown).
  returned: always
  type: list
  elements: dict
listening_udp:
  description: The same for unconnected UDP sockets.
  returned: always
  type: list
  elements: dict
unnamed_volumes:
  description: The paths of anonymous volumes in this host's tasks, by stack and service.
  returned: with O(services=true), if a task has one
  type: dict
  version_added: 0.2.0
container_ports:
  description:
    - The host's ports that running containers publish, with C(port), C(protocol), the name of the
      C(container) and, for a task, its C(service).
    - Empty unless O(services=true) and the engine responds.
  returned: always
  type: list
  elements: dict
  version_added: 0.2.0
engine:
  description:
    - C(installed), C(running), C(version), C(api_version), C(live_restore), C(data_root), C(error).
    - C(firewall_backend) is iptables or nftables, as far as it is known.
    - C(proxy) says whether it uses one for C(https), and has the exceptions in C(no_proxy).
    - C(min_api_version) is the oldest interface of an engine that is newer than this collection.
    - C(containerd_root) is where containerd keeps its data.
    - C(settings_unread) says that daemon.json changed after the engine was started. C(next_root)
      is where the engine keeps its data once it has read the file.
    - C(state) is absent, running, stopped, starting, failed, hung or silent. C(problem) and
      C(remedy) say what is wrong with one that does not answer, else they are null.
    - C(daemon_json) is the parsed file or null, C(daemon_json_error) says why it cannot be parsed.
  returned: always
  type: dict
swarm:
  description:
    - C(state) is inactive, pending, active, error or locked, or unknown while the engine of a node
      is silent. Its certificate then says C(node_id), C(cluster_id) and C(role).
    - Also C(node_id), C(node_addr), C(control_available), C(cluster_id), C(role),
      C(certificate_not_after), C(managers), C(error).
    - On a manager C(data_path_port) is the UDP port of the overlay networks, and C(address_pool)
      the networks that they are cut from.
    - C(autolock) says whether this manager is locked when it restarts; false on workers.
    - C(zeros) names the swarm's own settings that are 0 and must not be; empty on workers.
    - C(heartbeat) is the swarm's heartbeat period in seconds; 0 on workers.
    - C(nodes) lists all nodes where the host is a manager that the cluster answers. With
      O(services=true) it is missing too where the cluster left a question about them unanswered,
      so that nobody takes an empty list for what is there. C(error) says why.
  returned: always
  type: dict
volumes:
  description:
    - Names of the Docker volumes on the disk, without those that nobody named; also of an engine
      that is silent. Null if this user may not look.
  returned: always
  type: list
  elements: str
tags:
  description: Names of images on the host, as C(name:tag). Empty unless O(services=true).
  returned: always
  type: list
  elements: str
bases:
  description: The base images of built images, separated by spaces. The keys are as in RV(sources).
  returned: with O(services=true), if the host has an image of a stack without C(auto_pull)
  type: dict
expired_tags:
  description: The tags that were removed from the cluster's registry, by repository.
  returned: with O(services=true), on the registry's node once there are any
  type: dict
sources:
  description:
    - The hash of the sources of images that this collection built, by C(name:tag) and
      C(name@digest).
    - Empty unless O(services=true).
  returned: always
  type: dict
images:
  description:
    - Images, as C(name@digest), that services or builds of this collection brought to the host.
    - Empty unless O(services=true).
  returned: always
  type: list
  elements: str
digests:
  description: All images on the host, as C(name@digest). Empty unless O(services=true).
  returned: always
  type: list
  elements: str
  version_added: 0.2.0
unmounted:
  description: Mount points of C(/etc/fstab) around the engine's data at which nothing is mounted.
  returned: always
  type: list
  elements: str
network_mounts:
  description: The mount points of network file systems.
  returned: if the host has one
  type: list
  elements: str
left_root:
  description:
    - The engine's usual folder if a node's data are there, while the engine uses another one and is
      in no swarm. Else null.
  returned: always
  type: str
ssh:
  description:
    - C(ports) by which SSH comes in, those that sshd listens on and the one of this connection.
    - C(connection) has this connection's C(client), C(address) and C(port), or is null.
  returned: always
  type: dict
firewall:
  description: Whether the collection's rules are C(loaded), and C(enabled) to be loaded at boot.
  returned: always
  type: dict
ports_closed:
  description: Whether only nodes reach Swarm's ports, now and after a boot. Null without systemd.
  returned: always
  type: bool
  version_added: 2.0.0
idle_timeout:
  description: Whether the service that sets the timeout of IPVS is C(running), and C(enabled).
  returned: always
  type: dict
  version_added: 0.2.0
auto_updates:
  description:
    - The C(modes) of C(docker_engine_security_updates) that the host's configuration matches, and
      whether the program for automatic updates is C(installed) and C(scheduled).
    - Whether the collection has C(turned_on) apt's updates, and C(prepared) the installation.
    - The C(disabled_timers) that are not masked.
    - Null without apt or dnf.
  returned: always
  type: dict
  version_added: 0.2.0
python_libraries:
  description: Which of C(docker), C(yaml) and C(jsondiff) this Python can import.
  returned: always
  type: dict
stacks:
  description:
    - Services by stack with image, mode, replicas, ports, reservations, full names of secrets, the
      C(volumes) on a node's disk that they write to, whether their last update is still
      C(under_way) or stopped half-way, and C(spec_sha256), which changes with anything in the
      service's Spec. Also their C(plain_volumes) without driver options, and C(may_end).
    - Empty unless O(services=true) on a manager.
  returned: always
  type: dict
releases:
  description:
    - What M(monsterstack.swarm._stack_release) reads of each stack of O(releases), by name, and
      C(standing) for its option of that name.
    - C(standby) has the images that each node may have to run later, by host name.
  returned: always
  type: dict
ports:
  description: RV(monsterstack.swarm.stack_verdict#module:ports) by stack.
  returned: with O(services=true) on a manager
  type: dict
reserved:
  description:
    - CPU cores and bytes reserved by running tasks, by node ID and stack.
    - Empty unless O(services=true) on a manager.
  returned: always
  type: dict
edge:
  description: The host names of the edge's certificates, and those of each stack's routes.
  returned: on a manager with O(services=true), if the stack C(edge) runs
  type: dict
owners:
  description: The projects' names by stack. The cluster's owner is under C((cluster)).
  returned: on a manager with O(services=true), once a project with C(project_name) has used it
  type: dict
move_pages:
  description: The stacks for which the move of a database has turned the maintenance page on.
  returned: on a manager with O(services=true), if there are any
  type: list
  elements: str
bound_labels:
  description:
    - Labels that services with data on a node's disk are bound to (C(node.labels.NAME == true)),
      each with its C(services), their C(volumes), and the IDs of the C(nodes) that their tasks were
      given to, the last one first, as far back as Swarm keeps tasks.
    - Empty unless O(services=true) on a manager.
  returned: always
  type: dict
secrets:
  description: Names of the secrets in Swarm. Empty unless O(services=true) on a manager.
  returned: always
  type: list
  elements: str
locks:
  description: Names of the locks that deployers have. Empty unless O(services=true) on a manager.
  returned: always
  type: list
  elements: str
commands:
  description:
    - Whether the host has C(nft), C(restic), Docker's client (C(docker)) and its plugin C(buildx).
  returned: always
  type: dict
backups:
  description:
    - The last result of each of the scheduled backup C(jobs), and those whose C(timers) run.
    - Null without scheduled backups.
  returned: always
  type: dict
container_writes:
  description: The tasks that have data outside their volumes, or whose scan is incomplete.
  returned: if O(scan_within) finds any
  type: list
  elements: dict
  version_added: 1.2.0
running_tasks:
  description: The running tasks on ready nodes, with C(id), C(node_id), C(stack) and C(service).
  returned: on a manager with O(services), if there are any
  type: list
  elements: dict
  version_added: 2.0.0
scan_failure:
  description: Why O(scan_within) could not list the tasks.
  returned: if it could not
  type: str
  version_added: 2.0.0
protections:
  description: The C(value) of each protective setting that is in force, and C(since) when.
  returned: always
  type: dict
  version_added: 1.2.0
stack_protections:
  description: The same for the bundled stacks.
  returned: on a manager with O(services=true), if they have any
  type: dict
  version_added: 1.2.0
single_points:
  description: The services that have no task while one node is away, or while they restart.
  returned: on a manager with O(services=true), if there are any
  type: list
  elements: dict
  version_added: 1.2.0
alert_receivers:
  description: The number of alert receivers of each kind, and whether there is a heartbeat.
  returned: with O(services=true), on the node that runs Alertmanager
  type: dict
  version_added: 1.2.0
metrics_timer:
  description: Whether the timer that writes the host's metrics is enabled; null without systemd.
  returned: always
  type: bool
  version_added: 0.2.0
job_timer:
  description: Whether the timer of scheduled jobs runs; null if it is not installed.
  returned: always
  type: bool
  version_added: 0.2.0
stopped_units:
  description: The installed services and timers of the roles that are stopped, failed or disabled.
  returned: always
  type: list
  elements: str
  version_added: 1.0.0
logged_in:
  description: The registries that have an entry in the user's C(~/.docker/config.json).
  returned: always
  type: list
  elements: str
  version_added: 1.0.0
has_schedules:
  description: Whether a service of any stack is a scheduled job.
  returned: with O(services=true) on a manager
  type: bool
  version_added: 0.2.0
files:
  description:
    - SHA-256 of each file that the roles write, by path.
    - A role whose file is as it should be needs no task to find that out.
  returned: always
  type: dict
hosts:
  description: Names of C(/etc/hosts) with the address that comes first for each.
  returned: always
  type: dict
hosts_templates:
  description:
    - The same for the template from which cloud-init writes C(/etc/hosts) at each boot, by path.
      Empty where there is none.
  returned: always
  type: dict
time_epoch:
  description: The host's clock, in seconds since 1970.
  returned: always
  type: float
controller_before:
  description: The controller's clock before the call. With RV(controller_after) it bounds the skew.
  returned: always
  type: float
controller_after:
  description: The controller's clock after the call.
  returned: always
  type: float
"""

import glob
import hashlib
import importlib.util
import os
import platform
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import node_program
from ..module_utils.engine import commands, envelope, host, host_parsers
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine
from ..module_utils.engine.waiting import wait_until
from ..module_utils.hosts import (
    auto_updates,
    docker_rules,
    dockerd,
    idle,
    metrics_timer,
    peer_rules,
    ports_service,
    sysctl,
    system,
    workarounds,
)
from ..module_utils.hosts.system import free_bytes, read
from ..module_utils.model.ports import FIREWALL_TABLE
from ..module_utils.preflight.engine_facts import read_engine, wait_for_membership
from ..module_utils.protections import node as protections
from ..module_utils.volumes.container_writes import ScanError, Scanner

# By package manager: cloud-init ships the templates of all families, and uses one.
HOSTS_TEMPLATES = {
    "apt": "/etc/cloud/templates/hosts.debian.tmpl",
    "dnf": "/etc/cloud/templates/hosts.redhat.tmpl",
}
FIREWALL_UNIT = Path("/etc/systemd/system/monsterstack-swarm-firewall.service")
JOB_TIMER = Path("/etc/systemd/system/swarm-jobs.timer")
# The systemd units that site.yml starts again if they are stopped. The units of the idle timeout
# and the firewall are not listed, because other facts report their state.
UNITS = (
    "edge-health.service",
    "keepalived.service",
    JOB_TIMER.name,
    f"{metrics_timer.NAME}.timer",
    f"{workarounds.NAME}.service",
    *(node_program.unit(job, "timer") for job in node_program.JOBS),
)
# The files that the roles keep on a host, apart from daemon.json.
WRITTEN_BY_ROLES = (
    "/etc/docker/certs.d/*/ca.crt",
    "/etc/exports.d/monsterstack-swarm.exports",
    "/etc/keepalived/keepalived.conf",
    "/etc/monsterstack-swarm-address",
    "/etc/monsterstack-swarm-firewall.nft",
    "/etc/monsterstack-swarm-registry",
    "/etc/monsterstack-swarm-storage*",
    "/etc/sysctl.d/60-monsterstack-swarm-nfs.conf",
    "/etc/systemd/system/mnt-shared.*mount",
    "/etc/swarm-backup/config.json",
    "/etc/swarm-backup/installed",
    "/etc/swarm-backup/stacks/*.json",
    "/usr/local/lib/swarm-jobs/installed",
    "/usr/local/lib/swarm-jobs/logins.json",
    "/usr/local/lib/swarm-jobs/repair-endpoints",
    host.SYSCTL_FILE,
    host.UNCHECKED_FILE,
    *ports_service.WRITTEN,
    idle.PROGRAM,
    idle.UNIT,
    *metrics_timer.WRITTEN,
    *workarounds.WRITTEN,
    "/etc/systemd/system/monsterstack-swarm-firewall.service",
    "/var/lib/monsterstack-swarm/stacks/*/compose.yml",
)


def file_hashes() -> dict[str, str]:
    """Return the SHA-256 of each readable file that the roles wrote, by path."""
    hashes: dict[str, str] = {}
    for pattern in WRITTEN_BY_ROLES:
        for path in glob.glob(pattern):
            try:
                hashes[path] = hashlib.sha256(Path(path).read_bytes()).hexdigest()
            except OSError:
                continue
    return hashes


def processes_by_socket() -> dict[str, str]:
    """Return {socket inode: process name} for the processes that this user may inspect."""
    owners: dict[str, str] = {}
    for entry in os.scandir("/proc"):
        if not entry.name.isdigit():
            continue
        try:
            links = [os.readlink(fd.path) for fd in os.scandir(f"{entry.path}/fd")]
        except OSError:
            continue
        inodes = [link[8:-1] for link in links if link.startswith("socket:[")]
        if inodes:
            name = (read(f"{entry.path}/comm") or "").strip()
            owners.update(dict.fromkeys(inodes, name))
    return owners


def listening(protocol: str, owners: dict[str, str]) -> list[dict[str, Any]]:
    """Return the listening tcp or udp sockets of IPv4 and IPv6, sorted by port."""
    found = [
        {"port": port, "address": address, "process": owners.get(inode)}
        for suffix in ("", "6")
        for port, address, inode in host_parsers.parse_sockets(
            read(f"/proc/net/{protocol}{suffix}") or "", protocol
        )
    ]
    return sorted(found, key=lambda item: (item["port"], str(item["address"])))


def ssh_connection() -> dict[str, Any] | None:
    """Return this process's SSH connection. sudo hides it, so parent processes are searched too."""
    pid = os.getpid()
    while pid > 1:
        if found := host_parsers.parse_ssh_connection(read(f"/proc/{pid}/environ") or ""):
            return found
        # proc_pid_stat(5): pid, (comm), state, ppid; the name may have blanks and brackets.
        fields = (read(f"/proc/{pid}/stat") or "").rpartition(")")[2].split()
        pid = int(fields[1]) if len(fields) > 1 else 0
    return None


def firewall_state(module: AnsibleModule) -> dict[str, bool]:
    """Return whether the collection's nftables table is loaded, and enabled at boot."""
    nft = module.get_bin_path("nft", opt_dirs=["/usr/sbin"])
    if not FIREWALL_UNIT.exists() or not nft:
        return {"loaded": False, "enabled": False}
    loaded = commands.run([nft, "list", "table", *FIREWALL_TABLE.split()])[0] == 0
    wants = Path("/etc/systemd/system/multi-user.target.wants", FIREWALL_UNIT.name)
    return {"loaded": loaded, "enabled": wants.exists()}


def job_timer_runs() -> bool | None:
    """Return whether the timer of scheduled jobs runs, or None if it is not installed."""
    if not JOB_TIMER.exists():
        return None
    return commands.run(["systemctl", "is-active", JOB_TIMER.name])[0] == 0


def stopped_units() -> list[str]:
    """Return the names of the installed UNITS that are stopped, failed or disabled."""
    wanted = "--property=Id,LoadState,ActiveState,UnitFileState"
    output = commands.run(["systemctl", "show", wanted, *UNITS])[1]
    return [
        unit["Id"]
        for unit in map(dockerd.parse_unit, output.split("\n\n"))
        if unit.get("LoadState") == "loaded"
        and (
            unit["ActiveState"] in ("inactive", "failed") or unit.get("UnitFileState") == "disabled"
        )
    ]


def logged_in() -> list[str]:
    """Return the addresses of the registries that this user is logged in to."""
    config = dockerd.parse_daemon_json(read(Path.home() / ".docker/config.json"))[0]
    logins = (config or {}).get("auths")
    return sorted(logins) if isinstance(logins, dict) else []


def container_writes(params: dict[str, Any]) -> dict[str, Any]:
    """Return the fact of that name, or nothing without findings."""
    if not (seconds := params["scan_within"]):
        return {}
    engine = Engine(params["docker_host"], timeout=10, within=seconds + 20)
    scanner = Scanner.of(engine)
    try:
        found = scanner.tasks(seconds, params["scan_stacks"])
    except ScanError as error:
        return {"scan_failure": str(error)}
    found += scanner.ended(seconds / 2) if params["scan_ended"] else []
    return {"container_writes": list(map(asdict, found))} if found else {}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "services": {"type": "bool", "default": False},
            "releases": {"type": "list", "elements": "str", "default": []},
            "member_within": {"type": "int", "default": 0},
            "cloud_init_within": {"type": "int", "default": 0},
            "scan_within": {"type": "float", "default": 0},
            "scan_stacks": {"type": "list", "elements": "str", "default": []},
            "scan_ended": {"type": "bool", "default": False},
            "envelope_key": {"type": "str", "no_log": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    wait_until(lambda: not system.cloud_init_runs(), module.params["cloud_init_within"], 2)
    scan = ThreadPoolExecutor(1).submit(container_writes, module.params)
    wait = module.params["member_within"]
    engine = wait_for_membership(module, wait) if wait else read_engine(module)
    if "recording" in engine:
        if not module.params["envelope_key"]:
            module.fail_json(msg="host_info needs its action plugin, which was not found.")
        engine["recording"] = envelope.seal(engine["recording"], module.params["envelope_key"])
    owners = processes_by_socket()
    ip = module.get_bin_path("ip", opt_dirs=["/usr/sbin", "/sbin"])
    rc, addresses, _err = commands.run([ip, "-j", "addr"]) if ip else (1, "", "")
    routes_rc, routes, _err = commands.run([ip, "-j", "route"]) if ip else (1, "", "")
    os_facts = host_parsers.parse_os_release(read("/etc/os-release") or "")
    listening_tcp, connection = listening("tcp", owners), ssh_connection()
    manager = system.package_manager()
    settings = read(host.SYSCTL_FILE) or ""
    template = HOSTS_TEMPLATES.get(manager, "")
    updates = auto_updates.gather(manager)
    module.exit_json(
        changed=False,
        os={**os_facts, "arch": platform.machine(), "package_manager": manager},
        kernel_features=system.kernel_features(),
        engine_package=system.engine_package(),
        docker_sources=system.docker_sources(),
        busy={"cloud_init": system.cloud_init_runs(), "packages": system.package_lock()},
        other_firewall=peer_rules.look(),
        docker_rules_lost=docker_rules.are_lost(engine["engine"]),
        sysctl_sha256=sysctl.made_for(settings) if sysctl.in_force(settings, read) else "",
        kernel=platform.release(),
        python=platform.python_version(),
        python_path=sys.executable,
        hostname=platform.node(),
        memory_bytes=host_parsers.parse_memory(read("/proc/meminfo") or ""),
        cpus=os.cpu_count() or 1,
        disk_free_bytes=free_bytes(engine["engine"]["data_root"]),
        containerd_free_bytes=free_bytes(engine["engine"]["containerd_root"]),
        routes=host_parsers.parse_routes(routes if routes_rc == 0 else ""),
        addresses=host_parsers.parse_addresses(addresses if rc == 0 else ""),
        listening_tcp=listening_tcp,
        listening_udp=listening("udp", owners),
        ssh={"ports": host_parsers.ssh_ports(listening_tcp, connection), "connection": connection},
        firewall=firewall_state(module),
        ports_closed=ports_service.are_closed(),
        idle_timeout=idle.look(),
        auto_updates=updates,
        protections=protections.look({**engine, "auto_updates": updates}),
        python_libraries={
            name: importlib.util.find_spec(name) is not None
            for name in ("docker", "yaml", "jsondiff")
        },
        commands={
            "nft": module.get_bin_path("nft", opt_dirs=["/usr/sbin"]) is not None,
            "docker": module.get_bin_path("docker") is not None,
            "buildx": system.has_buildx(),
            "restic": module.get_bin_path("restic") is not None,
        },
        backups=node_program.look(),
        metrics_timer=metrics_timer.is_enabled(),
        job_timer=job_timer_runs(),
        stopped_units=stopped_units(),
        logged_in=logged_in(),
        files=file_hashes(),
        hosts=host_parsers.parse_hosts(read("/etc/hosts") or ""),
        hosts_templates={template: host_parsers.parse_hosts(text)}
        if (text := read(template))
        else {},
        **scan.result(),
        time_epoch=time.time(),
        **engine,
    )


if __name__ == "__main__":
    main()
