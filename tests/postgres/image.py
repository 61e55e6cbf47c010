"""The root file system of the stack's image."""

import os
import shutil
import subprocess

import pytest

from lab import mirror
from tests.machines import s3
from tests.postgres.stack import FOLDER
from tests.postgres.swarm import ENVIRONMENT, GATEWAY


def built(base, root):
    """Yield a base image of the lab after the steps of the Dockerfile."""
    if os.geteuid():
        pytest.skip("namespaces need root")
    s3.program()  # its download needs the real network
    layer = mirror.parts(base)[1]
    subprocess.run(["tar", "-C", root, "--numeric-owner", "-xf", layer], check=True)
    shutil.copytree(FOLDER / "image", root / "srv", dirs_exist_ok=True)
    arguments = {**ENVIRONMENT, "POSTGRES_VERSION": base.tag}
    subprocess.run(["chroot", root, "sh", "/srv/install.sh"], env=arguments, check=True)
    (root / "run/secrets").mkdir()
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
    (root / "etc/resolv.conf").write_text(f"nameserver {GATEWAY}\noptions timeout:1\n")
    yield root
    shutil.rmtree(root)
