"""The projects of the suite recovery, and their clones for another server.

All state is in HOME, so that a single test can run again on a lab that was kept.
"""

import contextlib
import http.client
import json
import os
import shutil
import threading
from dataclasses import replace
from pathlib import Path

from tests.machines import growth
from tests.machines.cluster import PROJECT, SPECS, cluster, differences, read_specs, until
from tests.machines.command import KEPT, monsterstack

HOME = Path(os.environ.get("RECOVERY_HOME", KEPT / "recovery"))
CA, S3_CA = HOME / "edge_ca.pem", HOME / "s3.pem"
SUITE = PROJECT / "molecule/recovery"
SETTINGS = """\
volume_backup_include: [/srv/wiki]
# The tests start each job of the backups themselves.
volume_backup_schedule: "*-02-29 02:30"
postgres_env: {DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:17"}
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
"""
DEFINITION = """\
  databases:
    main: {services: [web]}
  schedule:
    report: {when: "* * * * *"}
  routes:"""
UNAVAILABLE = (AssertionError, OSError, http.client.HTTPException)


class OnServer(growth.Repository):
    """A working copy whose inventory has one server. `version` is the checkout that it runs."""

    def __init__(self, server, name="", version=PROJECT):
        super().__init__(HOME / (name or server.name) / self.stack)
        self._writes = HOME / f"{self.domain}.writes"
        self.server, self.version = server, version

    def run(self, *words, env=()):
        run = monsterstack(self.folder, *words, version=self.version, env=env)
        own = self.folder / "artifacts/recover/result.json"  # its further runs leave theirs too
        return replace(run, result=json.loads(own.read_text())) if own.exists() else run

    def change_nothing(self, *words, code=0):
        """Run a command that must leave the services and their containers as they are."""
        listing = "docker ps -q --filter name=_ --no-trunc --format '{{.Names}}' | grep -v -- -job-"
        specs, tasks = read_specs(self.server.run(SPECS)), self.server.run(f"{listing} || true")
        run = self.run(*words)
        assert run.code == code, run.output
        assert not differences(specs, read_specs(self.server.run(SPECS))), run.output
        assert self.server.run(f"{listing} || true") == tasks, run.output
        return run

    def browser(self, node=None):
        return self.client(self.domain, (node or self.server).address, CA)

    def clone_for(self, server, name):
        """Return a new clone with the vault password, whose inventory has that server."""
        clone = type(self)(server, name)
        shutil.rmtree(clone.folder, ignore_errors=True)
        self.git("clone", ".", str(clone.folder))
        assert not {".env", "credentials"} & {path.name for path in clone.folder.iterdir()}
        shutil.copy(self.folder / ".vault-password", clone.folder)
        clone.edit("inventory/hosts.yml", self.server.address, server.address)
        (clone.folder / "known_hosts").unlink(missing_ok=True)
        return clone


class Shop(OnServer, growth.Shop):
    """The shop of the suite growth, with SQLite, uploads, a bundled database and a schedule."""

    def set_up(self):
        self.create()
        self.init(self.server)
        shutil.copytree(SUITE / "shop", self.folder, dirs_exist_ok=True)
        definition = "stacks/shop/definition.yml"
        self.edit(
            definition, '"compose.server.yml"', '"../../compose.data.yml", "compose.server.yml"'
        )
        self.edit(definition, "  routes:", DEFINITION)
        self.write(f"{growth.VARIABLES}/lab/recovery.yml", SETTINGS)
        self.edit(f"{growth.VARIABLES}/cluster.yml", "[shop, edge]", "[shop, edge, postgres]")
        label = '      node_labels: {postgres: "true"}\n'
        self.edit("inventory/hosts.yml", "workers:", f"{label}workers:")

    def places(self):
        """Return the texts in each of the four places."""
        found = json.loads(self.browser().request("/orders/"))
        found["orders"] = [row["text"] for row in found["orders"]]
        return {place: set(texts) for place, texts in found.items()}

    def stored(self, _node=None):
        return set.intersection(*self.places().values())

    def assert_has(self, texts):
        until(self.places, 180, "the shop's response")
        lost = {place: len(texts - there) for place, there in self.places().items()}
        assert texts
        assert not any(lost.values()), f"of {len(texts)} writes, these are lost: {lost}"


class Wiki(OnServer):
    stack, sources = "wiki", SUITE / "wiki"

    def new_values(self):
        return {"PYTHON_IMAGE": f"{growth.mirror()}/debian-python:3.13"}


@contextlib.contextmanager
def repeating(action, pause):
    """Call `action` during the block, whether the site responds or not. Yield its results."""
    done, results = threading.Event(), []

    def repeat():
        for _try in range(int(3600 / pause)):
            with contextlib.suppress(*UNAVAILABLE):
                results.append(action())
            if done.wait(pause):
                return

    client = threading.Thread(target=repeat)
    client.start()
    try:
        yield results
    finally:
        done.set()
        client.join()


def wipe(server):
    for verb in ("wipe", "on"):
        cluster().lab(verb, server.name)
    server.run("test ! -e /etc/swarm-backup && touch /root/used")
