"""A release plans with its images' digests, and publishes the images around its deploy."""

import os

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    built_images,
    interruption,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply_order import (
    BuildError,
)
from tests.unit.images import test_supply
from tests.unit.images.test_supply import TWO, WEB, services

project = test_supply.project
NAMES = ("web", "worker")


def staged(project, **inputs):
    """Return the publisher of a build that two services use."""
    assert (
        project.deploy(defers_push=True, **{"tag": "1", "build": services(*NAMES), **inputs}) == []
    )
    return project.publisher(project.outcome.pending)


def stored(project):
    """Return the registry's built images as `repository:tag`, with `src` for a source tag."""
    names = (name.removeprefix("reg.test/") for name in project.registry if name != "base:1")
    return sorted(name.partition("-")[0] for name in names)


def test_the_containerd_store_gives_the_digests_before_anything_is_pushed(project):
    staged(project)
    (image,) = project.image_ids
    assert project.resolved == {name: f"reg.test/{name}:1@{image}" for name in NAMES}
    assert all(project.find(f"/images/reg.test/{name}@{image}/json") for name in NAMES)
    assert (stored(project), project.pulls) == ([], [])


@pytest.mark.parametrize(
    ("is_containerd", "keys"), [(False, {}), (True, {"provenance": True})], ids=["overlay2", "bake"]
)
def test_an_upload_for_the_digest_leaves_no_release_tag(project, is_containerd, keys):
    project.is_containerd = is_containerd
    publisher = staged(project, build=services(*NAMES, **keys))
    publisher.before_deploy()
    assert stored(project) == ["web:src", "worker:src"]
    publisher.after_deploy()
    assert project.resolved["web"] == f"{WEB}:1@{project.registry[f'{WEB}:1']}"


@pytest.mark.parametrize(("nodes", "before"), [(1, ["web:src"]), (2, ["web:src", "worker:src"])])
def test_a_build_is_stored_before_the_deploy_and_the_rest_without_a_controller(
    project, monkeypatch, nodes, before
):
    project.nodes = nodes
    publisher = staged(project)
    publisher.before_deploy()
    assert stored(project) == before
    monkeypatch.setattr(interruption, "is_controller_gone", lambda: True)
    publisher.after_deploy()
    assert stored(project) == ["web:1", "web:src", "worker:1", "worker:src"]


def test_each_of_two_builds_is_stored_before_the_deploy(project):
    staged(project, build=services("web") | services("worker", target="dev")).before_deploy()
    assert stored(project) == ["web:src", "worker:src"]


@pytest.mark.parametrize("is_containerd", [True, False])
@pytest.mark.parametrize("steps", [[], ["before_deploy"]], ids=["staged", "deployed"])
def test_a_repeated_run_publishes_the_image_of_a_killed_one(project, steps, is_containerd):
    project.is_containerd = is_containerd
    publisher = staged(project)
    for step in steps:
        getattr(publisher, step)()
    planned, publisher = project.resolved, staged(project)
    publisher.before_deploy()
    publisher.after_deploy()
    assert (project.resolved, project.baked) == (planned, [])
    assert stored(project) == ["web:1", "web:src", "worker:1", "worker:src"]


def test_a_tag_that_another_run_has_pushed_stops_the_deploy(project):
    publisher = staged(project)
    project.registry[f"{WEB}:1"] = TWO
    with pytest.raises(BuildError, match="another run has meanwhile pushed"):
        publisher.before_deploy()
    assert project.pushes == []


def test_a_tag_that_another_run_pushes_during_the_deploy_stays(project):
    publisher = staged(project)
    publisher.before_deploy()
    project.registry[f"{WEB}:1"] = TWO
    publisher.after_deploy()
    assert project.registry[f"{WEB}:1"] == TWO


def test_a_digest_other_than_the_planned_one_stops_the_deploy(project):
    staged(project)
    publisher = project.publisher([{**entry, "digest": TWO} for entry in project.outcome.pending])
    with pytest.raises(BuildError, match="another image"):
        publisher.before_deploy()


def test_a_failed_push_stops_the_deploy(project):
    publisher = staged(project)
    project.push_error = "no space left on device"
    with pytest.raises(BuildError, match="cannot be pushed") as raised:
        publisher.before_deploy()
    assert raised.value.log == project.push_error


@pytest.mark.parametrize("is_deployed", [False, True])
def test_a_later_build_removes_only_a_rejected_releases_image(project, is_deployed):
    publisher = staged(project)
    (image,) = project.image_ids
    if is_deployed:
        publisher.before_deploy()
    for record in (project.folder / built_images.FOLDER).iterdir():
        os.utime(record, (0, 0))
    project.write({"page": "next"})
    staged(project, tag="2")
    assert (image in project.image_ids) == is_deployed
