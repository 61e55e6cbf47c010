"""The projects of the suite one-server that are not the small site, and its shared steps."""

import shutil
import sqlite3
import uuid
from contextlib import closing
from urllib.parse import urlsplit

from tests.machines import applications, generated, growth
from tests.machines.chromium import chromium
from tests.machines.cluster import PROJECT, until
from tests.machines.site import Site

# A release watches new tasks for 15 s by default.
SHORT_WATCH = {"update_config": {"monitor": "1s"}}


def write_local_database(site):
    """Give the laptop a database in ./data, which git ignores. Return the folder."""
    folder = (site.folder / site.file).parent / "data"
    folder.mkdir()
    with closing(sqlite3.connect(folder / "shop.db")) as database, database:
        database.execute("CREATE TABLE notes AS SELECT 'from the laptop' AS text")
    site.write(".gitignore", site.read(".gitignore") + "data/\n")
    return folder


class WordPress(Site):
    sources, file = PROJECT / "molecule/shared/applications/wordpress", "docker-compose.yml"
    client = applications.WordPress

    def new_values(self):
        passwords = {name: uuid.uuid4().hex for name in ("DB_PASSWORD", "ADMIN_PASSWORD")}
        return {"REGISTRY": growth.mirror(), **passwords}

    def create(self):
        growth.Repository.create(self)


class Generated(Site):
    """The project of `recipe`, with the .env of its developer."""

    page_file, page_path = "public/edition.txt", "/edition.txt"

    def create(self):
        generated.copy(self.recipe, self.folder)
        values = {"REGISTRY": growth.mirror(), **self.new_values()}
        self.write(".env", "".join(f"{name}={text}\n" for name, text in values.items()))
        self.git("init", "--initial-branch=main")
        self.publish("edition-1")

    def new_values(self):
        return {}

    def submit_form(self, link):
        """Follow the link in Chromium, and submit the application's form."""
        with chromium(self.domain, self.node.address) as browser:
            browser.visit(link)
            assert urlsplit(browser.url())[1:4] == (self.domain, "/", "")
            self.fill_in(browser)


class Wagtail(Generated):
    recipe = staticmethod(generated.wagtail)
    page_file, page_path = "home/templates/home/welcome_page.html", "/"
    UPLOAD = "media/original_images/laptop-test.png"

    def new_values(self):
        return {
            "DJANGO_SETTINGS_MODULE": "gazette.settings.dev",
            "DJANGO_SECRET_KEY": "only-for-the-laptop",
            "DJANGO_ALLOWED_HOSTS": "localhost,127.0.0.1",
            "WAGTAILADMIN_BASE_URL": "http://localhost:8080",
            "VITE_API_URL": "http://localhost:8080",
            **dict.fromkeys(("POSTGRES_DB", "POSTGRES_USER", "POSTGRES_PASSWORD"), "gazette"),
        }

    def create(self):
        super().create()
        shutil.copy(self.folder / ".env", self.folder / ".env.example")
        self.commit("Add an example of .env")
        (self.folder / self.UPLOAD).parent.mkdir(parents=True)
        shutil.copy(self.folder / "frontend/src/assets/hero.png", self.folder / self.UPLOAD)

    def fill_in(self, browser):
        password = f"DJANGO_SUPERUSER_PASSWORD={applications.PASSWORD}"
        account = ("--noinput", "--username", applications.USER, "--email", "owner@example.com")
        create = ("env", password, "python", "manage.py", "createsuperuser", *account)
        self.succeed("exec", "web", "--", *create)
        browser.visit(f"https://{self.domain}/app/")
        browser.click("#admin")  # Vite's script makes this link from VITE_API_URL
        browser.type("#id_username", applications.USER)
        browser.type("#id_password", applications.PASSWORD)
        browser.click("button[type=submit]")
        until(lambda: browser.url() == f"https://{self.domain}/admin/", 180, "the dashboard")
        browser.wait_for("1 Page")


class Next(Generated):
    recipe = staticmethod(generated.nextjs)

    def fill_in(self, browser):
        browser.visit(f"https://{self.domain}/form")
        browser.type("input[name=name]", "Ann")
        browser.click("button[type=submit]")
        browser.wait_for("The server greets Ann")
        assert browser.errors() == []


class Rails(Generated):
    recipe = staticmethod(generated.rails)

    def new_values(self):
        return {"RAILS_MASTER_KEY": (self.folder / "config/master.key").read_text()}

    def fill_in(self, browser):
        browser.visit(f"https://{self.domain}/books/new")
        browser.type("#book_title", "Emma")
        browser.click("input[type=submit]")
        browser.wait_for("Book was successfully created.")
