"""The user's `docker` command. Files reach Docker through its standard input alone."""

import json
import shutil
import subprocess
from pathlib import Path

from lab import host
from lab.on_docker import commands
from lab.plan import LabError


def docker(*words: str, stdin: bytes = b"", check: bool = True) -> str:
    """What the command printed. Raises LabError with its last words."""
    return host.run(["docker", *words], text=stdin, check=check).strip()


def build(options: list[str], context: bytes, log: Path) -> None:
    """Build an image from a tar archive. Raises LabError with the end of the log."""
    log.parent.mkdir(parents=True, exist_ok=True)
    with log.open("wb") as output:
        command = ["docker", "build", "--force-rm", *options, "-"]
        done = subprocess.run(command, input=context, stdout=output, stderr=output, check=False)
    if done.returncode:
        last = log.read_text(errors="replace").strip().splitlines()[-15:]
        raise LabError(f"'docker build' failed, see {log}:\n" + "\n".join(last))


def check() -> None:
    """Raises LabError unless there is a Docker on which nodes can run."""
    if not shutil.which("docker"):
        raise LabError(f"There is no command 'docker'. {commands.ELSEWHERE}")
    if not shutil.which("ssh-keygen"):
        raise LabError("There is no command 'ssh-keygen': install OpenSSH's client.")
    try:
        docker("version")
    except LabError as error:
        remedy = "Start Docker: 'sudo systemctl start docker'."
        if "permission denied" in str(error).lower():
            remedy = (
                "Join the group docker, which is as powerful as root: "
                "'sudo usermod -aG docker $USER', then log in again."
            )
        raise LabError(f"{error}\n{remedy}") from error
    if reason := commands.unfit(json.loads(docker("info", "--format={{json .}}"))):
        raise LabError(reason)


def image_id(name: str) -> str:
    """Empty if Docker does not have the image."""
    return docker("image", "inspect", "--format={{.Id}}", name, check=False)
