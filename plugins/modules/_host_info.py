#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _host_info
short_description: "[PRIVATE] Everything a Swarm playbook must know of a host, in one call"
description:
  - Reads the operating system, resources, addresses, open ports, the Docker Engine and the Swarm.
  - Needs nothing but Python on the host. Works before Docker is installed.
  - Changes nothing but the O(cache).
  - An action plugin of the same name adds the controller's clock, which shows a clock skew.
    It also computes the facts about stacks from a manager's responses.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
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
  for_release:
    description:
      - Leave out the facts that only the roles for hosts and the doctor read. A manager inspects
        only the images that the O(releases) need, and without O(releases) no host reads any.
    type: bool
    default: false
  builds:
    description: Further images for O(for_release), as C(name:tag). Filled in by the action plugin.
    type: list
    elements: str
    default: []
  cache:
    description:
      - The bytecode cache's startup file by its folder, which a node of a swarm gets for its
        next calls. Filled in by the action plugin.
    type: dict
    default: {}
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
  scan_stacks:
    description: The stacks whose tasks are scanned. Default is all tasks.
    type: list
    elements: str
    default: []
  scan_ended:
    description:
      - Also find the databases that a crash or a reboot has left in ended tasks, and list the
        saved copies.
    type: bool
    default: false
  envelope_key:
    description: Hides a manager's responses from Ansible's logs. Filled in by the action plugin.
    type: str
notes:
  - Without root, other users' process names and a worker's cluster ID are missing.
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import glob
import hashlib
import importlib.util
import os
import platform
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import node_program
from ..module_utils.engine import commands, envelope, host, host_parsers, startup_file
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.sockets import parse_sockets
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
from ..module_utils.volumes import saved_inventory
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
    "/usr/local/lib/swarm-jobs/receivers.json",
    host.SYSCTL_FILE,
    host.UNCHECKED_FILE,
    *ports_service.WRITTEN,
    ports_service.CLIENTS_REFUSED_FILE,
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
        for port, address, inode in parse_sockets(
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


def stopped_units(units: Sequence[str] = UNITS) -> list[str]:
    """Return the names of the installed units that are stopped, failed or disabled."""
    wanted = "--property=Id,LoadState,ActiveState,UnitFileState"
    output = commands.run(["systemctl", "show", wanted, *units])[1]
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


def saved_copies(params: dict[str, Any]) -> dict[str, Any]:
    """Return the fact of that name, or nothing. Other facts report an engine that is down."""
    if not params["scan_ended"]:
        return {}
    try:
        volumes = Engine(params["docker_host"], timeout=10).get("/volumes")["Volumes"] or ()
    except EngineError:
        return {}
    return {saved_inventory.FACT: list(map(asdict, saved_inventory.stored_in(volumes)))}


def setup_facts(module: AnsibleModule, manager: str) -> dict[str, Any]:
    """Return the facts about the host's setup. A release reads only those of its timer."""
    if module.params["for_release"]:
        if not JOB_TIMER.exists():
            return {"job_timer": None}
        stopped = stopped_units([JOB_TIMER.name])
        return {"job_timer": not stopped, "stopped_units": stopped}
    settings = read(host.SYSCTL_FILE) or ""
    return {
        "engine_package": system.engine_package(),
        "docker_sources": system.docker_sources(),
        "other_firewall": peer_rules.look(),
        # It is empty if a setting differs.
        "sysctl_sha256": sysctl.made_for(settings) if sysctl.in_force(settings, read) else "",
        "firewall": firewall_state(module),
        # The ports must be closed now and after a boot. Without systemd it is None.
        "ports_closed": ports_service.are_closed(),
        "idle_timeout": idle.look(),
        "auto_updates": auto_updates.gather(manager),
        "metrics_timer": metrics_timer.is_enabled(),
        "job_timer": job_timer_runs(),
        "stopped_units": stopped_units(),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "services": {"type": "bool", "default": False},
            "releases": {"type": "list", "elements": "str", "default": []},
            "for_release": {"type": "bool", "default": False},
            "builds": {"type": "list", "elements": "str", "default": []},
            "cache": {"type": "dict", "default": {}},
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
    if engine.get("swarm", {}).get("state") == "active" and not module.check_mode:
        for folder, source in module.params["cache"].items():
            startup_file.install(Path(folder), source)
    owners = processes_by_socket()
    ip = module.get_bin_path("ip", opt_dirs=["/usr/sbin", "/sbin"])
    rc, addresses, _err = commands.run([ip, "-j", "addr"]) if ip else (1, "", "")
    routes_rc, routes, _err = commands.run([ip, "-j", "route"]) if ip else (1, "", "")
    os_facts = host_parsers.parse_os_release(read("/etc/os-release") or "")
    listening_tcp, connection = listening("tcp", owners), ssh_connection()
    manager = system.package_manager()
    template = HOSTS_TEMPLATES.get(manager, "")
    setup = setup_facts(module, manager)
    module.exit_json(
        changed=False,
        os={**os_facts, "arch": platform.machine(), "package_manager": manager},
        kernel_features=system.kernel_features(),
        busy={"cloud_init": system.cloud_init_runs(), "packages": system.package_lock()},
        # A reload of a firewall removes them. Rules that cannot be read do not count as lost.
        docker_rules_lost=docker_rules.are_lost(engine["engine"]),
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
        protections=protections.look({**engine, "auto_updates": setup.get("auto_updates")}),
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
        logged_in=logged_in(),
        files=file_hashes(),
        hosts=host_parsers.parse_hosts(read("/etc/hosts") or ""),
        # cloud-init writes /etc/hosts from this template at each boot.
        hosts_templates={template: host_parsers.parse_hosts(text)}
        if (text := read(template))
        else {},
        **setup,
        **scan.result(),
        **saved_copies(module.params),
        # The action adds the controller's clock before and after the call, which bounds the skew.
        time_epoch=time.time(),
        **engine,
    )


if __name__ == "__main__":
    main()
