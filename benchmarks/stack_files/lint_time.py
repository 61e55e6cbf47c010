"""The CPU time of the offline lint for a stack of 20 services and one of 200.

    python -m benchmarks.stack_files.lint_time

It needs no machines. It counts the CPU time of ansible-playbook and its children, which other load
on the computer changes little, and ends with 1 if 200 services take more than ten times as much.
"""

import json
import resource
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

PROJECT = Path(__file__).resolve().parents[2]
FEW, MANY = 20, 200
GOAL = 10


def stack(count: int) -> dict[str, Any]:
    """Services with ports, secrets, reservations and networks; every fifth has a volume."""
    services: dict[str, Any] = {}
    for number in range(count):
        services[f"s{number}"] = {
            "image": f"registry.example/shop/s{number}:${{TAG:-1.0}}",
            "environment": {f"NAME_{one}": "${VALUE:-some text}" for one in range(10)},
            "ports": [f"{10000 + number}:80"],
            "networks": [f"n{number // 10}"],
            "secrets": ["password"],
            "volumes": [] if number % 5 else [f"v{number}:/data"],
            "healthcheck": {"test": ["CMD", "check"], "interval": "5s"},
            "deploy": {
                "replicas": 2 if number % 5 else 1,
                "resources": {"reservations": {"memory": "16M"}},
                "placement": {"constraints": ["node.role == worker"]},
            },
        }
    return {
        "services": services,
        "networks": {f"n{number}": None for number in range(count // 10)},
        "volumes": {f"v{number}": None for number in range(0, count, 5)},
        "secrets": {"password": {"content": "not a real one"}},
    }


def cpu_seconds(count: int) -> float:
    """Of one run. Raises CalledProcessError if the lint fails."""
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "shop").mkdir()
        (Path(folder) / "shop/compose.yml").write_text(json.dumps(stack(count)))
        words = {"offline": "true", "stacks_dir": folder, "stack": "shop"}
        command = ["ansible-playbook", "-i", "inventory/example", "playbooks/lint.yml"]
        command += [f"-e{name}={value}" for name, value in words.items()]
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        done = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, check=False)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode:
        print(done.stdout, done.stderr)
    done.check_returncode()
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> int:
    """Returns the exit code."""
    few, many = cpu_seconds(FEW), cpu_seconds(MANY)
    print(f"{FEW} services: {few:.1f} s\n{MANY} services: {many:.1f} s\nratio: {many / few:.1f}")
    return int(many / few > GOAL)


if __name__ == "__main__":
    sys.exit(main())
