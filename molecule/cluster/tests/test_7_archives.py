"""A cluster with autolock and a further stack is archived, and restored onto empty machines.

The stack `notes` has a built image, which the nodes can pull only with the registry's login.
"""

import io
import json
import shutil
from dataclasses import dataclass
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive import Keys
from ansible_collections.monsterstack.swarm.tests.unit.earlier_archives import seal
from tests.machines import shop
from tests.machines.cluster import Node, Run, cluster, differences, until
from tests.machines.dry_runs import dry_run
from tests.machines.life import has_leader, node_of
from tests.machines.shop import AUTOLOCK, DATA, REGISTRY_DATA, SHOP
from tests.machines.storage import image, service

pytestmark = pytest.mark.machines

RESTORE, JOBS = "playbooks/restore.yml", "playbooks/jobs.yml"
LOCK = ("site.yml", "--tags", "swarm", "-e", json.dumps({"swarm_autolock": True}))
REGISTRY_NOTE, IMAGES = f"{REGISTRY_DATA}/note", f"{REGISTRY_DATA}/docker/registry/v2"


def credentials():
    return {one.name: one.read_bytes() for one in cluster().credentials.iterdir() if one.is_file()}


def write_version(stack, tag):
    (stack.folder / "web/version").write_text(f"version-{tag}\n")


def write_note(stack, text):
    stack.inside("sh", "-c", f"echo {text} >/data/note")


def read_note(stack):
    until(lambda: bool(stack.node()), 180, "a running task")
    return stack.inside("cat", "/data/note").strip()


@pytest.fixture(scope="module")
def notes(tmp_path_factory):
    """A stack with a volume and a yearly job. It has had three releases, and keeps the last two."""
    stack = shop.further_stack(tmp_path_factory.mktemp("notes"), "notes")
    built = {"image": "notes/web:${TAG:-1}", "build": {"context": "web"}}
    services = {
        "web": service("data:/data", on="node.role == worker", **built),
        "report": service(on="node.hostname == m2", command=["cat", "/version"], **built),
    }
    saved, schedule = [{"name": "data", "service": "web"}], {"report": {"when": "0 3 1 7 *"}}
    stack.write(services, {"data": {}}, backup=saved, schedule=schedule)
    stack.variables = {"stack_releases_kept": 2}
    (stack.folder / "web").mkdir()
    (stack.folder / "web/Dockerfile").write_text(f"FROM {image()}\nCOPY version /\n")
    try:
        for tag in "123":
            write_version(stack, tag)
            stack.succeed("rolling_update.yml", tag=tag)
        yield stack
    finally:
        stack.remove()


@pytest.fixture
def must_pull(notes):  # noqa: ARG001  the image is that stack's
    """The job's node lacks its image."""
    private = cluster().service("notes_report")["TaskTemplate"]["ContainerSpec"]["Image"]
    assert private.startswith("registry.swarm.internal:")
    remove = f"docker image rm -f {private}; ! docker image inspect {private}"
    until(lambda: cluster().node("m2").run(remove) is not None, 60, "no image")


@pytest.mark.read_only
@pytest.mark.usefixtures("must_pull")
def test_a_one_off_task_pulls_its_private_image():
    done = shop.command("run", "notes", "report", "--", "cat", "/version")
    assert (done.returncode, done.stdout) == (0, "version-3\n"), done.stderr


@pytest.mark.read_only
@pytest.mark.usefixtures("must_pull")
def test_a_job_runs_on_request_with_its_private_image_and_not_in_a_dry_run(notes):
    # The timer creates this config once, which must not fall into the comparison.
    state = "docker config ls -qf name=notes_report-job -f label=monsterstack.swarm.job.state"
    until(lambda: bool(cluster().managers[0].run(state)), 120, "the job's state")
    plan = dry_run(notes.run, JOBS, do="run", job="report")
    assert plan.result["changed"]
    assert "notes_report would run now" in plan.text
    assert "version-3" in notes.succeed(JOBS, do="run", job="report").output


@pytest.fixture(scope="module")
def unlock_key():
    try:
        run = cluster().playbook(*LOCK)
        assert run.code == 0, run.output
        key = credentials()["swarm_unlock_key"].decode().strip()
        assert key.startswith("SWMKEY-")
        assert (key in run.output) is False
        yield key
    finally:
        shop.converge()


