# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate the keys of a plain stack file that Docker's client would drop, as the dialect does."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import suppress
from typing import Any

from ..model.findings import Finding
from ..stackfile.compose_values import ComposeError
from ..stackfile.schema import as_mapping
from .mounts import translate_tmpfs
from .networks import translate_mode
from .service import Draft


def translate(document: dict[str, Any], routed: Collection[str]) -> Iterator[Finding]:
    """Replace `tmpfs`, `shm_size` and `network_mode` in place, and yield the findings.

    A service keeps the keys that cannot be translated, and the lint rejects them.
    """
    services = document.get("services")
    for name, body in as_mapping(services).items():
        if as_mapping(body).keys().isdisjoint(("tmpfs", "shm_size", "network_mode")):
            continue
        with suppress(ComposeError):
            draft = Draft(name, dict(body), document)
            service = draft.parsed()
            draft.notes.keeps_volumes = service.mode != "global" and service.replicas < 2
            translate_tmpfs(draft)
            document["services"][name] = dict(draft.body)
            if body.get("network_mode") in ("host", "none", "bridge", "default"):
                translate_mode(draft, name in routed)
                document["services"][name] = draft.body
            yield from draft.remarks
