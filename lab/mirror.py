"""The image mirror: layers are built once in the cache, and each lab serves those it names."""

import functools
import gzip
import hashlib
import json
import tarfile
from collections.abc import Callable, Collection
from pathlib import Path

from lab import build, containers, host, recipes
from lab.container import Container
from lab.plan import LabError


def _folder(container: Container) -> Path:
    # Some images differ in name or command only. This computer's certificates are in some layers.
    trusted = hashlib.sha256(host.CA_BUNDLE.read_bytes()).hexdigest()
    return host.cache("image", f"layer-{recipes.digest(container.arguments(), trusted)}")


def _needed(references: Collection[str]) -> list[Container]:
    """The mirror's own program is in the registry's image."""
    return containers.named({*references, containers.REGISTRY.reference})


def is_built(references: Collection[str]) -> bool:
    """Whether the cache has all that a mirror of these images needs."""
    return all(_folder(container).exists() for container in _needed(references))


def builders(references: Collection[str]) -> list[Callable[[], Path]]:
    """One function for each layer of these `name:tag`, which builds it unless the cache has it.

    They may run at the same time. Raises LabError for an unknown image.
    """
    layers = {_folder(container): container for container in _needed(references)}
    return [functools.partial(_layer, container) for container in layers.values()]


def build_images(references: Collection[str]) -> None:
    """Build those of these `name:tag` that the cache lacks. Raises LabError for an unknown one."""
    for builder in builders(references):
        builder()


def program() -> Path:
    """The registry that serves the mirror."""
    return _layer(containers.REGISTRY) / "registry"


def fill(storage: Path, references: Collection[str]) -> None:
    """Add these images to a registry's storage folder, which has to be on the cache's disk."""
    for container in containers.named(references):
        _store(storage, container, _layer(container))


def parts(container: Container) -> tuple[bytes, Path]:
    """An image's configuration and its one compressed layer."""
    layer = _layer(container)
    return _config(container, layer), layer / "layer.tar.gz"


def _layer(container: Container) -> Path:
    what = f"the container image {container.reference}"
    return build.made(_folder(container), what, lambda partial: _make_layer(partial, container))


def _make_layer(partial: Path, container: Container) -> None:
    layer = partial / "layer.tar"
    build.mmdebstrap(container.arguments(), layer)
    if container.arguments() == containers.REGISTRY.arguments():
        with tarfile.open(layer) as archive:
            registry = archive.extractfile("./usr/bin/docker-registry")
            if registry is None:
                raise LabError(f"{layer} has no docker-registry in it.")
            (partial / "registry").write_bytes(registry.read())
        (partial / "registry").chmod(0o755)
    plain = layer.read_bytes()
    packed = gzip.compress(plain, compresslevel=6, mtime=0)
    (partial / "layer.tar.gz").write_bytes(packed)
    (partial / "digests").write_text(
        " ".join(hashlib.sha256(content).hexdigest() for content in (plain, packed))
    )
    layer.unlink()


def _config(container: Container, layer: Path) -> bytes:
    plain = (layer / "digests").read_text().split()[0]
    return json.dumps(
        {
            "architecture": "amd64",
            "os": "linux",
            "config": container.settings(),
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{plain}"]},
            "history": [{"created_by": f"mmdebstrap {container.packages}"}],
        }
    ).encode()


def _store(storage: Path, container: Container, layer: Path) -> None:
    """Put an image into a registry's storage folder; `layer` is the folder of its one layer.

    Formats: Docker image manifest version 2 schema 2; the folder layout is that of the
    distribution project's file system driver (registry/storage/paths.go).
    """
    packed = (layer / "digests").read_text().split()[1]
    config = _config(container, layer)
    blobs = storage / "docker/registry/v2/blobs/sha256"
    repository = storage / "docker/registry/v2/repositories" / container.name

    def place(name: str) -> Path:
        path = blobs / name[:2] / name / "data"
        path.parent.mkdir(parents=True, exist_ok=True)
        return path

    def blob(content: bytes) -> str:
        name = hashlib.sha256(content).hexdigest()
        if not place(name).exists():
            place(name).write_bytes(content)
        return name

    def link(path: Path, name: str) -> None:
        path.mkdir(parents=True, exist_ok=True)
        (path / "link").write_text(f"sha256:{name}")

    docker = "application/vnd.docker"
    if not place(packed).exists():
        place(packed).hardlink_to(layer / "layer.tar.gz")
    kinds = {blob(config): "container.image.v1+json", packed: "image.rootfs.diff.tar.gzip"}
    described = [
        {
            "mediaType": f"{docker}.{kind}",
            "size": place(name).stat().st_size,
            "digest": f"sha256:{name}",
        }
        for name, kind in kinds.items()
    ]
    for entry in described:
        name = str(entry["digest"]).removeprefix("sha256:")
        link(repository / "_layers/sha256" / name, name)
    manifest = json.dumps(
        {
            "schemaVersion": 2,
            "mediaType": f"{docker}.distribution.manifest.v2+json",
            "config": described[0],
            "layers": described[1:],
        }
    ).encode()
    name = blob(manifest)
    manifests = repository / "_manifests"
    link(manifests / "revisions/sha256" / name, name)
    link(manifests / "tags" / container.tag / "current", name)
    link(manifests / "tags" / container.tag / "index/sha256" / name, name)
