"""A stub of the engine whose volumes are real folders. Tests also paste this file into modules."""

import json
import shutil
from pathlib import Path


class FolderEngine:
    def __init__(self, folder):
        self.root = Path(folder)
        (self.root / "volumes").mkdir(parents=True, exist_ok=True)
        self.containers = []

    def find(self, path):
        file = self.root / path[1:] / "volume.json"
        return json.loads(file.read_text()) if file.exists() else None

    def get(self, path, filters=None):
        names = set((filters or {}).get("volume", ()))
        files = self.root.glob("volumes/*/volume.json")
        node = {"ID": "m1", "Spec": {"Role": "manager", "Availability": "active"}}
        responses = {
            "/info": {"DockerRootDir": str(self.root), "Swarm": {"NodeID": "m1"}},
            "/nodes": [{**node, "Description": {"Hostname": "m1"}, "Status": {"State": "ready"}}],
            "/services": [],
            "/tasks": [],
            "/volumes": {"Volumes": [json.loads(file.read_text()) for file in files]},
            "/containers/json": [
                one for one in self.containers if names <= {m.get("Name") for m in one["Mounts"]}
            ],
        }
        return responses.get(path, self.find(path))

    def post(self, _path, body):
        data = self.root / "volumes" / body["Name"] / "_data"
        data.mkdir(parents=True, exist_ok=True)
        made = {
            **body,
            "Driver": "local",
            "Mountpoint": str(data),
            "Options": body.get("DriverOpts"),
        }
        (data.parent / "volume.json").write_text(json.dumps(made))
        return made

    def delete(self, path):
        shutil.rmtree(self.root / path[1:])
