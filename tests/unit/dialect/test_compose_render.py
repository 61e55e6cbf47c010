"""lint.yml renders the translation of a Compose file."""

import json

import pytest
import yaml

from tests.unit.stand_ins import Stage

HOSTS = {
    "m1": {
        "ansible_host": "m1.invalid",
        "ansible_connection": "ssh",
        "ansible_ssh_executable": "/bin/false",
    }
}


@pytest.mark.extended
def test_a_compose_file_passes_a_strict_lint_and_is_rendered_as_translated(tmp_path):
    stage, shop = Stage(tmp_path / "stage", {}), tmp_path / "stacks/shop"
    route = {"host": "{{ stack }}.example.com", "service": "web", "port": 80}
    definition = {"dialect": "compose", "routes": [route], "lint": {"strict": True}}
    services = {"web": {"image": "app:1", "environment": {"A": True}}, "db": {"image": "mariadb"}}
    shop.mkdir(parents=True)
    (shop / "compose.yml").write_text(json.dumps({"services": services}))
    (shop / "definition.yml").write_text(json.dumps({"stack_definition": definition}))
    done = stage.play(
        "lint.yml", "-e", f"stacks_dir={shop.parent} stack=shop offline=true render=a", hosts=HOSTS
    )
    assert done.code == 0, done.output
    rendered = yaml.safe_load((stage.folder / "a").read_text())["services"]
    assert rendered["web"]["environment"] == {"A": "true"}
    assert rendered["web"]["deploy"]["update_config"]["order"] == "start-first"
    assert [mount["target"] for mount in rendered["db"]["volumes"]] == ["/var/lib/mysql"]
