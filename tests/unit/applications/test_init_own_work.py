"""init objects to nothing that it wrote, and one readable job sets each volume's owner."""

import os
import shutil
import subprocess

import pytest
import yaml

from tests.unit.applications.test_init_for_servers import OVERRIDE, Site, compose
from tests.unit.applications.test_init_keeps_data import IMAGE, project
from tests.unit.applications.test_later_mounts import CASES, commit
from tests.unit.dialect.test_compose_cases import INIT, command
from tests.unit.dialect.test_safe_stacks import describe
from tests.unit.oracles import needs_compose
from tests.unit.stackfile.test_stack_folders import write

PYTHON = {"build": ".", "env_file": ".env", "volumes": [".:/app"], "depends_on": ["db"]}
WAGTAIL = {
    "compose.yml": compose(
        ["rows"],
        db={
            "image": "postgres:17",
            "env_file": ".env",
            "ports": ["5432:5432"],
            "volumes": ["rows:/var/lib/postgresql/data"],
        },
        web=PYTHON | {"ports": ["8000:8000"]},
        worker=PYTHON | {"command": "python manage.py db_worker"},
        frontend={
            "build": {"context": "frontend", "args": {"VITE_API_URL": "${VITE_API_URL}"}},
            "ports": ["8080:80"],
            "volumes": ["./media:/srv/media:ro"],
            "depends_on": ["web"],
        },
    ),
    "Dockerfile": """\
FROM python:3.15-slim AS builder
RUN apt-get update && apt-get install --yes build-essential libpq-dev
COPY requirements.txt /
RUN python -m venv /opt/venv && /opt/venv/bin/pip install -r /requirements.txt
FROM python:3.15-slim
RUN useradd wagtail
EXPOSE 8000
COPY --from=builder /opt/venv /opt/venv
WORKDIR /app
RUN chown wagtail:wagtail /app
COPY --chown=wagtail:wagtail . .
USER wagtail
RUN python manage.py collectstatic --noinput --clear
CMD set -xe; python manage.py migrate --noinput; gunicorn gazette.wsgi:application
""",
    ".dockerignore": "/media/\n/static/\n*.sqlite3\n",
    ".gitignore": ".env\n/media/\n",
    ".env": """\
POSTGRES_PASSWORD=q8Jd02mVxk4TzLw7
DJANGO_ALLOWED_HOSTS=localhost,127.0.0.1
WAGTAILADMIN_BASE_URL=http://localhost:8080
VITE_API_URL=http://localhost:8080/api
""",
    "requirements.txt": "wagtail\ngunicorn\npsycopg\n",
    "manage.py": "",
    "gazette/settings/base.py": 'import psycopg\nMEDIA_ROOT = BASE_DIR / "media"\n',
    "media/original_images/test.png": "a picture",
    "frontend/Dockerfile": """\
FROM node:26 AS build
WORKDIR /src
COPY . .
ARG VITE_API_URL
RUN npm ci && npm run build
FROM nginx:1.29
COPY nginx.conf /etc/nginx/conf.d/default.conf
COPY --from=build /src/dist /usr/share/nginx/html
""",
    "frontend/package.json": '{"scripts": {"build": "vite build"}, "dependencies": {"vite": "*"}}',
    "frontend/src/main.js": "fetch(import.meta.env.VITE_API_URL)\n",
    "frontend/nginx.conf": """\
server {
    listen 80;
    location /media/ { alias /srv/media/; }
    location /api/ { proxy_pass http://web:8000; proxy_set_header Host $host; }
}
""",
}
AS_USER = {"Dockerfile": f"{IMAGE}USER 1000\n", "uploads/.keep": ""}


def jobs(site):
    return [name for name in site.services() if name.endswith("-owner")]


def built(site):
    described = describe(site.home, {"dialect": "compose", "files": site.files})
    return described.definition.build, [one for one in described.remarks if one.rule == "env-built"]


def test_init_of_wagtail_with_vite_ends_without_an_error_or_a_warning(tmp_path):
    write(folder := tmp_path / "gazette", WAGTAIL)
    commit(folder)
    done = command(folder, *INIT, "root@127.0.0.1:2", "--expose", "frontend:80=site")
    assert (done.returncode, "no errors, 0 warnings" in done.stdout) == (0, True), done.stdout
    assert "[WARNING]" not in done.stdout


