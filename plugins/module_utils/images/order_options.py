# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The options with which a module gets an Order and its sources. supply_calls.py fills them in."""

from __future__ import annotations

import base64
import io
import os
from contextlib import ExitStack, suppress
from dataclasses import asdict
from typing import IO

from ansible.module_utils.basic import AnsibleModule

from ..engine import envelope
from . import supply
from .supply_order import Order, Outcome

ORDER_OPTIONS = {
    "order": {"type": "str", "no_log": True},
    "key": {"type": "str", "no_log": True},
    "changes": {"type": "str", "no_log": True},
    "archive": {"type": "path"},
}


def carry_out(module: AnsibleModule) -> Outcome:
    """Carry out the module's order. Raises EngineError, OSError and ValueError."""
    params = module.params
    order = Order.from_json(envelope.unseal(params["order"], params["key"]))
    with ExitStack() as opened:
        archive: IO[bytes] | None = None
        if params["archive"]:
            archive = opened.enter_context(open(params["archive"], "rb"))
            # An interrupted controller would leave the file behind.
            with suppress(PermissionError):
                os.unlink(params["archive"])
        elif params["changes"]:
            archive = io.BytesIO(base64.b64decode(params["changes"]))
        return supply.run(module, order, archive)


def sealed(module: AnsibleModule, outcome: Outcome) -> str:
    """Return the value of the result `outcome`."""
    # One key must not mask two texts.
    return envelope.seal(asdict(outcome), module.params["key"][::-1])
