"""The tests of a file share one cluster, in a network namespace without a way out."""

import ctypes
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from lab import mirror, postgres
from tests.machines import s3
from tests.postgres.stack import FOLDER, Stack
from tests.postgres.swarm import ENVIRONMENT, GATEWAY, Swarm

CLONE_NEWNET = 0x40000000


@pytest.fixture(scope="session")
def image(tmp_path_factory):
    """The lab's base image after the steps of the Dockerfile."""
    if os.geteuid():
        pytest.skip("namespaces need root")
    s3.program()  # its download needs the real network
    root = tmp_path_factory.mktemp("image")
    layer = mirror.parts(postgres.BASE)[1]
    subprocess.run(["tar", "-C", root, "--numeric-owner", "-xf", layer], check=True)
    shutil.copytree(FOLDER / "image", root / "srv", dirs_exist_ok=True)
    subprocess.run(["chroot", root, "sh", "/srv/install.sh"], env=ENVIRONMENT, check=True)
    (root / "run/secrets").mkdir()
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
    (root / "etc/resolv.conf").write_text(f"nameserver {GATEWAY}\noptions timeout:1\n")
    yield root
    shutil.rmtree(root)


@pytest.fixture(scope="module")
def stack(image, tmp_path_factory, request):
    libc = ctypes.CDLL(None)
    with Path("/proc/self/ns/net").open() as outside:
        assert libc.unshare(CLONE_NEWNET) == 0
        swarm = Swarm(image, tmp_path_factory.mktemp(request.path.stem))
        print("The tasks' logs are in", swarm.folder)
        yield Stack(swarm)
        swarm.close()
        assert libc.setns(outside.fileno(), CLONE_NEWNET) == 0
