"""The images on the user's Docker: the nodes' own, and those that the mirror serves."""

import json
import os
import re
from collections.abc import Collection
from pathlib import Path

from lab import build, containers, host, mirror, recipes, seed
from lab.on_docker import client
from lab.on_docker.client import docker, image_id
from lab.plan import LabError

HERE = Path(__file__).parent
SOURCE, BASE = "MONSTERSTACK_LAB_IMAGES", "MONSTERSTACK_LAB_BASE_IMAGE"
OWN = "monsterstack-lab"  # the first part of the names of images that the lab made
# The containerd image store does not download a layer that it has unpacked for another image, and
# then cannot push it (moby/moby#52897).
INCOMPLETE = re.compile(r"does not provide (any|the specified) platform|content digest .*not found")
# What the mirror serves under each name: the image that the stacks and roles take by default.
UPSTREAM = {
    "debian-python:3.13": "docker.io/library/python:3.15-slim",
    "debian-redis:8.0": "docker.io/library/redis:8.12",
    "debian-registry:2.8": "docker.io/library/registry:3",
    "traefik:3.7": "docker.io/library/traefik:v3.8",
    "debian-haproxy:3.0": "docker.io/library/haproxy:3.4-alpine",
    "debian-prometheus:2.53": "docker.io/prom/prometheus:v3.13.7",
    "debian-alertmanager:0.28": "docker.io/prom/alertmanager:v0.35.1",
    "debian-node-exporter:1.9": "docker.io/prom/node-exporter:v1.13.1",
    "debian-cadvisor:0.38": "ghcr.io/google/cadvisor:v0.62.0",
    "library/redis:7-alpine": "docker.io/library/redis:7-alpine",
    "amouat/dnmonster:1.0": "docker.io/amouat/dnmonster:1.0",
}


def from_debian() -> bool:
    """Whether images are made of Debian's packages, as for virtual machines, and not pulled."""
    source = os.environ.get(SOURCE) or "upstream"
    if source not in ("upstream", "debian"):
        raise LabError(f"{SOURCE} is '{source}': set it to upstream or debian, or unset it.")
    return source == "debian"


def check(references: Collection[str]) -> None:
    """Raises LabError unless these `name:tag` of the mirror can be had."""
    if from_debian():
        containers.named(references)
        host.check_platform()
        host.check_packages(recipes.HOST_PACKAGES)
    elif unknown := sorted(set(references) - set(UPSTREAM)):
        raise LabError(
            f"The lab knows no public image for {', '.join(unknown)}: it has "
            f"{', '.join(UPSTREAM)}. Nodes can pull any other one by its public name."
        )


def for_mirror(reference: str) -> str:
    """The name of the image that the mirror serves as `name:tag`; Docker has it afterwards."""
    if not from_debian():
        return _pulled(UPSTREAM[reference])
    (container,) = containers.named([reference])
    config, layer = mirror.parts(container)
    name = f"{OWN}/{container.name}:{recipes.digest(config.decode())}"
    if not image_id(name):
        # The format of `docker save`.
        manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": [layer.name]}]
        files = {
            "manifest.json": json.dumps(manifest).encode(),
            "config.json": config,
            layer.name: layer.read_bytes(),
        }
        docker("load", stdin=seed.archive({path: (data, 0o644) for path, data in files.items()}))
    return name


def _pulled(name: str) -> str:
    """Pull the image even if Docker has it: its tag moves, and the stacks need a recent one."""
    host.say(f"pulling {name}")
    try:
        docker("pull", "--quiet", name)
    except LabError as error:
        if not image_id(name):
            raise
        host.say(f"using the local {name}, which may be too old for the stacks: {error}")
    return name


def copy(source: str, target: str) -> None:
    """Copy a result of `for_mirror` to the mirror. Raises LabError."""
    docker("tag", source, target)
    try:
        docker("push", "--quiet", target)
    except LabError as error:
        if source not in UPSTREAM.values() or not INCOMPLETE.search(str(error)):
            raise
        host.say(f"Docker lacks layers of {source}: copying it from its registry")
        try:
            docker("buildx", "imagetools", "create", f"--tag={target}", source)
        except LabError as second:
            raise LabError(
                f"Docker pulled {source} without all of its layers, a bug of the containerd image "
                f"store, and buildx could not copy it either: {second}\n"
                "Install the buildx plugin or upgrade Docker, then run this again."
            ) from error
    finally:
        docker("image", "rm", target)


def for_node(system: str) -> str:
    """The name of the image for a value of lab_image; built if Docker does not have it."""
    context = {
        str(path.relative_to(recipes.HERE)): (path.read_bytes(), 0o644)
        for path in [*sorted(recipes.OVERLAY.rglob("*")), HERE / "Dockerfile", HERE / "node-init"]
        if path.is_file()
    }
    arguments = {"PACKAGES": " ".join(recipes.system_packages(system)), "MASKED": recipes.MASKED}
    if base := os.environ.get(BASE) or (from_debian() and _imported(system)):
        arguments["BASE_IMAGE"] = base
    name = f"{OWN}/node-{system}:{recipes.digest(context, arguments)}"
    if not image_id(name):
        log = host.cache("image", f"node-{system}.log")
        host.say(f"building the image {name}, a few minutes: {log}")
        options = [
            *(f"--tag={name}", "--file=on_docker/Dockerfile"),
            *(f"--build-arg={key}={value}" for key, value in arguments.items()),
            *(f"--build-arg={key}" for key in host.proxy_environment()),
        ]
        client.build(options, seed.archive(context), log)
    return name


def _imported(system: str) -> str:
    """The virtual machines' system as a base image."""
    name = f"{OWN}/system-{system}:{recipes.system_digest(system)}"
    if not image_id(name):
        host.say(f"importing the image {name}")
        docker("import", "-", name, stdin=build.system_archive(system).read_bytes())
    return name
