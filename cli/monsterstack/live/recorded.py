"""The task of a service or a job as a recorded release had it, with today's values."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import containers
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import passwords
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.job_runs import BODIES
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import (
    Record,
    current_record,
)

from . import task_template
from .cluster import Api
from .terminal import printable

type Environment = Mapping[str, str | None]


def _rejection(text: str) -> click.ClickException:
    return click.ClickException(printable(text))


def _services(record: Record | None) -> Api:
    return ((record or {}).get("compose") or {}).get("services") or {}


def _bodies(record: Record | None) -> Api:
    """Return a release's services and jobs. A rollback and a release of values record no jobs."""
    return {**_services(record), **((record or {}).get("compose") or {}).get(BODIES, {})}


def _environment(record: Record | None, name: str) -> Environment:
    return _bodies(record).get(name, {}).get("environment") or {}


def _followed(environment: Environment, changes: Sequence[tuple[Environment, Environment]]) -> Api:
    """Give each variable the later value of the first pair whose earlier one is its own."""
    return {
        name: next(
            (new[name] for old, new in changes if old.get(name) == value and name in new), value
        )
        for name, value in environment.items()
    }


@dataclass(frozen=True)
class History:
    """A stack's `records`, newest first, and its `running` services by short name.

    Its methods raise ClickException.
    """

    stack: str
    records: Sequence[Record]
    running: Mapping[str, Api]

    def has_job(self, name: str) -> bool:
        """Whether the last good release has this job."""
        return name in (current_record(self.records) or {}).get("job_images", ())

    def task(self, name: str, number: int | None, objects: Mapping[str, Sequence[Api]]) -> Api:
        """Return a TaskTemplate of a release, by default of the last good one.

        `objects` has Swarm's `secrets` and `configs`.
        """
        source, image = self._source(self._release(number), name)
        body = {**_bodies(source)[name], "image": image, "environment": self._values(source, name)}
        found = {
            section: self._objects(source, section, body.get(section) or (), objects[section])
            for section in ("secrets", "configs")
        }
        template = task_template.template(self.stack, source["compose"], body, found)
        container = template["ContainerSpec"]
        for key in container.keys() & {"Env", "Command"}:
            container[key] = [self._with_passwords(text) for text in container[key]]
        return template

    def _release(self, number: int | None) -> Record:
        wanted = (one for one in self.records if one["number"] == number)
        if found := next(wanted, None) if number else current_record(self.records):
            return found
        known = ", ".join(str(one["number"]) for one in self.records) or "none"
        raise _rejection(f"{self.stack} has no release {number}. Recorded releases: {known}.")

    def _source(self, release: Record, name: str) -> tuple[Record, str]:
        """Return the record that has the settings of a release's service or job, and its image."""
        if name in _bodies(release):
            return release, release["images"].get(name) or _bodies(release)[name]["image"]
        jobs = {} if BODIES in (release.get("compose") or {}) else release.get("job_images") or {}
        if name not in jobs:
            problem = containers.unknown("service", name, [*_bodies(release), *jobs])
            raise _rejection(f"Release {release['number']}: {problem}")
        having = [one for one in self.records if name in _bodies(one)]
        # Such a record may have inherited the job's image from a failed release.
        for one in having:
            if one["verdict"] == "converged" and one["images"] == release["images"]:
                return one, _bodies(one)[name]["image"]
        if having:
            return having[0], jobs[name]
        same = [other for other, image in release["images"].items() if image == jobs[name]]
        raise _rejection(
            f"An earlier version recorded release {release['number']} without the settings of "
            f"{name}. " + (f"Name {same[0]}, which has its image." if same else "Deploy once.")
        )

    def _values(self, source: Record, name: str) -> Api:
        """Return the release's variables. One that was changed since has its new value.

        So a new password works, and so does a variable that only the release had.
        """
        good = [r for r in self.records if r["verdict"] == "converged" and name in _bodies(r)]
        then = next((one for one in good if one["number"] <= source["number"]), source)
        latest = good[0] if good else current_record(self.records)
        changes = [(_environment(then, name), _environment(latest, name))]
        values = _followed(_environment(source, name), changes)
        # A release of values leaves the jobs out, so a job follows the services.
        peers = [name] if name in self.running else list(self.running)
        if not good:
            earlier = [one for one in self.records if one["number"] <= source["number"]]
            latest = current_record(earlier) or source
        return _followed(values, [(_environment(latest, n), self._live(n)) for n in peers])

    def _live(self, name: str) -> dict[str, str]:
        container = self.running[name]["Spec"]["TaskTemplate"]["ContainerSpec"]
        return dict(entry.partition("=")[::2] for entry in container.get("Env") or ())

    def _with_passwords(self, text: str) -> str:
        """Replace the placeholders of the databases' passwords with those that services have."""
        if not (wanted := passwords.PLACEHOLDER.findall(text)):
            return text
        known: dict[str, str] = {}
        for name in self.running:
            live = self._live(name)
            for variable, value in _environment(current_record(self.records), name).items():
                if value and passwords.stands_for(value, live.get(variable, "")):
                    keys = passwords.PLACEHOLDER.findall(value)
                    found = passwords.PASSWORD.findall(live[variable])
                    known.update(zip(keys, found, strict=True) if len(keys) == len(found) else ())
        if missing := [key for key in wanted if key not in known]:
            raise _rejection(
                f"The task needs the password of the database {missing[0]}, and no running "
                "service has it in a variable. Restore that database instead: see 'monsterstack "
                "help postgres'."
            )
        return passwords.PLACEHOLDER.sub(lambda match: known[match[1]], text)

    def _objects(
        self, source: Record, section: str, entries: Iterable[Api], stored: Sequence[Api]
    ) -> dict[str, Api]:
        """Return today's secrets, and the release's own configs, which may be its migrations."""
        current = current_record(self.records)
        records = [current, source] if section == "secrets" and current else [source]
        by_name, found = {one["Spec"]["Name"]: one for one in stored}, {}
        for key in (entry["source"] for entry in entries):
            files = (r["compose"] for r in records if key in (r["compose"] or {}).get(section, ()))
            names = (task_template.name_in_swarm(self.stack, file, section, key) for file in files)
            if not (name := next((one for one in names if one in by_name), None)):
                raise _rejection(
                    f"The {section[:-1]} {key} of release {source['number']} has been removed. "
                    "Add it to the stack's files, and deploy."
                )
            found[key] = by_name[name]
        return found
