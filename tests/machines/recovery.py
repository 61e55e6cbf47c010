"""The projects of the suite recovery, and their clones for another server.

All state is in HOME, so that a single test can run again on a lab that was kept.
"""

import contextlib
import http.client
import json
import os
import shutil
import ssl
import threading
import time
import uuid
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import yaml

from tests.machines import growth, s3
from tests.machines.cluster import PROJECT, SPECS, cluster, differences, read_specs, until
from tests.machines.command import KEPT, monsterstack, started
from tests.machines.growth import VARIABLES

HOME = Path(os.environ.get("RECOVERY_HOME", KEPT / "recovery"))
S3_CA, BUCKET, OUTCOMES = HOME / "s3.pem", HOME / "bucket", HOME / "outcomes"
LOGIN = {**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)}
SUITE = PROJECT / "molecule/recovery"
VOLUMES = "/var/lib/docker/volumes"
SETTINGS = f"{VARIABLES}/lab/recovery.yml"
# The tests start each job of the backups themselves.
NO_TIMED_BACKUP = 'volume_backup_schedule: "*-02-29 02:30"\n'
SHOP_SETTINGS = """\
volume_backup_include: [/srv/wiki]
postgres_env: {DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:17", MEMORY: 512M}
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
"""
SCHEDULE = '  schedule:\n    report: {when: "* * * * *"}\n'
# What a recovery of the shop restores.
ITEMS = {"shop_state", "shop_uploads", "all databases"}
# The scheduled job and the bundled PostgreSQL write to these volumes during a dry run.
BUSY = ("shop.*_uploads", "postgres_.*")
UNAVAILABLE = (AssertionError, OSError, http.client.HTTPException)


def wait_for(test):
    """Wait until a test of the other process has ended, and fail unless it has passed."""
    until((OUTCOMES / test).exists, 1800, f"the end of {test}")
    assert (OUTCOMES / test).read_text() == "passed", f"Not run, because {test} has failed."


class OnServer(growth.Repository):
    """A working copy whose inventory has one server. `version` is the checkout that it runs."""

    ca: Path

    def __init__(self, server, name="first", version=PROJECT, domain=None):
        super().__init__(HOME / name / self.stack, domain)
        self._writes = HOME / f"{self.domain}.writes"
        self.definition = f"stacks/{self.stack}/definition.yml"
        self.server, self.version = server, version

    def run(self, *words, env=()):
        run = monsterstack(self.folder, *words, version=self.version, env=env)
        for playbook in ("recover", "rehearse"):  # their further runs leave results too
            if (own := self.folder / f"artifacts/{playbook}/result.json").exists():
                return replace(run, result=json.loads(own.read_text()))
        return run

    def change_nothing(self, *words, code=0):
        """Run a command that must leave the services and their containers as they are."""
        listing = "docker ps --filter name=_ --format '{{.Names}}' | grep -v -- -job- || true"
        specs, tasks = read_specs(self.server.run(SPECS)), self.server.run(listing)
        run = self.run(*words)
        assert run.code == code, run.output
        assert not differences(specs, read_specs(self.server.run(SPECS))), run.output
        assert self.server.run(listing) == tasks, run.output
        return run

    def interrupt(self, *words, when):
        """Start a command, and press Ctrl-C once `when` is true of its output so far."""
        log = self.folder.parent / f"{self.stack}-interrupted.log"
        log.write_text("")
        with started(self.folder, *words, log=log) as command:
            until(lambda: command.poll() is not None or when(log.read_text()), 1200, "the moment")
            assert command.poll() is None, log.read_text()
        assert command.returncode != 0, log.read_text()

    def browser(self, node=None):
        return self.client(self.domain, (node or self.server).address, self.ca)

    def page(self):
        return self.browser().request("/").strip()

    def status(self):
        """Return the status of the site's root, whatever certificate the edge has yet."""
        blind = ssl._create_unverified_context()
        connection = http.client.HTTPSConnection(self.server.address, timeout=30, context=blind)
        with contextlib.closing(connection):
            connection.request("GET", "/", headers={"Host": self.domain})
            return connection.getresponse().status

    def inside(self, service, command):
        """Return the output of a command that root runs in a service's container."""
        container = f"$(docker ps -qf name={self.stack}_{service}[.])"
        return self.server.run(f"docker exec -u 0 {container} {command}")

    def clone_for(self, server, name, revision="HEAD"):
        """Return a new clone with the vault password, whose inventory has that server."""
        clone = type(self)(server, name)
        shutil.rmtree(clone.folder, ignore_errors=True)
        self.git("clone", ".", str(clone.folder))
        clone.git("reset", "--hard", revision)
        clone.git("remote", "remove", "origin")
        assert not {".env", "credentials"} & {path.name for path in clone.folder.iterdir()}
        shutil.copy(self.folder / ".vault-password", clone.folder)
        clone.edit("inventory/hosts.yml", self.server.address, server.address)
        (clone.folder / "known_hosts").unlink(missing_ok=True)
        return clone


