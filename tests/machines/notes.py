"""The git repository of the suite data: the project of `django-admin startproject`, with uploads.

All state is in the project's parent folder, so that a single test can run again on a kept lab.
"""

import json
import os
import shutil
import subprocess
import sys

from tests.machines import growth
from tests.machines.cluster import PROJECT, cluster
from tests.machines.command import KEPT

DJANGO = KEPT / "django-5.2.7"
SETTINGS, DEFINITION = "config/settings.py", "stacks/notes/definition.yml"
# The database keeps its default, which is db.sqlite3 beside manage.py.
OWN_SETTINGS = """
DEBUG = False
ALLOWED_HOSTS = [".test"]
INSTALLED_APPS += ["notes"]
ROOT_URLCONF = "notes.urls"
MEDIA_ROOT = BASE_DIR / "media"
STATIC_ROOT = BASE_DIR / "staticfiles"
"""


def start_project(repository, more_settings=""):
    """Run `django-admin startproject` in a repository that has the application's files."""
    if not DJANGO.exists():
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--target", str(DJANGO)]
        subprocess.run([*pip, "django==5.2.7"], check=True)
    command = [sys.executable, "-B", "-m", "django", "startproject", "config", "."]
    env = {**os.environ, "PYTHONPATH": str(DJANGO)}
    subprocess.run(command, cwd=repository.folder, env=env, check=True)
    settings = (repository.folder / SETTINGS).read_text()
    repository.write(SETTINGS, settings + OWN_SETTINGS + more_settings)
    repository.commit("Start the project")


class Notes(growth.Repository):
    """Each write is a row in SQLite and an uploaded file. `stored` has those that have both."""

    stack, sources = "notes", PROJECT / "molecule/data/application"

    def __init__(self, folder=None, domain=None):
        self.node = cluster().managers[0]
        self.home = KEPT / f"{cluster().machines.name}-{self.node.name}"
        super().__init__(folder or self.home / self.stack, domain)
        self._writes = self.home / "writes"

    def new_values(self):
        return {"PYTHON_IMAGE": f"{growth.mirror()}/debian-python:3.13"}

    def create(self):
        super().create()
        start_project(self)

    def init(self):
        return self.run("init", ".", "--host", f"ops@{self.node.address}", "--domain", self.domain)

    def set_up(self):
        """Make and apply the project. Without `.:/app`, nothing tells `init` of any data."""
        shutil.rmtree(self.home, ignore_errors=True)
        self.create()
        self._writes.touch()
        self.edit("compose.yml", "    volumes:\n      - .:/app\n", "")
        run = self.init()
        assert run.code == 0, run.output
        self.edit("inventory/hosts.yml", " m1:", f" {self.node.name}:")
        lab = cluster().inventory / "group_vars/all"
        shutil.copytree(lab, self.folder / growth.VARIABLES / "lab")
        self.commit("Add the server")
        self.succeed("apply")
        shutil.copy(next(self.folder.glob("credentials/**/edge_ca.pem")), self.home)

    def browser(self, node=None):
        return self.client(self.domain, (node or self.node).address, self.home / "edge_ca.pem")

    def page(self):
        return self.browser().request("/").strip()

    def send(self, text, node=None):
        assert json.loads(self.browser(node).post("/notes/", text=text))["id"]

    def stored(self, node=None):
        return set(json.loads(self.browser(node).request("/notes/"))["notes"])

    def tasks(self):
        return cluster().stack_tasks(self.stack)

    def doctor(self):
        """Return the doctor's findings."""
        self.run("doctor")
        return json.loads((self.folder / "artifacts/doctor.json").read_text())["findings"]
