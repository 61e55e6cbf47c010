"""A new default image reaches new stacks at once, and running ones when the user updates."""

from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)

FILE = Path(__file__).resolve().parents[3] / "stacks/monsterstack/definition.yml"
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


@pytest.mark.parametrize("service", ["redis", "cache"])
@pytest.mark.parametrize(("runs", "named", "asked", "image", "stays"), CASES.values(), ids=CASES)
def test_a_running_stack_keeps_the_former_redis_image_until_an_update(
    runs, named, asked, image, stays, service
):
    own = yaml.safe_load(FILE.read_text())["stack_definition"]
    definition = {key: own[key] for key in ("images", "former_images")}
    current = {"tag": "1.0", "images": {service: f"{runs}@sha256:{'ab' * 32}"}} if runs else None
    inventory = {"images": {"redis": named}} if named else {}
    found = stack_inputs(
        "shop", Definition.of(definition), inventory, Asked(**asked), {"current": current}
    )
    assert (found.upstream["redis"], "redis" in found.known) == (image, stays)
