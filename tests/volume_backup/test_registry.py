"""Pruning, against the real registry and its garbage collection."""

import hashlib
import json
import os
import subprocess
import time
import urllib.error
import urllib.request

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import expired_tags
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry import (
    storage as registry_storage,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry.retention import (
    DAY,
    Marks,
    Retention,
)
from tests.machines.s3 import free_ports

OCI = "application/vnd.oci.image"
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Registry:
    def __init__(self, folder):
        self.address, self.storage = f"127.0.0.1:{free_ports(1)[0]}", folder / "storage"
        self.config, self.clock = folder / "config.yml", 1000
        storage = {"filesystem": {"rootdirectory": str(self.storage)}}
        self.config.write_text(
            json.dumps({"version": "0.1", "storage": storage, "http": {"addr": self.address}})
        )

    def ask(self, path, method="GET", data=None, kind="application/octet-stream"):
        url = path if "://" in path else f"http://{self.address}/v2/{path}"
        headers = {"Content-Type": kind, "Accept": f"{OCI}.manifest.v1+json, {OCI}.index.v1+json"}
        with OPENER.open(urllib.request.Request(url, data, headers, method=method)) as response:
            return response.headers

    def has(self, path):
        try:
            self.ask(path)
        except urllib.error.URLError:
            return False
        return True

    def blob(self, name, data, kind):
        place = self.ask(f"{name}/blobs/uploads/", "POST")["Location"]
        self.ask(f"{place}&digest={digest(data)}", "PUT", data)
        return {"mediaType": kind, "digest": digest(data), "size": len(data)}

    def manifest(self, name, tag, kind, **content):
        data = json.dumps({"schemaVersion": 2, "mediaType": kind, **content}).encode()
        self.ask(f"{name}/manifests/{tag or digest(data)}", "PUT", data, kind)
        self.clock += 1
        for link in self.storage.glob(f"**/{name}/_manifests/revisions/*/{digest(data)[7:]}/link"):
            os.utime(link, (self.clock, self.clock))
        return {"mediaType": kind, "digest": digest(data), "size": len(data)}

    def push(self, name, tag, content):
        """An index with one image, as buildx pushes it. Returns its reference and its parts."""
        layers = [self.blob(name, one, f"{OCI}.layer.v1.tar") for one in (b"base", content)]
        config = self.blob(name, b"{}", f"{OCI}.config.v1+json")
        image = self.manifest(name, "", f"{OCI}.manifest.v1+json", config=config, layers=layers)
        index = self.manifest(name, tag, f"{OCI}.index.v1+json", manifests=[image])
        parts = [f"{name}/manifests/{one['digest']}" for one in (index, image)]
        parts += [f"{name}/blobs/{one['digest']}" for one in layers]
        return f"{self.address}/{name}:{tag}@{index['digest']}", parts

    def build(self, name, tag):
        """Push as the role images does: under the hash of the sources, and then under the tag."""
        content = f"{name}:{tag}".encode()
        self.push(name, f"src-{digest(content)[-12:]}", content)
        return self.push(name, tag, content)

    def retention(self, named, day=0):
        found, marks = registry_storage.read(self.storage), Marks.read(self.storage)
        return Retention(found, self.address, named, marks, 2000 + day * DAY)

    def remove(self, dropped):
        registry_storage.unlink(self.storage, dropped)
        collect = ["docker-registry", "garbage-collect", self.config]
        subprocess.run(collect, check=True, capture_output=True)
        registry_storage.remove_remains(self.storage)

    def whole(self, pushed):
        return {what for what, (_image, parts) in pushed.items() if all(map(self.has, parts))}


def digest(data):
    return f"sha256:{hashlib.sha256(data).hexdigest()}"


@pytest.fixture
def registry(tmp_path):
    one = Registry(tmp_path)
    with (tmp_path / "log").open("w") as log:
        process = subprocess.Popen(["docker-registry", "serve", one.config], stdout=log, stderr=log)
    try:
        while not one.has(""):
            assert process.poll() is None, (tmp_path / "log").read_text()
            time.sleep(0.1)
        yield one
    finally:
        process.kill()
        process.wait()


def spec(image):
    return {"TaskTemplate": {"ContainerSpec": {"Image": image}}}


def test_only_images_that_nothing_names_go(registry):
    pushes = {
        "by hand": ("tools/debug", "1"),
        "forgotten": ("shop/web", "1"),
        "recorded, its tag has moved on": ("shop/web", "2"),
        "replaced under its tag": ("shop/web", "2"),
        "recorded": ("shop/web", "2"),
        "a job's": ("shop/web", "3"),
        "by its tag alone": ("shop/web", "4"),
        "Swarm's previous spec": ("shop/web", "5"),
        "running": ("shop/web", "6"),
        "waits for its release": ("shop/web", "7"),
    }
    pushed = {what: registry.push(*name, what.encode()) for what, name in pushes.items()}
    image = {what: one[0] for what, one in pushed.items()}
    records = [
        {"images": {"web": image["recorded, its tag has moved on"], "db": "redis:8"}},
        {
            "images": {"web": image["recorded"]},
            "compose": {"services": {"job": {"image": image["a job's"]}}},
        },
    ]
    services = [
        {"Spec": spec(image["running"]), "PreviousSpec": spec(image["Swarm's previous spec"])},
        {"Spec": spec(image["by its tag alone"].partition("@")[0])},
    ]
    named = registry_storage.named_images(records, services, [])
    registry.remove(registry.retention(named).unneeded())
    there = {what: [registry.has(part) for part in one[1]] for what, one in pushed.items()}
    gone = {"forgotten", "replaced under its tag"}
    assert there == {what: [what not in gone] * 2 + [True, what not in gone] for what in pushes}
    assert [registry.has(f"shop/web/manifests/{tag}") for tag in "12"] == [False, True]
    assert registry.retention(named).unneeded() == []


def test_a_prune_removes_a_torn_down_preview_with_its_repository(registry):
    staying = {
        "production": registry.build("shop/web", "1"),
        "waits for its release": registry.build("shop/web", "2"),
        "waits for its first release": registry.build("pr-2/web", "1"),
        "by hand": registry.push("pr-3/web", "src-mine", b"by hand"),
    }
    previews = {name: registry.build(name, "pr") for name in ("pr-1/web", "pr-3/web", "shop/web")}
    ended = [*previews.values(), staying["production"], staying["by hand"]]
    Marks({}, {image.partition("@")[2]: 2000 for image, _parts in ended}).write(registry.storage)
    named = [staying["production"][0]]
    registry.remove(registry.retention(named).unneeded())
    assert registry.whole(staying | previews) == set(staying)
    registry.remove(registry.retention(named, day=7).unneeded())
    repositories = registry.storage / registry_storage.BASE / "repositories"
    assert sorted(os.listdir(repositories)) == ["pr-3", "shop"]


def test_only_built_images_expire_and_only_once_a_week(registry):
    pushed = {"by hand": registry.push("shop/web", "debug", b"by hand")}
    pushed["under another address"] = registry.build("tools/cron", "1")
    files = {}
    for day in range(0, 33, 4):
        pushed[day] = registry.build("shop/web", str(day))
        retention = registry.retention([pushed[day][0], "localhost:5443/tools/cron:1"], day)
        retention.current_marks().write(registry.storage)
        if dropped := retention.expired():
            registry.remove(dropped)
            files[day] = sum(path.is_file() for path in registry.storage.rglob("*"))
    assert files == {20: files[20], 32: files[20]}
    assert registry.whole(pushed) == {"by hand", "under another address", 24, 28, 32}


@pytest.mark.parametrize("target", ["the image", "one platform"])
def test_an_image_with_a_tag_of_the_user_does_not_expire(registry, target):
    pushed = {tag: registry.build("shop/web", tag) for tag in "123"}
    again = [registry.push("shop/web", f"{tag}.1", f"shop/web:{tag}".encode())[0] for tag in "12"]
    registry.retention([*again, pushed["3"][0]]).current_marks().write(registry.storage)
    path = pushed["1"][1][target == "one platform"]
    kind = registry.ask(path)["Content-Type"]
    request = urllib.request.Request(f"http://{registry.address}/v2/{path}", None, {"Accept": kind})
    with OPENER.open(request) as response:
        registry.ask("shop/web/manifests/keep-for-audit", "PUT", response.read(), kind)
    named = [registry.build("shop/web", "4")[0]]
    registry.retention(named).current_marks().write(registry.storage)

    registry.remove(registry.retention(named, day=14).expired())

    assert registry.whole(pushed) == {"1"}
    assert registry.has("shop/web/manifests/keep-for-audit")
    assert sorted(expired_tags.read(registry.storage)["shop/web"]) == ["2", "2.1", "3"]


def test_the_marks_of_an_earlier_version_are_read(tmp_path):
    (tmp_path / ".retention.json").write_text('{"unused": {"a": 1}, "torn_down": {"a": 2}}')
    assert Marks.read(tmp_path) == Marks({"a": 1}, {"a": 2})


def test_an_image_expires_only_with_a_mark_since_its_last_push(registry):
    registry.build("pr-1/web", "1")
    assert not registry.retention([], day=900).expired()
    registry.retention([]).current_marks().write(registry.storage)
    assert registry.retention([], day=14).expired()
    registry.clock += DAY
    registry.build("pr-1/web", "1")
    assert not registry.retention([], day=14).expired()


def test_a_push_is_in_progress_until_its_manifest_arrives(registry):
    registry.blob("shop/web", b"base", "")
    assert registry_storage.is_receiving(registry.storage, 0)
    registry.clock = time.time() + DAY
    assert not registry_storage.is_receiving(registry.storage, registry.clock)
    registry.push("shop/web", "1", b"1")
    assert not registry_storage.is_receiving(registry.storage, 0)
