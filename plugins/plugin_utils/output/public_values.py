# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the inventory's values that are no secrets, although a vault file may hold them.

Ansible prints $REDACTED$ for each value of a vault file, wherever it appears. But 00-env-NAME.yml
also lists the names of variables, and 00-cluster.yml has settings such as a port or a user.
"""

import re
from collections.abc import Iterator, Mapping

from ...module_utils.model.secret_names import SECRET_NAME
from ..runtime.vocabulary import CLUSTER_INPUTS

NOTES = "_env_notes"
SETTINGS = (*CLUSTER_INPUTS, "edge_env", "images_mode", "registries", "virtual_address")
# A value such as `user:password@host` or `password=...` is a secret under any name.
HAS_LOGIN = re.compile("[@=]")


def find(variables: Mapping[str, object]) -> set[str]:
    """Return the values that may be printed, from a host's variables before templating."""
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
