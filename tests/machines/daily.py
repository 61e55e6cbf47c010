"""A project that `monsterstack init .` makes of molecule/daily/application, and its user's acts."""

import shutil
from dataclasses import dataclass
from http.client import HTTPMessage

import yaml

from tests.machines.applications import Browser
from tests.machines.cluster import PROJECT, cluster, differences, until
from tests.machines.command import KEPT, monsterstack

SOURCES = PROJECT / "molecule/daily/application"
STACK, DOMAIN = "shop", "shop.test"
SECRET_KEY = "the-secret-key-of-the-tests"
COMPOSE, DEFINITION = "compose.yml", f"stacks/{STACK}/definition.yml"
VARIABLES = "inventory/group_vars/all/cluster.yml"


@dataclass(frozen=True)
class Response:
    status: int
    text: str
    headers: HTTPMessage


class Site:
    """The project's folder stays after a run, so that commands can be typed in it."""

    def __init__(self) -> None:
        self.version = PROJECT  # the checkout whose command runs
        self.node = cluster().managers[0]
        home = KEPT / f"{cluster().machines.name}-{self.node.name}"
        self.folder, self._saved = home / STACK, home / "saved"
        self._specs = {}

    def run(self, *words):
        return monsterstack(self.folder, *words, version=self.version)

    def succeed(self, *words):
        run = self.run(*words)
        assert run.code == 0, run.output
        return run

    def write(self, name, text):
        """Write a file of the project, with the text's own line endings."""
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(text.encode())

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        assert old in text, f"{name} does not contain {old!r}"
        self.write(name, text.replace(old, new))

    def merge(self, name, changes):
        """Merge mappings into a YAML file: `merge(COMPOSE, {"services": {"web": {...}}})`."""
        document = _merged(yaml.safe_load((self.folder / name).read_text()), changes)
        self.write(name, yaml.safe_dump(document, sort_keys=False))

    def is_saved(self):
        """Return whether an earlier run has made the project."""
        return self._saved.exists()

    def restore(self):
        """Return all files to their state after the first `apply`. The cluster stays as it is."""
        _copy(self._saved, self.folder)

    def connect(self, name=DOMAIN, ca=None):
        browser = Browser(name, self.node.address, ca or cluster().credentials / "edge_ca.pem")
        return browser._connect(name, 60)

    def get(self, path="/", name=DOMAIN, ca=None, headers=()):
        """Request a name through the edge, without following redirects.

        Raises ssl.SSLCertVerificationError unless `ca`, by default the edge's, signed that name.
        """
        connection = self.connect(name, ca)
        try:
            connection.request("GET", path, headers=dict(headers))
            response = connection.getresponse()
            return Response(response.status, response.read().decode(), response.headers)
        finally:
            connection.close()

    def page(self, name=DOMAIN):
        """Return the text of page.txt, as the site serves it."""
        response = self.get(name=name)
        assert response.status == 200, response
        return response.text.strip()

    def tasks(self):
        return cluster().stack_tasks(STACK)

    def create(self):
        """Make the project and apply it."""
        self.init()
        self._release("apply")
        _copy(self.folder, self._saved)

    def init(self):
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

    def reset(self):
        """Restore the files, and release them if an earlier test left other services running."""
        self.restore()
        if changed := differences(self._specs, cluster().specs()):
            is_own = all(key.startswith(f"service {STACK}_") for key in changed)
            self._release("deploy" if is_own else "apply")

    def _release(self, command):
        self.succeed(command)
        if command == "apply":  # which keeps the running tag, and so an earlier test's sources
            self.succeed("deploy")
        until(lambda: self.page() == "edition-1", 60, DOMAIN)
        self._specs = cluster().specs()


def _copy(source, target):
    """Make the target a copy of the source. The target folder itself stays, for open shells."""
    for old in target.glob("*"):
        shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
    skipped = shutil.ignore_patterns("__pycache__", "artifacts")
    shutil.copytree(source, target, symlinks=True, ignore=skipped, dirs_exist_ok=True)


def _merged(old, new):
    if not (isinstance(old, dict) and isinstance(new, dict)):
        return new
    return old | {key: _merged(old.get(key), value) for key, value in new.items()}
