"""The mounts of a Compose file arrive on the server with their data, and keep what is new."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.pauses import CONCURRENT
from tests.machines.dry_runs import dry_run
from tests.machines.one_server import SHORT_WATCH, write_local_database
from tests.machines.site import START_SECONDS, python_image, response

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

FIRST_MOUNTS = [".:/app", "./data:/app/data"]
LATER_MOUNTS = ["uploads:/uploads", "./storage:/storage", "/app/built", "static:/app/static"]
# This start takes longer than Traefik's own retries.
SERVE = "ThreadingHTTPServer(("
SLOWLY = f"import time; time.sleep(12); {SERVE}"
IMPORT = ("volume", "import", "uploads", "--from-volume", "old_uploads", "--yes")


def write_sources(site, text):
    for folder in ("storage", "built", "static"):
        site.write(f"{folder}/index.txt", text)


def served(site, *folders):
    return [site.files(folder)["index.txt"] for folder in folders]


@contextmanager
def uploading(site):
    """Read a page and upload a file each second. Yield a list that gets the statuses afterwards."""
    ended, sent, statuses = threading.Event(), [], []

    def send():
        for second in range(600):
            for request in (("/",), (f"/files/uploads/during/{second}", b"text")):
                sent.append(pool.submit(response, site.browser(), *request))
            if ended.wait(1):
                return

    with ThreadPoolExecutor(100) as pool:
        sender = pool.submit(send)
        try:
            yield statuses
        finally:
            ended.set()
            sender.result()
    statuses += [request.result()[0] for request in sent]


def test_a_first_release_in_a_terminal_imports_the_local_database(new_site):
    site = new_site
    worker = {"build": site.build(), "init": True, "command": "sleep 3600", "volumes": FIRST_MOUNTS}
    site.add_services(web={"volumes": [*FIRST_MOUNTS], "deploy": SHORT_WATCH}, worker=worker)
    site.set_up()
    write_local_database(site)
    # An image with the database would fill the empty volume without any import.
    site.write(".dockerignore", site.read(".dockerignore") + "/data\n")
    code, output = site.in_terminal("deploy", answers=["y"])
    assert (code, output.count("Import that data?")) == (0, 1), output
    assert site.rows("/app/data/shop.db") == ["from the laptop"]


def test_later_mounts_arrive_with_their_committed_files(site):
    site.add_services(web={"volumes": FIRST_MOUNTS + LATER_MOUNTS})
    write_sources(site, "1")
    site.commit("Add the mounts")
    assert "[data-not-imported]" not in site.succeed("deploy").everything
    assert served(site, "/storage", "/app/built", "/app/static") == ["1", "1", "1"]


def test_a_release_is_rejected_if_a_volume_would_hide_its_files(site):
    write_sources(site, "2")
    site.commit("Edit the files")
    tasks, run = site.tasks(), site.run("deploy")
    assert (run.code, "[volume-hides]" in run.errors) == (2, True), run.output
    assert "/app/static/index.txt" in run.text
    assert site.tasks() == tasks


def test_a_release_pauses_without_losing_a_request_or_the_servers_files(site):
    site.upload("/storage/index.txt", "changed on the server")
    site.edit("server.py", SERVE, SLOWLY)
    with uploading(site) as statuses:
        run = site.succeed("deploy", "--skip-checks", "volume-hides")
    site.edit("server.py", SLOWLY, SERVE)
    assert all(text in run.output for text in ("pauses", CONCURRENT)), run.output
    assert set(statuses) == {200}
    assert len(site.files("/uploads/during")) == len(statuses) / 2
    # Only the anonymous volume is new.
    expected = ["changed on the server", "2", "1"]
    assert served(site, "/storage", "/app/built", "/app/static") == expected


def test_a_terminal_can_cancel_the_pause_of_a_restart(site):
    tasks = site.tasks()
    code, output = site.in_terminal("restart", "web", answers=["n"])
    assert code == 2, output
    assert f"{site.stack}_web" in output.rpartition("[y/N]")[0]
    assert site.tasks() == tasks


def test_the_answer_keep_joins_the_files_of_two_services_that_shared_a_folder(site):
    time.sleep(START_SECONDS)
    for name in ("web", "worker"):
        site.inside(name, f"sh -c 'mkdir var && echo {name} >var/{name} && echo x >var/same'")
    site.publish("edition-2")
    code, output = site.in_terminal("deploy", answers=["k"])
    assert (code, "repeat this command" in output) == (2, True), output
    assert "not kept yet" not in output, output
    site.commit("Keep the files")
    assert site.files("/app/var") == {"web": "web\n", "worker": "worker\n", "same": "x\n"}
    site.upload("/app/var/new", "text")
    assert site.inside("worker", "cat var/new") == "text"


def test_an_import_waits_for_its_source_and_keeps_the_owners_and_the_replaced_data(site, undo):
    node, before = site.node, site.files("/uploads")
    undo(node.run, "docker rm -f old-app; docker volume rm old_uploads")
    node.run(f"docker run -d --name old-app -v old_uploads:/data {python_image()} sleep 1d")
    fill = "echo old >/data/row; chown -R 999:998 /data; chmod 700 /data; chmod 640 /data/row"
    node.run(f"docker exec old-app sh -c '{fill}'")
    busy = site.run(*IMPORT, "--aside")
    assert (busy.code, "old-app" in busy.text) == (2, True), busy.output

    node.run("docker kill old-app")
    assert site.run(*IMPORT).code == 2
    assert dry_run(site.run, *IMPORT, "--aside").changed
    assert site.files("/uploads") == before

    site.succeed(*IMPORT, "--aside")
    owners = site.inside("web", "stat -c %u:%g:%a /uploads /uploads/row")
    assert owners.split() == ["999:998:700", "999:998:640"]
    assert site.inside("web", "cat /uploads/row") == "old"
    aside = f"/var/lib/docker/volumes/{site.stack}_uploads.before.*/_data"
    assert set(node.run(f"cd {aside} && find during -type f").split()) == set(before)
    site.remove()