def test_two_restarted_managers_are_unlocked_and_the_key_stays_secret(unlock_key):
    """The swarm has no quorum until one of them is unlocked."""
    first, *nodes = cluster().managers
    # Each manager encrypts its key by itself, some seconds after the change.
    header = "head -4 /var/lib/docker/swarm/certificates/swarm-node.key"
    until(lambda: all("ENCRYPTED" in node.run(header) for node in nodes), 60, "encrypted keys")
    for node in nodes:
        node.run("systemctl restart docker", 240)
    assert {shop.swarm_state(node) for node in nodes} == {"locked"}
    until(lambda: not has_leader(first), 120, "no quorum")
    run = shop.play_in_outage(*LOCK, "-vv")
    assert run.code == 0, run.output
    assert {shop.swarm_state(node) for node in nodes} == {"active"}
    logged = nodes[0].run("journalctl --no-pager -q; cat /proc/[0-9]*/cmdline 2>/dev/null; true")
    assert (unlock_key in run.output + logged) is False


@dataclass
class Backup:
    """`saved` is a file of the store from before the backup, and `later` one from after it.

    `archive` has the swarm's state and the inventory's stacks; `of_notes` has one volume.
    """

    run: Run
    archive: Path
    of_notes: Path
    saved: str
    later: str
    blobs_before: set

    @property
    def words(self):
        return SHOP, f"backup_dir={self.archive.parent}", f"archive={self.archive},{self.of_notes}"


def blobs():
    return set(node_of("registry").run(f"ls -d {IMAGES}/blobs/*/*/*").split())


@pytest.fixture(scope="module")
def backup(notes, unlock_key, tmp_path_factory):  # noqa: ARG001  the cluster is locked first
    folder = tmp_path_factory.mktemp("archives")
    shop.wait_until_served()
    node_of("registry").run(f"echo saved >{REGISTRY_NOTE}")
    write_note(notes, "saved")
    saved, before = shop.write_data(), blobs()
    run = shop.succeed("playbooks/backup.yml", f"backup_dir={folder / 'all'}")
    shop.wait_until_served(saved)
    notes.succeed("playbooks/backup.yml", only="volumes", backup_dir=str(folder / "notes"))
    write_note(notes, "later")
    (archive,), (of_notes,) = folder.glob("all/*.cluster"), folder.glob("notes/*.cluster")
    return Backup(run, archive, of_notes, saved, shop.write_data(), before)


@pytest.mark.read_only
def test_a_backup_shows_no_secret_and_leaves_no_unencrypted_copy(backup):
    archive, kept = backup.archive, credentials()
    files = set(archive.parent.iterdir()) - {archive.with_name(".gitignore")}
    assert files == {archive, archive.with_suffix(".credentials")}
    assert archive.stat().st_mode & 0o777 == 0o600
    for name in ("backup_identity", "swarm_unlock_key", "registry_password", "shop.password"):
        assert (kept[name].decode().split()[-1] in backup.run.output) is False, name
    for node in cluster().nodes:
        assert node.run("ls /var/lib/monsterstack-swarm-archive 2>/dev/null || :").split() == []


@pytest.mark.read_only
@pytest.mark.usefixtures("backup")
def test_a_backup_ends_with_a_new_unlock_key_and_the_after_command(unlock_key):
    key = cluster().managers[0].run("docker swarm unlock-key -q").strip()
    assert (key == credentials()["swarm_unlock_key"].decode().strip() != unlock_key) is True
    assert "being-copied" not in shop.worker().run(f"ls {DATA}")


@pytest.mark.read_only
def test_a_backup_prunes_the_images_that_no_record_names(backup):
    listed = f"ls {IMAGES}/repositories/notes/web/_manifests/tags | grep -v ^src-"
    assert node_of("registry").run(listed).split() == ["2", "3"]
    assert blobs() < backup.blobs_before


