"""A builder in this process: the real code, with stand-ins for Docker and a registry."""

import json
import os
import stat
import tempfile
from base64 import urlsafe_b64decode
from contextlib import nullcontext
from dataclasses import asdict, dataclass, field
from pathlib import Path
from unittest.mock import patch

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands, image_store
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import interruption, supply
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.lookup import Registries
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.publishing import Publisher
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.pushing import Pusher
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply_order import (
    Order,
    Outcome,
    Pending,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.build_sources import (
    Memory,
    Sources,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.supply_calls import exchange


@dataclass
class Baked:
    """What one `docker buildx bake` found: its first target's context, and the files beside it."""

    targets: dict
    modes: dict = field(default_factory=dict)
    files: dict = field(default_factory=dict)
    times: dict = field(default_factory=dict)
    links: dict = field(default_factory=dict)
    private: dict = field(default_factory=dict)
    private_modes: set = field(default_factory=set)

    @classmethod
    def read(cls, work):
        found = cls(json.loads((work / "bake.json").read_text())["target"])
        context = work / next(iter(found.targets.values()))["context"]
        for path in (context, *context.rglob("*")):
            name = "" if path == context else str(path.relative_to(context))
            found.modes[name] = stat.S_IMODE(path.lstat().st_mode)
            if path.is_symlink():
                found.links[name] = os.readlink(path)
            elif path.is_file():
                found.files[name], found.times[name] = path.read_bytes(), path.stat().st_mtime_ns
        for path in filter(Path.is_file, work.iterdir()):
            found.private_modes.add(stat.S_IMODE(path.stat().st_mode))
            found.private |= {} if path.name == "bake.json" else {path.name: path.read_bytes()}
        return found


class Builder:
    """`registry` has a digest, or an error's text, for each `name:tag`."""

    def __init__(self, folder):
        self.folder = folder
        self.registry, self.local, self.config = {}, {}, {}
        self.asked, self.baked, self.sent = [], [], []
        self.image_ids, self.has_metadata = set(), True
        self.pushes, self.push_error = [], ""
        self.is_containerd, self.nodes, self.pulls = True, 1, []
        self.failure_log = "ERROR: failed to solve"
        self.exit_code, self.while_building, self.is_gone = 0, lambda: None, False

    def raw(self, _method, path, **_headers):
        self.asked.append(name := path.removeprefix("/distribution/").removesuffix("/json"))
        found = self.registry.get(name, "manifest unknown")
        if not found.startswith("sha256:"):
            raise EngineError(500, found)
        return json.dumps({"Descriptor": {"digest": found}})

    def get(self, path):
        status = [image_store.CONTAINERD_DRIVER] if self.is_containerd else []
        return {"/info": {"DriverStatus": status}, "/nodes": [{}] * self.nodes}[path]

    def _id_of(self, name):
        """Resolve a name. A digest counts only in a repository where the image has a name."""
        repository, _at, digest = name.partition("@")
        names = [tag for tag in self.local if self.local[tag] == digest]
        if any(tag.startswith((f"{repository}:", f"{repository}@")) for tag in names):
            return digest
        return name if name in self.image_ids else self.local.get(name)

    def find(self, path):
        name = path.removeprefix("/images/").removesuffix("/json")
        if "@" in name:
            return self._id_of(name) and {"Id": self._id_of(name)}
        if name in self.image_ids:
            return {"Id": name, "RepoTags": [tag for tag in self.local if self.local[tag] == name]}
        return {"Id": self.local[name], "RepoTags": [name]} if name in self.local else None

    def delete(self, path):
        name = path.removeprefix("/images/")
        image = self.local.pop(name, name)
        if image not in self.local.values():
            self.image_ids.remove(image)

    def post(self, path, _body, repo, tag):
        if not (image := self._id_of(path.removeprefix("/images/").removesuffix("/tag"))):
            raise EngineError(404, "No such image")
        self.local[f"{repo}:{tag}"] = image

    def stream(self, path, query, _seconds, _method, **headers):
        if name := query.get("fromImage"):
            self.pulls.append(name)
            self.local[name] = name.partition("@")[2]
            return []
        name = f"{path.removeprefix('/images/').removesuffix('/push')}:{query['tag']}"
        self.pushes.append((name, json.loads(urlsafe_b64decode(headers["X-Registry-Auth"]))))
        self.registry |= {} if self.push_error else {name: self.local[name]}
        text = json.dumps({"error": self.push_error} if self.push_error else {"status": "Pushed"})
        return [text[:5].encode(), f"{text[5:]}\r\n".encode()]

    def _bake(self, command, _read, folder, _started):
        self.baked.append(baked := Baked.read(Path(folder)))
        self.while_building()
        if self.exit_code:
            return self.exit_code, self.failure_log
        metadata = {}
        for name, target in baked.targets.items():
            self.image_ids.add(image := f"sha256:{os.urandom(32).hex()}")
            metadata[name] = {"containerimage.digest": image} if self.has_metadata else {}
            for tag in target.get("tags", ()):
                self.local[tag] = image
                self.registry |= {tag: image} if "--push" in command else {}
        Path(folder, "metadata.json").write_text(json.dumps(metadata))
        return 0, "built"

    def _registries(self, logins=()):
        registries = Registries(None, self, logins)
        registries._config = self.config
        return registries

    def publisher(self, pending):
        images = [Pending.from_json(entry) for entry in pending]
        return Publisher(Pusher(self._registries(), {}), images)

    def call(self, order, archive):
        """Carry out one call, whose order and outcome pass through JSON."""
        order = Order.from_json(json.loads(json.dumps(asdict(order), default=str)))
        self.sent.append(archive.tell() if any(t.base for t in order.transfers.values()) else 0)
        archive.seek(0)
        registries = self._registries(order.logins)
        with (
            patch.object(commands, "follow", self._bake),
            patch.object(interruption, "is_controller_gone", lambda: self.is_gone),
            patch(f"{Registries.__module__}.list_tags", lambda *_args: None),
        ):
            engine = f"unix://{self.folder}/no-engine"
            outcome = supply.Supply(order, engine, registries, nullcontext).run(archive)
        return Outcome(**json.loads(json.dumps(asdict(outcome))))


def received(builds, secrets=None):
    """Return what a builder has when it runs these identified builds."""
    builds = [{**one, "key": one["bake"]["name"]} for one in builds]
    sources = Sources(builds)
    attachments = {
        one["key"]: sources.attach(one, one["bake"]["target"].get("tags", [""])[0], secrets or {})
        for one in builds
    }
    with tempfile.TemporaryDirectory() as folder:
        builder = Builder(Path(folder))
        order = Order(folder, builds=builds, attachments=attachments)
        exchange(order, sources, Memory(""), builder.call)
    return builder.baked[0]
