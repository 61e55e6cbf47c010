#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _certificate_wait
short_description: "[PRIVATE] Wait for the certificates that the edge orders by ACME"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from dataclasses import dataclass

from ..module_utils.edge import first_certificates
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine

ORDER_SECONDS = 180  # a DNS-01 challenge takes over two minutes

calls = Calls()


@dataclass(frozen=True)
class Orders:
    pending: dict[str, str]  # the names without a certificate, each with the CA's reason or ""
    lines: list[str]


@calls.add(supports_check_mode=True, errors=())
def wait(engine: Engine, *, names: Sequence[str]) -> Orders:
    """Wait until every proxy serves the names that the CA accepts. A timeout is no failure."""
    pending = first_certificates.wait(engine, names, ORDER_SECONDS)
    return Orders(pending, first_certificates.lines(pending, ORDER_SECONDS))


main = calls.serve

if __name__ == "__main__":
    main()
