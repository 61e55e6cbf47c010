"""An application's git repository, the Django shop, and a client that writes.

All state is in HOME, so that a single test can run again on a lab that was kept.
"""

import contextlib
import http.client
import json
import os
import shutil
import threading
import time
import uuid
from pathlib import Path
from typing import Any

from tests.machines.applications import Browser
from tests.machines.cluster import PROJECT, cluster, differences, run_here, until
from tests.machines.command import KEPT, monsterstack

HOME = Path(os.environ.get("GROWTH_HOME", KEPT / "growth"))
CA = HOME / "edge_ca.pem"  # the clients trust the first apply's CA to the end
VARIABLES = "inventory/group_vars/all"
FROM_THE_MIRROR = """\
postgres_env: {DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:18", POSTGRES_VERSION: 18}
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
"""


def mirror():
    lab = cluster().machines
    return f"{lab.gateway}:{lab.mirror_port}"


class Repository:
    """A working copy of an application. Its clones share the list of acknowledged writes."""

    stack: str
    sources: Path
    client = Browser

    def __init__(self, folder=None, domain=None):
        self.folder = folder or HOME / self.stack
        self.domain = domain or f"{self.stack}.test"
        self._writes = HOME / f"{self.domain}.writes"

    def create(self) -> None:
        """Make the repository as it is on a laptop, before it knows of any server."""
        shutil.rmtree(self.folder, ignore_errors=True)
        shutil.copytree(self.sources, self.folder, ignore=shutil.ignore_patterns("__pycache__"))
        self.write(".gitignore", ".env\n")
        self.write(".env", "".join(f"{name}={text}\n" for name, text in self.new_values().items()))
        self.git("init", "--initial-branch=main")
        self.commit("Write the application")

    def run(self, *words, env=()):
        return monsterstack(self.folder, *words, env=env)

    def succeed(self, *words: str, env: Any = ()) -> Any:
        run = self.run(*words, env=env)
        assert run.code == 0, run.output
        return run

    def change_nothing(self, *words, code=0):
        """Run a command that must leave the cluster and the files in git as they are."""
        specs, objects, files = cluster().specs(), _objects(), self._tree()
        run = self.run(*words)
        assert run.code == code, run.output
        assert not differences(specs, cluster().specs()), run.output
        assert _objects() == objects, run.output
        assert not self.git("diff", "--stat", files, self._tree()), run.output
        return run

    def _tree(self):
        self.git("add", "--all")
        return self.git("write-tree").strip()

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        assert old in text, f"{name} does not contain {old!r}"
        self.write(name, text.replace(old, new))

    def git(self, *words):
        author = ["-c", "user.name=Tests", "-c", "user.email=tests@example.com"]
        done = run_here(["git", *author, *words], self.folder, os.environ, 60)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def commit(self, subject):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message", subject)

    def clone(self, folder):
        """Return a colleague's copy: the last commit and the vault password."""
        self.git("clone", ".", str(folder))
        private = {".env", ".vault-password", "credentials"}
        assert not private & {path.name for path in folder.iterdir()}
        shutil.copy(self.folder / ".vault-password", folder)
        return type(self)(folder, self.domain)

    def browser(self, node=None):
        """Return a client of one node, by default m1. It verifies the certificate."""
        return self.client(self.domain, (node or cluster().managers[0]).address, CA)

    def store(self, node=None):
        """Write once, and record the text if the site acknowledges it."""
        text = uuid.uuid4().hex
        self.send(text, node)
        with self._writes.open("a") as file:
            file.write(f"{text}\n")
        return text

    def acknowledged(self):
        return set(self._writes.read_text().split())

    def forget_lost_writes(self):
        kept = self.acknowledged() & self.stored()
        self._writes.write_text("".join(f"{text}\n" for text in kept))

    def assert_intact(self, node=None, seconds=0):
        """Assert that the site has every acknowledged write. It has `seconds` to respond."""
        expected = self.acknowledged()
        if seconds:
            until(lambda: time.sleep(2) or self.stored(node) is not None, seconds, self.domain)
        lost = expected - self.stored(node)
        assert not lost, f"{self.domain} lost {len(lost)} of {len(expected)} writes"


class Shop(Repository):
    """Django with a worker and PostgreSQL. This project owns the cluster."""

    stack, sources = "shop", PROJECT / "molecule/shared/applications/shop"

    def new_values(self):
        return {
            "SECRET_KEY": uuid.uuid4().hex,
            "POSTGRES_PASSWORD": uuid.uuid4().hex,
            "ALLOWED_HOSTS": self.domain,
            "REGISTRY": mirror(),
            "PYTHON_IMAGE": f"{mirror()}/debian-python:3.13",
        }

    def init(self, node):
        """Run `init`, and add the lab's key, mirror and heartbeat."""
        run = self.succeed("init", ".", "--host", f"ops@{node.address}", "--domain", self.domain)
        lab = cluster().inventory / "group_vars/all"
        shutil.copytree(lab, self.folder / VARIABLES / "lab")
        return run

    def page(self, node=None):
        return self.browser(node).request("/").strip()

    def orders(self, node=None):
        """Return the receipt of each order's text, or None until the worker has written it."""
        rows = json.loads(self.browser(node).request("/orders/"))["orders"]
        return {row["text"]: row["receipt"] for row in rows}

    def send(self, text, node=None):
        assert json.loads(self.browser(node).post("/orders/", text=text))["id"]

    def stored(self, node=None):
        return set(self.orders(node))


@contextlib.contextmanager
def orders(shop, node=None):
    """Place an order each second, from before the block until one succeeds after it.

    Yield the times at which the site acknowledged them.
    """
    done, times = threading.Event(), []

    def place():
        for _second in range(3600):
            with contextlib.suppress(AssertionError, OSError, http.client.HTTPException):
                shop.store(node)
                times.append(time.monotonic())
            if done.wait(1):
                return

    def wait_for_orders():
        count = len(shop.acknowledged())
        until(lambda: len(shop.acknowledged()) > count + 2, 420, "new orders")

    client = threading.Thread(target=place)
    client.start()
    try:
        wait_for_orders()
        yield times
        wait_for_orders()
    finally:
        done.set()
        client.join()
    shop.assert_intact(node, 120)


def _objects():
    """Return the names of the first manager's configs, secrets, networks and volumes."""
    script = "for kind in config secret network volume; do docker $kind ls --format {{.Name}}; done"
    return sorted(cluster().managers[0].run(script).split())
