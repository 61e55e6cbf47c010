# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edited sources that site.yml leaves to a deploy, as site.yml and the doctor report them."""

from __future__ import annotations

from collections.abc import Collection

from ..model.findings import Finding, warning

CHECK = "stack-updates"  # listed in model/check_names.py


def findings(stack: str, stale: Collection[str], auto_tag: bool = True) -> list[Finding]:
    """Return a warning with the command that releases `stale`, the images with newer sources."""
    if not stale:
        return []
    command = f"ansible-playbook playbooks/rolling_update.yml -e stack={stack}"
    text = f"the sources or build arguments of {', '.join(stale)} have changed since the build"
    if auto_tag:
        remedy = f"To release them: {command}"
    else:
        remedy = "A tag is built only once, so release them under a new one"
        remedy = f"{remedy}: {command} -e tag=NEW_TAG"
    return [warning(f"stack {stack}", text, remedy, CHECK)]
