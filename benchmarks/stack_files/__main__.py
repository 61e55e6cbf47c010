"""What becomes of 345 public stack files here, beside what Docker's own client makes of them.

`python -m benchmarks.stack_files FOLDER` reads each file of files.csv as a release does, and holds
what would be deployed against `docker stack config` of the file itself. A file comes up if both
agree and the offline lint has no error. Each other file that Docker accepts is a miss, unless it
could not have run. The program prints a table and the misses (with `-v` all files), and ends with 1
if less than 98 % come up. It needs Docker's client, no engine. FOLDER has the repositories as
OWNER/NAME:

    tail -n +2 benchmarks/stack_files/files.csv | cut -d, -f1,2 | uniq | tr , ' ' |
      while read -r name commit; do
        git clone -q "https://github.com/$name" "FOLDER/$name"
        git -C "FOLDER/$name" checkout -q "$commit"
      done

The files are all that have `services:` and `deploy:`, at most four of a repository, those first
whose names have "stack" or "swarm" in them.
"""

import csv
import re
import shutil
import statistics
import subprocess
import sys
import traceback
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import swarmkit
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    Finding,
    Level,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.dotenv import read_dotenv
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks

LIST = Path(__file__).with_name("files.csv")
# Why a file that Docker's client accepts could not have run, by the name of the lint's rule.
# A variable without value or default is refused too; here it gets a value that its name suggests,
# and an env_file, secret or config that the repository lacks is a comment, so the rest is judged.
CANNOT_RUN = {
    "absent": "it needs a file that only its author's computer has",
    "image-name": "a service has no image, or one with an impossible name",
    "network-rejected": "Swarm rejects a network",
    "object-undefined": "it uses a secret, config, volume or network that nothing defines",
    "place-constraint": "Swarm cannot read a constraint",
    "place-none": "its constraints exclude each other",
    "port-dnsrr": "Swarm refuses a port in mode ingress beside endpoint_mode: dnsrr",
    "port-host-full": "more tasks want one port of their node than there are nodes",
    "port-taken": "two of its services publish one port",
    "spec-rejected": "Swarm rejects a service",
    "task-rejected": "no task of a service can start",
}
ABSENT = "which is not beside the stack file"
GOAL = 0.98

# Beside a stack file, the first that says anything counts.
DOTENV = (".env", ".env.example", ".env.sample", ".env.dist", ".env.template", "env.example")
# In place of a file that the repository does not have. Swarm takes no empty secret.
MISSING = "# not in the repository\n"
# Values for variables that have none, by the words in their names.
MADE_UP = (
    (r"PORT", "{port}"),
    (r"CONSTRAINT", "node.role == manager"),
    (r"REPLICAS|COUNT|SCALE|WORKERS|NUM|PARALLELISM|ATTEMPTS|RETRIES", "2"),
    (r"TAG|VERSION|RELEASE", "1.0"),
    (r"MEM|MEMORY|SIZE", "128M"),
    (r"CPUS?", "0.5"),
    (r"INTERVAL|TIMEOUT|DELAY|PERIOD", "10s"),
    (r"CONFIGS?|DATA|DIR|DIRECTORY|FOLDER|HOME|MOUNT|PATH|ROOT|VOLUMES?", "/srv/{name}"),
    (r"UID|GID|PUID|PGID", "1000"),
    (r".*", "{name}"),
)
VARIABLE = re.compile(r"(?<!\$)\$(?:\$\$)*(?:\{(\w+)(?!\w|:?-)|([a-zA-Z_]\w*))")
# The planned swarm.
SHAPE = (("managers", 3), ("workers", 2))


@dataclass
class Outcome:
    """What became of a file: `kind` is "up", "client", a key of CANNOT_RUN or "miss"."""

    kind: str
    said: list[str]
    findings: list[str] | None = None  # of the lint, as people read them
    name: str = ""


