"""`git add --all` stages no secret, and folders with other uses stay as they are."""

import subprocess
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls.stack_render import (
    _keep_from_git,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime import ignored_folders
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import compose_project


def staged():
    subprocess.run(["git", "add", "--all"], check=True)
    return subprocess.check_output(["git", "ls-files"], text=True).split()


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    subprocess.run(["git", "init", "--quiet", tmp_path / "shop"], check=True)
    monkeypatch.chdir(tmp_path / "shop")


@pytest.mark.parametrize("exists", [False, True])
def test_a_folder_of_secrets_ignores_itself(exists):
    folder = Path("credentials/inventory")
    if exists:
        folder.mkdir(parents=True)
    ignored_folders.ensure(folder)
    (folder / "secret_key").write_text("made-up")
    assert staged() == []


def test_a_tracked_folder_the_project_and_a_foreign_folder_are_not_ignored(tmp_path):
    ignored_folders.ensure(Path.cwd())
    Path("keys").mkdir()
    Path("keys/old").touch()
    assert staged() == ["keys/old"]
    ignored_folders.ensure(Path("keys"))
    Path("keys/new").touch()
    assert staged() == ["keys/new", "keys/old"]
    (tmp_path / "disk").mkdir()
    ignored_folders.ensure(tmp_path / "disk")
    assert list((tmp_path / "disk").iterdir()) == []


def test_only_reports_in_artifacts_are_ignored():
    for report in (Path("artifacts/deploy/result.json"), Path("public/status.html")):
        ignored_folders.ensure_parent(report)
        report.touch()
    assert staged() == ["public/status.html"]


def test_a_render_with_secrets_is_ignored_or_rejected():
    render, tracked = Path("r[1].yml").resolve(), Path("mine.yml").resolve()
    _keep_from_git(render)
    render.touch()
    tracked.touch()
    assert staged() == [".gitignore", "mine.yml"]
    with pytest.raises(ValueError, match="git tracks"):
        _keep_from_git(tracked)


@pytest.mark.parametrize("is_tracked", [False, True])
def test_init_ignores_dotenv_unless_git_tracks_it(is_tracked):
    Path(".env").write_text("WORKERS=4\n")
    Path("compose.yml").write_text('services: {web: {image: "shop:1", ports: ["8080:8000"]}}')
    if is_tracked:
        staged()
    options = compose_project.Options(host=["192.0.2.1"], domain="shop.example.com")
    plan = compose_project.new(Path.cwd(), "shop", options, lambda _question: "")
    assert ("/.env" in plan.ignored) != is_tracked
