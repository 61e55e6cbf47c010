# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather host_info's facts about the Docker Engine and its swarm."""

from __future__ import annotations

import os
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..engine import commands, host, host_parsers, image_store
from ..engine.client import LOCK_LABEL, Engine, EngineError
from ..engine.observation import RecordedEngine
from ..engine.waiting import attempts, wait_until
from ..hosts import dockerd, node_certificate
from ..hosts.system import read
from ..model import references
from ..protections import node as protections
from ..records.stored import read_records
from ..registry import expired_tags
from . import release_images, stack_requests

DAEMON_JSON = Path("/etc/docker/daemon.json")
PID_FILE = Path("/run/docker.pid")  # written when the engine starts


def _is_newer(path: Path, than: Path) -> bool:
    """Return whether both files exist and the first was changed after the second."""
    try:
        return path.stat().st_mtime > than.stat().st_mtime
    except OSError:
        return False


def _read_unit(module: AnsibleModule) -> dict[str, str]:
    """Return the properties of docker.service; none without systemd."""
    systemctl = module.get_bin_path("systemctl")
    if not systemctl:
        return {}
    wanted = "ActiveState,SubState,Result,UnitFileState,FragmentPath,DropInPaths"
    command = [systemctl, "show", "docker.service", f"--property={wanted}"]
    return dockerd.parse_unit(commands.run(command)[1])


def _read_journal(module: AnsibleModule) -> list[str]:
    """Return dockerd's last journal lines, without systemd's own."""
    journalctl = module.get_bin_path("journalctl")
    if not journalctl:
        return []
    command = [journalctl, "_SYSTEMD_UNIT=docker.service", "--boot", "--no-pager", "--output=cat"]
    return dockerd.journal_lines(commands.run([*command, "--lines=12"])[1])


def _volumes_on_disk(data_root: str) -> list[str] | None:
    """List the named volumes without asking the engine; None if the folder is unreadable."""
    try:
        return host.named_volumes(os.listdir(f"{data_root}/volumes"))
    except FileNotFoundError:
        return []
    except OSError:
        return None


def read_engine(module: AnsibleModule) -> dict[str, Any]:
    """Return host_info's facts about the engine, its data and its swarm.

    The lists of images, ports and stacks are empty without the option `services`. `images` has
    those that our services or builds brought, and `digests` all. `sources` and `bases` have the
    hash of the sources and the base images of our builds, by name:tag and name@digest.

    A manager adds a `recording` of its services, which holds secrets and must be sealed.
    """
    written = read(DAEMON_JSON)
    installed = module.get_bin_path("dockerd", opt_dirs=["/usr/sbin"]) is not None
    result: dict[str, Any] = {"stacks": {}, "reserved": {}, "secrets": [], "bound_labels": {}}
    result["locks"], result["images"], result["tags"], result["releases"] = [], [], [], {}
    result["sources"], result["container_ports"], result["digests"] = {}, [], []
    # A manager that just lost its leader can take over 20 s to respond to /info. A hung engine
    # already fails the first request.
    client = Engine(module.params["docker_host"], timeout=45)
    info: dict[str, Any] | None = None
    problem: str | None = None
    unit: dict[str, str] = {}
    journal: list[str] = []
    roots = dockerd.data_roots(written, [])
    try:
        info = client.get("/info")
    except EngineError as error:
        problem = str(error)
        unit = _read_unit(module) if installed else {}
        places = [unit.get("FragmentPath", ""), *unit.get("DropInPaths", "").split()]
        roots = dockerd.data_roots(written, [read(place) or "" for place in places if place])
        # The journal of a stopped engine shows only its shutdown.
        if dockerd.engine_state(installed, False, unit) in ("failed", "starting"):
            journal = _read_journal(module)
    known = [root for root in roots if os.path.exists(f"{root}/swarm/certificates/swarm-node.crt")]
    engine = dockerd.summarise_engine(
        info,
        installed=installed,
        unit=unit,
        journal=journal,
        daemon_json=written,
        data_root=os.path.realpath([*known, *roots][0]),  # the engine resolves links too
        error=problem,
        api_version=client.api_version,
        min_api_version=client.min_api_version or None,
        containerd=read(image_store.CONTAINERD_CONFIG),
        settings_unread=_is_newer(DAEMON_JSON, PID_FILE),
        command_line=read(f"/proc/{(read(PID_FILE) or '').strip()}/cmdline") or "",
    )
    result["engine"] = engine
    root = engine["data_root"]
    result["volumes"] = _volumes_on_disk(root)
    if module.params["services"] and (expired := expired_tags.of_node(root)):
        result["expired_tags"] = expired
    result["unmounted"] = host_parsers.missing_mounts(
        read("/etc/fstab") or "", read("/proc/self/mounts") or "", root
    )
    if points := host_parsers.network_mounts(read("/proc/self/mounts") or ""):
        result["network_mounts"] = points
    certificate = node_certificate.parse_certificate(
        read(f"{root}/swarm/certificates/swarm-node.crt") or ""
    )
    key = read(f"{root}/swarm/certificates/swarm-node.key") or ""
    swarm = host.summarise_swarm(info, certificate, key)
    result["swarm"] = swarm
    # A node's data may be in the usual folder while the engine uses another one.
    left = os.path.realpath(dockerd.DATA_ROOT) != root and swarm["state"] == "inactive"
    left = left and os.path.exists(f"{dockerd.DATA_ROOT}/swarm/certificates/swarm-node.crt")
    result["left_root"] = dockerd.DATA_ROOT if left else None
    if info and module.params["services"]:
        with suppress(EngineError):  # the listening sockets still show that a port is in use
            containers = client.get("/containers/json")
            result["container_ports"] = host.container_ports(containers)
            if unnamed := host.unnamed_volumes(containers):
                result["unnamed_volumes"] = unnamed
            if receivers := protections.alert_receivers(root, containers):
                result["alert_receivers"] = receivers
    try:
        if swarm["control_available"]:
            nodes = client.get("/nodes")
            if module.params["services"]:
                stacks = module.params["releases"]
                result["recording"] = stack_requests.record(client, stacks, nodes)
            # Set last, so that a manager whose other requests failed does not count as responding.
            swarm["nodes"] = [host.summarise_node(node) for node in nodes]
    except EngineError as error:
        # A manager without quorum says so here: that is a finding, not a failure of this module.
        swarm["error"] = str(error)  # newer than the error in /info
    if info and module.params["services"]:
        with suppress(EngineError):  # an engine may be busy pulling; pruning can wait
            result |= _image_facts(_read_images(client, module.params, result.get("recording")))
    return result


