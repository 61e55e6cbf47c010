"""A copy of one of molecule/compose/applications, and the command monsterstack in its folder."""

import json
import shutil
import time
import uuid

from tests.machines import applications
from tests.machines.cluster import PROJECT, cluster, note, until
from tests.machines.command import monsterstack

SOURCES = PROJECT / "molecule/compose/applications"
# Each application has a client, and a file that names its edition.
APPLICATIONS = {
    "miniflux": (applications.Miniflux, "miniflux.conf"),
    "wordpress": (applications.WordPress, "docker-compose.yml"),
    "gitea": (applications.Gitea, "compose.yaml"),
}


class Project:
    def __init__(self, name, parent):
        self.name, self.domain, self.folder = name, f"{name}.test", parent / name
        self.client_class, self.edited = APPLICATIONS[name]
        self.edition, self.stored = "edition-1", set()

    def run(self, *words):
        """Run the command with the project's own ansible.cfg, and return its output."""
        run = monsterstack(self.folder, *words)
        note("compose", f"{self.name} {words[0]}", seconds=round(run.seconds))
        assert run.code == 0, run.output
        return run.output

    def init(self):
        lab = cluster().machines
        shutil.copytree(SOURCES / self.name, self.folder)
        (self.folder / ".env").write_text(
            f"REGISTRY={lab.gateway}:{lab.mirror_port}\n"
            f"DB_PASSWORD={uuid.uuid4().hex}\nADMIN_PASSWORD={applications.PASSWORD}\n"
        )
        host = f"ops@{cluster().managers[0].address}"
        self.run("init", ".", "--host", host, "--domain", self.domain)
        variables = self.folder / "inventory/group_vars/all"
        for name in ("lab.yml", "shared"):  # the lab's key and mirror
            (variables / name).symlink_to((cluster().inventory / "group_vars/all" / name).resolve())
        # Projects on one machine need the same credentials.
        together = {"credentials_dir": str(cluster().credentials)}
        (variables / "together.yml").write_text(json.dumps(together))

    def edit(self, edition):
        file = self.folder / self.edited
        file.write_text(file.read_text().replace(self.edition, edition))
        self.edition = edition

    def browser(self):
        """Return a client that is not logged in, once the application responds."""
        ca = cluster().credentials / "edge_ca.pem"
        client = self.client_class(self.domain, cluster().managers[0].address, ca)
        until(lambda: time.sleep(2) or bool(client.request(client.READY)), 600, self.domain)
        return client

    def store(self):
        text = uuid.uuid4().hex
        self.browser().store(text)
        self.stored.add(text)

    def assert_intact(self):
        found, expected = self.browser().read(), (self.edition, self.stored)
        assert self.stored, f"{self.name} has stored nothing"
        assert found == expected, f"{self.name} has {found}, not {expected}"
