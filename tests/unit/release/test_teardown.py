"""What a teardown refuses (the stacks of others), and what it says that it left."""

import base64
import json
import platform
import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.signatures import CallError
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.modules import _stack_absent
from tests.unit import mock_engine as fixtures
from tests.unit.stand_ins import OURS, PROJECT, Stage

mock_engine, run_tasks = fixtures.engine, fixtures.play


class Listed:
    """An engine whose swarm has services of these stacks, and nothing that anybody may touch."""

    def __init__(self, stacks: list[str]) -> None:
        self.stacks = stacks

    def get(self, path: str, filters: Any = None) -> list[dict[str, Any]]:
        assert path in ("/services", "/networks", "/secrets", "/configs")
        return [
            {
                "ID": stack,
                "Spec": {"Name": f"{stack}_web", "Labels": {LABEL: stack} if stack else {}},
            }
            for stack in self.stacks
            if path == "/services" and (not filters or stack == "mine")
        ]


LABEL = "com.docker.stack.namespace"
# Each row: the stacks of the services in the swarm, whether the swarm is to end, and a piece of the
# refusal ("": it goes on).
SWARMS: dict[str, tuple[list[str], bool, str]] = {
    "another stack": (["shop", "registry"], True, "the stack mine: shop."),
    "services of no stack": ([""], True, ": services without a stack."),
    "this stack alone": (["mine", "registry"], True, ""),
    "the swarm stays": (["shop", "mine"], False, ""),
}


@pytest.mark.parametrize(("stacks", "ends", "piece"), SWARMS.values(), ids=SWARMS)
def test_removing_the_swarm_is_rejected_while_other_stacks_run(
    stacks: list[str], ends: bool, piece: str
) -> None:
    engine: Any = Listed(stacks)
    if piece:
        with pytest.raises(_stack_absent.AbsentError, match=re.escape(piece)):
            _stack_absent.remove_stack(engine, True, stack="mine", alone=ends)
    else:
        mine = ["service mine_web"] if "mine" in stacks else []
        assert _stack_absent.remove_stack(engine, True, stack="mine", alone=ends).removed == mine


def test_a_network_used_by_another_stack_stops_the_teardown_before_it_starts() -> None:
    class Shared(Listed):
        def get(self, path: str, filters: Any = None) -> list[dict[str, Any]]:
            if path == "/networks":
                return [{"Id": "n1", "Name": "mine_shared"}]
            found = super().get(path, filters)
            for service in found:
                service["Spec"]["TaskTemplate"] = {"Networks": [{"Target": "n1"}]}
            return found

        def delete(self, path: str) -> None:
            pytest.fail(path)

    engine: Any = Shared(["mine", "shop"])
    with pytest.raises(_stack_absent.AbsentError, match="shop_web uses the network mine_shared"):
        _stack_absent.remove_stack(engine, False, stack="mine", alone=False)


@pytest.mark.parametrize("ends", [False, True])
def test_teardown_checks_for_other_stacks_only_when_it_removes_the_swarm(
    ends: bool, tmp_path: Path
) -> None:
    plays = yaml.safe_load((PROJECT / "playbooks/teardown.yml").read_text())
    (play,) = [one for one in plays if one["name"] == "Remove the stack"]
    modules = (f"{OURS}._stack_lock", f"{OURS}._stack_absent")
    stage = Stage(tmp_path, {module: [({}, {})] for module in modules})
    done = stage.play([{**play, "hosts": "m1"}], "-e", f"swarm={ends}", stack="map")
    assert done.code == 0, done.output
    arguments = {"stack": "map", "alone": ends, "keep": True, "keep_secrets": False, "built": []}
    asked = [call["args"] for call in done.of("_stack_absent")]
    assert asked == [{"call": "remove_stack", **arguments}]


