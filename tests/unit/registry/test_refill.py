"""A new registry gets the images of running releases and of rollbacks, and the records follow."""

from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.lookup import Registries
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.pushing import Pusher
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import read_records
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import refill
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import inputs
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _registry_refill
from tests.unit import real_registry
from tests.unit.nodes.dead_swarm import REGISTRY, digest, image, release, service

WEB, FILES = image("web", "3", "a"), image("files", "2", "b")


def test_the_registry_needs_its_own_images_of_the_last_two_releases():
    earlier, same_tag = image("web", "2", "c"), image("files", "2", "d")
    configs = [
        release(1, "1", web=image("web", "1", "e")),
        release(2, "2", web=earlier, files=same_tag),
        release(3, "3", web=WEB, files=FILES, cache=f"redis:8@{digest('f')}"),
    ]
    by_hand = image("tool", "1", "0")
    needed = refill.needed([service("shop_tool", reference=by_hand)], configs, REGISTRY)
    assert [(entry.reference, entry.tag, list(entry.build_tags)) for entry in needed] == [
        (same_tag, "", []),
        (earlier, "2", []),
        (FILES, "2", ["2", "3"]),
        (WEB, "3", ["3"]),
        (by_hand, "1", []),
    ]


COPIES = {
    "overlay2, under another name": ({"Id": "x", "RepoDigests": [f"other@{digest('a')}"]}, "x"),
    "the containerd store": ({"Id": digest("a"), "RepoDigests": None}, digest("a")),
    "the tag with other content": ({"Id": "x", "RepoTags": [f"{REGISTRY}/shop/web:3"]}, ""),
}


@pytest.mark.parametrize(("listed", "image_id"), COPIES.values(), ids=COPIES)
def test_a_copy_is_found_by_its_digest(listed, image_id):
    assert refill.local_id(WEB, [listed]) == image_id


def amended(config, digests, lost=()):
    return {**config, "Spec": refill.amended(config["Spec"], digests, lost)}


def test_a_record_follows_each_new_digest_of_its_own_images():
    shared = image("files", "3", "a")
    config = release(1, "3", web=WEB, files=shared)
    assert amended(config, {WEB: digest("a"), FILES: digest("c")}) == config
    config = amended(config, {WEB: digest("c")})
    config = amended(config, {image("web", "2", "c"): digest("d")})
    (record,) = read_records([config])
    assert record["images"] == {"web": image("web", "3", "d"), "files": shared}
    assert record["compose"]["services"]["web"]["image"] == image("web", "3", "d")


def test_a_release_builds_a_lost_image_and_keeps_the_others():
    config = amended(release(1, "3", web=WEB, files=FILES), {}, [FILES])
    build = {name: {"context": ".", "repository": f"shop/{name}"} for name in ("web", "files")}

    def unknown(stored):
        running = {"current": read_records([stored])[0]}
        definition = Definition.of({"build": build})
        return inputs.stack_inputs("shop", definition, {}, inputs.Asked(), running).unknown

    assert unknown(config) == ["files"]
    assert unknown(amended(config, {FILES: digest("b")})) == []


@pytest.mark.extended
@pytest.mark.skipif(bool(real_registry.why_not()), reason=real_registry.why_not())
def test_an_engine_pushes_a_pulled_image_to_a_registry_that_lost_it(tmp_path_factory):
    programs = real_registry.unpack(tmp_path_factory.getbasetemp().parent / "programs")
    accounts = real_registry.Accounts({"swarm": ("password", {"pull", "push"})})
    folder = tmp_path_factory.mktemp("r")
    with real_registry.registry_and_engine(programs, folder, accounts) as place:
        login = {"address": place.registry, "username": "swarm", "password": "password"}
        pushed = real_registry.push(place, "shop/web", "1", "swarm")
        place.client.api.pull(f"{place.registry}/shop/web@{pushed}", auth_config=login)
        (folder / "storage").rename(folder / "lost")
        copy = refill.Image(f"{place.registry}/shop/files:1@{pushed}", "shop", "1", ["1"])
        lost = refill.Image(f"{place.registry}/shop/db:1@{digest('a')}", "shop", "1", ["1"])
        registries = Registries(SimpleNamespace(), Engine(place.engine), [login])
        pusher = Pusher(registries, login)
        result = _registry_refill.push_missing(pusher, [copy, lost], exact=True)
        assert result.digests == {copy.reference: pushed}, result
        assert not _registry_refill.push_missing(pusher, [copy, lost], exact=True).changed
        assert _registry_refill.find_rebuilt(registries, [copy, lost]).digests == result.digests
