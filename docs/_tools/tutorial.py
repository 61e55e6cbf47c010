"""Runs the commands of a tutorial page in a copy of this clone, and compares their output.

In a `console` block, a line that starts with `$ ` is a command. Each other line must occur in that
command's output, with `…` for any text. `<!-- fails -->` above a block expects its commands to
fail, and `<!-- not run -->` leaves the block out. Exported variables carry over between commands.
"""

import argparse
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BLOCK = re.compile(r"^(?:<!-- (fails|not run) -->\n+)?```console\n(.*?)^```", re.M | re.S)
# $1: the file that carries exported variables to the next command. $2: the command.
SHELL = (
    """state=$1; source "$state"; trap 'export -p >"$state"' EXIT; set -o pipefail; eval "$2" """
)


@dataclass(frozen=True)
class Command:
    """A command of the page, with the lines that it is to print."""

    text: str
    expected: tuple[str, ...]
    fails: bool


def commands(page: str) -> list[Command]:
    """The commands to run, in the page's order."""
    found = []
    for mark, block in BLOCK.findall(page):
        if mark != "not run":
            for part in re.split(r"^\$ ", block, flags=re.M)[1:]:
                text, *expected = part.splitlines()
                found.append(Command(text, tuple(expected), mark == "fails"))
    return found


def problems(command: Command, code: int, output: str) -> list[str]:
    """How a run differs from the page. The width of white space does not count."""
    found = [] if (code != 0) == command.fails else [f"exit code {code}"]
    lines = [" ".join(line.split()) for line in output.splitlines()]
    for expected in command.expected:
        pattern = ".*".join(map(re.escape, " ".join(expected.split()).split("…")))
        if not any(re.fullmatch(pattern, line) for line in lines):
            found.append(f"not printed: {expected}")
    return found


def run(steps: Sequence[Command], folder: Path, logs: Path) -> bool:
    """Whether all commands did as the page says. A wrong exit code ends the run."""
    logs.mkdir(parents=True, exist_ok=True)
    good = True
    with tempfile.NamedTemporaryFile() as state:
        for number, command in enumerate(steps, 1):
            print(f"[{number}/{len(steps)}] {command.text}", flush=True)
            log, started = logs / f"{number:02}.log", time.monotonic()
            with log.open("wb") as output:
                code = subprocess.run(
                    ["bash", "-c", SHELL, "tutorial", state.name, command.text],
                    cwd=folder,
                    stdin=subprocess.DEVNULL,
                    stdout=output,
                    stderr=subprocess.STDOUT,
                    check=False,
                ).returncode
            found = problems(command, code, log.read_text(encoding="utf-8", errors="replace"))
            for line in [*found, f"{time.monotonic() - started:.0f} s, {log}"]:
                print(f"    {line}", flush=True)
            good = good and not found
            if (code != 0) != command.fails:
                break
    return good


def copy_of_clone() -> Path:
    """A new folder with the files that git knows or would add: the tutorial edits sources."""
    folder = Path(tempfile.mkdtemp(prefix="monsterstack-tutorial-"))
    git = ["git", "-c", "safe.directory=*", "ls-files", "-zco", "--exclude-standard"]
    for name in subprocess.check_output(git, cwd=ROOT, text=True).split("\0")[:-1]:
        if (ROOT / name).exists():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, folder / name, follow_symlinks=False)
    return folder


def main() -> int:
    """Returns 0 if every command did as the page says."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--list", action="store_true", help="print the commands, run nothing")
    options = parser.parse_args()
    steps = commands((ROOT / "docs/tutorial.md").read_text(encoding="utf-8"))
    if options.list:
        print("\n".join(command.text for command in steps))
        return 0
    if Path("/run/monsterstack-lab/lab").exists():
        sys.exit("The tutorial creates and removes the lab, and one exists: run 'bin/demo down'.")
    folder = copy_of_clone()
    if run(steps, folder, ROOT / "artifacts/tutorial"):
        shutil.rmtree(folder)
        print(f"All {len(steps)} commands did as the tutorial says.")
        return 0
    print(f"The tutorial and the run differ. The copy stays in {folder}, with its credentials.")
    print("If the machines are still up, 'bin/lab down' removes them.")
    return 1


if __name__ == "__main__":
    sys.exit(main())
