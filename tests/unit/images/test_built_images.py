"""An image is built once, also if its first release is rejected or two stacks need it."""

import fcntl
import os
import subprocess
import sys

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import progress
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    built_images,
    interruption,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.pushing import Upload
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.removal import (
    in_order,
    own_names,
)
from tests.unit.images import test_supply
from tests.unit.images.test_supply import WEB, services
from tests.unit.stand_ins import PROJECT

project = test_supply.project
SECRET = {"secrets": [{"id": "t", "source": "t"}]}


def of_staging(**keys):
    return {"stack": "staging", "build": {"web": {"context": "app", "repository": "s/web", **keys}}}


def pushed(project):
    return [name for name, _login in project.pushes]


def records(project):
    return list((project.folder / built_images.FOLDER).iterdir())


def test_a_rejected_release_pushes_nothing_and_the_next_only_pushes(project):
    before = dict(project.registry)
    assert project.deploy(tag="1", defers_push=True) == []
    assert (len(project.baked), project.registry) == (1, before)
    assert project.deploy(tag="1") == []
    assert (project.baked, {project.registry[f"{WEB}:1"]}) == ([], project.image_ids)


@pytest.mark.parametrize(
    "change",
    [
        lambda project: project.write({"page": "edited meanwhile"}),
        lambda project: project.registry.update({"base:1": test_supply.TWO}),
        lambda project: (project.image_ids.clear(), project.local.clear()),
    ],
    ids=["other sources", "another base", "a pruned image"],
)
def test_a_release_builds_again_if_a_rejected_ones_image_is_not_its_own(project, change):
    assert project.deploy(tag="1", defers_push=True) == []
    rejected = set(project.image_ids)
    change(project)
    assert project.deploy(tag="1") == []
    project.assert_built_from_the_sources()
    assert project.registry[f"{WEB}:1"] not in rejected


@pytest.mark.parametrize(
    ("base", "keys"),
    [
        ("unknown:1", {}),
        ("base:1", {"provenance": True}),
        ("base:1", {"platforms": ["linux/amd64", "linux/arm64"]}),
    ],
)
def test_an_image_that_the_engine_may_not_hold_is_left_to_bake(project, base, keys):
    project.write({"Dockerfile": f"FROM {base}\n"})
    assert project.deploy(tag="1", build=services("web", **keys)) == []
    assert (len(project.baked), pushed(project)) == (1, [f"{WEB}:1"])


def test_bake_pushes_if_it_has_named_no_image_of_the_engine(project):
    project.has_metadata = False
    assert project.deploy(tag="1") == []
    assert (f"{WEB}:1" in project.registry, pushed(project)) == (True, [f"{WEB}:1"])


def test_staging_gets_the_image_that_production_has_built(project):
    assert project.deploy(tag="1") == project.deploy(tag="1", **of_staging()) == []
    assert project.baked == []
    assert project.registry["reg.test/s/web:1"] == project.registry[f"{WEB}:1"]


@pytest.mark.parametrize(
    "other",
    [
        {"tag": "2"},
        {"secrets": {"t": "staging's"}},
        {"build_args": {"A": "staging's"}},
        of_staging(labels={"a": "b"}, **SECRET),
    ],
    ids=["its tag", "a secret", "an argument", "a label"],
)
def test_staging_builds_its_own_image_if_anything_differs(project, other):
    common = {"tag": "1", "secrets": {"t": "hush"}}
    assert project.deploy(build=services("web", **SECRET), **common) == []
    assert project.deploy(**common | of_staging(**SECRET) | other) == []
    assert len(project.baked) == 1


def test_a_call_waits_for_the_one_that_builds_the_same_image(project, monkeypatch):
    assert project.deploy(tag="1", defers_push=True) == []
    (record,) = records(project)
    image, pushed_while_waiting = record.read_text(), []
    with record.open("w") as other_call:
        fcntl.flock(other_call, fcntl.LOCK_EX)

        def end_other_call(text):
            if text.startswith("waiting"):
                pushed_while_waiting.append(list(project.pushes))
                other_call.write(image)
                other_call.close()

        monkeypatch.setattr(progress, "status", end_other_call)
        assert project.deploy(tag="1", **of_staging()) == []
    assert (pushed_while_waiting, project.baked) == ([[]], [])


