"""The image of a service with data: what a rollback leaves, and what the lint says."""

import base64
import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts import volume_key
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import data_images
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import database_images
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.facts import Image
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history, rollback
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import store as records
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, dialect
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import Cluster

DB1, DB2 = (f"db:8@sha256:{digit * 64}" for digit in "12")
DATA = {"type": "volume", "source": "data", "target": "/data"}
LONG_AGO, JUST_NOW = "2020-01-01T00:00:00Z", "2999-01-01T00:00:00Z"
PARAMS = {"stack": "shop", "who": "", "keep": 10}


def stack(web, db, mounts=(DATA,)):
    services = {"web": {"image": f"web:{web}"}, "db": {"image": db, "volumes": list(mounts)}}
    return {"services": services, "volumes": {"data": {}}}


class Shop(Cluster):
    """A manager whose services have their mounts. `states` are those of the tasks of db."""

    states = (("running", LONG_AGO),)

    def run(self, document):
        self.services = [
            {"ID": name, "Version": {"Index": 1}, "Spec": self._spec(name, body)}
            for name, body in document["services"].items()
        ]

    def _spec(self, name, body):
        mounts = [
            {"Type": "volume", "Source": f"shop_{one['source']}", "Target": one["target"]}
            | {"ReadOnly": one.get("read_only")}
            for one in body.get("volumes", ())
        ]
        container = {"Image": body["image"], "Mounts": mounts}
        return {"Name": f"shop_{name}", "TaskTemplate": {"ContainerSpec": container}}

    def get(self, path, **query):
        found = super().get(path, **query)
        if path == "/configs":
            return [{"ID": "", "Spec": {**one["Spec"], "Name": ""}} for one in found]
        if path != "/tasks":
            return found
        spec = self.services[1]["Spec"]["TaskTemplate"]
        states = ({"State": state, "Timestamp": since} for state, since in self.states)
        return [found[0], *({**found[1], "Spec": spec, "Status": status} for status in states)]

    def post(self, _path, body):
        self.records.append(json.loads(base64.b64decode(body["Data"])))

    def deploy(self, document, verdict="converged", restores=0):
        self.run(document)
        given = dict.fromkeys(("tag_from", "scale", "given_sha256"))
        given |= {"compose": document, "tag": "1", "verdict": verdict, "secrets": []}
        records.record(self, {**PARAMS, **given, "restores": restores}, False)

    def read(self, number=None):
        return comparison.read(self, {"stack": "shop", "release": number})


def images(document):
    return [body["image"] for body in document["services"].values()]


@pytest.mark.parametrize(
    ("newer", "mounts", "expected"),
    [
        pytest.param(DB2, [DATA], DB2, id="same-tag"),
        pytest.param(DB2.replace(":8", ":9"), [DATA], DB1, id="other-tag"),
        pytest.param(DB2.replace("db", "other"), [DATA], DB1, id="other-name"),
        pytest.param(DB2, [], DB1, id="no-data"),
        pytest.param(DB2, [{**DATA, "read_only": True}], DB1, id="read-only"),
    ],
)
def test_a_rollback_keeps_a_stateful_service_on_the_newer_digest_of_its_tag(
    newer, mounts, expected
):
    shop = Shop()
    shop.deploy(stack(1, DB1, mounts))
    shop.deploy(stack(2, newer, mounts))
    found = shop.read(1)
    assert images(found["redeployable"]) == ["web:1", expected]
    assert set(images(compose.load(found["handed_over"]))) == {"web:1", expected}
    assert len(found.get("newer_images", ())) == (expected != DB1)


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        pytest.param([("running", JUST_NOW)], DB2, id="running"),
        pytest.param([("starting", JUST_NOW)], DB2, id="converting-its-data"),
        pytest.param([("failed", LONG_AGO), ("running", LONG_AGO)], DB2, id="recovered"),
        pytest.param([("failed", LONG_AGO), ("running", JUST_NOW)], DB1, id="crash-loop"),
        pytest.param([("rejected", LONG_AGO)], DB1, id="cannot-be-pulled"),
    ],
)
def test_after_a_failed_release_only_a_failing_image_is_rolled_back(states, expected):
    shop = Shop()
    shop.deploy(stack(1, DB1))
    shop.deploy(stack(2, DB2), "failed")
    shop.states = states
    assert images(shop.read(1)["redeployable"]) == ["web:1", expected]


def test_a_rollback_keeps_the_volume_that_the_newer_image_added():
    moved = {"type": "volume", "source": volume_key("db", "/db"), "target": "/db"}
    shop = Shop()
    shop.deploy({**stack(1, DB1), dialect.KEY: {}})
    shop.deploy(stack(2, DB2, [DATA, moved]))
    again = shop.read(1)["redeployable"]
    assert again["services"]["db"]["volumes"] == [DATA, moved]
    assert moved["source"] in again["volumes"]


