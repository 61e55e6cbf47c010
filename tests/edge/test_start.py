"""The responses of a real Traefik that has not read the stacks' routes yet."""

import http.client
from contextlib import closing
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from tests.edge import loopback
from tests.edge.loopback import HOST, running, wait_for, written

SHIFT = 700
SERVICE = {"traefik.http.services.shop.loadbalancer.server.port": "1"}


def without_routes(folder, proxies):
    env = {"TRUSTED_PROXIES": proxies, "FORWARDER_SUBNET": "127.0.0.0/27"}
    programs = written(folder, [SERVICE], SHIFT, **env)
    (folder / "files/shop.yml").unlink()  # it stands for Swarm's labels
    return programs


def request(connection, **headers):
    with closing(connection):
        connection.request("GET", "/orders", headers={"Host": HOST, **headers})
        response = connection.getresponse()
        return response.status, response.read().decode()


def as_client(programs, **headers):
    port = (loopback.FRONT if programs.forwarder else loopback.SECURE) + SHIFT
    ways = Ways(0, {"addresses": [], "host": HOST, "ca": programs.ca})
    return request(ways.connect(f"https://127.0.0.1:{port}", 10), **headers)


@pytest.mark.parametrize("proxies", ["", "127.0.0.0/24"], ids=["alone", "trusted-proxies"])
def test_a_site_without_its_route_gets_the_page_with_503(tmp_path, proxies):
    programs = without_routes(tmp_path, proxies)
    with running(tmp_path, programs):
        wait_for(lambda: "We will be right back" in as_client(programs)[1], tmp_path / "log")
        status, page = as_client(programs, **{"X-Edge-Message": "<script>"})
        plain = http.client.HTTPConnection("127.0.0.1", loopback.WEB + SHIFT, timeout=10)
        forwarded_status = request(plain, **{"X-Forwarded-Proto": "https"})[0]
    assert (status, "<script>" in page) == (503, False)
    assert forwarded_status == (503 if proxies else 301)
    assert "ERR" not in (tmp_path / "log").read_text()


def test_the_status_is_503_before_the_pages_run(tmp_path):
    programs = replace(without_routes(tmp_path, ""), pages=[])
    with running(tmp_path, programs):
        wait_for(lambda: as_client(programs)[0] != 404, tmp_path / "log")
        assert as_client(programs)[0] == 503
