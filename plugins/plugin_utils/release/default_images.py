# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the images that the collection chooses, and that a newer collection can therefore change."""

from collections.abc import Collection
from pathlib import Path

from ...module_utils.model import bundled
from ...module_utils.stackfile.definition_data import Definition
from ..runtime.vocabulary import COLLECTION

# A clone can have the user's own stacks beside these.
_NAMES = ["monsterstack", *(stack.name for stack in bundled.STACKS)]
_FOLDERS = [COLLECTION / "stacks" / name for name in _NAMES]


def default_images(folder: str, definition: Definition, given: Collection[str]) -> list[str]:
    """Return the names of a bundled stack's images, except those with a value that is `given`.

    `given` are the values of the inventory's NAME_env.
    """
    if Path(folder).resolve() not in _FOLDERS:
        return []
    return [name for name, image in definition.images.items() if image not in given]
