"""No release, drain, move or fault parts a service from its data.

One stack goes through all stages: it is adopted on the worker, and its volume `data` moves to the
first manager and then to NFS. At last the worker loses power. Fixtures lead to each stage.
"""

import contextlib
import os
import signal
import subprocess
from dataclasses import dataclass

import pytest

from tests.machines import shop
from tests.machines.cluster import PROJECT, cluster, environment, until
from tests.machines.life import listed
from tests.machines.shop import ZONE_A
from tests.machines.storage import FILL, LISTING, WRITE_SYNCED, pins, service
from tests.machines.visitors import Visitors, spare_the_first_manager

pytestmark = pytest.mark.machines

MOVE, RELEASE = "playbooks/volume_move.yml", "rolling_update.yml"
APPLY = ("site.yml", "--tags=stack")  # unlike a release, it looks for no newer image
M1, W1 = "node.hostname == m1", "node.hostname == w1"
VOLUMES = "/var/lib/docker/volumes"
SHARED = {"data": {"shared": True}}
OWN = "/srv/shared/kept/own"  # on the NFS server, for a volume with its own mount options


def bound(folder):
    return {"driver_opts": {"type": "none", "o": "bind", "device": folder}}


def write(stack, changed=(), docker_volumes=(), **definition):
    """Write the stack as it is adopted, but for these services and volumes."""
    services = {
        "web": service("data:/data", on=W1),
        "free": service("free:/data", on=ZONE_A),  # only its pin keeps it on the worker
        "left": service("left:/data", on=W1),
        "options": service("bound:/data", on=W1),
    }
    volumes = {"data": {}, "free": {}, "left": {}, "bound": bound("/srv/a")}
    services |= changed
    saved = {"web": "data", "free": "free", "own": "own"}
    backup = [{"name": saved[name], "service": name} for name in saved if name in services]
    stack.write(services, volumes | dict(docker_volumes), backup=backup, **definition)


def write_moved(stack, web=None, **definition):
    """Write the stack as it is after the moves to the first manager, with the new service `own`."""
    changed = {
        "web": web or service("data:/data", on=ZONE_A),
        "left": service("left:/data", on=M1),
        "own": service("own:/data", on=M1),
    }
    server = cluster().managers[0].address
    options = {"type": "nfs", "o": f"addr={server},vers=4.2", "device": f":{OWN}"}
    write(stack, changed, {"own": {"driver_opts": options}}, **definition)


def listing(stack):
    return stack.inside("python3", "-c", LISTING)


def rejection(run):
    assert run.code == 2, run.output
    return run.text


def nodes_with_pin(volume):
    return [name for name, volumes in pins().items() if volume in volumes]


@contextlib.contextmanager
def dead_server(source):
    """Drop the packets from `source` to the NFS server, as a machine without power would."""
    rule = f"INPUT -s {source} -p tcp --dport 2049 -j DROP"
    cluster().managers[0].run(f"iptables -I {rule}")
    try:
        yield
    finally:
        cluster().managers[0].run(f"iptables -D {rule}")


@pytest.mark.read_only
def test_the_nfs_folder_is_exported_to_the_nodes_alone():
    server = cluster().managers[0]
    exported = [line.split("(")[0].split() for line in server.run("exportfs -s").splitlines()]
    assert sorted(exported) == [["/srv/shared", node.address] for node in cluster().nodes]
    assert ":111 " not in server.run("ss -lntu")


@pytest.mark.read_only
def test_an_unreachable_node_blocks_no_file_that_it_has_used(undo):
    lost, other, folder = shop.worker(), cluster().managers[1], "/mnt/shared/used"
    lost.run(f"mkdir {folder} && cd {folder} && echo a >file && cat file && ls -l")
    undo(other.run, f"rm -r {folder}")
    write = f"cd {folder} && echo b >>file && touch new && cat file"
    with dead_server(lost.address):
        # An NFS delegation would block this write for 90 s.
        assert other.run(f"timeout --signal=KILL 45 sh -c '{write}'").split() == ["a", "b"]


