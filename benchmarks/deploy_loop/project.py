"""The project that `monsterstack init .` makes of the Django application beside this file."""

# The tests' helpers have no types.
# mypy: allow-untyped-calls

import json
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import yaml

from tests.machines.applications import Browser
from tests.machines.cluster import PROJECT, Run, cluster
from tests.machines.command import KEPT, monsterstack

HERE = Path(__file__).resolve().parent
SOURCES, INVENTORY = HERE / "application", HERE / "inventory"
STACK, DOMAIN = "shop", "shop.test"
SECRET_KEY = "the-secret-key-of-the-tests"
COMPOSE = "compose.yml"
VARIABLES = "inventory/group_vars/all/cluster.yml"


class Project:
    """The project's folder stays after a run, so that commands can be typed in it."""

    def __init__(self, stack: str = STACK, domain: str = DOMAIN, checkout: Path = PROJECT) -> None:
        self.node, self.domain, self._checkout = cluster().managers[0], domain, checkout
        home = KEPT / f"{cluster().machines.name}-{self.node.name}"
        self.folder, self._saved = home / stack, home / f"{stack}.made"

    def succeed(self, *words: str) -> Run:
        run: Run = monsterstack(self.folder, *words, version=self._checkout)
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
        """Return whether an earlier run has made the project for this swarm."""
        return self._saved.exists() and self._saved.read_text() == self._swarm()

    def _swarm(self) -> str:
        return str(self.node.run("docker info --format '{{.Swarm.NodeID}}'"))

    def _browser(self, name: str) -> Browser:
        return Browser(name, self.node.address, cluster().credentials / "edge_ca.pem")

    def connect(self, name: str) -> Any:
        return self._browser(name)._connect(name, 60)

    def page(self, name: str = DOMAIN) -> str:
        """Return the text of page.txt, as the site serves it. Raises OSError if it does not."""
        return str(self._browser(name).request("/")).strip()

    def init(self, prepare: Callable[[], None] = lambda: None, is_guest: bool = False) -> None:
        """Make the project with `init`, after `prepare` has changed its sources.

        The credentials are the inventory's, so a cluster of an earlier run is not installed again.
        A guest leaves the cluster's settings and the edge to that inventory.
        """
        shutil.rmtree(self.folder, ignore_errors=True)
        shutil.copytree(SOURCES, self.folder, ignore=shutil.ignore_patterns("__pycache__"))
        lab = cluster().machines
        python = f"{lab.gateway}:{lab.mirror_port}/debian-python:3.13"
        self.write(".env", f"SECRET_KEY={SECRET_KEY}\nALLOWED_HOSTS=.test\nPYTHON_IMAGE={python}\n")
        prepare()
        self.succeed("init", ".", "--host", f"ops@{self.node.address}", "--domain", self.domain)
        shutil.copy(cluster().inventory / "hosts.yml", self.folder / "inventory")
        variables = (self.folder / VARIABLES).parent
        for name in ("lab.yml", "shared"):  # the lab's key and mirror
            (variables / name).symlink_to((cluster().inventory / "group_vars/all" / name).resolve())
        self.merge(VARIABLES, {"credentials_dir": str(cluster().credentials)})
        if is_guest:
            self._saved.write_text(self._swarm())


def ensure_edge(names: Sequence[str]) -> None:
    """Give the inventory's cluster an edge with certificates, so that no release changes it."""
    try:
        for name in names:
            Project().connect(name).close()
    except OSError:
        print("Setting up the edge.", flush=True)
        variables = {"stacks": ["edge"], "edge_names": names}
        run = cluster().playbook("site.yml", "-e", json.dumps(variables))
        assert run.code == 0, run.output


def _merged(old: Any, new: Any) -> Any:
    if not (isinstance(old, dict) and isinstance(new, dict)):
        return new
    return old | {key: _merged(old.get(key), value) for key, value in new.items()}