def variables(file: Path) -> dict[str, str]:
    """The values that the author's files give, and made-up ones for the other variables."""
    values: dict[str, str] = {}
    for name in DOTENV:
        beside = file.with_name(name)
        if beside.is_file():
            given = read_dotenv(beside.read_text("utf-8"), {}, {}).values
            # An example has no value where people are to write their own.
            values = {key: value for key, value in given.items() if value or name == DOTENV[0]}
            break
    names = {found[1] or found[2] for found in VARIABLE.finditer(file.read_text("utf-8"))}
    for number, name in enumerate(sorted(names - {*values, "PWD"})):
        made_up = next(
            text for part, text in MADE_UP if re.search(f"(?:^|_)(?:{part})(?:_|$)", name)
        )
        plain = name.lower().replace("_", "-").strip("-")
        values[name] = made_up.format(name=plain, port=20000 + number)
    return values


def reader(folder: Path, root: Path) -> Callable[[str], bytes]:
    """Reads what a stack file names; what its repository lacks is made there."""

    def read(name: str) -> bytes:
        path = (folder / name).resolve()
        if not path.is_relative_to(root.resolve()):
            return MISSING.encode()
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(MISSING)
        return path.read_bytes()

    return read


def client(arguments: list[str], folder: Path, values: Mapping[str, str], text: str = "") -> Any:
    """What `docker stack config` prints, as data. Raises CalledProcessError."""
    docker = shutil.which("docker") or "docker"
    command = [docker, "stack", "config", "-c", *arguments]
    done = subprocess.run(
        command,
        cwd=folder,
        env=dict(values),
        input=text,
        capture_output=True,
        text=True,
        check=True,
    )
    return yaml.load(done.stdout, yaml.CSafeLoader)


def comparable(document: Mapping[str, Any], carried: conversion.StackFile) -> dict[str, Any]:
    """Without what a release replaces: built images, names and contents of secrets and configs.

    `version` and `x-…` are for people.
    """
    services = {
        name: {key: value for key, value in body.items() if key not in ("build", "env_file")}
        for name, body in document["services"].items()
    }
    for name in carried.builds:
        services[name].pop("image", None)
    for body in services.values():
        # Names without a value: Docker's client asks its shell for it.
        given = (body.get("environment") or {}).items()
        body["environment"] = {key: value for key, value in given if value is not None}
    # Relative mounts become configs and volumes, and a bridge network becomes an overlay.
    adapted = {one.rule.partition("-")[0] for one in carried.remarks}
    for body in services.values() if "bind" in adapted else ():
        body.pop("configs", None)
        body["volumes"] = [one for one in body.get("volumes") or () if is_kept(one)]
    sections = {key: body for key, body in document.items() if key != "version" and key[:2] != "x-"}
    result = {**sections, "services": services}
    result["volumes"] = {k: v for k, v in (result.get("volumes") or {}).items() if k[:4] != "dir-"}
    for body in (result.get("networks") or {}).values():
        if body and body.get("driver") in ("bridge", "overlay"):
            del body["driver"]
    for section, names in (("secrets", carried.secrets), ("configs", carried.configs)):
        result[section] = {
            name: body for name, body in (document.get(section) or {}).items() if name not in names
        }
    return result


def is_kept(mount: Mapping[str, Any]) -> bool:
    """Whether a mount is a named volume of the author's own."""
    return bool(mount["type"] == "volume" and not mount.get("source", "").startswith("dir-"))


def differences(theirs: Any, ours: Any, where: str = "") -> list[str]:
    if isinstance(theirs, Mapping) and isinstance(ours, Mapping):
        return [
            text
            for key in {**theirs, **ours}
            for text in differences(theirs.get(key), ours.get(key), f"{where}.{key}")
        ]
    return [] if theirs == ours else [f"{where[1:]}: {theirs!r} became {ours!r}"]


def lines(findings: list[Finding]) -> list[str]:
    return [f"{one} [{one.rule}]" for one in findings]


