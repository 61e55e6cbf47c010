"""The client that notices a release, and counts the requests that it loses."""

import http.client
import threading
import time
from collections.abc import Callable

INTERVAL = 0.1  # seconds between two requests


class Client:
    """Requests a page over a kept connection while its block runs.

    `live_at` is the monotonic time of the first response for which `is_new` is true.
    """

    def __init__(
        self,
        connect: Callable[[], http.client.HTTPConnection],
        host: str,
        is_new: Callable[[str], bool],
    ) -> None:
        self._connect, self._host, self._is_new = connect, host, is_new
        self._connection: http.client.HTTPConnection | None = None
        self._stopped, self.is_live = threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._poll, daemon=True)
        self.live_at = 0.0
        self.requests = self.lost = 0

    def __enter__(self) -> Client:
        # The handshake precedes the measurement.
        if (text := self._read()) is None or self._is_new(text):
            raise SystemExit(f"{self._host} does not serve the old page before the release.")
        self._thread.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._stopped.set()
        self._thread.join()
        if self._connection:
            self._connection.close()

    def _poll(self) -> None:
        due = time.monotonic()
        while not self._stopped.wait(max(0.0, due - time.monotonic())):
            due = time.monotonic() + INTERVAL
            text = self._read()
            self.requests += 1
            if text is None:
                self.lost += 1
            elif self._is_new(text) and not self.is_live.is_set():
                self.live_at = time.monotonic()
                self.is_live.set()

    def _read(self) -> str | None:
        """Return the page's text, or None without a response with the status 200."""
        kept, self._connection = self._connection, None
        try:
            connection = kept or self._connect()
            connection.request("GET", "/", headers={"Host": self._host})
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        except OSError, http.client.HTTPException:
            return None
        self._connection = connection if connection.sock else None
        return text if response.status == http.HTTPStatus.OK else None
