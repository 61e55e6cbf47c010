"""Staging gets the data that production has at the same place, and production is never written."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    instance_data,
    restores,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.instance_data import Origin
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.snapshot_choice import (
    Source,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import rehearsal
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.refusals import (
    Asked,
    Stack,
    refusals,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    RouteResult,
    State,
)

NODE = {
    "ID": "n1",
    "Spec": {"Availability": "active", "Role": "manager", "Labels": {}},
    "Status": {"State": "ready"},
    "Description": {"Hostname": "m1"},
}
NFS = {"Options": {"type": "nfs", "o": "addr=192.0.2.1", "device": ":/media"}}
ORIGIN = Origin("shop", ["main"], ["shop_main", "test_main"])


def service(stack, source, options):
    kind = "bind" if source.startswith("/") else "volume"
    mount = {"Type": kind, "Source": source, "Target": "/media", "VolumeOptions": options}
    spec = {
        "Name": f"{stack}_web",
        "Labels": {restores.STACK: stack},
        "Mode": {"Replicated": {"Replicas": 1}},
        "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}},
    }
    return {"ID": stack, "Spec": spec}


def plan(live, test, driver=None, restored=None, origin=ORIGIN, dumps=(), **more):
    options = {"DriverConfig": driver} if driver else {}
    services = [service("shop", live, options), service("test", test, options)]
    volumes = restores.mounted(services, [], [NODE])
    sources = [Source(f"{at}", live, "m1", at, at, stack="shop", cluster="c") for at in (60, 7200)]
    found = {test: {"used": 1, "containers": [], "restored": restored}}
    request = restores.Request("test", "TIME", cluster="c", **more)
    nodes = [restores.Node("m1", "m1", "n1", found)]
    return instance_data.plan(origin, request, volumes, nodes, [*sources, *dumps])


@pytest.mark.parametrize("names", [("shop_media", "test_media"), ("/srv/shop", "/srv/test")])
def test_a_volume_gets_the_snapshot_of_its_twin_and_the_database_the_same_moment(names):
    result = plan(*names, snapshot="1970-01-01T01")
    (entry,) = [entry for entries in result.hosts.values() for entry in entries]
    assert (entry["name"], entry["source"], entry["is_copy"]) == (names[1], "60", True)
    assert result.stop == ["test_web"]
    request = {"database": "test_main", "from_database": "shop_main", "is_sample": True}
    assert result.databases == [{**request, "time": "1970-01-01T00:01:00"}]


def test_a_volume_that_is_empty_now_does_not_make_the_database_old():
    """The volume gets its last snapshot that may have files."""
    lineage = {"stack": "shop", "cluster": "c", "born": 30, "tagged": True, "empty": True}
    empty = Source("e", "shop_media", "m1", 9000, 9000, **lineage)
    result = plan("shop_media", "test_media", dumps=[empty])
    assert [entry["source"] for entry in result.hosts["m1"]] == ["7200"]
    assert [one["time"] for one in result.databases] == ["1970-01-01T02:30:00"]


def test_the_time_of_a_dump_loads_the_files_that_were_saved_after_it():
    dump = Source("d", "shop_db", "m1", 7190, 7190, stack="shop", cluster="c", is_dump=True)
    result = plan("shop_media", "test_media", dumps=[dump], snapshot="1970-01-01T01:59:50")
    assert [entry["source"] for entry in result.hosts["m1"]] == ["7200"]


@pytest.mark.parametrize(
    ("mark", "suffix"),
    [(None, "TIME"), ({"is_copy": False}, "TIME"), ({}, "TIME"), ({"is_copy": True}, "load")],
    ids=["never restored", "restored", "restored by 1.2", "loaded"],
)
def test_only_a_loaded_copy_is_set_aside_where_a_later_load_deletes_it(mark, suffix):
    restored = None if mark is None else {"source": "60", "time": 90, **mark}
    (entry,) = plan("shop_media", "test_media", restored=restored).hosts["m1"]
    assert entry["aside"] == f"test_media.before.{suffix}"


@pytest.mark.parametrize(
    "mounts",
    [("media", "media"), ("/srv/shop", "/srv/shop/test"), ("shop_media", "test_media", NFS)],
    ids=["one volume", "inside production's folder", "one export"],
)
def test_data_that_production_reaches_is_never_replaced(mounts):
    result = plan(*mounts, origin=Origin("shop"))
    assert (result.hosts, result.stop) == ({}, [])
    assert "another stack uses it" in result.errors[0]


@pytest.mark.parametrize(("again", "changes"), [(False, False), (True, True)])
def test_a_repeated_load_changes_nothing(again, changes):
    mark = {"source": "7200", "time": 9000}
    result = plan("shop_media", "test_media", restored=mark, again=again)
    assert (bool(result.hosts), bool(result.databases), result.errors) == (changes, changes, [])


@pytest.mark.parametrize("operation", ["volume_load", "rehearse"])
def test_only_an_instance_with_the_key_outside_can_get_the_data(operation):
    def rejections(name, outside=None):
        instances = {"shop-staging": "shop"}
        return refusals(operation, Asked({}, Stack(name), instances=instances, outside=outside))

    assert rejections("shop-staging", False) == rejections("shop-staging", True) == []
    assert "write `outside: false`" in rejections("shop-staging")[0]
    assert "-e stack=shop-staging" in rejections("shop")[0]
    assert "add_staging.yml" in rejections("blog")[0]


OK, FAILS = (State.OK, 200), (State.SERVER_ERROR, 500)
LOGIN, UNSEEN = (State.FORBIDDEN, 403), (State.UNCHECKED, 0)
MISSING, BAD = (State.OK, 404), (State.BAD_REQUEST, 400)
NO_EVIDENCE = [MISSING, BAD, LOGIN, (State.OK, 401), (State.OK, 302), (State.REDIRECT_LOOP, 302)]


@pytest.mark.parametrize(
    ("failed", "new", "old", "verdict"),
    [
        ([], [OK], [OK], True),
        ([], [OK], [(State.OK, 204)], True),
        ([], [MISSING], [OK], True),
        ([], [OK, LOGIN], [OK, LOGIN], True),
        *(([], [one], [one], None) for one in NO_EVIDENCE),
        *(([], [OK], [one], False) for one in NO_EVIDENCE),
        ([], [OK, OK], [OK, MISSING], False),
        ([], [MISSING], [BAD], False),
        ([], [OK], [FAILS], False),
        ([], [FAILS], [FAILS], False),
        (["web: rolled_back"], [OK], [], False),
        ([], [OK, OK], [OK, UNSEEN], None),
        ([], [], [], None),
    ],
)
def test_a_rollback_is_promised_only_after_a_2xx_from_productions_images(failed, new, old, verdict):
    def results(responses):
        return [RouteResult("test", "web", f"/{n}", *one) for n, one in enumerate(responses)]

    result = rehearsal.judged(12, {"migrate": 40.6}, failed, results(new), results(old))
    assert result.can_roll_back is verdict
    good = "The migration takes 41 s. Release 12 still works after it, so you can roll back."
    assert (result.lines()[-1] == good) == (verdict is True)


@pytest.mark.parametrize(
    ("tried", "ending"),
    [
        (["web"], "so you can roll back."),
        (["worker"], "so you can roll back."),
        (["api"], "no route shows whether its api works."),
        (["web", "api"], "no route shows whether its api works."),
    ],
)
def test_another_services_2xx_is_no_evidence_for_a_routed_one(tried, ending):
    results = [RouteResult("test", "web", "/", *OK), RouteResult("test", "api", "/api", *MISSING)]
    assert rehearsal.judged(12, {}, [], results, results, tried).lines()[-1].endswith(ending)


def test_a_rehearsal_gives_no_database_an_older_image():
    def running(web, database):
        return {
            "web": {"image": web, "mode": "replicated", "has_data": True},
            "db": {"image": database, "mode": "replicated", "has_data": True},
        }

    new, old = running("web:2", "postgres:18"), running("web:1", "postgres:17")
    assert rehearsal.production_images(new, old) == {"web": "web:1"}
