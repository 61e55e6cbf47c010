# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What another project needs to release to this cluster: its servers, settings and credentials.

It gets no value of this project's stacks, no key for backups, and no key that unlocks the swarm.
"""

import json
import os
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils.credential import export
from ...module_utils.credential import plan as credentials
from ...module_utils.stackfile.routes import EDGE
from ..runtime.vocabulary import CLUSTER_INPUTS

GROUPS = ("managers", "workers", EDGE)
ADDRESS = ("ansible_host", "ansible_port")
KEY_FILES = ("ansible_ssh_private_key_file", "ansible_private_key_file")
# These go into the plain hosts.yml, where a colleague can read and override them.
PLAIN = (
    *ADDRESS,
    *KEY_FILES,
    *("ansible_user", "ansible_connection", "ansible_python_interpreter", "ansible_become"),
    *("ansible_become_method", "ansible_ssh_common_args", "ansible_ssh_extra_args"),
    *("node_availability", "node_labels", "probe_from", "zone"),
)
SETTINGS = (
    *credentials.VARIABLES.values(),
    *(credentials.OTHERS, "edge_env", "images_mode", "registries", "virtual_address"),
)
# Only the owner renews the registry's certificate, and a pipeline has its own login for pushing.
WITHHELD = ("registry_ca_key", "registry_push_password", "registry_push_user", "swarm_unlock_key")


@dataclass(frozen=True)
class Access:
    """`hosts` is the content of a hosts.yml, and `secret` that of a vault file for all hosts."""

    hosts: dict[str, Any]
    secret: dict[str, Any]


def shared_names(inputs: Collection[str]) -> list[str]:
    """Return the variables that describe the cluster. `inputs` are those of all roles."""
    of_roles = sorted(name for name in inputs if name.startswith(CLUSTER_INPUTS))
    return [name for name in dict.fromkeys([*PLAIN, *SETTINGS, *of_roles]) if name not in WITHHELD]


def describe(
    groups: Mapping[str, Sequence[str]],
    hosts: Mapping[str, Mapping[str, Any]],
    folder: Path,
) -> Access:
    """Build the other project's inventory. Raises OSError and ValueError.

    `hosts` has each node's values of `shared_names`, and `folder` is the credentials folder.
    """
    nodes: dict[str, dict[str, Any]] = json.loads(json.dumps(hosts))  # without Ansible's types
    for values in nodes.values():
        for name in values.keys() & KEY_FILES:
            path = values[name]
            values[name] = path if path.startswith("~") else os.path.abspath(path)
    first = next(iter(nodes.values()))
    common = {
        name: value
        for name, value in first.items()
        if name not in ADDRESS and all(one.get(name, ...) == value for one in nodes.values())
    }
    own = {
        node: {name: value for name, value in values.items() if name not in common}
        for node, values in nodes.items()
    }
    for node, values in own.items():
        if names := sorted(n for n in values if n in SETTINGS or n.endswith(("key", "password"))):
            raise ValueError(f"{node}: {names[0]} differs between the nodes. Set it for all.")
    files = {
        name: (folder / name).read_text("utf-8")
        for name in credentials.VARIABLES
        if (folder / name).is_file()
    }
    secret = {name: value for name, value in common.items() if name not in PLAIN}
    secret |= export.exported(files, {}, {}, dict.fromkeys([*secret, *WITHHELD]))[0]
    if credentials.KEY not in secret:
        raise ValueError(
            f"{folder} has no credentials. Run site.yml first, or run this on the controller that "
            "has them."
        )
    inventory: dict[str, Any] = {"all": {"vars": {k: v for k, v in common.items() if k in PLAIN}}}
    for group in (one for one in GROUPS if one in groups):
        members = {node: {} if group == EDGE else own[node] for node in groups[group]}
        inventory[group] = {"hosts": members}
    return Access(json.loads(json.dumps(inventory)), secret)
