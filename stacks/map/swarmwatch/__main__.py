"""Run a service: `python3 -m swarmwatch metrics` or `python3 -m swarmwatch map`."""

import logging
import os
import signal
import sys

from .config import DEFAULTS, Config, ConfigError, Login
from .engine import Engine
from .poller import Poller


# Each command imports only what it needs: the map does without cryptography's memory.
def run_metrics(config: Config) -> None:
    from . import metrics, server

    poller = Poller(Engine(config.engine))
    exporter = metrics.Exporter(poller)
    jobs = (
        lambda: poller.run(config.poll_seconds),
        lambda: exporter.watch_certificates(config.edge_port, config.poll_seconds),
    )
    server.serve(metrics.create_app(exporter), config, jobs)


def run_map(config: Config) -> None:
    from . import server, web

    login, board = Login.from_env(os.environ), web.Board()
    poller = Poller(Engine(config.engine), board.show)
    app = web.create_app(login, board, poller)
    server.serve(app, config, [lambda: poller.run(config.poll_seconds, idles=True)])


def main() -> None:
    # As PID 1 a process ignores SIGTERM until it has a handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    logging.basicConfig(level=logging.INFO, format="%(levelname)s %(message)s")
    if len(sys.argv) != 2 or sys.argv[1] not in DEFAULTS:
        sys.exit("usage: python3 -m swarmwatch metrics|map")
    try:
        config = Config.from_env(sys.argv[1], os.environ)
        {"metrics": run_metrics, "map": run_map}[sys.argv[1]](config)
    except ConfigError as error:
        sys.exit(f"swarmwatch: cannot start: {error}")


if __name__ == "__main__":
    main()
