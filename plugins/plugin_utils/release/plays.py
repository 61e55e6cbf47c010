# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the hosts of the plays in playbooks/release.yml, and each host's work."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypedDict

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.jobs.endpoint_state import SWITCH
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.api import Api
from ...module_utils.results import notifications
from ...module_utils.stackfile.schedule import LABEL

NO_HOST = "all:!all"  # Ansible rejects an empty list of hosts
# Where site.yml releases several stacks, a host of the first group stands for each.
SEVERAL, PRIMARY = "several_stacks", "swarm_primary"
# open.yml makes this group for a site that is open already, and node_replace.yml in some dry runs.
NOTHING = "nothing_to_release"

Groups = Mapping[str, Sequence[str]]
Hosts = list[str] | str


class CleanUp(TypedDict):
    """A node's old images, and whether it has a registry with a newly retired image."""

    images: list[str]
    has_registry: bool


@dataclass(frozen=True)
class ReleasePlays:
    """The lookup `_release_plays` returns the properties. --syntax-check has no `hostvars`."""

    groups: Groups
    hostvars: Mapping[str, Api]
    usual_strategy: str = "linear"
    only_lints: bool = False
    waves: Sequence[Sequence[str]] = ()  # the stacks of a recovery, in the order of their releases
    in_terminal: bool = False

    @property
    def stack_hosts(self) -> str:
        """The group whose hosts each release one stack."""
        if NOTHING in self.groups:
            return NO_HOST
        return next((name for name in (SEVERAL, PRIMARY) if name in self.groups), NO_HOST)

    @property
    def serial(self) -> list[int | str]:
        """The batches of those hosts. A stack that the others depend on is released first."""
        if self.waves:
            return [len(wave) for wave in self.waves]
        return [1, "100%"] if "first_stack_alone" in self.groups else ["100%"]

    @property
    def strategy(self) -> str:
        """With `free`, no stack waits for another's jobs. independence.py has the rule."""
        together = self._registered("preflight_together") if SEVERAL in self.groups else []
        is_free = together and together[0].get("independent")
        return "ansible.builtin.free" if is_free else self.usual_strategy

    @property
    def timer_hosts(self) -> Hosts:
        has_work = bool(self.hostvars) and not (self.only_lints or NOTHING in self.groups)
        return (job_hosts(self.hostvars, self.groups) if has_work else []) or NO_HOST

    @property
    def receivers(self) -> dict[str, list[dict[str, object]]] | None:
        """Whom the nodes notify of problems. A second project leaves that as it is."""
        if "guest_project" in self.groups:
            return None
        return _receivers(self.hostvars[self.groups["managers"][0]])

    @property
    def standby_images(self) -> dict[str, list[str]]:
        """The images that a node lacks and may have to run, by node."""
        return self._images_by_node("standby_images")

    @property
    def standby_hosts(self) -> Hosts:
        return list(self.standby_images) or NO_HOST

    @property
    def clean_ups(self) -> dict[str, CleanUp]:
        """The work of each node that has some."""
        old = self._images_by_node("old_images")
        summaries = self._registered("release_summary")
        holders = [name for one in summaries for name in one.get("registry_hosts", ())]
        return {
            name: CleanUp(images=old.get(name, []), has_registry=name in holders)
            for name in (*old, *holders)
        }

    @property
    def clean_up_hosts(self) -> Hosts:
        return list(self.clean_ups) or NO_HOST

    @property
    def private_sites(self) -> dict[str, bool]:
        """The stacks with a private site, and whether their release has left nothing to correct."""
        found = (one.get("private_sites", {}) for one in self._registered("release_summary"))
        return {stack: is_clean for sites in found for stack, is_clean in sites.items()}

    @property
    def link_hosts(self) -> Hosts:
        return PRIMARY if self.in_terminal and self.private_sites else NO_HOST

    def _registered(self, variable: str) -> list[Mapping[str, Any]]:
        """Return each stack's result of that name. A stack whose release has failed has {}."""
        names = self.groups.get(self.stack_hosts, ()) if self.hostvars else ()
        return [self.hostvars[name].get(variable) or {} for name in names]

    def _images_by_node(self, key: str) -> dict[str, list[str]]:
        found: dict[str, list[str]] = {}
        for summary in self._registered("release_summary"):
            for node, images in summary.get(key, {}).items():
                found[node] = list(dict.fromkeys([*found.get(node, ()), *images]))
        return found


def job_hosts(hostvars: Mapping[str, Api], groups: Groups) -> list[str]:
    """Return the hosts for the role scheduled_jobs: reachable managers, and workers with its timer.

    Repairs and notifications need all reachable nodes. Without those and schedules there are none.
    """
    primary = groups.get(PRIMARY) or ()
    nodes = [*groups.get("managers", ()), *groups.get("workers", ())]
    releasers = groups.get(SEVERAL) or primary
    if "guest_project" in groups:
        # The timer has the owner's settings and logins, so a guest only adds a missing one.
        if not any(_released_schedule(hostvars[name]) for name in releasers):
            return []
        seen = {name: _facts(hostvars[name]) for name in groups["managers"]}
        return [
            name for name, one in seen.items() if "engine" in one and one.get("job_timer") is None
        ]
    if primary and _needs_all_nodes([hostvars[name] for name in nodes]):
        return [name for name in nodes if "engine" in _facts(hostvars[name])]
    # A stack's host has its facts as a template, which cannot be evaluated through hostvars.
    had_schedules = any(_facts(hostvars[name]).get("has_schedules") for name in primary)
    if not had_schedules and not any(_released_schedule(hostvars[name]) for name in releasers):
        return [name for name in nodes if SWITCH in _facts(hostvars[name]).get("files", ())]
    managers = [name for name in groups["managers"] if "engine" in _facts(hostvars[name])]
    workers = groups.get("workers", ())
    demoted = [name for name in workers if _facts(hostvars[name]).get("job_timer") is not None]
    return managers + demoted


def _needs_all_nodes(nodes: Sequence[Api]) -> bool:
    if boolean(nodes[0].get("swarm_repair_endpoints", True), strict=False) or _receivers(nodes[0]):
        return True
    return any(notifications.NODE_FILE in _facts(node).get("files", ()) for node in nodes)


def _receivers(host: Api) -> dict[str, list[dict[str, object]]]:
    by_variable = {}
    for name in notifications.VARIABLES:
        given = None if name in host.get("other_variables", ()) else host.get(name)
        if receivers := notifications.read_receivers(name, given)[0]:
            by_variable[name] = [vars(receiver) for receiver in receivers]
    return by_variable


def _facts(host: Api) -> Api:
    return host.get(HOST_INFO) or {}


def _released_schedule(host: Api) -> bool:
    """Return whether this host's release has a scheduled service."""
    services = ((host.get("stack_plan") or {}).get("compose") or {}).get("services") or {}
    labels = ((body.get("deploy") or {}).get("labels") or () for body in services.values())
    return any(LABEL in own for own in labels)
