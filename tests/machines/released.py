"""Released versions of the collection, from this checkout's history."""

import re
import shutil
import subprocess

import pytest

from tests.machines.cluster import PROJECT, cluster, environment, run_here


def inventory_without(variable, folder):
    """Return a copy of the lab's inventory without a one-line variable. They share credentials."""
    copy = shutil.copytree(cluster().inventory, folder / cluster().inventory.name)
    for file in copy.rglob("*.yml"):
        file.write_text(re.sub(rf"(?m)^{variable}:.*\n", "", file.read_text()))
    cluster().credentials.parent.mkdir(exist_ok=True)
    (folder / "credentials").symlink_to(cluster().credentials.parent)
    return copy


def released(commit, folder, inventory=None):
    """Unpacks that version. Returns a function that runs one of Ansible's programs with it."""
    git = ["git", "-c", "safe.directory=*", "-C", str(PROJECT)]
    if subprocess.run([*git, "cat-file", "-e", f"{commit}^{{commit}}"], check=False).returncode:
        pytest.skip(f"this checkout's history does not reach back to {commit}.")
    packed = subprocess.run([*git, "archive", commit], capture_output=True, check=True).stdout
    folder.mkdir()
    subprocess.run(["tar", "-x", "-C", str(folder)], input=packed, check=True)

    def run(program, *words):
        command = [program, "-i", str(inventory or cluster().inventory), *words]
        done = run_here(command, folder, environment(folder), timeout=1200)
        assert done.returncode == 0, done.stdout

    return run
