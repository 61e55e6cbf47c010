"""What a builder outside the swarm gets, and what it sends back."""

import io
import json
import tarfile

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    archive as image_archive,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply_order import Order
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.other_builder import (
    Handover,
)


def save(path, *images):
    """Write an archive as `docker save` does. Each image is {file: layer's ID}, lowest first."""
    files = {name: layer for image in images for name, layer in image.items()}
    files |= {f"config{n}": {"rootfs": {"diff_ids": [*i.values()]}} for n, i in enumerate(images)}
    files["manifest.json"] = [
        {"Config": f"config{n}", "Layers": [*i]} for n, i in enumerate(images)
    ]
    with tarfile.open(path, "w") as archive:
        for name, value in files.items():
            member, content = tarfile.TarInfo(name), json.dumps(value).encode()
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))


LAYERS = {
    "a first image": (["abc"], [], "abc"),
    "an edit": (["abc"], ["abx"], "c"),
    "the closest image": (["abc"], ["ax", "ab", "y"], "c"),
    "the same layer on another base": (["abc"], ["xbc"], "abc"),
    "a layer that another image needs": (["ab", "xb"], ["ab"], "bx"),
}


@pytest.mark.parametrize(("images", "known", "sent"), LAYERS.values(), ids=LAYERS)
def test_only_layers_that_the_manager_lacks_are_sent(tmp_path, images, known, sent):
    save(tmp_path / "whole", *({layer: layer for layer in image} for image in images))
    image_archive.without_known(tmp_path / "whole", str(tmp_path / "slim"), known)
    with tarfile.open(tmp_path / "slim") as archive:
        names = archive.getnames()
    assert "".join(name for name in names if len(name) == 1) == sent
    assert {"manifest.json", "config0"} <= set(names)


def builders_order(architectures=(), seed="1", **target):
    login = {"address": "reg.test", "username": "ann", "password": "sesame"}
    order = Order("/b", plans=[{"key": "web", "seed": seed}], logins=[login], push_login=login)
    build = {"key": "web", "seed": "1", "bake": {"name": "web-1", "target": target}}
    return Handover([build], {}, []).for_builder(order, architectures, "/images")


@pytest.mark.parametrize(
    ("architectures", "target", "platforms"),
    [
        (["aarch64", "aarch64"], {}, ["linux/arm64"]),
        (["x86_64", "aarch64"], {}, ["linux/amd64", "linux/arm64"]),
        (["x86_64", "aarch64"], {"platforms": ["linux/amd64"]}, ["linux/amd64"]),
        ([], {}, None),
    ],
)
def test_the_build_platforms_default_to_the_node_architectures(architectures, target, platforms):
    (build,) = builders_order(architectures, **target).builds
    assert build["bake"]["target"].get("platforms") == platforms


def test_the_builder_receives_no_registry_password():
    assert "sesame" not in json.dumps(vars(builders_order()))


def test_sources_that_changed_since_the_plan_are_rejected():
    with pytest.raises(ValueError, match="sources changed"):
        builders_order(seed="2")