@pytest.mark.parametrize("automatic", [True, False])
@pytest.mark.parametrize("release", [None, "previous"])
def test_the_next_rollback_goes_further_back(automatic, release):
    shop = Shop()
    shop.deploy(stack(0, DB1))
    shop.deploy(stack(1, DB1))
    shop.deploy(stack(2, DB2), "failed" if automatic else "converged")
    if automatic:
        shop.run(stack(1, DB2))
        data_images.record_rollback(shop, {**PARAMS, "release": 2}, False)
    else:
        shop.deploy(stack(1, DB2), restores=2)
    summary = shop.read()
    assert summary["current"]["images"] == {"db": DB2, "web": "web:1"}
    assert images(shop.records[-1]["compose"]) == ["web:1", DB2]
    assert not any(service["drifted"] for service in summary["running"].values())
    assert rollback.target("shop", summary, release)["number"] == 1


@pytest.mark.parametrize(("update", "expected"), [("completed", DB2), ("paused", DB1)])
def test_the_run_after_an_interrupted_one_does_not_downgrade(update, expected):
    shop = Shop()
    shop.deploy(stack(1, DB1))
    shop.run(stack(1, DB2))
    shop.services[1]["UpdateStatus"] = {"State": update}
    inputs = stack_inputs("shop", Definition(images={"db": "db:8"}), {}, Asked(), shop.read())
    assert inputs.known == {"db": expected}


@pytest.mark.parametrize(
    ("image", "mounts", "count"),
    [(DB2, [DATA], 1), (DB1, [DATA], 0), (DB2, [], 0), (DB2.replace(":8", ":9"), [DATA], 0)],
)
def test_a_new_digest_for_the_tag_of_a_stateful_service_gets_a_warning(image, mounts, count):
    shop = Shop()
    shop.run(stack(1, DB1, mounts))
    running = history.running_state(shop.services, "shop")
    found = database_images.check_updates(compose.parse(stack(1, image, mounts)), running)
    assert len(list(found)) == count


def database(image, path, **more):
    body = {"image": image, "volumes": [f"data:{path}"] if path else [], **more}
    return compose.parse({"services": {"db": body}, "volumes": {"data": {}}})


@pytest.mark.parametrize(
    ("image", "path", "count"),
    [
        ("postgres", "/var/lib/postgresql", 1),
        ("postgres:alpine3.22", "/var/lib/postgresql", 1),
        ("example/db:latest", "/var/lib/mysql", 1),
        ("redis:alpine", "/data", 1),
        ("rabbitmq:management", "/var/lib/rabbitmq", 1),
        ("postgres:17-alpine", "/var/lib/postgresql/data", 0),
        ("pgvector/pgvector:pg17", "/var/lib/postgresql/data", 0),
        (f"postgres:latest{DB1[4:]}", "/var/lib/postgresql", 0),
        ("redis", "", 0),
        ("nginx", "/data", 0),
    ],
)
def test_a_database_without_a_version_gets_a_warning(image, path, count):
    assert len(list(database_images.check_versions(database(image, path), {"db": image}))) == count


@pytest.mark.parametrize(
    ("image", "more", "declared", "count"),
    [
        ("postgres", {}, None, 1),
        ("postgres:18", {}, None, 1),
        ("postgres:17", {}, None, 0),
        ("pgvector/pgvector:pg18", {}, None, 1),
        ("pgvector/pgvector:0.8.1-pg17", {}, None, 0),
        ("postgis/postgis:18-3.6", {}, None, 1),
        ("postgis/postgis", {}, None, 0),
        ("timescale/timescaledb:2.23.0-pg18", {}, None, 1),
        ("kartoza/postgis:18-3.6", {}, ("/var/lib/postgresql",), 0),
        ("postgres:18", {"environment": {"PGDATA": "/var/lib/postgresql/data"}}, None, 0),
        ("postgres:18", {"command": "pg_dump"}, None, 0),
        (f"postgres:latest{DB1[4:]}", {}, None, 0),
        (f"postgres:latest{DB1[4:]}", {}, ("/var/lib/postgresql/data",), 0),
        (f"postgres:latest{DB1[4:]}", {}, ("/var/lib/postgresql",), 1),
    ],
)
def test_postgres_18_with_the_mount_of_17_is_rejected(image, more, declared, count):
    document = database(image, "/var/lib/postgresql/data", **more)
    found = lint.lint(document, "shop", lint.Swarm(facts={image: Image(volumes=declared)}))
    assert [one.level for one in found if one.rule == "database-mount"] == ["error"] * count


@pytest.mark.parametrize(("folder", "count"), [("18/docker", 1), ("data", 0)])
def test_a_build_on_postgres_18_is_rejected_unless_it_moves_its_data(folder, count):
    variables = {"PG_MAJOR": "18", "PGDATA": f"/var/lib/postgresql/{folder}"}
    facts = {"shop/db:1": Image(volumes=["/var/lib/postgresql"], environment=variables)}
    document = database("shop/db:1", "/var/lib/postgresql/data")
    found = lint.lint(document, "shop", lint.Swarm(facts=facts))
    assert [one.rule for one in found].count("database-mount") == count
