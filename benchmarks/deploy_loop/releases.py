"""The releases that are timed: the collection's, and the stand-in's."""

import json
import os
import shlex
import shutil
import sys
import sysconfig
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from http.client import HTTPException
from pathlib import Path
from typing import NamedTuple

import yaml

from benchmarks.deploy_loop import project
from tests.machines.cluster import ARTIFACTS, PROJECT, cluster, run_here, until

HERE = Path(__file__).resolve().parent
LOG = ARTIFACTS / "deploy-loop.log"
PLAYBOOK = str(Path(sysconfig.get_path("scripts")) / "ansible-playbook")
TWIN = "stand-in"  # a second instance of the stack, which only the stand-in updates
TWIN_HOST, TWIN_SERVICE = f"{TWIN}.test", f"{TWIN}_web"
# The watch follows the first new response, so a short one only saves the benchmark's time.
SHORT_WATCH = {"deploy": {"update_config": {"monitor": "1s"}}}
WORKERS = ("worker", "scheduler")


@dataclass(frozen=True)
class Release:
    """A program that brings the text `wanted` to the page of `host`."""

    command: list[str]
    folder: Path
    variables: Mapping[str, str]
    host: str
    wanted: str
    finish: Callable[[], object]  # runs untimed, once the text is live

    def run(self, more: Mapping[str, str] | None = None) -> str:
        """Return the program's output. A failure ends the benchmark."""
        inherited = {name: text for name, text in os.environ.items() if "ANSIBLE_" not in name}
        variables = {**inherited, "NO_COLOR": "1", "LC_ALL": "C.UTF-8", **self.variables}
        done = run_here(self.command, self.folder, {**variables, **(more or {})}, 900)
        with LOG.open("a", encoding="utf-8") as log:
            log.write(f"$ {shlex.join(self.command)}\n{done.stdout}\n")
        if done.returncode:
            raise SystemExit(f"{shlex.join(self.command)} has failed:\n{done.stdout}")
        return str(done.stdout)


def new_text() -> str:
    """Return a text that no build cache has."""
    return uuid.uuid4().hex[:12]


def write_application(folder: Path, application: str) -> None:
    """Turn the Django sources in a folder into an application whose page also shows NOTE."""
    if application == "django":
        urls = folder / "shop/urls.py"
        text = urls.read_text().replace("from django.conf", "import os\nfrom django.conf")
        urls.write_text(text.replace("read_text()", 'read_text() + os.environ.get("NOTE", "")'))
        return
    for name in ("shop", "files"):
        shutil.rmtree(folder / name)
    (folder / "start.sh").unlink()
    for name in ("Dockerfile", "app.py"):
        shutil.copy(HERE / "tiny" / name, folder)


def set_up(site: project.Project, again: bool) -> None:
    """Apply the project and the stand-in's stack, unless they respond already."""
    if again or not (site.is_saved() and _responds(site, project.DOMAIN)):
        print("Applying the project.", flush=True)
        site.create()
    site.restore()
    if _responds(site, TWIN_HOST):
        return
    print("Deploying the stand-in's stack.", flush=True)
    site.edit(project.DEFINITION, "stack ~ '.preview.' ~ domain", "stack ~ '.test'")
    site.merge(project.VARIABLES, {"stacks": [{"name": TWIN, "from": project.STACK}, "edge"]})
    site.merge(project.COMPOSE, {"services": {"web": SHORT_WATCH}})
    site.succeed("deploy", "--stack", TWIN)
    site.restore()
    until(lambda: _responds(site, TWIN_HOST), 60, TWIN_HOST)


def _responds(site: project.Project, host: str) -> bool:
    try:
        return bool(site.page(host))
    except OSError, HTTPException:
        return False


