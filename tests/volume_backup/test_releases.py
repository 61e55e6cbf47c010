"""The managers note each stack's release in the repository, and every snapshot finds its own."""

import base64
import json
import time

import pytest

from roles.volume_backup.files.swarm_backup import releases
from roles.volume_backup.files.swarm_backup.repository import Note, Snapshot
from tests.volume_backup.node import STACK, Node


def record(number, code, verdict="converged", at=None, **more):
    when = time.strftime("%FT%TZ", time.gmtime(at or number * 100))
    service = {"environment": {"KEY": "hunter2"}, "volumes": [{"source": "data"}]}
    own = {"stack": "shop", "number": number, "tag": code, "verdict": verdict, "when": when}
    images = {"images": {"web": f"web:{code}"}, "job_images": {"migrate": f"web:{code}"}}
    return {**own, **images, "compose": {"services": {"web": service}}, **more}


A, B, FAILED = record(1, "a"), record(2, "b"), record(2, "b", "rolled_back")
HISTORIES = {
    "a good release": ([A, B], (2, False)),
    "a failed release": ([A, FAILED], (1, True)),
    "values after a failed release": ([A, FAILED, record(3, "a")], (3, True)),
    "a rollback": ([A, B, record(3, "a", restores=1)], (3, True)),
    "a rollback whose history is pruned": ([record(3, "a", restores=1)], (3, True)),
    "a rollback that is undone": ([A, B, record(3, "a", restores=1), record(4, "b")], (4, False)),
    "a fix": ([A, FAILED, record(3, "c")], (3, False)),
    "a second attempt": ([A, FAILED, record(3, "b")], (3, False)),
}


@pytest.mark.parametrize(("records", "wanted"), HISTORIES.values(), ids=HISTORIES)
def test_a_note_has_the_running_release_and_whether_later_jobs_have_run(records, wanted):
    state = releases.states(records)[-1]
    assert (state["number"], state["is_ahead"]) == wanted


def service(name, image, **labels):
    template = {"ContainerSpec": {"Image": image}}
    return {"Spec": {"Name": name, "Labels": {STACK: "shop", **labels}, "TaskTemplate": template}}


JOB = service("shop_migrate", "web:b", **{releases.RUNS_ONCE: "true"})
DUE = {
    "the first backup": ([A, B], [], [], [(200, False)]),
    "no good release": ([FAILED], [], [], []),
    "nothing new": ([A], [service("shop_web", "web:a")], [A], []),
    "two releases": ([A, B, record(3, "c")], [], [A], [(200, False), (300, False)]),
    "a stack that was removed and is back": ([record(1, "c", at=500)], [], [A, B], [(500, False)]),
    "a running job": ([A], [JOB], [A], [(900, True)]),
    "a rollout": ([A], [service("shop_web", "web:b")], [A], [(900, True)]),
}


@pytest.mark.parametrize(("records", "services", "earlier", "wanted"), DUE.values(), ids=DUE)
def test_each_change_is_noted_once(records, services, earlier, wanted):
    noted = releases.states(earlier)
    new = releases.due(records, services, noted, 900)
    assert [(state["since"], state["is_ahead"]) for state in new] == wanted
    assert releases.due(records, services, [*noted, *new], 1000) == []


STATES = releases.states([record(number, str(number)) for number in range(1, 5)])
NOTES = [Note(str(state["number"]), "c", state) for state in STATES]


def snapshot(at, stack="shop", cluster="c"):
    return Snapshot(
        f"{cluster} {stack} {at}", at, "data", stack, "w1", "w1", "/", 0, cluster=cluster
    )


def test_a_workers_snapshot_has_the_release_that_its_cluster_ran_then():
    taken = [snapshot(99), snapshot(299), snapshot(300), snapshot(300, "wiki")]
    found = releases.of_snapshots([*taken, snapshot(300, cluster="other")], NOTES)
    assert found == {"c shop 299": "2", "c shop 300": "3"}


@pytest.mark.parametrize(
    ("gone", "recent", "forgotten"),
    [([], 999, "23"), ([], 350, "2"), ([("c", "shop")], 999, "234")],
)
def test_a_note_stays_for_its_snapshots_and_as_its_stacks_last(gone, recent, forgotten):
    assert releases.unneeded(NOTES, [snapshot(150)], gone, recent) == set(forgotten)


class Manager(Node):
    records = ()

    def respond(self, method, path, body):
        if not path.startswith("/configs?"):
            return super().respond(method, path, body)
        texts = (base64.b64encode(json.dumps(one).encode()).decode() for one in self.records)
        return [{"Spec": {"Labels": {releases.LABEL: "1"}, "Data": text}} for text in texts]


def test_a_backup_has_its_release_without_a_value_and_a_reader_notes_nothing():
    with Manager() as node:
        node.volume("shop_data")
        node.container("shop_data")
        node.services = [service("shop_web", "web:b")]
        node.install()
        node.records = [record(1, "b")]
        node.run("releases")
        node.records.append(record(2, "b", source={"subject": "Add a, b=c and 100%"}))
        node.run("backup")
        node.run("prune")
        node.records.append(record(3, "b"))
        node.configure(read_only=True)
        node.run("releases")
        text = node.run("snapshots")
    listed = json.loads(text)
    (taken,) = listed["snapshots"]
    assert list(listed["releases"]) == [taken["release"]]
    note = listed["releases"][taken["release"]]
    assert (note["number"], note["with_data"], "hunter2" in text) == (2, ["web"], False)
    assert note["source"] == {"subject": "Add a, b=c and 100%"}
