"""The builder keeps a context between deploys, and loses nothing by that."""

import random
import re

import pytest

from tests.machines.cluster import cluster
from tests.machines.daily import STACK, VARIABLES

pytestmark = pytest.mark.machines

CONTEXTS = "/var/lib/monsterstack-swarm/build/monsterstack-contexts"
COPY = f"{CONTEXTS}/{STACK}/web-*/"


def in_image(site, command):
    ((_node, container),) = cluster().containers(f"{STACK}_web")
    return site.node.run(f"docker exec {container} {command}").split()


def test_an_edit_sends_only_itself_and_a_damaged_copy_is_repaired(site):
    (site.folder / "assets.bin").write_bytes(random.Random(1).randbytes(2**21))
    site.write("deleted.txt", "the-text-of-a-source")
    site.succeed("deploy")
    written = site.node.run(f"stat -c %z {COPY}assets.bin")
    assert site.node.run(f"stat -c '%U %a' {CONTEXTS}").split() == ["root", "700"]

    site.node.run(f"echo damaged | tee {COPY}start.sh")
    (site.folder / "deleted.txt").unlink()
    site.write("page.txt", "edition-2\n")
    assert site.succeed("deploy").verdicts["web"] == "converged"
    assert site.page() == "edition-2"
    assert {"assets.bin", "deleted.txt"} & set(in_image(site, "ls")) == {"assets.bin"}
    assert site.node.run(f"stat -c %z {COPY}assets.bin") == written
    logged = site.node.run("journalctl --grep=^Invoked")
    assert "docker_login" in logged
    assert not re.search("_images_supply|_release_begin|_release_act", logged)


def test_a_build_without_enough_memory_fails_and_no_task_is_lost(site):
    tasks = site.tasks()
    eat = "x = [b'x' * 2**22 for _ in range(2**12)]"  # 16 GB
    site.edit("Dockerfile", "EXPOSE", f'RUN python -c "{eat}"\nEXPOSE')
    run = site.run("deploy")
    assert run.code != 0, run.output
    assert "ran out of memory" in run.errors
    assert (site.tasks(), site.page()) == (tasks, "edition-1")
    # The step's own limit has ended it, before the node had no memory left.
    assert "CONSTRAINT_MEMCG" in site.node.run("dmesg | grep oom-kill: | tail -n 1")


def test_another_host_builds(site):
    """The suite has one machine, which is also the builder under a second name."""
    host = {"ansible_host": site.node.address, "ansible_user": "ops"}
    site.merge("inventory/hosts.yml", {"builders": {"hosts": {"build1": host}}})
    site.merge(VARIABLES, {"images_builder": "build1"})
    site.write("page.txt", "edition-3\n")
    began = site.node.run("date +%s").strip()
    run = site.succeed("deploy")
    assert (run.verdicts["web"], site.page()) == ("converged", "edition-3")
    events = site.node.run(f"docker events --since={began} --until=0s --format '{{{{.Action}}}}'")
    assert [one for one in events.split() if one in ("save", "load")] == ["save", "load"]
