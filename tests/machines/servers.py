"""The git repository of the suite servers: one project from `init` on three managers.

    shop.store(node)            # commits a row, and records it if the site acknowledges it
    shop.assert_intact(node)    # the site has every acknowledged row
    text = shop.upload(node)    # writes a file into the volume; `shop.uploads(node)` has the texts

All state is in HOME, so that a single test can run again on a lab that was kept.
"""

import contextlib
import json
import shutil
import uuid
from pathlib import Path

import yaml

from tests.machines import growth, postgres, s3
from tests.machines.cluster import PROJECT, cluster
from tests.machines.command import KEPT

HOME = KEPT / "servers"
CA, S3_CA = HOME / "edge_ca.pem", HOME / "s3.pem"
LOGIN = {**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)}
DEFINITION, OVERRIDE = "stacks/shop/definition.yml", "stacks/shop/compose.server.yml"
SET_UP = HOME / "set-up"  # exists once the set-up has ended


def database_image() -> str:
    """Return the image that has Python with psycopg2, and pgbench."""
    return f"{growth.mirror()}/debian-patroni:17"


class Shop(growth.Repository):
    """`web` commits rows to the bundled PostgreSQL, and `files` writes uploads to a volume."""

    stack, sources = "shop", PROJECT / "molecule/servers/shop"

    def __init__(self, folder: Path | None = None, domain: str | None = None) -> None:
        super().__init__(folder or HOME / self.stack, domain)
        self._writes = HOME / f"{self.domain}.writes"

    def new_values(self):
        return {"PYTHON_IMAGE": database_image()}

    @contextlib.contextmanager
    def editing(self, name):
        """Yield the content of a YAML file, and write it back."""
        document = yaml.safe_load((self.folder / name).read_text())
        yield document
        self.write(name, yaml.safe_dump(document, sort_keys=False))

    def init(self):
        """Run `init`, and add the database, the second route and the lab's own settings."""
        hosts = [f"--host=ops@{node.address}" for node in cluster().managers]
        self.succeed("init", ".", *hosts, "--domain", self.domain, "--service", "web")
        variables = self.folder / growth.VARIABLES
        shutil.copytree(cluster().inventory / "group_vars/all", variables / "lab")
        self.write(f"{growth.VARIABLES}/lab/postgres.yml", growth.FROM_THE_MIRROR)
        self.edit(f"{growth.VARIABLES}/cluster.yml", "[shop, edge]", "[shop, edge, postgres]")
        self.write("inventory/group_vars/managers.yml", 'node_labels: {postgres: "true"}\n')
        with self.editing(DEFINITION) as document:
            definition = document["stack_definition"]
            files = {**definition["routes"][0], "path": "/files", "service": "files"}
            definition["routes"].append(files)
            definition["databases"] = {"main": {"services": ["web"]}}
        with self.editing(OVERRIDE) as document:
            document["services"]["web"] = {
                "environment": {"DATABASE_URL": "${DATABASE_MAIN_URL}"},
                "deploy": {"replicas": 3},
            }

    def browser(self, node=None):
        return self.client(self.domain, (node or cluster().managers[0]).address, CA)

    def page(self, node=None):
        return json.loads(self.browser(node).request("/"))

    def send(self, text, node=None):
        self.browser(node).request("/rows", text.encode())

    def stored(self, node=None):
        return set(json.loads(self.browser(node).request("/rows")))

    def upload(self, node=None):
        text = uuid.uuid4().hex
        self.browser(node).request("/files", text.encode())
        return text

    def uploads(self, node=None):
        return set(json.loads(self.browser(node).request("/files")))


class Ledger(Shop):
    """A second project with its own PostgreSQL and a migration. A write is a row and a file."""

    stack, sources = "ledger", PROJECT / "molecule/servers/ledger"

    def new_values(self):
        own = {"POSTGRES_PASSWORD": uuid.uuid4().hex, "REGISTRY": growth.mirror()}
        return {**super().new_values(), **own}

    def join(self, shop: Shop) -> None:
        """Deploy this project with staging to the shop's cluster."""
        self.create()
        shop.succeed("add", "../ledger", self.domain)
        self.succeed("deploy")
        self.succeed("add-staging", f"staging.{self.domain}")
        self.succeed("deploy", "--stack", "ledger-staging")
        self.commit("Deploy")


def is_new() -> bool:
    """Return whether no machine is in a swarm. A project of an earlier run is then of no use."""
    states = (node.docker("info --format json")["Swarm"] for node in cluster().nodes)
    return all(state["LocalNodeState"] == "inactive" for state in states)


@contextlib.contextmanager
def deployed():
    """Run the S3 server, and yield its repository's URL. A kept lab is not set up again."""
    if is_new():
        shutil.rmtree(HOME, ignore_errors=True)
        Shop().create()
        Shop().init()
    address, tls = str(cluster().machines.host_address), HOME / "s3.key"
    if not S3_CA.exists():
        S3_CA.write_text(s3.certificate(tls, address))
    with s3.server(HOME / "s3", address, 9000, tls) as url:
        bucket = f"s3:{url}/backups"
        if not SET_UP.exists():
            _set_up(Shop(), bucket)
        yield bucket


def _set_up(shop, bucket):
    shop.succeed("apply")
    shutil.copy(next(shop.folder.glob("credentials/**/edge_ca.pem")), CA)
    shop.store()
    shop.upload()
    shop.succeed("add-backups", bucket, env=LOGIN)
    shop.succeed("apply")  # PostgreSQL gets the repository
    postgres.wait_for_members()
    shop.succeed("export-credentials")
    shop.commit("Deploy to three servers")
    SET_UP.touch()
