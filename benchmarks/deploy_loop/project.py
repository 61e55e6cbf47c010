"""The project that `monsterstack init .` makes of the Django application beside this file."""

# The tests' helpers have no types.
# mypy: allow-untyped-calls

import shutil
from pathlib import Path
from typing import Any

import yaml

from tests.machines.applications import Browser
from tests.machines.cluster import Run, cluster, until
from tests.machines.command import KEPT, monsterstack

HERE = Path(__file__).resolve().parent
SOURCES, INVENTORY = HERE / "application", HERE / "inventory"
STACK, DOMAIN = "shop", "shop.test"
SECRET_KEY = "the-secret-key-of-the-tests"
COMPOSE, DEFINITION = "compose.yml", f"stacks/{STACK}/definition.yml"
VARIABLES = "inventory/group_vars/all/cluster.yml"


class Project:
    """The project's folder stays after a run, so that commands can be typed in it."""

    def __init__(self) -> None:
        self.node = cluster().managers[0]
        home = KEPT / f"{cluster().machines.name}-{self.node.name}"
        self.folder, self._saved = home / STACK, home / "saved"

    def succeed(self, *words: str) -> Run:
        run: Run = monsterstack(self.folder, *words)
        assert run.code == 0, run.output
        return run

    def write(self, name: str, text: str) -> None:
        """Write a file of the project, with the text's own line endings."""
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())

    def edit(self, name: str, old: str, new: str) -> None:
        text = (self.folder / name).read_text()
        assert old in text, f"{name} does not contain {old!r}"
        self.write(name, text.replace(old, new))

    def merge(self, name: str, changes: dict[str, Any]) -> None:
        """Merge mappings into a YAML file: `merge(COMPOSE, {"services": {"web": {...}}})`."""
        document = _merged(yaml.safe_load((self.folder / name).read_text()), changes)
        self.write(name, yaml.safe_dump(document, sort_keys=False))

    def is_saved(self) -> bool:
        """Return whether an earlier run has made the project."""
        return self._saved.exists()

    def restore(self) -> None:
        """Return all files to their state after the first `apply`. The cluster stays as it is."""
        _copy(self._saved, self.folder)

    def _browser(self, name: str) -> Browser:
        return Browser(name, self.node.address, cluster().credentials / "edge_ca.pem")

    def connect(self, name: str) -> Any:
        return self._browser(name)._connect(name, 60)

    def page(self, name: str = DOMAIN) -> str:
        """Return the text of page.txt, as the site serves it. Raises OSError if it does not."""
        return str(self._browser(name).request("/")).strip()

    def tasks(self) -> set[str]:
        return cluster().stack_tasks(STACK)

    def create(self) -> None:
        """Make the project and apply it."""
        self.init()
        self.succeed("apply")
        self.succeed("deploy")  # `apply` keeps the running tag, and so an earlier run's sources
        until(lambda: self.page() == "edition-1", 60, DOMAIN)
        _copy(self.folder, self._saved)

    def init(self) -> None:
        """Make the project with `init`.

        The credentials are the inventory's, so a cluster of an earlier run is not installed again.
        """
        _copy(SOURCES, self.folder)
        lab = cluster().machines
        python = f"{lab.gateway}:{lab.mirror_port}/debian-python:3.13"
        self.write(".env", f"SECRET_KEY={SECRET_KEY}\nALLOWED_HOSTS=.test\nPYTHON_IMAGE={python}\n")
        if (self._saved / ".vault-password").exists():
            shutil.copy(self._saved / ".vault-password", self.folder)
        self.succeed("init", ".", "--host", f"ops@{self.node.address}", "--domain", DOMAIN)
        self.edit("inventory/hosts.yml", " m1:", f" {self.node.name}:")
        variables = (self.folder / VARIABLES).parent
        for name in ("lab.yml", "shared"):  # the lab's key and mirror
            (variables / name).symlink_to((cluster().inventory / "group_vars/all" / name).resolve())
        self.merge(VARIABLES, {"credentials_dir": str(cluster().credentials)})
        _copy(self.folder, self._saved)


def _copy(source: Path, target: Path) -> None:
    """Make the target a copy of the source. The target folder itself stays, for open shells."""
    for old in target.glob("*"):
        shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
    skipped = shutil.ignore_patterns("__pycache__", "artifacts")
    shutil.copytree(source, target, symlinks=True, ignore=skipped, dirs_exist_ok=True)


def _merged(old: Any, new: Any) -> Any:
    if not (isinstance(old, dict) and isinstance(new, dict)):
        return new
    return old | {key: _merged(old.get(key), value) for key, value in new.items()}
