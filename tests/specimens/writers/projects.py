"""The files of a controller and a project: credentials, definitions, vaults and Compose files."""

import importlib
import json
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

TARGET, WORK, OLD = Path(sys.argv[1]), Path(tempfile.mkdtemp()), Path.cwd()
HOSTS = "managers: {hosts: {m1: {ansible_connection: local}}}\n"
COMPOSE = """\
services:
  web:
    image: web:1
    volumes: [uploads:/app/uploads, /app/anonymous]
  db:
    image: postgres:17
    environment: {POSTGRES_PASSWORD: made-up}
  wiki:
    image: wiki:1
volumes:
  uploads: {}
"""


def old(name):
    return importlib.import_module(f"ansible_collections.monsterstack.swarm.plugins.{name}")


def write(files):
    for name, text in files.items():
        (WORK / name).parent.mkdir(parents=True, exist_ok=True)
        (WORK / name).write_text(text)


def play(*words):
    inventory = WORK / "inventory/prod/hosts.yml"
    environment = {**os.environ, "ANSIBLE_CONFIG": str(OLD / "ansible.cfg")}
    command = ["ansible-playbook", "-i", inventory, *words]
    subprocess.run(command, cwd=WORK, env=environment, stdin=subprocess.DEVNULL, check=True)


def keep(name, folder, *members):
    subprocess.run(["tar", "-czf", TARGET / name, "-C", folder, *members], check=True)


def credentials():
    """The lookups and the role registry make the files; secrets.json has their names in Swarm."""
    names = """{{ {'monsterstack': secret | monsterstack.swarm.secret_names(__stack, __secret_key),
      'registry': __registry_secret_names} | to_nice_json }}"""
    role = {"name": "monsterstack.swarm.registry", "tasks_from": "certificate.yml"}
    tasks = [
        {"ansible.builtin.import_role": role},
        {"ansible.builtin.copy": {"content": names + "\n", "dest": str(TARGET / "secrets.json")}},
    ]
    files = [str(OLD / "playbooks/vars/common.yml"), str(OLD / "stacks/monsterstack/stack.yml")]
    variables = {"registry_credentials_dir": "{{ credentials_folder }}"}
    variables["ansible_python_interpreter"] = sys.executable
    plays = {"hosts": "m1", "gather_facts": False, "vars_files": files, "vars": variables}
    write({"inventory/prod/hosts.yml": HOSTS, "play.yml": json.dumps([plays | {"tasks": tasks}])})
    play("play.yml")
    keep("credentials.tar.gz", WORK / "inventory/credentials/prod", ".")


def definition():
    """A user's stack began as a copy of the bundled one."""
    keep("project.tar.gz", OLD, "stacks/monsterstack")


def exported(files):
    write({"inventory/prod/hosts.yml": HOSTS, "password": "made-up\n", **files})
    with tarfile.open(TARGET.parent / "format-1/credentials.tar.gz") as tar:
        tar.extractall(WORK / "inventory/credentials/prod", filter="data")
    play(OLD / "playbooks/export_credentials.yml", "--vault-password-file=password")
    shutil.rmtree(WORK / "inventory/credentials")


def vault():
    exported({"inventory/prod/group_vars/all/stacks.yml": "stacks: [monsterstack]\n"})
    keep("project.tar.gz", WORK, "inventory", "password")


def env_files():
    """The project is kept as a clone has it: without the files that git ignores."""
    subprocess.run(["git", "init", "-q", WORK], check=True)
    web = "services:\n  web:\n    image: web:${EDITION}\n    env_file: web.env\n"
    exported(
        {
            "inventory/prod/group_vars/all/stacks.yml": "stacks: [shop]\nstacks_dir: stacks\n",
            "stacks/shop/definition.yml": "stack_definition: {dialect: compose}\n",
            "stacks/shop/compose.yml": web,
            "stacks/shop/.env": "EDITION=7\n",
            "stacks/shop/web.env": "GREETING='café {{ no template }}'\n",
            ".gitignore": "*.env\n",
        }
    )
    keep("project.tar.gz", WORK, "--exclude=*.env", "inventory", "password", "stacks")


def dialect():
    """The names of the volumes that hold the data: that version's release would create these."""
    write({"shop/compose.yml": COMPOSE})
    given = old("module_utils.model.stack_definition").Definition.of({"dialect": "compose"})
    document = old("plugin_utils.plain_stacks").read(WORK / "shop", given, {}).read.document
    image = old("module_utils.model.dialect").ImageConfig("wiki:1", ["/var/wiki"])
    document = old("module_utils.model.dialect_images").completed(document, {"wiki": image})
    volumes = {
        name: {mount["target"]: mount["source"] for mount in body["volumes"]}
        for name, body in document["services"].items()
    }
    (TARGET / "volumes.json").write_text(json.dumps(volumes, indent=1) + "\n")
    keep("project.tar.gz", WORK, "shop")


def kept_volume():
    """`volume keep` names a volume for a folder, and adds it to the override file."""
    key = old("module_utils.dialect.mounts").volume_key("wiki", "/srv/media")
    adding = old("plugin_utils.scaffold.override_volumes").with_volumes
    override = adding("services:\n  wiki:\n    init: true\n", {"wiki": {key: "/srv/media"}})
    write({"shop/compose.yml": COMPOSE, "shop/compose.server.yml": override})
    (TARGET / "volumes.json").write_text(json.dumps({"wiki": {"/srv/media": key}}) + "\n")
    keep("project.tar.gz", WORK, "shop")


WRITERS = {1: credentials, 2: definition, 3: vault, 5: dialect, 6: env_files, 7: kept_volume}
WRITERS[int(TARGET.name[-1])]()
