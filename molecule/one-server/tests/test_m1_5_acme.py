"""With ACME, a host name has its certificate when the command ends.

ACME stays on, so this file is the server's last.
"""

import shlex
import ssl

import pytest
import yaml

from tests.edge.authority import ENVIRONMENT, MANAGEMENT, authority
from tests.machines.applications import Browser
from tests.machines.growth import VARIABLES
from tests.machines.site import SETTINGS

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

STORE, REFUSED = "store.test", "refused.test"


@pytest.fixture(scope="module")
def pebble(owner, tmp_path_factory):
    """Switch ACME on as `init --email` does, with Pebble as the CA. Give the file of its root."""
    node, folder = owner.node, "/run/authority"
    ca = authority(folder, node.address, node.address, 86400, refused=[REFUSED])
    if node.run("systemctl is-active pebble || true").strip() != "active":
        node.run("apt-get -qq update && apt-get -qq install -y pebble", 300)
        for name, text in ca.files.items():
            node.run(f"mkdir -p {folder} && cat >{folder}/{name} <<'END'\n{text}\nEND")
        given = " ".join(f"-E {name}={value}" for name, value in ENVIRONMENT.items())
        for name, command in ca.commands.items():
            node.run(f"systemd-run --quiet --collect --unit {name} {given} {shlex.join(command)}")
        # This file is read last, so it repeats the lab's images. A wildcard would need DNS-01.
        values = yaml.safe_load(owner.read(f"{VARIABLES}/lab/shared/swarm.yml"))["edge_env"]
        values |= {"ACME_EMAIL": "ops@example.com", "ACME_SERVER": ca.directory}
        settings = {"edge_env": values | {"ACME_ROOT": ca.root}, "edge_names": []}
        owner.write(f"{VARIABLES}/with-acme.yml", yaml.safe_dump(settings))
    root = tmp_path_factory.mktemp("pebble") / "root.pem"
    url = f"https://{node.address}:{MANAGEMENT}/roots/0"
    root.write_text(node.run(f"curl -sk --retry 9 --retry-connrefused {url}"))
    return root


def deploy_as(site, domain):
    site.write(SETTINGS, yaml.safe_dump(yaml.safe_load(site.read(SETTINGS)) | {"domain": domain}))
    return site.succeed("deploy")


def test_apply_ends_with_the_certificate(owner, pebble):
    # As in a first apply, the proxy starts together with the service that orders.
    owner.node.run("docker service rm edge_proxy")
    owner.succeed("apply")
    assert "edition-1" in Browser(owner.domain, owner.node.address, pebble).request("/")
    assert "no certificate" not in owner.node.run("docker service logs --raw edge_acme 2>&1")


def test_a_deploy_ends_with_the_certificate_of_a_new_domain(owner, pebble):
    deploy_as(owner, STORE)
    assert "edition-1" in Browser(STORE, owner.node.address, pebble).request("/")


def test_a_refused_order_names_its_remedy_and_fails_no_release(owner, pebble):
    assert "restart acme" in deploy_as(owner, REFUSED).output
    with pytest.raises(ssl.SSLCertVerificationError):
        Browser(REFUSED, owner.node.address, pebble).request("/")
