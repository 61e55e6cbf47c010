"""A plain stack file gets volumes for its images, and only a new risk to data is an error."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts import volume_key
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.facts import Image
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import image_volumes
from tests.unit.dialect import test_images
from tests.unit.dialect.test_safe_stacks import case
from tests.unit.playing import needs_client
from tests.unit.volumes.test_data import cluster, probed

manager = test_images.manager
KEY = volume_key("db", "/data")


def plain(**body):
    return {"services": {"db": {"image": "data:1", **body}}}


def mounted(document):
    return {one.target: one.source for one in compose.parse(document).services["db"].volumes}


@needs_client
def test_a_new_service_gets_a_pinned_volume_from_its_image(manager):
    result = manager.compare(plain(), pulls=True, volumes={})
    assert mounted(result.compose) == {"/data": KEY}
    constraints = compose.parse(result.compose).services["db"].constraints
    assert constraints == (f"node.labels.monsterstack.volume.shop_{KEY} == true",)
    assert f"db: /data is kept in the volume {KEY}" in result.plan_lines


@needs_client
def test_a_running_service_gets_the_volume_only_with_its_next_task(manager):
    manager.take_over(plain()["services"])
    assert mounted(manager.compare(plain(), pulls=True, volumes={}).compose) == {}
    changed = manager.compare(plain(environment={"A": "1"}), pulls=True, volumes={})
    assert mounted(changed.compose) == {"/data": KEY}


@needs_client
def test_an_image_that_the_manager_cannot_pull_is_released_as_written(manager):
    assert mounted(manager.compare(plain(image="local:1"), pulls=True, volumes={}).compose) == {}


RUNNING = {
    "its own": (plain(), f"shop_{KEY}", {"/data": KEY}),
    "with more replicas": (plain(deploy={"replicas": 2}), f"shop_{KEY}", {"/data": KEY}),
    "under another name": ({**plain(), "volumes": {KEY: {"name": "old"}}}, "old", {"/data": KEY}),
    "one that the user removed": (plain(), "shop_mine", {}),
    "one that the user replaced": (plain(volumes=["/srv:/data"]), f"shop_{KEY}", {"/data": "/srv"}),
}


@pytest.mark.parametrize(("document", "volume", "expected"), RUNNING.values(), ids=RUNNING)
def test_an_added_volume_stays_without_a_look_at_the_image(document, volume, expected):
    running = {"db": {"volumes": {"/data": volume}}}
    assert mounted(image_volumes.carried_over("shop", document, running)) == expected


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("redis-server", {"/data": KEY}),
        ("redis-server --save 60 1", {"/data": KEY}),
        ('redis-server --save "" --appendonly yes', {"/data": KEY}),
        ('redis-server --save ""', {}),
        (["redis-server", "--save", "", "--appendonly", "no"], {}),
    ],
)
def test_a_redis_without_persistence_gets_no_volume(command, expected):
    document = image_volumes.added(plain(image="redis:8", command=command), (), lambda _: ["/data"])
    assert mounted(document) == expected


def test_a_scheduled_job_gets_no_volume():
    document = plain(deploy={"labels": {"swarm.cronjob.enable": "true"}})
    assert image_volumes.added(document, (), lambda _service: ["/data"]) == document


@pytest.mark.parametrize(("is_default", "kept"), [(True, ["db"]), (False, [])])
def test_auto_pull_leaves_the_image_of_a_service_with_data(is_default, kept):
    definition = Definition(auto_pull=True, images={"db": "db:8", "web": "web:8"})
    images = {name: f"{image}@sha256:{'1' * 64}" for name, image in definition.images.items()}
    running = {"db": {"image": images["db"], "has_data": True}, "web": {"image": images["web"]}}
    state = {"current": {"images": images}, "running": running}
    asked = Asked(pull=True, pull_is_default=is_default)
    known = stack_inputs("shop", definition, {}, asked, state).known
    assert known == {name: images[name] for name in kept}


def errors(document, wishes=None, **facts):
    swarm = lint.Swarm(free=cluster().nodes, **facts)
    findings = lint.planned_findings("s", document, swarm, wishes or {}, ())
    return [finding.rule for finding in findings if finding.level == "error"]


SEARCH = plain(image="elasticsearch:9")
FIRST_RELEASES = {
    "replicas of a database": (case("plain-database-replicas"), ["database-replicas"]),
    "the same without a volume": (
        plain(image="postgres:17", deploy={"replicas": 2}),
        ["database-replicas"],
    ),
    "two writers": (case("plain-two-writers"), ["volume-writers"]),
    "replicas with uploads": (case("replicas-split-uploads"), []),
    "an image with a VOLUME": (case("renamed-database-starts-empty"), []),
    "an image without one": (SEARCH, ["database-volume"]),
    "only its settings are mounted": (
        plain(image="elasticsearch:9", volumes=["/etc/a.yml:/etc/a.yml:ro"]),
        ["database-volume"],
    ),
    "a tmpfs": (plain(image="qdrant:1", volumes=[{"type": "tmpfs", "target": "/qdrant"}]), []),
    "an unknown image": (plain(image="postgis/postgis:17-3.5"), []),
    "a cache": (plain(image="redis:8"), []),
}


@pytest.mark.parametrize(("document", "rules"), FIRST_RELEASES.values(), ids=FIRST_RELEASES)
def test_a_first_release_that_would_lose_or_split_data_is_rejected(document, rules):
    assert errors(document) == rules


def test_the_image_decides_whether_a_database_lacks_a_volume():
    assert errors(SEARCH, facts={"elasticsearch:9": Image(volumes=["/data"])}) == []
    without = {"example/postgres:17": Image(volumes=[])}
    assert errors(plain(image="example/postgres:17"), facts=without) == ["database-volume"]


def test_definition_may_name_a_volume_that_the_release_adds():
    assert errors(plain(), {KEY: {"cache": True}}) == []
    assert errors(plain(), {"date": {"cache": True}}) == ["volume-unknown"]


CONTINUED = {
    "replicas": (case("plain-database-replicas"), {}, {"db"}, "database-replicas", "warning"),
    "no volume": (SEARCH, {}, {"db"}, "database-volume", "warning"),
    "an old entry": (plain(), {"gone": {"cache": True}}, {"db"}, "volume-unknown", "warning"),
    "writers that stay": (case("plain-two-writers"), {}, set(), "volume-writers", "warning"),
    "writers that are updated": (case("plain-two-writers"), {}, {"web"}, "volume-writers", "error"),
}


@pytest.mark.parametrize(
    ("document", "wishes", "touched", "rule", "level"), CONTINUED.values(), ids=CONTINUED
)
def test_what_already_runs_is_only_a_warning(document, wishes, touched, rule, level):
    there = cluster(document)
    release = replace(probed(document, there), touched=touched)
    findings, _outcome = lint.with_data(release, lint.Swarm(free=there.nodes), wishes)
    assert [finding.level for finding in findings if finding.rule == rule] == [level]
