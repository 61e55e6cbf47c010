"""`top`: the figures of stats.yml for a stack's tasks."""

from functools import partial

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import stats

from .cluster import Cluster
from .views import Poll, View


class Usage:
    def __init__(self, cluster: Cluster, service: str) -> None:
        self._cluster, self._service = cluster, service
        sample = partial(stats.sample, stack=cluster.stack, service=service)
        self._poll = Poll(cluster.hosts(), sample)
        self._is_first = True

    def read(self) -> View:
        report = stats.report(self._poll.results())
        if self._is_first and not report["tasks"]:
            self._cluster.check_names(self._service)
        self._is_first = False
        return View(report, stats.lines(report, self._service or self._cluster.stack))
