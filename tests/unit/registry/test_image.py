"""New clusters get a maintained registry; a running one is not restarted for that."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.registry.plan import (
    QUIET,
    container,
)
from tests.unit.stand_ins import OURS, Stage, role

TWO, THREE = "docker.io/library/registry:2", "docker.io/library/registry:3"
A, B = (f"@sha256:{digit * 64}" for digit in "ab")
# Each row: what runs, what the inventory names; the image.
CASES = {
    "a new cluster": ("", "", THREE),
    "its second run": (THREE, "", THREE),
    "another image stays": (TWO, "", TWO),
    "also as Docker writes it": (f"registry:2{A}", "", f"registry:2{A}"),
    "the user updates": (TWO, THREE, THREE),
    "the user goes back": (THREE, TWO, TWO),
}


def service(image):
    return {"Spec": {"TaskTemplate": {"ContainerSpec": {"Image": image}}}}


@pytest.mark.parametrize(("running", "named", "image"), CASES.values(), ids=CASES)
def test_the_registry_keeps_its_image_until_the_inventory_names_one(running, named, image):
    planned = container(service(running) if running else None, named)
    assert (planned["image"], planned["env"]) == (image, QUIET)


# Each row: what runs, what the inventory names, an archive; the image, and whether to resolve it.
DIGESTS = {
    "a new cluster": ("", "", False, THREE, True),
    "a renewed certificate": (THREE + A, "", False, THREE + A, False),
    "one without a digest is not restarted": (THREE, "", False, THREE, False),
    "another tag": (TWO + A, THREE, False, THREE, True),
    "the user's digest": (THREE + A, THREE + B, False, THREE + B, False),
    "an archive": ("", "", True, THREE, False),
    "an archive from now on": (THREE + A, "", True, THREE, False),
}


@pytest.mark.parametrize(
    ("running", "named", "has_archive", "image", "resolves"), DIGESTS.values(), ids=DIGESTS
)
def test_only_a_new_tag_is_resolved(running, named, has_archive, image, resolves):
    found = container(service(running) if running else None, named, has_archive)
    assert (found["image"], found["needs_digest"]) == (image, resolves)


@pytest.mark.extended
@pytest.mark.parametrize(
    ("ref", "image"), [(THREE + A, THREE + A), (None, THREE)], ids=["resolved", "unreachable"]
)
def test_a_new_registry_gets_its_digest_if_there_is_one(tmp_path, ref, image):
    deploy = "community.docker.docker_swarm_service"
    answers = {
        f"{OURS}._image_info": [({}, {"images": [{"ref": ref}]})],
        f"{deploy}_info": [({}, {"exists": False, "service": None})],
        deploy: [({}, {})],
    }
    names = dict.fromkeys(("certificate", "key", "htpasswd"), "secret")
    plan = json.dumps({"__registry_plan": {"missing": [], "secret_names": names}})
    plays = role("registry", "service.yml", registry_manager="m1")
    done = Stage(tmp_path, answers).play(plays, "-e", plan)
    assert done.code == 0, done.output
    assert [call["args"]["image"] for call in done.of("docker_swarm_service")] == [image]