def _read_images(
    engine: Engine, params: Mapping[str, Any], recording: stack_requests.Recording | None
) -> list[dict[str, Any]]:
    """Return all images, or those that a release needs. Only a manager has the records for that."""
    if not params.get("for_release"):
        return image_store.list_images(engine)
    if not params["releases"]:
        return []
    if not recording:
        return image_store.list_images(engine)
    recorded, wanted = RecordedEngine(recording["responses"], recording["now"]), []
    # A run that holds a lock may add a record, whose images this list would lack.
    if recorded.get("/configs", filters={"label": [LOCK_LABEL]}):
        return image_store.list_images(engine)
    for stack in recording["stacks"]:
        configs = recorded.get("/configs", filters=stack_requests.records_filter(stack))
        if (own := release_images.needed(read_records(configs), params["builds"])) is None:
            return image_store.list_images(engine)
        wanted += own
    return release_images.inspected(engine, dict.fromkeys(wanted))


def _image_facts(images: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    bases = references.sources_of(images, references.BASES)
    return {
        "images": sorted(host.managed_images(images)),
        "sources": references.sources_of(images),
        **({"bases": bases} if bases else {}),
        "digests": sorted({name for image in images for name in image.get("RepoDigests") or []}),
        "tags": sorted({tag for image in images for tag in image.get("RepoTags") or []}),
    }


def is_alone_in_mesh(module: AnsibleModule, swarm: dict[str, Any]) -> bool:
    """Return whether an active node should have gossip peers, but has none yet.

    Swarm calls a restarted node ready before it is back in the gossip, which can take a minute.
    Until then its published ports lead nowhere.
    """
    if not host.expects_peers(swarm):
        return False
    client = Engine(module.params["docker_host"])
    try:
        listed = client.get("/networks", filters={"driver": ["overlay"]})
        meshes = [
            client.get(f"/networks/{network['Id']}") for network in listed if network.get("Ingress")
        ]
    except EngineError:
        return False  # the next task reports an unresponsive engine
    # A worker lists the network only once it has set it up, which the caller's smoke test awaits.
    return any(len(mesh.get("Peers") or []) < 2 for mesh in meshes)


def wait_for_membership(module: AnsibleModule, seconds: int) -> dict[str, Any]:
    """Wait until the host is a node of a swarm and has peers, and return the engine's facts."""
    deadline = time.monotonic() + seconds
    facts: dict[str, Any] = {}
    for last in attempts(seconds, 2):
        facts = read_engine(module)
        if facts["engine"]["running"] and facts["swarm"]["state"] in ("active", "locked"):
            break
        if last:
            module.fail_json(msg=f"after {seconds} s it is not a node of a swarm.")
    wait_until(lambda: not is_alone_in_mesh(module, facts["swarm"]), deadline - time.monotonic(), 2)
    return facts
