"""A git repository with the small site of molecule/shared/applications, as Compose or stack file.

    site = Site("shop")                    # an earlier test's repository, until `create`
    site.create()
    site.add_services(worker={"image": python_image(), "command": "sleep 3600"})
    site.set_up()                          # runs `init --public`, which needs no machine
    site.succeed("deploy")
    site.upload("/app/var/a.txt", "text")
    site.publish("edition-2")              # commits an edit; status.txt has the status of /
    run = site.run("deploy")               # run.code, run.errors, run.release, run.result
    assert site.files("/app/var") == {"a.txt": "text"}

The projects stay in KEPT, and artifacts/LAB-commands.log has each command's output.
"""

import json
import re
import shutil
import time
import urllib.error
import uuid

import yaml

from tests.machines import growth
from tests.machines.applications import first
from tests.machines.cluster import PROJECT, cluster
from tests.machines.command import KEPT, monsterstack
from tests.machines.terminal import in_terminal

EXAMPLE = PROJECT / "examples/project"
SETTINGS = f"{growth.VARIABLES}/cluster.yml"
START_SECONDS = 5
UPLOADS = {f"{number}.txt": f"upload {number}" for number in range(30)}


def python_image():
    return f"{growth.mirror()}/debian-python:3.13"


def redis_image():
    return f"{growth.mirror()}/debian-redis:8.0"


def response(client, path, body=None, headers=()):
    """Return the status and the text."""
    try:
        return 200, client.request(path, body, headers)
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


