# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Swarm cannot update in place, and must therefore go before a compose file is deployed.

Swarm rejects another mode for a service, and a port that another service still publishes
(swarmkit, manager/controlapi/service.go: UpdateService, checkPortConflicts). Docker's client takes
an existing network as it is, and deploys services in no fixed order. A renamed service must
also stop before its successor opens the same data.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..engine.client import short_name
from ..model.api import Api
from ..model.modes import mode_name
from ..rollout.ports import ports_of
from ..stackfile import compose, compose_mounts, mounts, pauses
from ..stackfile.database_folders import holds_database

MODES = {
    "Replicated": "replicated",
    "Global": "global",
    "ReplicatedJob": "replicated-job",
    "GlobalJob": "global-job",
}


@dataclass
class Obstacles:
    """`services` are removed, `ports` (`80/tcp` by service) unpublished, `networks` removed.

    Services have short names, and networks their names in Swarm. `harmless` means that no running
    task is affected. `lines` are for the plan; `rejections` name changes that lack permission.
    `heirs` has, for each removed service whose data another takes over, that other service.
    """

    services: list[str] = field(default_factory=list)
    ports: dict[str, list[str]] = field(default_factory=dict)
    networks: list[str] = field(default_factory=list)
    harmless: bool = False
    lines: list[str] = field(default_factory=list)
    rejections: list[str] = field(default_factory=list)
    heirs: dict[str, str] = field(default_factory=dict)

    def work(self) -> dict[str, Any]:
        """Return `obstacles` for the module _stack_obstacles, or {} if there is nothing to do."""
        work = {"services": self.services, "ports": self.ports, "networks": self.networks}
        heirs = {"heirs": self.heirs} if self.heirs else {}
        return {**work, **heirs, "harmless": self.harmless} if any(work.values()) else {}


def find(
    stack: str,
    document: Api,
    services: Sequence[Api],
    tasks: Iterable[Api],
    networks: Iterable[Api],
    recreate: Collection[str] = (),
) -> Obstacles:
    """Return the obstacles to deploying a compose file.

    `services` are all of the swarm's, `tasks` and `networks` the stack's. A service that runs tasks
    and stays in the file is removed only if `recreate` names it.
    """
    parsed, found = compose.parse(document), Obstacles()
    own = {
        short_name(stack, entry["Spec"]["Name"]): entry
        for entry in services
        if (entry["Spec"].get("Labels") or {}).get("com.docker.stack.namespace") == stack
    }
    at_work = {task["ServiceID"] for task in tasks if task["Status"]["State"] == "running"}
    busy = {name for name, entry in own.items() if entry["ID"] in at_work}
    named = {*recreate, *(short_name(stack, name) for name in recreate)}
    guarded = (busy & parsed.services.keys()) - named
    going: dict[str, str] = {}

    for name in sorted(own.keys() & parsed.services.keys()):
        before = MODES[mode_name(own[name]["Spec"])]
        if before != (after := parsed.services[name].mode):
            going[name] = f"Swarm cannot change its mode from {before} to {after}"
    if blocked := sorted(going.keys() & guarded):
        found.rejections = [f"{name} must be recreated: {going[name]}." for name in blocked]
        found.rejections.append(
            "A recreated service is down until its new tasks run; its named volumes stay. "
            f"To accept that, add -e recreate={','.join(sorted({*blocked, *recreate}))}"
        )

    wanted = dict(own_networks(stack, parsed).values())
    for network in networks:
        full = network["Name"]
        if full not in wanted or not (keys := differences(wanted[full], network)):
            continue
        users = [entry for entry in services if uses(entry, network)]
        mine = sorted(name for name, entry in own.items() if entry in users)
        # Otherwise it stays, and the lint rule network-changed reports it.
        if len(mine) == len(users) and not guarded.intersection(mine):
            found.networks.append(full)
            why = f"Swarm cannot change a network ({', '.join(keys)})"
            found.lines.append(f"network {full}: recreated, because {why}")
            going = {**dict.fromkeys(mine, f"the network {full} is recreated"), **going}

    for name, service in sorted(own.items()):
        taken = _taken_over(name, service, parsed)
        if taken and name not in parsed.services:
            why = "; ".join(f"{other} takes over its port {port}" for port, other in taken.items())
            going.setdefault(name, why)
        elif taken and name not in going:
            found.ports[name] = list(taken)
            found.lines += [
                f"{name}: closes port {port} first, because {other} takes it over"
                for port, other in taken.items()
            ]

    found.heirs = _heirs(stack, parsed, own)
    for name, heir in found.heirs.items():
        going.setdefault(name, f"{heir} takes over its data")

    found.services = sorted(going)
    found.harmless = not busy & {*going, *found.ports}
    for name in found.services:
        what = "recreated" if name in parsed.services else "removed first"
        down = "; clients get no response meanwhile" if name in busy else ""
        found.lines.append(f"{name}: {what}, because {going[name]}{down}")
    return found


