# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run `docker stack deploy` inside a module, as the task with `docker_stack` does."""

from __future__ import annotations

import os
import time
from dataclasses import dataclass, field
from typing import Any

from ..model.redaction import masked_error
from . import commands, transient
from .client import Engine, EngineError, stack_filter


@dataclass(frozen=True)
class Deployment:
    """One deployment of `file`, a path on the manager.

    A `text` takes the file's place and goes through a pipe, so it may have passwords. `variables`
    are the services' `NAME=value`, which Docker quotes in its errors.
    """

    stack: str
    file: str
    registry_auth: bool
    variables: list[str] = field(repr=False)
    text: str = field(default="", repr=False)

    def run(self, docker_host: str, docker: str = "docker") -> dict[str, Any]:
        """Deploy with the client `docker`, and repeat that during a leader election.

        The result has the keys of the registered task: `changed`, `attempts`, and after a failure
        `failed` with `rc` and `stderr`, or with `msg`. It has no variable's value.
        """
        attempts = 1
        while True:
            result = {**self._attempt(docker_host, docker), "attempts": attempts}
            if attempts > transient.RETRIES or not transient.is_transient(result):
                return {**result, "changed": transient.has_changed(result)}
            time.sleep(transient.PAUSE)
            attempts += 1

    def _attempt(self, docker_host: str, docker: str) -> dict[str, Any]:
        command = [docker, "--host", docker_host, "stack", "deploy", "--resolve-image", "never"]
        command += ["--with-registry-auth"] if self.registry_auth else []
        command += ["--compose-file", "-" if self.text else self.file, self.stack]
        # The client resolves a piped file's relative paths from its working directory.
        folder = os.path.dirname(self.file)
        try:
            os.makedirs(folder, 0o755, exist_ok=True)
            engine = Engine(docker_host)
            before = self._specs(engine)
            code, _output, error = commands.run(command, self.text, folder)
            changed = self._specs(engine) != before
        except (EngineError, OSError) as problem:
            reason = masked_error(str(problem), self.variables)
            return {"changed": False, "failed": True, "msg": reason}
        if code:
            reason = masked_error(error, self.variables)
            return {"changed": changed, "failed": True, "rc": code, "stderr": reason}
        return {"changed": changed}

    def _specs(self, engine: Engine) -> dict[str, Any]:
        services = engine.get("/services", filters=stack_filter(self.stack))
        return {service["ID"]: service["Spec"] for service in services}
