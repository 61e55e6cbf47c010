"""A new default image reaches new stacks at once, and running ones when the user updates."""

from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.postgres_proxy import (
    PROXY,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.default_images import (
    default_images,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.stack_inputs import (
    describe,
)

STACKS = Path(__file__).resolve().parents[3] / "stacks"
DIGEST = f"@sha256:{'ab' * 32}"
OLD, NEW = "docker.io/library/redis:8.0", "docker.io/library/redis:8.2"
# Each row: what runs, the inventory's image, the run; the image, and whether its digest stays.
CASES = {
    "a new stack": ("", "", {}, NEW, False),
    "site.yml": ("redis:8.0", "", {}, OLD, True),
    "a release of the application": (OLD, "", {"tag": "2.0"}, OLD, True),
    "loaded from an archive": ("reg:5443/library/redis:8.0", "", {"load": True}, OLD, True),
    "an update": (OLD, "", {"pull": True}, NEW, False),
    "an update of another service": (OLD, "", {"pull": True, "services": ["frontend"]}, OLD, True),
    "after the update": (NEW, "", {}, NEW, True),
    "the inventory names the new one": (OLD, NEW, {}, NEW, False),
    "the inventory names the old one": (OLD, OLD, {"pull": True}, OLD, False),
}


def resolved(definition, images, inventory=None, **asked):
    current = {"tag": "1.0", "images": images} if images else None
    return stack_inputs("shop", definition, inventory or {}, Asked(**asked), {"current": current})


@pytest.mark.parametrize(("runs", "named", "asked", "image", "stays"), CASES.values(), ids=CASES)
def test_a_bundled_stack_keeps_its_image_until_a_pull(runs, named, asked, image, stays):
    definition = Definition(images={"redis": NEW}, default_images=["redis"])
    inventory = {"images": {"redis": named}} if named else {}
    inputs = resolved(definition, {"redis": runs + DIGEST} if runs else {}, inventory, **asked)
    if stays:
        assert inputs.known == {"redis": runs + DIGEST}
    else:
        assert (inputs.upstream, inputs.known) == ({"redis": image}, {})


def test_a_job_checks_with_the_image_that_its_service_keeps():
    images = {"redis": NEW, "check": NEW}
    definition = Definition(images=images, default_images=list(images), before=["check"])
    assert resolved(definition, {"redis": OLD + DIGEST}).upstream["check"] == OLD + DIGEST


def test_an_edited_image_of_the_users_stack_is_released():
    inputs = resolved(Definition(images={"redis": NEW}), {"redis": OLD + DIGEST})
    assert (inputs.upstream, inputs.known) == ({"redis": NEW}, {})


@pytest.mark.parametrize(
    ("folder", "given", "names"),
    [
        pytest.param(STACKS / "monitoring", [], ["redis"], id="bundled"),
        pytest.param(STACKS / "monsterstack", [], ["redis"], id="the demo"),
        pytest.param(STACKS / "monitoring", [NEW], [], id="named by the inventory"),
        pytest.param(STACKS / "shop", [], [], id="the user's stack in a clone"),
        pytest.param("/srv/stacks/monitoring", [], [], id="the user's copy"),
    ],
)
def test_only_the_collections_own_choice_is_a_default(folder, given, names):
    assert default_images(str(folder), Definition(images={"redis": NEW}), given) == names


@pytest.mark.parametrize(
    ("variables", "own", "image"),
    [
        pytest.param({}, {}, None, id="the default"),
        pytest.param({"postgres_proxy_image": "own:1"}, {}, "own:1", id="the inventory's"),
        pytest.param({}, {"images": {PROXY: "own:1"}}, "own:1", id="the definition's"),
    ],
)
def test_the_database_proxy_of_a_users_stack_keeps_a_default_image(tmp_path, variables, own, image):
    (tmp_path / "stack.yml").write_text("services: {web: {image: 'web:1'}}")
    templar = Templar(DataLoader(), {"stacks": ["shop", "postgres"], **variables})
    stack = {"name": "shop", "folder": str(tmp_path), "file": str(tmp_path / "definition.yml")}
    written = Definition.of({"databases": {"main": {"services": ["web"]}}, **own})
    definition = describe(templar, stack, written, Asked(), {}).definition
    running = {PROXY: f"haproxy:3.0{DIGEST}"}
    inputs = resolved(definition, running)
    assert inputs.known == ({} if image else running)
    assert resolved(definition, running, pull=True).upstream[PROXY] == definition.images[PROXY]
