"""An upgrade's old data returns after any interruption, but never in place of a client's write."""

import contextlib
import itertools
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

from tests.volume_backup.database_node import UNPRIVILEGED, Container, programs
from tests.volume_backup.ways import VOLUME, Engine, _volume_restore, node_program

HOME = "/var/lib/postgresql"
WANTED = _volume_restore.Wanted(
    name=VOLUME,
    source="PostgreSQL 18",
    aside="shop_db.before",
    upgrade={"image": "postgres:18", "target": HOME, "data": f"{HOME}/18"},
    old={"folder": "", "version": "17"},
)
OLD = {"PG_VERSION": "17\n", "rows": "old"}


class Upgrade:
    """A volume with old data, and a scratch volume for the new."""

    def __init__(self, folder, is_bound=False):
        self.engine = Engine(folder, HOME)
        volume = self.engine.post("", {"Name": VOLUME})
        self.data = Path(volume["Mountpoint"])
        self.mark = self.data.parent / "restored.json"
        self.mark.write_text("{}")
        if is_bound:
            (bound := folder / "bound").mkdir()
            volume["Options"], self.data = {"o": "bind", "device": str(bound)}, bound
        for name, text in OLD.items():
            (self.data / name).write_text(text)
        scratch = self.engine.post("", {"Name": f"{VOLUME}.restoring"})
        self.staged = Path(scratch["Mountpoint"], "root")
        self.staged.mkdir()

    def replace(self):
        _volume_restore.replace_volume(self.engine, WANTED)

    def take_back(self):
        _volume_restore.take_back_volume(self.engine, WANTED)
        return _volume_restore.has_old_data(self.engine, WANTED)

    def assert_as_before(self):
        assert {one.name: one.read_text() for one in self.data.iterdir()} == OLD
        assert (list(self.engine.volumes), self.mark.read_text()) == ([VOLUME], "{}")
        assert not node_program.state_file("restoring", VOLUME).exists()


@pytest.fixture(autouse=True)
def state(tmp_path, monkeypatch):
    monkeypatch.setattr(node_program, "STATE", tmp_path / "state")


@contextlib.contextmanager
def interrupted(step):
    """End the block before its change with that number. Yield the steps that it has not reached."""
    left = [None] * (step + 1)

    def counting(real):
        def call(*arguments, **more):
            left.pop()
            if not left:
                raise KeyboardInterrupt
            return real(*arguments, **more)

        return call

    places = [(Path, "rename"), (Path, "unlink"), (Path, "touch"), (shutil, "rmtree")]
    with pytest.MonkeyPatch.context() as patch, contextlib.suppress(KeyboardInterrupt):
        for owner, name in [*places, (_volume_restore, "command")]:
            patch.setattr(owner, name, counting(getattr(owner, name)))
        yield left


@pytest.mark.parametrize(
    "is_bound",
    [False, pytest.param(True, marks=pytest.mark.extended)],
    ids=["a plain volume", "a host's folder"],
)
def test_the_old_data_returns_after_an_interruption_at_any_step(tmp_path, monkeypatch, is_bound):
    real = _volume_restore.command
    monkeypatch.setattr(_volume_restore, "command", lambda *w: "" if w[0] == "sync" else real(*w))
    for step in itertools.count():
        upgrade = Upgrade(tmp_path / str(step), is_bound)
        (upgrade.staged / "18/global").mkdir(parents=True)
        (upgrade.staged / "18/global/pg_control").write_bytes(bytes(16) + b"\1\0\0\0")
        (upgrade.staged / "18/postgresql.auto.conf").touch()
        with interrupted(step) as left:
            upgrade.replace()
            _volume_restore.take_back_volume(upgrade.engine, WANTED)
        assert upgrade.take_back(), step
        upgrade.assert_as_before()
        if left:
            break
    assert step > 8


def serve(parent, root):
    variables = {"PGDATA": f"{HOME}/18", "POSTGRES_USER": "shop", "POSTGRES_PASSWORD": "live"}
    return Container(parent, "postgres:18", ["postgres"], variables, {HOME: root})


@pytest.fixture(scope="module")
def copy(tmp_path_factory):
    root = tmp_path_factory.mktemp("copy")
    server = serve(tmp_path_factory.mktemp("s"), root)
    try:
        server.sql("CREATE TABLE notes (id serial)", "shop", "live")
    finally:
        server.stop()
    return root


@pytest.mark.extended
@pytest.mark.parametrize(
    ("statement", "ending", "returns"),
    [
        ("TABLE notes; BEGIN; DROP TABLE notes; ROLLBACK", signal.SIGINT, True),
        ("TABLE notes", signal.SIGQUIT, True),
        ("INSERT INTO notes VALUES (1)", signal.SIGINT, False),
        ("INSERT INTO notes VALUES (1)", signal.SIGQUIT, False),
        ("SELECT nextval('notes_id_seq')", signal.SIGINT, False),
    ],
    ids=["reads", "reads and a crash", "a write", "a write and a crash", "a sequence"],
)
def test_only_a_server_without_a_write_is_taken_back(
    tmp_path_factory, monkeypatch, copy, statement, ending, returns
):
    def run(command):
        if command[0] != "docker":
            return real(command)
        words = [one.replace(HOME, str(upgrade.data)) for one in command]
        single = [programs("postgres:18") / "postgres", *words[words.index("--single") :]]
        return subprocess.run([*UNPRIVILEGED, *single], input=b"", check=True)

    upgrade, real = Upgrade(tmp_path_factory.mktemp("u")), _volume_restore.commands.run
    monkeypatch.setattr(_volume_restore.commands, "run", run)
    shutil.copytree(copy / "18", upgrade.staged / "18")
    upgrade.replace()
    server = serve(tmp_path_factory.mktemp("s"), upgrade.data)
    try:
        server.sql(statement, "shop", "live")
    finally:
        server.process.send_signal(ending)
        server.process.wait(60)
    assert upgrade.take_back() == returns
    if returns:
        upgrade.assert_as_before()
    else:
        assert (upgrade.data / "18/PG_VERSION").exists()
        assert WANTED.aside in upgrade.engine.volumes
