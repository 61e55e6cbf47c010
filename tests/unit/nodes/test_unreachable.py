"""An unreachable node fails no stack operation that succeeded, and hides no failure."""

import json
from xml.etree import ElementTree

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import outage, smoke
from ansible_collections.monsterstack.swarm.plugins.modules import _stack_absent
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.tags import selects
from ansible_collections.monsterstack.swarm.tests.unit.machines import machine
from ansible_collections.monsterstack.swarm.tests.unit.nodes.test_plan import node
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.collection.test_wiring import play
from tests.unit.function_stand_ins import CREDENTIALS, WORK
from tests.unit.playing import CONCISE
from tests.unit.stand_ins import OURS, PROJECT, Stage

MODULE = """
from ansible.module_utils.basic import AnsibleModule
print({!r})
raise SystemExit
"""


class Outage:
    """A cluster of which one host is up. SSH really fails for the others."""

    def __init__(self, folder, answers, up="m1", down=("w1",), volumes=""):
        self.folder, self.attempts = folder, folder / "attempts"
        self.attempts.touch()
        (folder / "stacks/shop").mkdir(parents=True)
        text = f"{{services: {{web: {{image: 'web:1'}}}}, volumes: {{{volumes}}}}}"
        (folder / "stacks/shop/compose.yml").write_text(text)
        names = sorted({up, *down})
        nodes = [node(n, "manager" if n[0] == "m" else "worker", leader=n == up) for n in names]
        nodes = [{**one, "availability": "active"} for one in nodes]
        facts = info(up, files={}, secrets=[], locks=[], releases={})
        facts["swarm"] = machine(up, "A", nodes, state="active")["swarm"]
        self.hosts = {name: {"ansible_host": f"192.0.2.{n}"} for n, name in enumerate(names, 1)}
        for name in down:
            proxy = f"-o ProxyCommand=\"sh -c 'echo {name} >>{self.attempts}'\""
            self.hosts[name] |= {"ansible_connection": "ssh", "ansible_ssh_extra_args": proxy}
        usual = {
            CREDENTIALS: [({}, {"folder": str(folder), "kept": {}})],
            f"{OURS}._stack_lock": [({}, {})],
        }
        modules = {"_host_info": MODULE.format(json.dumps(facts))}
        self.stage = Stage(folder / "stage", {**usual, **answers}, modules)

    def route(self, module, answer):
        """Give a module its action, as meta/runtime.yml does outside of a stage, and an answer."""
        plugins = self.stage.swarm / "plugins"
        if not (action := plugins / f"action/{module}.py").exists():
            action.symlink_to(plugins / "action/_print_failure.py")
        (plugins / f"modules/{module}.py").unlink()  # a link into the checkout
        (plugins / f"modules/{module}.py").write_text(MODULE.format(json.dumps(answer)))

    def play(self, plays, *options):
        """The run, and its result.json."""
        words = ("-e", f"stacks_dir={self.folder}/stacks stack=shop", *options)
        done = self.stage.play(plays, *words, hosts=self.hosts, stack_dir=str(self.folder / "on"))
        file = next(self.stage.folder.glob("artifacts/*/result.json"), None)
        assert file, done.output
        self.junit = ElementTree.parse(file.with_name("junit.xml")).getroot()
        return done, json.loads(file.read_text())


def plays_of(name):
    return yaml.safe_load((PROJECT / "playbooks" / name).read_text())


@pytest.mark.extended
def test_an_operation_succeeds_without_the_first_manager_and_a_worker(tmp_path):
    cluster = Outage(
        tmp_path, {f"{OURS}._service_spread": [({"call": "stop"}, {})]}, "m2", ("m1", "w1")
    )
    cluster.stage.callback = CONCISE
    done, result = cluster.play("stop.yml")
    assert done.code == 0, done.output
    assert [call["host"] for call in done.of("_service_spread")] == ["m2"]
    assert (result["succeeded"], result["errors"]) == (True, [])
    assert sorted(result["unreachable"]) == ["m1", "w1"]
    assert (cluster.junit.get("failures"), len(cluster.junit.findall(".//skipped"))) == ("0", 2)
    last = done.output.splitlines()[-1]
    assert last.startswith("Finished")
    assert "m1, w1" in last
    assert sorted(cluster.attempts.read_text().split()) == ["m1", "w1"]


