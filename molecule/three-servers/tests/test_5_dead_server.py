"""The server with the registry and the uploads is wiped and replaced, and then dies for good."""

import contextlib
import http.client
import ssl
import threading
import time
import urllib.error
from dataclasses import dataclass, field

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, until
from tests.machines.command import monsterstack, started
from tests.machines.dry_runs import dry_run
from tests.machines.life import node_of

pytestmark = pytest.mark.machines

REPLACE = ("node", "replace", "m1", "--yes")
FAILURES = (AssertionError, OSError, http.client.HTTPException)


@dataclass
class Traffic:
    """The times of acknowledged rows and uploads, and each list of uploads that the site gave.

    `replies` has the time of each reply of the victim, and its error or None.
    """

    rows: list = field(default_factory=list)
    uploads: dict = field(default_factory=dict)
    listings: list = field(default_factory=list)
    replies: list = field(default_factory=list)


@contextlib.contextmanager
def client(shop, node, victim):
    """Write a row and an upload, and request the victim's page, each every other second."""
    done, traffic = threading.Event(), Traffic()

    def write_row():
        shop.store(node)
        traffic.rows.append(time.monotonic())

    def upload():
        traffic.listings.append(shop.uploads(node))
        text = shop.upload(node)
        traffic.uploads[text] = time.monotonic()

    def visit():
        began = time.monotonic()
        try:
            shop.page(victim)
        except urllib.error.URLError as error:
            # A browser tries another address only if it gets no connection.
            if isinstance(error, urllib.error.HTTPError) or isinstance(error.reason, ssl.SSLError):
                traffic.replies.append((began, str(error)))
        else:
            traffic.replies.append((began, None))

    def repeat(request):
        for _attempt in range(1800):
            with contextlib.suppress(*FAILURES):
                request()
            if done.wait(2):
                return

    requests = (write_row, upload, visit)
    threads = [threading.Thread(target=repeat, args=[request]) for request in requests]
    for thread in threads:
        thread.start()
    try:
        yield traffic
    finally:
        done.set()
        for thread in threads:
            thread.join()


def with_typed_password(shop, *words):
    """Run a command with -J, while no file has the vault password."""
    file = shop.folder / ".vault-password"
    aside = file.rename(shop.folder.parent / file.name)
    try:
        return monsterstack(shop.folder, *words, "-J", typed=aside.read_text())
    finally:
        aside.rename(file)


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


def wait_until_down(victim, witness):
    """Wait until Swarm has given the node up, and has placed its tasks anew."""
    state = f"docker node inspect --format '{{{{.Status.State}}}}' {victim.name}"
    until(lambda: witness.run(state).strip() == "down", 180, "the node's failure")
    tasks = "docker service ps -q --filter desired-state=running $(docker service ls -q) | sort"
    until(lambda: witness.run(tasks) == witness.run(f"sleep 10; {tasks}"), 120, "steady tasks")


def test_one_command_brings_back_the_registry_the_uploads_and_the_third_member(shop):
    victim, witness, third = cluster().managers
    assert node_of("registry") == node_of("shop_files") == victim
    assert holders_of("shop_files") == [victim]
    timers = timers_on(victim)
    old_id = victim.run("docker info --format {{.Swarm.NodeID}}").strip()
    shop.upload()
    backed_up = shop.uploads()
    shop.succeed("volume", "backup")

    with client(shop, witness, victim) as traffic:
        until(lambda: traffic.rows and traffic.uploads, 60, "the first writes")
        for verb in ("wipe", "on"):
            cluster().lab(verb, victim.name)
        wiped_at = time.monotonic()
        wait_until_down(victim, witness)
        planned = dry_run(shop.run, *REPLACE, nodes=[witness, third])
        assert planned.result["changed"]
        assert "apply removes" not in planned.output
        with started(shop.folder, *REPLACE) as process:

            def has_begun():
                time.sleep(3)
                return process.poll() is not None or old_id not in node_ids(witness)

            until(has_begun, 900, "the new node")
            assert process.poll() is None, "the command has ended before its interruption"
        # The new manager could be elected now.
        assert "swarm-jobs.timer" in timers_on(victim)
        for command in ("apply", "deploy"):
            rejected = shop.run(command)
            assert rejected.code == 2, rejected.output
            assert f"monsterstack node replace {victim.name}" in rejected.output
        resumed_at = time.monotonic()
        run = with_typed_password(shop, *REPLACE)
        assert run.code == 0, run.output
        ended_at = time.monotonic()
        until(lambda: max(traffic.uploads.values()) > ended_at, 120, "an upload at the end")
        until(lambda: traffic.replies[-1][0] > ended_at, 60, "a reply of the new node")

    assert run.output.count("Vault password:") == 1, run.output
    first_replies = [error for at, error in traffic.replies if at > wiped_at][:3]
    assert not any(first_replies), first_replies
    assert any(wiped_at < at < resumed_at for at in traffic.rows)
    assert all(backed_up <= listing for listing in traffic.listings)
    afterwards = {text for text, at in traffic.uploads.items() if at > wiped_at}
    for node in cluster().managers:
        shop.assert_intact(node, 120)
        assert backed_up | afterwards <= shop.uploads(node)
    assert node_of("registry") == node_of("shop_files") == victim
    postgres.wait_for_members()
    assert "swarm-backup@backup.timer" in timers
    assert timers_on(victim) == timers
    assert "so it has to be built again" in run.text
    assert "shop_uploads is back as of" in run.output
    assert f"the record of {shop.domain} for {victim.name}" in run.output


def test_the_same_command_again_changes_nothing(shop):
    shop.change_nothing(*REPLACE)


def test_a_rollback_finds_its_images_in_the_new_registry(shop):
    page = shop.page()
    shop.succeed("rollback")
    assert shop.page() != page
    assert shop.upload() in shop.uploads()


def test_removing_the_dead_server_moves_its_data_to_a_remaining_one(shop):
    victim, witness, _third = cluster().managers
    assert node_of("shop_files") == victim
    shop.store()
    backed_up = shop.uploads()
    shop.succeed("volume", "backup")
    cluster().lab("off", victim.name)
    wait_until_down(victim, witness)

    run = shop.succeed("node", "remove", victim.name, "--dead", "--yes")

    assert len(node_ids(witness)) == 2
    shop.assert_intact(witness, 120)
    assert backed_up <= shop.uploads(witness)
    assert "shop_uploads is back as of" in run.output
