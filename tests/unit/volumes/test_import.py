"""An import: its plan, real files through tar and cp, and the playbook."""

import json
import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import node_program
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.signatures import decode
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import refusals
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    import_source,
    imports,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_import, _volume_restore
from tests.unit.backup.test_archives import DECIDED, INFO
from tests.unit.folder_engine import FolderEngine
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.stand_ins import OURS, PROJECT, Stage
from tests.unit.volumes.test_data import NFS, PINNED, W2, bound, cluster, file, one

SOURCE = import_source.Contents("/srv/old", 1, "abc")
HAS, FILLED, LOCAL = {"source": SOURCE}, {"filled": ["s_data"]}, {"local": SOURCE}
TWO = file(one(mount=["data:/data", "other:/other"]))
# The file, whether it runs on w1, the request, what the nodes have, and the nodes that get data.
PLANS = {
    "the source's node": (file(), False, {}, {"w2": HAS}, ["w2"]),
    "no source": (file(), False, {}, {}, None),
    "two sources": (file(), False, {}, {"w1": HAS, "w2": HAS}, None),
    "an unknown volume": (file(), False, {"volume": "dta"}, {"w2": HAS}, None),
    "any node could get it": (file(), False, LOCAL, {}, None),
    "a named node": (file(), False, {**LOCAL, "to": "w1"}, {}, ["w1"]),
    "a constraint": (file(one(W2)), False, LOCAL, {}, ["w2"]),
    "against a constraint": (file(one(W2)), False, {}, {"w1": HAS}, None),
    "beside the other volume": (TWO, False, LOCAL, {"w2": {"filled": ["s_other"]}}, ["w2"]),
    "NFS": (file(body=NFS), False, LOCAL, {}, ["m1"]),
    "another driver": (file(body={"driver": "rbd"}), False, LOCAL, {}, None),
    "the pinned node": (file(), True, LOCAL, {"w2": FILLED}, ["w1"]),
    "away from the pin": (file(), True, {}, {"w2": HAS}, None),
    "data": (file(), True, LOCAL, {"w1": FILLED}, None),
    "aside": (file(), True, {**LOCAL, "aside": True}, {"w1": FILLED}, ["w1"]),
    "a second run": (file(), True, {**LOCAL, "aside": True}, {"w1": {**FILLED, "last": "abc"}}, []),
    "in place": (file(), False, {"source": "s_data"}, {"w1": HAS | FILLED}, []),
    "a target in the source": (file(), True, {}, {"w1": {**HAS, "path": "/srv/old/a"}}, None),
    "a container": (file(), True, LOCAL, {"w1": {"containers": ["old"]}}, None),
    "a full disk": (file(), True, LOCAL, {"w1": {"free": 1}}, None),
}


@pytest.mark.parametrize("case", PLANS)
def test_an_import_targets_the_node_of_its_services_or_is_rejected(case):
    document, runs, given, has, hosts = PLANS[case]
    request = replace(imports.Request("s", "data", "old", "now"), **given)
    nodes = {n: replace(imports.Seen(n, 2**40), **has.get(n, {})) for n in ("m1", "w1", "w2")}
    swarm = (PINNED, {"s_data": {"services": ["s_web"]}}) if runs else (cluster(), {})

    def planned():
        return imports.plan(request, imports.locate("s", request.volume, document, *swarm), nodes)

    if hosts is None:
        with pytest.raises(imports.RejectedError):
            planned()
    else:
        assert list(planned().hosts) == hosts
        assert planned().stop == planned().start == (["s_web"] if runs and hosts else [])


def test_the_plan_names_the_kept_data_and_the_stopped_services():
    target = imports.locate("s", "data", file(), PINNED, {"s_data": {"services": ["s_web"]}})
    request = imports.Request("s", "data", "old", "now", aside=True, **LOCAL)
    plan = imports.plan(request, target, {"w1": imports.Seen("w1", 2**40, **FILLED)})
    assert plan.lines[0].startswith("s_data on w1 gets old ")
    assert plan.lines[1:] == [
        "Its present data is kept there as s_data.before.now.",
        "Stopped while the data is replaced: s_web.",
    ]


