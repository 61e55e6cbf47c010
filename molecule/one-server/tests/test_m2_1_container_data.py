"""No command loses the SQLite database and the uploads that a site keeps in its container."""

import re
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.client import HTTPException

import pytest

from tests.machines.dry_runs import dry_run
from tests.machines.one_server import SHORT_WATCH
from tests.machines.site import UPLOADS

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

MEDIA, DATABASE, MOVED = "/app/media", "/app/db.sqlite3", "/data/db.sqlite3"
AS_A_USER = "RUN chown 1234:1234 /app\nCOPY --chown=1234:1234 . .\nUSER 1234:1234"
KEEP = ("volume", "keep", "--to-folder", "/data")


def found_by_doctor(site):
    checks = (finding.get("check", "") for finding in site.findings())
    return sorted(check for check in checks if check.startswith("container-"))


def test_the_doctor_reports_the_database_and_the_uploads(new_site):
    site = new_site
    site.edit("Dockerfile", "COPY . .", AS_A_USER)
    site.add_services(web={"deploy": SHORT_WATCH})
    site.set_up()
    site.succeed("deploy")
    site.fill(MEDIA, DATABASE)
    assert found_by_doctor(site) == ["container-data", "container-database"]


@pytest.mark.parametrize("words", ["deploy --force", "restart", "stop --yes"])
def test_a_command_that_would_delete_the_data_is_rejected(site, words):
    site.publish("edition-2")
    tasks, run = site.tasks(), site.run(*words.split())
    assert run.code == 2, run.output
    found = {
        (entry["rule"], entry["path"], entry["files"]) for entry in run.result["container_data"]
    }
    assert found == {("container-data", MEDIA, len(UPLOADS)), ("container-database", DATABASE, 1)}
    assert re.search(r"monsterstack volume keep .*--service web", run.errors)
    assert site.tasks() == tasks
    assert (site.files(MEDIA), site.rows(DATABASE)) == (UPLOADS, ["a row"])


def test_keep_saves_a_database_among_the_sources_and_leaves_the_task(site):
    tasks, run = site.tasks(), site.run("volume", "keep")
    assert run.code == 2, run.output
    assert "--to-folder /data" in run.errors
    assert site.tasks() == tasks
    saved = site.node.run(f"ls /var/lib/docker/volumes/{site.stack}_web.saved.*/_data/files/app")
    assert {"db.sqlite3", "media"} <= set(saved.split())


def test_keep_loses_no_acknowledged_write_and_no_owner(site):
    site.edit("server.py", "sqlite3.connect(path)", f'sqlite3.connect("{MOVED}")')
    assert dry_run(site.run, *KEEP).changed
    assert not site.git("status", "--porcelain", "stacks")

    acknowledged, deadline = set(), time.monotonic() + 900
    with ThreadPoolExecutor() as pool:
        keeping = pool.submit(site.succeed, *KEEP)
        while not keeping.done() and time.monotonic() < deadline:
            with suppress(OSError, HTTPException):
                text = uuid.uuid4().hex
                site.upload(f"{MEDIA}/{text}", text)
                site.insert(DATABASE, text)
                acknowledged.add(text)
            time.sleep(1)
    keeping.result()
    site.commit("Keep the data")

    assert len(acknowledged) > 5
    assert {"a row", *acknowledged} <= set(site.rows(MOVED))
    assert (UPLOADS | {text: text for text in acknowledged}).items() <= site.files(MEDIA).items()
    assert site.page() == "edition-2"
    owners = site.inside("web", f"find /data {MEDIA} -printf '%U:%G\\n'")
    assert set(owners.split()) == {"1234:1234"}
    assert not site.change_nothing(*KEEP).changed


def test_a_deploy_keeps_the_volumes_and_deletes_other_data_only_by_the_rules_name(site):
    kept = site.files(MEDIA), site.rows(MOVED)
    site.upload("/app/exports/report", "text")
    site.publish("edition-3")
    assert site.run("deploy").code == 2
    run = site.succeed("deploy", "--skip-checks", "container-data")
    found = [(entry["level"], entry["folder"]) for entry in run.result["container_data"]]
    assert found == [("warning", "/app/exports")]
    assert (site.page(), site.files("/app/exports")) == ("edition-3", {})
    assert (site.files(MEDIA), site.rows(MOVED)) == kept


def test_keep_brings_back_the_data_of_an_ended_task(site):
    kept = site.files(MEDIA), site.rows(MOVED)
    site.succeed("volume", "keep")
    assert site.files("/app/exports") == {"report": "text"}
    assert (site.files(MEDIA), site.rows(MOVED)) == kept
    assert found_by_doctor(site) == []
    site.remove()