@pytest.mark.parametrize("removed", [False, True], ids=["nobody removed it", "a manager did"])
def test_volumes_and_swarm_are_kept_unless_a_manager_removed_the_stack(
    removed: bool, tmp_path: Path
) -> None:
    """The play before is passed over where the preflight found no manager, or was skipped."""
    plays = yaml.safe_load((PROJECT / "playbooks/teardown.yml").read_text())
    (play,) = [one for one in plays if one["name"] == "Remove its volumes"]
    known = {"groups": "swarm_primary", "stack_removed": {"removed": []}} if removed else {}
    primary = {"name": "The manager", "ansible.builtin.add_host": {"name": "m1", **known}}
    refusal = {"failed": True, "msg": "refused"}
    stage = Stage(
        tmp_path,
        {
            "monsterstack.swarm._stack_absent": [({"gone": True}, {}), ({"gone": False}, refusal)],
            "community.docker.docker_swarm": [({}, {})],
        },
    )
    shown = {
        "hosts": "m1",
        "gather_facts": False,
        "vars": {**play["vars"], "__stack": "mine", "stack_dir": str(tmp_path / "stacks")},
        "tasks": [primary, *play["tasks"]],
    }
    done = stage.play([shown], "-e", "swarm=true", "-e", "volumes=true")
    assert done.code == (0 if removed else 2), done.output
    assert len(done.of("docker_swarm")) == (1 if removed else 0), done.output


def test_no_manager_leaves_the_swarm_while_a_volume_is_in_use(tmp_path: Path) -> None:
    """Otherwise a worker stays in a swarm without managers, which the next run rejects."""
    plays = yaml.safe_load((PROJECT / "playbooks/teardown.yml").read_text())
    (play,) = [one for one in plays if one["name"] == "Remove its volumes"]
    refusal = {"failed": True, "msg": "a container uses it"}
    stage = Stage(
        tmp_path,
        {
            "monsterstack.swarm._stack_absent": [({"stack": "held"}, refusal), ({}, {})],
            "community.docker.docker_swarm": [({}, {})],
        },
    )
    shown = {**play, "vars_files": [], "tasks": [play["tasks"][0], play["tasks"][-1]]}
    options = ("-e", "swarm=true", "-e", "volumes=true", "-e", f"stack_dir={tmp_path}/stacks")
    hosts: dict[str, dict[str, Any]] = {"m1": {"__stack": "mine"}, "w1": {"__stack": "held"}}
    done = stage.play([shown], *options, hosts=hosts)
    assert done.code == 2, done.output
    assert not done.of("docker_swarm"), done.output
    # A stopped engine must be found before the stack is removed, or the swarm stays behind.
    hosts["w1"]["preflight_host"] = {"engine": {"state": "stopped"}}
    done = stage.play([shown], *options, hosts=hosts)
    assert done.code == 0, done.output
    assert [call["host"] for call in done.of("docker_swarm")] == ["m1"], done.output


@pytest.mark.extended
def test_the_redeploy_command_names_the_stack_the_inventory_and_the_tag(tmp_path: Path) -> None:
    """Without the stack and inventory, the command would release another stack with this tag."""
    *_others, play = yaml.safe_load((PROJECT / "playbooks/teardown.yml").read_text())
    done = Stage(tmp_path, {}).play(
        [{**play, "hosts": "m1"}],
        stack="shop",
        stack_removed={"removed": [], "tag": "2.0"},
        stack_volumes_removed={"removed": [], "left": []},
    )
    command = "site -i inventory/mine/hosts.json -e stack=shop -e tag=2.0\n"
    assert command in done.output, done.output


def test_the_module_keeps_volumes_until_the_stack_is_removed(tmp_path: Path) -> None:
    module: Any = SimpleNamespace(check_mode=False)
    folders = {"folder": tmp_path / "files", "contexts": tmp_path / "contexts"}
    disk: Any = Disk()
    with pytest.raises(_stack_absent.AbsentError, match="neither volumes nor the swarm"):
        _stack_absent.clean_node(disk, module, stack="mine", gone=False, keep=False, **folders)
    assert "mine_data" in disk.volumes


class Disk:
    """An engine with the volumes of two stacks, of the registry, and one that nobody named."""

    def __init__(self) -> None:
        self.volumes = {"mine_data": "mine", "shop_data": "shop", "registry_data": "", "f" * 64: ""}

    def get(self, path: str, filters: Any = None) -> dict[str, Any]:
        assert path == "/volumes"
        return {
            "Volumes": [{"Name": n} for n, s in self.volumes.items() if not filters or s == "mine"]
        }

    def delete(self, path: str) -> None:
        del self.volumes[path.removeprefix("/volumes/")]