def test_one_job_serves_all_services_of_a_volume_and_only_its_mount_copies(tmp_path):
    site = Site(tmp_path, WAGTAIL, expose=["frontend:80=site"])
    services = site.services()
    options = {
        name: mount.get("volume")
        for name, body in services.items()
        for mount in body["volumes"]
        if mount["source"] == "dir-media"
    }
    stays = {"nocopy": True}
    assert options == {"web": stays, "worker": stays, "frontend": stays, "web-owner": None}
    text = (tmp_path / OVERRIDE).read_text()
    written = yaml.safe_load(text)["services"]
    assert [list(written[name]["depends_on"]) for name in ("web", "worker")] == [["web-owner"]] * 2
    assert max(map(len, text.splitlines())) <= 100


@needs_compose
@pytest.mark.skipif(bool(os.getuid()), reason="only root can change a file's owner")
@pytest.mark.parametrize(("user", "number"), [("1000:1000", 1000), ("nobody", 65534)])
def test_the_job_sets_the_owner_once_and_leaves_no_file(tmp_path, user, number):
    site = project(tmp_path / "shop", AS_USER, user=user)
    *shell, script = site.by_compose()["services"]["web-owner"]["entrypoint"]
    write(volume := tmp_path / "volume", {"a/old.png": "imported"})
    os.chown(volume, 501, 501)
    job = [*shell, script.replace("/app/uploads", str(volume))]
    subprocess.run(job, check=True)
    (volume / "new.png").touch()
    subprocess.run(job, check=True)
    owners = {path.name: path.stat().st_uid for path in (volume, *volume.rglob("*"))}
    assert owners == {"volume": number, "a": number, "old.png": number, "new.png": 0}


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({"volumes": ["./data:/data"]}, ["web-owner"]),
        ({"volumes": ["./data:/data"], "user": "2000"}, ["other-owner", "web-owner"]),
        ({"volumes": ["./data:/app/uploads"]}, ["other-owner", "web-owner"]),
        ({"volumes": [".:/app"], "user": "2000"}, ["web-owner"]),
    ],
    ids=["the same user", "another user", "the same target", "the same volume"],
)
def test_each_volume_is_in_one_job(tmp_path, keys, expected):
    site = project(tmp_path, AS_USER, {"other": {"build": ".", **keys}})
    services = site.services()
    volumes = [mount["source"] for name in jobs(site) for mount in services[name]["volumes"]]
    assert (sorted(jobs(site)), len(volumes)) == (expected, len(set(volumes)))


def test_the_job_shares_a_build_whose_argument_init_changed(tmp_path):
    build = {"context": ".", "args": {"SITE_URL": "http://localhost:81"}}
    site = project(tmp_path, AS_USER, build=build)
    builds = site.stack().builds
    assert builds["web-owner"] == builds["web"]
    assert (builds["web"]["args"], site.warnings()) == ({"SITE_URL": "https://blog.test"}, [])


def test_the_job_needs_no_env_file_and_its_image_gets_none(tmp_path):
    builds, findings = built(Site(tmp_path, CASES / "owner-job-rejected"))
    assert (builds["api-owner"]["withheld"], findings) == (["conf/.env"], [])


def test_a_job_of_version_2_0_gets_no_finding_and_changes_no_mount(tmp_path):
    shutil.copytree(CASES / "owner-job-rejected", tmp_path, dirs_exist_ok=True)
    site = Site(tmp_path, {".env": "APP_URL=http://localhost:8000", ".dockerignore": ""})
    script = (
        "{ test -e /srv/files/.owner || { chown -Rf runner /srv/files; chown runner /srv/files "
        "&& touch /srv/files/.owner; }; }"
    )
    job = {"build": ".", "entrypoint": ["sh", "-c", script], "volumes": ["./files:/srv/files"]}
    (tmp_path / OVERRIDE).write_text(compose(**{"api-owner": job}))
    assert [one for one in (*site.findings(), *built(site)[1]) if "api-owner" in str(one)] == []
    assert "nocopy" not in str(site.services())