def replay(root: Path, path: str) -> Outcome:
    """One file, as a release reads and judges it."""
    file = root / path
    values = variables(file)
    shell = {"PWD": str(file.parent.resolve()), **values}
    fill, named = reader(file.parent, root), []

    def note(name: str) -> bytes:
        named.append((file.parent / Path(name).expanduser()).resolve())
        return fill(name)

    conversion.read({file.name: file.read_text("utf-8")}, shell, note)
    try:
        theirs = client([file.name], file.parent, shell)
    except subprocess.CalledProcessError as refusal:
        return Outcome("client", [refusal.stderr.strip()])
    if outside := [str(one) for one in named if not one.is_relative_to(root.resolve())]:
        return Outcome("absent", outside)
    stack = plain_stacks.read(file.parent, Definition.of({"files": [file.name]}), values).read
    if stack.findings and not all(one.get("image") for one in theirs["services"].values()):
        return Outcome("image-name", lines(stack.findings))  # Docker builds nothing
    if stack.findings:
        return refused(stack.findings)
    images = {name: f"registry.example/{name.lower()}:1.0" for name in stack.builds}
    secrets, configs = (
        {name: f"shop_{name}" for name in each} for each in (stack.secrets, stack.configs)
    )
    document = conversion.completed(stack.document, images, {}, secrets, configs)
    try:
        ours = client(["-"], root, {}, compose.dump(compose.escaped(document)))
    except subprocess.CalledProcessError as refusal:
        return Outcome("miss", [f"Docker refuses what was made of it: {refusal.stderr.strip()}"])
    if found := differences(comparable(theirs, stack), comparable(ours, stack)):
        return Outcome("miss", found)
    hosts = [
        InventoryHost(name=f"{group[0]}{number}", group=group, address=None)
        for group, count in SHAPE
        for number in range(1, count + 1)
    ]
    swarm = lint.planned(hosts, {})
    findings = lint.planned_findings("shop", document, swarm, {}, ())
    findings += [*swarmkit.check("shop", document, swarm.free), *stack.remarks]
    result = refused([one for one in findings if one.level == "error"])
    said = lint.outcome(findings)
    result.findings = [line for level in Level for line in said[f"{level.value}s"]]
    return result


def refused(errors: list[Finding]) -> Outcome:
    """One reason why it could not have run is enough."""
    rules = ["absent" if ABSENT in one.problem else one.rule for one in errors]
    kind = next((rule for rule in rules if rule in CANNOT_RUN), "miss" if errors else "up")
    return Outcome(kind, lines(errors))


def main() -> int:
    """Returns the exit code."""
    folder = Path(sys.argv[1])
    outcomes = []
    with LIST.open(encoding="utf-8") as entries:
        for entry in csv.DictReader(entries):
            try:
                outcome = replay(folder / entry["repository"], entry["path"])
            except Exception:
                outcome = Outcome("miss", [traceback.format_exc()])
            outcome.name = f"{entry['repository']}/{entry['path']}"
            outcomes.append(outcome)
    for one in outcomes:
        if one.kind == "miss" or "-v" in sys.argv:
            print(f"{one.name}: {one.kind}", *(one.findings or one.said), sep="\n    ")
    counts = Counter(one.kind for one in outcomes)
    print(f"\n| {len(outcomes)} files | |\n|---|---|\n| come up | {counts['up']} |")
    print(f"| Docker's client refuses them | {counts['client']} |")
    for kind, why in CANNOT_RUN.items():
        print(f"| could not have run: {why} | {counts[kind]} |")
    share = counts["up"] / (counts["up"] + counts["miss"])
    print(f"| missed | {counts['miss']} |\n\n{share:.1%} of those that could have run come up.")
    judged = [len(one.findings) for one in outcomes if one.findings is not None]
    print(
        f"\nFindings of a file: {statistics.median(judged)} in the median, {max(judged)} at most."
    )
    return int(share < GOAL)


if __name__ == "__main__":
    sys.exit(main())
