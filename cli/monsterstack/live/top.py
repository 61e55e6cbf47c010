"""`top`: the figures of stats.yml for a stack's tasks."""

from __future__ import annotations

import time

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import stats

from .cluster import Api, Cluster
from .ssh import Session
from .views import Poll, View

SAMPLE_SECONDS = 1


class Usage:
    def __init__(self, cluster: Cluster, service: str) -> None:
        self._cluster, self._service = cluster, service
        self._poll = Poll(cluster.hosts(), self._measure)
        self._is_first = True

    def read(self) -> View:
        report = stats.report(self._poll.results())
        if self._is_first and not report["tasks"]:
            self._cluster.check_names(self._service)
        self._is_first = False
        return View(report, stats.lines(report, self._service or self._cluster.stack))

    def _measure(self, session: Session) -> list[Api]:
        containers = session.get("/containers/json", filters=self._cluster.filters(self._service))
        paths = [f"/containers/{container['Id']}" for container in containers]
        samples = [f"{path}/stats?stream=false&one-shot=true" for path in paths]
        before = session.call("get", targets=samples)
        time.sleep(SAMPLE_SECONDS if containers else 0)
        after = session.call("get", targets=samples)
        details = session.call("get", targets=[f"{path}/json" for path in paths])
        return [
            {**stats.identity(container), **usage}
            for container, old, new, detail in zip(containers, before, after, details, strict=True)
            if old and new and detail and (usage := stats.measure(old, new, detail["HostConfig"]))
        ]