class Site(growth.Repository):
    """A laptop's Compose file `file`, with the service web. `page_path` serves `page_file`."""

    sources, file = PROJECT / "molecule/shared/applications/site", "compose.yml"
    page_file, page_path = "page.txt", "/"

    def __init__(self, folder, domain=None):
        """`folder` is a name in KEPT, or a path. The stack's name is the domain's first label."""
        self.node = cluster().managers[0]
        folder = KEPT / cluster().machines.name / self.node.name / folder
        self.stack = domain.partition(".")[0] if domain else folder.name
        self.definition = f"stacks/{self.stack}/definition.yml"
        self.runs = []
        super().__init__(folder, domain)

    def new_values(self):
        return {"STRIPE_KEY": "made-up-test-key"}

    def create(self):
        super().create()
        web = {"build": self.build(), "ports": ["8000:8000"], "env_file": ".env"}
        self.write_document({"services": {"web": web}})

    def build(self, context="."):
        return {"context": context, "args": {"PYTHON_IMAGE": python_image()}}

    def init(self, *options):
        """Run `init`, which may end with errors, and add the lab's key and mirror."""
        host = f"ops@{self.node.address}"
        run = self.run("init", ".", "--host", host, "--domain", self.domain, *options)
        assert (self.folder / growth.VARIABLES).exists(), run.output
        self.edit("inventory/hosts.yml", " m1:", f" {self.node.name}:")
        self.join_lab()
        return run

    def set_up(self, *options):
        """Make the project of a public site."""
        run = self.init("--public", *options)
        assert run.code == 0, run.output
        return run

    def join_lab(self):
        """Add the lab's variables. Projects on one cluster also need the same credentials."""
        variables = self.folder / growth.VARIABLES
        shutil.copytree(cluster().inventory / "group_vars/all", variables / "lab")
        together = {"credentials_dir": str(cluster().credentials)}
        (variables / "together.yml").write_text(json.dumps(together))
        self.commit("Add the server")

    def run(self, *words, env=()):
        self.runs.append(monsterstack(self.folder, *words, env=env, public=False))
        return self.runs[-1]

    def in_terminal(self, *words, answers):
        """Run a command in a terminal. Return the exit code and the output."""
        code, output = in_terminal(self.folder, words, answers, 900)
        return code, output.replace("\r", "")

    def release(self, *words):
        """Run a command that must succeed, and return the outcome of this stack's release."""
        return self.outcome(self.succeed(*words))

    def outcome(self, run):
        """Return this stack's release. The edge's comes before a first one."""
        (own,) = (one for one in run.result["releases"] if one["stack"] == self.stack)
        return own

    def findings(self):
        """Run the doctor, and return its findings."""
        self.run("doctor")
        return json.loads((self.folder / "artifacts/doctor.json").read_text())["findings"]

    def reports(self):
        """Return the text of each file that the commands have left in artifacts/."""
        files = (path for path in (self.folder / "artifacts").rglob("*") if path.is_file())
        return {str(path): path.read_text(errors="replace") for path in files}

    def read(self, name):
        return (self.folder / name).read_text()

    def document(self):
        return yaml.safe_load(self.read(self.file))

    def write_document(self, document):
        self.write(self.file, yaml.safe_dump(document, sort_keys=False))

    def add_services(self, **services):
        """Add services, or keys to a service that exists. Named volumes are declared."""
        document = self.document()
        for name, keys in services.items():
            document["services"].setdefault(name, {}).update(keys)
            for mount in keys.get("volumes", ()):
                if mount[0].isalpha():
                    document.setdefault("volumes", {}).setdefault(mount.partition(":")[0], {})
        self.write_document(document)

    def define(self, **keys):
        """Set keys of definition.yml. None deletes a key."""
        written = yaml.safe_load(self.read(self.definition))["stack_definition"]
        written = {key: value for key, value in (written | keys).items() if value is not None}
        self.write(self.definition, yaml.safe_dump({"stack_definition": written}))

    def publish(self, edition):
        """Commit all edits, with a page that names an edition such as `edition-2`."""
        text = self.read(self.page_file) if (self.folder / self.page_file).exists() else ""
        self.write(self.page_file, re.sub(r"edition-\d+", "", text) + edition)
        self.commit(f"Publish {edition}")

    def browser(self, node=None):
        """Return a stranger's client."""
        ca = cluster().credentials / "edge_ca.pem"
        return self.client(self.domain, (node or self.node).address, ca)

    def link(self):
        """Return a private site's link. This run prints the key, so `runs` does not get it."""
        run = monsterstack(self.folder, "link")
        assert run.code == 0, run.output
        return first(rf"(https://{self.domain}/\?monsterstack-key=\S+)", run.output)

    def guest(self, link):
        """Return a client that has followed the link."""
        client = self.browser()
        response(client, link)
        return client

    def is_marked_private(self):
        return bool(re.search(r"(?m)^\s*private: true", self.read(self.definition)))

    def assert_private(self, *paths):
        for path in ("/", self.page_path, *paths):
            for body in (None, b"name=stranger"):
                status, text = response(self.browser(), path, body)
                assert (status, "edition-" in text) == (503, False), f"{path}: {text}"

    def assert_shows(self, edition, client=None):
        """Assert that the client, by default a stranger, gets this edition."""
        status, text = response(client or self.browser(), self.page_path)
        assert (status, edition in text) == (200, True), text

    def get(self, path):
        return json.loads(self.browser().request(path))

    def page(self):
        return self.get("/")

    def status(self):
        return response(self.browser(), "/")[0]

    def upload(self, path, text):
        self.browser().request(f"/files{path}", text.encode())

    def files(self, folder):
        return self.get(f"/files{folder}")

    def insert(self, database, text):
        self.browser().request(f"/rows{database}", text.encode())

    def rows(self, database):
        return self.get(f"/rows{database}")

    def environment(self):
        return self.get("/environment")

    def tasks(self):
        return cluster().stack_tasks(self.stack)

    def containers(self, service="web"):
        return [container for _node, container in cluster().containers(f"{self.stack}_{service}")]

    def inside(self, service, command):
        """Return a command's output in a service's only container."""
        (container,) = self.containers(service)
        return self.node.run(f"docker exec {container} {command}").strip()

    def remove(self):
        self.succeed("teardown", self.stack, "--volumes", "--yes")

    def fill(self, folder, database):
        """Store UPLOADS and a row. The files of a task's first seconds belong to its start."""
        time.sleep(START_SECONDS)
        for name, text in UPLOADS.items():
            self.upload(f"{folder}/{name}", text)
        self.insert(database, "a row")


class PlainSite(Site):
    """A stack file for `docker stack deploy`, in a project whose definition has only a route."""

    @property
    def file(self):
        return f"stacks/{self.stack}/docker-stack.yml"

    def create(self):
        growth.Repository.create(self)
        web = {"image": "web", "build": self.build("../.."), "env_file": "../../.env"}
        self.write_document({"services": {"web": web}})

    def set_up(self):
        route = {"host": self.domain, "service": "web", "port": 8000}
        self.write(self.definition, yaml.safe_dump({"stack_definition": {"routes": [route]}}))
        self.write(".gitignore", ".env\n/.vault-password\n/artifacts/\n")
        self.write(".dockerignore", ".*\nartifacts\ninventory\nstacks\n")
        self.write(".vault-password", uuid.uuid4().hex)
        shutil.copy(EXAMPLE / "ansible.cfg", self.folder)
        hosts = {"managers": {"hosts": {self.node.name: {"ansible_host": self.node.address}}}}
        self.write("inventory/hosts.yml", yaml.safe_dump(hosts))
        settings = {"project_name": self.stack, "stacks": [self.stack, "edge"]}
        settings |= {"stacks_dir": "stacks", "domain": self.domain}
        self.write(SETTINGS, yaml.safe_dump(settings))
        self.join_lab()
