"""Released versions of the collection, from this checkout's history."""

import subprocess

import pytest

from tests.machines.cluster import PROJECT, cluster, environment, run_here


def released(commit, folder):
    """Unpacks that version. Returns a function that runs one of Ansible's programs with it."""
    git = ["git", "-c", "safe.directory=*", "-C", str(PROJECT)]
    if subprocess.run([*git, "cat-file", "-e", f"{commit}^{{commit}}"], check=False).returncode:
        pytest.skip(f"this checkout's history does not reach back to {commit}.")
    packed = subprocess.run([*git, "archive", commit], capture_output=True, check=True).stdout
    folder.mkdir()
    subprocess.run(["tar", "-x", "-C", str(folder)], input=packed, check=True)

    def run(program, *words):
        command = [program, "-i", str(cluster().inventory), *words]
        done = run_here(command, folder, environment(folder), timeout=1200)
        assert done.returncode == 0, done.stdout

    return run
