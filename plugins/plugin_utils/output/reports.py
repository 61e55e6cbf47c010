# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reports that a playbook leaves on the controller."""

import json
import re
from pathlib import Path

from ...module_utils.model.api import Api
from ...module_utils.release.rendering import HEAD
from ...module_utils.results import junit
from ..runtime import ignored_folders

# How our own output begins, in every version, by the extra variable that names its file.
OWN_OUTPUT = {
    "render": re.escape(HEAD),
    "report": r'\{\s*("when": "[^"]*",\s*"(nodes|stack)": |"tasks": \[.*"missing": \[)',
    "page": r"\s*<!doctype html>.*<title>[^<]* · Swarm, ",
    "table": r"\| CIS \| check \| result \|",
}


def is_foreign(variable: str, path: Path) -> bool:
    """Return whether writing the output that a variable names would replace another's file."""
    if variable not in OWN_OUTPUT or not path.is_file():
        return False
    try:
        text = path.read_text("utf-8", "replace")
    except OSError:
        return True
    return bool(text) and not re.match(OWN_OUTPUT[variable], text, re.DOTALL)


def write(path: str, text: str) -> str:
    """Write a report, with its folder. Returns why that failed as a sentence, or an empty text."""
    try:
        ignored_folders.ensure_parent(Path(path))
        Path(path).write_text(text, encoding="utf-8")
    except OSError as problem:
        return f"{path} cannot be written: {problem.strerror}. Name another file."
    return ""


def result_file(playbook: str) -> Path:
    return Path("artifacts", Path(playbook).stem, "result.json").absolute()


def write_result(file: Path, document: Api) -> str:
    """Write result.json, and junit.xml beside it. Returns a warning, or an empty text."""
    try:
        ignored_folders.ensure_parent(file)
        file.write_text(json.dumps(document, indent=2) + "\n", encoding="utf-8")
        file.with_name("junit.xml").write_text(junit.report(document), encoding="utf-8")
    except OSError as problem:
        return f"The result of this run was not written: {problem}"
    return ""
