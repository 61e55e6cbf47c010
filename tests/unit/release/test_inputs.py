"""What a run means by a stack: its file, the inventory, what was typed, what runs."""

from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.variables import (
    check_profiles,
    check_services,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.rollback import (
    MissingReleaseError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    Inputs,
    definition_of,
    services_named,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)

DIGEST = "@sha256:" + "ab" * 32
DEFINITION: dict[str, Any] = {
    "tag": "1.0",
    "build": {"web": {"context": "web", "repository": "shop/web"}},
    "build_args": {"BASE": "debian:13"},
    "images": {"cache": "docker.io/library/redis:8.0"},
    "secrets": ["password"],
    "settings": {
        "port": 8080,
        "web": {"replicas": 2, "memory": {"limit": "64M", "reservation": "32M"}},
        "cache": {"memory": "1G"},
    },
}
WEB, CACHE = f"reg:5443/shop/web:2.0{DIGEST}", f"docker.io/library/redis:8.0{DIGEST}"
GOOD = {"number": 2, "tag": "1.9", "when": "yesterday", "verdict": "converged"}
RUNNING: dict[str, Any] = {
    "current": {"number": 3, "tag": "2.0", "images": {"web": WEB, "cache": CACHE}},
    "previous": GOOD,
    "releases": [{**GOOD, "number": 3, "tag": "2.0"}, GOOD, {**GOOD, "number": 1, "tag": "1.0"}],
}


def inputs(
    inventory: dict[str, Any] | None = None, running: dict[str, Any] | None = None, **asked: Any
) -> Inputs:
    return stack_inputs("shop", Definition.of(DEFINITION), inventory or {}, Asked(**asked), running)


def interrupted(image: str) -> dict[str, Any]:
    """An update of the service web to this image was stopped."""
    web = {"image": image, "drift": ["image"]}
    before = {**GOOD, "images": {"web": "web:1.9@x"}}
    return {**RUNNING, "previous": before, "running": {"web": web}}


# Each row: what runs, what is asked for, the tag.
TAGS: dict[str, tuple[dict[str, Any] | None, dict[str, Any], Any]] = {
    "nothing runs": (None, {}, "1.0"),
    "never released": ({"current": None}, {}, "1.0"),
    "the lock was not asked for": ({"skipped": True}, {}, "1.0"),
    "what runs stays": (RUNNING, {}, "2.0"),
    "what was typed": (RUNNING, {"tag": "3.0"}, "3.0"),
    # Refused by check_tags, which has to see it as it was typed.
    "a number was typed": (RUNNING, {"tag": 2.1}, 2.1),
    "nothing was typed as the tag": (RUNNING, {"tag": ""}, ""),
    "the release before": (RUNNING, {"recorded": True}, "1.9"),
    "behind an update that was interrupted": (interrupted("web:3.0@y"), {"recorded": True}, "2.0"),
    "a rollback that was interrupted": (interrupted("web:1.9@x"), {"recorded": True}, "1.9"),
    "a release by its number": (RUNNING, {"recorded": True, "release": 1}, "1.0"),
    "typed as a text": (RUNNING, {"recorded": True, "release": "1"}, "1.0"),
    # `release` is a word of rollback.yml alone, which says so with `recorded`.
    "a number without a rollback": (RUNNING, {"release": 1}, "2.0"),
}


@pytest.mark.parametrize(("running", "asked", "tag"), TAGS.values(), ids=TAGS)
def test_the_tag_comes_from_the_request_the_history_or_the_definition(
    running: dict[str, Any] | None, asked: dict[str, Any], tag: Any
) -> None:
    assert inputs(running=running, **asked).tag == tag


NOWHERE: dict[str, tuple[dict[str, Any], Any, str]] = {
    "no such number": (
        RUNNING,
        7,
        "has no release 7. Recorded releases: 3 (2.0, converged), 2 (1.9,",
    ),
    "none before it": ({**RUNNING, "previous": None}, None, "no earlier good release that"),
    "nothing is recorded": ({}, "1", "has no release 1. Recorded releases: none."),
}


@pytest.mark.parametrize(("running", "release", "said"), NOWHERE.values(), ids=NOWHERE)
def test_a_rollback_to_an_unrecorded_release_is_rejected(
    running: dict[str, Any], release: Any, said: str
) -> None:
    with pytest.raises(MissingReleaseError) as refused:
        inputs(running=running, recorded=True, release=release)
    assert said in str(refused.value)
    assert "The stack shop" in str(refused.value)


# Each row: what the inventory has, what of the settings it changes.
SETTINGS: dict[str, tuple[Any, dict[str, Any]]] = {
    "nothing": (None, {}),
    "one value": ({"port": 80}, {"port": 80}),
    "one deep value": (
        {"web": {"memory": {"limit": "1G"}}},
        {"web": {"replicas": 2, "memory": {"limit": "1G", "reservation": "32M"}}},
    ),
    "a value for a dictionary": ({"cache": 5}, {"cache": 5}),
    "a dictionary for a value": ({"port": {"a": 1}}, {"port": {"a": 1}}),
    # Refused by check_overrides.
    "no dictionary": (["port"], {}),
}


@pytest.mark.parametrize(("given", "changes"), SETTINGS.values(), ids=SETTINGS)
def test_inventory_settings_are_deep_merged_over_those_of_the_stack(
    given: Any, changes: dict[str, Any]
) -> None:
    assert inputs({"settings": given}).settings == {**DEFINITION["settings"], **changes}


PORTS: dict[str, tuple[Any, int]] = {
    "a number": (80, 80),
    "a text": ("80", 80),
    "none": (None, 0),
    "words": ("http", 0),
    "a dictionary": ({}, 0),
}


@pytest.mark.parametrize(("given", "port"), PORTS.values(), ids=PORTS)
def test_the_port_is_converted_to_a_number_or_zero(given: Any, port: int) -> None:
    assert inputs({"settings": {"port": given}}).port == port


SCALED = {"current": {"tag": "2.0", "scale": {"web": {"replicas": 6, "instead_of": 2}}}}
# Each row: what runs, what is typed, the inventory's replicas, those of the release.
REPLICAS: dict[str, tuple[dict[str, Any], dict[str, Any], Any, Any]] = {
    "the stack's own": ({}, {}, 2, 2),
    "scaled before": (SCALED, {}, 2, 6),
    "a newer word of the inventory": (SCALED, {}, 3, 3),
    "scaled now": (SCALED, {"web": "4"}, 2, 4),
    "back to the inventory's": (SCALED, {"web": "2"}, 2, 2),
    "of another service": ({}, {"cache": "4", "stack": "shop"}, 2, 2),
    "no number": ({}, {}, "three", "three"),
}


@pytest.mark.parametrize(("running", "typed", "said", "replicas"), REPLICAS.values(), ids=REPLICAS)
def test_scaled_replicas_persist_until_the_inventory_changes(
    running: dict[str, Any], typed: dict[str, Any], said: Any, replicas: Any
) -> None:
    found = inputs({"settings": {"web": {"replicas": said}}}, running, replicas=typed)
    assert found.settings["web"]["replicas"] == replicas
    assert found.settings["web"]["memory"] == DEFINITION["settings"]["web"]["memory"]
    assert found.scalable == ["web"]
    assert ("web" in found.scale) == (replicas != said)


# Each row: what the inventory has, what is asked for, names of the images that stay.
IMAGES: dict[str, tuple[dict[str, Any], dict[str, Any], set[str]]] = {
    "nothing is asked for": ({}, {}, {"web", "cache"}),
    "a new tag": ({}, {"tag": "3.0"}, {"cache"}),
    "another cache": ({"images": {"cache": "reg/redis:8.0"}}, {}, {"web"}),
    "a new tag for others": ({}, {"tag": "3.0", "services": ["api"]}, {"web", "cache"}),
    "no dictionary": ({"images": "redis"}, {}, {"web", "cache"}),
    "what registries have newer": ({}, {"pull": True}, set()),
    "what they have newer of one": ({}, {"pull": True, "services": ["cache"]}, {"web"}),
    "a new tag, and what is newer": ({}, {"pull": True, "tag": "3.0"}, set()),
}


@pytest.mark.parametrize(("inventory", "asked", "stays"), IMAGES.values(), ids=IMAGES)
def test_running_images_stay_known_unless_a_change_or_pull_affects_them(
    inventory: dict[str, Any], asked: dict[str, Any], stays: set[str]
) -> None:
    found = inputs(inventory, RUNNING, **asked)
    assert set(found.known) == stays
    assert set(found.unknown) == {"web", "cache"} - stays
    assert found.images["web"] == "shop/web"


MOVED = CACHE.replace("ab", "cd")
# Each row: the images of the services that run, what is asked for, what `image.cache` keeps.
RENAMED = {
    "one service": ({"db": CACHE}, {}, CACHE),
    "two services": ({"db": CACHE, "queue": CACHE}, {}, CACHE),
    "with a new tag": ({"db": CACHE}, {"tag": "3.0"}, CACHE),
    "two digests": ({"db": CACHE, "queue": MOVED}, {}, None),
    "another version": ({"db": CACHE.replace("8.0", "7.0")}, {}, None),
    "what registries have newer": ({"db": CACHE}, {"pull": True}, None),
    "a service of that name comes first": ({"db": CACHE, "cache": MOVED}, {}, MOVED),
    "a service with an image of its own": ({"web": CACHE}, {}, None),
}


@pytest.mark.parametrize(("images", "asked", "kept"), RENAMED.values(), ids=RENAMED)
def test_an_image_that_is_not_named_like_its_service_keeps_its_digest(images, asked, kept):
    running = {**RUNNING, "current": {**RUNNING["current"], "images": images}}
    assert inputs({}, running, **asked).known.get("cache") == kept


def test_a_definition_needs_only_a_tag() -> None:
    """All but the tag is optional, and an empty key is no other thing than none."""
    for more in ({}, dict.fromkeys(("settings", "build", "images", "pins", "backup", "smoke"))):
        found = stack_inputs("shop", Definition.of({"tag": "1", **more}), {}, Asked())
        assert (found.tag, found.port, found.images, found.smoke) == ("1", 0, {}, [])


def test_a_tag_passed_again_is_resolved_again_only_for_its_services() -> None:
    """Passing `-e tag=latest` again after a push releases the new image."""
    definition = {"images": {"web": "acme/web:latest", "db": "postgres:latest"}}
    running = {"web": f"acme/web:latest{DIGEST}", "db": f"postgres:latest{DIGEST}"}
    there = {"current": {"number": 1, "tag": "latest", "images": running}}
    tag_from = {"value": "latest", "files": None}
    asked = Asked(tag="latest")
    # Only web has the variable: a database must not jump with it.
    found = stack_inputs(
        "shop", Definition.of(definition), {}, asked, there, tag_from, tagged=["web"]
    )
    assert set(found.known) == {"db"}


def test_two_stacks_do_not_share_an_image_of_a_common_name() -> None:
    """Each stack has its own repository, so it never runs another stack's image of the same tag."""
    page: dict[str, Any] = {"context": ".", "dockerfile": "Dockerfile", "target": "", "args": {}}
    document = {"services": {"web": {"image": "web"}}}
    names = [
        definition_of(document, {"web": page}, stack, "/s")["build"]["web"]["repository"]
        for stack in ("shop", "blog")
    ]
    assert names == ["shop/web", "blog/web"]


def test_backup_volumes_and_services_get_the_stack_prefix() -> None:
    """So an instance has its own volume in its backup, not that of the stack it came from."""
    backup = [{"name": "data", "service": "db"}, {"name": "shop_x", "service": "shop_x"}]
    found = stack_inputs("shop", Definition.of({"backup": backup}), {}, Asked()).backup
    assert found == [{"name": "shop_data", "service": "shop_db"}, backup[1]]
    found = stack_inputs("shop-pr-12", Definition.of({"backup": backup[:1]}), {}, Asked()).backup
    assert found == [{"name": "shop-pr-12_data", "service": "shop-pr-12_db"}]


def test_services_share_a_repository_only_if_they_share_a_build() -> None:
    """A service that uses another's built image shares that build; two builds get two names."""
    page: dict[str, Any] = {"context": ".", "dockerfile": "Dockerfile", "target": "", "args": {}}
    other = {**page, "target": "admin"}
    services = {
        "web": {"image": "acme/shop"},
        "worker": {"image": "acme/shop"},
        "admin": {"image": "acme/shop:admin"},
        "db": {"image": f"postgres:17{DIGEST}"},
    }
    builds = {"web": page, "admin": other}
    found = definition_of({"services": services}, builds, "shop", "/s")
    assert {name: body["repository"] for name, body in found["build"].items()} == {
        "web": "acme/shop/web",
        "worker": "acme/shop/web",
        "admin": "acme/shop/admin",
    }
    # Whose image a name is does not follow from the order of the file.
    turned = dict(reversed(services.items()))
    builds = dict(reversed(builds.items()))
    assert definition_of({"services": turned}, builds, "shop", "/s")["build"] == found["build"]
    alone = definition_of({"services": services}, {"web": page}, "shop", "/s")
    assert alone["build"]["web"]["repository"] == "acme/shop"
    assert found["images"] == {"db": f"postgres:17{DIGEST}"}


def test_unknown_service_names_in_a_definition_are_rejected() -> None:
    """A misspelt service, as in `settings: {wbe: {replicas: 3}}`, is an error, not ignored."""
    definition = {
        "settings": {"port": 80, "wbe": {"replicas": 3}, "web": {"replicas": 3}},
        "images": {"nobody": "x:1"},
        "build": {"cache": {}},
    }
    findings = check_services(services_named(Definition.of(definition)), ["web", "cache"])
    assert [str(one) for one in findings] == [
        "images: the stack file has no service nobody. It has web, cache.",
        "settings: the stack file has no service wbe. Did you mean web?",
    ]


def test_a_job_behind_a_profile_is_rejected_with_the_remedy() -> None:
    (finding,) = check_profiles("definition.yml", ["migrate", "nightly"], {"nightly", "debug"})
    assert "nightly" in finding.problem
    assert "`profiles`" in finding.remedy
