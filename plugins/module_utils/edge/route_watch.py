# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request a stack's routes during its rollout, beside the snapshots of the module stack_verdict."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import Future, wait
from contextlib import closing, suppress
from dataclasses import dataclass, field, replace

from ..engine import progress
from ..engine.client import Engine, EngineError
from ..model.api import Api
from ..model.route_targets import Route
from ..rollout import page_findings, route_verdict
from ..rollout.convergence import Result, Verdict
from ..rollout.route_result import WORKING, Certificate, Effect, RouteResult, State
from ..rollout.route_verdict import ON_LOOPBACK, Streak
from ..rollout.snapshot import Snapshot, created_at, health_check, state_of
from ..rollout.verdict import excused
from . import lost_files, upstreams
from .route_requests import Client
from .route_site import Site
from .route_sockets import explained, listening_problem

PAUSE = 0.5  # the least seconds between two requests of a route
REREAD_SECONDS = 2.0
# The same run may be releasing the edge. It gets this long to start, and then to load its files.
EDGE_SECONDS, RELOAD_SECONDS = 180.0, 10.0
BROWSER_SECONDS = 180.0  # the browser has time limits of its own, which are shorter


@dataclass(frozen=True)
class Release:
    """`changed` are the services that the release changes, and `before` the earlier responses."""

    stack: str
    changed: Collection[str]
    before: Sequence[RouteResult] = ()
    ill_before: Collection[str] = ()
    patience: float = 90.0
    is_return: bool = False  # a rollback, a restore or a recovery
    accepts_debug_page: bool = False
    is_first: bool = False  # the stack has no good release

    @property
    def starts_site(self) -> bool:
        """Whether the site is new: a recovered one, or one that serves pages already, is not."""
        serves = any(one.state is State.OK and one.status != 404 for one in self.before)
        return self.is_first and not (self.is_return or serves)


@dataclass(frozen=True)
class _Moment:
    """A service's state when a request is sent."""

    at: float
    has_new: bool  # a task of this release gets traffic
    has_old: bool
    is_mixed: bool  # any service still has an old task, which may be behind the route's proxy
    is_calm: bool  # the other services and the edge are complete
    is_last: bool  # the release has converged, and Traefik knows its labels


@dataclass
class _Followed:
    """The requests of one route."""

    sent: _Moment | None = None
    pending: Future[RouteResult] | None = None
    result: RouteResult | None = None
    streak: Streak = field(default_factory=Streak)
    # A migration may have broken the old tasks. Their errors must not count against the new ones.
    old_work: bool = False
    loopback_since: float = 0.0
    is_done: bool = False

    @property
    def is_suspect(self) -> bool:
        """Whether the last response leaves open if there is a debug page or a host filter."""
        result = self.result
        return not result or result.state is not State.OK or bool(route_verdict.observation(result))

    @property
    def rejects(self) -> bool:
        return bool(self.is_done and self.result and self.result.effect is Effect.FAILS_RELEASE)


