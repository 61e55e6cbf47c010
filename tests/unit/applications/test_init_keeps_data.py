"""init keeps what an application stored, read or shared through a mount, or stops."""

import os
import sqlite3
import subprocess
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import inventory
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose import parse
from tests.unit.applications.test_init_for_servers import DB, OVERRIDE, WEB, Site, compose
from tests.unit.oracles import needs_compose

CASES = Path(__file__).parents[1] / "project_cases"
IMAGE = 'FROM python\nWORKDIR /app\nCOPY . .\nCMD ["python", "main.py"]\n'
BUILT = {"build": ".", "ports": ["81:81"], "volumes": [".:/app"]}
RULES = ("mount-data", "mount-dropped")


def project(folder, files, others=None, **keys):
    services = compose(["db"], web=BUILT | keys, **others or {})
    return Site(folder, {"compose.yml": services, "Dockerfile": IMAGE, "main.py": "", **files})


def mounts(site, name="web"):
    body = site.services()[name]
    found = {one["target"]: one.get("source", one["type"]) for one in body.get("volumes", ())}
    return found | {one["target"]: "config" for one in body.get("configs", ())}


def lost(site):
    """Return the level and the place of each finding."""
    found = lint.judge([one for one in site.findings() if one.rule in RULES], {})
    return [f"{one.level} {one.where.removeprefix(f'{site.folder}/')}" for one in found]


@pytest.mark.parametrize(
    ("case", "file"),
    [("dropped-mount-data", "orders.sqlite3"), ("dropped-mount-shared", "site.css")],
)
def test_a_data_file_among_the_sources_is_a_lint_error(tmp_path, case, file):
    assert lost(Site(tmp_path, CASES / case)) == [f"error {file}"]


DJANGO = "ENGINE = 'django.db.backends.sqlite3'\nNAME = BASE_DIR / 'db.sqlite3'\n"
WITH_SERVER = {"others": {"db": DB}}
# Each row has files, keys of the service, the volumes' targets, and the findings.
STORED = {
    "Django's default": (
        {"manage.py": "", "shop/settings.py": f"{DJANGO}MEDIA_ROOT = BASE_DIR / 'media'"},
        {},
        ["/app/media"],
        ["error db.sqlite3"],
    ),
    "a database in its own folder": (
        {"shop/settings.py": DJANGO.replace("'db.", "'data' / 'db.")},
        {},
        ["/app/data"],
        [],
    ),
    "a project in a subfolder": (
        {"src/manage.py": "", "src/a/settings.py": "MEDIA_ROOT = os.path.join(BASE_DIR, 'm')"},
        {},
        ["/app/src/m"],
        [],
    ),
    "an unused server": ({"settings.py": DJANGO}, WITH_SERVER, [], ["error db.sqlite3"]),
    "a default beside a server": ({"a.py": f"{DJANGO}import psycopg"}, WITH_SERVER, [], []),
    "an old file beside a server": (
        {"a.py": "import psycopg", "db.sqlite3": "rows"},
        WITH_SERVER,
        [],
        ["warning db.sqlite3"],
    ),
    "a variable": ({}, {"environment": {"DB": "sqlite:///var/a.db"}}, ["/app/var"], []),
    "a variable that leads to a volume": (
        {"settings.py": DJANGO, "db.sqlite3": "rows"},
        {"environment": {"DB": "sqlite:///data/a.db"}, "volumes": [".:/app", "db:/data"]},
        ["/data"],
        [],
    ),
    "a driver's own start": (
        {"prisma/dev.db": "SQLite format 3\0", "prisma/schema.prisma": "model"},
        {"environment": {"DATABASE_URL": "file:./dev.db"}},
        [],
        ["error prisma/dev.db"],
    ),
    "a host": ({}, {"environment": {"DB_HOST": "shop.db", "URL": "pg://a@shop.db/a"}}, [], []),
    "a module": ({"a.py": "importlib.import_module('django.db')"}, {}, [], []),
    "an import": ({"a.js": "const database = require('./shop.db')"}, {}, [], []),
    "tests": ({"tests/a.sqlite3": "", "tests/a.py": DJANGO}, {}, [], []),
    "uploads": ({"public/uploads/a.png": "a", "public/a.css": ""}, {}, ["/app/public/uploads"], []),
    "code for uploads": ({"uploads/views.py": ""}, {}, [], []),
    "ignored files": ({".gitignore": "media", "media/a.png": "a"}, {}, ["/app/media"], []),
    "the author's files": ({"media/logo.png": "a", "data/cities.csv": "a"}, {}, [], []),
    "a folder from the code": ({"a.js": "multer({ dest: 'inbox/' })"}, {}, ["/app/inbox"], []),
    "a kept folder": ({"bills/.gitkeep": "", "a.py": "save('bills/' + a)"}, {}, ["/app/bills"], []),
    "an ignored folder": (
        {".gitignore": "bills", "bills/a.pdf": "", "a.py": "save('bills', a)"},
        {},
        [],
        ["warning bills"],
    ),
    "logs": ({"main.py": "os.makedirs('logs')\nopen('a.log', 'a')"}, {}, [], []),
    "a written file": (
        {"main.py": "open('todos.json', 'w')", "todos.json": "[]"},
        {},
        [],
        ["error todos.json"],
    ),
    "the image's VOLUME": (
        {"Dockerfile": f"{IMAGE}VOLUME /app/uploads", "uploads/a.png": ""},
        {},
        [],
        [],
    ),
}


