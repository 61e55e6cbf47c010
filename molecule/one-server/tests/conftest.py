"""Each file is a sequence with one site, on the server that its marker xdist_group names.

A file's first test makes the site and its last removes it. In between, all state is on the disk
and in the cluster, so a sequence can go on from any test on a lab that is still up.
"""

import os
import shutil
import uuid
from pathlib import Path

import pytest

from tests.machines.cluster import cluster
from tests.machines.site import Site

SUITE = Path(__file__).resolve().parents[1]


def named(kind, stack):
    return kind(stack, f"{stack}.lab.test")


@pytest.fixture(scope="module", autouse=True)
def owner(request):
    """Select the file's server, and return the project whose `apply` has made it a cluster."""
    (server,) = request.node.get_closest_marker("xdist_group").args
    os.environ["CLUSTER_INVENTORY"] = str(SUITE / f"inventory-{server}")
    cluster.cache_clear()
    site = named(Site, "owner")
    services = site.node.run("docker service ls --format {{.Name}} 2>/dev/null || true")
    if not ("edge_" in services and site.folder.exists()):
        shutil.rmtree(site.folder.parent, ignore_errors=True)
        site.create()
        site.add_services(web={"labels": {"monsterstack.swarm.disposable": "/app/status.txt"}})
        site.set_up()
        site.succeed("apply")
    return site


@pytest.fixture
def current(request, owner):
    """The file that names the stack of this sequence."""
    return owner.folder.with_name(f"{request.path.stem}.txt")


@pytest.fixture
def kind():
    """The site's class. A file or a test's parameters can override it."""
    return Site


@pytest.fixture
def new_site(kind, current):
    """A new repository, before `init`."""
    current.write_text(stack := f"{kind.__name__.lower()}{uuid.uuid4().hex[:4]}")
    site = named(kind, stack)
    site.create()
    return site


@pytest.fixture
def site(kind, current):
    """The site that the file's first test has made."""
    return named(kind, current.read_text())
