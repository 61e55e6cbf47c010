"""Stacks behind one edge do not meet, also those that an earlier version released."""

import json
import shutil
import threading

import pytest

from tests.machines.cluster import PROJECT, cluster, until
from tests.machines.doctor import Doctor
from tests.machines.released import released
from tests.machines.routed import request, routes, server
from tests.machines.storage import image

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stacks"), pytest.mark.usefixtures("edge")]

CALLER = """
import sys, urllib.request
def ask(name):
    try:
        return urllib.request.urlopen(f"http://{name}:8000", timeout=2).read().split()[0].decode()
    except OSError:
        return "nobody"
print(*{ask(sys.argv[1]) for _ in range(int(sys.argv[2]))})
"""


def reached(stack, name, count=20):
    """Return the services that respond to the stack's `web` under a name."""
    return set(stack.inside("python3", "-c", CALLER, name, str(count)).split())


def findings(stack):
    given = {"stacks": stack.variables["stacks"], "stacks_dir": str(stack.folder.parent)}
    found = Doctor("-e", json.dumps(given)).report["findings"]
    return {one["where"] for one in found if one["check"] == "route-neighbour"}


def test_a_short_name_stays_in_its_stack_and_a_copy_cannot_pass_the_edge(behind):
    prod, staging = behind("prod"), behind("staging")
    prod.write({"web": server(), "api": server()}, {}, routes=routes(prod, "web", allow=["::1"]))
    sticky = routes(staging, "api", sticky=True)
    services = {"web": server(), "api": server(replicas=2)}
    staging.write(services, {}, routes=routes(staging, "web") + sticky)
    for stack in (prod, staging):
        stack.succeed()

    assert reached(prod, "api") == {"prod_api"}
    assert reached(staging, "api") == {"staging_api"}
    for name in ("prod_web", "prod_api", "prod_edge-relay"):
        assert reached(staging, name, 1) == {"nobody"}
    until(lambda: request("web.prod.test")[0] == 403, 30, "the route of prod")
    until(lambda: request("web.staging.test")[1].startswith("staging_web"), 30, "staging's route")

    assert len({request("api.staging.test")[1] for _ in range(8)}) == 2
    _, task, cookie = request("api.staging.test")
    again = {request("api.staging.test", Cookie=cookie.partition(";")[0])[1] for _ in range(8)}
    assert again == {task}
    assert prod.succeed("site.yml", "--check").changed == 0
    assert staging.succeed().changed == 0


def test_a_running_stack_moves_with_its_next_release_and_loses_no_request(behind, tmp_path, undo):
    old = released("131b621c", tmp_path / "old")
    shop, copy = behind("shop"), behind("shop-copy")
    for stack in (shop, copy):
        stack.write({"web": server(), "api": server()}, {}, routes=routes(stack, "web", "api"))
        # That version takes the registry's cheaper hash for another password's.
        old("ansible-playbook", *stack.words("site.yml", "--tags=stack", new_credentials=True))
    assert {"service shop_web", "stack shop"} <= findings(shop)
    tasks = cluster().stack_tasks("shop")
    shop.succeed()
    assert cluster().stack_tasks("shop") == tasks

    statuses, over = [], threading.Event()

    def client():
        for _ in range(3000):
            statuses.append(request("web.shop.test")[0])
            if over.wait(0.2):
                return

    thread = threading.Thread(target=client)
    thread.start()
    undo(over.set)
    broken = server(command=["false"])
    shop.write({"web": broken, "api": server()}, {}, routes=routes(shop, "web", "api"))
    assert shop.run("site.yml").rolled_back
    assert {one["ID"] for one in cluster().tasks("shop_web")} <= tasks

    web = server(environment={"WHO": "{{.Service.Name}}", "V": "2"})
    shop.write({"web": web, "api": server()}, {}, routes=routes(shop, "web", "api"))
    shop.succeed()
    until(lambda: len(cluster().containers("shop_web")) == 1, 30, "the end of the old task")
    over.set()
    thread.join()
    assert set(statuses) == {200}, [(at, one) for at, one in enumerate(statuses) if one != 200]
    assert reached(shop, "api") == {"shop_api"}
    assert reached(copy, "shop_web", 1) == {"nobody"}
    assert not {"service shop_web", "stack shop"} & findings(shop)
    assert shop.succeed().changed == 0


def test_a_django_application_runs_beside_its_preview(edge, behind):
    notes, preview = behind("django"), behind("django-pr-1")
    shutil.copytree(PROJECT / "molecule/release/stacks/notes", notes.folder, dirs_exist_ok=True)
    preview.folder.rmdir()
    images = {"PYTHON_IMAGE": image(), "POSTGRES_IMAGE": f"{edge}/debian-postgres:17"}
    listed = [
        {"name": one.name, "from": notes.name, "env": {**images, "POSTGRES_PASSWORD": one.name}}
        for one in (notes, preview)
    ]
    for stack in (notes, preview):
        stack.variables["stacks"] = [*listed, "edge"]
        verdicts = stack.succeed().verdicts
        assert {verdicts[name] for name in ("db", "web", "worker")} == {"converged"}

    for stack in (notes, preview):
        host = f"{stack.name}.test"
        until(lambda host=host: request(host)[0] == 200, 60, "a response")
        assert request(host, stack.name)[0] == 200
    for stack in (notes, preview):
        host, done = f"{stack.name}.test", {stack.name: True}
        until(lambda h=host, d=done: json.loads(request(h)[1]) == d, 30, "only its own note, done")
    assert notes.succeed().changed == 0
