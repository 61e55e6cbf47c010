"""A new host name has its certificate when the command ends."""

import shlex
import ssl

import pytest
import yaml

from tests.edge.authority import ENVIRONMENT, MANAGEMENT, authority
from tests.machines.daily import DEFINITION, DOMAIN, VARIABLES
from tests.machines.walls import variables

pytestmark = pytest.mark.machines

STORE, BLOG, REFUSED = "store.test", "blog.test", "refused.test"


@pytest.fixture(autouse=True)
def _without_former_names(site, undo):
    """The edge keeps a service's former name, and a later test's `apply` would remove it."""
    undo(site.node.run, "docker service rm shop_web")


def proxies(site):
    return site.node.run("docker service ps -q --filter desired-state=running edge_proxy")


def released(run):
    return [release["stack"] for release in run.result["releases"]]


def write_edge_env(site, values):
    """Write a file that is read last, so it repeats the lab's images with their templates."""
    edge_env = {**variables(site.node.name)["edge_env"], **values}
    site.write("inventory/group_vars/all/with-acme.yml", yaml.safe_dump({"edge_env": edge_env}))


def test_a_changed_domain_has_its_certificate_and_keeps_that_of_another_project(site, undo):
    before = proxies(site)
    site.edit(DEFINITION, "stack ~ '.preview.' ~ domain", "stack ~ '.test'")
    site.merge(VARIABLES, {"stacks": [{"name": "blog", "from": "shop"}, "edge"]})
    undo(site.node.run, "docker stack rm blog")
    assert released(site.succeed("deploy", "--stack", "blog")) == ["edge", "blog"]

    site.restore()  # this inventory does not know the blog
    site.merge(VARIABLES, {"domain": STORE})
    assert released(site.succeed("deploy")) == ["edge", "shop"]
    assert site.page(STORE) == site.page(BLOG) == "edition-1"
    assert not site.succeed("apply").changed
    assert released(site.succeed("deploy")) == ["shop"]
    assert proxies(site) == before


@pytest.fixture
def pebble(site, undo, tmp_path):
    """Switch ACME on as `init --email` does, with Pebble as the CA. Give the file of its root."""
    node, folder = site.node, "/run/authority"
    ca = authority(folder, node.address, node.address, 86400, refused=[REFUSED])
    # The next Pebble knows none of the accounts.
    undo(node.run, "systemctl stop pebble names; rm -rf /var/lib/docker/volumes/edge_acme/_data/*")
    node.run("command -v pebble || { apt-get -qq update && apt-get -qq install -y pebble; }")
    for name, text in ca.files.items():
        node.run(f"mkdir -p {folder} && cat >{folder}/{name} <<'END'\n{text}\nEND")
    given = " ".join(f"-E {name}={value}" for name, value in ENVIRONMENT.items())
    for name, command in ca.commands.items():
        node.run(f"systemd-run --quiet --collect --unit {name} {given} {shlex.join(command)}")
    url = f"https://{node.address}:{MANAGEMENT}/roots/0"
    root = tmp_path / "root.pem"
    root.write_text(node.run(f"curl -sk --retry 9 --retry-connrefused {url}"))
    values = {"ACME_EMAIL": "ops@example.com", "ACME_SERVER": ca.directory, "ACME_ROOT": ca.root}
    write_edge_env(site, values)
    # A checkout that merely lacks the address counts as an older one, and is rejected.
    undo(site.succeed, "apply")
    undo(write_edge_env, site, {"ACME_EMAIL": ""})
    return root


def test_acme_certificates_are_there_when_apply_and_deploy_end(site, pebble):
    # As in a first apply, the proxy starts together with the service that orders.
    site.node.run("docker service rm edge_proxy")
    site.succeed("apply")
    assert site.get(name=DOMAIN, ca=pebble).status == 200
    assert "no certificate" not in site.node.run("docker service logs --raw edge_acme 2>&1")

    site.merge(VARIABLES, {"domain": STORE})
    site.succeed("deploy")
    assert site.get(name=STORE, ca=pebble).status == 200

    site.merge(VARIABLES, {"domain": REFUSED})
    run = site.succeed("deploy")
    assert "restart acme" in run.output
    with pytest.raises(ssl.SSLCertVerificationError):
        site.get(name=REFUSED, ca=pebble)
