"""Further cases of the checks whose wiring test_refusals.py runs. These start no playbook."""

import json
import shutil

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.ports import check_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import (
    conditions,
    inventory,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.refusals import (
    Asked,
    Stack,
    refusals,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from tests.unit.playing import PROJECT
from tests.unit.reading import errors_of, inputs_of

DEMO = PROJECT / "stacks/monsterstack"
WRITTEN = yaml.safe_load((DEMO / "definition.yml").read_text(encoding="utf-8"))["stack_definition"]
# The keys that matter here; others need lookups, which only a playbook can load.
DEFINITION = {key: WRITTEN[key] for key in ("tag", "build", "images", "settings")}


@pytest.fixture
def demo(tmp_path):
    """Return the folder of a copy of the stack monsterstack."""
    folder = tmp_path / "stacks/monsterstack"
    folder.mkdir(parents=True)
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": DEFINITION}))
    shutil.copy(DEMO / "compose.yml.j2", folder)
    return folder


def rendered(folder, settings):
    """Return the stack file that the template gives with these settings of the inventory."""
    inputs = inputs_of(folder, monsterstack_settings=settings)
    variables = {
        "stack_name": folder.name,
        "settings": inputs["settings"],
        "cluster": {"workers": True, "zones": True, "routes": {}},
        "secret_names": {name: name for name in [*WRITTEN["secrets"], *WRITTEN["derived_secrets"]]},
        "release": {"tag": inputs["tag"]},
        "image": inputs["images"],
    }
    template = trust_as_template((folder / "compose.yml.j2").read_text(encoding="utf-8"))
    return compose.load(Templar(DataLoader(), variables).template(template))


def assert_one_line_has(said, pieces):
    (line,) = map(str, said)
    assert [piece for piece in pieces if piece not in line] == [], line


# Each row: the inventory's settings of the service frontend, and pieces of the error.
SETTINGS = {
    "fewer than no replicas": (
        {"replicas": -1},
        ["monsterstack_settings.frontend.replicas: -1 is below 0"],
    ),
    "a number for a service": (
        5,
        ["monsterstack_settings.frontend: 5 is not a dictionary", "replicas"],
    ),
    "an unknown key": (
        {"replica": 2},
        ["monsterstack_settings.frontend.replica: ", "monsterstack_settings.frontend.replicas?"],
    ),
}


@pytest.mark.parametrize(("frontend", "pieces"), SETTINGS.values(), ids=SETTINGS)
def test_a_wrong_setting_is_rejected_by_its_path(demo, frontend, pieces):
    assert_one_line_has(errors_of(demo, monsterstack_settings={"frontend": frontend}), pieces)


def test_a_non_numeric_replica_count_is_rejected(demo):
    said = compose.problems(rendered(demo, {"frontend": {"replicas": "three"}}))
    assert_one_line_has(said, ["service frontend, replicas: 'three' is not a number"])


def test_a_port_reserved_by_swarm_is_rejected(demo):
    said = check_ports(compose.parse(rendered(demo, {"port": 7946})), [5443], {22})
    assert_one_line_has(said, ["service frontend: port 7946/tcp belongs to"])


def test_a_missing_image_archive_is_rejected():
    given = {"images_mode": "load", "images_archives": ["/nowhere/images.tar"]}
    assert_one_line_has(conditions.check_archives(given), ["/nowhere/images.tar cannot be found"])


def test_a_canary_without_its_probe_is_rejected():
    given, stack = (
        {"canary": True, "tag": "2", "probe": False},
        {"folder": "plain", "probe": {"path": "/"}},
    )
    said = conditions.check_probing(given, stack, 1)
    assert_one_line_has(said, ["canary: with probe=false nothing watches", "Leave out one of"])


def test_an_inventory_with_only_workers_is_rejected():
    said = inventory.check_nobody({"managers": [], "workers": ["n4"]})
    assert_one_line_has(said, ["managers: the group has no host", "Put 1, 3, 5 or 7 hosts into it"])


# Each row: the playbook, its extra variables, and a piece of the refusal.
ASKED = {
    "a service that has no tag": (
        "rolling_update",
        {"tag": "2.0", "services": "redis"},
        "a tag can be given to frontend, imagebackend, not to redis",
    ),
    "no service to scale": ("scale", {}, "Name a service and its number of replicas"),
    "replicas in words": (
        "scale",
        {"frontend": "none"},
        "frontend=none is not a number of replicas",
    ),
}


@pytest.mark.parametrize(("operation", "typed", "piece"), ASKED.values(), ids=ASKED)
def test_invalid_deploy_and_scale_variables_are_rejected_for_the_demo(operation, typed, piece):
    stack = Stack("monsterstack", str(DEMO), Definition.of(DEFINITION))
    assert_one_line_has(refusals(operation, Asked(typed, stack)), [piece])
