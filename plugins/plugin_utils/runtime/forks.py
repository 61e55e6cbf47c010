# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Preload plugins in Ansible's main process, so that its forks need not compile them again.

The collection loader uses no bytecode, and loading one filter loads the files of all filters.
"""

import gc

from ansible.plugins.loader import filter_loader, lookup_loader

from .. import _compat
from . import packed_modules, vocabulary


def load_once() -> None:
    """Loads what most tasks use: filters, lookups, and what these import."""
    gc.disable()  # imports create many objects and almost no garbage
    try:
        _load_plugins()
        # These cache the YAML files that several tasks of preflight read.
        vocabulary.vocabulary()
        vocabulary.role_variables()
        packed_modules.reuse()
        _compat.prepare_for_forks()
    finally:
        gc.enable()


def _load_plugins() -> None:
    for name in ("_context", "credential", "_plain_stack", "_stack_file", "_stack_name"):
        lookup_loader.get(f"monsterstack.swarm.{name}")
    for name in ("file", "password", "template", "vars"):
        lookup_loader.get(f"ansible.builtin.{name}")
    filter_loader.get("monsterstack.swarm._node_set")
