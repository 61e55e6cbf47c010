# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the ordinary words in the vault files that the collection writes.

Ansible masks each value of a vault file wherever it appears. 00-env-NAME.yml also has the names of
variables, and 00-cluster.yml has the cluster's settings, such as a port or a user.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

NOTES = "_env_notes"
SETTINGS = (
    *("docker_engine_", "registry_", "shared_storage_", "swarm_", "virtual_address"),
    *("edge_env", "images_mode", "registries"),
)
SECRET_NAME = re.compile("key|pass|secret|token|credential|auth", re.IGNORECASE)
# A URL or a mount's options may have a password inside.
HAS_LOGIN = re.compile("[@=]")


def find(variables: Mapping[str, object]) -> set[str]:
    """Return the values that need no mask. `variables` are a host's, unevaluated."""
    public: set[str] = set()
    secret: set[str] = set()
    for name, value in variables.items():
        if name.endswith(NOTES):
            public.update(text for _path, text in _leaves(name, value))
        elif name.startswith(SETTINGS):
            for path, text in _leaves(name, value):
                is_secret = SECRET_NAME.search(path) or HAS_LOGIN.search(text)
                (secret if is_secret else public).add(text)
    return public - secret


def _leaves(path: str, value: object) -> Iterator[tuple[str, str]]:
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from _leaves(f"{path}.{key}", inner)
    elif isinstance(value, list):
        for inner in value:
            yield from _leaves(path, inner)
    elif isinstance(value, str | int | float):
        yield path, str(value).strip()
