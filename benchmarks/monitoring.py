"""The memory of the monitoring stack, and the time from a power loss to its alert.

    source bin/lib.sh; ensure_venv dev; molecule converge -s monitoring
    python -m benchmarks.monitoring

The memory is the working set on two nodes, without Grafana and the watchdog. The node that loses
power is the only manager; Prometheus runs on the worker.
"""

import time

from benchmarks.suite_lab import use_lab
from tests.machines.cluster import cluster, note
from tests.machines.monitoring import query, receiver, wait_until_quiet

MEMORY = (
    "sum by (service) (container_memory_working_set_bytes"
    '{stack="monitoring", service!~"monitoring_(grafana|watchdog.*)"})'
)


def main() -> None:
    use_lab("monitoring")
    with receiver() as inbox:
        wait_until_quiet()
        used = {one["metric"]["service"]: float(one["value"][1]) / 1e6 for one in query(MEMORY)}
        since = time.monotonic()
        try:
            cluster().lab("off", "m1")
            seconds = inbox.wait(since, 240, alertname="NodeDown", node="m1")
        finally:
            cluster().lab("on", "m1")
    note("monitoring-benchmark", "memory in MB", **used)
    note("monitoring-benchmark", "power loss", seconds=seconds)
    print(f"Memory: {sum(used.values()):.0f} MB. NodeDown arrived after {seconds:.0f} s.")


if __name__ == "__main__":
    main()