@pytest.mark.parametrize(
    "typed",
    [
        {},
        {"from_path": "a", "from_volume": "b"},
        {"from_volume": "./a"},
        {"from_path": "a", "node": "m1"},
        {"from_path": "a", "to": "m9"},
        {"from_volume": "a", "to": "m1"},
    ],
)
def test_an_unclear_source_is_rejected(typed):
    asked = refusals.Asked({"volume": "data", **typed}, refusals.Stack("s"), ["m1"])
    assert refusals.refusals("volume_import", asked)


def fill(folder):
    (folder / "empty").mkdir(parents=True)
    for name in ("-rf", "a b\n'c", ".hidden", "é" * 120, os.fsdecode(b"\xff"), "secret"):
        (folder / name).write_text("text")
    os.link(folder / "secret", folder / "twin")
    os.truncate(folder / "-rf", 2**20)
    os.mkfifo(folder / "pipe")
    (folder / "link").symlink_to("/nowhere")
    for name in (".", "secret", "link") if os.geteuid() == 0 else ():
        os.lchown(folder / name, 999, 3_000_000)
    os.setxattr(folder / "secret", "user.origin", b"here")
    (folder / "secret").chmod(0o4750)
    folder.chmod(0o2700)
    return folder


def listing(folder):
    return {
        path.relative_to(folder): (
            (status.st_mode, status.st_uid, status.st_gid, status.st_mtime_ns),
            path.is_file() and (path.read_bytes(), status.st_nlink, os.listxattr(path)),
            path.is_symlink() and path.readlink(),
        )
        for path in (folder, *folder.iterdir())
        for status in [path.lstat()]
    }


@pytest.fixture
def engine(tmp_path, monkeypatch):
    monkeypatch.setattr(node_program, "STATE", tmp_path / "state")
    monkeypatch.setattr(_volume_restore, "TAR_FOLDER", tmp_path / "docker")
    return FolderEngine(tmp_path / "docker")


@pytest.fixture
def old(engine):
    return fill(Path(engine.post("", {"Name": "old"})["Mountpoint"]))


def run_import(engine, source, body=None, local=False, meanwhile=lambda: None):
    """Do the playbook's steps, and return the names of the volumes."""
    target = imports.locate("s", "data", file(body=body), cluster(), {})
    contents = import_source.contents(source) if local else None
    seen = _volume_import.inspect(engine, target=target, source="" if local else str(source)).seen
    request = imports.Request("s", "data", str(source), "now", aside=True, local=contents)
    for work in imports.plan(request, target, {"m1": seen}).hosts.get("m1", ()):
        meanwhile()
        if local:
            import_source.pack(source, contents.fingerprint, engine.root / "s_data.tar")
        wanted = decode(_volume_restore.Wanted, work)
        _volume_restore.stage_volume(engine, wanted, "", None)
        _volume_restore.replace_volume(engine, wanted)
        _volume_restore.remove_scratch(engine, "s_data")
    return sorted(path.name for path in engine.root.glob("volumes/*"))


@pytest.mark.parametrize("kind", ["volume", "folder", "local folder", "tar", "local tar"])
def test_an_import_preserves_owners_modes_and_links_and_is_idempotent(engine, old, tmp_path, kind):
    folder = fill(tmp_path / "my: d\\ata") if "folder" in kind else old
    source, before = "old" if kind == "volume" else folder, listing(folder)
    if "tar" in kind:
        source = tmp_path / "old.tgz"
        subprocess.run(["tar", "--xattrs", "-C", old, "-czf", source, "."], check=True)
    for _run in range(2):
        assert run_import(engine, source, local="local" in kind) == ["old", "s_data"]
    assert listing(engine.root / "volumes/s_data/_data") == listing(folder) == before


@pytest.mark.parametrize("is_bound", [False, True])
def test_replaced_data_is_kept(engine, old, tmp_path, is_bound):
    data = (
        tmp_path / "share" if is_bound else Path(engine.post("", {"Name": "s_data"})["Mountpoint"])
    )
    data.mkdir(exist_ok=True)
    (data / "row").write_text("kept")
    run_import(engine, "old", bound(str(data)) if is_bound else None)
    assert listing(data) == listing(old)
    assert (engine.root / "volumes/s_data.before.now/_data/row").read_text() == "kept"


