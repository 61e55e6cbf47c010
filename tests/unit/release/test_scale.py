"""A scale holds until the configured count changes, whichever clone has made it."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import (
    read_migrated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.from_record import (
    scaled_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from tests.specimens.files import loaded

FIRST = {"number": 1, "tag": "1", "when": "noon", "verdict": "converged", "images": {}}
either_kind = pytest.mark.parametrize("is_plain", [True, False], ids=["plain", "template"])


def state(record):
    return {"current": {**FIRST, **record}, "previous": FIRST, "secrets": []}


def inputs(counts, record, is_plain=True, **asked):
    """Return the inputs of a clone that has these configured `counts`."""
    settings = {name: {"replicas": count} for name, count in counts.items()}
    definition = Definition.of({"settings": settings} | ({"published": {}} if is_plain else {}))
    return stack_inputs("shop", definition, {}, Asked(**asked), state(record))


def note(replicas, instead_of, service="web"):
    return {service: {"replicas": replicas, "instead_of": instead_of}}


FOUR = {"configured": {"web": 4}, "replicas": {"web": 4}}
SCALED = {**FOUR, "replicas": {"web": 5}, "scale": note(5, 4)}
# Each row: the record, the count in the clone that scales, the typed count, the count in the clone
# that deploys next, and the replicas after that deploy.
NEXT_DEPLOY = {
    "an older clone": (FOUR, 2, 6, 4, 6),
    "an older clone types its own count": (FOUR, 2, 2, 4, 2),
    "an older clone scales again": (SCALED, 2, 6, 4, 6),
    "an older clone types the released count": (SCALED, 2, 4, 4, 4),
    "an undeployed edit": (FOUR, 3, 6, 3, 3),
    "a rollback has recorded a count set by hand": ({**FOUR, "replicas": {"web": 7}}, 4, 6, 4, 6),
    "an earlier version's scale": ({"replicas": {"web": 5}, "scale": note(5, 4)}, 2, 6, 4, 6),
    "a service that the record lacks": ({"configured": {"db": 1}}, 2, 6, 2, 6),
}


@either_kind
@pytest.mark.parametrize("row", NEXT_DEPLOY.values(), ids=NEXT_DEPLOY)
def test_a_scale_holds_until_the_released_count_changes(row, is_plain):
    record, own, typed, later, replicas = row
    scaled = inputs({"web": own}, record, is_plain, replicas={"web": str(typed)})
    assert scaled.settings["web"]["replicas"] == typed
    deployed = inputs({"web": later}, {**record, "scale": scaled.scale}, is_plain)
    assert deployed.settings["web"]["replicas"] == replicas


@pytest.mark.parametrize(
    ("is_plain", "recorded", "noted"),
    [(True, 4, 4), (False, 4, 2), (True, 0, 2), (True, None, 2)],
    ids=["plain", "a template may derive them", "a scheduled service", "a global service"],
)
def test_an_earlier_versions_replicas_count_only_where_they_are_the_files(
    is_plain, recorded, noted
):
    found = inputs({"web": 2}, {"replicas": {"web": recorded}}, is_plain, replicas={"web": 6})
    assert found.scale == note(6, noted)


@pytest.mark.parametrize("number", range(1, 9))
def test_a_stored_record_can_be_scaled_and_asks_for_no_deploy(number):
    record = read_migrated(loaded(number, "swarm.json")["configs"])[0]
    count = record["replicas"]["web"]
    assert inputs({"web": 8}, record, replicas={"web": 9}).scale == note(9, count)
    assert inputs({"web": count}, record).recounted == []


@either_kind
def test_a_scale_keeps_the_released_counts_of_the_other_services(is_plain):
    record = {"configured": {"web": 4, "mail": 3, "api": 3}, "scale": note(5, 3, "mail")}
    found = inputs({"web": 2, "mail": 1, "api": 1}, record, is_plain, replicas={"web": 6})
    assert found.scale == note(6, 4) | note(5, 3, "mail")
    assert [found.settings[name]["replicas"] for name in ("web", "mail", "api")] == [6, 5, 3]
    assert found.configured == record["configured"]


@pytest.mark.parametrize(("typed", "own"), [(6, note(6, 4)), (4, {})])
def test_a_scale_keeps_the_scale_of_a_service_that_the_clone_lacks(typed, own):
    record = {**FOUR, "scale": note(5, 4) | note(5, 3, "mail")}
    found = encode(inputs({"web": 2}, record, replicas={"web": typed}))
    result = scaled_inputs(found, ["web"], state(record))
    assert (result["scale"], result["scaled"]) == (own | note(5, 3, "mail"), {"web": typed})


@pytest.mark.parametrize("counts", [{"web": 4}, {"web": 2}, {}], ids=["same", "other", "none"])
def test_a_rollback_keeps_the_scale_whatever_the_clone_has(counts):
    assert inputs(counts, SCALED, recorded=True).scale == note(5, 4)


@pytest.mark.parametrize(
    ("record", "count", "recounted"),
    [(SCALED, 4, []), (SCALED, 5, ["web"]), (FOUR, 5, ["web"]), ({"replicas": {"web": 7}}, 4, [])],
    ids=["the same", "the scaled count", "no scale", "an earlier version's record"],
)
def test_a_deploy_names_the_services_whose_configured_count_is_new(record, count, recounted):
    found = inputs({"web": count}, record)
    assert (found.recounted, found.configured) == (recounted, {"web": count})
