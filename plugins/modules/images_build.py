#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: images_build
short_description: Build images from sources of the controller, and push them
version_added: 0.1.0
description:
  - Sends all sources in one archive and builds all images at the same time, with
    C(docker buildx bake). An image is pushed as C(src-<source_hash>) when it is whole. The images
    get the release's tag only when all are built and the controller is still there.
  - What C(.dockerignore) leaves out does not leave the controller.
  - If a context's folder is world-writable, as in GitLab's checkout, group and others lose the
    permission to write to its files.
  - An image for GHCR gets the label C(org.opencontainers.image.source), from git's remote.
  - Each call has an empty folder of its own and removes it. Folders that interrupted calls left
    are removed after a day.
  - Build arguments travel in the archive, so they stand in no command line and in no journal.
  - It always builds. M(monsterstack.swarm.image_info) says whether the registry has an image.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.attributes
options:
  builds:
    description: The builds, as P(monsterstack.swarm.identified_builds#filter) returns them.
    type: list
    elements: dict
    default: []
  folder:
    description: The folder on the host below which the sources are unpacked.
    type: path
    required: true
  archive:
    description: Set by the action. Where the packed sources are on the host.
    type: path
  cache_limit:
    description:
      - How much of the engine's build cache these builds keep, such as V(5GB). Layers of images do
        not count, and the cache of other builds stays. Without it nothing is removed.
    type: bytes
    version_added: 0.2.0
  tags:
    description: For each name to push, an existing image. With it nothing is built.
    type: dict
    default: {}
  secrets:
    description: The values of the secrets that the builds name. They travel in the archive too.
    type: dict
    default: {}
  login:
    description:
      - The login to push with, instead of the one that the host has for this registry.
      - It is kept in a private temporary folder during the call. The host's logins do not change.
    type: dict
    suboptions:
      address:
        description: The registry, as image names have it.
        type: str
        required: true
      username:
        description: The user.
        type: str
        required: true
      password:
        description: The password or token.
        type: str
        required: true
attributes:
  check_mode:
    support: none
  diff_mode:
    support: none
seealso:
  - module: community.docker.docker_image_build
    description: Builds one image from sources that are on the host.
"""

EXAMPLES = r"""
- name: Build and push
  monsterstack.swarm.images_build:
    builds: "{{ my_plans | monsterstack.swarm.identified_builds(my_bases.images, []) }}"
    folder: /var/lib/monsterstack-swarm/build
"""

RETURN = r"""
log:
  description: What BuildKit printed.
  returned: success
  type: str
findings:
  description: What failed, then the lines that tar or BuildKit printed.
  returned: when one of them fails
  type: list
  elements: str
"""

import json
import os
import platform
import shutil
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import build_cache, commands
from ..module_utils.engine.client import DEFAULT_HOST, Engine, EngineError
from ..module_utils.engine.docker_config import other_login
from ..module_utils.release.bake import FILE, SPEC, image_names
from ..module_utils.release.events import Build

DAY = 86400  # seconds
PREFIX = "monsterstack-build-"  # other programs may use the same folder
LEDGER = "monsterstack-cache"


def remove_left(folder: Path, before: float) -> None:
    """Remove the build folders that were last changed before the Unix time `before`."""
    for path in folder.glob(f"{PREFIX}*"):
        with suppress(FileNotFoundError):  # another build has ended meanwhile
            if path.is_dir() and not path.is_symlink() and path.stat().st_ctime < before:
                shutil.rmtree(path)


def fail(module: AnsibleModule, problem: str, log: str) -> None:
    """End the module with a sentence, and the lines that a program printed."""
    module.fail_json(msg=problem, findings=[f"{platform.node()}: {problem}", *log.splitlines()])


def push_tags(module: AnsibleModule) -> None:
    """Give each built image its further name in the registry, or end the module."""
    for name, built in module.params["tags"].items():
        steps = [["push", name]]
        # A builder in a container leaves no copy in the engine.
        if commands.run(["docker", "tag", built, name])[0]:
            steps = [["pull", built], ["tag", built, name], *steps]
        for step in steps:
            code, _out, log = commands.run(["docker", *step])
            if code:
                fail(module, f"the image is built, but cannot be pushed as {name}.", log)


def trim_cache(module: AnsibleModule, ledger: Path, began: float) -> None:
    """Limit the build cache. A failure only warns, because the release does not depend on it."""
    try:
        engine = Engine(os.environ.get("DOCKER_HOST") or DEFAULT_HOST, timeout=300)
        build_cache.trim(engine, ledger, began, module.params["cache_limit"])
    except (EngineError, OSError) as problem:
        module.warn(f"The build cache on {platform.node()} was not trimmed: {problem}")


def build(module: AnsibleModule) -> None:
    """Build and push, or push further names, and end the module."""
    if module.params["tags"]:
        push_tags(module)
        module.exit_json(changed=True)
    folder, archive = Path(module.params["folder"]), module.params["archive"]
    began = time.time()
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        remove_left(folder, began - DAY)
        with tempfile.TemporaryDirectory(dir=folder, prefix=PREFIX) as own:
            code, _out, log = commands.run(["tar", "-xzpf", archive, "-C", own])
            if code:
                fail(module, f"the sources cannot be unpacked in {folder}.", log)
            # Remove the archive now, because an interrupted controller would leave it behind.
            with suppress(PermissionError):
                Path(archive).unlink()
            bake = ["docker", "buildx", "bake", f"--file={FILE}", "--push", "--progress=plain"]
            names = image_names(json.loads(Path(own, FILE).read_bytes())["target"])
            code, log = commands.follow(bake, Build(names).report, folder=own)
    except OSError as problem:
        module.fail_json(msg=f"{folder} cannot be used for builds: {problem}.")
    if module.params["cache_limit"] is not None:
        trim_cache(module, folder / LEDGER, began)
    if code:
        fail(module, f"the build failed with the exit code {code}.", log)
    module.exit_json(changed=True, log=log)


def main() -> None:
    module = AnsibleModule(argument_spec=SPEC)
    with other_login(module, module.params["login"]):
        build(module)


if __name__ == "__main__":
    main()