@pytest.fixture(scope="module")
def by_hand(tmp_path_factory):
    """The stack `kept`, as `docker stack deploy` has started it on the worker."""
    stack, first = shop.further_stack(tmp_path_factory.mktemp("kept"), "kept"), cluster().nodes[0]
    shop.worker().run("mkdir -p /srv/a /srv/b; touch /srv/a/OLD /srv/b/NEW")
    write(stack)
    text = (stack.folder / "docker-stack.yml").read_text()
    try:
        with shop.paused(first):
            first.run(f"echo '{text}' | docker stack deploy -q -c - kept")
            until(lambda: len(shop.worker().run("docker ps -qf name=kept_").split()) == 4, 120)
            for name in ("web", "free", "left"):
                until(lambda name=name: stack.node(name) == shop.worker(), 60, f"{name} runs")
        stack.inside("python3", "-c", FILL)
        for name in ("free", "left"):
            stack.inside("sh", "-c", "echo mine >/data/note", name=name)
        yield stack
    finally:
        stack.remove()


@pytest.mark.read_only
def test_a_drain_that_would_move_an_unpinned_service_is_rejected(by_hand):
    drain = by_hand.run("playbooks/maintenance.yml", do="nothing", node="w1")
    assert "kept_free would start on another node without its data" in rejection(drain)
    assert shop.inspect(shop.worker())["Spec"]["Availability"] == "active"


@pytest.fixture(scope="module")
def tasks_by_hand(by_hand):
    return cluster().stack_tasks(by_hand.name)


@pytest.fixture(scope="module")
def adopted(by_hand, tasks_by_hand):  # noqa: ARG001  the tasks are noted first
    by_hand.succeed("playbooks/adopt.yml")
    by_hand.succeed(*APPLY)
    return by_hand


@pytest.mark.read_only
@pytest.mark.usefixtures("adopted")
def test_a_running_service_is_pinned_without_a_restart(tasks_by_hand):
    assert cluster().stack_tasks("kept") == tasks_by_hand
    assert nodes_with_pin("kept_free") == ["w1"]


@pytest.mark.read_only
def test_edits_that_would_show_other_data_are_rejected_before_anything_changes(adopted, undo):
    shop.worker().run(f"docker volume create kept_old; touch {VOLUMES}/kept_old/_data/file")
    undo(write, adopted)
    services = {
        "left": service("left:/data", on=M1),
        "bind": service("/srv/missing:/up", on=W1),
        "external": service("old:/data", on=M1),
    }
    volumes = {"bound": bound("/srv/b"), "old": {"external": True, "name": "kept_old"}}
    write(adopted, services, volumes)
    assert adopted.errors() == {
        ("left", "data-left-behind"),
        ("options", "data-left-behind"),
        ("options", "volume-options"),
        ("bind", "bind-missing"),
        ("external", "data-left-behind"),
    }
    specs = cluster().specs()
    assert "kept_left" in rejection(adopted.run(RELEASE))
    assert cluster().specs() == specs
    assert "kept_" not in cluster().managers[0].run("docker volume ls -q")


def kill_a_move(stack):
    """Write a file during the first copy, and kill the run at the second. Return the listing."""
    command = ["ansible-playbook", "-i", cluster().inventory]
    command += stack.words(MOVE, volume="data", to="m1")
    # Ansible's own callback prints a task's name when it starts; ours prints it when it has ended.
    verbose = {**environment(), "ANSIBLE_STDOUT_CALLBACK": "default"}
    printed, files = [], ""
    with subprocess.Popen(
        command, cwd=PROJECT, env=verbose, stdout=subprocess.PIPE, start_new_session=True
    ) as moving:
        try:
            for line in moving.stdout:
                printed.append(line.decode())
                if line.startswith(b"TASK") and b"Copy while the services run" in line:
                    stack.inside("sh", "-c", "echo late >/data/late")
                    files = listing(stack)
                if line.startswith(b"TASK") and b"Copy the rest, and verify" in line:
                    break
        finally:
            os.killpg(moving.pid, signal.SIGKILL)
    assert moving.returncode == -signal.SIGKILL, "".join(printed)
    assert "/data/late" in files, "".join(printed)
    return files


