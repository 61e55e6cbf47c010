"""Read the Compose files of well-known applications with `dialect: compose`, and let Compose judge.

`python -m benchmarks.stack_files.applications FOLDER [-v]` compares each file of applications.csv
with `docker compose config`, and lints it for one server. It needs docker-compose and Docker's
client, but no engine. FOLDER has each file as OWNER/NAME/PATH:

    tail -n +2 benchmarks/stack_files/applications.csv | while IFS=, read -r name commit path; do
      curl -fsS --create-dirs -o "FOLDER/$name/$path" \\
        "https://raw.githubusercontent.com/$name/$commit/$path"
    done

Only the Compose file is read. Variables get made-up values, and the files that it names get
stand-ins. The exit code is 1 if a file differs silently, or if the lint rejects more than 2 in 30.
"""

from __future__ import annotations

import csv
import re
import shutil
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

from ansible_collections.monsterstack.swarm.plugins.module_utils.checks import lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_definition import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_schema import as_list
from ansible_collections.monsterstack.swarm.plugins.plugin_utils import plain_stacks
from benchmarks.stack_files.__main__ import MISSING, variables
from tests.unit.plugins import compose_judge

GOAL = 28 / 30
# These values replace the made-up ones, by the end of a variable's name.
VALUES = {"POLICY": "unless-stopped", "READONLY": "false", "LOCATION": "./{}", "PATH": "./{}"}


@dataclass(frozen=True)
class Outcome:
    """The lint's lines for one file; `without` counts the warnings without the dialect."""

    errors: list[str]
    warnings: list[str]
    silent: list[str]
    without: int


def stand_in(path: Path, root: Path) -> None:
    if path.resolve().is_relative_to(root) and not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(MISSING)


def replay(source: Path, root: Path, path: str) -> Outcome:
    """Judge a copy of a file, at `path` in the empty folder `root`."""
    file = root / path
    file.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, file)
    values = {
        name: VALUES.get(name.rpartition("_")[2], value).format(name.lower())
        for name, value in variables(file).items()
    }
    (file.parent / ".env").write_text("".join(f"{k}={v}\n" for k, v in values.items()))
    for body in compose.load(file.read_text())["services"].values():
        for name in as_list(body.get("env_file")):
            stand_in(file.parent / name, root)
    theirs = compose_judge.config(file.parent, {}, "-f", file.name)
    for body in theirs["services"].values():
        if build := body.get("build"):
            stand_in(Path(build["context"], build["dockerfile"]), root)
        for mount in (entry for entry in body.get("volumes", ()) if entry["type"] == "bind"):
            if re.search(r"\w\.\w{2,}$|file$", mount["target"]):
                stand_in(Path(mount["source"]), root)
            elif mount.get("read_only"):
                stand_in(Path(mount["source"], "file"), root)
    stack, plain = (
        plain_stacks.read(
            file.parent, Definition.of({"files": [file.name], "dialect": name}), {}, "shop"
        ).read
        for name in ("compose", "swarm")
    )
    said, without = (lint.outcome(compose_judge.findings(read)) for read in (stack, plain))
    silent = [] if stack.findings else compose_judge.silent_differences(file.parent, theirs, stack)
    return Outcome(said["errors"], said["warnings"], silent, len(without["warnings"]))


def main() -> int:
    """Print the files with findings and a table, and return the exit code."""
    counts: Counter[str] = Counter()
    for entry in csv.DictReader(Path(__file__).with_suffix(".csv").read_text().splitlines()):
        name = f"{entry['repository']}/{entry['path']}"
        with tempfile.TemporaryDirectory() as root:
            found = replay(Path(sys.argv[1], name), Path(root).resolve(), entry["path"])
        lines = [*found.errors, *found.warnings, *(f"silent: {text}" for text in found.silent)]
        if lines or "-v" in sys.argv:
            print(name, *lines, sep="\n    ")
        counts["files"] += 1
        counts["pass the lint"] += not found.errors
        counts["pass without a warning"] += not (found.errors or found.warnings)
        counts["differ silently"] += bool(found.silent)
        counts["warnings"] += len(found.warnings)
        counts["warnings without the dialect"] += found.without
    print("", *(f"{count:4} {what}" for what, count in counts.items()), sep="\n")
    return int(counts["differ silently"] > 0 or counts["pass the lint"] < GOAL * counts["files"])


if __name__ == "__main__":
    sys.exit(main())