@pytest.mark.parametrize(("files", "keys", "targets", "expected"), STORED.values(), ids=STORED)
def test_stored_data_gets_a_volume_or_a_finding(tmp_path, files, keys, targets, expected):
    site = project(tmp_path, files, **keys)
    assert (list(mounts(site)), lost(site)) == (targets, expected)


def test_a_database_is_detected_by_content_until_it_is_in_a_volume(tmp_path):
    sqlite3.connect(tmp_path / "rows").execute("CREATE TABLE a (b)").connection.close()
    site = project(tmp_path, {})
    assert lost(site) == ["error rows"]
    (tmp_path / "data").mkdir()
    (tmp_path / "rows").rename(tmp_path / "data/rows")
    assert lost(site) == ["error data/rows"]
    (tmp_path / OVERRIDE).write_text('services: {web: {volumes: !override ["db:/app/data"]}}')
    assert lost(site) == []


ONLY_MAIN = IMAGE.replace("COPY . .", "COPY main.py .")
READ = {
    "not copied": (
        {"Dockerfile": ONLY_MAIN, "main.py": "import a\nopen('b.yml')", "a.py": "", "b.yml": ""},
        ["/app/a.py", "/app/b.yml"],
        [],
    ),
    "templates": (
        {"Dockerfile": ONLY_MAIN, "templates/a.html": "a", "notes/a.txt": "a"},
        ["/app/templates", "/app/templates/a.html"],
        [],
    ),
    "excluded": (
        {".dockerignore": "*.json", "main.py": "open('a.json')", "a.json": "1", "b.json": "1"},
        ["/app/a.json"],
        [],
    ),
    "settings": ({".dockerignore": ".env", ".env": "COLOUR=red"}, ["/app/.env"], []),
    "too large": (
        {".dockerignore": "a.bin", "main.py": "open('a.bin')", "a.bin": "a" * 2**20},
        [],
        ["error a.bin"],
    ),
    "built": ({".dockerignore": "dist", "main.py": "serve('dist')", "dist/a.js": ""}, [], []),
}


@pytest.mark.parametrize(("files", "targets", "expected"), READ.values(), ids=READ)
def test_a_file_that_the_image_lacks_stays_mounted(tmp_path, files, targets, expected):
    site = project(tmp_path, files)
    assert (sorted(mounts(site)), lost(site)) == (targets, expected)


def test_a_mounted_dotenv_gets_the_address_of_the_site(tmp_path):
    site = project(tmp_path, {".dockerignore": ".env", ".env": "APP_URL=http://localhost:81"})
    assert site.services()["web"]["environment"] == {"APP_URL": "https://blog.test"}


@pytest.mark.parametrize(
    ("command", "targets", "expected"),
    [
        ("celery -A shop worker", [], []),
        ("tailwindcss -i a.css -o static/built/a.css --watch", ["/app/static/built"], []),
        ("tailwindcss -i a.css -o static/a.css --watch", [], ["error static/a.css"]),
        ("npm run watch", [], ["warning compose.yml:15"]),
    ],
)
def test_built_files_stay_shared_or_get_a_finding(tmp_path, command, targets, expected):
    other = {"build": ".", "command": command, "volumes": [".:/app"]}
    site = project(tmp_path, {"static/logo.png": "a"}, {"other": other})
    assert mounts(site) == mounts(site, "other")
    assert (list(mounts(site)), lost(site)) == (targets, expected)


