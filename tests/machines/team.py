"""The repositories of the suite pipeline. Each has its own credentials, as on a user's computer."""

import json
import shutil

import yaml

from tests.machines.cluster import cluster, environment, run_here
from tests.machines.growth import VARIABLES
from tests.machines.site import EXAMPLE, Site, python_image

SECRET_KEY = "the-secret-key-of-the-first-release"
HOOK_PORT, HOOK_PATH = 9099, "/hook-secret"
UPLOADS = {"a.txt": "production's upload"}


class Project(Site):
    def browser(self, node=None):
        """Return a client that trusts only the CA of the cluster's owner."""
        ca = Shop("shop").folder / "credentials/edge_ca.pem"
        return self.client(self.domain, (node or self.node).address, ca)


class Shop(Project):
    """The small site, with a volume and a pipeline. This project owns the cluster."""

    def new_values(self):
        return {"SECRET_KEY": SECRET_KEY, **super().new_values()}

    def create(self):
        super().create()
        self.add_services(web={"volumes": ["data:/data"]})
        self.publish("edition-1")

    def join_lab(self):
        """Add the lab's key and mirror, and a webhook. The project keeps its own known_hosts."""
        lab, variables = cluster().machines, self.folder / VARIABLES
        for name in ("lab.yml", "shared/swarm.yml"):
            shutil.copy(cluster().inventory / "group_vars/all" / name, variables)
        settings = {
            "ansible_ssh_private_key_file": str(lab.run_dir / "ssh/id_ed25519"),
            "notifications": [{"webhook": f"http://{lab.host_address}:{HOOK_PORT}{HOOK_PATH}"}],
        }
        self.write(f"{VARIABLES}/team.yml", yaml.safe_dump(settings))
        for name in (".gitignore", ".dockerignore"):
            self.write(name, f"{self.read(name)}/.gitlab-ci-local\n")
        self.commit("Add the server")

    def instance(self, domain):
        """Return staging or a preview, whose stack has the name of the domain's first label."""
        return Shop(self.folder, domain)

    def write_vault(self, **values):
        file = f"{VARIABLES}/vault.yml"
        self.write(file, yaml.safe_dump(values))
        done = run_here(
            ["ansible-vault", "encrypt", file], self.folder, environment(self.folder), 60
        )
        assert done.returncode == 0, done.stdout

    def image(self):
        return cluster().service(f"{self.stack}_web")["TaskTemplate"]["ContainerSpec"]["Image"]

    def registry_login(self, address):
        """Return the login that the node keeps for a registry, in Base64."""
        return json.loads(self.node.run("cat /root/.docker/config.json"))["auths"][address]["auth"]


class Blog(Project):
    """The example application of `init`, in a repository of its own."""

    sources = EXAMPLE / "app"

    def create(self):
        super().create()
        compose = (EXAMPLE / self.file).read_text().replace("context: app", "context: .")
        self.write(self.file, compose.replace("shop", self.stack))
        self.commit("Write the Compose file")

    def new_values(self):
        return {"PYTHON_IMAGE": python_image()}

    def page(self):
        return self.browser().request("/").partition(",")[0]
