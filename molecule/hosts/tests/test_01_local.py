"""With inventory/local, a machine is its own controller and the only node."""

import subprocess
import sys
import sysconfig
import tarfile
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from tests.machines.cluster import PROJECT, SHARED_STACKS, Run, cluster

pytestmark = [pytest.mark.machines, pytest.mark.no_swarm]

CHECKOUT, PYTHON = Path("/root/checkout"), Path("/opt/python")
LIBRARY = PYTHON / f"lib/python{sysconfig.get_python_version()}"
USED_COLLECTIONS = ("crypto", "docker", "library_inventory_filtering_v1")


def python_files():
    """Yield (source, target) for this Python, because Debian's is too old for a controller."""
    yield Path(sys.executable).resolve(), PYTHON / "bin/python"
    for file in Path(sys.base_prefix, "lib").glob("*.so*"):
        yield file, PYTHON / "lib" / file.name
    for path in Path(sysconfig.get_path("stdlib")).iterdir():
        if path.name not in ("site-packages", "test"):
            yield path, LIBRARY / path.name


def requirement_files():
    """Yield (source, target) for requirements.txt, which pip would take minutes to install."""
    lines = (PROJECT / "requirements.txt").read_text().splitlines()
    for wanted in (Requirement(line.rstrip("\\")) for line in lines if line[:1].isalpha()):
        if wanted.marker and not wanted.marker.evaluate():
            continue
        for file in metadata.files(wanted.name):
            top, *below = file.parts
            is_unused = top == "ansible_collections" and not set(below[1:2]) & {*USED_COLLECTIONS}
            if top != ".." and not is_unused and file.locate().exists():
                yield file.locate(), LIBRARY / "site-packages" / file


def checkout_files():
    listing = ["git", "-c", "safe.directory=*", "ls-files", "-z"]
    for name in subprocess.check_output(listing, cwd=PROJECT, text=True).split("\0")[:-1]:
        yield PROJECT / name, CHECKOUT / name


@pytest.fixture
def controller():
    """w1 with Python, the requirements and the checkout. Afterwards it is a new machine again."""
    machine = cluster().node("w1")
    machine.run("test ! -e /var/lib/docker/swarm/state.json")  # no cluster loses this node
    try:
        unpack = [*machine.ssh, "sudo tar --extract --no-same-owner --directory /"]
        with (
            subprocess.Popen(unpack, stdin=subprocess.PIPE) as process,
            tarfile.open(fileobj=process.stdin, mode="w|") as archive,
        ):
            for source, target in (*python_files(), *requirement_files(), *checkout_files()):
                archive.add(source, target)
        assert process.returncode == 0
        yield machine
    finally:
        cluster().lab("wipe", machine.name)
        cluster().lab("on", machine.name)


def test_a_machine_makes_a_cluster_of_itself(controller):
    # The lab's machines get their images from the lab's mirror.
    settings = CHECKOUT / cluster().inventory.relative_to(PROJECT) / "group_vars/all"
    stacks = CHECKOUT / SHARED_STACKS.relative_to(PROJECT)
    site = (
        f"cd {CHECKOUT} && LC_ALL=C.UTF-8 {PYTHON}/bin/python -m ansible playbook"
        f" -i inventory/local site.yml -e @{settings}/lab.yml -e @{settings}/shared/swarm.yml"
        f" -e stack=kiosk -e stacks_dir={stacks} </dev/null 2>&1"
    )
    controller.run(site, 900)
    status, headers, body = controller.get("/")
    assert (status, headers["x-version"], body) == (200, "1", b"hello")
    again = Run(0, controller.run(site, 600))
    assert again.changed == 0, again.output