class Application(OnServer):
    """A site that stores each text in PostgreSQL, in SQLite and as a file."""

    sources = SUITE / "shop"

    def new_values(self):
        secrets = {name: uuid.uuid4().hex for name in ("SECRET_KEY", "POSTGRES_PASSWORD")}
        # This image has Python with psycopg2, and shares its layers with the database servers.
        image = f"{growth.mirror()}/debian-patroni:17"
        return {**secrets, "REGISTRY": growth.mirror(), "PYTHON_IMAGE": image}

    def init(self):
        """Make the repository, run `init`, and add the lab's key and mirror."""
        self.create()
        self.succeed("init", ".", "--host", f"ops@{self.server.address}", "--domain", self.domain)
        shutil.copytree(cluster().inventory / "group_vars/all", self.folder / VARIABLES / "lab")
        self.write(SETTINGS, NO_TIMED_BACKUP)

    def apply_first(self):
        """Run the first `apply`. The clients trust its CA to the end."""
        self.succeed("apply")
        shutil.copy(next(self.folder.glob("credentials/**/edge_ca.pem")), self.ca)
        # The service db has no health check, so the release does not wait for its initdb.
        until(self.store, 180, "the first write")

    def send(self, text, node=None):
        assert self.browser(node).post(f"/texts/{text}") == text

    def places(self):
        """Return the texts in each of the three places."""
        found = json.loads(self.browser().request("/texts"))
        return {place: set(texts) for place, texts in found.items()}

    def stored(self, _node=None):
        return set.intersection(*self.places().values())

    def assert_has(self, texts):
        until(self.places, 180, "the site's response")
        lost = {place: len(texts - there) for place, there in self.places().items()}
        assert texts
        assert not any(lost.values()), f"of {len(texts)} writes, these are lost: {lost}"

    def note_backed_up(self, texts):
        (HOME / f"{self.stack}.backed-up").write_text("\n".join(texts))

    def backed_up(self):
        return set((HOME / f"{self.stack}.backed-up").read_text().split())

    def assert_started_after_the_restore(self):
        """Assert that each container of the stack is younger than the data in its volumes."""
        marks = [f"{VOLUMES}/{self.stack}_{name}/restored.json" for name in ("state", "uploads")]
        times = [json.loads(self.server.run(f"cat {mark}"))["time"] for mark in marks]
        listed = f"docker ps -aq --filter label=com.docker.stack.namespace={self.stack}"
        created = self.server.run(f"docker inspect --format {{{{.Created}}}} $({listed})").split()
        assert min(datetime.fromisoformat(text).timestamp() for text in created) > max(times)


class Store(Application):
    """A project of version 2.0, whose PostgreSQL is a service of its Compose file."""

    stack, ca = "store", HOME / "store-ca.pem"


class Shop(Application):
    """A project of version 1.1, with staging, a scheduled job and the bundled PostgreSQL."""

    stack, ca = "shop", HOME / "shop-ca.pem"

    def init(self):
        super().init()
        self.write(SETTINGS, NO_TIMED_BACKUP + SHOP_SETTINGS)
        override = '"compose.server.yml"'
        self.edit(self.definition, override, f'"../../compose.report.yml", {override}')
        self.edit(self.definition, "  routes:", f"{SCHEDULE}  routes:")

    def clone_for(self, server, name, revision="HEAD"):
        """The clone does not list staging, whose recovery would only take time."""
        clone, file = super().clone_for(server, name, revision), f"{VARIABLES}/cluster.yml"
        variables = yaml.safe_load((clone.folder / file).read_text())
        variables["stacks"] = [stack for stack in variables["stacks"] if isinstance(stack, str)]
        clone.write(file, yaml.safe_dump(variables))
        return clone

    def last_report(self):
        """Return when the scheduled job last wrote into the uploads."""
        return int(self.server.run(f"cat {VOLUMES}/shop_uploads/_data/report"))


class Wiki(OnServer):
    stack, sources, ca = "wiki", SUITE / "wiki", Shop.ca

    def new_values(self):
        return {"PYTHON_IMAGE": f"{growth.mirror()}/debian-patroni:17"}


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


def prints(server, command):
    """Return a condition for `interrupt`: the server's shell command prints something."""
    return lambda _output: time.sleep(1) or server.run(command)


def services_on(server):
    return set(server.run("docker service ls --format {{.Name}}").split())


def snapshots_by(server):
    """Return the snapshots that this server's cluster has made."""
    listed = json.loads(server.run("swarm-backup snapshots"))
    return [entry for entry in listed["snapshots"] if entry["cluster"] == listed["cluster"]]


def run_scheduled_backup(server):
    unit = "swarm-backup@backup"
    server.run(f"systemctl is-active {unit}.timer && systemctl start {unit}.service", 900)


def restored(run):
    """Return the restored items of a recovery's result.json, by name."""
    items = run.result["recovery"]["data"]
    return {item["name"]: item for item in items if item["state"] == "restored"}


def wipe(server):
    for verb in ("wipe", "on"):
        cluster().lab(verb, server.name)
    server.run("test ! -e /etc/swarm-backup && touch /root/used")
