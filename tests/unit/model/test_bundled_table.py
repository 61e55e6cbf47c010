"""The table of the bundled stacks agrees with their files."""

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import bundled, subnets
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres.creation import VOLUME
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.postgres_proxy import (
    ETCD,
    MEMBER,
)
from roles.volume_backup.files.swarm_backup.volumes import NETWORK_TYPES, SELF_BACKED_VOLUMES
from tests.unit.playing import PROJECT

FOLDERS = {path.name: path for path in (PROJECT / "stacks").iterdir() if any(path.glob("*.yml"))}


def test_every_bundled_stack_but_the_demo_has_a_row():
    assert {one.name for one in bundled.STACKS} == set(FOLDERS) - {"monsterstack"}


@pytest.mark.parametrize("row", bundled.STACKS, ids=lambda row: row.name)
def test_a_row_names_only_services_and_volumes_of_its_stack(row):
    files = [
        yaml.load(path.read_text(), yaml.BaseLoader) for path in FOLDERS[row.name].glob("*.yml")
    ]
    services = {name for file in files for name in file.get("services", ())}
    assert {*row.quorum_services, *row.outage_remedies} <= services
    assert set(row.self_backed_volumes) <= {
        name for file in files for name in file.get("volumes", ())
    }


def test_the_table_has_the_names_that_postgres_own_code_uses():
    assert {MEMBER, ETCD} == bundled.QUORUM_SERVICES
    assert {VOLUME} == bundled.SELF_BACKED_VOLUMES


def test_the_backup_program_skips_the_volumes_that_the_table_names():
    assert SELF_BACKED_VOLUMES == bundled.SELF_BACKED_VOLUMES


def test_the_backup_program_knows_the_same_network_file_systems():
    assert NETWORK_TYPES == mounts.NETWORK_TYPES


def test_grafana_installs_no_plugins_on_its_read_only_root():
    document = yaml.safe_load((FOLDERS["monitoring"] / "docker-stack.yml").read_text())
    assert (
        document["services"]["grafana"]["environment"]["GF_PLUGINS_PREINSTALL_DISABLED"] == "true"
    )


def test_the_subnets_of_existing_clusters_keep_their_slots():
    assert subnets.LARGE == {"edge": 0, "monitoring": 1, "postgres": 2}


def test_a_users_own_stack_named_postgres_is_not_released_first(tmp_path):
    (tmp_path / "postgres").mkdir()
    assert bundled.find_first([FOLDERS["edge"], tmp_path / "postgres"]) == ""
    assert bundled.find_first([FOLDERS["edge"], FOLDERS["postgres"]]) == "postgres"