def _heirs(stack: str, parsed: compose.Compose, own: Mapping[str, Api]) -> dict[str, str]:
    """Return the service that newly writes to a removed service's data, by removed service."""
    writers: dict[str, set[str]] = {}
    for name, service in own.items():
        for mount in mounts.of_spec(service["Spec"]):
            if not mount.read_only:
                writers.setdefault(mount.place, set()).add(name)
    heirs: dict[str, str] = {}
    for name, heir in parsed.services.items():
        exclusive = pauses.exclusive_mounts(heir)
        for volume in heir.volumes:
            earlier = writers.get(compose_mounts.of_volume(stack, parsed, volume).place, set())
            leaving = earlier - parsed.services.keys()
            # Other data that a remaining service writes to has several writers already.
            is_alone = holds_database(heir, volume) or (volume in exclusive and leaving == earlier)
            if is_alone and name not in earlier:
                heirs |= dict.fromkeys(sorted(leaving), name)
    return heirs


def before_steps(stack: str, work: Api, steps: Iterable[Api]) -> dict[str, Any]:
    """Return the part of `Obstacles.work` that must be done before a release's early steps."""
    starting = {
        name.removeprefix(f"service {stack}_")
        for step in (steps if work.get("heirs") else ())
        for name in (*step["services"], *step["made"], *step["changed"])
    }
    names = [name for name, heir in work.get("heirs", {}).items() if heir in starting]
    return Obstacles(services=names).work()


def differences(body: Api, network: Api) -> list[str]:
    """Return the keys in which an existing network differs from its definition in the file."""
    # Swarm adds options of its own, so only the file's options are compared.
    wanted = {str(key): str(value) for key, value in (body.get("driver_opts") or {}).items()}
    options = network.get("Options") or {}
    keys = [key for key, value in wanted.items() if str(options.get(key)) != value]
    # A network that the allocator rejected shows no driver. A plugin's name may have a tag.
    driver = str(body.get("driver") or "overlay").partition(":")[0]
    if str(network.get("Driver") or driver).partition(":")[0] != driver:
        keys.append("driver")
    subnets = {one.get("subnet") for one in (body.get("ipam") or {}).get("config") or ()}
    present = {one.get("Subnet") for one in (network.get("IPAM") or {}).get("Config") or ()}
    if subnets and subnets != present:
        keys.append("ipam")
    if "encrypted" in options and "encrypted" not in wanted:
        keys.append("encrypted")
    flags = ("attachable", "internal")
    return keys + [key for key in flags if bool(body.get(key)) != bool(network.get(key.title()))]


def own_networks(stack: str, parsed: compose.Compose) -> dict[str, tuple[str, Api]]:
    """Return the name in Swarm and the definition of each network that Docker's client creates."""
    used = {name for one in parsed.services.values() for name in one.networks or ("default",)}
    bodies = {name: parsed.networks.get(name) or {} for name in sorted(used)}
    return {
        name: (str(body.get("name") or f"{stack}_{name}"), body)
        for name, body in bodies.items()
        if not body.get("external")
    }


def uses(service: Api, network: Api) -> bool:
    spec = service["Spec"]
    attached = spec["TaskTemplate"].get("Networks") or spec.get("Networks") or ()
    return any(one["Target"] in (network["Id"], network["Name"]) for one in attached)


def _taken_over(name: str, service: Api, parsed: compose.Compose) -> dict[str, str]:
    """{`80/tcp`: the service that wants it} of the ports that a running service gives up."""
    stays = parsed.services.get(name)
    kept = {(port.published, port.protocol) for port in stays.ports} if stays else set()
    return {
        f"{number}/{protocol}": other.name
        for number, protocol, mode in ports_of(service)
        if (number, protocol) not in kept
        for other in parsed.services.values()
        for port in other.ports
        if (port.published, port.protocol) == (number, protocol)
        # Swarm allows a port twice in mode host; the new task waits for the old one's update.
        and not (stays and mode == port.mode == "host")
    }
