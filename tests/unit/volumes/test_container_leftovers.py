"""What a console leaves gets a saved copy, and blocks no release."""

import os
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    container_layers,
    container_save,
    container_writes,
    keep_facts,
    keep_merge,
    saved_copies,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_data import (
    Written,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_save import (
    Selection,
    save_all,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.keep_model import (
    Merge,
    Part,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.saved_copies import (
    SavedPath,
)
from tests.unit.volumes import test_container_data, test_container_save, test_container_writes
from tests.unit.volumes.test_container_places import rejected
from tests.unit.volumes.test_container_writes import BUILT, LATER, SQLITE

web, engine, run = test_container_writes.web, test_container_save.engine, test_container_data.run
HISTORY = "/root/.ipython/profile_default/history.sqlite"


def leftovers(web):
    return [one.path for one in web.scan().written if one.is_leftover]


@pytest.mark.parametrize(
    ("path", "root"),
    [
        (HISTORY, HISTORY),
        ("/root/.pki/nssdb/cert9.db", "/root/.pki/nssdb/cert9.db"),
        ("/root/.cache/pip/http.db", "/root/.cache/pip/http.db"),
        ("/var/lib/rpm/rpmdb.sqlite", "/var/lib/rpm/rpmdb.sqlite"),
        ("/root/.config/psysh/psysh_history", "/root/.config"),
        ("/home/rails/.local/share/pry/pry_history", "/home/rails/.local"),
        ("/var/www/.config/psysh/psysh_history", "/var/www/.config"),
        ("/srv/me/.ssh/known_hosts", "/srv/me/.ssh"),
        ("/.config/a", "/.config"),
        ("/root/.gitconfig", "/root/.gitconfig"),
        ("/usr/bin/curl", "/usr/bin"),
        ("/usr/share/doc/curl/copyright", "/usr/share"),
        ("/etc/ld.so.conf", "/etc"),
        ("/lib/apk/db/installed", "/lib"),
        ("/var/lib/ghostscript/fonts/cidfmap", "/var/lib/ghostscript"),
        ("/usr/local/lib/python3.14/site-packages/IPython/core.py", "/usr/local/lib"),
        ("/app/.venv/bin/ipython", "/app/.venv"),
    ],
)
def test_a_file_in_a_homes_dot_folder_or_the_systems_is_a_leftover(web, path, root):
    web.ship("/etc/passwd", b"www-data:x:33:33::/var/www:/bin/sh\n")
    web.inspected["Config"] |= {"Env": ["HOME=/srv/me"], "WorkingDir": "/app"}
    web.write("/var/lib/dpkg/info/ghostscript.list", LATER, b"/var/lib\n/var/lib/ghostscript\n")
    web.write(path, LATER, SQLITE if path.endswith((".db", ".sqlite")) else b"text", mtime=BUILT)
    assert (rejected(web), leftovers(web)) == ([], [root])


@pytest.mark.parametrize(
    ("working_folder", "path"),
    [
        ("/app", "/root/notes"),
        ("/app", "/home/node/app/.data/a"),
        ("/app", "/app/.next/standalone/public/a"),
        ("/app", "/usr/src/app/media/a"),
        ("/app", "/usr/share/nginx/html/a"),
        ("/app", "/usr/share/wiki/uploads/a"),
        ("/app", "/var/lib/shop/a"),
        ("/app", "/opt/shop/a"),
        ("/usr/share/wiki", "/usr/share/wiki/pages/a"),
        ("/root/.wiki", "/root/.wiki/pages/a"),
    ],
)
def test_an_applications_file_is_no_leftover(web, working_folder, path):
    web.inspected["Config"] |= {"Env": ["HOME=/app"], "WorkingDir": working_folder}
    web.ship("/app/.next/BUILD_ID")
    web.write("/var/lib/dpkg/info/curl.list", LATER, b"/usr/bin/curl\n")
    web.write(path, LATER)
    assert (len(rejected(web)), leftovers(web)) == (1, [])


def test_an_anonymous_volume_has_no_leftovers(web):
    web.has_anonymous_volume("/root/.n8n")
    web.write("/root/.n8n/config", LATER, layer="volume")
    assert rejected(web) == ["/root/.n8n/config"]


HOLDER = "import sys; files = list(map(open, sys.argv[1:])); print(flush=True); sys.stdin.read()"


@pytest.fixture
def start():
    """`start(FILE…)` returns the ID of a shell whose child holds these files open."""
    processes = []

    def started(*files):
        command = ["sh", "-c", '"$@"; true', "sh", sys.executable, "-Sc", HOLDER, *files]
        processes.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        processes[-1].stdout.readline()
        return processes[-1].pid

    yield started
    for process in processes:
        process.communicate()


def test_a_database_there_rejects_if_the_service_holds_it_open_and_not_a_console(web, start):
    own = "/home/node/.n8n/database.sqlite"
    web.inspected["State"]["Pid"] = start(web.write(own, LATER, SQLITE))
    start(web.write(HISTORY, LATER, SQLITE))
    assert (rejected(web), leftovers(web)) == ([own], [HISTORY])


def test_an_ended_tasks_database_there_counts_unless_its_successor_shows_otherwise(web, start):
    web.write(HISTORY, LATER, SQLITE)
    web.inspected["State"]["Running"] = False
    assert web.found() == {HISTORY: "SQLite"}
    successor = {"State": {"Running": True, "Pid": start()}}
    task = container_writes.Scanner(web.api.get).container(web.inspected, 60, successor=successor)
    assert [one.is_leftover for one in task.written] == [True]


def test_a_release_saves_a_leftover_and_the_doctor_only_mentions_it(run):
    leftover = Written("/usr/bin", "/usr/bin", 1, 9, among_sources=True, is_leftover=True)
    data = run.data(test_container_data.facts([leftover]))
    assert data.protect(data.tasks) == {"to_save": test_container_data.SAVED}
    assert [(str(one.level), one.remedy) for one in data.diagnose()] == [("notice", "")]


@pytest.mark.parametrize("path", ["/link", "/folder/secret", "/pipe"])
def test_no_link_or_pipe_in_a_layer_is_opened(tmp_path, path):
    (tmp_path / "secret").write_text("the host's")
    (layer := tmp_path / "layer").mkdir()
    (layer / "link").symlink_to(tmp_path / "secret")
    (layer / "folder").symlink_to(tmp_path)
    os.mkfifo(layer / "pipe")
    with pytest.raises(OSError, match="no regular file"):
        container_layers.open_file(str(layer), path)


LEFT = {
    "usr/bin/curl": "curl",
    "root/.aspnet/keys/1.xml": "key",
    HISTORY[1:]: test_container_save.SQLITE,
    f"{HISTORY[1:]}-wal": "rows",
}


@pytest.fixture
def copy(engine):
    """The folder of a saved copy with data and leftovers."""
    engine.write({"usr/bin/ls": "#!"}, "lower")
    engine.write(LEFT)
    (engine.folder / "upper/root/.aspnet").chmod(0o700)
    (outcome,) = save_all(engine, Selection(), dry=False)
    assert not outcome.failure
    return Path(outcome.folder).parent


def test_a_copy_has_the_leftovers_and_none_of_the_images_files(engine, copy):
    assert engine.saved() == test_container_save.FILES | LEFT
    assert (copy / "files/root/.aspnet").stat().st_mode & 0o777 == 0o700


@pytest.mark.parametrize("is_running", [True, False])
@pytest.mark.parametrize(
    ("named", "more"), [([], []), (["/root/.aspnet"], ["/root/.aspnet"]), (["/usr/bin"], [])]
)
@pytest.mark.usefixtures("copy")
def test_keep_takes_a_leftover_only_by_name(engine, is_running, named, more):
    os.utime(engine.folder / "lower/usr/bin/ls", (0, 0))
    listed = engine.responses["/containers/json"]
    listed[:] = [{**one, "State": "running"} for one in listed if is_running]
    (source,) = keep_facts.sources_of(engine, keep_facts.Search("shop", "m1", "web", named))
    assert sorted(item.path for item in source.items) == ["/app/db", "/app/media", *more]


def test_a_merged_copy_keeps_its_leftovers(engine, copy):
    container = engine.get("/containers/c/json")
    ended = container_writes.task_of("c", container["Config"]["Labels"], False)
    (engine.folder / "upper/app/media/2.txt").unlink()
    wanted = [SavedPath("/app/media", 2, 6), SavedPath("/app/db", 1, 0, is_loose=True)]
    container_save.save(engine, container, ended, wanted)
    assert engine.saved().keys() == (test_container_save.FILES | LEFT).keys() - {"app/media/2.txt"}
    media = Part("t1", "m1", "c", str(copy), "/app/media", copy_volume=test_container_save.VOLUME)
    parts = [media, replace(media, folder="/data", entries=["/app/db"])]
    for _run in range(2):
        keep_merge.clean_up(engine, [Merge("media", "m1", parts, ["t1"])], "m1")
        assert engine.saved() == LEFT
    assert all(entry.is_leftover for entry in saved_copies.read(engine.volume).paths)
