"""From a stack file's `build` to what the builder gets."""

import io
import json
import os
import random
import shutil
import socketserver
import subprocess
import tarfile
import tempfile
import threading
from http.server import BaseHTTPRequestHandler

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import resolution as images
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.identity import (
    identified_builds,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.references import sources_of
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import definition_of
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from tests.unit.fake_builder import received

DIGEST = "sha256:" + "ab" * 32


class Stack:
    """A folder with one service that is built."""

    def __init__(self, folder, build, files):
        document = {"services": {"web": {"build": build}}, "secrets": {"token": {"file": "token"}}}
        given = {"stack.yml": json.dumps(document), "Dockerfile": "FROM scratch\n", "token": "hush"}
        for name, text in {**given, **files}.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text, encoding="utf-8")
        self.folder, self.read = folder, plain_stacks.read(folder, Definition(), {}).read
        assert self.read.findings == []
        self.build = definition_of(self.read.document, self.read.builds, "shop", str(folder))[
            "build"
        ]

    def planned(self, architectures=("x86_64",), tag="1.0"):
        wanted = images.wanted_images(self.build, {}, {}, "reg:5443", tag, "/")
        return identified_builds(images.planned_builds(wanted, {}, architectures), [], [])[0]

    def sent(self):
        """(the bake target, {path: content} of the files that the builder gets)."""
        got = received([self.planned()], self.read.build_secrets)
        return got.targets["web-1"], got.private | {f"web-1/{p}": c for p, c in got.files.items()}


def test_build_secrets_and_ssh_keys_are_sent_outside_the_context(tmp_path):
    build = {"context": "web", "secrets": [{"source": "token", "target": "npm"}], "ssh": ["git=id"]}
    files = {"web/Dockerfile": "FROM scratch\nRUN --mount=type=ssh,id=git x\n", "id": "a key"}
    stack = Stack(tmp_path, build, files)
    target, sent = stack.sent()
    assert (target["secret"], target["ssh"]) == (["id=npm,src=web-1.secret0"], ["git=web-1.key0"])
    assert (sent["web-1.secret0"], sent["web-1.key0"]) == (b"hush", b"a key")
    assert "hush" not in json.dumps(stack.planned())


def test_an_ssh_agent_that_the_dockerfile_does_not_use_is_ignored(tmp_path):
    assert "ssh" not in Stack(tmp_path, {"ssh": ["default"]}, {}).sent()[0]


@pytest.mark.parametrize(
    ("nodes", "built"),
    [
        (["x86_64"], ["linux/amd64"]),
        (["aarch64", "armv7l"], ["linux/arm64/v8", "linux/arm/v7"]),
        ([], ["linux/amd64", "linux/arm64/v8", "linux/arm/v7"]),
    ],
    ids=["one kind", "two kinds", "unknown"],
)
def test_the_platforms_of_the_nodes_are_built(tmp_path, nodes, built):
    stack = Stack(tmp_path, {"platforms": ["linux/amd64", "linux/arm64/v8", "linux/arm/v7"]}, {})
    assert stack.planned(nodes)["bake"]["target"]["platforms"] == built


@pytest.mark.parametrize(
    ("build", "named"),
    [
        ({"platforms": ["linux/arm64"]}, "build.platforms"),
        ({"ssh": ["default"]}, "build.ssh"),
        ({"ssh": ["default=missing"]}, "build.ssh"),
        ({"additional_contexts": {"lib": "../lib"}}, "build.additional_contexts"),
        ("https://git.example/shop.git#main", "build.context"),
        ("git@git.example:shop.git", "build.context"),
    ],
)
def test_an_unsupported_build_option_is_rejected_with_its_key(tmp_path, build, named):
    stack = Stack(tmp_path, build, {"Dockerfile": "FROM scratch\nRUN --mount=type=ssh x\n"})
    with pytest.raises(ValueError, match=named):
        stack.planned()


@pytest.mark.parametrize("key", ["network", "shm_size", "cache_from", "additional_contexts"])
def test_ignored_build_keys_get_a_lint_finding(tmp_path, key):
    value = ["a=b"] if key in ("cache_from", "additional_contexts") else "1"
    (remark,) = Stack(tmp_path, {key: value}, {}).read.remarks
    assert (remark.rule, key in remark.problem) == ("build-ignored", True)


@pytest.mark.parametrize(
    "build",
    [{"dockerfile": "../Dockerfile"}, {"dockerfile_inline": "FROM scratch\nLABEL a=$${B}\n"}],
    ids=["outside the context", "inline"],
)
def test_a_dockerfile_outside_the_context_is_sent_inline(tmp_path, build):
    files = {"web/page": "", "Dockerfile": "FROM scratch\nLABEL a=${B}\n"}
    target, sent = Stack(tmp_path, {"context": "web", **build}, files).sent()
    assert target["dockerfile-inline"] == "FROM scratch\nLABEL a=$${B}\n"
    assert list(sent) == ["web-1/page"]


def test_labels_and_no_cache_reach_the_bake_target(tmp_path):
    stack = Stack(tmp_path, {"labels": ["team=shop"], "no_cache": True}, {})
    target = stack.sent()[0]
    assert (target["labels"]["team"], target["no-cache"]) == ("shop", True)
    assert stack.planned(tag="1")["seed"] != stack.planned(tag="2")["seed"]


# A Dockerfile; VERSION for a build of a stack file, and for one of definition.yml.
VERSIONS = {
    "a base image": ("ARG VERSION=3.20\nFROM alpine:${VERSION}", None, None),
    "after a BOM": ("\ufeffARG VERSION=3.20\r\nFROM alpine:$VERSION\r\n", None, None),
    "a default in its use": ("ARG VERSION\nFROM alpine:${VERSION:-3.20}", None, None),
    "a download": ("FROM alpine:3.20\nARG VERSION=2.4\nRUN get $VERSION", None, "1.0"),
    "no default": ("FROM alpine:3.20\nARG VERSION", "1.0", "1.0"),
    "a placeholder": ('FROM alpine:3.20\nARG VERSION="dev"', "1.0", "1.0"),
}


