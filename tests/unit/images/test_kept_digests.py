"""By default, upstream and base images keep their digests until a typed pull."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import newer_images
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import resolution as images
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.identity import (
    identified_builds,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.references import BASES
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images import auto_tag
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.earlier_builds import (
    LOOKED_UP,
    EarlierBuilds,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.resolved_stack import (
    ResolvedStack,
)

OLD, NEW, OWN = (f"sha256:{digit * 64}" for digit in "123")
RUN = {"image_prefix": "reg.test", "services": [], "force": False, "managed_registry": True}


def answer(reference, digest):
    return {"reference": reference, "digest": digest, "exists": bool(digest), "message": "why"}


@pytest.mark.parametrize(
    ("auto_pull", "asked", "tag", "kept"),
    [
        pytest.param(False, Asked(pull=True, pull_is_default=True), "8", "db job", id="deploy"),
        pytest.param(False, Asked(pull=True), "8", "", id="typed"),
        pytest.param(False, Asked(pull=True, services=["db"]), "8", "job", id="typed-for-one"),
        pytest.param(False, Asked(pull=True, pull_is_default=True), "9", "", id="other-tag"),
        pytest.param(True, Asked(pull=True, pull_is_default=True), "8", "", id="older-project"),
    ],
)
def test_an_upstream_digest_changes_only_on_a_pull_or_a_new_tag(auto_pull, asked, tag, kept):
    definition = Definition(auto_pull=auto_pull, images={"db": f"db:{tag}", "job": f"job:{tag}"})
    current = {"images": {"db": f"db:8@{OLD}"}, "job_images": {"job": f"job:8@{OLD}"}}
    known = stack_inputs("shop", definition, {}, asked, {"current": current}).known
    assert known == {name: f"{name}:8@{OLD}" for name in kept.split()}


def build(folder, text, newest, kept):
    (folder / "Dockerfile").write_text(text)
    wanted = images.wanted_images(
        {"web": {"context": ".", "repository": "web"}}, {}, {}, "r", "1", folder
    )
    plans = images.planned_builds(wanted, {})
    answers = [answer(base, newest) for base in plans[0]["bases"]]
    return identified_builds(plans, answers, [], kept)[0]


@pytest.mark.parametrize(
    ("base", "newest", "label", "context"),
    [
        pytest.param("python:3", OLD, OLD, "", id="unmoved"),
        pytest.param("python:3", NEW, OLD, "python:3", id="moved"),
        pytest.param("python:3", None, OLD, "python:3", id="registry-down"),
        pytest.param("docker.io/library/node:latest", NEW, OLD, "node", id="normalised"),
        pytest.param("python:4", NEW, NEW, "", id="other-tag"),
        pytest.param("node AS node", NEW, "", "", id="would-replace-the-stage"),
        pytest.param(f"python:3@{OWN}", OWN, "", "", id="own-digest"),
    ],
)
def test_a_build_keeps_the_digest_of_its_base_image(tmp_path, base, newest, label, context):
    kept = {"web": dict.fromkeys(("python:3", "node", "docker.io/library/node:latest"), OLD)}
    target = build(tmp_path, f"FROM {base}", newest, kept)["bake"]["target"]
    assert target["labels"][BASES] == (label and f"{base}@{label}")
    assert target.get("contexts") == (
        {context: f"docker-image://{base}@{OLD}"} if context else None
    )


def test_a_moved_base_changes_the_identity_only_of_an_image_that_follows_it(tmp_path):
    def identities(kept):
        builds = (build(tmp_path, "FROM python:3", newest, kept) for newest in (OLD, NEW))
        return {one["image"]["source_hash"] for one in builds}

    assert (len(identities({"web": {"python:3": OLD}})), len(identities({}))) == (1, 2)


class Project:
    """Two built services, and a node that knows the labels of their images."""

    def __init__(self, folder):
        self.folder, self.current, self.facts = folder, {}, {"sources": {}, "bases": {}}
        for name in ("web", "worker"):
            (folder / name).mkdir()
            (folder / name / "Dockerfile").write_text("FROM python:3")

    def stack(self, tag, services=()):
        build = {n: {"context": str(self.folder / n), "repository": n} for n in ("web", "worker")}
        definition = Definition(build=build)
        asked = Asked(tag, services)
        inputs = stack_inputs("shop", definition, {}, asked, {"current": self.current})
        return ResolvedStack(**encode(inputs), definition=definition, folder="stacks/shop")

    def earlier(self, values, **run):
        return EarlierBuilds(SimpleNamespace(**RUN | run), values, [self.facts], self.current)

    def deploy(self, newest, services=(), **values):
        """Return the bases of the images that a deploy builds, by service."""
        earlier = self.earlier(values, services=services)
        tag = auto_tag.of_sources(self.stack("auto"), earlier.bases(self.stack("auto")))
        found = earlier.inputs(self.stack(tag, services), True)
        if unknown := found.get("unknown_bases"):
            looked_up = {LOOKED_UP: {"images": [answer(base, newest) for base in unknown]}}
            return self.deploy(newest, services, **values, **looked_up)
        known = found.get("known", {})
        wanted = images.wanted_images(self.stack(tag).build, {}, known, "reg.test", tag, "/")
        plans, built = images.planned_builds(wanted, {}), {}
        for one in identified_builds(plans, [answer("python:3", newest)], [], found["bases"]):
            key, name, digest = one["key"], one["image"]["name"], one["image"]["source_hash"]
            self.facts["sources"][f"{name}@{digest}"] = one["seed"]
            self.facts["bases"][f"{name}@{digest}"] = label = one["bake"]["target"]["labels"][BASES]
            known[key], built[key] = f"{name}:{tag}@{digest}", label.partition("@")[2]
        self.current = {"tag": tag, "images": known}
        return built


@pytest.fixture
def project(tmp_path):
    made = Project(tmp_path)
    assert made.deploy(OLD) == {"web": OLD, "worker": OLD}
    return made


def test_an_edit_builds_one_image_on_its_old_base(project):
    assert project.deploy(NEW) == {}
    (project.folder / "web/page").write_text("2")
    assert project.deploy(NEW) == {"web": OLD}
    assert project.deploy(NEW) == {}


def test_a_pull_builds_on_the_newer_base_and_later_deploys_stay_there(project):
    assert project.deploy(OLD, pull=True) == {}
    assert project.deploy(NEW, ["web"], pull=True) == {"web": NEW}
    assert project.deploy(NEW) == {}
    assert project.deploy(NEW, pull=True) == {"worker": NEW}
    assert project.deploy(OWN) == {}


def test_a_pull_fails_if_the_registry_does_not_respond(project):
    with pytest.raises(ValueError, match="python:3 cannot be looked up"):
        project.deploy(None, pull=True)


@pytest.mark.parametrize(
    ("tag", "run", "is_running", "name", "expected"),
    [
        pytest.param("1.4", {}, True, "shop", ["web"], id="expired"),
        pytest.param("1.5", {}, True, "shop", None, id="new"),
        pytest.param("1.4", {"force": True}, True, "shop", None, id="forced"),
        pytest.param("1.4", {}, False, "shop", ["web"], id="after-a-teardown"),
        pytest.param("1.4", {}, False, "shop-mr-1", None, id="a-preview-again"),
    ],
)
def test_an_expired_tag_is_not_built_again(project, tag, run, is_running, name, expected):
    project.facts["expired_tags"] = {"web": ["1.4"]}
    project.current = project.current if is_running else {}
    stack = replace(project.stack(tag), name=name)
    assert project.earlier({"tag": tag}, **run).inputs(stack, False).get("expired") == expected


@pytest.mark.parametrize(
    ("auto_pull", "newest", "levels"),
    [
        (False, NEW, ["warning"] * 2),
        (False, OLD, []),
        (False, None, ["notice"] * 2),
        (True, NEW, []),
    ],
)
def test_the_doctor_reports_newer_upstream_and_base_images(auto_pull, newest, levels):
    inputs = {"name": "shop", "auto_pull": auto_pull, "build": {"web": {}}}
    inputs["upstream"] = {"db": "db:8", "pinned": f"other:8@{OWN}"}
    running = {"db": f"db:8@{OLD}", "pinned": f"other:8@{OWN}", "web": f"reg.test/web:1@{OWN}"}
    facts = [{}, {"bases": {f"reg.test/web@{OWN}": f"python:3@{OLD}"}}]
    kept = list(newer_images.kept(inputs, running, facts))
    answers = [answer(one.reference, newest) for one in kept]
    assert [one.level for one in newer_images.findings(kept, answers)] == levels
