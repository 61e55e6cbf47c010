"""No volume hides a build's new files, and a volume that may hold data stays."""

import io
import subprocess
import tarfile

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.mounts import volume_key
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import image_files
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import hidden_code
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
    dialect,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import volume_commands
from ansible_collections.monsterstack.swarm.tests.unit.dialect import test_images
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_translation import (
    ROUTES,
    read,
    web,
)
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import (
    needs_client,
)

manager = test_images.manager
NEXT = "/app/.next"
KEY = volume_key("web", NEXT)
BUILT = {"build": ".", "volumes": [NEXT]}
OLD, NEW = (f"shop/web:{n}@sha256:{str(n) * 64}" for n in (1, 2))


def translated(folder, files, **definition):
    stack = read(folder, {**files, "Dockerfile": "FROM scratch"}, **definition)
    assert stack.findings == []
    return stack.document


def sources(document):
    services = compose.parse(document).services.items()
    return {name: [volume.source for volume in one.volumes] for name, one in services}


def plan(manager, files, definition=None, **options):
    document = translated(manager.folder, files, routes=ROUTES, **definition or {})
    labels = routes.labels_of("shop", ROUTES)
    given = conversion.completed(document, {}, {}, {}, {}, labels)
    return manager.compare(given, pulls=True, volumes={}, **options)


def warnings(document, running=None, files=()):
    return [one.problem for one in findings(document, running, files)]


def findings(document, running, files, commands=""):
    parsed = compose.parse(document)
    return hidden_code.check(parsed, running or {}, lambda *_: list(files), lambda _: commands)


@pytest.mark.parametrize(
    ("files", "definition", "expected"),
    [
        pytest.param(web(**BUILT), {}, {"web": [""]}, id="built"),
        pytest.param(web(volumes=[NEXT]), {}, {"web": [KEY]}, id="upstream"),
        pytest.param(
            web({"build": "."}, volumes=[NEXT]), {}, {"web": [""], "other": []}, id="shared-image"
        ),
        pytest.param(
            web({"image": "nginx:1", "volumes_from": ["web"]}, **BUILT),
            {},
            {"web": [KEY], "other": [KEY]},
            id="volumes-from",
        ),
        pytest.param(
            web(**BUILT), {"backup": [{"name": f"shop_{KEY}"}]}, {"web": [KEY]}, id="backed-up"
        ),
        pytest.param(web(**BUILT), {"volumes": {KEY: {}}}, {"web": [KEY]}, id="with-settings"),
    ],
)
def test_only_a_built_service_keeps_an_anonymous_volume_anonymous(
    tmp_path, files, definition, expected
):
    assert sources(translated(tmp_path, files, **definition)) == expected


@needs_client
def test_a_new_stack_starts_from_each_image_and_overlaps_its_tasks(manager):
    found = plan(manager, web(image="plain:1", **BUILT))
    assert sources(found.compose) == {"web": [""]}
    assert compose.parse(found.compose).services["web"].update.order == "start-first"
    assert warnings(found.compose) == []


@needs_client
@pytest.mark.parametrize("mode", ["replicated", "replicated-job"])
def test_a_volume_that_the_image_declares_is_kept_without_a_warning(manager, mode):
    body = {"image": "data:1", "build": ".", "volumes": ["/data"], "deploy": {"mode": mode}}
    found = plan(manager, web(**body))
    assert sources(found.compose) == {"web": [volume_key("web", "/data")]}
    assert warnings(found.compose) == []


@needs_client
@pytest.mark.parametrize("known_from", ["record", "node"])
def test_an_existing_volume_stays_as_an_earlier_version_rendered_it(manager, known_from):
    # Earlier versions named the volume as they do for a service without `build`.
    earlier = plan(manager, web(image="plain:1", volumes=[NEXT, "/app/b"])).compose
    names = [f"shop_{key}" for key in earlier["volumes"]] if known_from == "node" else []
    if not names:
        manager.record(earlier)
    files = web(image="plain:1", build=".", volumes=[NEXT, "/app/b"])
    found = plan(manager, files, node_volumes=names)
    assert {**found.compose, dialect.KEY: 0} == {**earlier, dialect.KEY: 0}
    assert len(warnings(found.compose)) == 2


