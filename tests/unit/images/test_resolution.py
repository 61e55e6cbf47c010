"""Names of images and hashes of their sources."""

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.dockerignore import (
    ignore_patterns,
    is_ignored,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.identity import (
    identified_builds,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.resolution import (
    image_references,
    kept_images,
    path_in_registry,
    planned_builds,
    refusals,
    tree_hash,
    wanted_images,
)

DIGEST = "sha256:" + "ab" * 32

PATHS = {
    "host": ("docker.io/library/redis:8", "library/redis"),
    "host and port": ("198.18.0.1:5000/debian-redis:8.0", "debian-redis"),
    "localhost": ("localhost/a/b", "a/b"),
    "no host": ("library/redis", "library/redis"),
    "one word": ("redis:8", "redis"),
}


@pytest.mark.parametrize(("reference", "path"), PATHS.values(), ids=PATHS)
def test_the_repository_path_excludes_the_registry_and_the_tag(reference: str, path: str) -> None:
    assert path_in_registry(reference) == path


IGNORED = {
    "a file": ("tests", "tests", True),
    "below a folder": ("tests/test_x.py", "tests", True),
    "not by a part of a name": ("mytests/x", "tests", False),
    "a star stays within one name": ("a/x.pyc", "*.pyc", False),
    "anywhere": ("a/b/x.pyc", "**/*.pyc", True),
    "anywhere, at the top too": ("x.pyc", "**/*.pyc", True),
    "anywhere, a folder": ("a/__pycache__/x", "**/__pycache__", True),
    "only at the top": ("a/README.md", "README.md", False),
    "a list of what is let in": ("a.py", "*\n!*.py", False),
    "a list of what is let in, the rest": ("a.txt", "*\n!*.py", True),
    "two stars in the middle": ("a/b/c/x.pyc", "a/**/x.pyc", True),
    "two stars in the middle, no folder": ("a/x.pyc", "a/**/x.pyc", True),
    "two stars at the end": ("a/b/c", "a/**", True),
    "let in below two stars": ("a/b/keep", "a\n!a/**/keep", False),
    "one character": ("ab", "a?", True),
    "one character is not a slash": ("a/b", "a?b", False),
    "a class": ("a1", "a[0-9]", True),
    "not in a class, as Go writes it": ("ab", "a[^0-9]", True),
    "a star that is meant": ("a*", "a\\*", True),
    "a star that is meant is no other": ("ab", "a\\*", False),
    "from the top": ("x/a", "/a", False),
    "a folder that is let in": ("templates/a.html", "*\n!templates/", False),
    "let in and left out again": ("templates/a.pyc", "*\n!templates\n**/*.pyc", True),
    "a comment": ("a.py", "# a.py\n\n", False),
}


@pytest.mark.parametrize(("path", "dockerignore", "ignored"), IGNORED.values(), ids=IGNORED)
def test_dockerignore_patterns_match_as_in_docker(
    path: str, dockerignore: str, ignored: bool
) -> None:
    assert is_ignored(path, ignore_patterns(dockerignore)) is ignored


@pytest.fixture
def context(tmp_path: Path) -> Path:
    folder = tmp_path / "app"
    (folder / "tests").mkdir(parents=True)
    (folder / "Dockerfile").write_text("FROM scratch\n")
    (folder / ".dockerignore").write_text("tests\n")
    (folder / "a.py").write_text("1")
    (folder / "tests" / "t.py").write_text("1")
    return folder


def _edit(folder: Path) -> None:
    (folder / "a.py").write_text("2")


def _rename(folder: Path) -> None:
    (folder / "a.py").rename(folder / "b.py")


def _make_executable(folder: Path) -> None:
    (folder / "a.py").chmod(0o755)


def _edit_ignored(folder: Path) -> None:
    (folder / "tests" / "t.py").write_text("2")


def _edit_dockerfile(folder: Path) -> None:
    (folder / ".dockerignore").write_text("tests\nDockerfile\n")
    (folder / "Dockerfile").write_text("FROM scratch\nLABEL patched=yes\n")


def _delete(folder: Path) -> None:
    (folder / "a.py").unlink()


def _link(folder: Path) -> None:
    (folder / "current").symlink_to("nowhere")


def _commit(folder: Path) -> None:
    (folder / ".git").mkdir()
    (folder / ".git" / "HEAD").write_text("x")


def _compile(folder: Path) -> None:
    (folder / "__pycache__").mkdir()
    (folder / "__pycache__" / "a.pyc").write_text("x")


def _flip(file: Path, bit: int) -> None:
    file.chmod(file.stat().st_mode ^ bit)


EDITS = {
    "content": (_edit, True),
    "name": (_rename, True),
    "mode": (_make_executable, True),
    "the Dockerfile": (_edit_dockerfile, True),
    "who may read": (lambda folder: _flip(folder / "a.py", 0o004), True),
    "another umask": (lambda folder: _flip(folder / "a.py", 0o020), False),
    "an empty folder": (lambda folder: (folder / "uploads").mkdir(), True),
    "deleted": (_delete, True),
    "a link": (_link, True),
    "history": (_commit, False),
    "an ignored file": (_edit_ignored, False),
    "what Python leaves": (_compile, False),
}


@pytest.mark.parametrize(("edit", "changes"), EDITS.values(), ids=EDITS)
def test_the_tree_hash_changes_only_with_edits_that_affect_the_build(
    context: Path, edit: object, changes: bool
) -> None:
    before = tree_hash(context)
    edit(context)  # type: ignore[operator]
    assert (tree_hash(context) != before) is changes


def test_an_ignored_dockerfile_still_changes_the_tree_hash(context: Path) -> None:
    (context / ".dockerignore").write_text("**\n!*.py\n")  # as app/ has it
    before = tree_hash(context)
    (context / "Dockerfile").write_text("FROM scratch\nLABEL patched=yes\n")
    assert tree_hash(context) != before


def test_a_checkout_below_a_hidden_folder_is_hashed(tmp_path: Path) -> None:
    folder = tmp_path / ".git" / "app"
    folder.mkdir(parents=True)
    (folder / "Dockerfile").write_text("FROM scratch\n")
    before = tree_hash(folder)
    (folder / "a.py").write_text("1")
    assert tree_hash(folder) != before


def test_the_tree_hash_covers_the_dockerfile_and_uses_its_own_ignore_file(context: Path) -> None:
    """A changed Dockerfile gives a new image, even if .dockerignore lists it."""
    (context / ".dockerignore").write_text("Dockerfile\na.py\n")
    (context / "a.py").write_text("1")
    before = tree_hash(context, "./Dockerfile")
    (context / "Dockerfile").write_text("FROM scratch\nLABEL patched=yes\n")
    patched = tree_hash(context, "./Dockerfile")
    assert patched != before
    # A list for this Dockerfile alone, in which a.py is not.
    (context / "Dockerfile.dockerignore").write_text("x\n")
    own = tree_hash(context)
    (context / "a.py").write_text("2")
    assert tree_hash(context) != own


def test_another_dockerfile_in_the_same_context_gives_another_hash(context: Path) -> None:
    (context / ".dockerignore").write_bytes(b"# caf\xe9\n")
    (context / "Dockerfile.prod").write_text("FROM scratch\n")
    assert tree_hash(context, "Dockerfile.prod") != tree_hash(context)


def test_patterns_are_cleaned_as_docker_cleans_them() -> None:
    assert not is_ignored("src/a.py", ignore_patterns("*\n!src/."))


def test_a_context_without_a_dockerfile_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(ValueError, match="there is no Dockerfile"):
        tree_hash(tmp_path)


def test_wanted_images_lists_built_and_upstream_images_but_no_known_ones(context: Path) -> None:
    wanted = wanted_images(
        build={"page": {"context": "app", "repository": "shop/page"}, "kept": {}},
        upstream={"redis": "docker.io/library/redis:8.0"},
        known={"kept": "x"},
        registry="reg:5443",
        tag="1.0",
        sources=str(context.parent),
        load=False,
    )
    assert [
        (one["key"], one["image"]["name"], one["image"]["tag"], one["built"]) for one in wanted
    ] == [
        ("page", "reg:5443/shop/page", "1.0", True),
        ("redis", "docker.io/library/redis", "8.0", False),
    ]
    assert wanted[0]["context"] == str(context)


def test_wanted_images_does_not_need_the_sources_to_exist(tmp_path: Path) -> None:
    build = {"page": {"context": "nowhere", "repository": "shop/page"}}
    wanted = wanted_images(build, {}, {}, "reg:5443", "1.0", str(tmp_path))
    assert [one["key"] for one in wanted] == ["page"]


PYTHON = "docker.io/library/python:3.13-slim"


def missing(context: Path, tag: str = "2.0") -> list[dict[str, Any]]:
    build = {"page": {"context": context.name, "repository": "shop/page"}}
    return wanted_images(build, {}, {}, "reg:5443", tag, str(context.parent))


def based(digest: str | None, reference: str = PYTHON) -> dict[str, Any]:
    return {"reference": reference, "exists": digest is not None, "digest": digest}


def identity(
    context: Path,
    digest: str | None = DIGEST,
    args: dict[str, Any] | None = None,
    tag: str = "2.0",
    local: tuple[dict[str, Any], ...] = (),
) -> str | None:
    """What the build would be called; None when it cannot be called anything."""
    plans = planned_builds(missing(context, tag), args or {})
    found = identified_builds(plans, [based(digest, base) for base in plans[0]["bases"]], local)
    return found[0]["image"].get("source_hash")  # type: ignore[no-any-return]


@pytest.fixture
def python(context: Path) -> Path:
    (context / "Dockerfile").write_text(f"ARG BASE={PYTHON}\nFROM $BASE\nARG COLOUR=red\n")
    return context


COPY = {"Id": "sha256:" + "11" * 32, "RepoTags": ["python:3.13-slim"]}
OTHER: dict[str, tuple[dict[str, Any], bool]] = {
    "nothing": ({}, False),
    "a patched base image": ({"digest": "sha256:" + "cd" * 32}, True),
    "another base image": ({"args": {"BASE": "python:3.14-slim"}}, True),
    "another argument": ({"args": {"COLOUR": "blue"}}, True),
    "an argument that the Dockerfile does not know": ({"args": {"SIZE": "1"}}, False),
    "a tag that the Dockerfile does not know": ({"tag": "3.0"}, False),
    "no registry, but a copy": ({"digest": None, "local": (COPY,)}, True),
}


@pytest.mark.parametrize(("change", "other"), OTHER.values(), ids=OTHER)
def test_the_source_hash_changes_with_the_base_and_declared_arguments(
    python: Path, change: dict[str, Any], other: bool
) -> None:
    before = identity(python)
    after = identity(python, **change)
    assert before
    assert after
    assert (before != after) is other


def test_the_tag_changes_the_source_hash_if_the_dockerfile_uses_version(python: Path) -> None:
    with (python / "Dockerfile").open("a") as file:
        file.write("ARG VERSION\nENV VERSION=$VERSION\n")
    assert identity(python, tag="2.0") != identity(python, tag="3.0")


def test_an_image_with_an_unknown_base_has_no_source_hash(python: Path) -> None:
    assert identity(python, digest=None) is None


@pytest.mark.parametrize(("digest", "pull"), [(DIGEST, True), (None, False)], ids=["has", "lacks"])
def test_the_base_image_is_pulled_only_if_the_registry_has_it(
    python: Path, digest: str | None, pull: bool
) -> None:
    plans = planned_builds(missing(python), {})
    assert plans[0]["bases"] == [PYTHON]
    assert plans[0]["args"] == {"VERSION": "2.0"}
    found = identified_builds(plans, [based(digest)], [COPY])
    assert found[0]["bake"]["target"]["pull"] is pull


def test_the_bake_target_has_escaped_arguments_labels_and_the_source_tag(python: Path) -> None:
    wanted = [{**missing(python)[0], "target": "small"}]
    (build,) = identified_builds(
        planned_builds(wanted, {"MOTTO": "${HOME} costs 5$", "DEBUG": True}), [based(DIGEST)], []
    )
    source = f"src-{build['image']['source_hash']}"
    assert build["bake"]["name"] == f"{build['key']}-1"  # a failed build is told by it
    assert build["bake"]["target"] == {
        "context": build["bake"]["name"],
        "args": {"MOTTO": "$${HOME} costs 5$", "DEBUG": "true", "VERSION": "2.0"},
        "labels": {
            "org.opencontainers.image.version": "2.0",
            "org.opencontainers.image.revision": source,
            "monsterstack.swarm.sources": build["seed"],
        },
        "tags": [f"reg:5443/shop/page:{source}"],
        "pull": True,
        "attest": ["type=provenance,disabled=true"],
        "target": "small",
    }


def test_an_invalid_dockerfile_is_rejected_with_its_image_and_folder(context: Path) -> None:
    (context / "Dockerfile").write_text("ARG BASE\nFROM $BASE\n")
    with pytest.raises(ValueError, match=r"page \(.*app\): FROM \$BASE: names no image"):
        planned_builds(missing(context), {})


def test_images_loaded_from_an_archive_are_named_in_our_registry() -> None:
    wanted = wanted_images({}, {"redis": "docker.io/library/redis"}, {}, "reg:5443", "1", ".", True)
    assert [(one["image"]["name"], one["image"]["tag"]) for one in wanted] == [
        ("reg:5443/library/redis", "latest")
    ]


def test_each_service_gets_the_reference_of_its_own_name_and_tag() -> None:
    """Services with postgres:15 and postgres:16 each keep their own tag."""
    images = {"a": ("reg/a", "1"), "old": ("db", "15"), "new": ("db", "16"), "b": ("reg/b", "1")}
    wanted: list[dict[str, Any]] = [
        {"key": k, "image": {"name": name, "tag": tag}} for k, (name, tag) in images.items()
    ]
    found = [
        {**one["image"], "ref": f"{one['image']['name']}:{one['image']['tag']}@{DIGEST}"}
        for one in wanted[:3]
    ]
    answers = [*found, {"name": "reg/b", "tag": "1", "ref": None}]
    assert image_references(wanted, answers) == {
        "a": f"reg/a:1@{DIGEST}",
        "old": f"db:15@{DIGEST}",
        "new": f"db:16@{DIGEST}",
        "b": "reg/b:1",
    }
    pushed = {"name": "reg/b", "tag": "1", "ref": f"reg/b:1@{DIGEST}"}
    assert image_references(wanted, [*answers, pushed])["b"] == f"reg/b:1@{DIGEST}"


def test_an_explicit_digest_overrides_the_current_digest_of_the_tag() -> None:
    """A digest in the stack file is deployed, even if the tag now points to another image."""
    upstream = {"web": f"nginx@{DIGEST}"}
    (wanted,) = wanted_images({}, upstream, {}, "reg", "1", ".")
    assert wanted["image"] == {"name": "nginx", "tag": "latest", "digest": DIGEST}
    tag = {"name": "nginx", "tag": "latest", "ref": f"nginx:latest@{DIGEST[:-1]}0"}
    assert image_references([wanted], [tag]) == upstream, "as it is written"
    other = f"nginx:latest@{DIGEST[:-1]}0"
    assert not kept_images({"web": other}, "1", "1", [], upstream)
    assert kept_images({"web": f"nginx:latest@{DIGEST}"}, "1", "1", [], upstream)


RUNNING = {"page": f"reg/page:1@{DIGEST}", "redis": f"redis:8.0@{DIGEST}"}
KEPT = {
    "the same again": ("1", {"redis": "redis:8.0"}, {"page", "redis"}),
    "a new release": ("2", {"redis": "redis:8.0"}, {"redis"}),
    "another upstream tag": ("1", {"redis": "redis:8.2"}, {"page"}),
    "no longer part of the stack": ("1", {}, {"page"}),
    "another image": ("1", {"redis": "example.com/redis:8.0"}, {"page"}),
}


@pytest.mark.parametrize(("tag", "upstream", "kept"), KEPT.values(), ids=KEPT)
def test_running_images_are_kept_while_their_name_and_tag_are_unchanged(
    tag: str, upstream: dict[str, str], kept: set[str]
) -> None:
    assert set(kept_images(RUNNING, "1", tag, ["page"], upstream)) == kept


HUB_NAMES = ("redis:8.0", "docker.io/library/redis:8.0", "library/redis:8.0")


@pytest.mark.parametrize("wanted", HUB_NAMES)
def test_an_image_of_docker_hub_is_kept_by_the_name_that_the_stack_gives_it(wanted: str) -> None:
    # Docker's client (28.2) writes redis:8.0@sha256:… into the service for each of them.
    kept = kept_images(RUNNING, "1", "1", [], {"redis": wanted})
    assert kept == {"redis": f"{wanted}@{DIGEST}"}


LOADED = {
    "from our registry": (f"reg:5443/library/redis:8.0@{DIGEST}", {"redis"}),
    "from elsewhere": (f"docker.io/library/redis:8.0@{DIGEST}", set()),
    "another tag": (f"reg:5443/library/redis:7.4@{DIGEST}", set()),
}


@pytest.mark.parametrize(("running", "kept"), LOADED.values(), ids=LOADED)
def test_a_loaded_image_is_kept_only_with_our_registry_and_the_same_tag(
    running: str, kept: set[str]
) -> None:
    upstream = {"redis": "docker.io/library/redis:8.0"}
    assert set(kept_images({"redis": running}, "1", "1", [], upstream, load=True)) == kept


def test_a_reference_without_digest_is_not_kept() -> None:
    running = {"page": "reg/page:1"}
    assert kept_images(running, "1", "1", ["page"], {}) == {}
    assert kept_images(running, "1", "1", ["page"], {}, unpinned=True) == running


NAMED: dict[str, tuple[str, bool, list[str], set[str]]] = {
    "nothing named": ("2", False, [], {"page", "art"}),
    "the running tag, named": ("2", True, [], {"page"}),
    "a new tag, named": ("3", True, [], set()),
    "a new tag for one": ("3", True, ["art"], {"page"}),
    "the tag that one has already": ("2", True, ["page"], {"page", "art"}),
}


@pytest.mark.parametrize(("tag", "asked", "only", "kept"), NAMED.values(), ids=NAMED)
def test_a_release_with_mixed_tags_keeps_images_unless_a_tag_is_passed(
    tag: str, asked: bool, only: list[str], kept: set[str]
) -> None:
    running = {"page": f"reg/page:2@{DIGEST}", "art": f"reg/art:1@{DIGEST}"}
    found = kept_images(running, "2", tag, ["page", "art"], {}, asked=asked, only=only)
    assert set(found) == kept


def test_a_new_tag_of_the_stacks_files_is_released_with_the_newer_images() -> None:
    running = {"page": f"reg/page:1@{DIGEST}"}
    assert not kept_images(running, "1", "2", ["page"], {}, pull=True)


def test_an_image_left_at_an_older_tag_is_kept_when_no_tag_is_passed() -> None:
    """After `-e tag=2 -e services=page`, a run without a tag does not build art as 2."""
    running = {"page": f"reg/page:2@{DIGEST}", "art": f"reg/art:1@{DIGEST}"}
    assert set(kept_images(running, "2", "2", ["page", "art"], {}, pull=True)) == {"art"}


def answer(name: str, error: str | None = None, **more: Any) -> dict[str, Any]:
    return {"name": name, "tag": "9", "exists": error is None, "error": error, **more}


REFUSALS: dict[str, tuple[list[dict[str, Any]], list[str], list[str]]] = {
    "all there": ([answer("reg:5/page")], [], []),
    "missing, may be built": ([answer("reg:5/page", "not_found")], ["reg:5/page"], []),
    "a hosted repository before its first push": (
        [answer("docker.io/a/page", "unauthorized", message="denied: requested access is denied")],
        ["docker.io/a/page"],
        [],
    ),
    "missing": (
        [answer("reg:5/page", "not_found", tags=["1.0", "2.0"]), answer("reg:5/art", "not_found")],
        [],
        [
            "reg:5/page has no tag 9; it has 1.0, 2.0.",
            "reg:5/art has no tag 9.",
            "Name an existing tag, or remove build=false to build it.",
        ],
    ),
    "missing, of somebody else": (
        [answer("student/page", "not_found", tags=["1.0"])],
        [],
        ["student/page has no tag 9; it has 1.0.", "Name an existing tag."],
    ),
    "a digest that went": (
        [answer("redis", "not_found", tags=["9"], by_digest=True)],
        [],
        [
            "redis does not have the digest that the stack's files name. Write one that is there, "
            "or leave the digest out."
        ],
    ),
    "never pushed": (
        [answer("reg:5/page", "not_found", tags=[])],
        [],
        [
            "reg:5/page has no tag 9; it has no tag at all.",
            "Name an existing tag, or remove build=false to build it.",
        ],
    ),
    "a registry that is down, named once": (
        [answer(f"reg:5/{name}", "unreachable", message="no route") for name in ("page", "art")],
        ["reg:5/page"],
        [
            "reg:5 does not respond to m1 (no route). Check its name, its certificate and the "
            "network."
        ],
    ),
    "Docker Hub's limit, named once": (
        [answer(name, "rate_limited", message="toomanyrequests") for name in ("redis", "nginx")],
        [],
        [
            "docker.io has rate-limited m1 (toomanyrequests). Wait and run it again, or add a "
            "login under `registries` in the inventory: anonymous pulls are counted by IP address, "
            "which others may share."
        ],
    ),
    "a misspelt name": (
        [answer("ngnix", "unauthorized", message="denied: requested access is denied")],
        [],
        [
            "ngnix:9: there is no such image, or it is private. Check its name. If a Dockerfile of "
            "the project makes it, add `build: .` to its service. A private image "
            "needs a login that may read it: under `registries` in the inventory, or "
            "registry_user and registry_password for the cluster's registry."
        ],
    ),
    "a login that is refused": (
        [answer("reg:5/page", "unauthorized")],
        ["reg:5/page"],
        [
            "reg:5 rejects the login for reg:5/page:9. Check registry_user and registry_password, "
            "or registries for a registry that is not the cluster's."
        ],
    ),
}


@pytest.mark.parametrize(("answers", "may", "expected"), REFUSALS.values(), ids=REFUSALS)
def test_failed_image_lookups_are_reported_with_a_remedy(
    answers: list[dict[str, Any]], may: list[str], expected: list[str]
) -> None:
    assert refusals(answers, may, "m1", ["reg:5/page", "reg:5/art"]) == expected
