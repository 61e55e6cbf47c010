"""What `ansible-galaxy collection build` takes from a clone in which somebody has worked."""

import shutil
import subprocess
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
NEEDED = ("README.md", "examples", "inventory/example", "meta", "playbooks", "plugins", "roles")
BUNDLED = ("edge", "map", "monitoring", "monsterstack", "portainer", "postgres")
PRIVATE = {
    ".env",
    "app/.env",
    "backups/prod/archive",
    "credentials/prod/secret_key",
    "examples/mine/hosts.yml",
    "examples/project/.vault-password",
    "examples/project/credentials/secret_key",
    "examples/project/stacks/shop/.env",
    "inventory/backups/mine/archive",
    "inventory/credentials/mine/secret_key",
    "inventory/example/group_vars/all/00-credentials.yml",
    "inventory/example/group_vars/all/vault.yml",
    "inventory/mine/hosts.yml",
    "inventory/prod.ini",
    "password.txt",
    "shop/inventory/hosts.yml",
    "sites/credentials/prod/secret_key",
    "stacks/edge/.env.local",
    "stacks/edge/shop.key",
    "stacks/edge-2/.env",
    "stacks/maps/docker-stack.yml",
    "stacks/mon/docker-stack.yml",
    "stacks/monsterstack/.env",
    "stacks/shop/.env",
    "stacks/shop/docker-stack.yml",
    "stacks/shop/token.txt",
}


def test_the_archive_has_all_of_the_collection_and_nothing_private(tmp_path: Path) -> None:
    """If a new file is missing, add its directory to bin/build-ignore and run that."""
    listing = ["git", "-c", "safe.directory=*", "ls-files", *NEEDED]
    listing += [f"stacks/{name}" for name in BUNDLED]
    public = set(subprocess.check_output(listing, cwd=ROOT, text=True).splitlines())
    shutil.copy(ROOT / "galaxy.yml", tmp_path)
    for name in public | PRIVATE:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    command = ["ansible-galaxy", "collection", "build"]
    subprocess.run(command, cwd=tmp_path, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as archive:
        files = {one.name for one in archive if one.isfile()}
    assert files - {"FILES.json", "MANIFEST.json"} == public