def test_a_proxy_shares_the_volume_and_a_database_keeps_its_own(tmp_path):
    front = {"image": "nginx", "volumes": ["./files:/srv/files:ro", "./collected:/srv/static:ro"]}
    db = {"image": "postgres:17", "volumes": ["./data:/var/lib/postgresql/data"]}
    files = {"a.py": "MEDIA_ROOT = 'files'\nSTATIC_ROOT = 'collected'", "data/.keep": ""}
    site = project(tmp_path, files, {"front": front, "db": db})
    assert list(mounts(site).values()) == list(mounts(site, "front").values())
    assert mounts(site) == {"/app/files": "dir-files", "/app/collected": "dir-collected"}


@needs_compose
def test_a_job_sets_the_volumes_owner_before_the_service_starts(tmp_path):
    site = Site(tmp_path, CASES / "root-owned-volume")
    theirs = site.by_compose()["services"]
    assert theirs["web"]["depends_on"]["web-owner"]["condition"] == "service_completed_successfully"
    assert theirs["web-owner"]["build"] == theirs["web"]["build"]
    assert mounts(site, "web-owner")["/srv/shop"] == mounts(site)["/srv/shop"] == "dir-shop"
    if not os.getuid():
        (volume := tmp_path / "volume/inner").mkdir(parents=True)
        *shell, script = theirs["web-owner"]["entrypoint"]
        subprocess.run([*shell, script.replace("/srv/shop", str(volume.parent))], check=True)
        assert volume.stat().st_uid == volume.parent.stat().st_uid == 1000


OWNERS = {
    "root": ("", {}, False),
    "a user": ("USER app", {}, True),
    "root again": ("USER app\nUSER root", {}, False),
    "from the Compose file": ("", {"user": "1000:1000"}, True),
    "a prepared folder": ("RUN mkdir uploads && chown app uploads\nUSER app", {}, False),
    "another folder": ("RUN mkdir uploads && chown app logs\nUSER app", {}, True),
}


@pytest.mark.parametrize(("lines", "keys", "has_job"), OWNERS.values(), ids=OWNERS)
def test_only_a_root_owned_volume_of_a_non_root_service_gets_the_owner_job(
    tmp_path, lines, keys, has_job
):
    site = project(tmp_path, {"Dockerfile": IMAGE + lines, "uploads/.keep": ""}, **keys)
    assert ("web-owner" in site.services()) == has_job


def test_pulled_images_can_write_to_their_folders(tmp_path):
    keys = {"user": "1000", "volumes": ["./data:/data"]}
    db = {"image": "postgres:17", "user": "1000", "volumes": ["./db:/var/lib/postgresql/data"]}
    services = Site(tmp_path, {"compose.yml": compose(web=WEB | keys, db=db)}).services()
    assert (set(services), services["db"].get("user")) == ({"web", "web-owner", "db"}, None)


def test_the_project_mount_is_removed_from_a_database(tmp_path):
    site = Site(tmp_path, CASES / "advice-project-mount")
    assert (mounts(site, "db"), site.plan.findings) == ({"/var/lib/postgresql/data": "rows"}, [])


def test_a_folder_in_the_home_directory_becomes_a_volume(tmp_path):
    assert mounts(Site(tmp_path, CASES / "home-path")) == {"/data": "dir-home-shop-data"}


@pytest.mark.parametrize("mount", ["~/.ssh:/root/.ssh", "~/music:/music:ro", "~/a.yml:/a.yml"])
def test_an_input_mount_from_the_home_directory_stays_a_bind_mount(tmp_path, mount):
    site = Site(tmp_path, {"compose.yml": compose(web={**WEB, "volumes": [mount]})})
    assert list(mounts(site).values()) == [mount.partition(":")[0]]


def test_a_network_with_a_dot_in_its_name_gets_a_valid_name(tmp_path):
    stack = Site(tmp_path, CASES / "network-dot").stack()
    assert stack.document["networks"]["shop.inner"]["name"] == "blog_shop-inner"
    assert inventory.check_service_names(parse(stack.document), "blog") == []