@pytest.fixture(scope="module")
def moved(adopted):
    """The listing of `data` before its move to the first manager, which is killed and repeated."""
    first = cluster().managers[0]
    first.run(f"docker volume create kept_data; echo old >{VOLUMES}/kept_data/_data/old")
    files = kill_a_move(adopted)
    until(lambda: "volume_copy" not in first.run("cat /proc/[0-9]*/cmdline || :"), 60, "no copy")
    adopted.succeed(MOVE, volume="data", to="m1", lock_wait=150)
    return files


def test_a_killed_move_loses_nothing_and_the_next_one_completes_it(adopted, moved):
    first, worker = cluster().managers[0], shop.worker()
    assert (adopted.node(), listing(adopted)) == (first, moved)
    assert worker.run(f"cat {VOLUMES}/kept_data/_data/late") == "late\n"
    assert first.run(f"cat {VOLUMES}/kept_data-replaced-*/_data/old") == "old\n"
    assert "monsterstack-move" not in worker.run("docker ps -a; docker images; docker network ls")


@pytest.mark.read_only
@pytest.mark.usefixtures("moved")
def test_a_rollback_to_the_node_with_the_old_copy_is_rejected(adopted):
    assert "kept_data" in rejection(adopted.run("playbooks/rollback.yml", release=1))
    assert adopted.node() == cluster().managers[0]


@pytest.fixture(scope="module")
def left_behind(adopted, moved):  # noqa: ARG001  the stack file follows the move
    """The task of `web` before a release in which `left` gives up its data on purpose."""
    task = shop.running("kept_web")
    cluster().managers[0].run(f"mkdir -p {OWN}")
    write_moved(adopted)
    assert adopted.errors() == {("left", "data-left-behind")}
    adopted.succeed(*APPLY, skip_checks="data-left-behind")
    return task


@pytest.mark.read_only
def test_a_skipped_check_leaves_the_old_data_on_its_disk(adopted, left_behind):
    assert adopted.node("left").name == "m1"
    assert shop.worker().run(f"cat {VOLUMES}/kept_left/_data/note") == "mine\n"
    assert shop.running("kept_web") == left_behind


@pytest.fixture(scope="module")
def on_nfs(adopted, left_behind):  # noqa: ARG001  this is the next stage
    write_moved(adopted, volumes=SHARED)
    assert adopted.errors() == {("web", "data-left-behind")}
    adopted.succeed(MOVE, volume="data", to="shared")
    return adopted


def test_a_move_to_nfs_keeps_every_file_and_frees_the_service(on_nfs, moved):
    assert listing(on_nfs) == moved
    assert nodes_with_pin("kept_data") == []
    assert on_nfs.succeed(*APPLY).changed == 0


def test_local_shared_and_nfs_volumes_are_archived_without_a_stop_and_come_back(on_nfs, tmp_path):
    def write_notes(text):
        for name in ("web", "free", "own"):
            on_nfs.inside("sh", "-c", f"echo {text} >/data/note", name=name)

    write_notes("archived")
    files, engines, folder = listing(on_nfs), shop.engine_starts(), str(tmp_path / "archives")
    on_nfs.succeed("playbooks/backup.yml", only="volumes", backup_dir=folder)
    assert shop.engine_starts() == engines
    (archive,) = tmp_path.glob("archives/*.cluster")

    write_notes("later")
    on_nfs.inside("rm", "-r", "/data/deep", "/data/secret")
    others = shop.running("kept_options")
    assert others
    assert cluster().managers[0].run(f"cat {OWN}/note") == "later\n"
    on_nfs.succeed("playbooks/volume_restore.yml", archive=str(archive), backup_dir=folder)
    assert listing(on_nfs) == files
    assert on_nfs.inside("cat", "/data/note", name="free") == "archived\n"
    assert cluster().managers[0].run(f"cat {OWN}/note") == "archived\n"
    for volume in ("kept_free", "kept_data-shared", "kept_own"):
        aside = f"cat {VOLUMES}/{volume}.before.*/_data/note 2>/dev/null || :"
        assert "".join(node.run(aside) for node in cluster().nodes) == "later\n", volume
    assert shop.running("kept_options") == others
    assert not (archive.parent / ".restored").exists()
    assert not [node for node in cluster().nodes if "restoring" in node.run("docker volume ls -q")]


