"""What a builder gets, what it keeps, and what it says of a build that fails."""

from __future__ import annotations

import os
import platform
import time
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.bake import (
    DAY,
    PREFIX,
    remove_left,
)
from tests.unit.fake_builder import received
from tests.unit.stand_ins import OURS, Stage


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


def test_a_failed_build_is_reported_once_and_leaves_no_files(tmp_path: Path) -> None:
    client = tmp_path / "bin/docker"
    client.parent.mkdir()
    layer = f"#6 sha256:{'c' * 64} 69MB / 184MB 7.9s"
    client.write_text(f"#!/bin/sh\necho '{layer}\nERROR: failed to solve' >&2\nexit 1\n")
    client.chmod(0o755)
    bake = {"name": "image0", "target": {"args": {"TOKEN": "hush"}}}
    task = {f"{OURS}.images_build": {"builds": "{{ mine }}", "folder": str(tmp_path / "builds")}}
    path = {"PATH": f"{client.parent}:{os.environ['PATH']}"}
    done = Stage(tmp_path / "stage", {}).play(
        [{"hosts": "managers", "gather_facts": False, "environment": path, "tasks": [task]}],
        mine=[{"context": str(client.parent), "bake": bake}],
        ansible_remote_tmp=str(tmp_path / "sent"),
    )
    assert done.code == 2, done.output
    assert f"{platform.node()}: the build failed with the exit code 1." in done.output
    assert done.output.count("ERROR: failed to solve") == 1, done.output
    assert layer not in done.output
    assert "hush" not in done.output
    assert [*tmp_path.glob("builds/*"), *tmp_path.glob("sent/*")] == []


@pytest.mark.parametrize(
    ("code", "after"), [(0, ["tag r/web:src-1 r/web:2", "push r/web:2"]), (1, [])]
)
def test_the_release_tag_is_pushed_only_after_a_successful_build(
    tmp_path: Path, code: int, after: list[str]
) -> None:
    client = tmp_path / "bin/docker"
    client.parent.mkdir()
    client.write_text(f'#!/bin/sh\necho "$@" >>{tmp_path}/calls\nexit {code}\n')
    client.chmod(0o755)
    build = {
        "context": str(client.parent),
        "image": {"name": "r/web", "tag": "2", "source_hash": "1"},
        "bake": {"name": "image0", "target": {"tags": ["r/web:src-1"]}},
    }
    task = {f"{OURS}.images_build": {"builds": [build], "folder": str(tmp_path / "builds")}}
    path = {"PATH": f"{client.parent}:{os.environ['PATH']}"}
    done = Stage(tmp_path / "stage", {}).play(
        [{"hosts": "managers", "gather_facts": False, "environment": path, "tasks": [task]}]
    )
    assert done.code == 2 * code, done.output
    assert (tmp_path / "calls").read_text().splitlines()[1:] == after
