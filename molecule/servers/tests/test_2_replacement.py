"""The server with the registry, the uploads and PostgreSQL's primary is wiped, and comes back."""

import contextlib
import http.client
import itertools
import threading
import time
from dataclasses import dataclass, field

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, note, until
from tests.machines.command import started
from tests.machines.recovery import wipe

pytestmark = [pytest.mark.machines, pytest.mark.usefixtures("bucket")]

SUITE = "servers"
FAILURES = (AssertionError, OSError, http.client.HTTPException)


@dataclass
class Traffic:
    """The times of acknowledged rows and uploads, and each list of uploads that the site gave."""

    rows: list = field(default_factory=list)
    uploads: dict = field(default_factory=dict)
    listings: list = field(default_factory=list)


@contextlib.contextmanager
def client(shop, node):
    """Write a row and an upload every other second, each regardless of the other."""
    done, traffic = threading.Event(), Traffic()

    def write_row():
        shop.store(node)
        traffic.rows.append(time.monotonic())

    def upload():
        traffic.listings.append(shop.uploads(node))
        text = shop.upload(node)
        traffic.uploads[text] = time.monotonic()

    def repeat(request):
        for _attempt in range(1800):
            with contextlib.suppress(*FAILURES):
                request()
            if done.wait(2):
                return

    threads = [threading.Thread(target=repeat, args=[request]) for request in (write_row, upload)]
    for thread in threads:
        thread.start()
    try:
        yield traffic
    finally:
        done.set()
        for thread in threads:
            thread.join()


def node_of(service):
    ((node, _container),) = cluster().containers(service)
    return node


def node_ids(manager):
    return set(manager.run("docker node ls -q").split())


def timers_on(node):
    listed = node.run("systemctl list-units --plain --no-legend --state=active 'swarm-*.timer'")
    return {line.split()[0] for line in listed.splitlines()}


def holders_of(service):
    """Return the nodes that have the service's image, under any name."""
    digest = cluster().service(service)["TaskTemplate"]["ContainerSpec"]["Image"].partition("@")[2]
    listing = "docker images --all --digests --no-trunc --format '{{.ID}} {{.Digest}}'"
    return [node for node in cluster().nodes if digest in node.run(listing)]


def make_primary(shop, node):
    for _attempt in range(6):
        if postgres.primary() == node:
            return
        shop.succeed("postgres", "switchover", "--yes")
        postgres.wait_for_members()
    assert postgres.primary() == node


def test_a_pinned_services_own_image_is_only_on_its_node(shop):
    """The rollback's image of `files` is that of `web` too, so other nodes have it by that name."""
    shop.write("page.txt", f"{time.time()}\n")
    with shop.editing("compose.yml") as document:
        web, files = (document["services"][name] for name in ("web", "files"))
        files["build"] = {**web["build"], "labels": {"role": "files"}}
    shop.commit("Give the uploads an image of their own")
    shop.succeed("deploy")
    assert holders_of("shop_files") == [node_of("shop_files")]


def test_one_command_brings_back_the_registry_the_uploads_and_the_third_member(shop):
    victim = node_of("registry")
    assert node_of("shop_files") == victim
    make_primary(shop, victim)
    witness, timers = postgres.others(victim)[0], timers_on(victim)
    old_id = victim.run("docker info --format {{.Swarm.NodeID}}").strip()
    needs_a_build = holders_of("shop_files") == [victim]
    shop.upload()
    backed_up = shop.uploads()
    shop.succeed("volume", "backup")
    command = ("node", "replace", victim.name, "--yes")

    with client(shop, witness) as traffic:
        until(lambda: traffic.rows and traffic.uploads, 60, "the first writes")
        wipe(victim)
        wiped_at = time.monotonic()
        with started(shop.folder, *command) as process:
            until(
                lambda: time.sleep(3) or process.poll() or old_id not in node_ids(witness),
                900,
                "the new node",
            )
            assert process.poll() is None, "the command has ended before its interruption"
        first_part = round(time.monotonic() - wiped_at, 1)
        for words in (["apply"], ["deploy"]):
            rejected = shop.run(*words)
            assert rejected.code == 2, rejected.output
            assert f"monsterstack node replace {victim.name}" in rejected.output
        run = shop.succeed(*command)
        ended_at = time.monotonic()
        until(lambda: max(traffic.uploads.values()) > ended_at, 120, "an upload at the end")

    afterwards = {text for text, at in traffic.uploads.items() if at > wiped_at}
    pause = max(late - early for early, late in itertools.pairwise(traffic.rows))
    note(SUITE, "replacement", first=first_part, second=run.seconds, pause=round(pause, 1))
    assert all(backed_up <= listing for listing in traffic.listings)
    for node in cluster().managers:
        shop.assert_intact(node, 120)
        assert backed_up | afterwards <= shop.uploads(node)
    assert (node_of("registry"), node_of("shop_files")) == (victim, victim)
    postgres.wait_for_members()
    assert "swarm-backup@backup.timer" in timers
    assert timers_on(victim) == timers
    assert ("builds it again" in run.output) == needs_a_build
    assert "shop_uploads is back as of" in run.output
    assert f"the record of {shop.domain} for {victim.name}" in run.output


def test_the_same_command_again_changes_nothing(shop):
    shop.change_nothing("node", "replace", node_of("registry").name, "--yes")


def test_a_rollback_finds_its_images_in_the_new_registry(shop):
    page = shop.page()
    shop.succeed("rollback")
    assert shop.page() != page
    assert shop.upload() in shop.uploads()


def test_removing_the_dead_server_moves_its_data_to_a_remaining_one(shop):
    victim = node_of("shop_files")
    witness = postgres.others(victim)[0]
    shop.store()
    backed_up = shop.uploads()
    shop.succeed("volume", "backup")
    cluster().lab("off", victim.name)
    state = f"docker node inspect --format '{{{{.Status.State}}}}' {victim.name}"
    until(lambda: witness.run(state).strip() == "down", 180, "the node's failure")

    run = shop.succeed("node", "remove", victim.name, "--dead", "--yes")

    note(SUITE, "removal", seconds=run.seconds)
    assert len(node_ids(witness)) == 2
    shop.assert_intact(witness, 120)
    assert backed_up <= shop.uploads(witness)
    assert "shop_uploads is back as of" in run.output
    wipe(victim)
    # A replacement does the work of these two commands, and is measured against them.
    added = shop.succeed("apply")
    restored = shop.succeed("volume", "restore", "uploads", "--again")
    note(SUITE, "adding and restoring", adding=added.seconds, restoring=restored.seconds)
    assert len(node_ids(witness)) == 3
    postgres.wait_for_members()
    assert backed_up <= shop.uploads(victim)
