"""What `ansible-galaxy collection build` takes from a clone in which somebody has worked."""

from __future__ import annotations

import shutil
import subprocess
import tarfile
from pathlib import Path

PUBLIC = {"README.md", "inventory/example/hosts.yml", "stacks/edge/.env"}
PRIVATE = {
    "backups/prod/archive",
    "inventory/backups/mine/archive",
    "inventory/credentials/mine/secret_key",
    "inventory/mine/hosts.yml",
    "sites/credentials/prod/secret_key",
}


def test_private_files_stay_out_of_the_archive(tmp_path: Path) -> None:
    shutil.copy(Path(__file__).resolve().parents[2] / "galaxy.yml", tmp_path)
    for name in PUBLIC | PRIVATE:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    command = ["ansible-galaxy", "collection", "build"]
    subprocess.run(command, cwd=tmp_path, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as archive:
        assert set(archive.getnames()) & (PUBLIC | PRIVATE) == PUBLIC