@pytest.mark.parametrize(("text", "plain", "defined"), VERSIONS.values(), ids=VERSIONS)
def test_version_is_set_to_the_tag_unless_the_dockerfile_needs_its_default(
    tmp_path, text, plain, defined
):
    stack = Stack(tmp_path, ".", {"Dockerfile": text})
    plans = [stack.planned()]
    stack.build = {"web": {"context": str(tmp_path), "repository": "web"}}
    plans.append(stack.planned())
    assert [one["args"].get("VERSION") for one in plans] == [plain, defined]
    assert [one["bases"] for one in plans] == [["alpine:3.20"]] * 2


@pytest.mark.parametrize(
    ("edited", "known", "changed"),
    [("web/page", True, ["web"]), ("web/notes", True, []), ("web/page", False, [])],
    ids=["a source", "an ignored file", "an image that no node has"],
)
def test_source_changes_under_the_running_tag_are_detected(tmp_path, edited, known, changed):
    files = {"web/Dockerfile": "FROM scratch\nARG VERSION", "web/.dockerignore": "notes"}
    stack = Stack(tmp_path, "web", {**files, "web/page": "one"})
    labels = stack.planned(tag="7")["bake"]["target"]["labels"]
    seeds = [{}, sources_of([{"Labels": labels, "RepoDigests": [f"reg/web@{DIGEST}"]}] * known)]
    running = {"web": f"reg/web:7@{DIGEST}"}
    assert images.changed_sources(stack.build, running, seeds, "/", {}) == []
    (tmp_path / edited).write_text("two")
    assert images.changed_sources(stack.build, running, seeds, "/", {}) == changed


def test_a_forbidden_lookup_is_no_error_for_an_image_that_will_be_built():
    answer = {"name": "reg/web", "tag": "1", "exists": False, "error": "unauthorized"}
    answer["message"] = "unknown: Forbidden"
    assert images.refusals([answer], ["reg/web"], "m1") == []
    assert len(images.refusals([answer], [], "m1")) == 1


@pytest.mark.parametrize(
    ("patterns", "sent"),
    [("\ufefftoken\r\n", set()), ("token\n!.git", {"web-1/.git/HEAD"}), ("", {"web-1/token"})],
    ids=["a BOM", "git by name", "git by default"],
)
def test_ignored_files_and_git_are_not_sent_to_the_builder_by_default(tmp_path, patterns, sent):
    files = Stack(tmp_path, ".", {".dockerignore": patterns, ".git/HEAD": ""}).sent()[1]
    assert {"web-1/token", "web-1/.git/HEAD"} & set(files) == sent


class Builder(BaseHTTPRequestHandler):
    """Stands in for an engine, and notes the files that Docker's classic builder sends."""

    def do_HEAD(self):
        self.send_response(200)
        self.end_headers()

    def do_POST(self):
        body = b""
        while size := int(self.rfile.readline(), 16):
            body += self.rfile.read(size + 2)[:-2]
        with tarfile.open(fileobj=io.BytesIO(body)) as archive:
            self.server.files = {one.name for one in archive if one.isfile()}
        self.do_HEAD()

    def log_message(self, *_args):
        pass


NAMES = ("a", "ab", "b.py", "#c", "!d", "é f")
PIECES = (*NAMES, "*", "**", "*.py", "a*", "**b", "a**", "?", "[ab]", "[!a]*", "[^a]*", ".", "..")


def random_patterns(rng):
    lines = [
        rng.choice(("", "", "", "!", "!", "! ", "/", "./", " ", "//", "\\"))
        + "/".join(rng.choices(PIECES, k=rng.choice((1, 1, 2, 3))))
        + rng.choice(("", "", "/", " ", "\r"))
        for _round in range(rng.randint(1, 5))
    ]
    # A backslash before a letter is a part of Go's regular expressions.
    lines = [one for one in lines if not one.startswith("\\") or one[1] in "#!*"]
    # Unlike BuildKit, the classic builder enters an ignored folder only if an exception names it.
    lines += ["!a/a/none", "!a/x/none", "!x/a/none"]
    return rng.choice(("", "\ufeff")) + "\n".join(lines)


@pytest.mark.skipif(not shutil.which("docker"), reason="Docker's client is the oracle")
def test_dockerignore_selects_the_same_files_as_the_docker_client(tmp_path):
    for folder in ("", "x/", "a/", "a/a/", "a/x/", "x/a/"):
        (tmp_path / folder).mkdir(exist_ok=True)
        for name in NAMES[1:]:
            (tmp_path / folder / name).touch()
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    rng = random.Random(1)
    with (
        tempfile.TemporaryDirectory() as own,
        socketserver.UnixStreamServer(f"{own}/socket", Builder) as server,
    ):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        env = {"DOCKER_HOST": f"unix://{own}/socket", "DOCKER_BUILDKIT": "0", "DOCKER_CONFIG": own}
        try:
            for _round in range(int(os.environ.get("FUZZ_ROUNDS", "60"))):
                text, server.files = random_patterns(rng), None
                (tmp_path / ".dockerignore").write_bytes(text.encode())
                subprocess.run(
                    [shutil.which("docker"), "build", tmp_path],
                    env=env,
                    capture_output=True,
                    check=True,
                )
                ours = {one for one in images.sent_paths(tmp_path) if (tmp_path / one).is_file()}
                assert ours == server.files, repr(text)
        finally:
            server.shutdown()
