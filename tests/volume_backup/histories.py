"""A state machine: what happens to one volume, its clusters and their repository over months.

The claims, the tags, the retention and the restore's plan are the real ones. The model itself
knows only which volume has the users' data, and what its last snapshot held.
"""

import contextlib
import io
import json
import sys
from dataclasses import dataclass, field
from pathlib import Path
from unittest import mock

from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from plugins.module_utils.backup import restores
from roles.volume_backup.files.swarm_backup import cli, places, prune, repository, system, volumes
from tests.volume_backup.memory_restic import MemoryRestic
from tests.volume_backup.node import CONFIG, STACK

DAY, NAME = 86400, "shop_data"
FOLDER = f"/volumes/{NAME}/_data"
SETTINGS = {
    **CONFIG,
    "repository": "/repository",
    "keep": {"last": 2, "daily": 2, "monthly": 2},
    "keep_removed": 62 * DAY,
}
SERVICE = {
    "Labels": {STACK: "shop"},
    "TaskTemplate": {"ContainerSpec": {"Mounts": [{"Source": NAME}]}},
}
MOUNTED = {"stacks": ["shop"], "services": ["shop_db"], "interrupted": [], "running": ["node"]}
MOUNTED |= {"driver": "local", "remote": False, "create": None}


@dataclass(eq=False)
class Server:
    """The node that has the volume, and its swarm. `data` is the set of writes in the volume."""

    cluster: str
    founded: int
    machine: str
    born: int
    data: frozenset
    hostname: str = "m1"
    files: dict = field(default_factory=dict)
    mark: dict | None = None


