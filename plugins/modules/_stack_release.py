#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_release
short_description: "[PRIVATE] Read and record the releases of a stack"
description:
  - The swarm itself remembers its releases, in configs called C(<stack>_release_<number>).
    C(docker stack rm) removes them with the stack.
  - Compares what runs with the record, so that changes by hand are seen.
  - The module's action supplies C(envelope_key), which hides the result from Ansible's logs.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping, Sequence

from ..module_utils.comparison import cluster as comparison
from ..module_utils.engine import envelope
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import CallError, Secret
from ..module_utils.engine.transient import retried
from ..module_utils.images import data_images
from ..module_utils.model.api import Api
from ..module_utils.records import store as records
from ..module_utils.release import staging
from ..module_utils.stackfile.compose_values import ComposeError

ERRORS = (EngineError, ComposeError)
FAILURE = "the releases of the stack {stack}: {error}"

calls = Calls()


@calls.add(supports_check_mode=True, errors=ERRORS, failure=FAILURE)
def read(
    engine: Engine,
    *,
    stack: str,
    release: int | None = None,
    volumes: Api | None = None,
    recreate: Sequence[str] = (),
    gate_before: Api | None = None,
    envelope_key: Secret[str] = "",
) -> Mapping[str, object]:
    """Return history.summary, and for the number of a `release` what a rollback to it needs.

    comparison.Options describes `volumes`, `recreate` and `gate_before`.
    """
    options = {
        "stack": stack,
        "release": release,
        "volumes": volumes,
        "recreate": recreate,
        "gate_before": gate_before,
    }
    # A rollback must get through a leader election; a report must not wait for one.
    try:
        if release is None:
            found = comparison.read(engine, options)
        else:
            found = retried(lambda: comparison.read(engine, options))
    except comparison.NoRecordError as error:
        raise CallError(str(error)) from error
    return _sealed({"changed": False, **found}, envelope_key)


@calls.add(supports_check_mode=True, errors=ERRORS, failure=FAILURE)
def record(
    engine: Engine,
    check_mode: bool,
    *,
    stack: str,
    compose: Api,
    who: str = "",
    keep: int = 10,
    envelope_key: Secret[str] = "",
) -> Mapping[str, object]:
    """Record what runs as a good release of `compose`, a normalised file, if that is new.

    The last record lends its tag, secrets and scale. `keep` releases stay, and always the current
    one and the one that a rollback leads to.
    """
    options = {
        "stack": stack,
        "compose": compose,
        "verdict": "converged",
        "who": who,
        "keep": keep,
        **dict.fromkeys(("tag", "tag_from", "secrets", "scale", "given_sha256")),
    }
    return _sealed(retried(lambda: records.record(engine, options, check_mode)), envelope_key)


@calls.add(supports_check_mode=True, errors=ERRORS, failure=FAILURE)
def record_rollback(
    engine: Engine,
    check_mode: bool,
    *,
    stack: str,
    release: int,
    who: str = "",
    keep: int = 10,
    envelope_key: Secret[str] = "",
) -> Mapping[str, object]:
    """Record a `release` again, after a rollback for which `read` has returned `newer_images`."""
    options = {"stack": stack, "release": release, "who": who, "keep": keep}
    result = retried(lambda: data_images.record_rollback(engine, options, check_mode))
    return _sealed(result, envelope_key)


@calls.add(supports_check_mode=True, errors=ERRORS, failure=FAILURE)
def relabel(
    engine: Engine,
    check_mode: bool,
    *,
    stack: str,
    services: Sequence[str],
    envelope_key: Secret[str] = "",
) -> Mapping[str, object]:
    """Write the image that each service runs into its label com.docker.stack.image.

    Docker's client compares the file with that label, and would keep an image that was set by
    hand. Deploy at once afterwards, because this resumes an update that Swarm has paused.
    """
    changed = retried(lambda: staging.relabel(engine, stack, services, check_mode))
    return _sealed({"changed": changed}, envelope_key)


def _sealed(result: Mapping[str, object], key: str) -> Mapping[str, object]:
    return {"changed": result["changed"], "sealed": envelope.seal(result, key)} if key else result


main = calls.serve

if __name__ == "__main__":
    main()