@pytest.mark.parametrize(
    ("mounts", "files", "count"),
    [
        pytest.param(["static:/app/static"], ["/app/static/a.css"], 1, id="changed"),
        pytest.param(["static:/app/static:ro"], ["/app/static/a.css"], 1, id="read-only"),
        pytest.param(["static:/app/static"], [], 0, id="unchanged"),
        pytest.param(["static:/app/static"], ["/app/static2/a.css"], 0, id="beside"),
        pytest.param(["other:/app/static"], ["/app/static/a.css"], 0, id="another-volume"),
        pytest.param(
            ["static:/app/static", "/app/static/js"],
            ["/app/static/js/a.js"],
            0,
            id="renewed-inside",
        ),
    ],
)
def test_a_named_volume_over_changed_files_is_reported(mounts, files, count):
    document = {"services": {"web": {"image": NEW, "volumes": mounts}}}
    document["volumes"] = {"static": None, "other": {}}
    live = {"image": OLD, "digest": OLD[-71:], "volumes": {"/app/static": "shop_static"}}
    found = warnings(document, {"web": live}, files)
    assert len(found) == count
    assert all(files[0] in text for text in found)


@pytest.mark.parametrize(
    ("target", "file", "commands", "levels"),
    [
        ("/app/static", "a.css", "gunicorn shop", ["error"]),
        ("/app/static", "a.css", "python manage.py collectstatic --noinput", []),
        ("/app", "views.py", "python manage.py collectstatic --noinput", ["error"]),
        ("/app/static", "a.css", "cp -a /app/static.built/. /app/static && serve", []),
        ("/app/static", "a.css", 'rsync -a /built/ "$TARGET"', ["warning"]),
        ("/app/node_modules", "a.js", "npm ci", ["warning"]),
        ("/app/data", "a.db", "serve", ["warning"]),
        ("/app/media", "a.png", "serve", ["warning"]),
    ],
)
def test_hidden_files_are_an_error_unless_they_are_data_or_get_renewed(
    target, file, commands, levels
):
    document = {"services": {"web": {"image": NEW, "volumes": [f"files:{target}"]}}}
    document["volumes"] = {"files": None}
    live = {"image": OLD, "digest": OLD[-71:], "volumes": {target: "shop_files"}}
    found = findings(document, {"web": live}, [f"{target}/{file}"], commands)
    assert [one.level for one in found] == levels


def test_the_advised_copy_renews_a_shared_volume_and_keeps_its_other_files(tmp_path):
    volume = tmp_path / "static"
    for name, text in {
        "static/a.css": "old",
        "static/own": "own",
        "static.built/a.css": "new",
    }.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    body = {"image": NEW, "volumes": [f"files:{volume}"]}
    document = {"services": {"web": body, "proxy": body}, "volumes": {"files": None}}
    running = {"web": {"image": OLD, "digest": OLD[-71:], "volumes": {str(volume): "shop_files"}}}
    (found,) = findings(document, running, [f"{volume}/a.css"])
    command = f"{found.remedy.rpartition('with: ')[2]} true"
    subprocess.run(["sh", "-c", command], check=True)
    assert {file.name: file.read_text() for file in volume.iterdir()} == {
        "a.css": "new",
        "own": "own",
    }
    assert not list(findings(document, running, [f"{volume}/a.css"], command))


def test_a_start_script_counts_among_the_commands_for_a_volume(tmp_path):
    files = {
        "compose.yml": "services: {web: {build: .}, other: {image: a, command: rsync}}",
        "Dockerfile": 'FROM python\nCOPY . .\nENTRYPOINT ["./start.sh"]',
        "start.sh": "if true; then\n  ./manage.py collectstatic\nfi\n# cp a b\n",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    config = StackConfig("shop", "1", compose_paths=[str(tmp_path / "compose.yml")])
    services = {"web": {"image": NEW, "volumes": ["static:/s"]}, "other": {"image": "a"}}
    commands = volume_commands.commands_of(config, {"services": services}, "static")
    assert "collectstatic" in commands
    assert "cp a b" not in commands
    assert "rsync" not in commands


class Images:
    """An engine whose containers are their images' names."""

    def __init__(self, **images):
        self.images, self.containers = images, []

    def post(self, _path, body):
        self.containers.append(body["Image"])
        return {"Id": body["Image"]}

    def raw(self, _method, path, _query):
        self.containers.remove(path.split("/")[2])

    def stream(self, path, query, _seconds):
        if query["path"] != "/static/.":
            raise EngineError(404, "")
        data = io.BytesIO()
        with tarfile.open(fileobj=data, mode="w") as archive:
            for name, content in self.images[path.split("/")[2]].items():
                member = tarfile.TarInfo(f"./{name}")
                member.size, member.mtime = len(content), len(path)
                archive.addfile(member, io.BytesIO(content))
        data.seek(0)
        yield from iter(lambda: data.read(777), b"")


def test_only_added_and_edited_files_count_as_changed():
    large = b"x" * 50000
    old = {"same": large, "edited": large + b"1", "removed": b""}
    engine = Images(old=old, newer={"same": large, "edited": large + b"2", "js/added": b""})
    found = image_files.changed(engine, "old", "newer", ["/missing", "/static"])
    assert (found, engine.containers) == (["/static/edited", "/static/js/added"], [])