@pytest.mark.parametrize("check", [False, True], ids=["done", "dry run"])
@pytest.mark.parametrize("keep", [True, False], ids=["kept", "removed"])
def test_every_remaining_volume_is_reported(keep: bool, check: bool) -> None:
    """The list of remaining volumes includes those of stacks that no longer run."""
    disk: Any = Disk()
    told = _stack_absent.remove_volumes(disk, "mine", keep=keep, dry=check)
    node = platform.node()
    others = [f"registry_data on {node}", f"shop_data on {node}"]
    assert told.left == ([f"mine_data on {node}"] if keep else []) + others
    assert told.removed == ([] if keep else [f"volume mine_data on {node}"])


def test_a_replaced_copy_is_removed_with_its_volume_and_replaced_own_data_stays():
    disk, kept = Disk(), ["mine_data.before.20270109T120000Z", "shop_data.before.load"]
    disk.volumes |= dict.fromkeys(["mine_data.before.load", *kept], "")
    _stack_absent.remove_volumes(disk, "mine", keep=False, dry=False)
    assert [name for name in disk.volumes if ".before." in name] == kept


def test_role_variables_cannot_bypass_the_confirmation(tmp_path: Path) -> None:
    typed = ("stack_name=shop", "stack_keep_volumes=false", "stack_gone=true", "stack_alone=false")
    done = Stage(tmp_path, {}).play(
        "teardown.yml", "-e", " ".join(["confirm=monsterstack", *typed])
    )
    assert done.code == 2, done.output
    for word in typed:
        assert f"{word.partition('=')[0]}: the playbooks set this themselves" in done.output
    assert done.output.count("PLAY [") == 1, "the run went on after its first play"


@pytest.mark.parametrize(
    ("name", "image", "goes"),
    [
        pytest.param("mine-maintenance", "maintenance-page", True, id="its page"),
        pytest.param("mine-maintenance", "maintenance-page:latest", True, id="with a tag"),
        pytest.param("shop-maintenance", "maintenance-page", False, id="another stack's page"),
        pytest.param("mine-maintenance", "cron:1", False, id="a user's service"),
    ],
)
def test_the_maintenance_page_is_removed_with_its_stack(name: str, image: str, goes: bool) -> None:
    page = {"ID": "p", "Spec": {"Name": name, "TaskTemplate": {"ContainerSpec": {"Image": image}}}}
    deleted: list[str] = []
    engine: Any = SimpleNamespace(
        get=lambda path, **_query: [page] if path == "/services" else [], delete=deleted.append
    )
    result = _stack_absent.remove_stack(engine, False, stack="mine", alone=goes, keep=True)
    assert result.changed is goes
    assert deleted == (["/services/p"] if goes else [])


@pytest.mark.extended
def test_only_a_removed_stack_needs_no_call_to_unlock(mock_engine, run_tasks):
    other = {"ID": "s", "Spec": {"Name": "blog_web", "Labels": {LABEL: "blog"}}}
    mock_engine.routes = {"GET /services": lambda call: [] if call.query else [other]}
    tasks = {}
    for stack in ("rejected", "removed"):
        tasks[f"lock_{stack}"] = ("_stack_lock", {"stack": stack, "state": "taken"})
        arguments = {"stack": stack, "alone": stack == "rejected"}
        tasks[stack] = ("_stack_absent", "remove_stack", arguments)
        tasks[f"unlock_{stack}"] = ("_stack_lock", {"stack": stack, "state": "released"})
    run = run_tasks(tasks)
    assert (run.rejected["failed"], run.removed["failed"]) == (True, False)
    assert "msg" not in run.unlock_rejected
    assert "does not hold" in run.unlock_removed["msg"]


@pytest.mark.parametrize("locked", ["mine", "shop"])
def test_a_teardown_removes_only_images_that_no_other_stack_needs(locked):
    own, recorded, running, stray = built = [f"reg:1/web@sha256:{n * 64}" for n in "1234"]
    records = {
        "mine": {"number": 1, "images": {"a": own, "b": recorded, "c": running}},
        "shop": {"number": 1, "images": {"a": recorded.replace("web", "shop")}},
    }
    configs = [{"Spec": lock.new_config(locked, {})}]
    for stack, record in records.items():
        labels = {LABEL: stack, RELEASE_LABEL: "1"}
        data = base64.b64encode(json.dumps(record).encode())
        configs.append({"Spec": {"Labels": labels, "Data": data}})
    engine: Any = SimpleNamespace(get={"/configs": configs}.get)
    others = [{"Spec": {"TaskTemplate": {"ContainerSpec": {"Image": running}}}}]
    found = _stack_absent.unused_images(engine, "mine", [records["mine"]], others, built)
    assert found == ([own], [own, stray] if locked == "mine" else [own])


