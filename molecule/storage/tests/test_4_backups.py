"""Scheduled backups to a real S3 server: timers, a database under writes, a kill, dead storage."""

import json

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster, until
from tests.machines.storage import Stack, image, service

CONTROLLER = "198.18.33.254"
PASSWORD = "the repository's $password"
BACKUP = "playbooks/volume_backup.yml"
DATA = "/var/lib/postgresql/data"
# Each transaction adds one row to either table, so a consistent dump has as many in both.
WRITER = """
psql -c 'create table debits (n serial); create table credits (n serial)'
while :; do echo 'begin; insert into debits default values; select pg_sleep(0.02);
insert into credits default values; commit;'; done | psql -q -v ON_ERROR_STOP=1 >/dev/null
"""
COUNTS = "select (select count(*) from debits), (select count(*) from credits)"
FREEZE = "touch /data/frozen; if [ -e /data/slow ]; then sleep 10; touch /data/frozen; fi"
HOOKS = [
    {"name": "dump", "service": "db", "before": ["pg_dump", "-Fc", "-f", "/tmp/postgres.dump"]},
    {
        "name": "data",
        "service": "web",
        "before": ["sh", "-c", FREEZE],
        "after": ["rm", "/data/frozen"],
    },
]


@pytest.fixture(scope="module")
def bank(tmp_path_factory):
    """PostgreSQL on w1. On w2 a local volume, and a shared one that all nodes mount."""
    folder = tmp_path_factory.mktemp("bank")
    stack = Stack(folder, "bank")
    postgres = image().replace("debian-python:3.13", "debian-postgres:17")
    on = "node.hostname == w1"
    services = {
        "db": service(f"db:{DATA}", "dump:/tmp", on=on, image=postgres, command=["postgres"]),
        "web": service("data:/data", on="node.hostname == w2"),
        "files": service("files:/files"),
    }
    services["files"]["deploy"]["replicas"] = 3
    volumes = {name: {} for name in ("db", "dump", "data", "files")}
    stack.write(services, volumes, backup=HOOKS, volumes={"files": {"shared": True}})
    with s3.server(folder / "s3", CONTROLLER) as url:
        stack.variables = {
            "volume_backup_repository": f"s3:{url}/swarm",
            "volume_backup_password": PASSWORD,
            "volume_backup_environment": s3.LOGIN,
            "volume_backup_exclude": ["bank_db", "notes_*"],
            "volume_backup_schedule": "yearly",
            "volume_backup_connect_timeout": 30,
        }
        try:
            stack.succeed()
            yield stack
        finally:
            stack.variables = {}
            removed = stack.run("site.yml", "--tags", "volume_backup")
            stack.remove()
    assert removed.code == 0, removed.output
    for node in cluster().nodes:
        assert "swarm-backup" not in node.run("systemctl list-timers; ls /etc /usr/local/sbin")


def snapshots(volume):
    listed = json.loads(cluster().managers[0].run("swarm-backup snapshots"))["snapshots"]
    return [one for one in listed if one["volume"] == volume]


def status(node, job="backup"):
    return json.loads(cluster().node(node).run(f"cat /var/lib/swarm-backup/{job}.status"))


def findings(stack):
    report = stack.folder / "doctor.json"
    stack.run("playbooks/doctor.yml", report=str(report))
    found = json.loads(report.read_text())["findings"]
    return [(one["level"], one["where"]) for one in found if "backup" in one["problem"]]