@pytest.mark.read_only
def test_an_archive_overwrites_no_data_in_a_running_cluster(backup, notes):
    refusal = shop.errors(shop.play(RESTORE, *backup.words))
    assert "docker service scale notes_web=0" in refusal
    assert "-e aside=true" in refusal
    assert shop.status(shop.worker(), backup.later) == 200
    assert read_note(notes) == "later"


@dataclass
class Lost:
    """The cluster before its machines were wiped. Only the archives' key is used afterwards."""

    identity: list
    members: dict
    specs: dict
    credentials: dict
    registry: Node
    key: Path


@pytest.fixture(scope="module")
def lost(backup, tmp_path_factory):
    """Wipe the machines, take the credentials from the controller, and restore both archives."""
    manager, spare = cluster().managers[0], tmp_path_factory.mktemp("lost") / "credentials"
    machines = [node.name for node in cluster().nodes]
    before = Lost(
        shop.identity(manager),
        shop.members(manager),
        cluster().specs(),
        credentials(),
        node_of("registry"),
        spare / "backup_identity",
    )
    shutil.move(cluster().credentials, spare)
    try:
        cluster().lab("wipe", *machines)
        cluster().lab("on", *machines)
        shop.succeed(RESTORE, *backup.words, f"backup_identity_file={before.key}")
        shop.wait_until_served(backup.saved)
    finally:
        if not cluster().credentials.exists():
            shutil.copytree(spare, cluster().credentials)
    return before


@pytest.mark.read_only
def test_two_archives_bring_each_volume_back_onto_empty_machines(backup, notes, lost):
    assert shop.status(shop.worker(), "/being-copied") == 200
    assert shop.status(shop.worker(), backup.later) == 404
    assert read_note(notes) == "saved"
    assert lost.registry.run(f"cat {REGISTRY_NOTE} && rm {REGISTRY_NOTE}").strip() == "saved"


@pytest.mark.read_only
def test_the_restored_swarm_has_its_identity_labels_and_credentials(lost):
    manager = cluster().managers[0]
    assert shop.identity(manager) == lost.identity
    assert sorted(shop.members(manager).values()) == sorted(lost.members.values())
    # At the end site.yml applies the inventory, which has no autolock, and the stack.
    meant = [AUTOLOCK, "service .*"]
    # Docker resets this count when it forces a cluster, and then replaces the CA if it was not 0.
    expected = dict(lost.specs)
    expected.pop("swarm/CAConfig/ForceRotate", None)
    assert not differences(expected, cluster().specs(), meant)
    assert set(manager.run("docker node ls --format '{{.TLSStatus}}'").splitlines()) == {"Ready"}
    kept, restored = lost.credentials, credentials()
    different = [name for name in {*kept, *restored} if kept.get(name) != restored.get(name)]
    assert different == ["backup_identity"]
    assert "backup_identity" not in restored


@pytest.mark.usefixtures("lost")
def test_a_rollback_pulls_the_earlier_release_from_the_pruned_and_restored_registry(notes):
    """The worker's disk is newer than that release."""
    notes.succeed("playbooks/rollback.yml")
    write_version(notes, "2")
    assert notes.inside("cat", "/version") == "version-2\n"
    assert read_note(notes) == "saved"


def test_an_archive_of_the_earlier_format_replaces_data_and_keeps_it_aside(backup, notes, lost):
    earlier, manager = backup.of_notes.with_name("earlier.cluster"), cluster().managers[0]
    keys = Keys({"identity": "", "identity_file": lost.key, "key_file": "/nowhere"})
    with backup.of_notes.open("rb") as source:
        earlier.write_bytes(seal(io.BufferedReader(keys.open(source)).read(), "the earlier key"))
    write_note(notes, "newer")
    # The containers of ended tasks still hold the volume, and the restore must remove them.
    manager.run("docker service scale notes_web=0")
    until(lambda: not cluster().containers("notes_web"), 60, "no task")
    notes.succeed(
        RESTORE,
        archive=f"{backup.archive},{earlier}",
        aside=True,
        backup_dir=str(backup.archive.parent),
        backup_identity_file=str(lost.key),
        backup_key="the earlier key",
    )
    assert read_note(notes) == "saved"
    aside = "/var/lib/docker/volumes/notes_data.before.earlier/_data"
    assert shop.worker().run(f"cat {aside}/note") == "newer\n"
