"""The product reads the same images from overlay2 and from the containerd store."""

import shutil
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host, image_store
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.pulls import Login
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import settings
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import lookup, removal
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import references
from ansible_collections.monsterstack.swarm.plugins.modules import _registry_logins

DIGEST, CONFIG, OTHER = (f"sha256:{letter * 64}" for letter in "abc")
WEB, STAGING = "reg:5/shop/web", "reg:5/shop-staging/web"
TAGS = [f"{STAGING}:1", f"{STAGING}:src-0a", f"{WEB}:1", f"{WEB}:src-0a"]
BOTH = [f"{STAGING}@{DIGEST}", f"{WEB}@{DIGEST}"]
REDIS = {"Id": OTHER, "RepoTags": ["redis:8"], "RepoDigests": [f"redis@{OTHER}"]}
SHARED = {"Id": DIGEST, "RepoTags": TAGS, "RepoDigests": BOTH[1:]}
LISTINGS = {
    "a shared build": ([SHARED], BOTH),
    "pulled for two services": (
        [SHARED | {"RepoTags": [f"{STAGING}:1@{DIGEST}", f"{WEB}@{DIGEST}"]}],
        BOTH,
    ),
    "built again without a name": ([SHARED | {"RepoDigests": []}, REDIS], BOTH),
    "an unnamed build": ([{"Id": DIGEST, "RepoTags": None, "RepoDigests": None}, REDIS], []),
    "overlay2, pushed to one repository": ([SHARED | {"Id": CONFIG}], BOTH[1:]),
}


def engine_with(responses):
    return SimpleNamespace(get=responses.__getitem__, find=responses.get)


@pytest.mark.parametrize(("listing", "digests"), LISTINGS.values(), ids=LISTINGS)
def test_an_image_has_a_digest_in_each_repository_that_resolves_it(listing, digests):
    images = image_store.list_images(engine_with({"/images/json": listing}))
    assert images[0]["RepoDigests"] == digests


def test_both_stacks_know_the_sources_of_a_shared_image():
    images = image_store.with_all_digests([SHARED | {"Labels": {references.SOURCES: "0a"}}])
    assert references.sources_of(images).keys() >= set(BOTH)


@pytest.mark.parametrize("last", BOTH)
def test_the_last_stack_removes_all_names_of_a_shared_image(last):
    managed = host.managed_images(image_store.with_all_digests([SHARED]))
    assert removal.own_names(last, managed[last]) == [*TAGS, *BOTH]


@pytest.mark.parametrize(
    ("kind", "is_local", "platforms"),
    [
        (lookup.OCI_MANIFEST, True, ["linux/arm64"]),
        (lookup.OCI_MANIFEST, False, []),
        ("application/vnd.oci.image.index.v1+json", True, []),
    ],
)
def test_the_platform_of_a_single_oci_manifest_is_that_of_its_copy(kind, is_local, platforms):
    copy = {f"/images/{WEB}@{DIGEST}/json": {"Os": "linux", "Architecture": "arm64"}}
    answer = {"Descriptor": {"mediaType": kind, "digest": DIGEST}, "Platforms": None}
    assert lookup.local_platforms(engine_with(copy if is_local else {}), WEB, answer) == platforms


def test_no_image_goes_on_standby_while_containerds_disk_is_full(tmp_path, monkeypatch):
    config = tmp_path / "config.toml"
    config.write_text(f'root = "{tmp_path}"\n')
    free = {"/srv/docker": 90, str(tmp_path): 5}
    monkeypatch.setattr(image_store, "CONTAINERD_CONFIG", str(config))
    monkeypatch.setattr(shutil, "disk_usage", lambda at: SimpleNamespace(total=100, free=free[at]))
    info = {"DockerRootDir": "/srv/docker", "DriverStatus": [image_store.CONTAINERD_DRIVER]}
    login = Login("reg:5", "ann", "sesame")
    problems = _registry_logins.pull_all(engine_with({"/info": info}), BOTH[:1], login)
    assert problems == ["web: less than 15% of the disk is free"]
    assert _registry_logins.engine_folders(info | {"DriverStatus": None}) == ["/srv/docker"]


@pytest.mark.parametrize(
    ("config", "is_on"),
    [
        ({}, True),
        ({"features": {"cdi": True}}, True),
        ({"features": {settings.STORE_FEATURE: False}}, False),
    ],
)
def test_an_engine_keeps_its_store_unless_the_inventory_names_it(config, is_on):
    written = settings.engine_settings({"features": {settings.STORE_FEATURE: True}}, config)
    assert written["features"][settings.STORE_FEATURE] is is_on
    assert settings.engine_settings(written, config) == written
