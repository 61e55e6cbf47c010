"""A power loss is reported once, also on the nodes of Prometheus and of its watchdog."""

import time

import pytest

from tests.machines.cluster import cluster, note
from tests.machines.monitoring import home, wait_until_healthy

pytestmark = pytest.mark.usefixtures("without_edge")


@pytest.mark.parametrize("service", ["prometheus", "watchdog"])
def test_the_power_loss_of_its_node_is_reported_once(inbox, service):
    victim = cluster().node(cluster().tasks(f"monitoring_{service}")[0]["Node"])
    assert (victim == home()) == (service == "prometheus")
    victim.run("sync")
    since = time.monotonic()
    cluster().lab("off", victim.name)
    try:
        seconds = inbox.wait(since, 240, alertname="NodeDown", node=victim.name)
        note("monitoring", f"power loss of the node of {service}", seconds=seconds)
    finally:
        cluster().lab("on", victim.name)
    wait_until_healthy()
    reported = [labels["node"] for _at, labels in inbox.alerts if labels["alertname"] == "NodeDown"]
    assert reported == [victim.name]
