"""Projects that their frameworks' own generators make, with the default settings.

The lab's machine is slow, so the controller installs and builds. It packs the result into
built.tar.gz, which the project's Dockerfile adds. Each project is made once, in CACHE.
"""

import inspect
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

from lab import build, containers, mirror, recipes
from tests.machines.cluster import PROJECT, run_here
from tests.machines.command import KEPT

CACHE = KEPT / "generated"
# NAME/code has the sources that a build needs, and NAME/docker the Compose file and Dockerfiles.
APPLICATIONS = PROJECT / "molecule/one-server/applications"
VERSIONS = {
    "wagtail": ("wagtail==8.1.1", "django==6.1.4", "gunicorn==27.0.1", "psycopg[binary]==3.3.11"),
    "vite": "create-vite@9.4.2",
    "next": "create-next-app@16.4.3",
}
POSTGRES = """
import os

DATABASES["default"] = {
    "ENGINE": "django.db.backends.postgresql",
    "HOST": "db",
    "NAME": os.environ.get("POSTGRES_DB"),
    "USER": os.environ.get("POSTGRES_USER"),
    "PASSWORD": os.environ.get("POSTGRES_PASSWORD"),
}
INSTALLED_APPS += ["django.contrib.postgres"]
WAGTAILADMIN_BASE_URL = os.environ.get("WAGTAILADMIN_BASE_URL")
"""
PRODUCTION = """
SECRET_KEY = os.environ["DJANGO_SECRET_KEY"]
ALLOWED_HOSTS = os.environ["DJANGO_ALLOWED_HOSTS"].split(",")
"""
ADMIN_LINK = """
const link = `<a id="admin" href="${import.meta.env.VITE_API_URL}/admin/">Log in</a>`
document.body.insertAdjacentHTML('afterbegin', link)
"""


def copy(recipe, folder):
    """Put the project of one of the recipes below into a folder."""
    name = recipe.__name__
    code = APPLICATIONS / name / "code"
    texts = (VERSIONS, POSTGRES, PRODUCTION, ADMIN_LINK, inspect.getsource(recipe))
    key = recipes.digest(texts, recipes.tree_digest(code) if code.exists() else "")

    def make(partial):
        with tempfile.TemporaryDirectory(dir=partial) as scratch:
            recipe(Path(scratch)).rename(partial / "project")

    made = build.made(CACHE / f"{name}-{key}", f"the project of {name}", make)
    shutil.copytree(made / "project", folder, symlinks=True)
    shutil.copytree(APPLICATIONS / name / "docker", folder, dirs_exist_ok=True)


def wagtail(root):
    """`wagtail start`, with PostgreSQL, and Vite's default project in frontend/."""
    packages, project = root / "opt/packages", root / "app"
    _unpack("debian-python:3.13", root)
    pip = (sys.executable, "-m", "pip", "install", "--no-compile", "--only-binary", ":all:")
    _run(root, *pip, "--python-version", "3.13", "--target", packages, *VERSIONS["wagtail"])
    for translation in list(packages.glob("**/locale/*/LC_MESSAGES")):
        if translation.parent.name != "en":
            shutil.rmtree(translation)
    project.mkdir()
    python = "cd /app && export PYTHONPATH=/opt/packages && python3"
    _inside(root, f"{python} -c 'from wagtail.bin.wagtail import main; main()' start gazette .")
    _append(project / "gazette/settings/base.py", POSTGRES)
    _append(project / "gazette/settings/production.py", PRODUCTION)
    _append(project / "requirements.txt", "gunicorn\npsycopg[binary]\n")
    (project / ".gitignore").write_text(".env\n/media/\n/static/\n__pycache__/\n")
    # These commands also compile the modules that the site loads.
    values = "export DJANGO_SECRET_KEY=x DJANGO_ALLOWED_HOSTS=x"
    for command in ("collectstatic --noinput", "check"):
        _inside(
            root, f"{values}; {python} manage.py {command} --settings gazette.settings.production"
        )
    _inside(
        root, f"{python} -m compileall -q /opt/packages/gunicorn /opt/packages/wagtail/migrations"
    )

    frontend = project / "frontend"
    _run(project, "npx", "--yes", VERSIONS["vite"], "frontend", "--no-interactive", "-t", "vanilla")
    _append(frontend / "src/main.js", ADMIN_LINK)
    _run(frontend, "npm", "install")
    options = ("--base", "/app/", "--outDir", root / "site/app")
    _run(frontend, "npx", "vite", "build", *options, VITE_API_URL="__VITE_API_URL__")

    _pack(project, root, "opt/packages", "app/static/staticfiles.json")
    (project / "static").rename(root / "site/static")
    _pack(frontend, root / "site", "app", "static")
    for folder in (frontend / "node_modules", *project.glob("**/__pycache__")):
        shutil.rmtree(folder, ignore_errors=True)
    return project


