# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report on scheduled backups: the doctor's findings, backup ages, and snapshots."""

from __future__ import annotations

import fnmatch
from collections.abc import Mapping, Sequence
from pathlib import PurePosixPath

from ..model.api import Api
from ..model.bundled import SELF_BACKED_VOLUMES, STACKS, Purpose
from ..model.findings import Finding, Level, error, notice, warning
from ..model.text import table_lines
from ..model.times import shown_time
from ..model.units import duration_text
from ..stackfile import mounts
from . import node_loss, releases
from .restores import is_path, plain_name
from .snapshot_choice import cluster_name

BY_HAND = "ansible-playbook playbooks/volume_backup.yml"
DECLINED = "volume_backup_declined"
LEFT_OUT = "backup-status"  # the name of the check


def check_gaps(gaps: Mapping[str, Sequence[Api] | None]) -> list[Finding]:
    """Warn of data that no backup covers, from the nodes' lists by host."""
    hosts: dict[tuple[str, str, str], list[str]] = {}
    for host, listed in gaps.items():
        for gap in listed or ():
            hosts.setdefault((gap["name"], gap["problem"], gap["remedy"]), []).append(host)
    findings = [
        warning(", ".join(names), f"{name}: {problem}", remedy, LEFT_OUT)
        for (name, problem, remedy), names in sorted(hosts.items())
    ]
    if unknown := [host for host, listed in gaps.items() if listed is None]:
        problem = "it is unknown which data the backups leave out"
        remedy = "Run site.yml. If this stays, 'swarm-backup left-out' on the node prints why."
        findings.append(warning(", ".join(unknown), problem, remedy, LEFT_OUT))
    return findings


def _unproven(host: str, doubt: Api) -> Finding:
    """A copy of files at rest shows one moment, from which a database recovers."""
    problem = f"the backup of {doubt['name']} is unproven: {doubt['problem']}"
    return Finding(
        Level.WARNING if doubt["changed"] else Level.NOTICE, host, problem, doubt["remedy"]
    )


def _blocking_dumps(host: str, backups: Api) -> list[Finding]:
    """Warn of the dumps since the last backup's start that could not give way."""
    remedy = (
        "A frequent TRUNCATE, ALTER TABLE or REFRESH MATERIALIZED VIEW does that. Run such jobs "
        "at another time than the backup, or change volume_backup_schedule."
    )
    findings = []
    for service, dump in backups.get("dumps", {}).items():
        if dump["time"] < backups["jobs"]["backup"].get("started", 0):
            continue
        if dump["was_forced"]:
            problem = f"the dump of {service} ran to its end after {dump['repeats']} tries"
            findings.append(warning(host, f"{problem}, so queries may have waited for it", remedy))
        elif dump["was_unwatched"]:
            problem = f"no session could watch the dump of {service}, so it could not give way"
            findings.append(warning(host, problem, "Leave three of max_connections free for it."))
    return findings


def check_nodes(hosts: Mapping[str, Api]) -> list[Finding]:
    """Check each host's backups by its own clock, from the results of host_info."""
    findings: list[Finding] = []
    fresh: dict[str, float] = {}
    with_backups = [name for name, info in hosts.items() if info.get("backups")]
    for name, info in hosts.items():
        if name not in with_backups:
            if with_backups:
                findings.append(warning(name, "it has no scheduled backups", "Run site.yml."))
            continue
        jobs, now = info["backups"]["jobs"], info["time_epoch"]
        for job, status in jobs.items():
            command = BY_HAND if job == "backup" else f"{BY_HAND} -e do={job}"
            remedy = f"When that is fixed: {command}"
            failures = status.get("errors") or ()
            findings += [
                error(name, f"the last {job} failed: {failure}", remedy) for failure in failures
            ]
        findings += [_unproven(name, doubt) for doubt in info["backups"].get("unproven", ())]
        findings += _blocking_dumps(name, info["backups"])
        backup = jobs["backup"]
        good = backup.get("succeeded")
        age = now - (good or backup.get("configured", now))
        if age > backup.get("max_age", age):
            text = f"its last good backup is {duration_text(age)} old"
            text = text if good else f"it has had no good backup in {duration_text(age)}"
            findings.append(error(name, text, f"Back up now: {BY_HAND}"))
        elif good:
            fresh[name] = age
        else:
            findings.append(
                Finding(Level.NOTICE, name, "it has no backup yet", f"Back up now: {BY_HAND}")
            )
        if "backup" not in info["backups"]["timers"]:
            remedy = (
                "Set volume_backup_schedule. If it is set: "
                "systemctl start swarm-backup@backup.timer"
            )
            findings.append(warning(name, "its backup timer is not running", remedy))
    # An engine that does not run has a finding of its own.
    running = [name for name in with_backups if hosts[name].get("engine", {}).get("running", True)]
    findings += check_gaps({name: hosts[name]["backups"].get("left_out", []) for name in running})
    if fresh:
        text = f"the last good backup is at most {duration_text(max(fresh.values()))} old"
        findings.append(notice(", ".join(fresh), text, ""))
    return findings


