"""With real arguments, a dry run prints its plan and changes nothing.

Playbooks that need other state have their dry run in the suite that has it.
tests/unit/tooling/test_dry_runs.py fails for a playbook without one.
"""

import re

import pytest

from tests.machines import kiosk
from tests.machines.cluster import cluster, extra
from tests.machines.doctor import force
from tests.machines.dry_runs import dry_run

pytestmark = pytest.mark.machines

A_RELEASE = "dry run, the stack would change"
# Playbook: its extra variables, and a pattern of its plan. It must write nothing into {out}.
CHANGES = {
    "backup.yml": (["backup_dir={out}"], "Downtime while the engine of m1 is stopped"),
    "export_credentials.yml": (["export_file={out}/vault.yml"], "would get .*secret_key"),
    "init.yml": (["dir={out}/shop"], "would create .*hosts.yml"),
    "node_remove.yml": (["node=w2"], r"w2 \(.*\): would be removed from the swarm"),
    "registry_prune.yml": ([], "registry: would remove .*web"),
    "restart.yml": ([], "store: would be restarted"),
    "rollback.yml": (["release=1", "probe_dir={out}"], f"release 1: {A_RELEASE}"),
    "rolling_update.yml": (["tag=dry", "probe_dir={out}"], f"release dry: {A_RELEASE}"),
    "rotate_ca.yml": ([], "4 nodes would get certificates of the new CA"),
    "rotate_secrets.yml": (["probe_dir={out}"], "The old value of token stays valid"),
    "scale.yml": (["web=4", "probe_dir={out}"], "web would be scaled to 4 replicas"),
    "site.yml": (['{{"kiosk_settings": {{"status": 201}}}}'], A_RELEASE),
    "stop.yml": ([], "web: would be stopped, tasks before: 2"),
    "teardown.yml": (["confirm=kiosk", "volumes=true"], "would be removed: .*kiosk_data"),
    "volume_import.yml": (
        ["volume=data", "from_path={given}", "aside=true"],
        r"kiosk_data on m1 gets .* is kept there as kiosk_data\.before",
    ),
    "volume_move.yml": (["volume=data", "to=w1"], "kiosk_data: from m1 to w1"),
}
# These change nothing in a real run either, but may write a report.
REPORTS = {
    "audit.yml": (["table={out}/cis.md"], r"\d+ pass.* on m1, w1, w2, w3"),
    "doctor.yml": (["report={out}/doctor.json"], "4 of 4 nodes checked"),
    "help.yml": ([], "builds and releases a new version of a stack"),
    "lint.yml": (["report={out}/lint.json"], "The stack kiosk with 2 services.*no errors"),
    "locks.yml": ([], "Nobody has a lock"),
    "logs.yml": (["service=store"], "Nothing matches in the logs of store"),
    "releases.yml": ([], "converged"),
    "stats.yml": (["service=store", "report={out}/stats.json"], r"store\.1"),
    "status.yml": (["page={out}/status.html"], "as m1 sees it: healthy"),
}


@pytest.fixture(scope="module", autouse=True)
def data():
    """The volume has a file that a dry run could damage."""
    ((node, store),) = cluster().containers(kiosk.STORE)
    node.run(f"echo yes >/var/lib/docker/volumes/{kiosk.STACK}_data/_data/kept")
    assert node.run(f"docker exec {store} cat /data/kept") == "yes\n"


@pytest.fixture
def check(tmp_path, monkeypatch):
    """Return a function that starts a playbook. The credentials folder must stay as it is."""
    folders = {"out": tmp_path / "out", "given": tmp_path / "given"}
    for folder in folders.values():
        folder.mkdir()
    (folders["given"] / "kept").write_text("no")
    (tmp_path / "vault-password").write_text("only for this lab")
    monkeypatch.setenv("ANSIBLE_VAULT_PASSWORD_FILE", str(tmp_path / "vault-password"))

    def credentials():
        files = filter(lambda path: path.is_file(), cluster().credentials.rglob("*"))
        return {path: path.stat().st_mtime_ns for path in files}

    def start(playbook, *options, variables=()):
        before = credentials()
        given = extra(*(one.format(**folders) for one in variables))
        run = cluster().playbook(f"playbooks/{playbook}", *given, "--diff", *options)
        assert credentials() == before
        return run

    return start


def assert_prints(run, pattern):
    assert re.search(pattern, " ".join(run.everything.split())), run.everything


@pytest.mark.read_only
@pytest.mark.parametrize("playbook", CHANGES)
def test_a_dry_run_predicts_its_change_and_makes_none(playbook, check, tmp_path):
    variables, plan = CHANGES[playbook]
    run = dry_run(check, playbook, variables=variables)
    assert_prints(run, plan)
    assert run.changed, run.output
    # What a dry run writes would be taken for a real archive, project or probe.
    assert not list((tmp_path / "out").iterdir())


@pytest.mark.read_only
@pytest.mark.parametrize("playbook", REPORTS)
def test_a_report_works_in_a_dry_run_with_fewer_forks_than_nodes(playbook, check):
    variables, text = REPORTS[playbook]
    run = dry_run(check, playbook, "--forks", "2", variables=variables)
    assert_prints(run, text)
    assert not any(row["changed"] for name, row in run.recap.items() if name != "localhost")


@pytest.mark.read_only
def test_a_dry_run_runs_no_command_and_sends_no_request(check, tmp_path):
    dry_run(check, "exec.yml", variables=["service=store", 'cmd="rm /data/kept"'])
    dry_run(check, "probe.yml", variables=["duration=2", "probe_dir={out}"])
    assert not list((tmp_path / "out").iterdir())


def test_a_dry_run_finds_no_link_for_an_open_site(check, undo):
    """link.yml rejects a stack without a route. This cluster has no edge, so the test adds one."""
    labels = {"traefik.enable": "true", "traefik.http.routers.kiosk.rule": "Host(`kiosk.local`)"}
    manager, update = cluster().managers[0], f"docker service update --detach {kiosk.WEB}"
    undo(manager.run, update + "".join(f" --label-rm {name}" for name in labels))
    manager.run(update + "".join(f" --label-add '{name}={text}'" for name, text in labels.items()))
    run = dry_run(check, "link.yml", "--forks", "2")
    assert_prints(run, "The site of kiosk is open: it has no link")
    assert run.changed == 0


def test_a_dry_run_leaves_a_stopped_service_stopped(check):
    try:
        assert kiosk.play("playbooks/stop.yml", "services=store").code == 0
        run = dry_run(check, "start.yml")
    finally:
        assert kiosk.play("playbooks/start.yml").code == 0
    assert_prints(run, "store: would be started, tasks: 1")
    assert run.changed


def test_a_dry_run_leaves_crowded_tasks_where_they_are(check):
    manager = cluster().managers[0]
    update = "echo m1 w2 w3 | xargs -n1 docker node update --availability"
    try:
        manager.run(f"{update} pause")
        force(kiosk.WEB)
    finally:
        manager.run(f"{update} active")
    run = dry_run(check, "rebalance.yml")
    assert_prints(run, "web: would be spread again")
    assert run.changed
