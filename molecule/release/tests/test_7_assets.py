"""A Vite page that is open in Chromium survives a release and a rollback on three nodes."""

import http.client
import json
import re
import secrets
import ssl
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.machines import vite
from tests.machines.chromium import chromium
from tests.machines.cluster import cluster, until
from tests.machines.storage import Stack, image, service
from tests.machines.tiny import DRAIN, IS_UP

pytestmark = [pytest.mark.machines, pytest.mark.read_only]

HOST = "page.vite.test"
IMAGE = f"vite/{secrets.token_hex(4)}:${{TAG:-1}}"  # the registry keeps an earlier run's tags
LINE = f"assets: {{web: {vite.FOLDER}}}"


def write(stack, **definition):
    web = service(image=IMAGE, build="web", healthcheck=IS_UP)
    del web["command"], web["volumes"]
    # Two tasks are replaced first, so that old and new ones respond together.
    update = {"order": "start-first", "parallelism": 2, "monitor": "3s"}
    web["deploy"] |= {"replicas": 3, "update_config": update, "rollback_config": update}
    web["stop_grace_period"] = f"{DRAIN + 3}s"
    routes = [{"host": HOST, "service": "web", "port": 8000}]
    stack.write({"web": web}, {}, routes=routes, **definition)


def get(path):
    """Return the content type and the text of a response through the edge."""
    address, context = cluster().managers[0].address, ssl._create_unverified_context()
    connection = http.client.HTTPSConnection(address, context=context, timeout=20)
    try:
        connection.request("GET", path, headers={"Host": HOST})
        response = connection.getresponse()
        assert response.status == 200, (path, response.status)
        return response.getheader("Content-Type"), response.read().decode()
    finally:
        connection.close()


def visit():
    """Request the page, and its script from several tasks. Return the script's name."""
    (name,) = re.findall(r"assets/([\w-]+\.js)", get("/")[1])
    for _ in range(3):
        assert "javascript" in get(f"/assets/{name}")[0], f"a task lacks {name}"
    return name


def while_browsing(browser, edition, run):
    """Run a playbook while the open page loads chunks. Return the scripts of new visitors."""
    scripts = set()
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(run)
        while not running.done():
            assert vite.loaded_edition(browser) == edition
            scripts.add(visit())
            time.sleep(1)
    assert "have lost" not in running.result().text
    for _ in range(6):  # each task gets a request
        assert vite.loaded_edition(browser) == edition
    return scripts


def files_of_tasks(stack):
    """Return the names in the folder of assets, for each task."""
    tasks = f"docker ps -qf label=com.docker.swarm.service.name={stack.name}_web"
    listing = f"for id in $({tasks}); do echo $(docker exec $id ls {vite.FOLDER}); done"
    lines = [line for node in cluster().nodes for line in node.run(listing).splitlines()]
    return [set(line.split()) for line in lines]


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """The stack with the first edition and without the key, behind the edge."""
    folder, mirror = tmp_path_factory.mktemp("assets"), image().partition("/")[0]
    stack, edge = Stack(folder, "vite"), Stack(folder, "edge")
    edge.folder.rmdir()
    page = vite.VitePage(folder / "sources", stack.folder / "web", image())
    page.build(1)
    write(stack)
    stack.variables = {
        "stacks": ["vite", "edge"],
        "edge_env": {
            "PROXY_IMAGE": f"{mirror}/traefik:3.7",
            "SOCKET_IMAGE": f"{mirror}/debian-haproxy:3.0",
            "PYTHON_IMAGE": image(),
        },
    }
    everything = {**stack.variables, "stacks_dir": str(stack.folder.parent)}
    try:
        run = cluster().playbook("site.yml", "-e", json.dumps(everything))
        assert run.code == 0, run.output
        until(visit, 60, "the page")
        yield stack, page
    finally:
        for one in (stack, edge):
            one.remove()


def test_without_the_key_a_release_prints_the_line_to_add(site):
    stack, page = site
    script = visit()
    page.build(2)
    write(stack)
    run = stack.succeed("rolling_update.yml", tag="2")
    assert f"pages that are still open have lost /assets/{script}" in run.text
    assert LINE in run.text
    write(stack, assets={"web": vite.FOLDER})
    stack.succeed("rolling_update.yml", tag="2")


def test_an_open_page_loads_chunks_during_a_release_after_it_and_after_a_rollback(site):
    stack, page = site
    write(stack, assets={"web": vite.FOLDER})
    second, third = page.build(2), page.build(3)
    with chromium(HOST, cluster().managers[0].address) as browser:
        browser.visit(f"https://{HOST}/")
        browser.wait_for("edition 2")
        scripts = while_browsing(browser, 2, lambda: stack.succeed("rolling_update.yml", tag="3"))
        assert len(scripts) == 2, "no visitor has met both releases"
        until(lambda: files_of_tasks(stack) == [second | third] * 3, 30, "both releases' files")
        assert stack.succeed("rolling_update.yml", tag="3").changed == 0

        browser.visit(f"https://{HOST}/")
        browser.wait_for("edition 3")
        while_browsing(browser, 3, lambda: stack.succeed("playbooks/rollback.yml"))
        assert browser.errors() == []
    assert visit() in second
