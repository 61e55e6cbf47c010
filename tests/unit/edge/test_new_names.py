"""A deploy releases the edge only for a host name that it lacks, and keeps its other secrets."""

import json
from dataclasses import asdict
from functools import partial

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.state import EdgeState
from tests.unit.function_stand_ins import DEPLOY, RECORD
from tests.unit.release import test_recordings as recordings

PEERS = "edge_peers_0123456789ab"
OLD = "edge_certificates_0123456789ab"


def deploy(tmp_path, monkeypatch, host, *options):
    edge = asdict(EdgeState(signed=["shop.test"], is_complete=True))
    monkeypatch.setattr(recordings, "info", partial(recordings.info, edge=edge))
    current = {**recordings.RUNNING["current"], "secrets": [PEERS, OLD]}
    monkeypatch.setitem(recordings.RUNNING, "current", current)
    definition = {"routes": [{"host": host, "service": "web", "port": 80}]}
    files = {
        "stack.yml": 'services: {web: {image: "web:${TAG}"}}',
        ".env": "TAG=1",
        "definition.yml": json.dumps({"stack_definition": definition}),
    }
    command = (*recordings.UPDATE, *options)
    done = recordings.release(tmp_path, *command, files=files, stacks=["shop", "edge"])
    assert done.code == 0, done.output
    return done


def deployed(done):
    return [one["args"]["stack" if one["module"] == DEPLOY else "name"] for one in done.deployments]


def test_a_new_host_name_replaces_only_the_edges_name_and_tls_secrets(tmp_path, monkeypatch):
    done = deploy(tmp_path, monkeypatch, "store.test")
    assert deployed(done) == ["edge", "shop"]
    records = [one["args"] for one in done.of(RECORD)]
    secrets = {name.split("_")[1]: name for name in records[0]["secrets"]}
    assert sorted(secrets) == ["certificates", "names", "peers"]
    assert secrets["peers"] == PEERS
    assert secrets["certificates"] != OLD


@pytest.mark.parametrize(
    ("host", "options", "expected"), [("shop.test", [], ["shop"]), ("store.test", ["--check"], [])]
)
@pytest.mark.extended
def test_a_covered_host_name_or_a_dry_run_does_not_redeploy_the_edge(
    tmp_path, monkeypatch, host, options, expected
):
    done = deploy(tmp_path, monkeypatch, host, *options)
    assert deployed(done) == expected
    assert ("of the stack edge" in done.output) == bool(options)
