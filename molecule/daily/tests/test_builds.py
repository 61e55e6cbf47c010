"""A deploy builds under its lock, and names nothing before its checks have passed."""

import base64
import os
import shlex
import subprocess
import uuid
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from tests.machines.cluster import cluster, until
from tests.machines.command import started
from tests.machines.daily import STACK, VARIABLES

pytestmark = pytest.mark.machines

STAGING = f"{STACK}-staging"
REPOSITORIES = "/var/lib/docker/volumes/registry_data/_data/docker/registry/v2/repositories"
STEP = "sleep 4321"


def edit(site):
    """Write a page that no image has, and return its text."""
    site.write("page.txt", text := uuid.uuid4().hex)
    return text


def listed(site):
    """Return the engine's images as (ID, name), without the one that a timer imports."""
    text = site.node.run("docker images --no-trunc --format '{{.ID}} {{.Repository}}:{{.Tag}}'")
    return [line.split() for line in text.splitlines() if "/swarm-endpoints:" not in line]


def images(site):
    return {image for image, _name in listed(site)}


def published(site):
    """Return the engine's tags, the registry's files and the cluster's state."""
    tags = {name for _image, name in listed(site) if "<none>" not in name}
    files = site.node.run(f"find {REPOSITORIES} -type f").split()
    return tags, set(files), cluster().specs(), site.tasks()


def image_of(site, stack):
    ((_node, container),) = cluster().containers(f"{stack}_web")
    return site.node.run(f"docker inspect -f '{{{{.Image}}}}' {container}").strip()


def is_building(site):
    return STEP in site.node.run("cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' '; true")


def processes_in(folder):
    """Return this computer's processes that work in a folder, apart from SSH's shared ones."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cwd").resolve() == folder:
                found.append((process / "cmdline").read_bytes())
    return [command for command in found if b"[mux]" not in command]


@contextmanager
def locked_by_another_run(site):
    config = lock.new_config(STACK, asdict(lock.this_owner(os.getpid())))
    owner = shlex.quote(base64.b64decode(config["Data"]).decode())
    labels = " ".join(f"--label {name}={text}" for name, text in config["Labels"].items())
    site.node.run(f"echo {owner} | docker config create {labels} {config['Name']} -")
    try:
        yield
    finally:
        site.node.run(f"docker config rm {config['Name']}")


def test_a_deploy_waits_for_the_lock_and_then_releases_its_edit(site):
    text, before = edit(site), published(site)
    with ExitStack() as processes:
        with locked_by_another_run(site):
            deploy = processes.enter_context(started(site.folder, "deploy", "--lock-wait", "600"))
            with pytest.raises(subprocess.TimeoutExpired):
                deploy.wait(20)
            assert published(site)[:2] == before[:2]
        assert deploy.wait(600) == 0
    assert site.page() == text


def test_a_rejected_deploy_tags_and_pushes_nothing(site):
    edit(site)
    before = published(site)
    with locked_by_another_run(site):
        assert site.run("deploy", "--lock-wait", "8").code != 0
    until(lambda: not processes_in(site.folder), 30, "the run's processes end")
    assert published(site) == before


def test_a_dry_run_and_an_edit_of_the_override_file_build_nothing(site):
    before = images(site), published(site)
    override = site.folder / f"stacks/{STACK}/compose.server.yml"
    override.write_text(f"{override.read_text()}# a comment\n")
    site.succeed("deploy")
    edit(site)
    site.succeed("deploy", "--check")
    assert images(site) <= before[0]
    assert published(site)[1:] == before[1][1:]


def test_a_failed_step_fails_the_deploy_with_its_log(site):
    before = published(site)[1:]
    site.edit("Dockerfile", "EXPOSE", "RUN echo the-cause-$((1 + 1)) && false\nEXPOSE")
    run = site.run("deploy")
    assert run.code != 0, run.output
    assert "the-cause-2" in run.errors
    assert published(site)[1:] == before


def test_ctrl_c_ends_the_build_on_the_server_and_all_processes_here(site):
    before = published(site)[1:]
    site.edit("Dockerfile", "EXPOSE", f"RUN {STEP}\nEXPOSE")
    with started(site.folder, "deploy"):
        until(lambda: is_building(site), 120, "the build's step begins")
    until(lambda: not is_building(site), 30, "the build's step ends")
    until(lambda: not processes_in(site.folder), 30, "the run's processes end")
    assert published(site)[1:] == before


def test_old_images_are_removed_after_the_command(site):
    site.merge(VARIABLES, {"stack_releases_kept": 2})
    built = []
    for _release in range(3):
        edit(site)
        site.succeed("deploy")
        built.append(image_of(site, STACK))
        site.node.run("docker container prune --force")  # a stopped task keeps its image
    until(lambda: built[0] not in images(site), 60, "the oldest image goes")
    assert set(built[1:]) <= images(site)


def test_staging_runs_the_image_that_production_has_built(site, undo):
    edit(site)
    site.succeed("add-staging", "staging.shop.test")
    undo(site.succeed, "teardown", STAGING, "--volumes", "--yes")
    site.succeed("deploy", "--stack", STACK)
    site.node.run("docker builder prune --all --force")  # a second build would give another image
    site.succeed("deploy", "--stack", STAGING)
    assert image_of(site, STAGING) == image_of(site, STACK)