@pytest.mark.extended
def test_an_unreachable_node_does_not_hide_a_failed_operation(tmp_path):
    cluster = Outage(
        tmp_path, {f"{OURS}._service_spread": [({"call": "stop"}, {"failed": True, "msg": "no"})]}
    )
    done, result = cluster.play("stop.yml")
    assert done.code == 2, done.output
    assert (result["succeeded"], result["unreachable"]) == (False, ["w1"])
    assert cluster.junit.get("failures") == "1"
    assert "[WARNING]: w1 is unreachable" in done.output


@pytest.mark.extended
def test_a_run_fails_if_no_node_responds(tmp_path):
    cluster = Outage(
        tmp_path, {f"{OURS}._service_spread": [({"call": "stop"}, {})]}, down=("m1", "w1")
    )
    done, result = cluster.play("stop.yml")
    assert done.code == 2, done.output
    assert (result["succeeded"], sorted(result["unreachable"])) == (False, ["m1", "w1"])
    assert "SSH key" in result["errors"][0]
    assert not done.of("_stack_lock")


@pytest.mark.parametrize(
    ("options", "code"), [((), 4), (("--tags", "images"), 0)], ids=["whole", "images"]
)
@pytest.mark.extended
def test_an_unreachable_node_fails_site_yml_but_not_an_images_only_run(tmp_path, options, code):
    work = {WORK: [({}, {"work": {}, "turns": [], "lock": False})]}
    done, result = Outage(tmp_path, work).play(plays_of("site.yml")[:1], *options)
    assert done.code == code, done.output
    assert (result["succeeded"], result["unreachable"]) == (code == 0, ["w1"])
    assert result["errors"] == []


@pytest.mark.parametrize(
    ("wanted", "skipped", "inherited", "selected"),
    [
        (["all"], [], [], True),
        (["images", "stack"], [], ["always"], False),
        (["swarm", "stack"], [], [], True),
        (["all"], ["swarm"], [], False),
        (["stack"], [], ["stack"], True),
    ],
)
def test_a_role_is_selected_by_its_own_or_inherited_tags_unless_skipped(
    wanted, skipped, inherited, selected
):
    variables = {"ansible_run_tags": wanted, "ansible_skip_tags": skipped}
    assert selects("swarm", inherited, variables) is selected


@pytest.mark.parametrize(
    "name",
    [
        "deploy",
        "rollback",
        "scale",
        "restart",
        "stop",
        "start",
        "lint",
        "rotate_secrets",
        "maintenance_page",
    ],
)
def test_every_stack_operation_skips_unreachable_nodes(name):
    assert plays_of(f"{name}.yml")[0]["vars"]["preflight_skip_unreachable"] is True


@pytest.mark.extended
def test_old_images_stay_on_a_node_that_went_down_during_the_release(tmp_path):
    cluster = Outage(tmp_path, {})
    cluster.route("_registry_expire", {})
    summary = {"old_images": {"w1": ["web@sha256:1"]}}
    primary = {"name": "m1", "groups": "swarm_primary", "release_summary": summary}
    first = {"hosts": "m1", "gather_facts": False, "tasks": [{"ansible.builtin.add_host": primary}]}
    removal = play("release.yml", "Remove images that no release names any more")
    done, result = cluster.play([first, removal])
    assert done.code == 0, done.output
    assert (result["succeeded"], result["unreachable"]) == (True, ["w1"])


@pytest.mark.parametrize(("down", "code"), [(["w1"], 0), (["m1", "w1"], 2)], ids=["one", "all"])
@pytest.mark.extended
def test_logs_succeed_if_at_least_one_node_responds(tmp_path, down, code):
    cluster = Outage(tmp_path, {}, down=down)
    cluster.route("_containers", {"lines": [], "has_containers": True, "notes": []})
    done, result = cluster.play("logs.yml")
    assert done.code == code, done.output
    assert (result["succeeded"], sorted(result["unreachable"])) == (code == 0, down)


