"""Pruning, against the real registry and its garbage collection."""

import hashlib
import json
import os
import subprocess
import time
import urllib.error
import urllib.request

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.cluster import registry_storage
from tests.machines.s3 import free_ports

OCI = "application/vnd.oci.image"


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
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(urllib.request.Request(url, data, headers, method=method)) as response:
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
    registry_storage.unlink(
        registry.storage, registry_storage.unneeded(registry.storage, registry.address, named)
    )
    subprocess.run(
        ["docker-registry", "garbage-collect", registry.config], check=True, capture_output=True
    )
    there = {what: [registry.has(part) for part in one[1]] for what, one in pushed.items()}
    gone = {"forgotten", "replaced under its tag"}
    assert there == {what: [what not in gone] * 2 + [True, what not in gone] for what in pushes}
    assert [registry.has(f"shop/web/manifests/{tag}") for tag in "12"] == [False, True]
    assert registry_storage.unneeded(registry.storage, registry.address, named) == []