def test_a_dump_under_writes_is_consistent_and_nothing_stops(bank):
    until(lambda: bank.inside("pg_isready", name="db"), 120, "a database")
    bank.inside("sh", "-c", WRITER, name="db", flags="-d")

    def counts(database="postgres"):
        row = bank.inside("psql", "-At", "-c", COUNTS, database, name="db")
        return [int(count) for count in row.split("|")]

    until(lambda: counts()[0] > 10, 60, "writes")
    tasks, shared = cluster().stack_tasks("bank"), snapshots("bank_files-shared")
    run = bank.succeed(BACKUP)
    assert PASSWORD not in run.output
    assert cluster().stack_tasks("bank") == tasks
    assert len(snapshots("bank_files-shared")) == len(shared) + 1
    assert snapshots("bank_db") == []

    last, place = snapshots("bank_dump")[-1], "/var/lib/docker/volumes/bank_dump/_data"
    cluster().node("w1").run(
        f"swarm-backup restic dump {last['id']} {place}/postgres.dump >{place}/back"
    )
    bank.inside("sh", "-c", "createdb back && pg_restore -d back /tmp/back", name="db")
    one, other = counts("back")
    assert 10 < one == other < counts()[0]
    bank.inside(
        "psql", "-c", "alter table debits rename to closed", name="db"
    )  # which ends the writer

    assert findings(bank) == [("notice", "m1, w1, w2")]
    rows = [line.split() for line in bank.succeed("playbooks/status.yml").output.splitlines()]
    (age,) = [row[2:] for row in rows if row[:1] == ["bank_dump"]]
    assert age in (["s", "ago"], ["min", "ago"])


def test_a_second_run_changes_nothing_and_a_wrong_password_replaces_no_right_one(bank):
    assert bank.succeed().changed == 0
    part = ("site.yml", "--tags", "volume_backup")
    before = [node.run("cat /etc/swarm-backup/config.json") for node in cluster().nodes]
    assert bank.succeed(*part, "--check", volume_backup_keep={"daily": 1}).changed > 0
    wrong = bank.run(*part, volume_backup_password="another password")
    assert wrong.code == 2
    assert "volume_backup_password" in wrong.output
    assert [node.run("cat /etc/swarm-backup/config.json") for node in cluster().nodes] == before


def test_the_after_command_runs_when_the_backup_is_killed(bank):
    node = cluster().node("w2")
    bank.inside("touch", "/data/slow")
    node.run("systemctl start --no-block swarm-backup@backup")
    until(lambda: "frozen" in bank.inside("ls", "/data"), 90, "the before command")
    node.run("systemctl kill --signal KILL swarm-backup@backup")
    state = "systemctl show --value -p ActiveState swarm-backup@backup"
    until(lambda: node.run(state).strip() == "failed", 90, "the end of the unit")
    assert bank.inside("ls", "/data").split() == ["slow"]
    bank.inside("rm", "/data/slow")
    assert ("error", "w2") in findings(bank)


@pytest.mark.usefixtures("bank")
def test_dead_shared_storage_keeps_no_local_volume_from_its_backup():
    rule, before = "INPUT -p tcp --dport 2049 -j DROP", snapshots("bank_data")
    cluster().managers[0].run(f"iptables -I {rule}")
    try:
        cluster().node("w2").run("! systemctl start swarm-backup@backup", 300)
    finally:
        cluster().managers[0].run(f"iptables -D {rule}")
    assert [line.partition(":")[0] for line in status("w2")["errors"]] == ["bank_files-shared"]
    assert len(snapshots("bank_data")) == len(before) + 1


def test_the_timers_back_up_drill_and_prune_without_a_controller(bank):
    node, before = cluster().node("w2"), snapshots("bank_data")
    began = int(node.run("date +%s"))
    schedules = {f"volume_backup_{job}schedule": "minutely" for job in ("", "drill_", "prune_")}
    bank.succeed("site.yml", "--tags", "volume_backup", volume_backup_keep={"last": 1}, **schedules)
    try:
        until(lambda: status("w2")["succeeded"] > began, 240, "a backup")
        until(lambda: status("w2", "drill")["lines"], 180, "a drill")
        assert status("w2", "drill")["errors"] == []
        old = {one["id"] for one in before}
        until(lambda: status("m1", "prune")["succeeded"] > began, 180, "a prune")
        until(lambda: not old & {one["id"] for one in snapshots("bank_data")}, 180, "the retention")
    finally:
        for one in cluster().nodes:
            one.run("systemctl stop 'swarm-backup@*.timer'")
