# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Preload plugins in Ansible's main process, so that its forks need not compile them again.

The collection loader uses no bytecode, and loading one filter loads the files of all filters.
"""

from __future__ import annotations

from contextlib import suppress

from ansible.plugins.loader import filter_loader, lookup_loader

from . import _compat


def load_once() -> None:
    """Loads what most tasks use: filters, lookups, and what these import."""
    for name in ("_context", "credential", "stack_file", "stack_name"):
        lookup_loader.get(f"monsterstack.swarm.{name}")
    lookup_loader.get("ansible.builtin.vars")
    filter_loader.get("monsterstack.swarm.node_set")
    with suppress(KeyError):  # a missing collection is reported where it is used
        filter_loader.get("community.crypto.x509_certificate_info")
    _compat.prepare_for_forks()
