"""A deploy without a tag never keeps an image that was built from other sources."""

from dataclasses import replace

import pytest
from ansible.errors import AnsibleOptionsError

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images import auto_tag
from tests.unit.images.test_kept_digests import OLD, Project


@pytest.fixture
def project(tmp_path):
    """Two services that run under the tag 1.0."""
    project = Project(tmp_path)
    project.deploy(OLD)
    project.current["tag"] = "1.0"
    return project


def is_needed(project, setting=None, tag=None, services=()):
    stack = replace(project.stack(tag), definition=Definition(auto_tag=setting))
    return auto_tag.is_needed(stack, project.earlier({}, services=services))


def edit(project):
    (project.folder / "web/page").write_text("two")


@pytest.mark.parametrize(("setting", "expected"), [(None, False), (False, False), (True, True)])
def test_unedited_sources_keep_their_tag_by_default(project, setting, expected):
    assert is_needed(project, setting) == expected


def test_edited_sources_get_a_tag_unless_their_service_is_left_out(project):
    edit(project)
    assert is_needed(project)
    assert not is_needed(project, services=["worker"])


def test_a_running_image_with_unknown_sources_is_built_again(project):
    project.facts["sources"].clear()
    assert is_needed(project)


def test_a_new_tag_in_the_files_is_used(project):
    edit(project)
    assert not is_needed(project, tag="1.1")


def test_a_first_release_does_not_reuse_the_image_of_a_failed_one(project):
    project.current = {}
    assert not is_needed(project)
    project.facts["sources"]["reg.test/web:1.0"] = "of the failed release"
    assert is_needed(project)


def test_edited_sources_are_rejected_where_no_tag_may_be_made(project):
    edit(project)
    with pytest.raises(AnsibleOptionsError, match=r"tag 1\.0 of web was not built.*-e tag="):
        is_needed(project, setting=False)


FROM_INIT = {"dialect": "compose", "files": ["../../compose.yml", "compose.server.yml"]}


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ({}, (None, "", False, False)),
        ({"dialect": "compose"}, (None, "", True, True)),
        (FROM_INIT, (True, "RELEASE_TAG", True, True)),
        (FROM_INIT | {"auto_tag": "false", "tag_variable": "TAG"}, (False, "TAG", True, True)),
    ],
    ids=["a stack file", "a hand-written Compose project keeps TAG", "from init", "own values"],
)
def test_the_dialect_and_the_override_file_give_the_defaults(written, expected):
    definition = Definition.of(written)
    keys = ("auto_tag", "tag_variable", "backup_all", "print_url")
    assert tuple(getattr(definition, key) for key in keys) == expected