OWN, OTHER, TAGGED = (f"web@sha256:{digit * 64}" for digit in "123")


@pytest.fixture
def node(mock_engine, tmp_path, monkeypatch):
    """A node with a volume, three images, and the rendered files of two stacks."""
    monkeypatch.setattr(_stack_absent, "TIMEOUT", 0)
    images = [{"RepoDigests": [one]} for one in (OWN, OTHER)]
    images.append({"RepoDigests": [TAGGED], "RepoTags": ["web:by-hand"]})
    volumes = {"Volumes": [{"Name": "mine_data"}]}
    mock_engine.routes = {"GET /volumes": volumes, "GET /images/json": images}
    for stack in ("mine", "shop"):
        (tmp_path / "files" / stack / "configs").mkdir(parents=True)
    return SimpleNamespace(
        socket=f"unix://{tmp_path}/s",
        files=tmp_path / "files",
        deleted=lambda: [call.route.split()[1] for call in mock_engine.asked("DELETE")],
    )


def clean(node, check=False, **options):
    arguments = {"stack": "mine", "gone": True, "keep": False, "images": [OWN]}
    arguments |= {"folder": node.files / "mine", "contexts": node.files / "missing", **options}
    module = SimpleNamespace(check_mode=check, params={"docker_host": node.socket})
    return _stack_absent.clean_node(_stack_absent.Engine(node.socket), module, **arguments)


@pytest.mark.parametrize(
    ("folder", "images"), [("mine", []), ("missing", [OWN])], ids=["files", "images"]
)
def test_a_dry_run_predicts_the_change_and_removes_nothing(node, folder, images):
    assert clean(node, check=True, keep=True, folder=node.files / folder, images=images).changed
    assert (node.deleted(), (node.files / "mine").exists()) == ([], True)


@pytest.mark.parametrize("gone", [True, False], ids=["a volume is in use", "the stack is there"])
def test_files_and_images_stay_after_a_failure(node, mock_engine, gone):
    mock_engine.routes["DELETE /volumes/mine_data"] = (409, {"message": "in use"})
    with pytest.raises(CallError, match="is in use" if gone else "No manager has removed"):
        clean(node, gone=gone)
    assert (node.files / "mine").exists()
    assert f"/images/{OWN}" not in node.deleted()


def test_a_symlinked_stack_folder_is_removed_without_its_target(node):
    (node.files / "link").symlink_to("shop")
    options = {"folder": node.files / "link", "keep": True, "images": []}
    assert [clean(node, **options).changed for _run in range(2)] == [True, False]
    assert (node.files / "shop/configs").exists()


@pytest.mark.extended
def test_each_node_is_cleaned_in_one_call_with_or_without_an_engine(node, tmp_path):
    plays = yaml.safe_load((PROJECT / "playbooks/teardown.yml").read_text())
    (play,) = [one for one in plays if one["name"] == "Remove its volumes"]
    play["module_defaults"] = {f"group/{OURS}.engine": {"docker_host": node.socket}}
    removed = {"removed": [], "unused": [OWN, TAGGED]}
    primary = {"add_host": {"name": "m1", "groups": "swarm_primary", "stack_removed": removed}}
    (tmp_path / "stopped/mine").mkdir(parents=True)
    hosts = {
        "m1": {"stack_dir": str(node.files), "preflight_host": {"images": [OWN, OTHER, TAGGED]}},
        "w1": {
            "stack_dir": f"{tmp_path}/stopped",
            "preflight_host": {"engine": {"state": "stopped"}},
        },
    }
    plays = [{"hosts": "localhost", "tasks": [primary]}, play]
    done = Stage(tmp_path / "stage", {}).play(plays, "-e", "stack=mine volumes=true", hosts=hosts)
    assert done.code == 0, done.output
    assert node.deleted() == ["/volumes/mine_data", f"/images/{OWN}"]
    assert [one.name for one in node.files.iterdir()] == ["shop"]
    assert not (tmp_path / "stopped/mine").exists()
    assert re.findall(r"^[mw]1 +: ok=(\d+)", done.output, re.MULTILINE) == ["1", "1"]
