"""Released versions of the collection, from this checkout's history."""

import re
import shutil
import subprocess
import sys

from tests.machines.cluster import PROJECT

PINNED_CORE = re.compile(r"^ansible-core==.*\n(?: +--hash=.*\n)+", re.MULTILINE)


def unpack(commit, folder):
    """Write that commit's files into a new folder. A shallow clone lacks them."""
    git = ["git", "-c", "safe.directory=*", "-C", str(PROJECT)]
    packed = subprocess.run([*git, "archive", commit], stdout=subprocess.PIPE, check=True).stdout
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    subprocess.run(["tar", "-x", "-C", str(folder)], input=packed, check=True)


def install_its_ansible(folder):
    """Put the ansible-core of an unpacked version's lock file on the path of its command."""
    lock = folder / "ansible-core.txt"
    lock.write_text("".join(PINNED_CORE.findall((folder / "requirements.txt").read_text())))
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--require-hashes"]
    subprocess.run([*pip, "--no-compile", "--target", folder / "cli", "-r", lock], check=True)
