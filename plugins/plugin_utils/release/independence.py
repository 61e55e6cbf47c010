# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether the stacks of one site.yml may each be released at their own speed.

Ansible's usual strategy ends a task for all stacks before it starts the next one, so every stack
waits for the jobs of all others. With the strategy `free` none does.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Self

from ...module_utils.model import bundled
from ...module_utils.stackfile import compose, relay, start_order
from ...module_utils.stackfile.compose_values import ComposeError
from ...module_utils.stackfile.route_labels import hosts_of, rules_of
from ...module_utils.stackfile.routes import EDGE, full_name, in_edge


@dataclass(frozen=True)
class Traits:
    """What decides whether a stack delays other stacks, or relies on them."""

    has_steps: bool = False  # jobs, or services that must be healthy before others start
    has_hooks: bool = False
    networks: Sequence[str] = ()  # their names in Swarm
    hosts: Sequence[str] = ()  # of its routes
    stays_in_edge: bool = False  # an application that other stacks can call in that network
    needs_login: bool = False

    @classmethod
    def of(cls, inputs: Mapping[str, Any], document: Mapping[str, Any]) -> Self:
        """Read a stack's resolved inputs and its stack file."""
        networks = {"default": None, **(document.get("networks") or {})}
        names = {
            full_name(key, body) or f"{inputs['name']}_{key}" for key, body in networks.items()
        }
        is_alone = bool(bundled.find_first([inputs["folder"]]))
        has_steps = bool(inputs["before"] or start_order.waiting(document)) and not is_alone
        try:
            services = list(compose.parse(document).services.values())
        except ComposeError:  # the stack's release reports it
            services = []
        hosts = hosts_of(rule for one in services for rule in rules_of(one.labels).values())
        is_application = bundled.describe(inputs["name"]).purpose is bundled.Purpose.APPLICATION
        stays_in_edge = is_application and any(
            relay.asks_for_edge(one.labels) or not rules_of(one.labels)
            for one in services
            if in_edge(networks).intersection(one.networks)
        )
        has_hooks, needs_login = bool(inputs["hook_files"]), bool(inputs.get("needs_login"))
        return cls(has_steps, has_hooks, sorted(names), hosts, stays_in_edge, needs_login)


def are_independent(
    stacks: Collection[Traits], forks: int, stopped: Collection[str], lacks_login: bool = False
) -> bool:
    """Return whether the strategy `free` is both useful and safe for these stacks."""
    users = Counter(name for stack in stacks for name in stack.networks)
    shared = [name for name, count in users.items() if count > 1]
    hosts = [host for stack in stacks for host in stack.hosts]
    return (
        any(stack.has_steps for stack in stacks)
        # A hook may use `pause`, `add_host` or `run_once`, which that strategy does not support.
        and not any(stack.has_hooks for stack in stacks)
        # Applications that call each other may become healthy only if they are deployed together.
        and all(bundled.describe(name).subnet_slot is not None for name in shared)
        and not any(stack.stays_in_edge for stack in stacks)
        and len(hosts) == len(set(hosts))
        # A smoke test occupies a fork until the edge's release ends, and a stopped edge has none.
        and forks >= len(stacks)
        and EDGE not in stopped
        # docker_login rewrites config.json in place, and `throttle` does not span two includes.
        and not (lacks_login and any(stack.needs_login for stack in stacks))
    )
