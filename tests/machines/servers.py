"""The git repository of the suite three-servers.

    shop.store(node)            # commits a row, and records it if the site acknowledges it
    shop.assert_intact(node)    # the site has every acknowledged row
    text = shop.upload(node)    # writes a file into the volume; `shop.uploads(node)` has the texts

All state is in HOME, so that a single test can run again on a lab that was kept.
"""

import contextlib
import json
import shutil
import uuid
from collections.abc import Iterator, Sequence
from pathlib import Path

import yaml

from tests.machines import growth, s3
from tests.machines.cluster import PROJECT, Node, cluster
from tests.machines.command import KEPT

HOME = KEPT / "three-servers"
CA, S3_CA = HOME / "edge_ca.pem", HOME / "s3.pem"
LOGIN = {**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)}
DEFINITION, OVERRIDE = "stacks/shop/definition.yml", "stacks/shop/compose.server.yml"
STACK = ("--stack", "shop")


def database_image() -> str:
    """Return the image that has Python with psycopg2, psql and pgbench."""
    return f"{growth.mirror()}/debian-patroni:18"


class Shop(growth.Repository):
    """`web` commits rows to PostgreSQL, `files` writes uploads, and `migrate` runs schema.sql."""

    stack, sources = "shop", PROJECT / "molecule/three-servers/shop"

    def __init__(self, folder: Path | None = None, domain: str | None = None) -> None:
        super().__init__(folder or HOME / self.stack, domain)
        self._writes = HOME / f"{self.domain}.writes"

    def new_values(self):
        return {
            "PYTHON_IMAGE": database_image(),
            "REGISTRY": growth.mirror(),
            "POSTGRES_PASSWORD": uuid.uuid4().hex,
        }

    @contextlib.contextmanager
    def editing(self, name):
        """Yield the content of a YAML file, and write it back."""
        document = yaml.safe_load((self.folder / name).read_text())
        yield document
        self.write(name, yaml.safe_dump(document, sort_keys=False))

    def init(self, nodes: Sequence[Node]) -> None:
        """Run `init`, and add the route of the uploads and the lab's own settings."""
        hosts = [f"--host=ops@{node.address}" for node in nodes]
        self.succeed("init", ".", *hosts, "--domain", self.domain, "--service", "web")
        variables = self.folder / growth.VARIABLES
        shutil.copytree(cluster().inventory / "group_vars/all", variables / "lab")
        self.write(f"{growth.VARIABLES}/lab/postgres.yml", growth.FROM_THE_MIRROR)
        route = (self.folder / DEFINITION).read_text().partition("  routes:\n")[2]
        second = route.replace('service: "web"', "service: files\n      path: /files")
        self.edit(DEFINITION, route, route + second)

    def download(self, *words):
        """Return the file or folder that `volume download` has written."""
        run = self.succeed("volume", "download", *STACK, *words)
        return self.folder / run.output.splitlines()[-1]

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


def deployed(nodes: Sequence[Node]) -> Shop:
    """Return the project, after its first `apply` on these nodes. A kept lab keeps its project."""
    shop = Shop()
    states = (node.docker("info --format json")["Swarm"] for node in cluster().nodes)
    if all(state["LocalNodeState"] == "inactive" for state in states):
        shutil.rmtree(HOME, ignore_errors=True)
        shop.create()
        shop.init(nodes)
    if not CA.exists():
        shop.succeed("apply")
        shop.succeed("export-credentials")
        shop.commit("Deploy")
        shutil.copy(next(shop.folder.glob("credentials/**/edge_ca.pem")), CA)
    return shop


@contextlib.contextmanager
def bucket() -> Iterator[str]:
    """Run the S3 server of the deployed project, and yield the URL for `add-backups`."""
    with s3.kept_in(HOME, S3_CA, str(cluster().machines.host_address)) as url:
        yield url