def test_a_later_build_removes_the_old_image_of_a_rejected_run(project):
    assert project.deploy(tag="released") == []
    released = set(project.image_ids)
    project.write({"page": "rejected"})
    assert project.deploy(defers_push=True) == []
    for record in records(project):
        os.utime(record, (0, 0))
    project.write({"page": "next"})
    assert project.deploy(tag="next") == []
    assert project.image_ids == {*released, project.registry[f"{WEB}:next"]}
    assert len(records(project)) == 1


def test_an_interrupted_build_pushes_nothing(project):
    project.while_building = lambda: setattr(project, "is_gone", True)
    assert "interrupted" in project.deploy()[0]
    assert (project.local, list(project.registry)) == ({}, ["base:1"])


def test_a_failed_push_is_reported_and_gives_no_tag(project):
    project.push_error = "no space left on device"
    assert project.deploy()[1:] == [project.push_error]
    assert list(project.registry) == ["base:1"]


@pytest.mark.parametrize(("address", "user"), [("reg.test", "ci"), ("other.test", "ann")])
def test_a_push_uses_the_push_login_only_at_its_registry(project, address, user):
    project.config["auths"] = {"reg.test": {"auth": "YW5uOnB3"}}  # ann:pw
    assert project.deploy(push_login={"address": address, "username": "ci", "password": "t"}) == []
    assert {login["username"] for _name, login in project.pushes} == {user}


def test_a_push_counts_the_bytes_of_all_layers_that_it_sends():
    def pushing(layer, current, total):
        detail = {"current": current, "total": total}
        return {"status": "Pushing", "id": layer, "progressDetail": detail}

    upload = Upload("web")
    statuses = [
        ({"status": "Layer already exists", "id": "a", "progressDetail": {}}, ""),
        (pushing("b", 5_500_000, 60_000_000), ": 5.5 of 60.0 MB"),
        (pushing("c", 2_100_000, 2_000_000), ": 7.5 of 62.0 MB"),
        ({"status": "Pushed", "id": "b", "progressDetail": {}}, ": 62.0 of 62.0 MB"),
    ]
    for message, status in statuses:
        assert upload.read(message) == f"pushing web{status}"


def test_a_build_is_ended_when_nobody_reads_the_modules_output():
    follow = "follow(['sleep', '600'], print, '.')[0]"
    code = f"import os; from {interruption.__name__} import follow; os._exit(-{follow})"
    reader, writer = os.pipe()
    os.close(reader)
    done = subprocess.run(
        [sys.executable, "-c", code], cwd=PROJECT / "collections", stdout=writer, check=False
    )
    os.close(writer)
    assert done.returncode == 15  # SIGTERM


def test_a_retired_image_keeps_the_names_of_another_stack():
    own = ["r/shop/web:1", "r/shop/web@sha256:1", "r/shop/migrate:src-1"]
    assert own_names("r/shop/web@sha256:1", [*own, "r/shop-staging/web:1"]) == own


@pytest.mark.parametrize(("digest", "goes"), [("1", True), ("2", False)], ids=["same", "other"])
def test_the_last_stack_that_retires_a_digest_removes_all_its_names(digest, goes):
    own = ["r/shop/web:src-1", "r/shop/web@sha256:1"]
    other = ["r/shop-staging/web:src-1", f"r/shop-staging/web@sha256:{digest}"]
    assert own_names(own[1], [*own, *other]) == (own + other if goes else own)


def test_the_retired_repositorys_source_tag_is_the_last_tag_to_go():
    names = ["r/b/web:src-1", "r/b/web@sha256:1", "r/a/web:v1", "r/a/web:src-1", "r/a/web@sha256:1"]
    assert in_order("r/a/web@sha256:1", sorted(names)) == names
