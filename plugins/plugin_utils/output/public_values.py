# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the inventory's values that are no secrets, although a vault file may hold them.

Ansible prints $REDACTED$ for each value of a vault file, wherever it appears. But 00-env-NAME.yml
also lists the names of variables, and 00-cluster.yml has settings such as a port or a user.
"""

import re
from collections.abc import Collection, Iterator, Mapping

from ...module_utils.model.secret_names import SECRET_NAME
from ...module_utils.preflight.stacks import LIST
from ..runtime.vocabulary import CLUSTER_INPUTS

NOTES = "_env_notes"
SETTINGS = (*CLUSTER_INPUTS, "edge_env", "images_mode", "registries", "virtual_address")
# A value such as `user:password@host` or `password=...` is a secret under any name.
HAS_LOGIN = re.compile("[@=]")
# These variables have the names of stacks, hosts and folders.
NAMING = (LIST, "stack", "groups", "ansible_inventory_sources", "stacks_dir")
# Reading these would evaluate the variables of all hosts.
LAZY = ("hostvars", "vars")
SECRETS = re.compile(r"^vault_|_(?:env_files|secrets)$")


def find(variables: Mapping[str, object]) -> set[str]:
    """Return the values that may be printed, from a host's variables before templating."""
    public: set[str] = set()
    secret: set[str] = set()
    for name, value in variables.items():
        if name.endswith(NOTES):
            public.update(text for _path, text in _leaves((name,), value))
        elif name.startswith(SETTINGS):
            for path, text in _leaves((name,), value):
                is_secret = SECRET_NAME.search(".".join(path)) or HAS_LOGIN.search(text)
                (secret if is_secret else public).add(text)
        elif SECRETS.search(name):
            secret.update(text for _path, text in _leaves((name,), value))
    return public - secret


def names(variables: Mapping[str, object]) -> set[str]:
    """Return what messages may name: variables and their keys, stacks, domains, hosts, folders."""
    found: set[str] = set()
    for name in variables.keys() - LAZY:
        for path, text in _leaves((name,), variables[name]):
            found.update(path)
            if name in NAMING and "env" not in path:
                found.add(text)
    return found


def holders(variables: Mapping[str, object], options: Collection[str]) -> dict[str, set[str]]:
    """Return the variables and keys that have each value, without those that `options` names."""
    found: dict[str, set[str]] = {}
    for name in variables.keys() - {*LAZY, *NAMING}:
        for path, text in _leaves((name,), variables[name]):
            if path[-1] not in options:
                found.setdefault(text, set()).add(path[-1])
    return found


def _leaves(path: tuple[str, ...], value: object) -> Iterator[tuple[tuple[str, ...], str]]:
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from _leaves((*path, str(key)), inner)
    elif isinstance(value, list | tuple):
        for inner in value:
            yield from _leaves(path, inner)
    elif isinstance(value, str | int | float):
        yield path, str(value).strip()
