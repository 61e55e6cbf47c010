"""What a builder gets, and what it keeps."""

import os
import time
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.bake import (
    DAY,
    PREFIX,
    remove_left,
)
from tests.unit.fake_builder import received


def test_the_builder_receives_sources_with_their_modes_and_symlinks(tmp_path: Path) -> None:
    """Two images of one folder, which is reached by a link."""
    app = tmp_path / "app"
    for folder in (".git", "lib/__pycache__"):
        (app / folder).mkdir(parents=True)
        (app / folder / "x").touch()
    (app / "start me").touch(mode=0o700)
    (app / "outside").symlink_to("/etc/passwd")
    (tmp_path / "link").symlink_to(app)
    builds = [{"context": tmp_path / "link", "bake": {"name": one, "target": {}}} for one in "ab"]
    got = received(builds)
    assert sorted(got.modes) == ["", "lib", "outside", "start me"]
    assert got.links == {"outside": "/etc/passwd"}
    assert (got.modes["start me"], got.private_modes) == (0o700, {0o600})


FILES = (".env", "a.py", "docker/Prod", "docker/notes", "keys/id", "keys/id.pub")
IGNORED = {
    "files and folders": (".env\nkeys\ndocker/notes", ["a.py", "docker", "docker/Prod"]),
    "all but one": ("*\n!keys/*.pub", ["docker", "docker/Prod", "keys", "keys/id.pub"]),
    "the Dockerfile too": ("**", ["docker", "docker/Prod"]),
}


@pytest.mark.parametrize("list_of_them", [".dockerignore", "docker/Prod.dockerignore"])
@pytest.mark.parametrize(("patterns", "sent"), IGNORED.values(), ids=IGNORED)
def test_ignored_files_stay_on_the_controller(
    tmp_path: Path, list_of_them: str, patterns: str, sent: list[str]
) -> None:
    app = tmp_path / "app"
    for name in (*FILES, list_of_them):
        (app / name).parent.mkdir(parents=True, exist_ok=True)
        (app / name).write_text(patterns)
    build = {"context": app, "dockerfile": "./docker/Prod", "bake": {"name": "a", "target": {}}}
    assert sorted(received([build]).modes) == sorted(["", *sent, list_of_them])


def test_only_old_folders_of_builds_are_removed(tmp_path: Path) -> None:
    (tmp_path / f"{PREFIX}1/image0").mkdir(parents=True)
    (tmp_path / "theirs").mkdir()
    (tmp_path / "loaded.tar").touch()
    remove_left(tmp_path, time.time() - DAY)
    assert sorted(os.listdir(tmp_path)) == ["loaded.tar", f"{PREFIX}1", "theirs"]
    remove_left(tmp_path, time.time() + DAY)
    assert sorted(os.listdir(tmp_path)) == ["loaded.tar", "theirs"]
