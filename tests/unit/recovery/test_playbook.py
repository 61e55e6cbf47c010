"""recover.yml with its further runs, and the restore that it shares with a node's replacement."""

import json
import re
from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import recovery_record
from tests.unit.function_stand_ins import CLUSTER_PLAN, COMPARE, RECORD
from tests.unit.mock_engine import engine
from tests.unit.recovery.project import DIGEST, git
from tests.unit.recovery.server import Server, snapshot, steps
from tests.unit.stand_ins import role

__all__ = ["engine"]
pytestmark = pytest.mark.extended

DAY = 86400
SNAPSHOTS = [
    snapshot("shop-monday", "shop_data", DAY, dump="/dump"),
    snapshot("shop-friday", "shop_data", 5 * DAY, dump="/dump"),
    snapshot("staging-friday", "staging_data", 5 * DAY),
    snapshot("loose-friday", "shop.container-data", 5 * DAY),
]


@pytest.fixture
def server(tmp_path, engine):
    return Server(tmp_path, engine, SNAPSHOTS)


def service(name, volume):
    mounts = [{"Type": "volume", "Source": volume, "Target": "/data"}]
    spec = {
        "Name": name,
        "Labels": {"com.docker.stack.namespace": name.partition("_")[0]},
        "Mode": {"Replicated": {"Replicas": 0}},
        "TaskTemplate": {"ContainerSpec": {"Image": "web:2", "Mounts": mounts}},
    }
    return {"ID": name, "Spec": spec}


def give_record(server, **fields):
    labels = {recovery_record.NAME: json.dumps(fields)}
    server.config = {
        "ID": recovery_record.NAME,
        "Version": {"Index": 1},
        "Spec": {"Labels": labels},
    }
    server.set_facts()


def test_each_stack_gets_its_data_before_its_release_and_production_before_staging(server):
    server.give_postgres(founded=DAY, restored_until=5 * DAY)
    done = server.play("recover.yml")
    assert done.code == 0, done.output
    assert set(steps(done)[:2]) == {"postgres", "edge"}
    later = [step for step in steps(done)[2:] if step != "edge"]
    assert later == ["shop-friday", "shop", "staging-friday", "staging", "loose-friday"]
    assert len(done.of(CLUSTER_PLAN)) == 3, "one for each further run"
    assert (server.data("shop_data") / "snapshot").read_text() == "shop-friday"
    volumes = {volume["Name"] for volume in server.disk.get("/volumes")["Volumes"]}
    copy = "shop.container-data.loose-fr"
    assert volumes == {"postgres_pgcluster", "shop_data", "staging_data", copy}
    assert re.search("Then give the files .*keep.* -e stack=shop", done.output), done.output
    (loader,) = server.engine.asked("POST /containers/create")
    assert loader.body["Env"] == ["PGDATA=/data"]
    assert server.record.done == ["edge", "postgres", "shop", "staging"]

    before = asdict(server.record)
    again = server.play("recover.yml")
    assert (again.code, steps(again), asdict(server.record)) == (0, [], before), again.output


def test_a_checkout_that_is_ahead_gets_no_data_and_the_recorded_commit_does(server):
    git(server.folder, "init")
    git(server.folder, "add", "stacks")
    git(server.folder, "commit", "-m", "Show {{ 1 + 1 }}")
    commit = git(server.folder, "rev-parse", "HEAD")
    (server.folder / "stacks/shop/docker-stack.yml").write_text("services: {new: {image: 'web:3'}}")
    source = {"commit": commit, "subject": "Show {{ 1 + 1 }}", "has_edits": False}
    note = {"stack": "shop", "number": 7, "tag": "1.0", "commit": commit, "source": source}
    note |= {"images": {"web": f"web:2@{DIGEST}"}, "cluster": "lost", "is_ahead": True}
    listed = {"snapshots": [{**SNAPSHOTS[1], "release": "id"}], "releases": {"id": note}}
    (server.folder / "snapshots.json").write_text(json.dumps({**listed, "cluster": "new"}))
    stacks = ["shop", "edge"]
    rejected = server.play("recover.yml", stacks=stacks)
    assert (rejected.code, steps(rejected)) == (2, []), rejected.output
    assert f'commit {commit[:8]} "Show {{{{ 1 + 1 }}}}"' in rejected.output
    assert not server.record.is_open

    done = server.play("recover.yml", "-e", "sources=recorded", stacks=stacks)
    assert (done.code, steps(done)) == (0, ["edge", "shop-friday", "shop"]), done.output
    shop = [call["args"] for call in done.of(COMPARE) if call["args"]["stack"] == "shop"][-1]
    assert f"web:2@{DIGEST}" in shop["compose_text"]
    assert shop["skips_jobs"]
    (record,) = (call["args"] for call in done.of(RECORD) if call["args"]["stack"] == "shop")
    assert record["commit"] == commit