class StandIn:
    """Releases edits of `application` into its own stack, behind the same edge."""

    def __init__(self, site: project.Project, application: str) -> None:
        self._node, self._sources = site.node, site.folder.with_name(TWIN)
        shutil.rmtree(self._sources, ignore_errors=True)
        shutil.copytree(project.SOURCES, self._sources)
        write_application(self._sources, application)
        running = cluster().service(TWIN_SERVICE)["TaskTemplate"]["ContainerSpec"]["Image"]
        self._repository = f"{running.partition('/')[0]}/{TWIN}"
        values = dict(line.split("=", 1) for line in (site.folder / ".env").read_text().split())
        self._base = values["PYTHON_IMAGE"]

    def edit(self) -> Release:
        text = new_text()
        (self._sources / "page.txt").write_text(text)
        inputs = {"sources": str(self._sources), "base": self._base, "service": TWIN_SERVICE}
        inputs["image"] = f"{self._repository}:t{text}"
        command = [PLAYBOOK, "-i", str(cluster().inventory), "-e", json.dumps(inputs)]
        variables = {"ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg")}
        variables["ANSIBLE_STDOUT_CALLBACK"] = "default"
        command.append(str(HERE / "stand_in.yml"))
        return Release(command, PROJECT, variables, TWIN_HOST, text, self._await_old_task)

    def _await_old_task(self) -> None:
        """The playbook ends before Swarm's update, which must not slow the next release down."""
        count = f"$(docker ps -qf label=com.docker.swarm.service.name={TWIN_SERVICE} | wc -l)"
        loop = f"until [ {count} = 1 ]; do sleep 0.5; done"
        self._node.run(f"timeout 90 sh -c {shlex.quote(loop)}")


class Recorded(NamedTuple):
    """A good release, and the text of its page.txt."""

    number: int
    page: str


class Ours:
    """Releases the project with `checkout`. A `way` is command or playbook."""

    def __init__(self, site: project.Project, application: str, checkout: Path) -> None:
        self._site, self._checkout = site, checkout
        self._history: list[Recorded] = []
        site.restore()
        write_application(site.folder, application)
        web = {"environment": {"NOTE": "${NOTE}"}, **SHORT_WATCH}
        site.merge(project.COMPOSE, {"services": {"web": web}})
        site.succeed("env", "set", "NOTE=none")

    def add_migration(self) -> None:
        """Add two workers and an empty job, all from the web service's build."""
        web = yaml.safe_load((self._site.folder / project.COMPOSE).read_text())["services"]["web"]
        shared = {key: web[key] for key in ("build", "environment")}
        waits = {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
        worker = {"command": "sleep infinity", "init": True, "restart": "unless-stopped"}
        services = dict.fromkeys(WORKERS, shared | waits | worker | SHORT_WATCH)
        services["migrate"] = shared | {"command": "python3 -c pass", "restart": "no"}
        self._site.merge(project.COMPOSE, {"services": {**services, "web": waits}})

    def edit(self, way: str) -> Release:
        self._site.write("page.txt", text := new_text())
        return self._deploy(way, text)

    def variable(self, way: str) -> Release:
        self._site.succeed("env", "set", f"NOTE={(text := f'note-{new_text()}')}")
        return self._deploy(way, text)

    def no_op(self, way: str) -> Release:
        return self._deploy(way, "")

    def can_roll_back(self) -> bool:
        """Return whether the last two releases have different images."""
        return len({release.page for release in self._history[-2:]}) == 2

    def rollback(self, way: str) -> Release:
        number, page = self._history[-2]
        self._site.write("page.txt", page)  # a later row starts from the running sources
        if way == "command":
            return self._release(way, ["rollback", str(number)], page)
        return self._release(way, ["monsterstack.swarm.rollback", "-e", f"release={number}"], page)

    def _deploy(self, way: str, wanted: str) -> Release:
        name = "deploy" if way == "command" else "monsterstack.swarm.rolling_update"
        return self._release(way, [name], wanted)

    def _release(self, way: str, words: list[str], wanted: str) -> Release:
        collections = f"{self._checkout}/collections"
        if way == "command":
            command = [sys.executable, "-m", "monsterstack", *words]
            variables = {"PYTHONPATH": f"{self._checkout}/cli:{collections}"}
        else:
            command, variables = [PLAYBOOK, *words], {"ANSIBLE_COLLECTIONS_PATH": collections}
        return Release(
            command, self._site.folder, variables, project.DOMAIN, wanted, self._remember
        )

    def _remember(self) -> None:
        newest = max(self._site.folder.glob("artifacts/*/result.json"), key=os.path.getmtime)
        number = json.loads(newest.read_text())["releases"][-1]["number"]
        self._history.append(Recorded(number, (self._site.folder / "page.txt").read_text()))
