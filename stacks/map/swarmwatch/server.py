"""One process: the HTTP server, and the threads that poll beside it."""

from __future__ import annotations

import gc
import logging
import os
import threading
from collections.abc import Callable, Iterable
from typing import Any

from flask import Flask
from granian.constants import HTTPModes, Interfaces
from granian.server.mt import MTServer

from .config import Config


class _Server(MTServer):
    """Granian's threaded server, as in app/runtime.py: its worker shares the poller's memory."""

    def _check_gil(self) -> None:
        return

    def signal_handler_interrupt(self, *_: Any, **__: Any) -> None:
        # Nothing is written and clients ask again. Granian would wait for idle connections.
        os._exit(0)


def _vital(job: Callable[[], None]) -> None:
    """Run a job without which the process would serve an old picture for ever."""
    try:
        job()
    except Exception:
        logging.getLogger("swarmwatch").exception("a background thread failed")
        os._exit(1)


def serve(app: Flask, config: Config, jobs: Iterable[Callable[[], None]]) -> None:
    """Serve until SIGTERM or SIGINT."""
    gc.freeze()
    for job in jobs:
        threading.Thread(target=_vital, args=(job,), daemon=True).start()
    server = _Server(
        "swarmwatch",
        interface=Interfaces.WSGI,
        log_enabled=False,
        address=config.bind,
        port=config.port,
        http=HTTPModes.http1,
        blocking_threads=4,
        backpressure=512,
    )
    logging.getLogger("swarmwatch").info("listening on %s:%d", config.bind, config.port)
    server.serve(target_loader=lambda: app, wrap_loader=False)
