"""init reads the files that Windows saves, or rejects them by name."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import project
from tests.unit.scaffold.test_compose_project import CLONE, COMMAND, plan
from tests.unit.scaffold.test_project import run

PASSED = "services: {web: {image: 'web:1', ports: ['8080:80'], env_file: .env}}"
FILLED = "services: {web: {image: 'web:1', ports: ['8080:80'], environment: {A: '${TITLE}'}}}"


@pytest.mark.parametrize("compose", [PASSED, FILLED], ids=["env_file", "a variable"])
@pytest.mark.parametrize("encoding", ["cp1252", "utf-16"])
@pytest.mark.parametrize("name", [".env", ".env.example"])
def test_a_file_of_values_in_another_encoding_is_rejected(tmp_path, name, encoding, compose):
    (tmp_path / name).write_text("TITLE=Café\nWORKERS=4\n", encoding)
    with pytest.raises(ValueError, match=f"/{name}: it is not saved as UTF-8"):
        plan(tmp_path, {"compose.yml": compose})


def test_the_copy_of_an_example_has_no_byte_order_mark(tmp_path):
    (tmp_path / ".env.example").write_text("TITLE=Café\n", "utf-8-sig")
    assert (
        plan(tmp_path, {"compose.yml": PASSED}).files[".env"].content() == "TITLE=Café\n".encode()
    )


def test_a_dockerfile_may_have_a_comment_in_windows_1252(tmp_path):
    recipe = "# Café\nFROM python:3.13\nWORKDIR /app\nCOPY . .\nCMD python app.py\n"
    (tmp_path / "Dockerfile").write_text(recipe, "cp1252")
    compose = "services: {web: {build: ., ports: ['8080:80'], volumes: ['.:/app']}}"
    planned = plan(tmp_path, {"compose.yml": compose, "app.py": ""})
    assert [finding for finding in planned.findings if finding.level == "error"] == []


def test_an_ignore_file_in_utf_16_is_rejected_and_stays_as_it_is(tmp_path):
    file = tmp_path / ".gitignore"
    file.write_text(".env\n", "utf-16")
    with pytest.raises(ValueError, match=r"\.gitignore: it is not saved as UTF-8"):
        project.ignore(file, ["/.vault-password"], dry=False)
    assert file.read_text("utf-16") == ".env\n"


@pytest.mark.waits
@pytest.mark.extended
def test_the_command_needs_no_locale(tmp_path):
    output = run(tmp_path, *COMMAND, "init", "shop", **CLONE, LC_ALL="C")
    assert "created ansible.cfg" in output
