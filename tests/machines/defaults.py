"""The git repositories of the suite defaults: one small site, as Compose file or as stack file.

    site.add_services(worker={"image": python_image(), "command": "sleep 3600"})
    site.set_up()                          # for InitSite this runs `init`; it needs no machine
    site.succeed("deploy")
    site.upload("/app/var/a.txt", "text")
    site.write("page.txt", "two")          # an edit; status.txt has the status of /
    run = site.run("deploy")               # run.code, run.errors, run.release, run.result
    assert site.files("/app/var") == {"a.txt": "text"}

The projects stay in HOME, and artifacts/defaults-commands.log has each command's output.
"""

import json
import shutil
import urllib.error
import uuid

import yaml

from tests.machines import growth
from tests.machines.cluster import PROJECT, cluster, until
from tests.machines.command import KEPT

HOME = KEPT / "defaults"
CREDENTIALS = HOME / "credentials"  # projects on one cluster need the same
EXAMPLE = PROJECT / "examples/project"


def python_image():
    return f"{growth.mirror()}/debian-python:3.13"


def redis_image():
    return f"{growth.mirror()}/debian-redis:8.0"


def ensure_swarm():
    """Let a first project make the machine a swarm with the edge, unless a kept lab has one."""
    node = cluster().managers[0]
    services = node.run("docker service ls --format {{.Name}} 2>/dev/null || true")
    if not ("edge_" in services and (CREDENTIALS / "edge_ca.pem").exists()):
        shutil.rmtree(HOME, ignore_errors=True)
        owner = InitSite("owner")
        owner.set_up()
        owner.succeed("apply")


class Site(growth.Repository):
    """`file` has the service web, which is built from molecule/defaults/application."""

    sources = PROJECT / "molecule/defaults/application"
    file: str

    def __init__(self, stack=None):
        self.stack = stack or f"site{uuid.uuid4().hex[:5]}"
        self.node = cluster().managers[0]
        self.definition = f"stacks/{self.stack}/definition.yml"
        super().__init__(HOME / self.stack)
        self.create()

    def new_values(self):
        return {"STRIPE_KEY": "made-up-test-key"}

    def document(self):
        return yaml.safe_load((self.folder / self.file).read_text())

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

    def _join_lab(self):
        variables = self.folder / growth.VARIABLES
        shutil.copytree(cluster().inventory / "group_vars/all", variables / "lab")
        (variables / "together.yml").write_text(json.dumps({"credentials_dir": str(CREDENTIALS)}))
        self.commit("Add the server")

    def browser(self, node=None):
        return self.client(self.domain, (node or self.node).address, CREDENTIALS / "edge_ca.pem")

    def get(self, path):
        return json.loads(self.browser().request(path))

    def page(self):
        return self.get("/")

    def status(self):
        try:
            self.page()
        except urllib.error.HTTPError as error:
            return error.code
        return 200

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

    def remove(self):
        mine = f"--quiet --filter name={self.stack}"
        self.node.run(f"docker stack rm {self.stack} 2>&1")
        until(lambda: not self.node.run(f"docker ps --all {mine}").strip(), 90, "the removal")
        self.node.run(f"docker volume ls {mine} | xargs --no-run-if-empty docker volume rm")


class InitSite(Site):
    """A laptop's Compose file, around which `set_up` runs `init`."""

    file = "compose.yml"

    def create(self):
        super().create()
        build = {"context": ".", "args": {"PYTHON_IMAGE": python_image()}}
        web = {"build": build, "ports": ["8000:8000"], "env_file": ".env"}
        self.write_document({"services": {"web": web}})

    def set_up(self, *options):
        host = f"ops@{self.node.address}"
        run = self.succeed("init", ".", "--host", host, "--domain", self.domain, *options)
        self._join_lab()
        return run


class PlainSite(Site):
    """A stack file for `docker stack deploy`, in a project whose definition has only a route."""

    def create(self):
        super().create()
        self.file = f"stacks/{self.stack}/docker-stack.yml"
        build = {"context": "../..", "args": {"PYTHON_IMAGE": python_image()}}
        web = {"image": "web", "build": build, "env_file": "../../.env"}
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
        self.write(f"{growth.VARIABLES}/cluster.yml", yaml.safe_dump(settings))
        self._join_lab()
