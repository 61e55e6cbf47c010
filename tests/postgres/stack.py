"""The stack postgres and an application, on the stand-in for Swarm."""

import contextlib
import json
import re
import shutil
import urllib.request
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import (
    creation as postgres,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import databases
from tests.machines import ledger
from tests.postgres.swarm import until

FOLDER = Path(__file__).resolve().parents[2] / "stacks/postgres"
DEFAULTS = dict(re.findall(r"^(\w+)=(.*)", (FOLDER / ".env").read_text(), re.MULTILINE))
KEY = "the-key-of-the-tests"
LIMIT = "SELECT rolconnlimit FROM pg_roles WHERE rolname = current_user"


def secrets_of(stack):
    return databases.secret_values(stack, ["main"], KEY)


class Stack:
    def __init__(self, swarm):
        self.swarm, self.members = swarm, {}
        self.env, self.settings = {"DRILL_DAYS": "0"}, {"parameters": {}, "login": {}}
        self.proxy = self.writer = None

    def task(self, node, service, env=None, key=KEY, command=None, **settings):
        environment = {**DEFAULTS, **self.env, **(env or {}), "NODE": node}
        secrets = {"cluster_key": key, "settings": json.dumps({**self.settings, **settings})}
        command = command or ("tini", "--", "pgcluster", service)
        return self.swarm.start(node, service, command, environment, secrets)

    def start(self, *nodes, wait=True):
        for node in nodes:
            self.task(node, "etcd")
            self.members[node] = self.task(node, "member")
        if wait:
            started = [self.members[node] for node in nodes]
            until(lambda: all(task.healthy or not task.running for task in started))
            assert all(task.healthy for task in started)

    def seed(self, *nodes, is_lost=True):
        """Do what site.yml does before it releases the stack."""
        disks = {node: postgres.read_disk(self.swarm.volume(node)) for node in nodes}
        seed = postgres.plan_seed(disks, nodes, was_released=is_lost, accepts_loss=is_lost)
        postgres.write_markers(self.swarm.volume(seed.node), seed.markers)

    def destroy(self, *nodes):
        for node in nodes:
            self.swarm.kill(node)
            shutil.rmtree(self.swarm.volume(node))

    @property
    def member(self):
        return next(task for task in self.members.values() if task.healthy)

    @property
    def primary(self):
        members = self.member.admin("status")["status"]["members"]
        return next(member["name"] for member in members if member["role"] == "primary")

    def errors(self):
        findings = self.member.admin("status")["findings"]
        return {finding["rule"] for finding in findings if finding["level"] == "error"}

    def metrics(self, node):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{self.members[node].address}:9187/metrics", timeout=60) as page:
            return {name.decode(): int(value) for name, value in map(bytes.split, page)}

    def provide(self, stack, **request):
        passwords = {f"{stack}_main": secrets_of(stack)["main_password"]}
        return self.member.admin("provide", passwords=passwords, **request)

    def start_proxy(self):
        service = databases.proxy_service()
        command = service["entrypoint"] + service["command"]
        self.proxy = self.swarm.start("app", databases.PROXY, command, service["environment"])

    def start_application(self):
        self.start_proxy()
        self.provide("shop")
        until(lambda: self.psql(secrets_of("shop")["main_url"], ledger.TABLE).returncode == 0)
        command = ("python3", "-c", ledger.WRITER.read_text())
        self.writer = self.swarm.start("app", "writer", command, secrets=secrets_of("shop"))
        self.wait_for_writes()

    def psql(self, url, statement):
        return self.proxy.run("psql", "-qAtw", url, "-c", statement)

    def query(self, statement, stack="shop"):
        return self.proxy.output("psql", "-qAtw", secrets_of(stack)["main_url"], "-c", statement)

    def wait_for_proxy(self, stack="shop"):
        until(lambda: self.psql(secrets_of(stack)["main_url"], "SELECT").returncode == 0)

    def writes(self):
        return ledger.acknowledged(self.writer.log.read_text())

    def wait_for_writes(self):
        before = len(self.writes())
        until(lambda: len(self.writes()) > before + 5)

    def lost(self):
        return ledger.lost(self.writes(), self.query(ledger.ROWS))

    @contextlib.contextmanager
    def losing_nothing(self, what):
        first = len(self.writes()) - 1
        yield
        self.wait_for_writes()
        print(f"{what}: no write for {ledger.longest_gap(self.writes()[first:]):.1f} s")
        assert not self.lost()
