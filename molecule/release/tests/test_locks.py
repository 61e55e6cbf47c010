"""Two deployers on one cluster, and what becomes of the lock of one that is gone.

A controller here is a name, a machine-id, a boot and processes of its own, as a container has them.
"""

import subprocess
import time
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from tests.machines import health
from tests.machines.cluster import PROJECT, Run, cluster, environment, extra, until
from tests.machines.rollouts import Background

pytestmark = [pytest.mark.machines, pytest.mark.scenario("locks")]
sampled = pytest.mark.sampled(1, "operations")

HERE = Path(__file__).resolve().parent.parent
HOLD = str(HERE / "hold.yml")
# Until a holder has noticed that its lock is gone.
NOTICED = lock.RENEW_SECONDS + lock.MISSING_SECONDS + 10


class Holder:
    """hold.yml on a controller called `debian`, with the machine-id that `machine` begins."""

    def __init__(self, folder, machine, words, netns):
        folder.mkdir()
        (folder / "machine-id").write_text(f"{machine:0<32}\n")
        (folder / "boot_id").write_text(f"{machine:0>8}-0000-4000-8000-000000000000\n")
        self.go_on, self.log = folder / "go-on", folder / "log"
        command = [
            *(["ip", "netns", "exec", netns] if netns else []),
            *["unshare", "--uts", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"],
            "sh",
            "-ec",
            'hostname debian; mount --bind "$0/machine-id" /etc/machine-id; '
            'mount --bind "$0/boot_id" /proc/sys/kernel/random/boot_id; '
            # Not the first process of its container, so that what it started may end its work.
            '"$@" && code=0 || code=$?; sleep 5; exit $code',
            str(folder),
            *["ansible-playbook", "-i", str(cluster().inventory), HOLD],
            *extra(f"go_on={self.go_on}", *words),
        ]
        private = {
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(folder / "cp"),
            "ANSIBLE_LOCAL_TEMP": str(folder / "tmp"),
        }
        with self.log.open("w") as out:
            self.process = subprocess.Popen(
                command,
                cwd=PROJECT,
                env={**environment(), **private},
                stdout=out,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )

    @property
    def holds(self):
        return self.go_on.with_suffix(".waiting").exists()

    def holding(self, seconds=120):
        """Waits until it has the lock."""
        until(lambda: self.holds or self.process.poll() is not None, seconds, "the lock")
        assert self.holds, self.log.read_text()
        return self

    def finish(self):
        self.go_on.touch()
        return Run(self.process.wait(timeout=300), self.log.read_text())

    def kill(self):
        """The whole controller, as in a power loss: `--kill-child` ends all that ran in there."""
        self.process.kill()
        self.process.wait()


@pytest.fixture
def hold(tmp_path, undo):
    """`hold("a1", "held=blog")` starts hold.yml on the controller a1."""

    def start(machine, *words, netns=""):
        holder = Holder(tmp_path / machine, machine, words, netns)
        undo(holder.kill)
        return holder

    return start


def names():
    """Of the locks, straight from a manager."""
    return set(cluster().managers[0].run(health.LOCKS).split())


def test_a_run_without_changes_takes_no_lock():
    manager = cluster().managers[0]
    before = manager.run("date +%s").strip()
    manager.run("echo x | docker config create witness - && docker config rm witness")
    run = cluster().playbook("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output
    events = manager.run(
        f"docker events --since {before} --until $(date +%s) --filter type=config --format "
        "'{{.Action}} {{index .Actor.Attributes \"name\"}}'"
    )
    assert "create witness" in events
    assert "lock" not in events


@sampled
def test_a_lock_blocks_its_own_stack_and_the_registry_but_no_other_stack(tiny, hold):
    ann = hold("a1", "held=blog").holding()
    tiny.up()
    registry = cluster().playbook("site.yml", "-e", "registry_limit_memory=300M")
    assert (registry.code != 0, registry.changed) == (True, 0), registry.output
    assert "blog is locked" in registry.errors
    # The same host name does not make it the same controller.
    bob = hold("b2", "held=blog")
    assert (bob.finish().code != 0, bob.holds) == (True, False), bob.log.read_text()

    patient = hold("c3", "held=blog", "lock_wait=300")
    until(lambda: "blog is locked" in patient.log.read_text(), 120, "a run that waits")
    assert not patient.holds
    for holder in (ann, patient):
        done = holder.holding().finish()
        assert done.code == 0, done.output


@sampled
def test_nobody_works_beside_a_maintenance(tiny, tmp_path, undo):
    tiny.write({"web": tiny.web()})
    go_on, victim = tmp_path / "go-on", cluster().workers[-1].name
    given = (f"do={HERE / 'tasks/turn.yml'}", f"node={victim}", f"go_on={go_on}", "rebalance=false")
    words = extra(*given)
    maintenance = Background(tmp_path, "playbooks/maintenance.yml", *words)
    undo(maintenance.process.wait, 300)
    undo(go_on.touch)
    maintenance.wait_for(lambda *_: go_on.with_suffix(".waiting").exists())
    assert names() == {lock.CLUSTER}
    assert lock.CLUSTER in cluster().playbook("playbooks/locks.yml").output
    for playbook, *more in (
        ("rolling_update.yml", "tag=1"),
        ("site.yml",),
        ("playbooks/backup.yml", f"backup_dir={tmp_path / 'backups'}"),
        ("playbooks/rotate_ca.yml",),
        ("playbooks/maintenance.yml", "do=nothing"),
        ("playbooks/rebalance.yml",),
    ):
        run = tiny.run(playbook, *more)
        assert (run.code != 0, run.changed) == (True, 0), run.output
        assert "cluster is locked" in run.errors
        assert "maintenance.yml" in run.errors
    go_on.touch()
    done = maintenance.finish().run
    assert done.code == 0, done.output


@sampled
def test_ctrl_c_releases_the_lock(tmp_path, undo):
    # Not in a container: that would end together with the run, and with it whoever releases.
    go_on = tmp_path / "go-on"
    held = Background(tmp_path, HOLD, "-e", "held=blog", "-e", f"go_on={go_on}")
    undo(held.kill)
    held.wait_for(lambda *_: go_on.with_suffix(".waiting").exists())
    assert names() == {"blog_lock"}
    held.interrupt()
    # Nobody else removes it, not even after its lease.
    until(lambda: not names(), 60, "the lock of an interrupted run")


@sampled
def test_a_lock_is_freed_by_name(hold):
    ann = hold("a1", "held=blog").holding()
    words = ["playbooks/locks.yml", "-e", "release_lock=blog_lock"]
    rejected = cluster().playbook(*words)
    assert (rejected.code != 0, names()) == (True, {"blog_lock"}), rejected.output
    freed = cluster().playbook(*words, "-e", "force=true")
    assert (freed.code, names()) == (0, set()), freed.output
    time.sleep(NOTICED)
    done = ann.finish()
    assert done.code != 0, done.output
    assert "lost its lock" in done.text


@sampled
def test_the_lock_of_a_dead_controller_ends_with_its_lease(tiny, hold):
    manager, name = cluster().managers[0], f"{tiny.name}_lock"
    hold("a1", f"held={tiny.name}").holding().kill()
    tiny.write({"web": tiny.web()})
    early = tiny.release("1")
    assert (early.code != 0, tiny.services()) == (True, set()), early.output
    # The same lock with a short lease.
    spec = manager.docker(f"config inspect {name}")[0]["Spec"]
    labels = " ".join(f"-l {k}={v}" for k, v in {**spec["Labels"], lock.LEASE: "1"}.items())
    create = f"echo {spec['Data']} | base64 -d | docker config create {labels} {name} -"
    manager.run(f"docker config rm {name} && {create}")
    run = tiny.release("1", "lock_wait=200")
    assert run.code == 0, run.output


@pytest.fixture
def away():
    """A network namespace on the lab's bridge; its cable can be pulled."""
    netns, there = "locks-away", cluster().machines.netns
    subnet = cluster().managers[0].address.rpartition(".")[0]

    def ip(*words):
        subprocess.run(["ip", *words], check=True)

    subprocess.run(["ip", "netns", "delete", netns], check=False, capture_output=True)
    ip("netns", "add", netns)
    ip("link", "add", "cable", "netns", netns, "type", "veth", "peer", "away", "netns", there)
    ip("-netns", there, "link", "set", "away", "master", "br0", "up")
    ip("-netns", netns, "address", "add", f"{subnet}.253/24", "dev", "cable")
    ip("-netns", netns, "link", "set", "cable", "up")
    ip("-netns", netns, "link", "set", "lo", "up")
    yield netns
    ip("netns", "delete", netns)


@sampled
def test_a_partitioned_controller_loses_its_lock_and_goes_no_further(away, hold):
    cut = hold("d4", "held=blog", netns=away).holding()
    other = hold("e5", "held=blog", "lock_wait=600")
    time.sleep(lock.LEASE_SECONDS + lock.WATCH_SECONDS + 15)
    assert not other.holds, "a lease that is renewed holds"
    subprocess.run(["ip", "-netns", away, "link", "set", "cable", "down"], check=True)
    time.sleep(lock.LEASE_SECONDS - 2 * lock.RENEW_SECONDS)
    assert not other.holds, "a lease that has not run out holds"
    other.holding(300)
    subprocess.run(["ip", "-netns", away, "link", "set", "cable", "up"], check=True)
    time.sleep(NOTICED)
    back = cut.finish()
    assert back.code != 0, back.output
    assert "lost its lock" in back.text
    assert names() == {"blog_lock"}, "the new holder's lock stays"
    assert other.finish().code == 0, other.log.read_text()