def test_a_dead_nfs_server_rejects_releases_and_does_not_hang_the_status(on_nfs, undo):
    shop.move_to_worker(on_nfs)
    undo(write_moved, on_nfs, volumes=SHARED)
    write_moved(on_nfs, service("data:/data", on=W1, environment={"A": "1"}), volumes=SHARED)
    with dead_server(shop.worker().address):
        on_nfs.inside("sh", "-c", "echo x >/data/c; sync /data/c", flags="-d")
        assert on_nfs.errors() == {("web", "volume-unwritable")}
        on_nfs.succeed("playbooks/status.yml")
    until(lambda: on_nfs.inside("cat", "/data/c") == "x\n", 120, "the write has arrived")


def test_without_the_mount_no_task_writes_to_the_nodes_own_disk(on_nfs, undo):
    first = cluster().managers[0]
    shop.move_to_worker(on_nfs)
    undo(until, lambda: bool(on_nfs.node()), 120, "a running task")
    undo(first.run, "systemctl start mnt-shared.automount")
    first.run("systemctl stop mnt-shared.automount mnt-shared.mount")
    with shop.paused(shop.worker()):
        shop.kill_task(on_nfs)
        errors = "docker service ps kept_web --no-trunc --format '{{.Node}} {{.Error}}'"
        until(lambda: "no such file or directory" in first.run(errors), 120, "a failed task")
        assert first.run("ls -A /mnt/shared") == ""


@dataclass
class Outage:
    """What clients got while the worker lost power, and what had been written before."""

    seen: Visitors
    files: str
    data: str


@pytest.fixture(scope="module")
def outage(on_nfs):
    worker = shop.worker()
    shop.spread()
    shop.move_to_worker(on_nfs)
    spare_the_first_manager()
    on_nfs.inside("python3", "-c", WRITE_SYNCED)
    files, data = listing(on_nfs), shop.write_data()
    try:
        with Visitors() as seen:
            cluster().lab("off", worker.name)
            shop.wait_until_down(worker)
            shop.wait_until_moved(worker)
        yield Outage(seen, files, data)
    finally:
        cluster().lab("on", worker.name)
        until(lambda: listed()[worker.name] == "Ready", 180, "the worker is back")


@pytest.mark.no_swarm
def test_the_power_loss_of_a_worker_loses_no_request_at_the_edge(outage):
    assert outage.seen.report["failures"] == []


@pytest.mark.no_swarm
def test_a_service_on_nfs_starts_elsewhere_with_every_synced_file(on_nfs, outage):
    until(lambda: on_nfs.node() != shop.worker(), 120, "a task on another node")
    assert outage.files.count("synced-") == 40
    assert listing(on_nfs) == outage.files


@pytest.mark.no_swarm
@pytest.mark.usefixtures("outage")
def test_a_new_ca_is_rejected_while_a_node_is_down():
    assert "w1 (down)" in shop.errors(shop.play("playbooks/rotate_ca.yml"))


@pytest.mark.no_swarm
def test_pinned_services_wait_for_their_node_and_return_with_their_data(on_nfs, outage):
    volumes = cluster().managers[0].run("docker volume ls -q").split()
    assert not {"kept_free", "shop_data"} & set(volumes)
    assert shop.running("kept_free") == shop.running(shop.STORE) == {}
    cluster().lab("on", shop.worker().name)
    shop.wait_until_served(outage.data)
    until(lambda: on_nfs.node("free") == shop.worker(), 120, "the pinned task")
    assert on_nfs.inside("ls", "/data", name="free") == "note\n"
    assert "synced-39" in shop.worker().run("ls /mnt/shared/kept/data")


def test_new_replicas_of_a_pinned_service_start_beside_its_data(on_nfs):
    on_nfs.succeed("playbooks/scale.yml", service="free", replicas=3)
    assert list(shop.running("kept_free").values()) == ["w1"] * 3
    assert "kept_free" not in cluster().managers[0].run("docker volume ls -q").split()
