"""A load locks only its instance, and checks it before anything is backed up or copied."""

import json

import pytest

from tests.unit.backup.test_archives import DECIDED, INFO
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.staging_env.test_openings import NETWORKS, routed, service
from tests.unit.stand_ins import OURS, PROJECT, Stage

LISTED = {"volumes": {}, "snapshots": [], "founded": 0, "active": {}}


def load(folder, *options, **entry):
    """Run the playbook against a swarm in which the instance is public, and not closed."""
    swarm = {"/services": [service(routed(), ["open"])], "/tasks": [], "/networks": NETWORKS}
    module = (PROJECT / "plugins/modules/_instance_openings.py").read_text()
    stub = "from ..module_utils.engine import calls as dispatcher\n"
    stub += f"dispatcher.Engine = lambda _host: {swarm!r}\n"
    module = module.replace("if __name__", f"{stub}if __name__")
    answers = {
        "_host_info": INFO,
        "_stack_lock": {"others_worked": True},
        "_volume_backup": {},
        "_volume_restore": {"volumes": {}, "node_id": "id", "hostname": "m1"},
        "_volume_backup_info": LISTED,
    }
    rows = {f"{OURS}.{name}": [({}, answer)] for name, answer in answers.items()}
    rows |= {VALIDATE: [({}, {})], CREDENTIALS: [({}, {"folder": str(folder), "kept": {}})]}
    rows[CLUSTER_PLAN] = [({}, DECIDED)]
    stage = Stage(folder, rows, {"_instance_openings": module})
    (folder / "shop").mkdir()
    (folder / "shop/compose.yml").write_text(json.dumps({"services": {"web": {"image": "web:1"}}}))
    variables = stage.inventory.with_name("group_vars")
    variables.mkdir()
    stacks = ["shop", {"name": "try", "from": "shop", **entry}]
    (variables / "all.json").write_text(json.dumps({"stacks": stacks}))
    return stage.play(
        "volume_load.yml",
        *("-e", f"stack=try stacks_dir={folder} snapshot=now", *options),
        hosts={"m1": {"ansible_host": "192.0.2.1"}},
    )


def test_an_entry_that_says_closed_does_not_pass_an_instance_that_runs_open(tmp_path):
    done = load(tmp_path, outside=False, private=True)
    assert done.code == 2, done.output
    assert "-e skip_checks=staging-open,staging-outside" in done.output
    assert not done.of("_volume_backup", "_volume_restore")
    (lock,) = done.of("_stack_lock")
    assert (lock["args"].get("scope", "stack"), lock["args"]["stack"]) == ("stack", "try")


@pytest.mark.extended
def test_without_the_key_no_host_is_contacted(tmp_path):
    done = load(tmp_path)
    assert (done.code, done.calls) == (2, []), done.output
    assert "write `outside: false`" in done.output


@pytest.mark.extended
def test_an_accepted_opening_is_named_and_the_load_goes_on(tmp_path):
    done = load(tmp_path, "-e", "skip_checks=staging-open", outside=True)
    assert "everybody can open its route" in done.output
    assert done.of("_volume_backup"), done.output