TEARDOWNS = {
    "its volume is on a node that responds": (["id-m1"], 0),
    "its volume is on the unreachable node": (["id-w1"], 2),
    "a second run, after the services are gone": (None, 2),
}


@pytest.mark.parametrize(("volume_nodes", "code"), TEARDOWNS.values(), ids=TEARDOWNS)
@pytest.mark.extended
def test_a_teardown_fails_only_for_volumes_that_it_cannot_remove(tmp_path, volume_nodes, code):
    removed = {"removed": [], "left": [], "tag": None, "volume_nodes": volume_nodes}
    answers = {
        f"{OURS}._stack_absent": [({}, removed)],
        "community.docker.docker_swarm_service": [({}, {})],
        "community.docker.docker_swarm": [({}, {})],
    }
    cluster = Outage(tmp_path, answers, volumes="data: {}")
    done, result = cluster.play("teardown.yml", "-e", "confirm=shop volumes=true")
    assert done.code == code, done.output
    assert ["w1" in line for line in result["errors"]] == [True] * bool(code)
    assert [call["host"] for call in done.of("_stack_absent")] == ["m1", "m1"]
    assert cluster.attempts.read_text().split() == ["w1"]


class Nodes:
    def get(self, path):
        assert path == "/nodes"
        pin = {"monsterstack.volume.pinned": "true"}
        return [{"ID": "a", "Spec": {"Labels": pin}}, {"ID": "b", "Spec": {}}]


NFS = {"VolumeOptions": {"DriverConfig": {"Options": {"type": "nfs"}}}}


@pytest.mark.parametrize(
    ("mount", "nodes"),
    [
        ({"Type": "volume", "Source": "pinned"}, ["a"]),
        ({"Type": "volume", "Source": "anywhere"}, ["a", "b"]),
        ({"Type": "volume", "Source": "remote", **NFS}, []),
        ({"Type": "bind", "Source": "/srv"}, []),
    ],
)
def test_only_local_volumes_are_located_on_their_pinned_node_or_on_any(mount, nodes):
    service = {"Spec": {"TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}}}
    assert _stack_absent.volume_nodes(Nodes(), [service]) == nodes


SMOKE = {"nodes": ["m1", "w1"], "addresses": ["a1", "a2"], "inside": ["i1", "i2"], "port": 80}
SILENT, WRONG = "no answer (timed out)", "status 500 instead of 200"
# Each row: the responses by address, the nodes that are down; whether the test still fails.
SMOKES = {
    "a node is down": ([("a1", None), ("a2", SILENT)], ["w1"], False),
    "it went down between two checks": (
        [("a1", None), ("a2", None), ("a2", SILENT)],
        ["w1"],
        False,
    ),
    "through the edge, from inside": (
        [("https://i1", None), ("https://i2", SILENT)],
        ["w1"],
        False,
    ),
    "a ready node passes no request": ([("a1", None), ("a2", SILENT)], [], True),
    "another node responds wrongly": ([("a1", WRONG), ("a2", SILENT)], ["w1"], True),
    "it responded wrongly before": ([("a1", None), ("a2", WRONG)], ["w1"], True),
    "no other node was asked": ([("a2", SILENT)], ["w1"], True),
}


def smoked(responses):
    results = [{"address": at, "check": "page", "problem": problem} for at, problem in responses]
    return smoke.outcome(results, 80)


@pytest.mark.parametrize(("responses", "down", "fails"), SMOKES.values(), ids=SMOKES)
def test_a_smoke_test_ignores_only_timeouts_of_nodes_that_are_down(responses, down, fails):
    assert outage.without_nodes(smoked(responses), SMOKE, down).get("failed", False) is fails


def test_a_host_is_down_only_if_all_of_its_swarm_entries_are_down():
    nodes = [node("w1", status="down"), node("w2", status="down"), node("w2"), node("w3")]
    hosts = {"w1": "one", "w2": "reinstalled", "w3": "three", "w4": "unlisted"}
    assert outage.down_nodes(nodes, hosts) == ["one"]
