"""A lab of containers: the same verbs as lab.machines has. What runs is read from Docker."""

import http.client
import json
import shutil
import time
from collections.abc import Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from lab import containers, engine, host, login, seed
from lab.forward import listen
from lab.on_docker import client, commands, images
from lab.on_docker.client import docker
from lab.plan import Lab, LabError, Node

BOOT_SECONDS = 240
INOTIFY = Path("/proc/sys/fs/inotify/max_user_instances")
INOTIFY_PER_NODE = 25  # systemd, the engine, and one for each container


def _states(lab: Lab) -> dict[str, str]:
    """The lab's containers by name: created, running, restarting, exited, …"""
    lines = docker("ps", "--all", commands.mine(lab), "--format={{.Names}} {{.State}}")
    return dict(map(str.split, lines.splitlines()))


def _networks(lab: Lab) -> list[str]:
    return docker("network", "ls", "--quiet", commands.mine(lab)).split()


def check(lab: Lab) -> None:
    """Raises LabError for what would keep the lab from starting."""
    if needs := commands.unsupported(lab):
        raise LabError(
            f"Only virtual machines have {', '.join(needs)}: use them, or change the inventory."
        )
    images.check(lab.containers)
    host.resolv_conf()
    client.check()


def up(lab: Lab) -> None:
    """Start what is missing of the lab and wait until all of it answers."""
    check(lab)
    wanted = INOTIFY_PER_NODE * len(lab.nodes)
    if INOTIFY.exists() and int(INOTIFY.read_text()) < wanted:
        host.say(
            "the nodes may run out of inotify instances ('Too many open files'): raise the limit "
            f"with 'sudo sysctl fs.inotify.max_user_instances={max(wanted, 1024)}'"
        )
    _make_network(lab)
    login.make_keys(lab)
    serve(lab, lab.containers)
    on(lab, lab.nodes)


def _make_network(lab: Lab) -> None:
    there = _networks(lab)
    if there and not lab.state_dir.exists():
        raise LabError(
            f"Docker has a lab named '{lab.name}' whose keys are not in {lab.state_dir}. If it is "
            "another user's, choose another lab_name and lab_subnet; else run 'bin/lab down'."
        )
    if there:
        subnet = docker("network", "inspect", "-f={{(index .IPAM.Config 0).Subnet}}", *there)
        if subnet != str(lab.subnet):
            raise LabError(
                f"A lab named '{lab.name}' is there already, with the network {subnet}: give this "
                f"one another lab_name, or set lab_subnet back to {subnet}."
            )
    lab.state_dir.mkdir(mode=0o700, parents=True, exist_ok=True)
    if not there:
        docker(*commands.network(lab))


def require_up(lab: Lab) -> None:
    if not lab.state_dir.exists():
        raise LabError(f"The lab '{lab.name}' is not up: run 'bin/lab up' first.")


def build_images(lab: Lab) -> None:
    check(lab)
    for reference in sorted({*lab.containers, containers.REGISTRY.reference}):
        images.for_mirror(reference)
    for system in sorted({node.image for node in lab.nodes}):
        images.for_node(system)


def serve(lab: Lab, references: Collection[str]) -> None:
    """Put these container images into the lab's mirror, and start it if it does not run."""
    require_up(lab)
    images.check(references)
    name = commands.mirror_name(lab)
    if name not in _states(lab):
        docker(*commands.mirror(lab, images.for_mirror(containers.REGISTRY.reference)))
    docker("start", name)
    for reference in sorted(references):
        repository, _, tag = reference.partition(":")
        if tag not in _tags(lab, repository):
            source = images.for_mirror(reference)
            host.say(f"putting {source} into the mirror as {reference}")
            images.copy(source, f"{docker('port', name, str(lab.mirror_port))}/{reference}")


def _tags(lab: Lab, repository: str) -> list[str]:
    """What the mirror has, once it answers. Raises LabError if it does not."""
    deadline = time.monotonic() + 30
    while True:
        connection = http.client.HTTPConnection(str(lab.gateway), lab.mirror_port, timeout=10)
        try:
            connection.request("GET", f"/v2/{repository}/tags/list")
            return json.load(connection.getresponse()).get("tags") or []
        except OSError as error:
            if time.monotonic() > deadline:
                raise LabError(
                    f"The mirror does not answer at {lab.gateway}:{lab.mirror_port} ({error}): see "
                    f"'docker logs {commands.mirror_name(lab)}'. If it runs, then a VPN or a "
                    "firewall is in the way, or Docker runs on another machine. "
                    + commands.ELSEWHERE
                ) from error
            time.sleep(0.3)
        finally:
            connection.close()


