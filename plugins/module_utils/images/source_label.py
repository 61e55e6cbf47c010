# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The label that connects a package at GHCR to its repository.

Without that connection, GHCR denies a workflow's token for a package that a person pushed first.
The label is no part of an image's source hash, so it causes no rebuild.
"""

from __future__ import annotations

import re
from pathlib import Path

from ..engine import git_command

LABEL = "org.opencontainers.image.source"
_REMOTE = re.compile(r"(?:\w+://)?(?:[^/]*@)?github\.com[:/]+([\w-]+)/([\w.-]+?)(?:\.git)?/?")


def repository_url(image: str, remote: str) -> str:
    """Return the page of a git remote, without its login, if its owner has this image at GHCR."""
    found = _REMOTE.fullmatch(remote.strip())
    if not found or not image.startswith(f"ghcr.io/{found[1].lower()}/"):
        return ""
    return f"https://github.com/{found[1]}/{found[2]}"


def source_label(image: str, context: Path, dockerfile: str) -> dict[str, str]:
    """Return the label for an image, or nothing if the text of its Dockerfile sets the label.

    The working directory comes first: that is the project, whose workflow also pushes the images of
    submodules and of bundled stacks.
    """
    if LABEL not in dockerfile:
        for folder in (".", str(context)):
            remote = git_command.text(folder, "config", "remote.origin.url")
            if url := repository_url(image, remote):
                return {LABEL: url}
    return {}
