#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: images_build
short_description: "[INTERNAL] Build images from sources of the controller, and push them"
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
  - Builds that differ only in their images' names are one build.
  - Build arguments stand in no command line and in no journal.
  - It always builds. M(monsterstack.swarm.image_info) says whether the registry has an image.
extends_documentation_fragment:
  - monsterstack.swarm.internal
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
    description: Has no effect.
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
    description: The values of the secrets that the builds name.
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
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
log:
  description: What BuildKit printed.
  returned: success
  type: str
findings:
  description: What failed, then the lines that Docker printed.
  returned: on failure
  type: list
  elements: str
"""