class Histories(RuleBasedStateMachine):
    def __init__(self):
        super().__init__()
        self.now, self.restic, self.contents = 1_800_000_000, MemoryRestic(), {}
        self.production = self.spare = self.old = self.here = None
        self.holder = None  # the server with the users' data
        self.saved_by = None
        self.wanted = None  # what the last snapshot of that data held
        self.patches = contextlib.ExitStack()
        replaced = {
            "docker": self.docker,
            "load": self.load,
            "write": lambda path, text: self.here.files.update({path: text}),
            "birth": lambda _folder: self.here.born,
            "machine_id": lambda _info: self.here.machine,
        }
        for name, module in list(sys.modules.items()):
            for key in replaced if name.startswith(f"{system.__package__}.") else ():
                if hasattr(module, key):
                    self.patches.enter_context(mock.patch.object(module, key, replaced[key]))
        self.patches.enter_context(mock.patch.object(repository, "run", self.restic.run))
        self.patches.enter_context(mock.patch("time.time", self.clock))
        self.patches.enter_context(mock.patch("platform.node", self.hostname))

    def teardown(self):
        self.patches.close()

    def docker(self, _method, path, **_options):
        created = restores.shown_time(self.here.founded) + "Z"
        return {
            "/info": {"Swarm": {"Cluster": {"ID": self.here.cluster}}},
            "/swarm": {"CreatedAt": created},
            "/nodes": [{"Description": {"Hostname": self.here.hostname}}],
            "/services": [{"Spec": SERVICE}],
        }[path]

    def load(self, path):
        if path.name == "restored.json":
            return self.here.mark or {}
        return json.loads(self.here.files.get(path, "{}"))

    def clock(self):
        return self.now

    def hostname(self):
        return self.here.hostname

    def tick(self):
        self.now += 600
        return self.now

    def on(self, server):
        """Start the program on a server."""
        self.here = server
        self.tick()
        return repository.Repository(SETTINGS, Path())

    def may_write(self, program, take_over=False):
        return not program.claim(take_over).value

    def lineage(self, server):
        volume = volumes.Volume(NAME, "shop", FOLDER, False, False, self.now, (), FOLDER)
        lineage = sys.modules[f"{system.__package__}.lineage"]
        return lineage.lineage_tags(volume, places.Place(FOLDER, "d", not server.data))

    def new_volume(self):
        return frozenset([f"empty tables {self.now}"] if self.is_database else [])

    def apply(self, take_over, machine=""):
        at = self.tick()
        server = Server(f"{at:x}cluster", at, machine or str(at), self.tick(), self.new_volume())
        self.may_write(self.on(server), take_over)
        return server

    def back_up(self, server):
        program = self.on(server)
        if not self.may_write(program):
            return
        tags = f"{repository.TAG},stack=shop,volume={NAME},node={server.hostname},used={self.now}"
        tags += self.lineage(server)
        program.run("backup", "--host", server.hostname, "--tag", tags, FOLDER)
        name = next(reversed(self.restic.snapshots))
        self.contents[name] = server.data
        # Until its successor has saved the data, a later backup of the old server is the last one.
        if server in (self.holder, self.saved_by):
            self.wanted, self.saved_by = server.data, server

    def timers(self, server):
        before = dict(self.restic.snapshots)
        self.back_up(server)
        if self.may_write(program := self.on(server)):
            prune.prune(program, [], [])
        if server is self.spare and not self.has_taken_over:
            self.check_unchanged(before)

    def check_unchanged(self, before):
        assert self.restic.snapshots == before, "a second swarm has changed the repository"

    def plan(self, server, snapshot=""):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            cli.dispatch("snapshots", [], self.on(server))
        listed = json.loads(output.getvalue())
        request = {"stack": "shop", "stamp": "T", "snapshot": snapshot, "founded": server.founded}
        request |= {key: listed[key] for key in ("cluster", "joined") if key in listed}
        hosts = {"m1": {"hostname": server.hostname, "swarm": {"node_id": "node"}}}
        found = {"m1": {"volumes": {NAME: {"created": server.born, "restored": server.mark}}}}
        return restores.plan_from_results(
            request, {NAME: MOUNTED}, hosts, found, listed["snapshots"], []
        )

    def good_snapshots(self):
        return [name for name in self.restic.snapshots if self.contents.get(name) == self.wanted]

    def fill(self, server):
        """Restore; if the plan asks, name the wanted snapshot. Returns the snapshot's data."""
        plan = self.plan(server)
        if plan["errors"]:
            plan = self.plan(server, self.good_snapshots()[-1][:8])
        assert not plan["errors"]
        for one in plan["hosts"].get("m1", ()):
            server.data = self.contents[one["source"]]
            server.mark = {"source": one["source"], "time": self.tick()}
        return self.contents[server.mark["source"]]

    @initialize(is_database=st.booleans())
    def start(self, is_database):
        self.is_database, self.has_taken_over = is_database, False
        self.production = self.holder = self.apply(False)
        self.write()
        self.back_up(self.production)

    @rule()
    def write(self):
        """Users write to the server with their data, or to the new one if that is gone."""
        server = self.old if self.holder is self.old else self.production
        server.data |= {f"write {self.tick()}"}

    @rule()
    def timer(self):
        self.timers(self.production)

    @rule(days=st.sampled_from([1, 8, 40, 200]))
    def time_passes(self, days):
        for _run in range(min(days, 4)):
            self.now += days * DAY // min(days, 4)
            for server in filter(None, (self.old, self.production, self.spare)):
                self.timers(server)

    @rule(take_over=st.booleans(), same_machine=st.booleans())
    def wipe(self, take_over, same_machine):
        self.production = self.apply(take_over, self.production.machine if same_machine else "")

    @rule(hostname=st.sampled_from(["m1", "m2"]))
    def replace_node(self, hostname):
        lost, at = self.production, self.tick()
        self.production = Server(
            lost.cluster, lost.founded, str(at), at, self.new_volume(), hostname
        )

    @precondition(lambda self: not self.spare)
    @rule(take_over=st.booleans())
    def rehearse(self, take_over):
        """With `take_over`, the operator wrongly says that production is lost."""
        holder = self.holder if self.holder in (self.production, self.old) else None
        before = dict(self.restic.snapshots)
        self.has_taken_over = take_over and bool(holder) and self.may_write(self.on(holder))
        self.spare = self.apply(self.has_taken_over)
        self.fill(self.spare)
        self.spare.data |= {f"trial {self.now}"}
        if self.has_taken_over:  # only its next backup shows that production lives
            self.back_up(holder)
        else:
            self.check_unchanged(before)

    @precondition(lambda self: self.spare)
    @rule()
    def spare_timer(self):
        self.timers(self.spare)

    @precondition(lambda self: not self.old and self.holder is self.production)
    @rule()
    def change_servers(self):
        self.old, self.production = self.production, self.apply(True)

    @precondition(lambda self: self.old)
    @rule()
    def old_backup(self):
        self.back_up(self.old)

    @precondition(lambda self: self.old or self.spare)
    @rule()
    def cancel_other_servers(self):
        self.old = self.spare = None

    @rule()
    def restore(self):
        assert self.fill(self.production) == self.wanted, "it took other data"
        self.holder = self.production

    @invariant()
    def the_last_snapshot_with_data_stays(self):
        assert self.good_snapshots(), "it has expired"
