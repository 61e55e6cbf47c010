"""The images that a manager reads for a release, and when it lists all of them."""

import base64
import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import LOCK_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.references import SOURCES
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import (
    engine_facts,
    release_images,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from tests.unit.preflight.test_host_info import Manager, Module

WEB = "registry.test/shop/web"


def digest(number):
    return f"{WEB}@sha256:{number:064}"


def record(number, verdict="converged"):
    images = {"web": digest(number).replace("@", f":{number}@")}
    return {"number": number, "tag": str(number), "verdict": verdict, "images": images}


@pytest.mark.parametrize(
    ("records", "builds", "expected"),
    [
        ([], [], None),
        ([record(1, "failed")], [], None),
        ([record(10), record(9)], [], None),
        ([record(5, "failed"), *map(record, (4, 3, 2, 1))], [], [*map(digest, (4, 3, 1))]),
        ([record(1)], [f"{WEB}:7", "job:7"], [digest(1), f"{WEB}:7", "job:7", "job:1"]),
    ],
    ids=["no release", "no good one", "each tenth", "standby and oldest", "builds"],
)
def test_the_records_and_the_builds_name_the_images(records, builds, expected):
    assert release_images.needed(records, builds) == expected


class Recorded(Manager):
    """It has release 1, whose image the containerd store has pulled by its digest."""

    def __init__(self, locks):
        super().__init__()
        self.locks, self.listed = locks, False

    def get(self, path, **query):
        labels = query.get("filters", {}).get("label", ())
        self.listed |= path == "/images/json"
        if RELEASE_LABEL in labels:
            data = base64.b64encode(json.dumps(record(1)).encode()).decode()
            return [{"Spec": {"Labels": {RELEASE_LABEL: "1"}, "Data": data}}]
        return self.locks if LOCK_LABEL in labels else super().get(path, **query)

    def find(self, path):
        names = {"RepoTags": [record(1)["images"]["web"]], "RepoDigests": []}
        image = {**names, "Config": {"Labels": {SOURCES: "seed"}}}
        return image if path == f"/images/{digest(1)}/json" else None


def facts(monkeypatch, manager):
    monkeypatch.setattr(engine_facts, "Engine", lambda *_args, **_options: manager)
    module = Module()
    module.params = {**module.params, "for_release": True, "builds": [f"{WEB}:2"]}
    return engine_facts.read_engine(module)


def test_a_release_gets_its_images_facts_without_the_list(monkeypatch):
    found = facts(monkeypatch, manager := Recorded(locks=[]))
    assert not manager.listed
    assert (found["digests"], found["images"]) == ([digest(1)], [digest(1)])
    assert found["sources"][digest(1)] == "seed"


def test_another_runs_lock_brings_the_list_of_all_images(monkeypatch):
    facts(monkeypatch, manager := Recorded(locks=[{"ID": "l1"}]))
    assert manager.listed
