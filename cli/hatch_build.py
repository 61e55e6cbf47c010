"""Add the collection to the Python package.

ansible-galaxy chooses the files, so `build_ignore` keeps a clone's secrets out of a wheel too.
"""

import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class CollectionHook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if version == "editable":  # it uses the link in collections/
            return
        self._scratch = tempfile.TemporaryDirectory()  # removed when the build's process ends
        scratch = Path(self._scratch.name)
        build = [sys.executable, "-m", "ansible", "galaxy", "collection", "build", self.root]
        subprocess.run(build, cwd=scratch, stdin=subprocess.DEVNULL, check=True)
        prefix = "ansible_collections/monsterstack/swarm/" if self.target_name == "wheel" else ""
        with tarfile.open(next(scratch.glob("*.tar.gz"))) as archive:
            for member in archive:
                if not (content := archive.extractfile(member)):
                    continue
                source = Path(self.root, member.name)
                if member.name in ("MANIFEST.json", "FILES.json"):
                    source = scratch / member.name
                    source.write_bytes(content.read())
                build_data["force_include"][str(source)] = prefix + member.name
