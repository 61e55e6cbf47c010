# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the recorded jobs whose work outlasts a rollback, and say how to undo it.

A record's `jobs` says of each job that its release has started whether it completed. Its `backup`
is the release's number if the stack was backed up first.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from .stored import Record

# This key of a record's file has the jobs' settings, so they are as private as the services'.
BODIES = "x-monsterstack-job-services"


def ahead_of(number: int, records: Sequence[Record]) -> list[Record]:
    """Return the releases that ran jobs after the code of release `number` had run its own.

    Both lists are newest first. Of repeated attempts with the same images only the first counts,
    because the data was unchanged only before that one.
    """
    images = next((record["images"] for record in records if record["number"] == number), None)
    same = [one for one in records if one["verdict"] == "converged" and one["images"] == images]
    if not same:
        return []
    with_jobs = (one for one in same if one.get("jobs") and one["number"] <= number)
    origin = next(with_jobs, same[-1])["number"]
    found: list[Record] = []
    for record in (one for one in reversed(records) if one["number"] > origin and one.get("jobs")):
        if not (found and all(record[key] == found[0][key] for key in ("images", "jobs"))):
            found.insert(0, record)
    return found


def advice(
    stack: str, number: int, records: Sequence[Record], databases: Iterable[str] = ()
) -> list[str]:
    """Return what to do about other releases' jobs, now that release `number` runs.

    `databases` are the full names of the stack's databases in the stack postgres.
    """
    lines = []
    for record in ahead_of(number, records):
        release = record["number"]
        lines += _job_lines(stack, release, record["jobs"])
        restores = [
            f"playbooks/postgres.yml -e do=restore -e on_database={name}" for name in databases
        ]
        if record.get("backup"):
            restores.append(f"playbooks/volume_restore.yml -e stack={stack}")
        lines += [
            "  Or restore the data, and lose all later writes: "
            f"ansible-playbook {restore} -e before_release={release}"
            for restore in restores
        ]
    if lines:
        lines.append(
            "A migration tool may fail if the files lack a migration that has run. Keep the "
            "migration's files, or undo it before the next release."
        )
    return lines


def _job_lines(stack: str, release: int, jobs: Mapping[str, bool]) -> list[str]:
    lines = []
    for name, has_completed in jobs.items():
        lines += [
            f"The job {name} of release {release} has run, and no rollback undoes its work."
            if has_completed
            else f"The job {name} of release {release} has failed, and may have done some work.",
            "  To undo that with its image: "
            f"monsterstack run --stack {stack} --release {release} {name} -- COMMAND",
        ]
    return lines
