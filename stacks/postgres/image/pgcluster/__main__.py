"""pgcluster member | etcd | check | upgrade | dump, or one of COMMANDS, with JSON in and out."""

from __future__ import annotations

import json
import os
import signal
import sys
import threading
from dataclasses import asdict

from . import directory, etcd, export, member, ownership, parameters, repository, upgrade_copy
from .commands import COMMANDS, Request
from .settings import Settings
from .system import ClusterError, OtherMemberError, log

OTHER_MEMBER = 3  # the exit code after which the playbooks try the next member


def _clean_up_when_stopped() -> None:
    signal.signal(signal.SIGTERM, lambda number, _frame: sys.exit(128 + number))


def main(command: str) -> int:
    os.umask(0o077)
    match command:
        case "member":
            return member.serve(Settings.read())
        case "finish-bootstrap":
            member.finish_bootstrap()
        case "etcd":
            etcd.serve()
        case "beside-etcd":
            threading.Thread(target=etcd.promote, daemon=True).start()
            directory.serve()
        case "check":
            settings = Settings.read()
            if not os.environ.get("IS_UPGRADE"):
                upgrade_copy.check_version()
            parameters.check(settings.parameters)
            if settings.repository or settings.restore_from:
                repository.check(settings)
            if settings.repository:
                ownership.check_not_origin(settings)
        case "upgrade":
            _clean_up_when_stopped()
            upgrade_copy.upgrade(Settings.read())
        case "dump":
            _clean_up_when_stopped()
            request = Request(**json.load(sys.stdin))
            export.export(Settings.read(), request.database, request.time)
        case name if name in COMMANDS:
            text = sys.stdin.buffer.readline() if name == "load" else sys.stdin.buffer.read()
            request = Request(**json.loads(text or "{}"))
            print(json.dumps(asdict(COMMANDS[name](Settings.read(), request))))
        case _:
            raise ClusterError(f"Give one of these commands: {', '.join(COMMANDS)}.")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1] if sys.argv[1:] else ""))
    except OtherMemberError as error:
        log(str(error))
        sys.exit(OTHER_MEMBER)
    except ClusterError as error:
        sys.exit(str(error))
