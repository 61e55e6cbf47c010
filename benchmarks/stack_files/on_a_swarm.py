"""Whether public stack files run on a swarm: 20 of those that come up, one after the other.

    bin/lab up && bin/lab mirror amouat/dnmonster:1.0
    CLUSTER_INVENTORY=inventory/lab python -m benchmarks.stack_files.on_a_swarm FOLDER

FOLDER is that of `python -m benchmarks.stack_files`. Which files are taken is decided by a hash of
their names. Each is applied by `site.yml` and torn down again. The lab does not have their images,
nor what only their authors' servers have. So a stand-in runs for every image, without commands and
health checks, and labels of nodes, drivers and reserved resources are left out. What is external is
created before. The program prints a line for each file and ends with 1 if one did not run.
"""

import csv
import hashlib
import re
import shutil
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
)
from benchmarks.stack_files.__main__ import LIST, reader, replay, variables
from tests.machines.cluster import cluster, play

SAMPLE = 20
STAND_IN = "198.18.0.1:5000/amouat/dnmonster:1.0"  # from lab_mirror of inventory/lab
# What a service has for its own image, or for its author's servers.
LEFT_OUT = ("build", "command", "devices", "entrypoint", "healthcheck", "logging", "user")


def order(entry: Mapping[str, str]) -> str:
    return hashlib.sha256(f"{entry['repository']}/{entry['path']}".encode()).hexdigest()


def replaced(text: str, image: str) -> dict[str, Any]:
    """The file with stand-ins, its variables as they are."""
    document = compose.load(text)
    for service in document["services"].values():
        for key in LEFT_OUT:
            service.pop(key, None)
        service["image"] = image
        deploy = service.get("deploy") or {}
        deploy.pop("resources", None)
        placement = deploy.get("placement") or {}
        constraints = placement.get("constraints") or []
        placement["constraints"] = [one for one in constraints if "node.role" in one]
        deploy["placement"] = placement
        service["deploy"] = deploy
    for volume in (document.get("volumes") or {}).values():
        for key in ("driver", "driver_opts"):
            (volume or {}).pop(key, None)
    return document


def prepare(document: Mapping[str, Any]) -> None:
    """Make what the stack expects of the swarm and of its nodes."""
    parsed = compose.parse(document)
    folders = {
        volume.source
        for service in parsed.services.values()
        for volume in service.volumes
        if volume.kind == "bind"
    }
    for node in cluster().nodes:
        node.run("true; " + "; ".join(f"[ -e '{one}' ] || mkdir -p '{one}'" for one in folders))
    make = {
        "networks": "network create --driver overlay --attachable {name}",
        "secrets": "secret create {name} /etc/hostname",
        "configs": "config create {name} /etc/hostname",
    }
    for section, command in make.items():
        for key, body in (document.get(section) or {}).items():
            if external := (body or {}).get("external"):
                inner = external.get("name") if isinstance(external, dict) else None
                name = body.get("name") or inner or key
                kind = section[:-1]
                there = f"docker {kind} inspect {name} >/dev/null 2>&1"
                cluster().managers[0].run(f"{there} || docker {command.format(name=name)}")


def run(root: Path, path: str, stacks: Path, name: str) -> str:
    """What went wrong; empty if all its tasks ran."""
    file, folder = root / path, stacks / name
    folder.mkdir()
    values, original = variables(file), reader(file.parent, root)

    def read(wanted: str) -> bytes:
        content = original(wanted)
        copy = folder / wanted
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(content or b"empty\n")
        return content

    text = compose.dump(replaced(file.read_text("utf-8"), STAND_IN))
    prepare(conversion.read({"docker-stack.yml": text}, values, read).document)
    (folder / "docker-stack.yml").write_text(text)
    (folder / ".env").write_text("".join(f"{key}='{one}'\n" for key, one in values.items()))
    done = play(folder, "site.yml")
    counts = f"docker stack services {name} --format '{{{{.Replicas}}}}'"
    found = re.findall(r"^(\d+)/(\d+)", cluster().managers[0].run(counts), re.MULTILINE)
    whole = bool(found) and all(runs == wanted for runs, wanted in found)
    gone = play(folder, "playbooks/teardown.yml", f"confirm={name}")
    if done.code or not whole:
        return done.output
    return gone.output if gone.code else ""


def main() -> int:
    """Returns the exit code."""
    folder, failed, taken = Path(sys.argv[1]), 0, 0
    stacks = Path(tempfile.mkdtemp())
    with LIST.open(encoding="utf-8") as entries:
        listed = sorted(csv.DictReader(entries), key=order)
    for entry in listed:
        if taken == SAMPLE:
            break
        root = folder / entry["repository"]
        if (outcome := replay(root, entry["path"])).kind != "up":
            continue
        if any("[bind-" in line for line in outcome.findings or () if "[bind-moves]" not in line):
            continue  # the files beside it are not copied here
        taken += 1
        wrong = run(root, entry["path"], stacks, f"sample{taken}")
        failed += bool(wrong)
        print(f"{entry['repository']}/{entry['path']}: {'failed' if wrong else 'ran'}", flush=True)
        print(wrong, end="", flush=True)
    shutil.rmtree(stacks)
    print(f"{taken - failed} of {taken} ran")
    return int(failed > 0 or taken < SAMPLE)


if __name__ == "__main__":
    sys.exit(main())
