"""Run `init` and the offline lint on whole repositories, and judge what would be deployed.

`python -m benchmarks.stack_files.applications FOLDER [-v] [OWNER/NAME…]` works on copies of the
repositories of applications.yml. It needs git and docker-compose, but no engine and no server.
FOLDER has a clone of each as OWNER/NAME:

    python -m benchmarks.stack_files.applications --list | while read -r name; do
      git clone -q "https://github.com/$name" "FOLDER/$name"
    done

The exit code is 1 if a project is wrong without a message, or if fewer than 24 in 30 work.
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import yaml

from benchmarks.stack_files.judge import DOMAIN, Attempt, Needs, Verdict, defects

PROJECT = Path(__file__).resolve().parents[2]
GOAL = 24 / 30
INIT = ("init", ".", "--host", "root@server.invalid", "--domain", DOMAIN)
LINT = ("lint", "--offline", "--render-secrets", "--render")
ENVIRONMENT = {
    **os.environ,
    "PYTHONPATH": f"{PROJECT}/cli:{PROJECT}/collections",
    "ANSIBLE_COLLECTIONS_PATH": f"{PROJECT}/collections",
    "ANSIBLE_SSH_EXECUTABLE": "/bin/false",
}


def listed() -> list[Needs]:
    kinds = yaml.safe_load(Path(__file__).with_suffix(".yml").read_text("utf-8"))
    return [Needs(name, kind, **body) for kind, of in kinds.items() for name, body in of.items()]


def _run(folder: Path, *command: str | Path) -> str:
    """Return a command's output. Raises CalledProcessError."""
    return subprocess.check_output(command, cwd=folder, text=True)


def _monsterstack(folder: Path, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-P", "-m", "monsterstack", *words],
        cwd=folder,
        env=ENVIRONMENT,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


def attempt(clone: Path, needs: Needs, option: str, scratch: Path) -> Attempt:
    """Do what a user does, in a new checkout. Raises CalledProcessError if that is impossible."""
    folder, rendered = scratch / clone.name, scratch / "rendered.json"
    _run(scratch, "git", "clone", "-q", "--shared", "--no-checkout", clone, folder)
    _run(folder, "git", "checkout", "-q", needs.commit)
    _run(folder, "sh", "-ec", needs.setup)
    before = _run(folder, "git", "diff")
    config = subprocess.run(
        ["docker-compose", *(f"--file={name}" for name in needs.files), "config", "--format=json"],
        cwd=folder,
        env={"PATH": os.environ["PATH"], "DOMAIN": DOMAIN},
        capture_output=True,
        check=True,
    )
    result = Attempt(theirs=json.loads(config.stdout)["services"])
    init = _monsterstack(folder, *INIT, *shlex.split(option))
    result.output, result.is_rejected = init.stdout, bool(init.returncode)
    ignore_files = (":!*.gitignore", ":!*.dockerignore")
    result.has_edited = _run(folder, "git", "diff", "--", ".", *ignore_files) != before
    for definition in folder.glob("stacks/*/definition.yml"):
        lint = _monsterstack(folder, *LINT, str(rendered))
        result.output += lint.stdout
        result.is_rejected |= bool(lint.returncode)
        names = yaml.safe_load(definition.read_text("utf-8"))["stack_definition"]["files"]
        paths = (os.path.relpath(definition.parent / name, folder) for name in names)
        result.files = [path for path in paths if not path.startswith("stacks/")]
    if rendered.exists():
        result.ours = yaml.safe_load(rendered.read_text("utf-8").replace("$$", "$"))["services"]
    return result


def measure(clone: Path, needs: Needs, verbose: bool) -> Verdict:
    """Judge a project. A user adds the option only after a message."""
    for option in dict.fromkeys(("", needs.option)):
        with tempfile.TemporaryDirectory() as scratch:
            tried = attempt(clone, needs, option, Path(scratch).resolve())
        found = list(defects(needs, tried))
        verdict = Verdict.of(found, tried)
        print(f"{needs.name} {option}".strip(), verdict.value, sep=": ")
        for defect in found:
            print(f"    {defect.text}\n        {defect.message(tried) or 'NO MESSAGE'}")
        if verbose or tried.is_rejected:
            print(*(f"    | {line}" for line in tried.output.splitlines()), sep="\n")
        sys.stdout.flush()
        if verdict is not Verdict.TOLD:
            break
    return Verdict.OPTION if option and verdict is Verdict.WORKS else verdict


def main() -> int:
    """Print each project's defects and a table, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, nargs="?")
    parser.add_argument("names", nargs="*", help="measure only these repositories")
    parser.add_argument("--list", action="store_true", help="print the repositories")
    parser.add_argument("-v", action="store_true", help="print the output of all commands")
    args = parser.parse_intermixed_args()
    projects = [needs for needs in listed() if needs.name in args.names or not args.names]
    if args.list:
        print(*(needs.name for needs in projects), sep="\n")
        return 0
    if unknown := set(args.names) - {needs.name for needs in projects}:
        parser.error(f"applications.yml lacks {', '.join(sorted(unknown))}")
    if not args.folder:
        parser.error("name the folder with the clones")
    if missing := [needs.name for needs in projects if not (args.folder / needs.name).is_dir()]:
        parser.error(f"{args.folder} lacks {', '.join(missing)}")
    counts = Counter(
        (measure(args.folder.resolve() / needs.name, needs, args.v), needs.kind)
        for needs in projects
    )
    print("\n| Result | Templates | Products |\n|---|---|---|")
    for verdict in Verdict:
        print(
            f"| {verdict.value} | {counts[verdict, 'templates']} | {counts[verdict, 'products']} |"
        )
    verdicts = [verdict for verdict, _kind in counts.elements()]
    good = verdicts.count(Verdict.WORKS) + verdicts.count(Verdict.OPTION)
    return int(Verdict.SILENT in verdicts or good < GOAL * len(verdicts))


if __name__ == "__main__":
    sys.exit(main())
