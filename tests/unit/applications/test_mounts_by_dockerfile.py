"""The Dockerfile says which mounts are sources. Data stays, and each remedy leads to a site."""

import json
import re
import shutil

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.model import (
    Application,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import compose_project
from tests.unit.applications.test_init_for_servers import OVERRIDE, WEB, Site, compose
from tests.unit.applications.test_init_keeps_data import IMAGE, lost, mounts, project
from tests.unit.applications.test_later_mounts import CASES, set_mounts
from tests.unit.scaffold.test_compose_project import write as write_plan
from tests.unit.stackfile.test_stack_folders import write

GALLERY = "./gallery:/app/gallery"
CODE = {"gallery/views/main.py": "1"}
LARGE = "a" * 1_100_000
WHOLE = {"/app/gallery": "dir-gallery"}
PHOTOS = {"/app/gallery/photos": "dir-gallery-photos"}


def volumes(site):
    return {target: name for target, name in mounts(site).items() if name != "config"}


def edit(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def test_a_folder_that_the_image_has_is_left_out_under_any_name(tmp_path):
    write(tmp_path, {"gallery/banner.gif": LARGE})
    site = Site(tmp_path, CASES / "large-file-among-sources")
    assert (mounts(site), site.findings()) == ({}, [])


# Each row has files, and the volumes of a service that mounts ./gallery.
FOLDERS = {
    "code": (CODE, {}),
    "no code": ({"gallery/a.png": "a", "gallery/tidy.sh": "a"}, WHOLE),
    "an uploaded script": ({".gitignore": "gallery/*", "gallery/a.js": "a"}, WHOLE),
    "not copied": (CODE | {"Dockerfile": IMAGE.replace(". .", "main.py .")}, WHOLE),
    "copied elsewhere": (CODE | {"Dockerfile": IMAGE.replace(". .", ". /opt")}, WHOLE),
    "excluded": (CODE | {".dockerignore": "gallery"}, WHOLE),
    "an ignored folder": (CODE | {".gitignore": "photos", "gallery/photos/a.png": "a"}, PHOTOS),
    "ignored files in a folder": (
        CODE | {".gitignore": "*.png", "gallery/photos/a.png": "a"},
        PHOTOS,
    ),
    "ignored files among code": (CODE | {".gitignore": "*.png", "gallery/a.png": "a"}, WHOLE),
    "generated files": (
        CODE
        | {".gitignore": "*.mo\ngen", "gallery/a.po": "a", "gallery/a.mo": "a"}
        | {"gallery/gen/a.py": "a", "gallery/gen/a.json": "a"},
        {},
    ),
    "a setting outside": (CODE | {"a.py": "MEDIA_ROOT = BASE_DIR / 'gallery' / 'photos'"}, PHOTOS),
    "uploads beside code": (CODE | {"a.py": "MEDIA_ROOT = BASE_DIR / 'gallery'"}, WHOLE),
    "a database": (CODE | {"gallery/rows": "SQLite format 3\0"}, WHOLE),
    "a future database": (CODE | {"a.py": "sqlite3.connect('gallery/rows.db')"}, WHOLE),
}


@pytest.mark.parametrize(("files", "expected"), FOLDERS.values(), ids=FOLDERS)
def test_only_sources_are_left_out_and_their_data_is_kept(tmp_path, files, expected):
    site = project(tmp_path, files, volumes=[GALLERY])
    assert (volumes(site), lost(site)) == (expected, [])


def test_a_clone_without_the_data_keeps_the_mount(tmp_path):
    site = project(tmp_path, CODE | {"gallery/rows": "SQLite format 3\0"}, volumes=[GALLERY])
    (tmp_path / "gallery/rows").unlink()
    assert volumes(site) == WHOLE


def test_a_later_mount_of_sources_is_left_out(tmp_path):
    site = project(tmp_path, CODE)
    set_mounts(site, GALLERY)
    assert mounts(site) == {}


def test_a_folder_of_code_keeps_its_volume_once_the_override_file_lists_it(tmp_path):
    site = project(tmp_path, CODE, volumes=[GALLERY])
    kept = {"services": {"web": {"volumes": ["dir-gallery:/app/gallery"]}}}
    kept["volumes"] = {"dir-gallery": {"name": "blog_dir-gallery"}}
    (tmp_path / OVERRIDE).write_text(json.dumps(kept))
    assert volumes(site) == WHOLE


def test_a_large_folder_without_code_comes_from_the_image_once_it_is_read_only(tmp_path):
    write(tmp_path, {"gallery/film.mp4": LARGE})
    with pytest.raises(ValueError, match="If it only reads there, add :ro"):
        project(tmp_path, {}, volumes=[GALLERY])
    assert mounts(project(tmp_path, {}, volumes=[f"{GALLERY}:ro"])) == {}


def test_a_large_file_that_the_image_lacks_is_not_left_out(tmp_path):
    files = {"gallery/film.mp4": LARGE, ".dockerignore": "**/*.mp4"}
    with pytest.raises(ValueError, match="too large to be carried"):
        project(tmp_path, files, volumes=[f"{GALLERY}:ro"])


def test_the_remedies_for_a_development_setup_give_each_image_the_code(tmp_path):
    site = Site(tmp_path, CASES / "sources-only-mounted")
    assert all("a set-up for development" in one.problem for one in site.plan.findings)
    php, front = (re.findall("`(.*?)`", one.remedy) for one in site.plan.findings)
    build, copy, old, new = php
    edit(tmp_path / "compose.yml", "build: ops/php", build)
    edit(tmp_path / "ops/php/Dockerfile", f"COPY {old}", f"{copy}\nCOPY {new}")
    *lines, _key, build = front
    (tmp_path / "front.Dockerfile").write_text("\n".join(lines))
    edit(tmp_path / "compose.yml", "image: nginx:1.29", build)
    (tmp_path / OVERRIDE).unlink()
    write_plan(tmp_path, again := compose_project.existing(tmp_path, "blog"))
    assert (again.findings, site.findings()) == ([], [])
    assert mounts(site, "front") == {"/etc/nginx/conf.d/default.conf": "config"}
    assert "/credentials/" in "/".join(again.docker_ignored[tmp_path / ".dockerignore"]) + "/"
    for service in Application([tmp_path / "compose.yml"]).services.values():
        assert service.built.places_of("web/index.php") == ["/site/web/index.php"]
        assert all((service.context / source).exists() for source in service.built.sources)


def test_the_remedy_for_a_written_file_mounts_it_writable_and_hides_no_code(tmp_path):
    site = Site(tmp_path, CASES / "written-env-file")
    (found,) = (one for one in site.stack().remarks if one.rule == "bind-written")
    (entry,) = re.findall("`(.*?)`", found.remedy)
    (tmp_path / OVERRIDE).write_text(compose(web={"volumes": [entry]}))
    stack = site.stack()
    web = stack.document["services"]["web"]
    assert web["volumes"] == [{"type": "bind", "source": "/srv/blog/.env", "target": "/srv/.env"}]
    assert (web.get("configs"), [one for one in stack.remarks if one.level != "notice"]) == (
        None,
        [],
    )


def test_init_advises_build_for_an_unused_dockerfile(tmp_path):
    (found,) = Site(tmp_path, CASES / "image-without-build").plan.findings
    (line,) = re.findall("`(.*?)`", found.remedy)
    shutil.rmtree(tmp_path)
    shutil.copytree(CASES / "image-without-build", tmp_path)
    edit(tmp_path / "compose.yml", "    ports", f"    {line}\n    ports")
    site = Site(tmp_path, {})
    assert (site.plan.findings, list(site.stack().builds)) == ([], ["web"])


@pytest.mark.parametrize(
    "services",
    [
        {"web": WEB | {"image": "python:3"}},
        {"web": WEB | {"image": "registry.example.com/shop:1"}},
        {"web": WEB, "tests": {"build": ".", "profiles": ["test"]}},
    ],
    ids=["the Dockerfile's base", "a registry's image", "a used Dockerfile"],
)
def test_init_does_not_advise_build_for_an_image_from_elsewhere(tmp_path, services):
    site = Site(tmp_path, {"compose.yml": compose(**services), "Dockerfile": IMAGE})
    assert site.plan.findings == []
