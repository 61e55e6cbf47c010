"""An ordinary application passes the safe defaults in silence."""

import re
import uuid

import pytest

from tests.machines import defaults, growth, notes
from tests.machines.command import warnings_in

pytestmark = pytest.mark.machines

DJANGO_SETTINGS = 'import os\nSECRET_KEY = os.environ["SECRET_KEY"]\n'


def test_an_ordinary_site_is_released_and_rolled_back_without_a_warning(site):
    site.set_up()
    runs = [site.succeed("deploy")]
    site.write("page.txt", "two")
    site.commit("Edit the page")
    runs.append(site.succeed("deploy"))
    assert site.page() == "two"
    assert site.change_nothing("deploy").changed == 0
    runs.append(site.succeed("rollback"))
    assert site.page() == "one"
    assert not [line for run in runs for line in warnings_in(run.everything)]


class Django(defaults.InitSite):
    """Django with `collectstatic` in its start script, uploads, and SQLite in a volume."""

    sources = notes.Notes.sources

    def new_values(self):
        return {"PYTHON_IMAGE": defaults.python_image(), "SECRET_KEY": uuid.uuid4().hex}

    def create(self):
        growth.Repository.create(self)
        notes.start_project(self, DJANGO_SETTINGS)
        # django-admin changes the quotes if black is installed.
        settings = (self.folder / notes.SETTINGS).read_text()
        moved = re.sub(r"BASE_DIR / .db\.sqlite3.", '"/data/db.sqlite3"', settings)
        self.write(notes.SETTINGS, moved)
        self.add_services(web={"volumes": [".:/app", "data:/data"], "env_file": ".env"})


def test_django_with_collectstatic_is_released_three_times_without_a_warning(make_site):
    site = make_site(Django)
    site.set_up()
    for text in ("one", "two", "three"):
        site.write("page.txt", text)
        site.commit("Edit the page")
        run = site.succeed("deploy")
        assert not warnings_in(run.everything)
        assert site.browser().request("/") == text
        site.browser().post("/notes/", text=text)
    assert site.get("/notes/") == {"notes": ["one", "two", "three"]}
