# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The project of a run, among the projects that share its cluster."""

from collections.abc import Mapping
from functools import cached_property
from typing import Any

from ...module_utils.backup.guest_commands import uneven
from ...module_utils.backup.timers import outdated_commands
from ...module_utils.credential.plan import in_use
from ...module_utils.engine.lock import config_name
from ...module_utils.model.check_names import skipped
from ...module_utils.model.findings import Finding
from ...module_utils.model.run import flag
from ...module_utils.preflight import projects
from ...module_utils.preflight.projects import Ownership, Request
from ...module_utils.stackfile.routes import EDGE
from ..runtime.tags import selects
from .context import Context
from .skip_checks import skip_checks


class Projects:
    """Reads the hosts' facts. Without a manager that lists its services, nothing has an owner."""

    def __init__(self, context: Context) -> None:
        self._context, self._values = context, context.values
        self._name = str(self._values.get(projects.VARIABLE) or "")

    @cached_property
    def _facts(self) -> Mapping[str, Any]:
        seen = map(self._context.hosts.facts, self._context.run.managers)
        return next((facts for facts in seen if facts.get("stacks") or facts.get("owners")), {})

    @cached_property
    def _state(self) -> Ownership:
        facts, context = self._facts, self._context
        records, stacks = facts.get("owners") or {}, facts.get("stacks") or {}
        volumes = [
            v for n in context.run.nodes for v in context.hosts.facts(n).get("volumes") or ()
        ]
        left = [
            stack
            for stack in records
            if config_name(stack) in facts.get("locks", ())
            or any(volume.startswith(f"{stack}_") for volume in volumes)
        ]
        routed = (facts.get(EDGE) or {}).get("routed") or {}
        return Ownership(records, list(stacks), left, bool(in_use(stacks)), routed)

    @cached_property
    def _request(self) -> Request:
        context, values = self._context, self._values
        operation = values.get("preflight_operation")
        locks_cluster = values.get("preflight_lock") == "cluster"
        roles = values.get("preflight_roles", ()) if flag(values, "preflight_join") else ()
        changes_cluster = (
            any(selects(role, (), values) for role in roles)
            or operation == "add_backups"
            or (locks_cluster and flag(values, "preflight_from_record"))
            or (operation == "postgres" and values.get("do") in ("restore_all", "switchover"))
        )
        releases = flag(values, "preflight_release") or operation == "adopt"
        # Work on the nodes or on a database names a stack only for its probe.
        is_probed = (changes_cluster or operation == "postgres") and operation != "teardown"
        stacks = context.stacks if releases or not is_probed else {}
        routes = releases or flag(values, "preflight_lint")
        return Request(
            project=self._name,
            # An archive only reads the edge's volumes, and the lint changes nothing.
            stacks=[name for name in stacks if name != EDGE or not self._only_reads],
            hosts=[host for one in stacks.values() if routes for host in one["hosts"]],
            changes_cluster=changes_cluster,
            releases=releases,
            takes_over=flag(values, "take_over"),
        )

    @property
    def _only_reads(self) -> bool:
        values = self._values
        is_backup = flag(values, "preflight_stacks") and not flag(values, "preflight_release")
        return is_backup or flag(values, "preflight_lint")

    def findings(self) -> list[Finding]:
        """Return what the run must not do. A restore brings its own records."""
        is_checked = "several_stacks" in self._context.hosts.groups  # all of them at once
        if not self._facts or is_checked or flag(self._values, "preflight_restore"):
            return []
        found = projects.check_owners(self._state, self._request)
        return skipped(found, skip_checks(self._values.templar, self._values.raw))

    def records(self) -> dict[str, dict[str, str]]:
        """Return the arguments of record_owners, if a running cluster lacks the run's records."""
        if not self._context.hosts.plan["exists"]:
            return {}
        wanted = projects.new_records(self._state, self._request)
        return {"wanted": wanted, "seen": dict(self._state.records)} if wanted else {}

    def backup_commands(self) -> dict[str, dict[str, str]]:
        """Return the commands that a guest's deploy must write, by node and stack.

        The owner's site.yml writes only those of its own stacks.
        """
        context = self._context
        if not (self.is_guest and self._values.get("preflight_operation") == "rolling_update"):
            return {}
        files = {name: context.hosts.facts(name)["files"] for name in context.cluster.present}
        found = {name: outdated_commands(files[name], context.cluster.backups) for name in files}
        return {name: texts for name, texts in found.items() if texts}

    def uneven_commands(self) -> list[str]:
        """Return the other projects' stacks whose backup commands site.yml must spread."""
        context = self._context
        if self.is_guest or not flag(self._values, "preflight_join"):
            return []
        others = [stack for stack, owner in self._state.records.items() if owner != self._name]
        files = {n: context.hosts.facts(n).get("files") or {} for n in context.cluster.present}
        return uneven(others, files)

    @property
    def is_guest(self) -> bool:
        """Whether another project owns the cluster's settings, and keeps them in this run."""
        return projects.taken_over(self._state, self._request).is_guest(self._name)
