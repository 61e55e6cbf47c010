# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the jobs with which `init` gives volumes to a service's user, and keep their result."""

from collections.abc import Mapping
from typing import Any

from ...module_utils.stackfile.schema import as_list, as_mapping, pairs

LABEL = "monsterstack.swarm.sets-owner"


def is_owner_job(body: Mapping[str, Any]) -> bool:
    """Return whether a service only changes owners, and so runs none of its image's code.

    The jobs of version 2.0 have no label, and leave the file .owner in each volume.
    """
    script = " ".join(map(str, as_list(body.get("entrypoint"))))
    return _has_label(body) or (script.startswith("sh -c { test -e ") and "/.owner " in script)


def _has_label(body: Mapping[str, Any]) -> bool:
    return LABEL in pairs(body.get("labels"))


def keep_owners(document: Mapping[str, Any]) -> None:
    """Set `nocopy` wherever a translated stack's other services mount the volume of such a job.

    Otherwise each new container gives an empty volume the owner of its own image's folder.
    """
    mounts = [
        (mount, _has_label(body))
        for body in as_mapping(document.get("services")).values()
        for mount in as_list(body.get("volumes"))
        if as_mapping(mount).get("type") == "volume" and mount.get("source")
    ]
    owned = {mount["source"] for mount, is_of_job in mounts if is_of_job}
    for mount, is_of_job in mounts:
        if mount["source"] in owned and not is_of_job:
            mount["volume"] = {**as_mapping(mount.get("volume")), "nocopy": True}
