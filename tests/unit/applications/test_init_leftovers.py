"""What an application has from its example file or its former proxy does not pass unnoticed."""

import pytest
import yaml

from tests.unit.applications.test_init_for_servers import WEB, Site, compose

# Each row has a line of .env, that of its example, and whether the lint reports it.
ADDRESSES = [
    ("APP_URL=https://docs.empresa.br", "", True),
    ("ALLOWED_HOSTS=a.firma.de,b.firma.de", "", True),
    ("APP_URL=https://docs.empresa.br", "APP_URL=", False),
    ("APP_URL=https://blog.test", "", False),
    ("ALLOWED_HOSTS=*", "", False),
    ("ALLOWED_HOSTS=*,a.firma.de", "", False),
    ("ALLOWED_HOSTS=web", "", False),
    ("BASE_URL=/index.php", "", False),
    ("PAYMENT_URL=https://api.firma.de", "", False),
]


@pytest.mark.parametrize(("line", "example", "is_reported"), ADDRESSES)
def test_the_sites_address_from_an_example_is_reported(tmp_path, line, example, is_reported):
    files = {".env": line, ".env.example": example or line}
    site = Site(tmp_path, files | {"compose.yml": compose(web={**WEB, "env_file": ".env"})})
    assert site.warnings() == [("route-address", ".env:1")] * is_reported


LABELS = {
    "traefik.http.routers.a.rule": "Host(`a.test`)",
    "traefik.http.services.a.loadbalancer.server.port": "80",
}
LABELLED = {"image": "web:1", "labels": LABELS, "networks": ["front"]}
TRAEFIK = {"image": "traefik:3", "ports": ["80:80", "443:443"], "networks": ["front"]}
BOTH = {**LABELLED, "networks": ["front", "rows"]}
# Each row has the services, and their networks that stay external.
NETWORKS = {
    "for labels": ({"web": LABELLED}, []),
    "for a proxy that is left out": ({"web": LABELLED, "proxy": TRAEFIK}, []),
    "named by a label": (
        {"web": {**BOTH, "labels": LABELS | {"traefik.docker.network": "front"}}},
        ["rows"],
    ),
    "one of two": ({"web": BOTH}, ["front", "rows"]),
    "without labels": ({"web": {**WEB, "networks": ["front"]}}, ["front"]),
    "with a worker": ({"web": LABELLED, "job": {"image": "a", "networks": ["front"]}}, ["front"]),
}


@pytest.mark.parametrize(("services", "external"), NETWORKS.values(), ids=NETWORKS)
def test_the_network_of_a_replaced_proxy_is_no_longer_external(tmp_path, services, external):
    networks = {name: {"external": True} for name in services["web"]["networks"]}
    site = Site(tmp_path, {"compose.yml": yaml.dump({"services": services, "networks": networks})})
    result = site.stack().document["networks"]
    assert [name for name, body in result.items() if body.get("external")] == external
    assert networks.keys() <= result.keys()
