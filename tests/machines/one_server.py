"""The git repositories of the suite one-server, and the visitors of their sites.

The projects stay in HOME, and artifacts/one-server-commands.log has each command's output.
"""

import json
import re
import shutil
import urllib.error
import uuid
from urllib.parse import urlsplit

from tests.machines import applications, defaults, generated, growth
from tests.machines.chromium import chromium
from tests.machines.cluster import cluster, until
from tests.machines.command import KEPT, monsterstack
from tests.machines.terminal import in_terminal

HOME = KEPT / "one-server"
CREDENTIALS = HOME / "credentials"  # projects on one cluster need the same


def ensure_swarm():
    """Let a first project make the machine a swarm with the edge, unless a kept lab has one."""
    services = cluster().managers[0].run("docker service ls --format {{.Name}} 2>/dev/null || true")
    if not ("edge_" in services and (CREDENTIALS / "edge_ca.pem").exists()):
        shutil.rmtree(HOME, ignore_errors=True)
        owner = Plain("owner")
        owner.init()
        owner.succeed("apply")


class Site(growth.Repository):
    """An application on a laptop. `page_file` is served at `page_path`."""

    page_file, page_path = "public/edition.txt", "/edition.txt"
    remove = defaults.Site.remove

    def __init__(self, stack=None):
        self.stack = stack or f"{type(self).__name__.lower()}{uuid.uuid4().hex[:4]}"
        self.node = cluster().managers[0]
        self.definition = f"stacks/{self.stack}/definition.yml"
        self.runs = []
        super().__init__(HOME / self.stack)
        self.create()

    def run(self, *words, env=()):
        self.runs.append(monsterstack(self.folder, *words, env=env, public=False))
        return self.runs[-1]

    def in_terminal(self, *words, answers):
        """Run a command in a terminal. Return the exit code and the output."""
        code, output = in_terminal(self.folder, words, answers, 2400)
        return code, output.replace("\r", "")

    def release(self, *words):
        """Run a command that must succeed, and return the outcome of this stack's release."""
        return self.outcome(self.succeed(*words))

    def outcome(self, run):
        (own,) = (one for one in run.result["releases"] if one["stack"] == self.stack)
        return own

    def init(self, *options):
        """Run `init`, which may end with errors, and add the lab's key and mirror."""
        host = f"ops@{self.node.address}"
        run = self.run("init", ".", "--host", host, "--domain", self.domain, *options)
        variables = self.folder / growth.VARIABLES
        assert variables.exists(), run.output
        shutil.copytree(cluster().inventory / "group_vars/all", variables / "lab")
        (variables / "together.yml").write_text(json.dumps({"credentials_dir": str(CREDENTIALS)}))
        self.commit("Add the server")
        return run

    def publish(self, edition):
        file = self.folder / self.page_file
        text = re.sub(r"edition-\d+", "", file.read_text()) if file.exists() else ""
        file.write_text(text + edition)
        self.commit(f"Publish {edition}")

    def link(self):
        run = monsterstack(self.folder, "link")
        assert run.code == 0, run.output
        return applications.first(rf"(https://{self.domain}/\?monsterstack-key=\S+)", run.output)

    def is_marked(self):
        return bool(
            re.search(r"(?m)^\s*private: true", (self.folder / self.definition).read_text())
        )

    def stranger(self):
        return applications.Browser(self.domain, self.node.address, CREDENTIALS / "edge_ca.pem")

    def guest(self):
        """Return a client that has followed the link."""
        client = self.stranger()
        response(client, self.link())
        return client

    def assert_private(self, *paths):
        for path in ("/", self.page_path, *paths):
            for body in (None, b"name=stranger"):
                status, text = response(self.stranger(), path, body)
                assert (status, "edition-" in text) == (503, False), f"{path}: {text}"

    def assert_shows(self, edition, client=None):
        """Assert that the client, by default a stranger, gets this edition."""
        status, text = response(client or self.stranger(), self.page_path)
        assert (status, edition in text) == (200, True), text

    def submit_form(self):
        """Follow the link in Chromium, and submit the application's form."""
        with chromium(self.domain, self.node.address) as browser:
            browser.visit(self.link())
            assert urlsplit(browser.url())[1:4] == (self.domain, "/", "")
            self.fill_in(browser)


def response(client, path, body=None, headers=()):
    """Return the status and the text."""
    try:
        return 200, client.request(path, body, headers)
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


class Plain(Site):
    """The small site of the suite defaults, whose releases take the least time."""

    sources, page_file, page_path = defaults.Site.sources, "page.txt", "/"

    def new_values(self):
        return {}

    def create(self):
        super().create()
        build = {"context": ".", "args": {"PYTHON_IMAGE": defaults.python_image()}}
        web = {"build": build, "ports": ["8000:8000"]}
        self.write("compose.yml", json.dumps({"services": {"web": web}}))
        self.publish("edition-1")


class WordPress(Site):
    sources, new_values = growth.Blog.sources, growth.Blog.new_values


class Generated(Site):
    """The project of `recipe`, with the .env of its developer."""

    def create(self):
        generated.copy(self.recipe, self.folder)
        values = {"REGISTRY": growth.mirror(), **self.new_values()}
        self.write(".env", "".join(f"{name}={text}\n" for name, text in values.items()))
        self.git("init", "--initial-branch=main")
        self.publish("edition-1")

    def new_values(self):
        return {}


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
