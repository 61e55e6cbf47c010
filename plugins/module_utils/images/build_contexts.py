# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the project's secrets out of the images that its users build with Docker themselves."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..model.findings import Finding, warning
from .context_secrets import within
from .dockerignore import ignore_patterns, is_ignored


def ignore_file(context: Path, dockerfile: Path) -> Path:
    """Return the file that Docker reads for a build. It may not exist."""
    own = Path(f"{dockerfile}.dockerignore")
    return own if own.is_file() else context / ".dockerignore"


def unignored(file: Path, context: Path, secrets: Iterable[str]) -> list[str]:
    """Return the patterns that an ignore file lacks for the secrets in its context."""
    with suppress(OSError, ValueError):  # a build reports an unreadable file or an invalid pattern
        patterns = ignore_patterns(file.read_text("utf-8-sig", "replace") if file.is_file() else "")
        paths = within(str(context), secrets)
        return [f"/{path}" for path in paths if not is_ignored(path, patterns)]
    return []


def missing_lines(
    folder: Path, builds: Iterable[tuple[Path, Path]], secrets: Sequence[str]
) -> dict[Path, list[str]]:
    """Return the lines that each ignore file needs. `builds` has contexts and Dockerfiles.

    A folder of the repository with a Dockerfile or a .dockerignore is a context too.
    """
    above = [folder, *folder.parents]
    top = next((depth for depth, one in enumerate(above) if (one / ".git").exists()), 0)
    contexts = {ignore_file(context, dockerfile): context for context, dockerfile in builds}
    for one in above[: top + 1]:
        if (one / "Dockerfile").is_file() or (one / ".dockerignore").is_file():
            contexts[one / ".dockerignore"] = one
    paths = [str(folder / name.strip("/")) for name in secrets]
    found = {file: unignored(file, context, paths) for file, context in contexts.items()}
    return {file: lines for file, lines in found.items() if lines}


def check(builds: Mapping[str, Any], folder: str, secrets: Sequence[str]) -> Iterator[Finding]:
    """Report the builds of the stack in `folder` whose contexts have secrets that Docker copies."""
    present = [path for path in secrets if os.path.exists(path)]
    for build in builds.values():
        context = Path(os.path.normpath(Path(folder, "../..", str(build.get("context", "")))))
        file = ignore_file(context, context / str(build.get("dockerfile") or "Dockerfile"))
        if lines := unignored(file, context, present):
            text = "your own `docker build` can copy the cluster's secrets into an image"
            yield warning(str(file), text, f"Add these lines: {' '.join(lines)}", "build-secrets")
