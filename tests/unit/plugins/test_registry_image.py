"""New clusters get a maintained registry; a running one is not restarted for that."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster.registry import (
    QUIET,
    container,
)

TWO, THREE = "docker.io/library/registry:2", "docker.io/library/registry:3"
OLD, NEW = ["REGISTRY_AUTH=htpasswd"], ["REGISTRY_AUTH=htpasswd", "REGISTRY_LOG_LEVEL=info"]
# Each row: what runs, what the inventory names; the image, and whether it gets the new settings.
CASES = {
    "a new cluster": (None, "", THREE, True),
    "its second run": ((THREE, NEW), "", THREE, True),
    "the former default stays": ((TWO, OLD), "", TWO, False),
    "also as Docker writes it": ((f"registry:2@sha256:{'a' * 64}", OLD), "", TWO, False),
    "a mirror's image stays": (("m:5/reg:2.8", OLD), "m:5/reg:2.8", "m:5/reg:2.8", False),
    "the user updates": ((TWO, OLD), THREE, THREE, True),
    "the user goes back": ((THREE, NEW), TWO, TWO, True),
    "the inventory's image is taken out": (("m:5/reg:2.8", OLD), "", THREE, True),
}


@pytest.mark.parametrize(("running", "named", "image", "quiet"), CASES.values(), ids=CASES)
def test_image_and_settings(running, named, image, quiet):
    spec = running and {"ContainerSpec": {"Image": running[0], "Env": running[1]}}
    service = spec and {"Spec": {"TaskTemplate": spec}}
    assert container(service, named) == {"image": image, "env": QUIET if quiet else {}}
