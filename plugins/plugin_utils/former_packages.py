# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Empty stand-ins for the packages that module_utils had up to version 1.1.

meta/runtime.yml redirects each of their files, but Python imports a file's package first.
"""

from __future__ import annotations

import os
import sys
from types import ModuleType

PLUGINS = __name__.rsplit(".", 2)[0]


def register(name: str) -> None:
    """Make a package importable below this module, under the name that its files' paths have."""
    package = ModuleType(f"{PLUGINS}.module_utils.{name}")
    package.__path__ = [os.path.join(os.path.dirname(os.path.dirname(__file__)), "module_utils")]
    sys.modules[f"{__name__}.{name}"] = package


register("checks")
register("cluster")
register("watch")
