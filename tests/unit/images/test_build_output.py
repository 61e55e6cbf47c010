"""File modes, attestations and the source label of built images. None of them causes a rebuild."""

import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import resolution as images
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.identity import (
    identified_builds,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.source_label import (
    LABEL,
    repository_url,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import builds
from tests.unit.fake_builder import received

PAGE = "https://github.com/Acme/shop"


@pytest.fixture
def app(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for command in (["init", "-q"], ["remote", "add", "origin", "git@github.com:Acme/shop.git"]):
        subprocess.run(["git", *command], check=True)
    (tmp_path / "app/data").mkdir(parents=True)
    (tmp_path / "app/Dockerfile").write_text("FROM scratch\n")
    (tmp_path / "app/start").write_text("start\n")
    chmod(tmp_path / "app", 0o755, 0o755, 0o644, 0o755)
    return tmp_path / "app"


def chmod(app, *modes):
    for name, mode in zip(("", "data", "Dockerfile", "start"), modes, strict=True):
        (app / name).chmod(mode)


def packed(app, registry="ghcr.io/acme", **keys):
    """Return the bake target and the modes that the builder gets."""
    build = {**builds.build_of({"context": "app", **keys}, {}, {}), "repository": "web"}
    wanted = images.wanted_images({"web": build}, {}, {}, registry, "1.0", str(app.parent))
    got = received(identified_builds(images.planned_builds(wanted, {}), [], []))
    (target,) = got.targets.values()
    return target, tuple(got.modes[name] for name in ("", "data", "Dockerfile", "start"))


@pytest.mark.parametrize(
    ("given", "sent"),
    [
        pytest.param((0o777, 0o777, 0o666, 0o777), (0o755, 0o755, 0o644, 0o755), id="GitLab"),
        pytest.param((0o755, 0o777, 0o644, 0o755), (0o755, 0o777, 0o644, 0o755), id="on purpose"),
    ],
)
def test_a_world_writable_checkout_is_sent_with_safe_file_modes(app, given, sent):
    chmod(app, *given)
    assert packed(app)[1] == sent


def test_the_source_hash_is_that_of_the_released_version(app):
    """The hash was computed with version 0.1.0."""
    chmod(app, 0o777, 0o777, 0o666, 0o777)
    for keys in ({}, {"provenance": False}, {"provenance": True}):
        assert packed(app, **keys)[0]["tags"] == ["ghcr.io/acme/web:src-53444095b2e0"]


@pytest.mark.parametrize(
    ("value", "attested", "warned"),
    [
        (None, False, False),
        (False, False, False),
        ("false", False, False),
        (True, True, False),
        ("mode=max", True, True),
    ],
)
def test_provenance_is_off_unless_the_file_asks_for_it(app, value, attested, warned):
    expected = None if attested else ["type=provenance,disabled=true"]
    assert packed(app, provenance=value)[0].get("attest") == expected
    assert builds.ignored({"provenance": value}) == ["provenance"] * warned


@pytest.mark.parametrize(
    ("remote", "url"),
    [
        ("git@github.com:Acme/shop.git\n", PAGE),
        ("ssh://git@github.com/Acme/shop.git", PAGE),
        ("https://github.com/Acme/shop/", PAGE),
        ("https://me:token@github.com/Acme/shop.git", PAGE),
        ("https://github.com/other/shop", ""),
        ("https://example.com/github.com/Acme/shop", ""),
        ("", ""),
    ],
)
def test_the_source_url_is_derived_from_a_matching_github_remote(remote, url):
    assert repository_url("ghcr.io/acme/web:1", remote) == url


def test_only_ghcr_gets_the_source_label_and_the_users_own_wins(app):
    assert packed(app)[0]["labels"][LABEL] == PAGE
    assert LABEL not in packed(app, "registry.example.com/acme")[0]["labels"]
    assert packed(app, labels={LABEL: "mine"})[0]["labels"][LABEL] == "mine"
    (app / "Dockerfile").write_text(f"FROM scratch\nLABEL {LABEL}=mine\n")
    assert LABEL not in packed(app)[0]["labels"]