def test_an_empty_postgres_stops_the_recovery_and_the_next_run_deletes_it(server):
    server.give_postgres(founded=2**32 - 1, restored_until=2**32 - 1)
    done = server.play("recover.yml", "-e", "rehearsal=true")
    assert (done.code, set(steps(done))) == (2, {"postgres", "edge"}), done.output
    assert "PostgreSQL has started empty" in done.output
    again = server.play("recover.yml", "-e", "rehearsal=true")
    assert "postgres" in steps(again), again.output
    assert not server.data("postgres_pgcluster").exists()
    assert not server.record.is_open


def test_another_snapshot_replaces_the_data_of_a_stack_whose_release_has_failed(server):
    others = ["edge", "postgres", "staging"]
    give_record(server, began=1, is_open=True, ready=[*others, "shop"], done=others)
    server.create({"Name": "shop_data"})
    (server.data("shop_data") / "snapshot").write_text("damaged")
    mark = {"name": "shop_data", "source": "shop-friday", "time": 2}
    (server.data("shop_data").parent / "restored.json").write_text(json.dumps(mark))
    done = server.play("recover.yml", "-e", "snapshot=1970-01-03")
    assert (done.code, steps(done)) == (0, ["shop-monday", "shop"]), done.output
    (aside,) = server.disk.root.glob("volumes/shop_data.before.*/_data/snapshot")
    assert aside.read_text() == "damaged"


def test_a_second_stack_leaves_a_live_volume_of_the_first_alone(tmp_path, engine):
    shared = {"staging": {"external": True, "name": "shop_data"}}
    server = Server(tmp_path, engine, SNAPSHOTS[:2], shared)
    others = ["edge", "postgres", "shop"]
    give_record(server, began=1, replaces=True, is_open=True, ready=others, done=others)
    server.services.append(service("shop_web", "shop_data"))
    server.create({"Name": "shop_data"})
    (server.data("shop_data") / "order").touch()
    done = server.play("recover.yml", "-e", "existing=replace")
    assert (done.code, steps(done)) == (0, ["staging"]), done.output
    assert [path.name for path in server.data("shop_data").iterdir()] == ["order"]


def test_a_swarm_whose_stacks_return_with_its_engine_gets_no_record(server):
    server.services.append(service("shop_web", "shop_data"))
    done = server.play("recover.yml")
    assert (done.code, server.record) == (2, None), done.output
    assert "this cluster runs shop" in done.output
    assert not done.of("_volume_backup")


def test_a_replaced_node_gets_a_services_volume_only_once(server):
    server.services += [service("shop_web", "shop_data"), service("staging_web", "staging_data")]
    asked = {"hosts": ["m1"], "onto": {"shop_data": "m1"}, "since": 1}
    (play,) = role("stack", "fill.yml", stack_fill=asked)
    play["tasks"].append({"monsterstack.swarm.say": {"lines": "{{ stack_filled.lines }}"}})
    for fetched in (["shop-friday"], []):
        done = server.play([play])
        assert (done.code, steps(done)) == (0, fetched), done.output
        assert "(1970-01-06T00:00" in done.output.rpartition("restored ")[2]
    assert len(server.engine.asked("POST /containers/create")) == 1
