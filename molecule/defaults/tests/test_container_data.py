"""No command deletes the uploads and the database that a task wrote outside its volumes."""

import json
import re
import time

import pytest

from tests.machines import defaults
from tests.machines.terminal import in_terminal

pytestmark = pytest.mark.machines

MEDIA, DATABASE = "/app/media", "/app/state/db.sqlite3"
UPLOADS = {f"{number}.txt": f"upload {number}" for number in range(30)}


def fill(site):
    time.sleep(5)  # the files of a task's first seconds belong to its start
    for name, text in UPLOADS.items():
        site.upload(f"{MEDIA}/{name}", text)
    site.insert(DATABASE, "a row")


def test_a_command_that_would_delete_the_data_is_rejected(site):
    site.set_up()
    site.succeed("deploy")
    fill(site)
    site.write("page.txt", "two")
    site.commit("Edit the page")
    tasks = site.tasks()
    for words in (["deploy", "--force"], ["stop", "--yes"]):
        run = site.run(*words)
        assert run.code == 2, run.output
        findings = {
            (one["rule"], one["path"], one["files"]) for one in run.result["container_data"]
        }
        assert findings == {("container-data", MEDIA, 30), ("container-database", DATABASE, 1)}
        assert re.search(r"monsterstack volume keep .*--service web", run.errors)
    assert site.tasks() == tasks
    assert (site.files(MEDIA), site.rows(DATABASE)) == (UPLOADS, ["a row"])


def test_a_rollback_and_a_teardown_save_a_copy_that_volume_keep_brings_back(make_site):
    site = make_site(defaults.PlainSite)
    site.set_up()
    site.succeed("deploy")
    site.write("page.txt", "two")
    site.commit("Edit the page")
    site.succeed("deploy")
    fill(site)
    run = site.succeed("rollback")
    assert site.page() == "one"
    (copy,) = run.result["saved_copies"]
    assert copy["volume"] in run.output + run.errors
    manifest = json.loads(site.node.run(f"cat {copy['folder']}/../saved.json"))
    assert {entry["path"] for entry in manifest["paths"]} == {MEDIA, "/app/state"}
    time.sleep(5)
    site.upload(f"{MEDIA}/late.txt", "after the rollback")
    # This deletes the ended containers too, so only the copies are left.
    run = site.succeed("teardown", site.stack, "--yes")
    assert len(run.result["saved_copies"]) == 1
    site.succeed("deploy")
    site.succeed("volume", "keep", "--stack", site.stack, "--service", "web")
    assert site.files(MEDIA) == {**UPLOADS, "late.txt": "after the rollback"}
    assert site.rows(DATABASE) == ["a row"]


def test_an_automatic_rollback_saves_what_the_new_task_wrote(make_site):
    site = make_site(defaults.PlainSite)
    site.add_services(web={"deploy": {"update_config": {"monitor": "10s"}}})
    site.set_up()
    site.succeed("deploy")
    upload = "import threading; threading.Timer(5, Path('/srv/a.txt').write_text, ['a']).start()"
    site.edit("server.py", "HERE = ", f"{upload}\nHERE = ")
    site.write("status.txt", "500")
    site.commit("Break the site")
    run = site.run("deploy")
    assert (run.code, site.status()) == (2, 200), run.output
    (copy,) = run.result["saved_copies"]
    assert site.node.run(f"cat {copy['folder']}/srv/a.txt").strip() == "a"


def test_a_terminal_offers_to_keep_the_files_or_to_mark_them(make_site):
    site = make_site(defaults.PlainSite)
    site.set_up()
    site.succeed("deploy")
    fill(site)
    site.write("page.txt", "two")
    site.commit("Edit the page")
    code, output = in_terminal(site.folder, ["deploy"], ["k"], 200)
    assert (code, "repeat this command" in output) == (2, True), output
    assert "not kept yet" not in output, output
    assert len(site.document()["volumes"]) == 2, output
    time.sleep(5)
    site.upload("/app/thumbnails/a.txt", "small")
    site.write("page.txt", "three")
    site.commit("Keep the data")
    code, output = in_terminal(site.folder, ["deploy"], ["d"], 200)
    assert (code, site.page()) == (0, "three"), output
    labels = site.document()["services"]["web"]["labels"]
    assert labels == {"monsterstack.swarm.disposable": "/app/thumbnails"}
    assert (site.files(MEDIA), site.rows(DATABASE)) == (UPLOADS, ["a row"])
