# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A rollback of the stack postgres keeps the current repository, and the longer retention."""

from __future__ import annotations

import copy

from ..model.api import Api
from ..stackfile.postgres_proxy import POSTGRES

_PLACE = ("REPOSITORY", "S3_REGION", "S3_URI_STYLE")
_MOUNT = "/repository"


def kept(stack: str, earlier: Api, current: Api | None) -> Api:
    """Return the compose file of an earlier release with the backups of the current one."""
    now = (current or {}).get("services", {}).get("member") or {}
    if stack != POSTGRES or not _has_settings(now) or not now["environment"]["REPOSITORY"]:
        return earlier
    result = copy.deepcopy(earlier)
    for body in filter(_has_settings, result["services"].values()):
        values = body["environment"]
        values.update({name: now["environment"][name] for name in _PLACE})
        values["KEEP_DAYS"] = max(values["KEEP_DAYS"], now["environment"]["KEEP_DAYS"], key=int)
        if _mounts(body) != _mounts(now):
            others = [one for one in body["volumes"] if one["target"] != _MOUNT]
            body["volumes"] = others + _mounts(now)
    return result


def _has_settings(service: Api) -> bool:
    return {*_PLACE, "KEEP_DAYS"} <= set(service.get("environment") or ())


def _mounts(service: Api) -> list[Api]:
    return [one for one in service.get("volumes") or () if one["target"] == _MOUNT]
