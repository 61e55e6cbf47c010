"""The leader's address from etcd, for the proxies. It runs beside each etcd.

Swarm's DNS can lack a healthy member, and the proxies have no certificate for etcd itself.
"""

from __future__ import annotations

import functools
import json
import time
from urllib.parse import urlsplit

from . import etcd, pages, patroni


@functools.lru_cache(maxsize=1)
def _page(_second: int) -> str:
    """Return the leader in the form of Patroni's /cluster. All proxies share one read a second."""
    values = etcd.local_values(etcd.PATRONI)
    entry = values.get(f"members/{values.get('leader', '')}")
    hosts = [urlsplit(json.loads(entry)["api_url"]).hostname] if entry else []
    return json.dumps({"members": [{"role": "leader", "host": host} for host in hosts]})


def serve() -> None:
    pages.serve(patroni.PORT, "application/json", lambda: _page(int(time.monotonic())))
