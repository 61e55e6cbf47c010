"""Which volumes get their backups before their services start, and on which nodes."""

import json
import math
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    node_program,
    restores,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import data, fill, mounted
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.data import Seen, Volume
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.fill import (
    Existing,
    Rules,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.plan import RecoveryError
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_restore
from tests.unit.folder_engine import FolderEngine
from tests.unit.playing import PROJECT
from tests.unit.recovery.server import NODE, snapshot

NODES = [{**NODE, "ID": name, "Description": {"Hostname": name}} for name in "abc"]
RULES = Rules(own_since=100, unused_since=100)
KEEP, REPLACE = (replace(RULES, existing=choice) for choice in (Existing.KEEP, Existing.REPLACE))
OWN = Seen(True, source="first", restored=101)


def specs(*sources, stack="shop", on="", **body):
    volumes = [
        {"type": "bind" if source[0] == "/" else "volume", "source": source, "target": source}
        for source in sources
    ]
    placement = {"constraints": [f"node.hostname == {on}"] if on else []}
    service = {"image": "web", "volumes": volumes, "deploy": {"placement": placement}, **body}
    document = {"services": {"web": service}, "volumes": {"data": {"labels": {"kind": "rows"}}}}
    return mounted.specs_of(stack, document, {})


def planned(entries, snapshots, seen=None, rules=RULES):
    """Return the snapshot that each volume gets, by node. `seen` is shop_data on the node a."""
    mark = {"source": seen.source, "time": seen.restored} if seen and seen.restored else None
    disks = {"a": {"shop_data": {"restored": mark}}}
    result = fill.plan(
        restores.Request("", "now", cluster="new"),
        entries,
        [restores.Node(name, name, name, disks.get(name, {})) for name in "abc"],
        restores.sources_of(snapshots),
        data.volumes_of(["shop"], entries, snapshots),
        {"shop_data": {"a": seen}} if seen else {},
        rules,
    )
    return {node: [entry["source"] for entry in own] for node, own in result.hosts.items()}


CHOICES = {
    "empty": (Seen(), RULES, True),
    "restored before an interruption": (OWN, RULES, False),
    "half restored": (Seen(True, is_unfinished=True), RULES, True),
    "of the rehearsal": (OWN, replace(RULES, unused_since=200), True),
    "of a failed release": (OWN, replace(RULES, unused_since=math.inf), True),
    "live": (OWN, replace(REPLACE, unused_since=200, held=["shop_data"]), False),
    "survived": (Seen(True), RULES, None),
    "restored in the lost cluster": (replace(OWN, restored=99), RULES, None),
    "on a server of its own": (Seen(True, is_remote=True), RULES, None),
    "kept": (Seen(True), KEEP, False),
    "replaced": (Seen(True), REPLACE, True),
    "replaced although it was restored": (replace(OWN, restored=99), REPLACE, True),
    "production's storage": (
        Seen(True, is_remote=True),
        replace(REPLACE, is_rehearsal=True),
        False,
    ),
}


@pytest.mark.parametrize(("seen", "rules", "is_fetched"), CHOICES.values(), ids=CHOICES)
def test_existing_data_is_replaced_only_on_request(seen, rules, is_fetched):
    entries = mounted.of_specs(specs("data", "/srv/files", on="a"), NODES)
    saved = [snapshot("first", "shop_data", 50), snapshot("files", "/srv/files", 50, stack="shop")]
    if is_fetched is None:
        with pytest.raises(RecoveryError, match="shop_data on a"):
            planned(entries, saved, seen, rules)
    else:
        assert planned(entries, saved, seen, rules) == {"a": ["files", *["first"] * is_fetched]}


@pytest.mark.parametrize(("hosts", "targets"), [("ab", "ab"), ("b", "b"), ("x", "c")])
def test_each_eligible_node_gets_the_copy_that_it_had(hosts, targets):
    saved = [snapshot(host, "shop_data", 50, host=host) for host in hosts]
    wanted = {node: [host] for node, host in zip(targets, hosts, strict=True)}
    assert planned(mounted.of_specs(specs("data"), NODES), saved) == wanted


def test_a_backup_of_what_the_rehearsal_has_left_is_not_restored():
    own = snapshot("rehearsed", "shop_data", 300, cluster="new", joined=200, restored=101, born=101)
    entries, saved = (
        mounted.of_specs(specs("data", on="a"), NODES),
        [snapshot("last", "shop_data", 190), own],
    )
    rules = replace(RULES, unused_since=200, rehearsed_until=200)
    assert planned(entries, saved, OWN, rules) == {"a": ["last"]}


def test_a_folder_gets_the_snapshots_of_its_parts():
    saved = [snapshot(name, f"/srv/sites/{name}", 50, stack="shop") for name in ("blog", "wiki")]
    entries = mounted.of_specs(specs("/srv/sites", on="b"), NODES)
    rules = replace(RULES, held=["/srv/sites/wiki"])
    assert planned(entries, saved, rules=rules) == {"b": ["blog"]}


def test_a_dead_nodes_volume_goes_to_the_named_node_whatever_its_pin_says():
    running = mounted.of_specs(specs("data", "/srv/files", on="dead"), NODES)
    saved = [snapshot("first", "shop_data", 50), snapshot("files", "/srv/files", 50, stack="shop")]
    assert planned(mounted.moved(running, {"shop_data": "b"}), saved) == {"b": ["first"]}


@pytest.mark.parametrize(
    ("name", "node", "is_live"),
    [
        ("shop_data", "b", True),
        ("wiki_data", "a", False),
        ("/srv/sites", "a", True),
        ("/srv/sites/wiki", "a", True),
        ("/srv", "a", True),
        ("/srv/sites", "b", False),
        ("/srv/other", "a", False),
    ],
)
def test_data_that_a_service_of_the_cluster_mounts_is_live(name, node, is_live):
    running = mounted.of_specs(specs("data", "/srv/sites", on="a"), NODES)
    assert bool(fill.in_use([Volume("wiki", name, True, nodes=[node])], running)) == is_live


def test_a_new_volume_gets_the_labels_that_a_deployment_would_give_it():
    labels = mounted.of_specs(specs("data"), NODES)["shop_data"]["create"]["Labels"]
    assert labels == {"kind": "rows", restores.STACK: "shop"}


def test_a_loader_has_only_the_variables_that_a_load_needs():
    variables = {"MYSQL_ROOT_PASSWORD": "one", "TZ": "UTC", "KEY": "x"}
    (spec,) = specs("data", environment=variables, command=["sh", "-c", "echo $HOME"])
    loader = mounted.loader_of(spec)
    assert loader["Env"] == ["MYSQL_ROOT_PASSWORD=one", "TZ=UTC"]
    assert (loader["Command"], loader["Args"]) == (None, ["sh", "-c", "echo $HOME"])
    source = (PROJECT / "roles/volume_backup/files/swarm_backup/databases.py").read_text()
    assert f'SHAPING = re.compile("{mounted.SHAPING.pattern}")' in source


def test_a_volume_that_another_stack_has_restored_since_the_plan_stays(tmp_path, monkeypatch):
    monkeypatch.setattr(node_program, "STATE", tmp_path / "state")
    monkeypatch.setattr(node_program, "LOCK", tmp_path / "lock")
    engine = FolderEngine(tmp_path)
    engine.get = lambda path, get=engine.get, **_query: get(path)
    engine.post("", {"Name": "data", "CreatedAt": "2027-01-01T00:00:00Z"})
    (tmp_path / "volumes/data/restored.json").write_text(json.dumps({"source": "x", "time": 5}))
    monkeypatch.setattr(_volume_restore, "stage_volume", lambda *_: pytest.fail("it was fetched"))
    wanted = _volume_restore.Wanted("data", "first", "data.before", restored=0)
    _volume_restore.fill_volume(engine, wanted, "", None)