def on(lab: Lab, nodes: Sequence[Node]) -> None:
    """Start the nodes that are off and wait until they answer."""
    require_up(lab)
    login.make_keys(lab)
    states = _states(lab)
    new = [node for node in nodes if commands.node_name(lab, node) not in states]
    start = [node for node in nodes if states.get(commands.node_name(lab, node)) != "running"]
    built = {system: images.for_node(system) for system in sorted({node.image for node in new})}
    if start:
        host.say(f"starting {', '.join(node.name for node in start)} (containers)")

    def boot(node: Node) -> None:
        name = commands.node_name(lab, node)
        if node in new:
            docker(*commands.node(lab, node, built[node.image], engine.binaries()))
        if node in start:
            files = seed.own_files(lab, node)
            files |= seed.debian_files(node) if images.from_debian() else {}
            packed = seed.archive({"seed.tar": (seed.archive(files), 0o600)})
            docker("cp", "-", f"{name}:/etc/lab", stdin=packed)
            docker("start", name)
        _wait(lab, node)

    with ThreadPoolExecutor(max_workers=4) as pool:
        list(pool.map(boot, nodes))


def _wait(lab: Lab, node: Node) -> None:
    """Until a login works, and the engine answers where there is one."""
    name, deadline = commands.node_name(lab, node), time.monotonic() + BOOT_SECONDS
    while True:
        why = "SSH does not answer"
        if login.ssh_answers(node):
            try:
                return login.prove(lab, node)
            except LabError as error:
                why = str(error)
        state = _states(lab).get(name, "gone")
        if state != "running" or time.monotonic() > deadline:
            last = "\n".join(console(lab, node).splitlines()[-15:])
            raise LabError(
                f"{node.name} did not start. Its container is {state}, and {why}.\n{last}\n"
                f"See 'bin/lab console {node.name}' and 'docker exec {name} journalctl -e'."
            )
        time.sleep(1)


def console(lab: Lab, node: Node) -> str:
    """What the node printed since its container was made."""
    name = commands.node_name(lab, node)
    return docker("logs", name) + "\n" if name in _states(lab) else ""


def off(lab: Lab, nodes: Sequence[Node]) -> None:
    """Pull the plug."""
    alive = {name for name, state in _states(lab).items() if state in ("running", "restarting")}
    if names := alive & {commands.node_name(lab, node) for node in nodes}:
        docker("kill", *sorted(names))


def wipe(lab: Lab, nodes: Sequence[Node]) -> None:
    """Remove the containers with their volumes: `on` makes new ones."""
    _remove(_states(lab).keys() & {commands.node_name(lab, node) for node in nodes})


def _remove(names: Collection[str]) -> None:
    if names:
        docker("rm", "--force", "--volumes", *sorted(names))


def forward(lab: Lab, local: int, node: Node, port: int) -> None:
    """127.0.0.1:local on this computer leads to a port of the node, until `down`."""
    require_up(lab)
    name = commands.forward_name(lab, local, node, port)
    if _states(lab).get(name) == "running":
        return
    listen(local).close()
    docker(*commands.forward(lab, local, node, port, images.for_node(node.image)))
    for _ in range(50):
        if "Listening on" in host.run(["sh", "-c", 'docker logs "$0" 2>&1', name]):
            return
        time.sleep(0.1)
    raise LabError(f"The forwarding did not start: see 'docker logs {name}'.")


def status(lab: Lab) -> list[dict[str, object]]:
    """The entries of machines.status."""
    states = _states(lab) if lab.state_dir.exists() else {}

    def entry(node: Node) -> dict[str, object]:
        running = states.get(commands.node_name(lab, node)) == "running"
        return {
            "name": node.name,
            "address": str(node.address),
            "state": "on" if running else "off",
            "ssh": running and login.ssh_answers(node),
            "cut": False,
            "memory_mb": node.memory,
            "image": node.image,
            "console": f"'bin/lab console {node.name}'",
        }

    with ThreadPoolExecutor(max_workers=16) as pool:
        return list(pool.map(entry, lab.nodes))


def down(lab: Lab) -> None:
    """Take everything of the lab away, whatever state it is in. Docker keeps the images."""
    try:
        client.check()
    except LabError:
        if lab.state_dir.exists():
            raise
        return  # this computer never had a lab: `molecule test` begins with `down`
    _remove(_states(lab))
    for network in _networks(lab):
        docker("network", "rm", network)
    if lab.state_dir.exists():
        shutil.rmtree(lab.state_dir)