def nextjs(root):
    """`create-next-app`, with a form and the standalone output that Next.js advises for Docker."""
    project = root / "board"
    _run(root, "npx", "--yes", VERSIONS["next"], "board", "--yes", "--disable-git", "--use-npm")
    shutil.copytree(APPLICATIONS / "nextjs/code", project, dirs_exist_ok=True)
    _replace(project / "next.config.ts", r"/\* config options here \*/", 'output: "standalone",')
    # The build would download these fonts from Google.
    fonts = r"(?s)import \{ Geist.*?;|const geist.*?\}\);|\$\{geist\w+\.variable\} "
    _replace(project / "app/layout.tsx", fonts, "")
    _run(project, "npm", "run", "build")
    standalone = project / ".next/standalone"
    (project / ".next/static").rename(standalone / ".next/static")
    _pack(project, standalone, ".")
    for name in ("node_modules", ".next"):
        shutil.rmtree(project / name)
    return project


def rails(root):
    """`rails new` with a scaffold, from Debian's packages."""
    project = root / "shelf"
    _unpack("library/ruby:3.3-slim", root)
    (root / "usr/local/bin/git").symlink_to("/usr/bin/true")  # the test makes the repository
    # Debian 13 has neither the gems of the asset pipeline nor all tools for development.
    _inside(root, "rails new shelf --skip-bundle --skip-asset-pipeline --skip-javascript")
    _replace(project / "Gemfile", r"(?s)\ngroup :development.*", "")
    (project / "app/assets/stylesheets").rename(project / "public/stylesheets")
    scaffold = "bin/rails generate scaffold book title:string; bin/rails db:migrate"
    _inside(root, f"cd shelf; bundle install --local; {scaffold}; bin/rails tmp:cache:clear")
    _replace(project / "config/routes.rb", r'# root "posts#index"', 'root "books#index"')
    return project


def _run(folder, *words, **variables):
    variables = {**os.environ, "NEXT_TELEMETRY_DISABLED": "1", "CI": "1", **variables}
    done = run_here(words, folder, variables, 3600)
    assert done.returncode == 0, done.stdout


def _unpack(reference, root):
    (image,) = containers.named([reference])
    _run(root, "tar", "--extract", "--numeric-owner", "--file", mirror.parts(image)[1])


def _inside(root, script):
    """Run a script among an unpacked image's files, without a network."""
    clean = ("env", "-i", "PATH=/usr/local/bin:/usr/bin:/usr/sbin", "LANG=C.UTF-8", "HOME=/root")
    _run(root, "unshare", "--net", "chroot", root, *clean, "sh", "-ec", script)


def _pack(project, folder, *names):
    owner = ("--owner=1000", "--group=1000", "--numeric-owner")
    _run(folder, "tar", "--create", "--gzip", *owner, "--file", project / "built.tar.gz", *names)


def _append(file, text):
    file.write_text(file.read_text() + text)


def _replace(file, pattern, new):
    text, count = re.subn(pattern, new, file.read_text())
    assert count, f"{file} does not contain {pattern}"
    file.write_text(text)
