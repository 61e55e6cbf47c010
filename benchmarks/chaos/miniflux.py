"""A client that creates a numbered category in Miniflux each second, through the virtual IP."""

import contextlib
import http.client
import itertools
import json
import ssl
import threading
import time
import uuid
from dataclasses import dataclass
from typing import Self

from tests.machines import postgres
from tests.machines.cluster import cluster, until

ADDRESS = "198.18.41.100"
TOKEN = "the-token-of-the-tests"
MOST_WRITES = 4 * 3600
TIMEOUT = 5
IN_A_ROW = 10  # writes have resumed when so many succeed


def sql(statement: str) -> None:
    postgres.inside(postgres.primary(), postgres.MEMBER, f'psql miniflux_main -c "{statement}"')


def add_api_key() -> None:
    """Hashing a password for each request would take a fifth of a lab machine's processor."""
    row = f"(user_id, token, description) VALUES (1, '{TOKEN}', 'tests')"
    sql(f"INSERT INTO api_keys {row} ON CONFLICT DO NOTHING")


def request(method: str, body: str | None = None) -> tuple[int, bytes]:
    context = ssl.create_default_context(cafile=cluster().credentials / "edge_ca.pem")
    # This address goes with the lab, so a client that outlives it cannot take the default route.
    source = (str(cluster().machines.host_address), 0)
    connection = http.client.HTTPSConnection(
        ADDRESS, context=context, timeout=TIMEOUT, source_address=source
    )
    with contextlib.closing(connection):
        connection.request(method, "/v1/categories", body, {"X-Auth-Token": TOKEN})
        response = connection.getresponse()
        return response.status, response.read()


@dataclass
class Write:
    title: str
    sent: float
    ended: float = 0
    outcome: str = ""  # the status or the error

    @property
    def acknowledged(self) -> bool:
        return self.outcome == "201"

    def send(self) -> None:
        try:
            outcome = str(request("POST", json.dumps({"title": self.title}))[0])
        except (OSError, http.client.HTTPException) as error:
            outcome = type(error).__name__
        self.ended, self.outcome = time.time(), outcome


class Client:
    def __init__(self) -> None:
        self.writes: list[Write] = []
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._write)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._stop.set()
        self._thread.join()

    def _write(self) -> None:
        name = uuid.uuid4().hex[:8]
        while len(self.writes) < MOST_WRITES and not self._stop.is_set():
            self.writes.append(write := Write(f"{name}-{len(self.writes)}", time.time()))
            write.send()
            self._stop.wait(write.sent + 1 - time.time())

    def wait_for_writes(self, seconds: float = 420) -> None:
        first = len(self.writes)

        def resumed() -> bool:
            ended = [write for write in self.writes[first:] if write.outcome]
            return sum(write.acknowledged for write in ended[-IN_A_ROW:]) == IN_A_ROW

        until(resumed, seconds, f"{IN_A_ROW} acknowledged writes in a row")

    def lost(self) -> set[str]:
        acknowledged = {write.title for write in self.writes if write.acknowledged}
        stored: set[str] = set()

        def read() -> bool:
            status, body = request("GET")
            assert status == 200
            stored.update(category["title"] for category in json.loads(body))
            return True

        until(read, 120, "the list of categories")
        return acknowledged - stored

    def require_every_write(self) -> None:
        if lost := self.lost():
            raise SystemExit(f"Acknowledged writes are lost: {', '.join(sorted(lost))}")

    def figures(self, since: float) -> dict[str, float]:
        """Return the longest time without an acknowledged write, and how many failed."""
        ended = [write for write in self.writes if write.outcome and write.ended > since]
        times = sorted([since, *(write.ended for write in ended if write.acknowledged)])
        pause = max(later - earlier for earlier, later in itertools.pairwise(times))
        return {"pause": round(pause, 1), "failed": sum(not one.acknowledged for one in ended)}

    def timeline(self) -> list[tuple[float, str]]:
        """Return (time, text) for each series of writes with the same outcome."""
        series = (list(same) for _, same in itertools.groupby(self.writes, lambda one: one.outcome))
        return [(one[0].sent, f"  {len(one)} writes: {one[0].outcome or 'open'}") for one in series]
