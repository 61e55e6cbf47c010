"""check_dashboards.py FOLDER: fails for dashboards that Grafana's file provisioning would skip.

Grafana only logs such a file, and a repeated uid stops the provisioning of all the others.
"""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path


def identity(text: str) -> tuple[str, str]:
    """(title, uid) of a dashboard; the uid may be empty. Raises ValueError for what is none."""
    dashboard = json.loads(text)
    if not isinstance(dashboard, dict):
        raise ValueError("it is no JSON object")
    title, uid = dashboard.get("title"), dashboard.get("uid") or ""
    if not isinstance(title, str) or not title.strip():
        raise ValueError('it has no "title" at its top level. Export it in the classic JSON model')
    if not isinstance(uid, str) or not re.fullmatch(r"[A-Za-z0-9_-]{0,40}", uid):
        raise ValueError('its "uid" is not up to 40 letters, digits, "-" and "_"')
    if not isinstance(dashboard.get("panels", []), list):
        raise ValueError('its "panels" is no list')
    for entry in dashboard.get("__inputs") or ():
        if isinstance(entry, dict) and (placeholder := f"${{{entry.get('name')}}}") in text:
            raise ValueError(
                f"provisioning does not fill in {placeholder}. Replace it with its value; the uid "
                'of the data source is "prometheus"'
            )
    return title, uid


def problems(folder: Path) -> Iterator[str]:
    """One line for each bad file below the folder."""
    owners: dict[str, Path] = {}
    # In reverse, so that Swarm/ comes before Custom/ and the user's file is the one to blame.
    for path in sorted(folder.rglob("*.json"), reverse=True):
        file = path.relative_to(folder)
        try:
            title, uid = identity(path.read_text("utf-8"))
        except ValueError as problem:
            yield f"{file}: {problem}."
            continue
        names = [f'title "{title}" in {file.parent}', *([f'uid "{uid}"'] if uid else [])]
        for name in names:
            if owners.setdefault(name, file) != file:
                yield f"{file}: {owners[name]} has the {name} too. Change it."


if __name__ == "__main__":
    sys.exit("\n".join(problems(Path(sys.argv[1]))) or 0)
