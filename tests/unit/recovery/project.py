"""A project in a real git repository, and the Context of a run in it without Ansible."""

import os
import subprocess

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.lookup._stack_file import LookupModule
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.releases import Release
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import decode
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import StackConfig
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.context import Context
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import release_source

DIGEST = f"sha256:{'a' * 64}"
OWN = "registry.swarm.internal:5443"
COMPOSE = """\
services:
  web: {build: ., volumes: ['./conf:/conf:ro']}
  db: {image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data']}
volumes: {data: {}}
"""
FILES = {
    "compose.yml": COMPOSE,
    "Dockerfile": "FROM scratch\nCOPY . /app\n",
    ".dockerignore": "/stacks/\ncompose.yml\nconf\nREADME.md\n",
    ".gitignore": ".env\n*.log\n",
    "app.py": "first",
    "conf/site.ini": "first",
    "inventory/hosts.yml": "the old server",
    "stacks/shop/definition.yml": "stack_definition: {dialect: compose,"
    " files: [../../compose.yml]}",
}


def git(folder, *words):
    options = ["user.name=Ann", "user.email=ann@example.org", "protocol.file.allow=always"]
    command = ["git", "-C", folder, *(word for one in options for word in ("-c", one)), *words]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def commit(folder, files, subject="Edit"):
    write(folder, files)
    git(folder, "add", "--all")
    git(folder, "commit", "--allow-empty", "-m", subject)
    return git(folder, "rev-parse", "HEAD")


def stack_file(self, _plugin, /, *terms, **options):
    """Context.lookup, for the only plugin that reading a stack needs."""
    plugin = LookupModule(self._loader, self.values.templar)
    plugin.set_options, plugin.get_option = lambda **_given: None, options.get
    return plugin.run(list(terms), self.values.raw)


def context(**more):
    """Return the context of a run in the working directory."""
    variables = {
        "groups": {"managers": ["m1"]},
        "hostvars": {"m1": {}},
        "inventory_hostname": "m1",
        "inventory_dir": os.path.abspath("inventory"),
        "stacks_dir": "stacks",
        "stacks": ["shop"],
    }
    return Context(DataLoader(), Templar(DataLoader()), variables | more)


def record_options(inputs):
    variables = {"preflight_inputs": {"stacks": {"shop": inputs}}}
    variables |= {"groups": {"managers": []}, "hostvars": {}}
    return release_source.record_options(
        StackConfig("shop", "1"), Comparison(True, [], 0), variables
    )


def released(**more):
    """Return the release that a deploy from the working directory records."""
    inputs = context().as_written()
    assert inputs["errors"] == []
    images = {"web": f"{OWN}/shop/web:1.4@{DIGEST}", "db": f"postgres:17@{DIGEST}"}
    record = {"stack": "shop", "number": 7, "tag": "1.4", "images": images, "with_data": ["db"]}
    return decode(Release, record | record_options(inputs) | more)
