"""A plain stack starts with its data, and a command that cannot be rejected saves a copy."""

import json
import re
import shlex
import time

import pytest
import yaml

from tests.machines.applications import first
from tests.machines.cluster import until
from tests.machines.one_server import write_local_database
from tests.machines.site import START_SECONDS, UPLOADS, PlainSite

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

MEDIA, DATABASE = "/app/media", "/app/state/db.sqlite3"
LATER = {"0.txt": "another version", "late.txt": "after the rollback"}
LOGIN = "ann:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw="


@pytest.fixture
def kind():
    return PlainSite


def test_a_first_release_is_rejected_until_the_local_database_is_imported(new_site):
    site = new_site
    site.add_services(web={"volumes": ["./data:/data"]})
    site.set_up()
    write_local_database(site)
    run = site.run("deploy", "--yes", "--force")
    assert run.code != 0, run.output
    assert not site.tasks()
    command = first(r"run: monsterstack (.*) \[data-not-imported\]", run.output)
    site.succeed(*shlex.split(command))
    site.succeed("deploy")
    assert site.rows("/data/shop.db") == ["from the laptop"]


def test_a_rollback_saves_a_copy(site):
    site.publish("edition-2")
    site.succeed("deploy")
    assert site.page() == "edition-2"
    site.fill(MEDIA, DATABASE)
    run = site.succeed("rollback")
    assert site.page() == "edition-1"
    (copy,) = run.result["saved_copies"]
    assert copy["volume"] in run.output + run.errors
    manifest = json.loads(site.node.run(f"cat {copy['folder']}/../saved.json"))
    assert {entry["path"] for entry in manifest["paths"]} == {MEDIA, "/app/state"}


def test_a_teardown_saves_a_copy_and_keeps_the_volume(site):
    time.sleep(START_SECONDS)
    for name, text in LATER.items():
        site.upload(f"{MEDIA}/{name}", text)
    # This deletes the ended containers too, so only the copies are left.
    assert len(site.succeed("teardown", site.stack, "--yes").result["saved_copies"]) == 1
    site.succeed("deploy")
    assert (site.files(MEDIA), site.rows("/data/shop.db")) == ({}, ["from the laptop"])


def test_keep_merges_the_copies_after_a_choice_and_sets_the_other_version_aside(site):
    keep = ("volume", "keep", "--stack", site.stack, "--service", "web")
    rejected = site.change_nothing(*keep, code=2)
    kept = site.succeed(*keep, "--task", first(r"--task (\w+)", rejected.errors))
    site.commit("Keep the data")

    files = site.files(MEDIA)
    aside = re.search(r"set aside in ([\w.-]+):", kept.output)[1]
    other = site.node.run(f"cat /var/lib/docker/volumes/{aside}/_data/*/0.txt")
    assert {files["0.txt"], other} == {UPLOADS["0.txt"], LATER["0.txt"]}
    assert files | {"0.txt": LATER["0.txt"]} == UPLOADS | LATER
    assert site.rows(DATABASE) == ["a row"]


def test_a_500_behind_a_login_is_rolled_back_and_the_new_tasks_file_is_saved(site):
    upload = "import threading; threading.Timer(5, Path('/srv/a.txt').write_text, ['a']).start()"
    site.edit("server.py", "HERE = ", f"{upload}\nHERE = ")
    site.write("status.txt", "500")
    (route,) = yaml.safe_load(site.read(site.definition))["stack_definition"]["routes"]
    site.define(routes=[route | {"users": [LOGIN]}])
    site.add_services(web={"deploy": {"update_config": {"monitor": "10s"}}})
    site.commit("Break the site")
    run = site.run("deploy", "--stack-patience", "45")
    assert (run.code, run.rolled_back) == (2, True), run.output
    (route,) = run.release["routes"]
    assert (route["state"], route["status"], route["guarded"]) == ("server_error", 500, True)
    until(lambda: site.status() == 200, 30, "the previous release")
    (copy,) = run.result["saved_copies"]
    assert site.node.run(f"cat {copy['folder']}/srv/a.txt") == "a"
    site.remove()
