"""A variable, a rollback, `scale` and `restart` take the short way, and keep every protection.

These tests are one sequence on one stack.
"""

import base64
import json
import shlex
import shutil
import subprocess
import time
from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.action._release_begin import SHORT_WAY
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from tests.machines.cluster import cluster
from tests.machines.command import monsterstack
from tests.machines.site import START_SECONDS
from tests.machines.storage import image
from tests.machines.tiny import PROBE, Tiny

pytestmark = pytest.mark.machines

MEDIA = "/srv/media"
CONFIG = """[defaults]
inventory = inventory
vault_password_file = .vault-password
internal_poll_interval = 0.005
[ssh_connection]
pipelining = True
"""


class Site(Tiny):
    """A plain stack file in a project of its own, because `env set` writes into the inventory."""

    def __init__(self, project):
        super().__init__(project, "shortway", 19_990)
        self.project, self.copies = project, []
        shutil.copytree(cluster().inventory, project / "inventory")
        own = {"stacks_dir": str(self.stacks), "credentials_dir": str(cluster().credentials)}
        own["stacks"] = ["bystander", self.name]
        web = self.web(deploy={"replicas": 1}) | {"image": image(), "env_file": [".env"]}
        del web["environment"]
        web |= {"secrets": ["token"], "configs": ["page"]}
        self.document = {"services": {"web": web}, "secrets": {"token": {"file": "token.txt"}}}
        self.document["configs"] = {"page": {"file": "page.txt"}}
        files = {
            project / "ansible.cfg": CONFIG,
            project / ".vault-password": "only for this test",
            project / "inventory/group_vars/all/zz.yml": json.dumps(own),
            self.folder / ".env": "VERSION=a\nSTATUS=200\n",
            self.folder / "docker-stack.yml": json.dumps(self.document),
            self.folder / "token.txt": "the-first-token",
            self.folder / "page.txt": "the first page",
            self.folder / "definition.yml": json.dumps({"stack_definition": {"probe": PROBE}}),
        }
        for path, text in files.items():
            path.write_text(text)

    def attempt(self, *words):
        run = monsterstack(self.project, *words, "--stack", self.name)
        self.copies += [one["volume"] for one in run.result.get("saved_copies", ())]
        return run

    def succeed(self, *words):
        run = self.attempt(*words)
        assert run.code == 0, run.output
        return run

    def tasks(self):
        """Return the nodes of the running tasks, by task."""
        tasks = cluster().tasks(f"{self.name}_web")
        return {t["ID"]: t["Node"] for t in tasks if t["CurrentState"].startswith("Running")}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    made = Site(tmp_path_factory.mktemp("short-way"))
    try:
        assert SHORT_WAY not in made.succeed("deploy").everything
        yield made
    finally:
        made.remove()
        for node in cluster().nodes if made.copies else ():
            node.run(f"docker volume rm --force {' '.join(made.copies)}")


def assert_short_and_lossless(run):
    assert (SHORT_WAY in run.everything, run.lost) == (True, 0), run.everything


def leave_lock(site):
    """Leave the lock of a run that was killed on this computer."""
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as process:
        config = lock.new_config(site.name, asdict(lock.this_owner(process.pid)))
    labels = [f"--label={name}={value}" for name, value in config["Labels"].items()]
    data = shlex.quote(base64.b64decode(config["Data"]).decode())
    create = shlex.join(["docker", "config", "create", *labels, config["Name"], "-"])
    cluster().managers[0].run(f"printf %s {data} | {create}")


def test_env_set_releases_a_value_in_one_command(site):
    assert_short_and_lossless(site.succeed("env", "set", "VERSION=b", "--deploy"))
    site.responds_as("b")


def test_uploads_reject_a_value_which_stays_saved_and_a_rollback_saves_them(site):
    time.sleep(START_SECONDS)
    (name,) = site.tasks().values()
    node, mine = cluster().node(name), f"label=com.docker.swarm.service.name={site.name}_web"
    upload = f"mkdir -p {MEDIA}; for n in $(seq 30); do echo upload $n > {MEDIA}/$n.txt; done"
    node.run(f"docker exec $(docker ps -qf {mine}) sh -c {shlex.quote(upload)}")

    rejected = site.attempt("env", "set", "VERSION=c", "--deploy")
    assert (rejected.code, MEDIA in rejected.errors) == (2, True), rejected.output
    assert "stays saved" in rejected.output
    assert site.versions() == {"b"}

    run = site.succeed("rollback", "1")
    assert_short_and_lossless(run)
    site.responds_as("a")
    (copy,) = run.result["saved_copies"]
    assert node.run(f"find {copy['folder']} -name 30.txt -exec cat {{}} +").strip() == "upload 30"


def test_a_rollback_by_the_long_way_writes_the_same_record(site):
    short = site.record(site.recorded()[-1])
    site.succeed("deploy", "--values-only")
    site.responds_as("c")
    # A rollback keeps the vault's revision, which that release has raised.
    short["revision"] = site.record(site.recorded()[-1])["revision"]
    leave_lock(site)
    run = site.succeed("rollback", "1")
    assert (SHORT_WAY in run.everything, run.lost) == (False, 0), run.everything
    long = site.record(site.recorded()[-1])
    assert long["number"] == short["number"] + 2
    assert long | {key: short[key] for key in ("number", "when")} == short


def test_scale_adds_a_replica_and_releases_no_edit_and_no_undone_value(site):
    before, recorded = site.tasks().keys(), site.record(site.recorded()[-1])
    site.document["services"]["new"] = site.document["services"]["web"] | {"ports": []}
    smoke = [{"name": "a new page", "path": "/", "contains": "new"}]
    edits = {
        "docker-stack.yml": json.dumps(site.document),
        "definition.yml": json.dumps({"stack_definition": {"probe": PROBE, "smoke": smoke}}),
        "token.txt": "the-second-token",
        "page.txt": "the second page",
    }
    for name, text in edits.items():
        (site.folder / name).write_text(text)
    assert_short_and_lossless(site.succeed("scale", "web=2"))
    assert (len(site.tasks()), before < site.tasks().keys()) == (2, True)
    assert (site.versions(), site.services()) == ({"a"}, {"web"})
    scaled = site.record(site.recorded()[-1])
    assert all(scaled[key] == recorded[key] for key in ("secrets", "config_hashes", "spec_hashes"))
    assert site.succeed("scale", "web=2").changed == 0
    assert "has no such service" in site.attempt("scale", "new=2").errors


def test_a_restart_replaces_every_task_and_loses_no_request(site):
    before = site.tasks()
    assert site.succeed("restart").lost == 0
    assert (len(site.tasks()), before.keys() & site.tasks().keys()) == (2, set())