@pytest.mark.parametrize("local", [False, True])
def test_a_source_that_changes_is_not_imported(engine, old, local):
    with pytest.raises(node_program.BackupError, match="changed"):
        run_import(engine, old, local=local, meanwhile=lambda: (old / "secret").write_text("other"))
    assert not engine.find("/volumes/s_data")


@pytest.mark.parametrize("mounted", [".", "..", "empty"])
def test_only_a_container_that_can_write_to_the_source_blocks_an_import(engine, old, mounted):
    mount = {"Source": str(old / mounted), "RW": True}
    engine.containers = [{"Names": ["/db-1"], "Mounts": [mount]}]
    with pytest.raises(node_program.BackupError, match="db-1"):
        run_import(engine, "old")
    mount["RW"] = False
    assert run_import(engine, "old") == ["old", "s_data"]


@pytest.mark.parametrize("name", ["missing", "empty", "secret", "pipe", "cut.tar"])
def test_a_source_without_usable_data_is_rejected(old, name):
    subprocess.run(["tar", "-cf", "cut.tar", "./-rf"], cwd=old, check=True)
    os.truncate(old / "cut.tar", 5000)
    with pytest.raises(node_program.BackupError):
        import_source.contents(old / name)


def played(folder, engine, *options, exists=True, hosts=("m1",)):
    """Run the playbook with the real modules that copy data, all inside the test's folders."""
    stub = (PROJECT / "tests/unit/folder_engine.py").read_text() + (
        f"Engine = lambda *args, **more: FolderEngine({str(engine.root)!r})\n"
        "from ..module_utils.engine import calls as dispatcher\n"
        "dispatcher.Engine = Engine\n"
        "from ..module_utils.backup import node_program as backups\n"
        "backups.STATE, backups.LOCK = Engine().root / 'state', Engine().root / 'lock'\n"
    )

    def confined(path):
        text = (PROJECT / path).read_text().replace("if __name__", f"{stub}if __name__")
        return text.replace("/var/lib/monsterstack-swarm-archive", str(engine.root / "sent"))

    answers = {
        "_host_info": INFO,
        "_stack_lock": {"others_worked": False},
        "_volume_services": {},
    }
    stand_ins = {f"{OURS}.{name}": [({}, answer)] for name, answer in answers.items()}
    stand_ins |= {VALIDATE: [({}, {})], CREDENTIALS: [({}, {"folder": str(folder), "kept": {}})]}
    stand_ins[CLUSTER_PLAN] = [({}, {**DECIDED, "exists": exists})]
    stage = Stage(
        folder,
        stand_ins,
        {n: confined(f"plugins/modules/{n}.py") for n in ("_volume_import", "_volume_restore")},
    )
    for name in ("tasks", "volume_import.yml"):
        (stage.swarm / "playbooks" / name).unlink()
    (stage.swarm / "playbooks/tasks").mkdir()
    for name in ("tasks/volumes_replace.yml", "tasks/volumes_resume.yml", "volume_import.yml"):
        (stage.swarm / "playbooks" / name).write_text(confined(f"playbooks/{name}"))
    (folder / "s").mkdir()
    document = {"services": {"db": {"image": "mariadb:11", "volumes": ["./data:/var/lib/mysql"]}}}
    (folder / "s/compose.yml").write_text(json.dumps(document))
    (folder / "s/definition.yml").write_text("stack_definition: {dialect: compose}")
    given = ("-e", f"stack=s stacks_dir={folder} volume=dir-data", *options)
    nodes = {name: {"ansible_host": f"192.0.2.{at}"} for at, name in enumerate(hosts, 1)}
    return stage.play("volume_import.yml", *given, hosts=nodes)


def test_the_playbook_fills_a_volume_before_the_first_release(engine, tmp_path):
    source = fill(tmp_path / "old")
    done = played(tmp_path, engine, "-e", "from_path=old")
    assert done.code == 0, done.output
    assert listing(engine.root / "volumes/s_dir-data/_data") == listing(source)
    assert not list(tmp_path.rglob("*.tar"))
