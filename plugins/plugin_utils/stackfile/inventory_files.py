# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load an inventory's group_vars and host_vars first, because Ansible's error names no file."""

import os
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError, AnsibleOptionsError, AnsibleParserError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import AnsibleVaultError

from .. import _compat
from .inventory_syntax import encoding_error, syntax_error

_FOR_ALL = re.compile(r"/group_vars/all[/.]")
LOCKED = (
    "no vault password of this run opens it. Put the project's current password into the file "
    "that ansible.cfg names as vault_password_file, or type it with -J. If a colleague has "
    "changed the password, get the new one from them, and run git pull."
)


def load(loader: DataLoader, variables: Mapping[str, Any]) -> None:
    """Fill the loader's cache. Raises AnsibleOptionsError for a file that cannot be parsed."""
    for file in _files(loader, variables.get("groups") or {}):
        with suppress(OSError), open(file, "rb") as opened:
            if message := encoding_error(file, opened.read()):
                raise AnsibleOptionsError(message)
        try:
            content = loader.load_from_file(
                file, cache="all", unsafe=True, trusted_as_template=True
            )
        except (AnsibleParserError, RecursionError) as problem:
            message = syntax_error(file, str(loader.get_text_file_contents(file)))
            line = getattr(getattr(problem, "obj", None), "line_num", None)
            place = f"{file}, line {line}" if line else file
            # Ansible's own text may quote a value.
            raise AnsibleOptionsError(
                message or f"{place}: it is invalid YAML. Correct it."
            ) from None
        except AnsibleError as problem:
            if isinstance(problem, AnsibleVaultError) and _FOR_ALL.search(file):
                raise AnsibleOptionsError(f"{file}: {LOCKED}") from None
            continue  # Ansible reports another host's vault, if the run needs that
        if content and not isinstance(content, Mapping):
            raise AnsibleOptionsError(f"{file}: it has no variables. Write each as NAME: VALUE.")


def _files(loader: DataLoader, groups: Mapping[str, list[str]]) -> Iterator[str]:
    """Yield the files that Ansible would load for the inventory's hosts."""
    names = {
        "group_vars": [name for name, hosts in groups.items() if hosts or name == "all"],
        "host_vars": groups.get("all", []),
    }
    for source in _compat.cli_option("inventory") or ():
        folder = os.path.realpath(source if os.path.isdir(source) else os.path.dirname(source))
        for kind, owners in names.items() if os.path.exists(source) else ():
            for name in owners if os.path.isdir(path := os.path.join(folder, kind)) else ():
                yield from loader.find_vars_files(path, name)
