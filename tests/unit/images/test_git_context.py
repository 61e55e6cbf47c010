"""A build gets .git if its Dockerfile names it."""

import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import resolution
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images import build_logs
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.build_sources import Sources
from tests.unit.images.test_builds import Stack

NAMES = {
    "COPY .git /src/.git": True,
    'COPY --chown=a ["./.git/HEAD", "/src/"]': True,
    "COPY .gi[t] /src/.git": True,
    "RUN --mount=type=bind,source=.git,target=/git true": True,
    "COPY . .\nRUN git describe || echo unknown": True,
    "COPY . .\nRUN cat .git/HEAD": True,
    "COPY . /src": False,
    "COPY .gitignore .github /src/": False,
    "COPY . .\n# COPY .git .\nRUN apk add git && rm -rf .git": False,
    "COPY --from=tools /src/.git /git": False,
    "COPY . .\nRUN git clone https://example.com/a.git && git -C a rev-parse HEAD": False,
    "COPY src .\nRUN git describe": False,
}


@pytest.mark.parametrize(("lines", "is_sent"), NAMES.items())
def test_git_is_sent_if_an_instruction_names_it(tmp_path, lines, is_sent):
    stack = Stack(tmp_path, ".", {"Dockerfile": f"FROM scratch\n{lines}", ".git/HEAD": ""})
    assert (".git/HEAD" in resolution.sent_paths(stack.folder)) == is_sent


def test_an_inline_dockerfile_gets_git_unless_it_is_ignored(tmp_path):
    build = {"dockerfile_inline": "FROM scratch\nCOPY .git /git"}
    assert "web-1/.git/HEAD" in Stack(tmp_path, build, {".git/HEAD": ""}).sent()[1]
    assert "web-1/.git/HEAD" not in Stack(tmp_path, build, {".dockerignore": ".git"}).sent()[1]


def test_another_build_of_the_same_folder_does_not_get_git(tmp_path):
    Stack(tmp_path, ".", {"named": "FROM scratch\nCOPY .git /git", ".git/HEAD": ""})
    builds = [
        {"key": one, "context": tmp_path, "dockerfile": one} for one in ("named", "Dockerfile")
    ]
    sources = Sources(builds)
    names = [sources.attach(build, "image", {}).context for build in builds]
    assert [".git" in sources.contexts[name].manifest for name in names] == [True, False]


def test_the_hash_follows_the_commit_and_its_tags_in_every_clone(tmp_path):
    def git(*words):
        who = ["-c", "user.name=a", "-c", "user.email=a@example.com"]
        subprocess.run(["git", *who, *words], cwd=first, check=True, capture_output=True)
        return resolution.tree_hash(first)

    first = Stack(tmp_path / "first", ".", {"Dockerfile": "FROM scratch\nCOPY .git /git"}).folder
    git("init")
    git("add", ".")
    hashes = [git("commit", "-m", "1"), git("commit", "--allow-empty", "-m", "2"), git("tag", "v1")]
    assert len(set(hashes)) == 3
    assert git("clone", ".", "../second") == resolution.tree_hash(tmp_path / "second") == hashes[-1]


def test_a_build_that_misses_git_gets_the_remedy():
    log = "#8 0.2 fatal: not a git repository (or any of the parent directories): .git"
    assert build_logs.remedies(log, [["app.py"]]) == [build_logs.SEND_GIT]
    assert build_logs.remedies(log, [[".git"]]) == build_logs.remedies("exit 1", [["app.py"]]) == []