class RouteWatch:
    """`step` takes each snapshot. `blamed` has a task of each service that fails the release.

    `failing` has a task of each service that ends with 5xx or causes it. `observer` sends more
    requests than `client`, so it takes only a route's first and last turn, and those after a
    problem.
    """

    def __init__(self, engine: Engine, client: Client, observer: Client, release: Release) -> None:
        self._engine, self._client, self._release = engine, client, release
        self._observer = observer
        self._site: Site | None = None
        self._routes: dict[Route, _Followed] = {}
        self._started = self._edge_busy_at = time.monotonic()
        self._read_at = self._converged_at = 0.0
        self.blamed: dict[str, Api | None] = {}
        self.failing: dict[str, Api | None] = {}

    @property
    def results(self) -> list[RouteResult]:
        """Return the results that are final, and each debug page that was still there."""
        return [
            followed.result
            for followed in self._routes.values()
            if followed.result and (followed.is_done or followed.result.debug_page)
        ]

    def step(self, services: Mapping[str, Result], snapshot: Snapshot, converged: bool) -> bool:
        """Send and collect requests, and return whether all routes are done."""
        site, now = self._read_site(), time.monotonic()
        if not site:
            return False
        self._converged_at = (self._converged_at or now) if converged else 0.0
        specs = snapshot.by_short_name(self._release.stack)
        has_checks = all(health_check(specs[n]) for n in self._release.changed if n in specs)
        # A task that Swarm has told to stop still gets requests for a moment.
        up = [task["ID"] for task in snapshot.tasks if snapshot.is_up(task)]
        is_mixed = not converged and not snapshot.current.issuperset(up)
        is_done = True
        for route in site.routes:
            name = route.service
            is_ours = route.stack == self._release.stack and name in services and name in specs
            if not (is_ours and route.is_checked and services[name].desired):
                continue
            followed = self._routes.setdefault(route, _Followed())
            tasks = snapshot.tasks_of(specs[name])
            new = [task for task in tasks if task["ID"] in snapshot.current]
            if services[name].verdict is Verdict.ROLLED_BACK or followed.is_done:
                continue
            if followed.pending and followed.sent and followed.pending.done():
                result = explained(self._engine, followed.pending.result(), route, new)
                self._take(followed, followed.sent, result, services[name].desired, has_checks)
                self._explain_upstream(followed, snapshot)
            old = [task for task in tasks if snapshot.is_running(task) and task not in new]
            moment = self._moment(site, name, services, bool(old), is_mixed)
            if not moment.has_new:
                self._watch_start(followed, route, new)
            if followed.rejects:
                self.blamed[name] = max(new, key=created_at, default=None)
            if followed.is_done and followed.result and followed.result.status >= 500:
                self.failing[name] = max(new, key=created_at, default=None)
            if self._is_due(followed, moment, services[name].desired):
                observes = moment.has_new and (moment.is_last or followed.is_suspect)
                client = self._observer if observes else self._client
                followed.sent, followed.pending = moment, client.start(site, route)
            # The verdict reports a service without tasks.
            is_done = is_done and (followed.is_done or not moment.has_new)
        return is_done

    def browse(self, browser: Client, keep: Callable[[], None]) -> None:
        """Add a browser's look to the results of a new or private site, after the last step.

        A route that was not done when another one failed the release gets the look too.
        """
        site, starts = self._site, self._release.starts_site
        routes = [route for route in self._routes if starts or route.is_private]
        if not (site and routes and self.results):
            return
        looks = {route: browser.start(site, route) for route in routes}
        end = time.monotonic() + BROWSER_SECONDS
        while wait(looks.values(), 1.0).not_done and time.monotonic() < end:
            keep()
        for route, look in looks.items():
            self._add_look(self._routes[route], look.result() if look.done() else None)
        done = {route: one for route, one in self._routes.items() if one.is_done and one.result}
        results = [one.result for one in done.values() if one.result]
        judged = page_findings.with_whole_site(results, self._routes, starts)
        for followed, result in zip(done.values(), judged):
            followed.result = result

    def find_lost_files(self, keep: Callable[[], None]) -> None:
        """Warn of files that only the previous page had, after the last step."""
        if not (self._site and self._converged_at) or self._release.is_return:
            return
        for route, followed in self._routes.items():
            result = followed.result
            if not (result and result.is_page and result.effect is Effect.NONE):
                continue
            if paths := lost_files.dropped(result, self._release.before):
                with closing(lost_files.FileClient(self._engine, paths, result.guarded)) as client:
                    asked = client.start(self._site, route)
                    while wait([asked], 1.0).not_done:
                        keep()
                followed.result = lost_files.judged(self._engine, result, asked.result())
                if asked.result().linked:
                    return  # several routes may lead to one page

    def _add_look(self, followed: _Followed, seen: RouteResult | None) -> None:
        """Keep the verdict of many requests, and add what only the look has seen."""
        last = followed.result if followed.is_done else None
        if seen and (seen.state in WORKING or seen.debug_page):
            last = last or seen
            followed.is_done = True
            followed.result = self._judged(
                replace(
                    last,
                    debug_page=last.debug_page or seen.debug_page,
                    debug_remedy=seen.debug_remedy,
                    host_remedy=seen.host_remedy,
                    findings=seen.findings,
                )
            )
        elif last and last.state in WORKING:
            why = route_verdict.problem(seen) if seen else "the site is too slow"
            finding = page_findings.incomplete(last.url, why).to_json()
            followed.result = replace(last, findings=[finding])

    def _explain_upstream(self, followed: _Followed, snapshot: Snapshot) -> None:
        """Name the services for which the stack's own proxy gives 502, and ask for their logs."""
        if not (followed.is_done and followed.result):
            return
        result = upstreams.explained(self._engine, followed.result, snapshot)
        if result.unready:
            followed.result = self._judged(result)
            specs = snapshot.by_short_name(result.stack)
            self.failing |= {n: upstreams.newest_task(snapshot, specs[n]) for n in result.unready}

    def pause(self) -> None:
        """Wait for the last requests, or for the time of the next ones."""
        if pending := [one.pending for one in self._routes.values() if one.pending]:
            wait(pending, 1.0)
        else:
            time.sleep(PAUSE / 2)

    def _read_site(self) -> Site | None:
        """Return the site, which is read again while a route has a problem."""
        results = [one.result for one in self._routes.values() if one.result]
        is_doubtful = any(one.effect is not Effect.NONE for one in results)
        now = time.monotonic()
        if not self._site or (
            (is_doubtful or self._site.is_starting) and now - self._read_at >= REREAD_SECONDS
        ):
            with suppress(EngineError):  # a change of the leader interrupts the API
                self._site, self._read_at = Site.read(self._engine), now
        if self._site and self._site.is_starting and self._awaits_edge(now):
            self._edge_busy_at = now
        return self._site

    def _awaits_edge(self, now: float) -> bool:
        return not self._converged_at or now - self._converged_at < EDGE_SECONDS

    def _moment(
        self, site: Site, name: str, services: Mapping[str, Result], has_old: bool, is_mixed: bool
    ) -> _Moment:
        now, release = time.monotonic(), self._release
        ignored = {name, *excused(services, release.ill_before)}
        others = [one for n, one in services.items() if n not in ignored]
        is_known = name not in release.changed or now - self._started > site.refresh_seconds
        return _Moment(
            at=now,
            has_new=services[name].running > 0,
            has_old=has_old and name in release.changed and not self._converged_at,
            is_mixed=is_mixed,
            is_calm=all(one.converged or one.running >= one.desired for one in others)
            and not (site.is_starting and self._awaits_edge(now)),
            is_last=bool(self._converged_at) and is_known,
        )

    def _is_due(self, followed: _Followed, moment: _Moment, replicas: int) -> bool:
        if followed.is_done or followed.pending:
            return False
        if not (moment.has_new or (moment.has_old and replicas > 1)):
            return False
        sent = followed.sent
        return not sent or moment.is_last > sent.is_last or moment.at - sent.at >= PAUSE

    def _take(
        self, followed: _Followed, sent: _Moment, result: RouteResult, tasks: int, has_checks: bool
    ) -> None:
        """Count the response to a request that was sent at the moment `sent`."""
        now, streak, followed.pending = time.monotonic(), followed.streak, None
        if not sent.has_new:
            followed.old_work = result.state in WORKING
            return
        followed.result = result = self._judged(result)
        if result.debug_page and result.effect is Effect.FAILS_RELEASE:
            # One debug page is proof, unless it comes from a task that this release replaces.
            followed.is_done = not sent.is_mixed
            return
        is_new = result.service in self._release.changed
        may_start = is_new and (result.state, result.effect) == (
            State.SERVER_ERROR,
            Effect.FAILS_RUN,
        )
        if result.effect is not Effect.FAILS_RELEASE and not may_start:
            streak.add_good(tasks)
            followed.is_done = sent.is_last and not (streak.bad or self._may_mend(result, now))
        elif not sent.is_calm or (sent.has_old and not followed.old_work):
            followed.streak = Streak()
        else:
            if not streak.bad:
                problem = route_verdict.observation(result) or route_verdict.problem(result)
                progress.event(f"{result.url}: {problem or result.status} (trying again)")
            streak.add_bad(sent.at)
            seconds = route_verdict.tolerated_seconds(result, self._release.patience, has_checks)
            # Traefik may not have read the route's labels yet.
            least = 2 * self._site.refresh_seconds if self._site else 0
            if streak.lasts(now, max(seconds, least if result.state is State.NO_ROUTE else 0)):
                followed.is_done = sent.is_last or not may_start

    def _may_mend(self, result: RouteResult, now: float) -> bool:
        """Return whether a problem of the edge may end within a moment."""
        is_of_edge = result.state in (State.EDGE_DOWN, State.UNCHECKED) or result.certificate in (
            Certificate.INVALID,
            Certificate.OTHER_CA,
        )
        has_edge = bool(self._site and self._site.has_edge)
        return is_of_edge and has_edge and now - self._edge_busy_at < RELOAD_SECONDS

    def _judged(self, result: RouteResult) -> RouteResult:
        if self._release.accepts_debug_page:
            result = replace(result, debug_page=None)
        worked = route_verdict.worked_before(result, self._release.before)
        changed = result.service in self._release.changed
        is_fronted = bool(self._site and self._site.is_fronted)
        return route_verdict.judged(result, worked, changed, is_fronted, self._release.is_return)

    def _watch_start(self, followed: _Followed, route: Route, tasks: Sequence[Api]) -> None:
        """Reject a task that stays on loopback. Its health check would wait for minutes."""
        starting = [task for task in tasks if state_of(task) == "starting"]
        detail, now = listening_problem(self._engine, starting, route.port), time.monotonic()
        if not detail.startswith(ON_LOOPBACK) or route.service not in self._release.changed:
            followed.loopback_since = 0.0
            return
        if not followed.loopback_since:
            followed.loopback_since = now
            progress.event(f"{route.stack}_{route.service}: {detail}")
        if now - followed.loopback_since >= self._release.patience / 3:
            result = RouteResult(route.stack, route.service, route.url, State.UNREACHABLE)
            followed.result = self._judged(replace(result, detail=detail))
            followed.is_done = True
