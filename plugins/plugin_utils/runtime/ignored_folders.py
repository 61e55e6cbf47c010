# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Folders of secrets and output that git ignores, whatever the project's .gitignore says."""

from contextlib import suppress
from pathlib import Path

from ...module_utils.engine import git_command


def ensure(folder: Path, mode: int = 0o700) -> None:
    """Create a folder that ignores itself. One with the user's files is kept. Raises OSError."""
    file = folder / ".gitignore"
    if not folder.is_dir():
        folder.mkdir(mode, parents=True, exist_ok=True)
        file.write_text("*\n", "utf-8")
    elif not (file.exists() or _is_shared(folder.resolve())):
        with suppress(OSError):  # a read-only folder gets no new secrets either
            file.write_text("*\n", "utf-8")


def ensure_parent(report: Path) -> None:
    """Create a report's folder. The project's artifacts/ ignores itself. Raises OSError."""
    artifacts = Path("artifacts").resolve()
    if report.resolve().is_relative_to(artifacts):
        ensure(artifacts, 0o777)
    report.parent.mkdir(parents=True, exist_ok=True)


def is_tracked(path: Path) -> bool:
    """Return whether git tracks a file, or any file in a folder."""
    folder, name = (path, ".") if path.is_dir() else (path.parent, path.name)
    return bool(git_command.tracked(folder, "--", name))


def _is_shared(folder: Path) -> bool:
    """Return whether an existing folder may have other uses, as a home directory has."""
    project = Path.cwd()
    if project.is_relative_to(folder) or is_tracked(folder):
        return True
    return not (
        folder.is_relative_to(project) or git_command.text(folder, "rev-parse", "--show-toplevel")
    )
