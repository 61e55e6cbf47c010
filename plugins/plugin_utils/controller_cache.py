# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Import the collection's library from cached bytecode. Ansible's own loader keeps none."""

import os
import sys
from collections.abc import Sequence
from functools import cache
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from types import CodeType, ModuleType

from .bytecode import Cache

PLUGINS = __name__.rsplit(".", 2)[0]
LIBRARY = (f"{PLUGINS}.module_utils.", f"{PLUGINS}.plugin_utils.")


def cache_folder(name: str) -> str:
    """Return a folder in the user's home. The collection's own folder may be read-only."""
    home = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    return os.path.join(home, "monsterstack", name)


@cache
def users_cache() -> Cache:
    return Cache(cache_folder("bytecode"))


class Loader(SourceFileLoader):
    def get_code(self, _fullname: str) -> CodeType:
        return users_cache().code(self.get_data(self.path), self.path)


class Finder:
    """Finds the library's files, and leaves packages and all other names to the next finder."""

    def find_spec(
        self, name: str, folders: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        if not (folders and name.startswith(LIBRARY)):
            return None
        file = os.path.join(next(iter(folders)), f"{name.rpartition('.')[2]}.py")
        if not os.path.isfile(file):
            return None
        return spec_from_file_location(name, file, loader=Loader(name, file))


def install() -> None:
    """Put the finder before Ansible's. Python's own loader keeps bytecode by itself."""
    loader = __spec__.loader if __spec__ else None
    if not isinstance(loader, SourceFileLoader):
        # ansible-test has a finder before Ansible's, which must stay the first.
        origins = [type(finder).__module__ for finder in sys.meta_path]
        origin = type(loader).__module__
        sys.meta_path.insert(origins.index(origin) if origin in origins else 0, Finder())
