"""Docker Compose as the oracle for what Docker's client lacks: .env, include and extends."""

import json
import shutil
import subprocess

import pytest

needs_compose = pytest.mark.skipif(
    not shutil.which("docker-compose"), reason="there is no docker-compose; `bin/test unit` has one"
)


def compose_config(folder, variables):
    """What `docker compose config` prints in a folder, as data. It needs no engine."""
    command = [shutil.which("docker-compose"), "-p", "shop", "config", "--format", "json"]
    done = subprocess.run(command, cwd=folder, env=variables, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)
