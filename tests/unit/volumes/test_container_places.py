"""No name hides a database or an upload, and a printed label takes only what was found."""

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import (
    container_data as checks,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import container_walk
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes.container_data import (
    DISPOSABLE,
    disposable_paths,
)
from tests.unit.volumes import test_container_writes
from tests.unit.volumes.test_container_writes import BUILT, LATER, SQLITE

web = test_container_writes.web
MODULES = "/app/node_modules"


def rejections(web, labelled=()):
    """Return the losses that reject a release which brings this label."""
    task = checks.Task("m1", web.scan()).without(labelled)
    return [loss for loss in checks.losses(task, {}, ()) if loss.needs_consent]


def rejected(web, labelled=()):
    return sorted(loss.written.path for loss in rejections(web, labelled))


def printed_label(web):
    line = checks.remedies(rejections(web))[0].partition("'labels': ")[2]
    return yaml.safe_load(line)[DISPOSABLE]


@pytest.mark.parametrize(
    "folder",
    [
        "/app/.next/standalone/data",
        "/app/.next/cache",
        "/app/.next/server",
        f"{MODULES}/.prisma/client",
        f"{MODULES}/.cache",
        "/app/cache",
        "/app/logs",
        "/app/__pycache__",
        "/app/storage/framework",
        "/app/uploads/tmp",
    ],
)
def test_a_database_rejects_in_any_folder(web, folder):
    for number in range(container_walk.FIRST_FILES * 2):
        web.write(f"{folder}/{number}", 1)
    web.write(f"{folder}/state.log", LATER, SQLITE)
    assert web.found() == {f"{folder}/state.log": "SQLite"}


def test_a_database_folder_in_a_cache_counts_once_any_of_its_files_changes(web):
    web.becomes_healthy(20)
    web.write("/app/cache/level/CURRENT", 5, b"MANIFEST-000004\n")
    assert web.found() == {}
    web.write("/app/cache/level/000003.log", LATER)
    assert web.found() == {"/app/cache/level": "LevelDB or RocksDB"}


@pytest.mark.parametrize(
    "path",
    [
        "/app/.next/standalone/public/uploads/a.jpg",
        f"{MODULES}/cms/public/a.jpg",
        f"{MODULES}/cms/uploads/a.js",
        f"{MODULES}/cms/db.json",
        "/app/uploads/logs/flight.txt",
        "/app/uploads/crash.log",
        "/app/uploads/yarn.lock",
        "/app/uploads/geo-cache/a",
        "/app/media/cache/a.jpg",
        "/app/customers/7/crash.log",
        "/app/customers/7/tmp/a",
        "/app/customers/7/cache/a",
        "/app/logs/flight.csv",
        "/app/geo-cache/a.jpg",
        "/app/sessions/keynote.pdf",
        "/app/travel-journal",
    ],
)
def test_an_upload_rejects_whatever_its_name(web, path):
    web.ship("/app/uploads/index.php")
    web.write(path, LATER)
    assert len(rejected(web)) == 1


@pytest.mark.parametrize(
    "path",
    [
        "/app/.next/cache/images/a/1.webp",
        "/app/.next/standalone/.next/cache/fetch-cache/a",
        "/app/.next/standalone/.next/server/app/uploads/index.html",
        f"{MODULES}/.cache/babel-loader/a.json",
        f"{MODULES}/.vite/deps/_metadata.json",
        f"{MODULES}/.prisma/client/index.d.ts",
        "/app/tmp/cache/bootsnap/load-path-cache",
        "/app/tmp/uploads/a.png",
        "/app/log/production.log",
        "/app/logs/access.2027-01-08.txt",
        "/app/storage/logs/laravel.log",
        "/app/bootstrap/cache/packages.php",
        "/app/var/cache/prod/pools/a",
        "/app/var/log/prod.log",
        "/app/cache/thumbnail.jpg",
        "/app/django_cache/a.djcache",
        "/app/staticfiles/CACHE/css/output.3fa9c2d1e0ab.css",
        "/app/state/logs/app.log",
        "/app/state/app.pid",
        "/app/documents/__pycache__/models.cpython-314.pyc",
        "/app/sessions/AbCdEfGhIjKlMnOpQrStUvWxYz012345.json",
        "/var/lib/nginx/tmp/client_body/1",
        "/root/.npm/_cacache/index-v5/a",
        "/root/.cache/pip/http-v2/a",
    ],
)
def test_what_a_framework_leaves_gets_no_finding(web, path):
    web.write(path, LATER)
    assert web.found() == {}


def test_the_working_folder_has_logs_and_data_wherever_it_lies(web):
    web.inspected["Config"]["WorkingDir"] = "/srv/media/site"
    web.ship("/srv/media/site/server.js")
    web.write("/srv/media/site/debug.log", LATER)
    web.write("/srv/media/site/orders.json", LATER)
    assert web.found() == {"/srv/media/site/orders.json": 1}


def install(web, second, mtime=None):
    """An installation of two minutes, in a task in which nothing shows the end of the start."""
    for package in ("cms", "@scope/cms", ".pnpm/cms@1/node_modules/cms"):
        web.write(f"{MODULES}/{package}/package.json", second, mtime=mtime)
        web.write(f"{MODULES}/{package}/media/logo.png", second + 2, mtime=mtime)
        web.write(f"{MODULES}/{package}/build/Release/addon.node", second + 110)
    web.write(f"{MODULES}/.package-lock.json", second + 120)


@pytest.mark.parametrize(("second", "mtime"), [(20, None), (20, BUILT), (LATER, None)])
def test_installed_packages_pass_and_later_files_in_them_do_not(web, second, mtime):
    install(web, second, mtime)
    assert web.found() == {}
    web.write(f"{MODULES}/cms/media/a.png", second + 130)
    assert web.found() == {MODULES: 1}


def test_a_packages_own_database_counts_once_it_changes(web):
    install(web, 20)
    web.write(f"{MODULES}/cms/sample.db", 21, SQLITE)
    assert web.found() == {}
    web.write(f"{MODULES}/cms/sample.db", 150, SQLITE)
    assert web.found() == {f"{MODULES}/cms/sample.db": "SQLite"}


def test_neither_another_installation_nor_chown_hides_an_upload_in_a_package(web):
    web.ship(f"{MODULES}/blog/package.json")
    web.write(f"{MODULES}/blog/package.json", LATER, b"code", mtime=BUILT)
    web.write(f"{MODULES}/blog/a.png", LATER, mtime=600)
    install(web, LATER)
    assert list(web.found().values()) == [1]


def test_caches_and_packages_take_none_of_the_walks_limits(web, monkeypatch):
    monkeypatch.setattr(container_walk, "MOST_ENTRIES", 100)
    for number in range(300):
        web.write(f"/app/cache/{number}", LATER)
        web.write(f"{MODULES}/cms/{number}.js", LATER)
    assert (web.scan().written, web.scan().complete) == ((), True)


def test_a_cache_that_the_scan_did_not_finish_has_not_passed(web):
    for number in range(600):
        web.write(f"/app/cache/{number}", LATER)
    assert [(one.path, one.files) for one in web.scan(seconds=0).written] == [("/app/cache", 0)]


STORAGE = "/app/storage/app"
# The files that were found, the label, and a later file of the same kind.
LABELS = {
    "a rotated log": (
        ["/app/a.log.2027-01-08_10"],
        "/app/a.log.[0-9]*",
        "/app/a.log.2028-02-01_00",
    ),
    "many rotated logs": (
        [f"/app/a.log.2027-01-08_1{hour}" for hour in range(9)],
        "/app/a.log.[0-9]*",
        "/app/a.log.2027-01-09_00",
    ),
    "wget in a health check": (
        ["/index.html", *(f"/index.html.{number}" for number in range(1, 20))],
        "/index.html,/index.html.[0-9]*",
        "/index.html.20",
    ),
    "a temporary upload": (
        [f"{STORAGE}/private/livewire-tmp/a.png"],
        f"{STORAGE}/private/livewire-tmp",
        f"{STORAGE}/private/livewire-tmp/b.pdf",
    ),
    "a file in a folder for data": (["/app/data/status.json"], "/app/data/status.json", ""),
    "a hash": (["/app/data/3fa9c2d1e0.pdf"], "/app/data/*.pdf", "/app/data/aa01bb02cc.pdf"),
    "a hash among the code": (["/app/3fa9c2d1.jpg"], "/app/????????.jpg", "/app/aa01bb02.jpg"),
    "a number among the code": (["/app/17"], "/app/[0-9][0-9]", "/app/18"),
    "many names among the code": (
        [f"/app/{x}.jpg" for x in "abcdefghi"],
        "/app/*.jpg",
        "/app/z.jpg",
    ),
    "folders by date": (
        ["/app/data/2027/01/sum.txt"],
        "/app/data/[0-9]*/[0-9]*/sum.txt",
        "/app/data/2028/02/sum.txt",
    ),
    "many folders": (
        [f"/app/data/{x}/small.png" for x in "abcdefghi"],
        "/app/data/*/*.png",
        "/app/data/z/small.png",
    ),
    "signs of YAML and of patterns": (["/app/a, b: [$c] #*.txt"], "/app/a??b????c????.txt", ""),
}


@pytest.mark.parametrize(("found", "label", "successor"), LABELS.values(), ids=LABELS)
def test_the_printed_label_works_and_hides_no_later_data(web, found, label, successor):
    web.ship(f"{STORAGE}/.gitignore")
    web.ship("/app/storage/logs/.gitignore")
    for path in found:
        web.write(path, LATER)
    assert printed_label(web) == label
    assert rejected(web, disposable_paths({DISPOSABLE: label})) == []

    web.inspected["Config"]["Labels"][DISPOSABLE] = label
    web.write(successor or found[0], LATER)
    assert rejected(web) == []
    for path in ("/app/db.sqlite3", "/app/data/shop.db"):
        web.write(path, LATER, SQLITE)
    for folder in ("/app/media", "/app/2027", f"{STORAGE}/public"):
        web.write(f"{folder}/a.jpg", LATER)
    assert sum(loss.written.files for loss in rejections(web)) == 5


@pytest.mark.parametrize("is_deployed", [False, True])
@pytest.mark.parametrize(
    ("label", "left"),
    [
        ("/", ["/app/db", "/app/index/words/db"]),
        ("/app", ["/app/db", "/app/index/words/db"]),
        ("/app,/app/db", ["/app/index/words/db"]),
        ("/app,/app/db,/app/index", []),
    ],
)
def test_a_label_on_the_codes_folder_covers_no_database(web, label, left, is_deployed):
    web.write("/app/media/a.jpg", LATER)
    for path in ("/app/db", "/app/index/words/db"):
        web.write(path, LATER, SQLITE)
    if is_deployed:
        web.inspected["Config"]["Labels"][DISPOSABLE] = label
    assert rejected(web, [] if is_deployed else label.split(",")) == left


def test_the_label_on_an_anonymous_volume_covers_its_database(web):
    web.has_anonymous_volume("/srv")
    web.write("/srv/db", LATER, SQLITE, layer="volume")
    assert (rejected(web), rejected(web, ["/srv"])) == (["/srv/db"], [])


def test_the_label_for_a_database_folder_among_the_code_names_its_files(web):
    web.write("/app/CURRENT", LATER, b"MANIFEST-000004\n")
    web.write("/app/000003.log", LATER)
    assert (label := printed_label(web)) == "/app/CURRENT,/app/[0-9]*.log"
    assert rejected(web, label.split(",")) == []


@pytest.mark.parametrize("folder", ["/var/data", "/srv", "/home/app"])
def test_the_label_for_a_database_that_fills_a_folder_of_the_system_works(web, folder):
    web.write(f"{folder}/CURRENT", LATER, b"MANIFEST-000004\n")
    assert printed_label(web) == folder
    assert rejected(web, [folder]) == []
    web.inspected["Config"]["Labels"][DISPOSABLE] = folder
    assert rejected(web) == []
