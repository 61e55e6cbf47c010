"""The commands that are timed, for one checkout with a project and a stack of its own."""

import json
import os
import shlex
import shutil
import subprocess
import sys
import uuid
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from benchmarks.deploy_loop import project
from tests.machines.cluster import ARTIFACTS, cluster, run_here
from tests.machines.command import KEPT

LOG = ARTIFACTS / "deploy-loop.log"
SOCKETS = KEPT / "ssh"
# The watch follows the first new response, so a short one only saves the benchmark's time.
SHORT_WATCH = {"deploy": {"update_config": {"monitor": "1s"}}}
DJANGO_SERVICES = 20
# A version removes the others' caches when it installs its own. It leaves one that is there.
KEEP_CACHES = (
    "cd /var/cache/monsterstack-swarm && mkdir -p benchmark && "
    "cp -an python/. benchmark; cp -an benchmark/. python; true"
)


@dataclass(frozen=True)
class Action:
    """Commands that run in a row. `is_new` recognises a page that shows their effect."""

    commands: Sequence[Sequence[str]]
    is_new: Callable[[str], bool] | None = None
    variables: Mapping[str, str] | None = None


def new_text() -> str:
    """Return a text that no build cache has."""
    return uuid.uuid4().hex[:12]


def host_of(application: str, side: str) -> str:
    return f"{application}-{side}.test"


def write_application(site: project.Project, application: str) -> None:
    """Turn the Django sources into an application whose page also shows NOTE and its container."""
    folder = site.folder
    site.write(".env", f"{(folder / '.env').read_text()}NOTE=none\n")
    services = {"web": {"environment": {"NOTE": "${NOTE}"}, **SHORT_WATCH}}
    if application == "django":
        site.edit("shop/urls.py", "from django.conf", "import os\nfrom django.conf")
        more = """ + f'{os.environ["NOTE"]} {os.uname().nodename}'"""
        site.edit("shop/urls.py", "read_text()", f"read_text(){more}")
        worker = {"image": "${PYTHON_IMAGE}", "command": "sleep infinity", "init": True}
        worker |= {"restart": "unless-stopped", **SHORT_WATCH}
        services |= {f"worker{number}": worker for number in range(1, DJANGO_SERVICES)}
    else:
        for name in ("shop", "files"):
            shutil.rmtree(folder / name)
        (folder / "start.sh").unlink()
        for name in ("Dockerfile", "app.py"):
            shutil.copy(project.HERE / "tiny" / name, folder)
    site.merge(project.COMPOSE, {"services": json.loads(json.dumps(services))})  # without anchors


def close_connections() -> None:
    """Make the next command log in anew."""
    for path in SOCKETS.glob("*"):
        subprocess.run(["ssh", "-O", "exit", "-S", path, "node"], capture_output=True, check=False)


class Side:
    """One checkout. It made its project itself, as a second project of the cluster."""

    def __init__(self, name: str, application: str, checkout: Path) -> None:
        self.name, self._application, self._checkout = name, application, checkout
        self.site = project.Project(f"{application}-{name}", host_of(application, name), checkout)
        self._history: list[tuple[int, str]] = []  # each edit's release and text
        self._replicas = 1

    def run(self, action: Action, more: Mapping[str, str] | None = None) -> str:
        """Return the commands' output. A failure ends the benchmark."""
        variables = {name: text for name, text in os.environ.items() if "ANSIBLE_" not in name}
        variables |= {
            "PYTHONPATH": f"{self._checkout}/cli:{self._checkout}/collections",
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(SOCKETS),
            "NO_COLOR": "1",
            **(action.variables or {}),
            **(more or {}),
        }
        output = ""
        for words in action.commands:
            command = [sys.executable, "-P", "-m", "monsterstack", *words]
            done = run_here(command, self.site.folder, variables, 900, typed="")
            output += f"{self.site.folder.name}$ monsterstack {shlex.join(words)}\n{done.stdout}"
            if done.returncode:
                raise SystemExit(output)
        with LOG.open("a", encoding="utf-8") as log:
            print(output, file=log)
        return output

    def set_up(self) -> None:
        """Make the project unless an earlier run has, and release it to fill the caches."""
        if not self.site.is_saved():
            self.site.init(lambda: write_application(self.site, self._application), is_guest=True)
        self.run(self.edit())
        self.note_edit()
        cluster().managers[0].run(KEEP_CACHES)

    def edit(self) -> Action:
        self.site.write("page.txt", text := new_text())
        return Action([["deploy"]], lambda page: text in page)

    def note_edit(self) -> None:
        newest = max(self.site.folder.glob("artifacts/*/result.json"), key=os.path.getmtime)
        number = json.loads(newest.read_text())["releases"][-1]["number"]
        self._history.append((number, (self.site.folder / "page.txt").read_text()))

    def rollback(self) -> Action:
        """Go back and forth between the last two edits."""
        if len(self._history) < 2:
            self.run(self.edit())
            self.note_edit()
        self._history.append(self._history.pop(-2))
        number, text = self._history[-1]
        self.site.write("page.txt", text)  # a later row starts from the running sources
        return Action([["rollback", str(number)]], lambda page: text in page)

    @cached_property
    def _sets_and_deploys(self) -> bool:
        return "--deploy" in self.run(Action([["env", "set", "--help"]]))

    def variable(self) -> Action:
        words = ["env", "set", f"NOTE={(text := f'note-{new_text()}')}"]
        apart = [words, ["deploy", "--values-only"]]
        commands = [[*words, "--deploy"]] if self._sets_and_deploys else apart
        return Action(commands, lambda page: text in page)

    def scale(self) -> Action:
        """Add a replica. A page ends with its container's name, which begins the container's ID."""
        self._replicas += 1
        running = cluster().containers(f"{self.site.folder.name}_web")
        known = tuple(container for _node, container in running)
        return Action([["scale", f"web={self._replicas}"]], lambda page: not page.endswith(known))

    def scale_back(self) -> None:
        if self._replicas > 1:
            self._replicas = 1
            self.run(Action([["scale", "web=1"]]))
