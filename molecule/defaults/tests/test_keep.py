"""`volume keep` brings all files together, in volumes that work in a new instance too."""

import re
import time

import pytest

from tests.machines.cluster import until
from tests.machines.defaults import InitSite, PlainSite

pytestmark = pytest.mark.machines

START_SECONDS = 6  # earlier files belong to a task's start


def containers(site, service):
    name = f"label=com.docker.swarm.service.name={site.stack}_{service}"
    return site.node.run(f"docker ps --quiet --filter {name}").split()


def inside(site, container, script):
    return site.node.run(f"docker exec {container} sh -c '{script}'")


def test_the_files_of_two_tasks_and_a_worker_come_together(make_site):
    site = make_site(InitSite)
    build = site.document()["services"]["web"]["build"]
    worker = {"build": build, "init": True, "command": "sleep 3600", "volumes": [".:/app"]}
    site.add_services(
        web={"volumes": [".:/app"], "deploy": {"replicas": 2}},
        worker=worker,
        tool={**worker, "profiles": ["tools"]},
    )
    site.set_up()
    site.succeed("deploy")
    time.sleep(START_SECONDS)
    writers = [*containers(site, "web"), *containers(site, "worker")]
    for number, container in enumerate(writers):
        inside(site, container, f"mkdir var && echo {number} >var/{number} && echo x >var/same")

    site.succeed("volume", "keep")
    everything = {"0": "0\n", "1": "1\n", "2": "2\n", "same": "x\n"}
    assert site.files("/app/var") == everything
    site.upload("/app/var/new", "text")
    assert inside(site, containers(site, "worker")[0], "cat var/new") == "text"
    override = (site.folder / f"stacks/{site.stack}/compose.server.yml").read_text()
    assert override.count(":/app/var") == 3
    assert site.change_nothing("volume", "keep").changed == 0


def test_a_conflict_needs_a_choice_and_a_new_instance_can_write(make_site):
    site = make_site(PlainSite)
    site.add_services(web={"user": "1234:1234"})
    dockerfile = (site.folder / "Dockerfile").read_text()
    site.write("Dockerfile", dockerfile.replace("CMD", "RUN chown 1234 /app\nCMD"))
    site.set_up()
    site.succeed("deploy")
    time.sleep(START_SECONDS)
    site.upload("/app/var/old", "old")
    site.upload("/app/var/both", "first")
    (crashed,) = containers(site, "web")
    site.node.run(f"docker kill {crashed}")
    until(lambda: containers(site, "web") and site.status() == 200, 60, "the next task")
    time.sleep(START_SECONDS)
    site.upload("/app/var/new", "new")
    site.upload("/app/var/both", "second")

    rejected = site.change_nothing("volume", "keep", code=2)
    kept = site.succeed("volume", "keep", *re.search(r"--task \w+", rejected.errors)[0].split())
    assert site.files("/app/var") == {"old": "old", "new": "new", "both": "second"}
    aside = re.search(r"set aside in ([\w.-]+):", kept.output)[1]
    assert site.node.run(f"sh -c 'cat /var/lib/docker/volumes/{aside}/_data/*/both'") == "first"

    site.commit("Keep the uploads")
    site.remove()
    site.succeed("deploy")
    site.upload("/app/var/again", "text")
    assert site.files("/app/var") == {"again": "text"}
