"""A dry run changes nothing, and a report is the same with any number of forks."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.vocabulary import (
    vocabulary,
)
from tests.machines.cluster import PROGRESS, Run, cluster

pytestmark = [pytest.mark.machines, pytest.mark.scenario("sight")]

# Playbook: its words, and what a dry run of it ends with on this cluster of one manager.
DRY: dict[str, tuple[list[str], int]] = {
    "add": (["-e", "dir={tmp}"], 2),  # the lab's inventory is in no project
    "add_backups": (["-e", "repository=/mnt/backups"], 2),  # no vault password
    "add_staging": ([], 2),
    "adopt": (["-e", "stack=kiosk"], 2),  # it is no stack of somebody else's
    "backup": (["-e", "backup_dir={tmp}/backups"], 0),
    "exec": (["-e", "service=web", "-e", "cmd=true"], 0),
    "export_credentials": (["-e", "export_file={tmp}/vault.yml"], 2),  # no vault password
    "init": (["-e", "dir={tmp}/shop"], 0),
    "maintenance": (["-e", "do=nothing", "-e", "node=w1"], 0),
    "maintenance_page": (["-e", "state=on"], 2),  # there is no edge
    "node_remove": (["-e", "node=w1"], 0),
    "node_replace": (["-e", "node=w1"], 2),  # w1 is no other machine than before
    "rebalance": ([], 0),
    "recover_quorum": (["-e", "survivor=m1"], 2),  # nothing was lost
    "registry_prune": ([], 0),
    "restart": ([], 0),
    "restore": (["-e", "archive={tmp}/nothing.cluster"], 2),
    "rollback": (["-e", "release=9999"], 2),  # there is no such release
    "rolling_update": (["-e", "tag=dry", "-e", "probe_dir={tmp}/probe"], 0),
    "rotate_ca": ([], 0),
    "rotate_secrets": (["-e", "probe_dir={tmp}/probe"], 0),
    "scale": (["-e", "web=4", "-e", "probe_dir={tmp}/probe"], 0),
    "site": ([], 0),
    "start": ([], 0),
    "stop": ([], 0),
    "teardown": (["-e", "confirm=kiosk"], 0),
    "volume_move": (["-e", "volume=data", "-e", "to=w1"], 0),
    "volume_backup": ([], 2),  # there is no repository
    "volume_restore": ([], 2),
}
LOOKING: dict[str, list[str]] = {
    "audit": ["-e", "table={tmp}/audit.md"],
    "doctor": ["-e", "report={tmp}/doctor.json"],
    "help": [],
    "lint": ["-e", "report={tmp}/lint.json"],
    "locks": [],
    "logs": ["-e", "service=store", "-e", "grep=nothing has this text"],
    "probe": ["-e", "duration=2", "-e", "probe_dir={tmp}/probe"],
    "releases": [],
    "stats": ["-e", "service=nothing", "-e", "report={tmp}/stats.json"],
    "status": ["-e", "page={tmp}/status.html"],
}


def playbook(name: str, tmp: Path, words: list[str], *options: str) -> Run:
    given = [word.format(tmp=tmp) for word in words]
    return cluster().playbook(f"playbooks/{name}.yml", *given, *options)


def judged(run: Run) -> tuple[int, dict[str, tuple[int, int, int]], set[str]]:
    """The return code, (changed, failed, unreachable) by host, and what was printed for people."""
    hosts = {
        host: (row["changed"], row["failed"], row["unreachable"]) for host, row in run.recap.items()
    }
    lines = {
        re.sub(r"[\d.,]+", "N", line.strip())
        for line in PROGRESS.sub("", run.output).splitlines()
        if line.strip() and not line.startswith(("ASYNC", "FAILED -", "[WARNING"))
    }
    return run.code, hosts, lines


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", sorted(LOOKING))
def test_a_report_is_the_same_with_any_number_of_forks(name: str, tmp_path: Path) -> None:
    many, one = (playbook(name, tmp_path, LOOKING[name], "--forks", n) for n in ("50", "1"))
    # The table that audit.yml is told to write is new to this computer; the hosts stay as they are.
    changed = {host: row["changed"] for host, row in many.recap.items() if host != "localhost"}
    assert not any(changed.values()), changed
    # The page with live figures of tasks and loads is no judgement.
    parts = slice(0, 2) if name in ("status", "probe") else slice(0, 3)
    assert judged(many)[parts] == judged(one)[parts]


# A playbook without a row gets a dry run without extra variables, which it may reject.
UNLISTED = {name.removesuffix(".yml") for name in vocabulary()[1]} - {*DRY, *LOOKING}


@pytest.mark.sampled(4)
@pytest.mark.parametrize("name", sorted({*DRY, *UNLISTED}))
def test_a_dry_run_changes_nothing(name: str, tmp_path: Path) -> None:
    """With one fork, which no other test has."""
    words, code = DRY.get(name, ([], None))
    state = "docker config ls -q; docker secret ls -q; docker ps -q"
    before = cluster().managers[0].run(state)
    files = sorted(path.name for path in cluster().credentials.iterdir())
    run = playbook(name, tmp_path, words, "--check", "--diff", "--forks", "1")
    assert run.code in ((0, 2) if code is None else (code,)), run.output
    assert cluster().managers[0].run(state) == before
    assert sorted(path.name for path in cluster().credentials.iterdir()) == files
    # Neither archive nor samples: what a dry run writes would be taken for the real thing.
    assert not list(tmp_path.iterdir())
