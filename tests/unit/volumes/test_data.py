"""Pins, the guard of releases and drains, and the plan of a move, on small clusters."""

import copy
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host_parsers
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import data
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes import drain
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import volumes
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict import Snapshot
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    compose_mounts,
    mounts,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values import (
    ComposeError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import folders, move
from ansible_collections.monsterstack.swarm.plugins.modules import _stack_data as stack_data

PIN = "monsterstack.volume.s_data"
RULE = f"node.labels.{PIN} == true"
W1, W2, WORKERS = "node.hostname == w1", "node.hostname == w2", "node.role == worker"
NFS = {"driver_opts": {"type": "nfs", "o": "addr=192.0.2.9", "device": ":/a"}}
SHARED, CACHE = {"data": {"shared": True}}, {"data": {"cache": True}}
FULL = {"driver": "local", "options": {}, "empty": False}
EMPTY = {**FULL, "empty": True}
FOLDER = {"empty": False, "remote": False}


def one(*rules, mount="data:/data", **deploy):
    placement = {"constraints": list(rules), **deploy.pop("placement", {})}
    mounted = [mount] if isinstance(mount, str) else mount
    return {"image": "i", "volumes": mounted, "deploy": {"placement": placement, **deploy}}


def file(web=None, body=None, **others):
    defined = {"data": body or {}, "other": {}}
    return {"services": {"web": web or one(), **others}, "volumes": defined}


def bound(folder):
    return {"driver_opts": {"type": "none", "o": "bind", "device": folder}}


def cluster(document=None, ran=None, labels=None):
    """Three nodes; a file's services run on `ran`, else on w1. `labels` are {name: node}."""
    nodes = [
        Node(
            name,
            role,
            2,
            2**30,
            {k: "true" for k, v in (labels or {}).items() if name in v},
            node_id=name,
        )
        for name, role in (("m1", "manager"), ("w1", "worker"), ("w2", "worker"))
    ]
    parsed = compose.parse(document) if document else None
    running = {
        name: volumes.Running(
            compose_mounts.of_service("s", parsed, service),
            service.constraints,
            service.replicas if service.mode == "replicated" else None,
            (ran or {}).get(name, ["w1"]),
            mounts.movable(service.labels),
            image=service.image,
        )
        for name, service in (parsed.services if parsed else {}).items()
    }
    return volumes.Cluster(nodes, running)


def arranged(document, there, wishes=None):
    return volumes.pinned("s", volumes.prepared("s", document, wishes or {}, there), there)


def pinned_services(document):
    return sorted(n for n, s in compose.parse(document).services.items() if RULE in s.constraints)


PINNED = cluster(file(one(RULE)), labels={PIN: "w1"})
READERS = one(mount="data:/data:ro", replicas=3)
PINS = {
    "one replica": (file(), cluster(), ["web"]),
    "a role is not a pin": (file(one(WORKERS)), cluster(), ["web"]),
    "a host name is": (file(one(W1)), cluster(), []),
    "a label of one node is": (
        file(one("node.labels.db == true")),
        cluster(labels={"db": "w1"}),
        [],
    ),
    "of two it is not": (
        file(one("node.labels.db == true")),
        cluster(labels={"db": "w1 w2"}),
        ["web"],
    ),
    "it waits for a label": (file(one("node.labels.type == db")), cluster(), []),
    "several replicas": (file(one(replicas=2)), cluster(), ["web"]),
    "replicas that run on one node": (
        file(one(replicas=2)),
        cluster(file(one(replicas=2))),
        ["web"],
    ),
    "replicas with split data": (
        file(one(replicas=2)),
        cluster(file(one(replicas=2)), {"web": ["w1", "w2"]}),
        [],
    ),
    "spread replicas that get their first volume": (
        file(one(replicas=2)),
        cluster(file(one(mount=[], replicas=2)), {"web": ["w1", "w2"]}),
        ["web"],
    ),
    "replicas of a database": (file(one(mount="data:/var/lib/mysql", replicas=2)), cluster(), []),
    "replicas with a port of the host": (
        file({**one(replicas=2), "ports": [{"target": 80, "published": 80, "mode": "host"}]}),
        cluster(),
        [],
    ),
    "global": (file(one(mode="global")), cluster(), []),
    "only read": (file(one(mount="data:/data:ro")), cluster(), []),
    "NFS": (file(body=NFS), cluster(), []),
    "an external volume may be a network mount": (
        file(body={"external": True, "name": "s_data"}),
        cluster(),
        [],
    ),
    "a volume for each slot": (file(body={"name": "d{{.Task.Slot}}"}), cluster(), []),
    "scaled up": (file(one(replicas=3)), PINNED, ["web"]),
    "scaled to one on each node": (
        file(one(replicas=3, placement={"max_replicas_per_node": 1})),
        PINNED,
        [],
    ),
    "new readers follow": (file(page=READERS), cluster(), ["page", "web"]),
    "running readers are not moved": (file(page=READERS), cluster(file(page=READERS)), ["web"]),
    "a second one follows a tied one": (file(one(W1), cron=one()), cluster(), ["cron"]),
    "two that have copies of their own": (
        file(cron=one()),
        cluster(file(cron=one()), {"cron": ["w2"]}),
        [],
    ),
}


@pytest.mark.parametrize(("document", "there", "expected"), PINS.values(), ids=PINS)
def test_only_services_that_could_leave_their_local_volume_are_pinned(document, there, expected):
    given = copy.deepcopy(document)
    result = arranged(document, there)
    assert pinned_services(result) == expected
    assert arranged(result, there) == result
    assert document == given


@pytest.mark.parametrize("wishes", [CACHE, SHARED])
def test_opting_out_takes_a_pin_away(wishes):
    assert pinned_services(arranged(file(one(RULE)), PINNED, wishes)) == []


def test_a_service_that_an_ignored_rule_had_freed_is_pinned_again():
    freed = file(one(labels={mounts.MOVABLE: "s_data"}))
    assert pinned_services(arranged(freed, cluster(freed))) == ["web"]


def test_an_earlier_release_gets_only_pins_that_exist():
    assert pinned_services(volumes.pinned("s", file(), PINNED, new=False)) == ["web"]
    assert pinned_services(volumes.pinned("s", file(), cluster(), new=False)) == []


def test_a_shared_volume_is_a_folder_below_the_mount_point():
    body = arranged(file(), cluster(), SHARED)["volumes"]["data"]
    assert body == {"name": "s_data-shared", **bound("/mnt/shared/s/data")}
    with pytest.raises(ComposeError, match="volume data"):
        arranged(file(body=NFS), cluster(), SHARED)


def checked(*arguments, **options):
    return data.check(probed(*arguments, **options))


def probed(document, there, held=None, wishes=None, writes=None, earlier=()):
    """The release where the nodes answer with `held`: {node: {volume or path: entry}}."""
    parsed = compose.parse(arranged(document, there, wishes))
    release = data.Release("s", parsed, set(parsed.services), there, earlier=earlier)
    seen = {
        asked["node"]: {
            **{
                section: {
                    key: (held or {}).get(asked["node"], {}).get(key, {}) for key in asked[section]
                }
                for section in ("volumes", "paths")
            },
            "writes": {w["place"]: (writes or {}).get(asked["node"], "") for w in asked["writes"]},
        }
        for asked in data.questions(release)
    }
    return replace(release, seen=seen)


ON_W1 = {"w1": {"s_data": FULL}}
OLD = {"external": True, "name": "old"}
IN_SRV = "/srv/a:/data"
SRV = {"w1": {"/srv/a": FOLDER}}
SRV_EVERYWHERE = {
    name: {"/srv/a": {**FOLDER, "empty": name != "w1"}} for name in ("m1", "w1", "w2")
}
SRV_MOUNTED = {name: {"/srv/a": {**FOLDER, "remote": True}} for name in ("m1", "w1", "w2")}
LEFT = ["data-left-behind"]
AS_SHARED = arranged(file(), cluster(), SHARED)
GUARDED = {
    "another node": (file(one(W2)), cluster(file(one(W1))), ON_W1, LEFT),
    "another node, with an old copy": (
        file(one(W2)),
        cluster(file(one(W1))),
        {**ON_W1, "w2": {"s_data": FULL}},
        LEFT,
    ),
    "another node, and nothing stored": (
        file(one(W2)),
        cluster(file(one(W1))),
        {"w1": {"s_data": EMPTY}},
        [],
    ),
    "another role": (file(one("node.role == manager")), PINNED, ON_W1, LEFT),
    "the constraint goes": (file(), cluster(file(one(W1))), ON_W1, []),
    "another volume": (file(one(mount="other:/data")), PINNED, ON_W1, LEFT),
    "another name": (file(body={"name": "new"}), PINNED, ON_W1, LEFT),
    "no volume any more": (file(one(mount=[])), PINNED, ON_W1, LEFT),
    "the same volume at another path": (file(one(mount="data:/var/data")), PINNED, ON_W1, []),
    "from NFS to a local volume": (file(body={"name": "new"}), cluster(file(body=NFS)), {}, LEFT),
    "no longer shared": (file(), cluster(AS_SHARED), ON_W1, LEFT),
    "other mount options, and a new name": (
        file(
            body={
                "name": "new",
                "driver_opts": {**NFS["driver_opts"], "o": "addr=192.0.2.9,vers=4"},
            }
        ),
        cluster(file(body=NFS)),
        {},
        [],
    ),
    "other options under the same name": (
        file(one(W1), bound("/srv/b")),
        cluster(file(one(W1), bound("/srv/a"))),
        {
            "w1": {
                "s_data": {**FULL, "options": bound("/srv/a")["driver_opts"]},
                "/srv/a": FOLDER,
                "/srv/b": FOLDER,
            }
        },
        [*LEFT, "volume-options"],
    ),
    "Compose still runs on the volume": (
        file(),
        cluster(),
        {"w1": {"s_data": {**FULL, "compose": ["s-web-1"]}}},
        ["volume-in-use"],
    ),
    "an external volume may be shared with Compose": (
        file(one(W1), OLD),
        cluster(),
        {"w1": {"old": {**FULL, "compose": ["s-web-1"]}}},
        [],
    ),
    "an external volume elsewhere": (file(one(W2), OLD), cluster(), {"w1": {"old": FULL}}, LEFT),
    "an external volume on one of the nodes": (
        file(body=OLD),
        cluster(),
        {"w1": {"old": FULL}},
        LEFT,
    ),
    "an external volume there": (file(one(W1), OLD), cluster(), {"w1": {"old": FULL}}, []),
    "an external volume nowhere": (file(body=OLD), cluster(), {}, ["volume-external"]),
    "an external volume on NFS": (
        file(body=OLD),
        cluster(),
        {name: {"old": {**FULL, "options": NFS["driver_opts"]}} for name in ("m1", "w1", "w2")},
        [],
    ),
    "a removed stack comes back": (file(), cluster(), {"w2": {"s_data": FULL}}, []),
    "and two nodes have its data": (file(), cluster(), {**ON_W1, "w2": {"s_data": FULL}}, LEFT),
    "its node was removed": (file(), cluster(file(one(RULE)), {"web": []}), {}, LEFT),
    "and its data was given up": (
        file(),
        cluster(file(one(RULE)), {"web": []}, {f"monsterstack.swarm.given-up.{PIN}": "m1"}),
        {},
        [],
    ),
    "a missing folder": (file(one(W1, mount=IN_SRV)), cluster(), {}, ["bind-missing"]),
    "a folder missing on some": (file(one(mount=f"{IN_SRV}:ro")), cluster(), SRV, ["bind-missing"]),
    "a folder that is there": (file(one(W1, mount=IN_SRV)), cluster(), SRV, []),
    "a folder's service is sent elsewhere": (
        file(one(W2, mount=IN_SRV)),
        cluster(file(one(W1, mount=IN_SRV))),
        SRV_EVERYWHERE,
        LEFT,
    ),
    "a folder's service is scaled with its pin": (
        file(one(mount=IN_SRV, replicas=2)),
        cluster(file(one(mount=IN_SRV))),
        SRV_EVERYWHERE,
        [],
    ),
    "two nodes have a database in the folder": (
        file(one(mount="/srv/a:/var/lib/mysql")),
        cluster(),
        {**SRV, "w2": {"/srv/a": FOLDER}},
        LEFT,
    ),
    "on the user's own mount": (
        file(one(mount=IN_SRV, replicas=2)),
        cluster(file(one(mount=IN_SRV))),
        SRV_MOUNTED,
        [],
    ),
    "scaled with its pin": (file(one(replicas=3)), PINNED, ON_W1, []),
    "scaled without one": (
        file(one(replicas=3)),
        cluster(file(one(replicas=2)), {"web": ["w1", "w2"]}),
        ON_W1,
        LEFT,
    ),
}


@pytest.mark.parametrize(("document", "there", "held", "rules"), GUARDED.values(), ids=GUARDED)
def test_a_release_that_would_lose_access_to_its_data_is_reported(document, there, held, rules):
    assert [finding.rule for finding in checked(document, there, held).findings] == rules


def test_a_cache_may_be_left_behind():
    assert checked(file(one(W2)), cluster(file(one(W1))), ON_W1, CACHE).findings == []


def test_the_remedy_names_the_matching_volume_move_command():
    (to_node,) = checked(file(one(W2)), cluster(file(one(W1))), ON_W1).findings
    (to_shared,) = checked(file(), PINNED, ON_W1, SHARED).findings
    assert "volume_move.yml -e stack=s -e volume=data -e to=w2" in to_node.remedy
    assert "volume_move.yml -e stack=s -e volume=data -e to=shared" in to_shared.remedy


PLACES = {
    "where it runs": (file(), cluster(file(), {"web": ["w2"]}), {"w2": {"s_data": FULL}}, "w2"),
    "where it runs, without data": (file(), cluster(file(), {"web": ["m1"]}), {}, "m1"),
    "not where an old pin is": (
        file(),
        cluster(file(one(W2)), labels={PIN: "w1"}),
        {"w2": {"s_data": FULL}},
        "w2",
    ),
    "where a removed stack left it": (file(), cluster(), {"m1": {"s_data": FULL}}, "m1"),
    "on the worker with the fewest": (
        file(),
        cluster(labels={"monsterstack.volume.x": "w1"}),
        {},
        "w2",
    ),
    "where its constraints allow": (file(one("node.role == manager")), cluster(), {}, "m1"),
    "beside a tied service": (file(one(W2), cron=one()), cluster(), {}, "w2"),
}


@pytest.mark.parametrize(("document", "there", "held", "node"), PLACES.values(), ids=PLACES)
def test_a_pin_goes_to_the_node_with_the_data_or_the_best_eligible_one(document, there, held, node):
    assert checked(document, there, held).labels == {PIN: node}


FOLDER_PIN = f"{mounts.PIN}s_{mounts.volume_stem('/srv/a')}"
IN_FOLDER = file(one(mount="/srv/a:/var/lib/postgresql/data"))
NFS_MOUNTS = {name: ["/srv"] for name in ("m1", "w1", "w2")}
FOLDER_PINS = {
    "where the data is": (IN_FOLDER, cluster(), {}, {FOLDER_PIN: "w1"}),
    "where it runs": (IN_FOLDER, cluster(IN_FOLDER, {"web": ["w2"]}), {}, {FOLDER_PIN: "w2"}),
    "a volume that is the folder": (file(body=bound("/srv/a")), cluster(), {}, {FOLDER_PIN: "w1"}),
    "a network mount": (IN_FOLDER, replace(cluster(), network_mounts=NFS_MOUNTS), {}, {}),
    "a network mount that one node lacks": (
        IN_FOLDER,
        replace(cluster(), network_mounts={**NFS_MOUNTS, "w2": []}),
        {},
        {FOLDER_PIN: "w1"},
    ),
    "a cache": (IN_FOLDER, cluster(), {"/srv/a": {"cache": True}}, {}),
    "only read": (file(one(mount=f"{IN_SRV}:ro")), cluster(), {}, {}),
    "a volume's pin is enough": (file(one(mount=["data:/a", IN_SRV])), PINNED, {}, {}),
}


@pytest.mark.parametrize(
    ("document", "there", "wishes", "labels"), FOLDER_PINS.values(), ids=FOLDER_PINS
)
def test_a_written_host_folder_is_pinned_unless_all_nodes_share_it(document, there, wishes, labels):
    assert checked(document, there, SRV_EVERYWHERE, wishes).labels == labels


def test_a_host_names_the_mount_points_of_its_network_file_systems():
    table = "/dev/a / ext4 rw\nh:/x /mnt/my\\040files nfs4 rw\nnfsd /proc/fs/x proc rw\n"
    assert host_parsers.network_mounts(table) == ["/mnt/my files"]


def test_a_new_volume_goes_to_a_node_that_the_inventory_reaches():
    probed = {"m1": {"volumes": {"s_data": {}}}}
    release = data.Release("s", compose.parse(file(one(RULE))), {"web"}, cluster(), probed)
    assert data.check(release).labels == {PIN: "m1"}


def test_a_second_volume_is_pinned_to_the_node_of_the_first():
    outcome = checked(file(one(mount=["data:/data", "other:/other"])), PINNED, ON_W1)
    assert (outcome.labels, outcome.findings) == ({"monsterstack.volume.s_other": "w1"}, [])


def test_an_update_of_a_pinned_service_queries_no_node():
    assert data.questions(data.Release("s", compose.parse(file(one(RULE))), {"web"}, PINNED)) == []


def test_write_access_to_shared_storage_is_tested_from_eligible_nodes():
    failing = dict.fromkeys(("m1", "w2"), "Permission denied")
    outcome = checked(file(one(WORKERS)), cluster(), wishes=SHARED, writes=failing)
    (finding,) = outcome.findings
    assert (finding.rule, finding.problem[:9]) == ("volume-unwritable", "w2 cannot")
    assert outcome.folders == ["/mnt/shared/s/data"]


def test_the_folder_of_a_running_service_is_never_made_again():
    outcome = checked(file(), cluster(AS_SHARED), wishes=SHARED)
    assert ([finding.rule for finding in outcome.findings], outcome.folders) == (
        ["bind-missing"],
        [],
    )


def test_the_offline_lint_applies_pins_and_reports_unknown_volumes():
    swarm = lint.Swarm(free=cluster().nodes)
    found = lint.planned_findings("s", file(), swarm, {"date": {"shared": True}}, ())
    assert [finding.rule for finding in found if "volume" in finding.rule] == ["volume-unknown"]


def test_passwords_of_volumes_are_masked():
    assert mounts.masked({"o": "user=a,password=b,,c,vers=3"}) == {
        "o": "user=a,password=***,vers=3"
    }


@pytest.mark.parametrize(
    ("mount", "labels", "elsewhere", "refused"),
    [
        ({"Type": "volume", "Source": "s_data"}, {}, 0, True),
        ({"Type": "bind", "Source": "/srv/a"}, {}, 0, True),
        ({"Type": "volume", "Source": "s_data"}, {}, 1, False),
        ({"Type": "volume", "Source": "s_data"}, {mounts.MOVABLE: "s_data"}, 0, False),
        ({"Type": "volume", "Source": "s_data", "ReadOnly": True}, {}, 0, False),
        ({"Type": "bind", "Source": "/mnt/shared/a"}, {}, 0, False),
        ({"Type": "bind", "Source": "/var/run/docker.sock"}, {}, 0, False),
    ],
)
def test_a_drain_is_rejected_if_it_would_leave_the_only_copy_behind(
    mount, labels, elsewhere, refused
):
    spec = {
        "Name": "s_web",
        "Labels": labels,
        "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}},
    }
    snapshot = Snapshot(
        services=[{"ID": "a", "Spec": spec}], tasks=[], current=frozenset(), nodes=[], now=0
    )
    moves = [drain.Move("s_web", "a", "drain", 1, elsewhere)]
    assert bool(drain.without_data(moves, snapshot)) == refused


def test_a_pin_is_on_one_node_only():
    spec = {"Labels": {PIN: "true", f"monsterstack.swarm.given-up.{PIN}": "true", "zone": "a"}}
    assert stack_data.relabelled("w1", {PIN: "w2"}, spec) == {"Labels": {"zone": "a"}}
    assert stack_data.relabelled("w2", {PIN: "w2"}, {}) == {"Labels": {PIN: "true"}}


def test_the_file_system_type_is_that_of_the_last_longest_mount():
    table = "/dev/a / ext4 rw\nsystemd-1 /mnt/shared autofs rw\nh:/x /mnt/shared nfs4 rw\n"
    assert [folders.type_of(p, table) for p in ("/mnt/shared/a", "/mnt/shared2")] == [
        "nfs4",
        "ext4",
    ]


def planned(document, there, to="w2", others=None, pins=(), volume="data"):
    request = move.Request("s", volume, to, pins, to == "shared")
    return move.plan(request, document, there, others or {})


def constraints(found):
    return list(compose.parse(found.document).services["web"].constraints)


def test_a_pinned_volume_moves_with_its_label():
    found = planned(file(one(RULE)), PINNED)
    assert (found.sender, found.receiver, found.labels) == ("w1", "w2", {PIN: "w2"})
    assert (found.copies, constraints(found)) == (
        [{"source": "s_data", "target": "s_data"}],
        [RULE],
    )


def test_a_constraint_that_excludes_the_target_is_replaced_by_a_pin():
    document = file(one(W1, WORKERS))
    found = planned(document, cluster(document))
    assert (constraints(found), found.labels) == ([WORKERS, RULE], {PIN: "w2"})


def test_all_volumes_with_the_same_pin_move_together():
    rule = "node.labels.db == true"
    document = file(one(rule), cron=one(rule, mount="other:/o"), page=one(rule, mount=[]))
    found = planned(document, cluster(document, labels={"db": "w1"}), pins=["db"])
    assert (found.services, found.labels) == (["cron", "web"], {"db": "w2"})
    assert [copy["source"] for copy in found.copies] == ["s_data", "s_other"]


def test_a_volume_can_move_to_shared_storage_and_back():
    there = planned(file(one(RULE)), PINNED, "shared")
    assert there.copies == [{"source": "s_data", "target": "/mnt/shared/s/data"}]
    assert (there.sender, constraints(there), there.unpinned) == ("w1", [], [PIN])
    back = planned(there.document, cluster(there.document))
    assert back.copies == [{"source": "/mnt/shared/s/data", "target": "s_data"}]
    assert (back.document["volumes"]["data"], constraints(back)) == ({}, [RULE])


@pytest.mark.parametrize(
    ("recorded", "running", "to"),
    [
        (file(one(RULE)), cluster(file(one(RULE)), labels={PIN: "w2"}), "w2"),
        (file(one(W1)), cluster(file(one(RULE)), labels={PIN: "w2"}), "w2"),
        (file(one(RULE)), cluster(AS_SHARED, labels={PIN: "w1"}), "shared"),
        (AS_SHARED, cluster(file(one(RULE)), labels={PIN: "w2"}), "w2"),
    ],
)
def test_a_move_that_was_interrupted_after_the_switch_copies_nothing_again(recorded, running, to):
    """The source is older than the target by then."""
    found = planned(recorded, running, to)
    assert (found.copies, constraints(found)) == ([], [] if to == "shared" else [RULE])


TWO = file(one(replicas=2))
WITH_FOLDER = file(one(W1, mount=["data:/data", "/srv/a:/a"]))
LARGE = file(one(RULE, resources={"reservations": {"memory": "2G"}}))
DOWN = replace(PINNED, nodes=[replace(node, down=node.name == "w1") for node in PINNED.nodes])
REFUSED = {
    "no such volume": (file(), PINNED, {"volume": "date"}, "has no volume date"),
    "no such node": (file(), PINNED, {"to": "w9"}, "not a node of the swarm"),
    "its node is down": (file(), DOWN, {}, "w1, which is down"),
    "two copies": (TWO, cluster(TWO, {"web": ["m1", "w1"]}), {}, "each of m1, w1"),
    "a host folder too": (WITH_FOLDER, cluster(WITH_FOLDER), {}, "/srv/a"),
    "NFS": (file(body=NFS), cluster(file(body=NFS)), {}, "options of its own"),
    "no room": (LARGE, PINNED, {}, "2048 MiB"),
    "another stack has it": (file(), PINNED, {"others": {"t_web": PINNED.running["web"]}}, "t_web"),
}


@pytest.mark.parametrize(("document", "there", "given", "text"), REFUSED.values(), ids=REFUSED)
def test_a_move_that_cannot_keep_all_data_is_rejected(document, there, given, text):
    with pytest.raises(move.MoveError, match=text):
        planned(document, there, **given)


@pytest.mark.parametrize(
    ("path", "remedy"),
    [
        ("/etc/timezone", "Take the mount out. To choose a time zone, set TZ"),
        ("/tmp/.X11-unix", "do not create it. Take the mount out."),
        ("/run/dbus/system_bus_socket", "do not create it. Take the mount out."),
        ("/var/log/shop", "Create it there"),
    ],
)
def test_a_missing_part_of_the_system_is_not_to_be_created(path, remedy):
    (finding,) = checked(file(one(W1, mount=f"{path}:{path}:ro")), cluster()).findings
    assert remedy in finding.remedy
