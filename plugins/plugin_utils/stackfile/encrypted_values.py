# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the values that are encrypted with ansible-vault, in order to mask them."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from .. import _compat

VAULT = b"$ANSIBLE_VAULT;"


def find(loader: DataLoader, variables: Mapping[str, Any], more: Iterable[Path] = ()) -> set[str]:
    """Return the encrypted values of the inventory, of `-e @FILE`, and of `more` files."""
    extras = _compat.cli_option("extra_vars") or ()
    files = [*more, *(Path(extra[1:]).expanduser() for extra in extras if extra.startswith("@"))]
    for source in map(Path, variables.get("ansible_inventory_sources") or ()):
        files += source.glob("*") if source.is_dir() else [source]
        folder = source if source.is_dir() else source.parent
        files += _below(folder / "group_vars") + _below(folder / "host_vars")
    found: set[str] = set()
    for file in files:
        # A value that cannot be decrypted is in no stack file.
        with suppress(OSError, AnsibleError, yaml.YAMLError):
            if VAULT in (content := file.read_bytes()):
                loaded = loader.load_from_file(str(file))
                is_whole = content.startswith(VAULT)
                found.update(_texts(loaded) if is_whole else _inline(yaml.compose(content), loaded))
    return found


def _below(folder: Path) -> list[Path]:
    """List a folder's files at any depth. Unlike Path.rglob, this follows links as Ansible does."""
    if not folder.is_dir():
        return [folder]
    return [file for child in folder.iterdir() for file in _below(child)]


def _inline(node: yaml.Node | None, loaded: Any) -> Iterator[str]:
    """Yield the values with the tag !vault. `loaded` is what Ansible has made of the node."""
    if isinstance(node, yaml.MappingNode):
        by_text = {str(key): value for key, value in loaded.items()}
        for key, inner in node.value:
            if (value := loaded if key.value == "<<" else by_text.get(str(key.value))) is not None:
                yield from _inline(inner, value)
    elif isinstance(node, yaml.SequenceNode) and isinstance(loaded, list):
        for inner, value in zip(node.value, loaded, strict=False):
            yield from _inline(inner, value)
    elif node and node.tag == "!vault":
        with suppress(AnsibleError):
            yield from _texts(str(loaded))


def _texts(value: Any) -> Iterator[str]:
    if isinstance(value, Mapping | list):
        for inner in value.values() if isinstance(value, Mapping) else value:
            yield from _texts(inner)
    elif value is not None and not isinstance(value, bool):
        yield str(value).strip()
