# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write schedules into a stack file, so that they are released and rolled back with it.

A scheduled service has no replicas. It is the template that jobs/runner.py copies.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from typing import Any

from ..engine.client import Engine
from ..engine.manager_tools import schedule_problem
from ..engine.next_run import validate
from ..model.api import Api
from ..model.findings import Finding, error
from ..model.text import did_you_mean
from ..stackfile import compose, start_order
from ..stackfile.compose_values import ComposeError
from ..stackfile.schedule import LABEL, Schedule, ScheduleError, has_swarm_cronjob, is_cronjob


def check_definition(where: str, entries: Mapping[str, Api]) -> list[Finding]:
    """Return the errors in the times and timeouts of definition.yml's `schedule`."""
    findings = []
    for name, entry in entries.items():
        try:
            validate(Schedule.from_definition(entry))
        except ScheduleError as problem:
            text, _stop, remedy = str(problem).rpartition(". ")
            findings.append(error(f"{where}.{name}", text, remedy))
    return findings


def scheduled(
    engine: Engine,
    document: Api,
    entries: Mapping[str, Api],
    preview: bool,
    jobs: Collection[str],
    problem_of: Callable[[str, str], str] = schedule_problem,
) -> dict[str, Any]:
    """Return a normalised stack file with its schedules. Raises ComposeError.

    `entries` is definition.yml's `schedule`, and `jobs` is its `before`. `problem_of` checks a
    time and its zone on the manager.
    """
    services = compose.parse(document).services
    labelled = [
        name
        for name, service in services.items()
        if is_cronjob(service.labels) and service.mode == "replicated"
    ]
    if not (entries or labelled):
        return dict(document)
    images = [service.image for service in services.values()]
    foreign = labelled if has_swarm_cronjob(engine.get("/services"), images) else []
    awaited = {*jobs, *start_order.Order.of(document).awaited(start_order.Condition.COMPLETED)}
    labels = {}
    for name in sorted({*entries, *(set(labelled) - set(foreign))}):
        try:
            _reject_unfit(name, services, awaited, foreign)
            entry = entries.get(name, {})
            if entry:
                schedule = Schedule.from_definition(entry)
            else:
                schedule = Schedule.from_cronjob(services[name].labels)
            if why := problem_of(schedule.when, schedule.timezone):
                raise ScheduleError(why)
        except ScheduleError as problem:
            raise ComposeError(f"the schedule of {name}: {problem}") from None
        is_off = preview and str(entry.get("previews")).lower() != "true"
        labels[name] = {**services[name].labels, LABEL: replace(schedule, preview=is_off).label()}
    result = without_replicas(document, labels)
    for name, own in labels.items():
        result["services"][name]["deploy"]["labels"] = own
    return result


def _reject_unfit(
    name: str,
    services: Mapping[str, compose.Service],
    awaited: Collection[str],
    foreign: Collection[str],
) -> None:
    """Raise ScheduleError if the service cannot have a schedule."""
    if name not in services:
        raise ScheduleError(f"the stack file has no such service. {did_you_mean(name, services)}")
    if name in awaited:
        raise ScheduleError("the service runs before each release. Schedule a copy of it.")
    if name in foreign:
        raise ScheduleError("swarm-cronjob would run it too. Remove its swarm.cronjob labels.")
    if services[name].mode.startswith("global"):
        raise ScheduleError("a global service cannot be scheduled. Remove its deploy.mode.")


def restored(document: Api) -> dict[str, Any]:
    """Return a recorded stack file without the replicas that its scheduled services have today."""
    services = compose.parse(document).services
    return without_replicas(document, [name for name in services if LABEL in services[name].labels])


def without_replicas(document: Api, names: Collection[str]) -> dict[str, Any]:
    """Return a stack file in which the named services start no task."""
    result = copy.deepcopy(dict(document))
    for name in names:
        body = result["services"][name] or {}
        deploy = {key: value for key, value in (body.get("deploy") or {}).items() if key != "mode"}
        result["services"][name] = {**body, "deploy": {**deploy, "replicas": 0}}
    return result
