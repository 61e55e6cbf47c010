"""The requests that an edit costs a real registry with a password. A real engine pushes."""

import hashlib
import io
import json
import os
import re
import tarfile
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import lookup
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.publishing import Publisher
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.pushing import Pusher
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.registry_api import (
    RegistryApi,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply import Supply
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply_order import Pending
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import storage
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.build_sources import Memory
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.request import (
    ImageInputs,
    ImageRequest,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.supply_calls import exchange
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.secret_values import (
    registry_htpasswd,
)
from tests.unit import real_registry

WHY_NOT = real_registry.why_not()
pytestmark = [pytest.mark.waits, pytest.mark.skipif(bool(WHY_NOT), reason=WHY_NOT)]

LOGIN = {"username": "swarm", "password": "q7LkV2xBn9RtM4cZe8WdH3sYa6PfJ1uG"}
LAYERS = 6
ACCESS = re.compile(r'"(\w+ /v2/\S*) HTTP/[\d.]+" (\d+)')


@pytest.fixture(scope="module")
def place(tmp_path_factory):
    programs = real_registry.unpack(tmp_path_factory.getbasetemp().parent / "programs")
    users = {"swarm": (LOGIN["password"], set())}
    accounts = real_registry.Accounts(users, htpasswd=registry_htpasswd(*LOGIN.values(), "seed"))
    folder = tmp_path_factory.mktemp("r")
    with real_registry.registry_and_engine(programs, folder, accounts) as started:
        (folder / started.registry).mkdir()
        (folder / started.registry / "ca.crt").symlink_to(started.certificate)
        yield started


def tar_of(files):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


def load_image(place):
    """Stand in for a build whose top layer is new, and return the image's ID."""
    contents = [*(b"%d" % number for number in range(LAYERS - 1)), os.urandom(8)]
    layers = {content.hex(): tar_of({"file": content}) for content in contents}
    ids = [f"sha256:{hashlib.sha256(layer).hexdigest()}" for layer in layers.values()]
    rootfs = {"type": "layers", "diff_ids": ids}
    config = json.dumps({"os": "linux", "architecture": "amd64", "rootfs": rootfs}).encode()
    manifest = json.dumps([{"Config": "config", "Layers": list(layers)}]).encode()
    list(
        place.client.api.load_image(tar_of({**layers, "config": config, "manifest.json": manifest}))
    )
    return f"sha256:{hashlib.sha256(config).hexdigest()}"


class Manager:
    """Its engine has no containerd image store."""

    def __init__(self, place, folder, services):
        self.place, self.folder, self.engine = place, folder, Engine(place.engine)
        stack = os.urandom(4).hex()
        self.build = {
            name: {"context": "app", "repository": f"{stack}/{name}"} for name in services
        }
        self.login = {"address": place.registry, **LOGIN}
        self._seen = 0
        (folder / "app").mkdir()

    def registries(self):
        return lookup.Registries(None, self.engine, [self.login])

    def publisher(self, pending):
        return Publisher(Pusher(self.registries(), self.login), pending)

    def bake(self, _command, _read, folder, _started):
        (target,) = json.loads(Path(folder, "bake.json").read_text())["target"]
        metadata = {target: {"containerimage.digest": load_image(self.place)}}
        Path(folder, "metadata.json").write_text(json.dumps(metadata))
        return 0, ""

    def stage(self, tag):
        def call(order, archive):
            archive.seek(0)
            return Supply(order, self.place.engine, self.registries(), nullcontext).run(archive)

        (self.folder / "app/Dockerfile").write_text(f"FROM scratch\nENV EDIT={tag}\n")
        places = (self.place.registry, str(self.folder), str(self.folder / "builds"))
        inputs = ImageInputs(*places, tag, build=self.build, stack="shop", push_login=self.login)
        request = ImageRequest(inputs, dict, False)
        order = replace(request.order(), defers_push=True)
        return exchange(order, request.sources, Memory(""), call)

    def requests(self):
        """Return the requests since the last call for which the registry has checked a password."""
        log = (self.place.certificate.parent / "registry.log").read_text()
        lines, self._seen = ACCESS.findall(log[self._seen :]), len(log)
        return [request for request, status in lines if status != "401"]


@pytest.fixture
def manager_of(place, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(lookup, "CERTIFICATES", place.certificate.parent)

    def make(count):
        manager = Manager(place, tmp_path, ["web", "worker", "mail", "migrate"][:count])
        monkeypatch.setattr(commands, "follow", manager.bake)
        monkeypatch.setattr(manager.engine, "get", with_one_node(manager.engine.get))
        return manager

    return make


def with_one_node(get):
    return lambda path, **query: [{}] if path == "/nodes" else get(path, **query)


def uploads(requests):
    return [request for request in requests if re.match("PUT .*/blobs/", request)]


@pytest.mark.parametrize(("services", "most_before", "most_after"), [(1, 20, 3), (4, 47, 9)])
@pytest.mark.extended
def test_an_edit_uploads_once_with_few_requests(manager_of, services, most_before, most_after):
    manager = manager_of(services)
    for tag in "12":
        manager.requests()
        outcome = manager.stage(tag)
        publisher = manager.publisher([Pending.from_json(entry) for entry in outcome.pending])
        publisher.before_deploy()
        before = manager.requests()
        publisher.after_deploy()
        after = manager.requests()
    assert len(uploads(before + after)) == 2  # the new layer and the image's config
    wanted = [{"name": image["name"], "tag": "2"} for image in outcome.images]
    for planned, pushed in zip(outcome.images, manager.registries().look_up(wanted), strict=True):
        assert planned == pushed
        assert manager.engine.find(f"/images/{planned['ref']}/json")
    assert len(before) <= most_before
    assert len(after) <= most_after


@pytest.mark.extended
def test_one_server_links_further_repositories_after_the_deploy(manager_of, place):
    """The containerd image store leaves the whole push to the publisher."""
    manager = manager_of(4)
    repositories = [build["repository"] for build in manager.build.values()]
    for tag in "12":
        image, source_tag = load_image(place), f"src-{tag * 12}"
        names = [f"{place.registry}/{repository}" for repository in repositories]
        publisher = manager.publisher([Pending(name, tag, source_tag, "", image) for name in names])
        manager.requests()
        publisher.before_deploy()
        before = manager.requests()
        publisher.after_deploy()
        after = manager.requests()
    assert len(before) <= 21
    assert len(after) <= 21
    assert (len(uploads(before)), uploads(after)) == (2, [])
    # Expiry tells a build by its source tag, and a release's own tag by its order.
    stored = {one.name: one for one in storage.read(place.certificate.parent / "storage")}
    for repository in map(stored.get, repositories):
        assert repository.built == {repository.tags["1"], repository.tags["2"]}
        assert repository.added == set()


@pytest.mark.parametrize(
    ("password", "authority", "digest", "count"),
    [
        (LOGIN["password"], "own", "", 2),
        ("wrong", "own", None, 1),
        (LOGIN["password"], "other", None, 0),
        (LOGIN["password"], "none", None, 0),
    ],
    ids=["its CA and login", "a rejected login", "another CA", "no CA"],
)
def test_only_a_trusted_registry_gets_the_login(
    place, tmp_path, password, authority, digest, count
):
    other = real_registry.Keys(tmp_path).certificate
    file = {"own": place.certificate, "other": other, "none": tmp_path / "none"}[authority]
    api = RegistryApi(place.registry, file, {**LOGIN, "password": password})
    name = os.urandom(4).hex()
    assert [api.digest(f"{place.registry}/{name}", tag) for tag in "12"] == [digest] * 2
    log = (place.certificate.parent / "registry.log").read_text()
    assert sum(name in request for request, _status in ACCESS.findall(log)) == count
