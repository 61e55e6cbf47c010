# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order in which jobs and services start before the rest of a release is deployed."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..dialect import first_start, upstreams
from ..stackfile import dialect
from ..stackfile.start_order import Condition, Order
from . import deployable


@dataclass(frozen=True)
class Work:
    """What a release has to do, by short service names.

    `new` services are in no good release, and `changed` ones get new tasks. `ill` ones stay as they
    are and are not healthy. `held` ones may change only in the deployment itself. With `blocked`,
    running services must first give up a port or a network, so only what a job needs comes early.
    """

    new: frozenset[str] = frozenset()
    changed: frozenset[str] = frozenset()
    ill: frozenset[str] = frozenset()
    held: frozenset[str] = frozenset()
    blocked: bool = False


@dataclass(frozen=True)
class Stage:
    """One job, or services that must become healthy. `starts` are those that are deployed in it."""

    services: tuple[str, ...]
    starts: tuple[str, ...]
    job: bool = False


def job_order(order: Order, before: Sequence[str]) -> list[str]:
    """Return all jobs: those of `before`, then the others, each after the jobs that it needs."""
    left = list(dict.fromkeys([*before, *order.awaited(Condition.COMPLETED)]))
    found: list[str] = []
    while left:
        ready = (one for one in left if _earlier_jobs(order, one, before).isdisjoint(left))
        name = next(ready, left[0])
        left.remove(name)
        found.append(name)
    return found


def _earlier_jobs(order: Order, job: str, before: Collection[str]) -> set[str]:
    """Return a job's prerequisites. `before` overrides short `depends_on`, but not conditions."""
    if job in before:
        return order.waited_for(job)
    return {one.on for one in order.behind(job)} - {job}


def stages(given: Mapping[str, Any], jobs: Sequence[str], run: bool, work: Work) -> list[Stage]:
    """Return the stages for the whole stack file `given`, with its `jobs` if they are to `run`."""
    order = Order.of(given)
    images = {name: body.get("image") for name, body in given["services"].items()}
    services = [name for name in images if name not in jobs]
    is_first = work.new >= set(services)
    endless = set(services) - set(deployable.jobs_in(given))  # the deployment would run jobs again
    is_ordered = is_first and not work.blocked and dialect.KEY in given
    databases = first_start.for_databases(given, order, endless) if is_ordered else []
    order = order.waiting_at(databases)
    proxied = [] if work.blocked else upstreams.awaited(given, work.new, work.changed)
    proxied = [link for link in proxied if link.on in endless]
    proxies, order = {link.service for link in proxied}, upstreams.ordered(order, proxied)
    free = {name for name in work.changed if not work.held & {name, *order.waited_for(name)}}
    plan = _Plan(order, set(work.new), set() if work.blocked else free, set(work.ill))
    plan.jobs = list(jobs) if run else []
    awaited = order.awaited(Condition.COMPLETED)
    if is_first and not work.blocked and set(jobs) <= set(awaited):
        # Compose starts these at once, and files rely on it. A job's image may need the job's work.
        plan.eager = {one for one in endless if images[one] not in map(images.get, jobs)}
    plan.start({link.on for link in databases if not order.waited_for(link.on)})
    for job in list(plan.jobs):
        needs = plan.needs(job) | (plan.new & {one.on for one in order.behind(job)})
        if is_first and job not in awaited and not given["services"][job].get("depends_on"):
            # Start the other services, such as the database, except those that need the job's work.
            others = {one for one in services if images[one] != images[job]} - proxies
            others = {one for one in others if not order.waited_for(one) & {*plan.jobs}}
            needs = others | (plan.new & {d.on for one in others for d in order.behind(one)})
        plan.start(needs)
        plan.run(job)
    if not work.blocked:
        due = (work.new | work.changed) - plan.started
        plan.start({one for name in due - proxies for one in plan.needs(name)})
        if proxies:
            # An upstream may need any other service, so only the proxies stay behind.
            later = {one for one in due if proxies & {one, *order.waited_for(one)}}
            plan.eager = (endless & (plan.new | plan.changed)) - later
            plan.start({one for name in due & proxies for one in plan.needs(name)})
    if is_ordered and (links := first_start.for_proxies(given, order, endless)):
        # All other services start now, because a proxy's upstream may need any of them.
        plan.order, plan.eager = order.waiting_at(links), endless
        plan.start({link.on for link in links})
    return plan.stages


@dataclass
class _Plan:
    """Collects stages. `jobs` have yet to run; `eager` services start early, without a wait."""

    order: Order
    new: set[str]
    changed: set[str]
    ill: set[str]
    jobs: list[str] = field(default_factory=list)
    eager: set[str] = field(default_factory=set)
    started: set[str] = field(default_factory=set)
    healthy: set[str] = field(default_factory=set)
    stages: list[Stage] = field(default_factory=list)

    def needs(self, name: str) -> set[str]:
        """Return the services whose verdict must come before this one starts."""
        healthy = [one for one in self.order.behind(name) if one.condition is Condition.HEALTHY]
        ill = {one.on for one in healthy if one.required and one.service == name} & self.ill
        changed = {one.on for one in healthy} & self.changed
        return ill | changed | (self.order.waited_for(name) & self.new)

    def start(self, names: set[str]) -> None:
        """Add stages until these services are healthy."""
        while left := names - self.healthy:
            ready = {one for one in left if not self.needs(one) & left} or left
            self._add(ready, ready - self.ill, job=False)
            self.healthy |= ready

    def run(self, job: str) -> None:
        self._add({job}, {job}, job=True)
        self.jobs.remove(job)

    def _add(self, names: set[str], starts: set[str], job: bool) -> None:
        unfinished = {*self.jobs, *(self.new - self.healthy)}
        eager = {one for one in self.eager if not self.order.waited_for(one) & unfinished}
        starts = (starts | eager) - self.started
        self.stages.append(Stage(tuple(sorted(names)), tuple(sorted(starts)), job))
        self.started |= starts
