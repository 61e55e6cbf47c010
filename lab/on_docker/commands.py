"""What the driver asks of Docker, and what it cannot do. Pure."""

from collections.abc import Mapping
from typing import Any

from lab import engine
from lab.plan import Lab, Node

LABEL = "monsterstack.lab"  # on every container and network, with the lab's name
SYSTEMS = ("engine", "bare")  # the values of lab_image
ELSEWHERE = (
    "Run the lab where Docker Engine itself runs: on Linux with the package docker-ce or "
    "docker.io, on Windows with that package inside WSL 2, on macOS inside a Linux virtual machine."
)


def network_name(lab: Lab) -> str:
    return f"lab-{lab.name}"


def node_name(lab: Lab, node: Node) -> str:
    """No lab's or node's name has a dot or an underscore, so no two containers' names collide."""
    return f"lab-{lab.name}.{node.name}"


def mirror_name(lab: Lab) -> str:
    return f"lab-{lab.name}_mirror"


def forward_name(lab: Lab, local: int, node: Node, port: int) -> str:
    return f"lab-{lab.name}_forward_{local}_{node.name}_{port}"


def mine(lab: Lab) -> str:
    """The option that limits a listing to this lab."""
    return f"--filter=label={LABEL}={lab.name}"


def network(lab: Lab) -> list[str]:
    """The same addresses as among virtual machines: this computer has the last one."""
    return [
        *("network", "create", f"--label={LABEL}={lab.name}"),
        *(f"--subnet={lab.subnet}", f"--gateway={lab.host_address}"),
        *(f"--opt=com.docker.network.driver.mtu={lab.mtu}", network_name(lab)),
    ]


def node(lab: Lab, one: Node, image: str, binaries: engine.Binaries | None = None) -> list[str]:
    return [
        *("create", f"--name={node_name(lab, one)}", f"--label={LABEL}={lab.name}"),
        *(f"--hostname={one.name}", f"--network={network_name(lab)}", f"--ip={one.address}"),
        "--privileged",
        f"--memory={one.memory}m",
        # Not the default with cgroup v1, where systemd would manage this computer's groups.
        "--cgroupns=private",
        "--tty",  # a console of its own, which `docker logs` shows
        "--restart=on-failure",  # how `reboot` ends
        # The engine's overlay file systems cannot lie on the container's own.
        "--volume=/var",
        "--volume=/lib/modules:/usr/lib/modules:ro",
        *([f"--volume={binaries.folder}:{engine.ON_NODE}:ro"] if binaries else []),
        image,
    ]


def mirror(lab: Lab, image: str) -> list[str]:
    """Docker pushes to it on the loopback, the only place where it accepts plain HTTP."""
    return [
        *("create", f"--name={mirror_name(lab)}", f"--label={LABEL}={lab.name}"),
        *(f"--network={network_name(lab)}", f"--ip={lab.gateway}"),
        f"--env=REGISTRY_HTTP_ADDR=:{lab.mirror_port}",
        f"--publish=127.0.0.1::{lab.mirror_port}",
        image,
    ]


def forward(lab: Lab, local: int, one: Node, port: int, image: str) -> list[str]:
    """systemd's proxy in a container, so that `down` finds it like all others."""
    return [
        *("run", "--detach", "--rm", f"--name={forward_name(lab, local, one, port)}"),
        *(f"--label={LABEL}={lab.name}", "--network=host", "--cap-drop=ALL", "--user=nobody"),
        *("--entrypoint=systemd-socket-activate", image, f"--listen=127.0.0.1:{local}"),
        *("/usr/lib/systemd/systemd-socket-proxyd", f"{one.address}:{port}"),
    ]


def unsupported(lab: Lab) -> list[str]:
    """What of an inventory needs virtual machines."""
    found = [
        f"lab_image: {one.image} of {one.name}" for one in lab.nodes if one.image not in SYSTEMS
    ]
    found += ["lab_private_subnet"] if lab.private else []
    return found + (["lab_repository"] if lab.repository else [])


def unfit(info: Mapping[str, Any]) -> str:
    """Why nodes cannot run on the Docker that printed this `docker info`; empty if they can."""
    security = " ".join(info.get("SecurityOptions") or [])
    if "ServerVersion" not in info:
        return f"The command 'docker' is not Docker Engine's (Podman?). {ELSEWHERE}"
    if "Docker Desktop" in info.get("OperatingSystem", ""):
        return (
            "This is Docker Desktop, where Ansible cannot reach the containers' addresses. "
            f"{ELSEWHERE} If Docker Engine is installed too, set DOCKER_CONTEXT=default."
        )
    if "name=rootless" in security or "name=userns" in security:
        return (
            "This Docker is rootless or remaps users, and a Swarm's overlay networks need real "
            "root in the nodes. Choose another one with DOCKER_CONTEXT."
        )
    return ""
