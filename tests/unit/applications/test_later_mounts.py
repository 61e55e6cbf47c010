"""A release leaves out only the mounts for development, whenever the others were added."""

import json
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import dialect
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import on_server
from tests.unit.applications.test_init_for_servers import OVERRIDE, Site, compose
from tests.unit.applications.test_init_keeps_data import BUILT, mounts, project

CASES = Path(__file__).parents[1] / "mount_cases"
COMMENT = "# The image has the code, so nothing is mounted at /app."
RESET, LISTED = "!reset []", '!override ["db:/db"]'


def commit(folder):
    git = ["git", "-C", folder, "-c", "user.name=a", "-c", "user.email=a@b.test"]
    for words in (["init", "-q"], ["add", "--all"], ["commit", "-qm", "Save"]):
        subprocess.run([*git, *words], check=True)


def set_mounts(site, *entries, **others):
    web = BUILT | {"volumes": [".:/app", *entries]}
    (site.folder / "compose.yml").write_text(compose(["db", "new"], web=web, **others))


def older_project(folder, listed, comment=COMMENT):
    site = project(folder, {"a.conf": "a"})
    set_mounts(site, *["db:/db"] * ("db:" in listed))
    (folder / OVERRIDE).write_text(f"services:\n  web:\n    {comment}\n    volumes: {listed}\n")
    return site


def errors(site):
    return [one.remedy for one in site.of_rule("volume-overridden") if one.level == "error"]


def test_a_mount_that_is_added_after_init_arrives(tmp_path):
    site = Site(tmp_path, CASES / "mount-added-after-init")
    assert mounts(site) == {}
    shutil.copy(tmp_path / "later/compose.yml", tmp_path)
    assert (mounts(site), site.findings()) == ({"/uploads": "uploads"}, [])


def test_a_later_service_gets_no_mount_of_the_sources(tmp_path):
    site = project(tmp_path, {})
    set_mounts(site, nightly={"build": ".", "volumes": [".:/code", "${VOLUME:-new}:/new"]})
    assert mounts(site, "nightly") == {"/new": "new"}


def test_only_the_sources_and_their_packages_are_left_out(tmp_path):
    entries = ["./src:/app/src", "/app/src/node_modules", "./media:/app/media", "db:/db"]
    site = project(tmp_path, {"src/a.js": "1", "media/.keep": ""}, volumes=entries)
    assert mounts(site) == {"/app/media": "dir-media", "/db": "db"}


def test_a_mount_of_sources_that_the_override_file_lists_stays(tmp_path):
    site = project(tmp_path, {"src/a.js": "1"}, volumes=["./src:/app/src"])
    (tmp_path / OVERRIDE).write_text('services: {web: {volumes: ["./src:/app/src:ro"]}}')
    assert mounts(site)["/app/src/a.js"] == "config"


# Each row has the list, its comment, whether git has a history, the later mount, and its arrival.
OLDER = {
    "an empty list": (RESET, COMMENT, False, "new:/new", True),
    "an empty list and a file": (RESET, COMMENT, False, "./a.conf:/new:ro", True),
    "a volume": (LISTED, COMMENT, False, "new:/new", True),
    "a data folder": (LISTED, COMMENT, False, "./files:/new", True),
    "a file of unknown age": (LISTED, COMMENT, False, "./a.conf:/new:ro", False),
    "a node's path of unknown age": (LISTED, COMMENT, False, "/srv:/new", False),
    "a file that is newer": (LISTED, COMMENT, True, "./a.conf:/new:ro", True),
    "the user's own list": (RESET, "# No mounts here.", True, "new:/new", False),
    "an emptied list": ("!override []", COMMENT, False, "new:/new", False),
    "a tag on today's list": (LISTED, f"{COMMENT} Its other mounts stay.", True, "new:/new", False),
}


@pytest.mark.parametrize(
    ("listed", "comment", "has_history", "entry", "arrives"), OLDER.values(), ids=OLDER
)
def test_a_mount_that_a_replacing_list_lacks_arrives_or_is_an_error(
    tmp_path, listed, comment, has_history, entry, arrives
):
    site = older_project(tmp_path, listed, comment)
    if has_history:
        commit(tmp_path)
    set_mounts(site, *["db:/db"] * (listed == LISTED), entry)
    assert ("/new" in mounts(site), "/app" in mounts(site)) == (arrives, False)
    assert [json.dumps(entry) in remedy for remedy in errors(site)] == [True] * (not arrives)
    plan = dialect.plan_lines(site.stack().document, {"web": "changed"})
    assert ("/new is mounted, although" in str(plan)) == arrives


def test_a_volume_that_the_user_took_out_of_the_list_does_not_return(tmp_path):
    site = older_project(tmp_path, '!override ["db:/db", "new:/new"]')
    set_mounts(site, "db:/db", "new:/new")
    commit(tmp_path)
    override = tmp_path / OVERRIDE
    override.write_text(override.read_text().replace(', "new:/new"', ""))
    assert (mounts(site), len(errors(site))) == ({"/db": "db"}, 1)


def test_a_list_stays_as_it_is_if_the_rule_is_ignored(tmp_path):
    site = older_project(tmp_path, RESET)
    set_mounts(site, "new:/new")
    definition = replace(site.definition(), lint={"ignore": {"volume-overridden": "a cache"}})
    assert (
        not on_server.read(site.home, definition, {})
        .read.document["services"]["web"]
        .get("volumes")
    )


def test_a_volume_from_init_stands_for_its_local_folder(tmp_path):
    site = project(tmp_path, {".gitignore": "media", "media/a.png": "a"})
    assert site.stack().data_folders == {"dir-media": str(tmp_path / "media")}


def test_a_database_beside_the_code_is_an_error_without_any_key(tmp_path):
    site = Site(tmp_path, CASES / "old-project-sqlite-beside-code")
    assert [one.level for one in site.of_rule("mount-data")] == ["error"]


def test_a_written_file_that_becomes_read_only_gets_a_warning(tmp_path):
    remarks = Site(tmp_path, CASES / "written-file-read-only").stack().remarks
    (found,) = (one for one in remarks if one.rule == "bind-written")
    assert (found.level, found.problem[:6]) == ("warning", "./.env")


def test_a_folder_with_a_database_is_data_under_any_name(tmp_path):
    files = {".gitignore": "*.db", "var/a.db": "SQLite format 3\0", "var/a.json": "1"}
    site = project(tmp_path, files, volumes=["./var:/srv/var"])
    commit(tmp_path)
    assert mounts(site) == {"/srv/var": "dir-var", "/srv/var/a.json": "config"}
    assert site.stack().data_folders == {"dir-var": str(tmp_path / "var")}