def check_unprotected(
    hosts: Mapping[str, Api], services: Sequence[Api], is_declined: bool = False
) -> list[Finding]:
    """Report data that a node's loss would take, because no backup is outside that node."""
    if any(info.get("backups") for info in hosts.values()):
        return _check_sites(hosts, is_declined)  # the nodes report what their backups leave out
    tools = [one.name for one in STACKS if one.purpose >= Purpose.OBSERVATION]
    names = {
        mount.name
        for service in services
        if service["Spec"]["Name"].partition("_")[0] not in ("registry", *tools)
        for mount in mounts.of_spec(service["Spec"])
        if mount.is_data and not (mount.read_only or mounts.SYSTEM.fullmatch(mount.path))
    }
    if not (data := sorted(names - SELF_BACKED_VOLUMES)):
        return []
    problem = f"no scheduled backup has the data in {', '.join(data)}"
    if is_declined:
        return [notice("cluster", problem, LEFT_OUT)]
    remedy = (
        f"If you can lose it, set {DECLINED}: true in the inventory. Otherwise run: "
        "ansible-playbook playbooks/add_backups.yml -e repository=REPOSITORY"
    )
    return [error("cluster", problem, remedy, LEFT_OUT)]


def _check_sites(hosts: Mapping[str, Api], is_declined: bool) -> list[Finding]:
    findings = []
    sites = {name: (info.get("backups") or {}).get("site") for name, info in hosts.items()}
    for site, problem in node_loss.DOUBTS.items():
        if not (names := ", ".join(name for name in sites if sites[name] == site)):
            continue
        remedy = f"{node_loss.MOVE} To accept the risk, set {DECLINED}: true in the inventory."
        if is_declined:
            findings.append(Finding(Level.NOTICE, names, problem, "", LEFT_OUT))
        elif site == node_loss.OWN:
            findings.append(error(names, problem, remedy, LEFT_OUT))
        else:
            remedy = f"Run site.yml. If this stays: {remedy}" if site == "unknown" else remedy
            findings.append(warning(names, problem, remedy, LEFT_OUT))
    return findings


def ages(repository: Api, now: float) -> list[dict[str, str]]:
    """Return {volume, age, level, problem} for each volume of a stack that should be backed up, and
    for each host folder that has a snapshot.

    `repository` is the result of volume_backup_info.
    """
    if "error" in repository:
        problem = f"the backups cannot be listed: {repository['error']}"
        return [{"volume": "all", "age": "unknown", "level": "bad", "problem": problem}]
    rows, cluster = [], repository.get("cluster", "")
    own = [one for one in repository["snapshots"] if one.get("cluster", "") == cluster]
    for name, volume in sorted(repository["volumes"].items()):
        patterns = [plain_name(mounts.normal(one)) for one in repository["exclude"]]
        names = [
            plain_name(name),
            *(map(str, PurePosixPath(name).parents) if is_path(name) else ()),
        ]
        if (
            "{{" in name
            or name in SELF_BACKED_VOLUMES
            or not set(volume["stacks"]) - {"", "registry"}
        ):
            continue
        if any(fnmatch.fnmatchcase(one, pattern) for one in names for pattern in patterns):
            continue
        same = [s for s in own if plain_name(s["volume"]) == plain_name(name)]
        if not same and (is_path(name) or mounts.SYSTEM.fullmatch(volume.get("path", ""))):
            continue  # only its node knows whether it is data; the doctor reports that
        age = now - max(one["time"] for one in same) if same else None
        if age is None and _awaits_first_backup(repository, volume, own, now):
            shown, level, problem = "not yet", "warn", ""
        elif age is None:
            shown, level, problem = "never", "warn", f"{name} has no backup yet: {BY_HAND}"
        elif age > repository["max_age"]:
            shown, level = f"{duration_text(age)} ago", "bad"
            problem = f"the last backup of {name} is {duration_text(age)} old: doctor.yml says why"
        elif max(same, key=lambda one: one["time"]).get("site") == node_loss.OWN:
            shown, level, problem = f"{duration_text(age)} ago, on the same server", "warn", ""
        else:
            shown, level, problem = f"{duration_text(age)} ago", "good", ""
        rows.append({"volume": name, "age": shown, "level": level, "problem": problem})
    return rows


def _awaits_first_backup(repository: Api, volume: Api, own: Sequence[Api], now: float) -> bool:
    """Return whether a volume's service is newer than the last backup, and no backup is overdue."""
    last = max((snapshot["time"] for snapshot in own), default=repository.get("founded", 0))
    updated = repository.get("updated", {})
    is_new = any(updated.get(service, 0) > last for service in volume.get("services", ()))
    return is_new and bool(now - last <= repository["max_age"])


def snapshot_lines(repository: Api, stack: str = "") -> list[str]:
    """Format the snapshots as a table, by volume and then oldest first. Say if `stack` has none."""
    numbers = {key: str(note.number) for key, note in releases.noted(repository).items()}
    rows = [
        (
            snapshot["id"][:8],
            shown_time(snapshot["time"]),
            snapshot["stack"],
            snapshot["volume"]
            + "".join(f" ({key})" for key in ("dump", "unproven") if snapshot.get(key)),
            snapshot["host"],
            cluster_name(snapshot.get("cluster", ""), repository.get("cluster") or "unknown"),
            numbers.get(snapshot.get("release", ""), "unknown"),
        )
        for snapshot in sorted(
            repository["snapshots"], key=lambda snapshot: (snapshot["stack"], snapshot["volume"])
        )
    ]
    noted = [f"  {line}" for line in releases.listing_lines(repository)]
    noted = noted and ["Releases:", *noted]
    if not rows:
        return [*noted, f"The repository has no snapshots yet. To back up now: {BY_HAND}"]
    head = ("SNAPSHOT", "TIME (UTC)", "STACK", "VOLUME", "FROM", "CLUSTER", "RELEASE")
    lines = [*table_lines([head, *rows]), *noted]
    if stack and all(snapshot["stack"] != stack for snapshot in repository["snapshots"]):
        lines.append(f"The stack {stack} has no snapshot. Those above are of other stacks.")
    return lines
