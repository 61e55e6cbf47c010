"""The projects of the suite recovery, and their clones for another server.

All state is in HOME, so that a single test can run again on a lab that was kept.
"""

import contextlib
import http.client
import json
import os
import re
import shlex
import shutil
import signal
import ssl
import subprocess
import sys
import threading
import time
from dataclasses import replace
from datetime import datetime
from pathlib import Path

from tests.machines import growth, s3
from tests.machines.applications import first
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
ITEMS = {"shop_db", "shop_state", "shop_uploads", "all databases"}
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
        listing = "docker ps --filter name=_ --format '{{.Names}}' | grep -v -- -job-"
        specs, tasks = read_specs(self.server.run(SPECS)), self.server.run(f"{listing} || true")
        run = self.run(*words)
        assert run.code == code, run.output
        assert not differences(specs, read_specs(self.server.run(SPECS))), run.output
        assert self.server.run(f"{listing} || true") == tasks, run.output
        return run

    def interrupt(self, *words, when):
        """Start a command, and press Ctrl-C once the server's shell command `when` prints text."""
        variables = {k: text for k, text in os.environ.items() if not k.startswith("ANSIBLE_")}
        variables["PYTHONPATH"] = f"{self.version}/cli:{self.version}/collections"
        command, log = [sys.executable, "-m", "monsterstack", *words], self.folder.parent / "log"
        with log.open("w") as file:
            options = {"stdin": subprocess.DEVNULL, "stdout": file, "stderr": file}
            run = subprocess.Popen(
                command, cwd=self.folder, env=variables, process_group=0, **options
            )
        try:
            until(lambda: time.sleep(2) or run.poll() is not None or self.server.run(when), 2400)
            assert run.poll() is None, log.read_text()
        finally:
            if run.poll() is None:
                os.killpg(run.pid, signal.SIGINT)
            run.wait(60)
        return log.read_text()

    def browser(self, node=None):
        return self.client(self.domain, (node or self.server).address, CA)

    def status(self):
        """Return the status of the site's root, whatever certificate the edge has yet."""
        blind = ssl._create_unverified_context()
        connection = http.client.HTTPSConnection(self.server.address, timeout=30, context=blind)
        with contextlib.closing(connection):
            connection.request("GET", "/", headers={"Host": self.domain})
            return connection.getresponse().status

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
        with (self.folder / ".dockerignore").open("a") as file:
            file.write(".env\n")  # version 1.1.0 would copy it into the image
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


def objects_in(bucket):
    """Return the time of each object's last change, by its key."""
    command = ["curl", "-fsS", "--noproxy", "*", "--cacert", S3_CA, "--user"]
    command += [":".join(s3.LOGIN.values()), "--aws-sigv4", "aws:amz:us-east-1:s3"]
    url = f"{bucket.removeprefix('s3:')}?list-type=2&max-keys=10000"
    text = subprocess.check_output([*command, url], text=True)
    assert "<IsTruncated>false" in text
    entries = re.findall("<Contents>(.*?)</Contents>", text)
    return {first("<Key>(.*?)<", one): first("<LastModified>(.*?)<", one) for one in entries}


def services_on(server):
    return set(server.run("docker service ls --format {{.Name}}").split())


def sql(server, text):
    psql = "psql -At -v ON_ERROR_STOP=1 -U shop"
    return server.run(f"docker exec $(docker ps -qf name=shop_db) {psql} -c {shlex.quote(text)}")


def last_report(server):
    """Return when the scheduled job last wrote into the shop's uploads."""
    return server.run("cat /var/lib/docker/volumes/shop_uploads/_data/report")


def restored(run):
    """Return the restored items of a recovery's result.json, by name."""
    return {
        one["name"]: one for one in run.result["recovery"]["data"] if one["state"] == "restored"
    }


def assert_started_after_the_restore(server):
    """Assert that each container of the shop is younger than the data in all of its volumes."""
    marks = server.run(
        "for m in /var/lib/docker/volumes/shop_*/restored.json; do cat $m; echo; done"
    )
    times = [json.loads(line)["time"] for line in marks.splitlines()]
    listed = "docker ps -aq --filter label=com.docker.stack.namespace=shop"
    created = server.run(f"docker inspect --format {{{{.Created}}}} $({listed})").split()
    assert len(times) == 3
    assert min(datetime.fromisoformat(one).timestamp() for one in created) > max(times)


def wipe(server):
    for verb in ("wipe", "on"):
        cluster().lab(verb, server.name)
    server.run("test ! -e /etc/swarm-backup && touch /root/used")
