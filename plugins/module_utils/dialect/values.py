# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rewrite the values that Compose accepts and Docker's client or Swarm does not."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..stackfile.schema import SHAPE, TIME, as_mapping
from .service import Draft

_HOURS = {"d": 24, "w": 7 * 24}
_DAYS = re.compile(r"(\d+(?:\.\d+)?)([dw])")
_CONDITIONS = {"always": "any", "unless-stopped": "any", "no": "none"}
# Swarm publishes each port on all addresses, so an entry for IPv4 and one for IPv6 are the same.
_EVERYWHERE = re.compile(r"^(?:0\.0\.0\.0|\[::\]|::):(?=\d[\d-]*:)")


def translate_values(draft: Draft) -> None:
    """Leave every invalid value as it is, so that the parser reports it."""
    body = draft.body
    _days_as_hours(body, SHAPE["services"]["*"])
    deploy = as_mapping(body.get("deploy"))
    policy = deploy.get("restart_policy")
    if isinstance(policy, dict) and str(policy.get("condition")) in _CONDITIONS:
        policy["condition"] = _CONDITIONS[policy["condition"]]
    limits = as_mapping(deploy.get("resources")).get("limits")
    if isinstance(limits, dict) and str(limits.get("memory")) == "-1":
        del limits["memory"]
    if isinstance(ports := body.get("ports"), list):
        body["ports"] = [_EVERYWHERE.sub("", p) if isinstance(p, str) else p for p in ports]


def _days_as_hours(body: dict[str, Any], shape: Mapping[str, Any]) -> None:
    for key, value in body.items():
        inner = shape.get(key)
        if isinstance(value, dict) and isinstance(inner, Mapping):
            _days_as_hours(value, inner)
        elif inner == TIME and isinstance(value, str):
            body[key] = _DAYS.sub(lambda part: f"{float(part[1]) * _HOURS[part[2]]:f}h", value)
