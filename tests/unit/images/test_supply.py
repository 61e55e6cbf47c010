"""The supply of images, from the role's inputs to the registry's tags."""

import base64
import os
import random
import shutil
import subprocess
import sys
import tracemalloc
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    context_copy,
    context_store,
    interruption,
    supply,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.build_sources import Memory
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.request import (
    ImageInputs,
    ImageRequest,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.supply_calls import (
    SupplyError,
    exchange,
)
from tests.unit.fake_builder import Builder
from tests.unit.stand_ins import PROJECT

ONE, TWO = (f"sha256:{digit * 64}" for digit in "12")
WEB = "reg.test/web"


def services(*names, **keys):
    return {name: {"context": "app", "repository": name, **keys} for name in names}


class Project(Builder):
    """A folder `app` on the controller, and its builder."""

    def __init__(self, root):
        super().__init__(root / "builder")
        self.root, self.app, self.number = root, root / "app", 0
        self.registry["base:1"] = ONE
        self.write({"Dockerfile": "FROM base:1\n", "page": "one", "lib/a": "a", "lib/b": "b"})

    def write(self, files):
        for name, content in files.items():
            (self.app / name).parent.mkdir(parents=True, exist_ok=True)
            (self.app / name).write_bytes(content.encode() if isinstance(content, str) else content)

    def deploy(self, dry=False, secrets=None, checks_logins=False, defers_push=False, **inputs):
        """Supply the next tag, and return the lines of the rejection."""
        self.number += 1
        self.asked, self.baked, self.sent = [], [], []
        given = {"tag": str(self.number), "build": services("web"), "stack": "shop", **inputs}
        values = ImageInputs("reg.test", str(self.root), str(self.folder), **given)
        request = ImageRequest(values, lambda: secrets or {}, dry)
        try:
            order = replace(request.order(checks_logins), defers_push=defers_push)
            self.outcome = exchange(order, request.sources, Memory("m1"), self.call)
        except SupplyError as error:
            return error.result["findings"]
        self.resolved = request.resolved(self.outcome.images)
        return request.rejection(self.outcome.images, self.outcome.pushed, "m1")

    def assert_built_from_the_sources(self, *without):
        files = [path for path in self.app.rglob("*") if path.is_file() and not path.is_symlink()]
        expected = {str(path.relative_to(self.app)): path.read_bytes() for path in files}
        assert self.baked[0].files == {n: c for n, c in expected.items() if n not in without}

    @property
    def copies(self):
        return sorted(one for one in self.folder.glob("monsterstack-contexts/*/*") if one.is_dir())


@pytest.fixture
def project(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return Project(tmp_path)


@pytest.fixture
def large(project):
    """A project of 2 MB that was deployed once."""
    project.write({"assets": random.Random(1).randbytes(2 * 2**20)})
    assert project.deploy() == []
    return project


def test_an_edit_for_three_services_builds_once_and_uploads_under_one_percent(large):
    large.write({"page": "two"})
    assert large.deploy(build=services("web", "worker", "zeal")) == []
    (sent,), (baked,) = large.sent, large.baked
    assert 0 < sent < 2 * 2**20 / 100
    assert (len(baked.targets), len(set(large.registry.values()))) == (1, 3)  # base, old and new
    large.assert_built_from_the_sources()
    assert large.resolved == {
        name: f"reg.test/{name}:2@{large.registry[f'reg.test/{name}:2']}"
        for name in ("web", "worker", "zeal")
    }


@pytest.mark.parametrize(
    "keys", [{"target": "dev"}, {"args": {"A": "1"}}, {"secrets": [{"id": "t", "source": "t"}]}]
)
def test_different_builds_share_only_their_context(project, keys):
    build = services("web") | services("worker", **keys)
    assert project.deploy(build=build, secrets={"t": "hush"}) == []
    first, second = project.baked[0].targets.values()
    assert first["context"] == second["context"]


def test_a_context_keeps_its_name_when_only_a_later_service_is_built(large):
    large.write({"page": "two"})
    assert large.deploy(build=services("web", "worker"), known={"web": f"{WEB}:1@{ONE}"}) == []
    assert (len(large.sent), len(large.copies)) == (1, 1)


def test_the_same_sources_only_get_another_tag(project):
    assert project.deploy() == project.deploy() == []
    assert project.baked == []
    assert project.registry[f"{WEB}:2"] == project.registry[f"{WEB}:1"]


def test_an_existing_tag_stays_and_needs_no_sources(project):
    project.registry[f"{WEB}:1"] = ONE
    assert project.deploy(tag="1") == []
    shutil.rmtree(project.app)
    assert project.deploy(tag="1") == []
    assert (project.resolved, project.asked) == ({"web": f"{WEB}:1@{ONE}"}, [f"{WEB}:1"])
    assert not project.outcome.pushed


def test_a_tag_that_another_run_pushes_during_the_build_stays(project):
    project.while_building = lambda: project.registry.update({f"{WEB}:1": TWO})
    assert project.deploy() == []
    assert project.resolved == {"web": f"{WEB}:1@{TWO}"}


@pytest.mark.parametrize("fault", [{"is_gone": True}, {"exit_code": 1}], ids=str)
@pytest.mark.parametrize("base", ["base:1", "unknown:1"])
def test_an_interrupted_or_failed_build_leaves_no_release_tag(project, fault, base):
    project.write({"Dockerfile": f"FROM {base}\n"})
    vars(project).update(fault)
    assert project.deploy()
    assert len(project.baked) == 1
    assert f"{WEB}:1" not in project.registry


def test_a_failed_builds_log_has_no_argument_secret_or_password(project):
    project.exit_code = 1
    project.failure_log = (
        'RUN test -n "made-up-token" && false\nPIN=12 hush-hush\nhttps://ann:pass@git.test step 12'
    )
    args = {"NPM_TOKEN": "made-up-token", "PIN": "12"}
    build = services("web", args=args, secrets=[{"id": "t", "source": "t"}])
    assert project.deploy(build=build, secrets={"t": "hush-hush\n"})[1:] == [
        'RUN test -n "********" && false',
        "PIN=******** ********",
        "https://ann:********@git.test step 12",
    ]


def test_a_long_build_is_tagged_by_a_further_call(project, monkeypatch):
    monkeypatch.setattr(supply, "CONFIRM_AFTER_SECONDS", 0)
    seen, call = [], project.call
    project.call = lambda *args: seen.append(f"{WEB}:1" in project.registry) or call(*args)
    assert project.deploy() == []
    assert (seen, len(project.baked)) == ([False, False], 1)
    assert f"{WEB}:1" in project.registry


@pytest.mark.parametrize("is_closed", [True, False])
def test_a_module_detects_that_the_controller_has_disconnected(is_closed):
    # The child makes the pipe, because a fork in another test's thread could keep its reader open.
    code = f"""
import os
from {interruption.__name__} import is_controller_gone
reader, writer = os.pipe()
os.dup2(writer, 1)
if {is_closed}:
    os.close(reader)
os._exit(10 + is_controller_gone())
"""
    done = subprocess.run([sys.executable, "-c", code], cwd=PROJECT / "collections", check=False)
    assert done.returncode == 10 + is_closed


REJECTED = {
    "expired": ({"expired": ["web"]}, {}, "has expired from the registry"),
    "may not be built": ({"build_missing": False}, {}, "remove build=false"),
    "pull mode": ({"mode": "pull"}, {}, "Name an existing tag."),
    "a missing upstream image": ({"upstream": {"db": "db:9"}}, {}, "db has no tag 9"),
    "another tag of a built image": ({"upstream": {"db": f"{WEB}:0"}}, {}, "web has no tag 0"),
    "an unreachable registry": ({}, {f"{WEB}:1": "connection refused"}, "does not respond"),
    "a wrong login": ({}, {f"{WEB}:1": "unauthorized"}, "rejects the login"),
    "no Dockerfile": ({"build": services("web", dockerfile="None")}, {}, "there is no None"),
    "one of two": (
        {"build": services("web") | services("job", dockerfile="None")},
        {},
        "there is no None",
    ),
}


@pytest.mark.parametrize("dry", [False, True], ids=["real", "dry"])
@pytest.mark.parametrize(("inputs", "registry", "text"), REJECTED.values(), ids=REJECTED)
def test_a_rejected_release_builds_nothing(project, inputs, registry, text, dry):
    project.registry |= registry
    before = dict(project.registry)
    assert text in " ".join(project.deploy(dry, **inputs))
    assert (project.baked, project.registry) == ([], before)


def test_a_secret_without_a_value_is_rejected(project):
    build = services("web", secrets=[{"id": "t", "source": "token"}])
    assert "token has no value" in project.deploy(build=build)[0]


def test_a_dry_run_sends_and_changes_nothing(project):
    assert project.deploy(dry=True) == []
    assert (project.sent, project.resolved) == ([0], {"web": f"{WEB}:1"})
    assert not project.folder.exists()


def test_an_image_that_the_nodes_cannot_read_is_rejected(project):
    class Hidden(dict):
        def get(self, name, default=None):
            return "denied" if name.startswith(WEB) else super().get(name, default)

    project.registry = Hidden(project.registry)
    assert "the nodes' login cannot read it" in project.deploy()[0]
    assert len(project.baked) == 1


def test_a_kept_base_is_not_looked_up(project):
    assert project.deploy(bases={"web": {"base:1": TWO}}) == []
    assert "base:1" not in project.asked
    (target,) = project.baked[0].targets.values()
    assert target["contexts"] == {"base:1": f"docker-image://base:1@{TWO}"}


def test_a_changed_local_base_causes_a_new_build(project):
    del project.registry["base:1"]
    for identity, builds in ((ONE, 1), (ONE, 0), (TWO, 1)):
        project.local["base:1"] = identity
        assert project.deploy() == []
        assert len(project.baked) == builds


@pytest.mark.parametrize(("stored", "lacks"), [("ann:new", False), ("ann:old", True), ("", True)])
def test_nothing_is_built_before_the_login_is_stored(project, stored, lacks):
    project.config["auths"] = {"reg.test": {"auth": base64.b64encode(stored.encode()).decode()}}
    login = {"address": "reg.test", "username": "ann", "password": "new"}
    project.deploy(checks_logins=True, logins=[login])
    assert (project.outcome.lacks_login, bool(project.baked)) == (lacks, not lacks)


def replace_by(path, make):
    shutil.rmtree(path) if path.is_dir() else path.unlink()
    make(path)


CHANGES = {
    "a deleted file": lambda app: (app / "lib/a").unlink(),
    "a deleted folder": lambda app: shutil.rmtree(app / "lib"),
    "a folder becomes a file": lambda app: replace_by(app / "lib", lambda path: path.touch()),
    "a file becomes a folder": lambda app: replace_by(app / "page", lambda path: path.mkdir()),
    "a folder becomes a link": lambda app: replace_by(app / "lib", lambda p: p.symlink_to("../x")),
    "a mode": lambda app: (app / "page").chmod(0o700),
    "a folder's mode": lambda app: (app / "lib").chmod(0o750),
    "other bytes of one length": lambda app: (app / "page").write_text("eno"),
    "a new file": lambda app: (app / os.fsdecode(b"new \xff\n")).write_text("x"),
}


def tree(folder):
    return context_copy.Copy(folder, context_copy.Hashes()).manifest


@pytest.mark.parametrize("change", CHANGES.values(), ids=CHANGES)
def test_a_change_reaches_the_builders_copy_in_one_call(project, change):
    assert project.deploy() == []
    change(project.app)
    assert project.deploy() == []
    project.assert_built_from_the_sources()
    assert (len(project.sent), tree(project.copies[0])) == (1, tree(project.app))


@pytest.mark.parametrize(
    "damage", [*CHANGES.values(), shutil.rmtree], ids=[*CHANGES, "a removed copy"]
)
def test_a_damaged_copy_is_repaired(project, damage):
    (outside := project.root / "builder/monsterstack-contexts/x").mkdir(parents=True)
    assert project.deploy() == []
    damage(project.copies[0])
    project.write({"lib/a": "edited"})
    assert project.deploy() == []
    project.assert_built_from_the_sources()
    assert (tree(project.copies[0]), os.listdir(outside)) == (tree(project.app), [])


def test_a_newly_ignored_file_leaves_the_builder(project):
    assert project.deploy() == []
    project.write({".dockerignore": "lib/a"})
    assert project.deploy() == []
    project.assert_built_from_the_sources("lib/a")
    assert not (project.copies[0] / "lib/a").exists()


def test_a_fresh_controller_sends_only_the_changes_too(large):
    shutil.rmtree(large.root / "cache")
    large.write({"page": "two"})
    assert large.deploy() == []
    large.assert_built_from_the_sources()
    assert sum(large.sent) < 2 * 2**20 / 100


def test_an_edit_with_the_same_size_and_mtime_gets_a_new_mtime(project):
    """BuildKit would otherwise build from the old content."""
    times = []
    for text in ("one", "two"):
        project.write({"page": text})
        os.utime(project.app / "page", (1000, 1000))
        assert project.deploy() == []
        times.append(project.baked[0].times["page"])
    assert times[0] != times[1]
    assert [time // 10**9 for time in times] == [1000, 1000]


def test_a_file_that_changes_while_it_is_sent_stops_the_build(project):
    call = project.call
    assert project.deploy() == []
    shutil.rmtree(project.copies[0])
    project.write({"page": "two"})
    project.call = lambda *args: project.write({"page": "three"}) or call(*args)
    assert "changed while they were sent" in project.deploy()[0]
    assert project.baked == []


@pytest.mark.parametrize("exit_code", [0, 1])
def test_a_secret_is_not_kept_even_if_it_is_in_the_context(project, exit_code):
    build, project.exit_code = services("web", secrets=[{"id": "t", "source": "t"}]), exit_code
    for page in ("one", "two"):
        project.write({"lib/token": "hush", "page": page})
        project.deploy(build=build, secrets={"t": "hush"})
        project.assert_built_from_the_sources()
        assert (len(project.sent), project.baked[0].private) == (1, {"web-1.secret0": b"hush"})
        files = [path for path in project.folder.rglob("*") if path.is_file()]
        assert files
        assert not [path for path in files if b"hush" in path.read_bytes()]


def test_only_the_builders_user_can_reach_a_copy(project):
    (project.folder / "monsterstack-contexts").mkdir(0o755, parents=True)
    assert project.deploy() == []
    assert [one.stat().st_mode & 0o777 for one in project.copies[0].parents[:2]] == [0o700] * 2


@pytest.mark.parametrize(
    ("limit", "kept"), [("", "abc"), ("60KB", "ac"), ("30KB", "a"), ("1KB", ""), ("0", "")]
)
def test_least_recently_used_copies_are_evicted_above_the_size_limit(project, limit, kept):
    for number, stack in enumerate("abca"):
        project.write({"page": str(number)})
        assert project.deploy(stack=stack, context_limit=limit) == []
    assert "".join(path.parent.name for path in project.copies) == kept


def test_no_build_context_is_kept_without_a_stack(project):
    assert project.deploy(stack="") == []
    assert os.listdir(project.folder) == []


def test_a_copy_is_read_again_after_a_reboot(project, monkeypatch):
    monkeypatch.setattr(context_copy, "SETTLED_SECONDS", -1)
    store = context_store.Store(project.folder, "shop", None)
    assert project.deploy() == []
    name = project.copies[0].name
    store.keep(store.take(name, project.root))
    copy = store.take(name, project.root)
    assert copy.hashes.earlier
    store.keep(copy)
    monkeypatch.setattr(context_store, "_boot", lambda: "another")
    assert not store.take(name, project.root).hashes.earlier


@pytest.mark.parametrize("inputs", [{"stack": "../etc"}, {"context_limit": "much"}], ids=str)
def test_an_invalid_input_is_named(project, inputs):
    with pytest.raises(ValueError, match=f"images_{next(iter(inputs))}"):
        project.deploy(**inputs)


def test_no_file_is_held_in_memory(project):
    with (project.app / "assets").open("wb") as file:
        file.truncate(32 * 2**20)
    project._bake = lambda *_args, **_more: (1, "")
    tracemalloc.start()
    try:
        assert "the build failed" in project.deploy()[0]
        assert tracemalloc.get_traced_memory()[1] < 16 * 2**20
    finally:
        tracemalloc.stop()
    assert (project.copies[0] / "assets").stat().st_size == 32 * 2**20
