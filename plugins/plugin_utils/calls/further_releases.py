# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Release a stack in further runs, for a rehearsal or for a database's major upgrade."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.engine.calls import Changed
from ...module_utils.lint.database_versions import RULE
from ...module_utils.model.api import Api
from ...module_utils.model.check_names import VARIABLE as SKIP_CHECKS
from ...module_utils.postgres import upgrade
from ..databases.postgres import versioned_env
from ..output import printing
from ..preflight.context import Context
from ..preflight.skip_checks import skip_checks
from ..release.further_run import RELEASE_RESULT, FurtherRun
from ..runtime.controller_calls import Controller
from ._refusing import refusing

REPEATS_JOBS = "stack_repeats_jobs"
AS_IT_RUNS = {"build": "false", "pull": "false"}
# The copy takes as long as the data needs. definition.yml reads the second variable.
WITH_COPY = {"stack_timeout": 86400, "postgres_is_upgrade": True}
POSTGRES_FAILED = (
    "The upgrade has failed, as above. No data is lost. Correct the cause, and run this command "
    "again. Until then, doctor.yml shows whether the databases are still closed."
)


@dataclass(frozen=True)
class Durations:
    seconds: dict[str, float]  # by job and service
    changed: bool = True


def rehearse(controller: Controller, *, snapshot: str = "", from_cluster: str = "") -> Durations:
    """Load production's data into an instance, and release to it.

    `snapshot` is a time or `now`. By default it is the last one that this cluster has made.
    """
    context = Context.of(controller)
    stack = context.run.stack
    given = {"snapshot": snapshot, "from_cluster": from_cluster}
    choice = {name: text for name, text in given.items() if text}
    variables = {"stack": stack, "again": "true", REPEATS_JOBS: True, **choice}
    load = FurtherRun("volume_load", context.values, variables, own=[REPEATS_JOBS])
    load.perform(controller.display, f"The rehearsal has failed: {stack} did not get the data.")
    _release(context, stack, {REPEATS_JOBS: True}, own=[REPEATS_JOBS, *choice]).perform(
        controller.display,
        f"The rehearsal has failed: the release does not work in {stack}. Production is unchanged.",
    )
    releases = _last_result()["releases"]
    services: Api = next((entry["services"] for entry in releases if entry["stack"] == stack), {})
    return Durations({name: result["seconds"] for name, result in services.items()})


def check_upgraded(controller: Controller) -> None:
    """Find out whether `release_upgraded` would pass, before the data is copied."""
    context = Context.of(controller)
    skipped = ",".join([*skip_checks(controller.templar, controller.variables), RULE])
    release = _release(context, context.run.stack, {**AS_IT_RUNS, SKIP_CHECKS: skipped})
    release.check(controller.display, "The release would fail, as above. Nothing was changed.")


def release_upgraded(controller: Controller) -> Changed:
    """Release a stack's files after its database's major upgrade."""
    context = Context.of(controller)
    _release(context, context.run.stack, AS_IT_RUNS).perform(
        controller.display,
        "The database runs in its new version, but the release has failed. "
        "Fix the cause above, and run rolling_update.yml.",
    )
    return Changed(_last_result()["changed"])


def upgrade_postgres(controller: Controller, *, versions: Sequence[int], image: str) -> Changed:
    """Release the stack postgres with the upgrade's job, and then as it usually runs.

    `versions` has the primary's major version, as each member reports it.
    """
    context, display = Context.of(controller), controller.display
    env = versioned_env(context.values.templar, context.values.get("postgres_env") or {})
    with refusing(ValueError):
        plan = upgrade.plan(env, versions, image)
    if plan.is_due:
        copy = _release(context, "postgres", {"tag": plan.tag, **WITH_COPY})
        copy.perform(display, POSTGRES_FAILED)
        if controller.check_mode:
            return Changed(True)
    _release(context, "postgres", {"tag": plan.tag}).perform(display, POSTGRES_FAILED)
    printing.say(display, f"The stack postgres runs PostgreSQL {plan.version}.")
    return Changed(plan.is_due or _last_result()["changed"])


def _release(
    context: Context, stack: str, variables: Mapping[str, object], own: Sequence[str] = ("service",)
) -> FurtherRun:
    extra = {"stack": stack, "probe": "false", **variables}
    return FurtherRun("rolling_update", context.values, extra, own)


def _last_result() -> Api:
    result: Api = json.loads(RELEASE_RESULT.read_bytes())
    return result


CALLS = (rehearse, check_upgraded, release_upgraded, upgrade_postgres)
