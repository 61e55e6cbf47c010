"""No command loses the SQLite database and the uploads that Django keeps in its container."""

import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.client import HTTPException

import pytest

from tests.machines import life
from tests.machines.cluster import until
from tests.machines.notes import SETTINGS, Notes

pytestmark = pytest.mark.machines

DATABASE, UPLOADS = ("container-database", "/app/db.sqlite3"), ("container-data", "/app/media")


def found_by(run):
    return {(one["rule"], one["path"]): one for one in run.result.get("container_data", ())}


def found_by_doctor(notes):
    checks = (one.get("check", "") for one in notes.doctor())
    return sorted(check for check in checks if check.startswith("container-"))


def test_init_stops_for_the_database_below_a_dropped_mount(tmp_path):
    notes = Notes(tmp_path / "notes")
    notes.create()
    run = notes.init()
    assert run.code == 2, run.output
    assert "db.sqlite3" in run.output


def test_migrate_and_collectstatic_get_no_finding(notes):
    assert notes.page() == "edition-1"
    assert found_by_doctor(notes) == []


def test_the_doctor_reports_the_database_and_the_uploads(notes):
    for _number in range(30):
        notes.store()
    assert found_by_doctor(notes) == ["container-data", "container-database"]


@pytest.mark.parametrize("words", ["deploy", "restart", "stop --yes"])
def test_a_command_that_would_replace_the_task_is_rejected(notes, words):
    notes.write("page.txt", "edition-2\n")
    tasks, run = notes.tasks(), notes.run(*words.split())
    assert run.code == 2, run.output
    assert found_by(run).keys() == {DATABASE, UPLOADS}
    assert found_by(run)[UPLOADS]["files"] == len(notes.acknowledged())
    assert notes.tasks() == tasks


def test_keep_saves_a_database_among_the_sources_and_leaves_the_task(notes):
    tasks, run = notes.tasks(), notes.run("volume", "keep")
    assert run.code == 2, run.output
    assert "--to-folder /data" in run.errors
    assert notes.tasks() == tasks
    saved = notes.node.run("ls /var/lib/docker/volumes/notes_web.saved.*/_data/files/app")
    assert {"db.sqlite3", "media"} <= set(saved.split())
    notes.store()
    notes.assert_intact()


def test_keep_loses_no_acknowledged_write(notes):
    text = (notes.folder / SETTINGS).read_text()
    notes.write(SETTINGS, re.sub(r"BASE_DIR / .db\.sqlite3.", '"/data/db.sqlite3"', text))
    words = ("volume", "keep", "--to-folder", "/data")
    assert notes.change_nothing(*words, "--dry-run").changed
    before, deadline = len(notes.acknowledged()), time.monotonic() + 900
    with ThreadPoolExecutor() as pool:
        keeping = pool.submit(notes.succeed, *words)
        while not keeping.done() and time.monotonic() < deadline:
            with suppress(OSError, HTTPException):
                notes.store()
            time.sleep(2)
    keeping.result()
    notes.commit("Keep the data")
    assert len(notes.acknowledged()) > before + 10
    notes.store()
    notes.assert_intact()
    assert notes.page() == "edition-2"
    owners = notes.node.run("find /var/lib/docker/volumes/notes_*/_data -printf '%U:%G\\n'")
    assert set(owners.split()) == {"1234:1234"}
    assert not notes.change_nothing(*words).changed


def test_a_deploy_keeps_the_rows_and_files_and_deletes_other_data_only_by_the_rules_name(notes):
    notes.browser().post("/exports/", text="report")
    notes.write("page.txt", "edition-3\n")
    assert notes.run("deploy").code == 2
    run = notes.succeed("deploy", "--skip-checks", "container-data")
    assert [(one["level"], one["folder"]) for one in found_by(run).values()] == [
        ("warning", "/app/exports")
    ]
    assert notes.page() == "edition-3"
    notes.assert_intact()


def test_keep_brings_back_the_data_of_an_ended_task(notes):
    assert "report" not in notes.browser().request("/exports/")
    notes.succeed("volume", "keep")
    notes.commit("Keep the exports")
    assert "report" in notes.browser().request("/exports/")
    notes.assert_intact()


def test_the_rows_and_files_survive_a_reboot(notes):
    before = life.boot_id(notes.node)
    notes.node.run("systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
    until(lambda: time.sleep(3) or life.boot_id(notes.node) != before, 400, "the reboot")
    notes.assert_intact(seconds=400)
    assert found_by_doctor(notes) == []
