# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filters that only this collection's tasks use.

Ansible loads this file in every run, so a slow import here delays every command.
"""

# ansible-doc shows this text for each filter of the file.
DOCUMENTATION = r"""
name: _private
short_description: "[PRIVATE] A filter for the collection's own roles and playbooks"
description:
  - C(plugins/filter/_private.py) names each filter's function, which describes it.
"""

import time
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import asdict
from functools import partial
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.backup import releases, report, restores, timers
from ..module_utils.engine import transient
from ..module_utils.hosts import engine_plan as engine
from ..module_utils.hosts import firewall, packages
from ..module_utils.images import resolution
from ..module_utils.model import addresses, redaction, registries
from ..module_utils.model.api import Api
from ..module_utils.model.findings import Finding
from ..module_utils.model.held import Hold
from ..module_utils.model.hosts import node_addresses, node_specs, swarm_data_port
from ..module_utils.model.nodes import as_wanted
from ..module_utils.nodes.expired import plan_extension
from ..module_utils.probe import sender
from ..module_utils.registry import plan as registry
from ..module_utils.release.outage import held_text
from ..module_utils.rollout import ports
from ..module_utils.stackfile.routes import closed
from ..module_utils.volumes import imports, saved_restore, storage
from ..plugin_utils.preflight.distributions import distribution
from ..plugin_utils.stackfile import secret_values


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {
            "_backup_gaps": backup_gaps,
            "_backup_timers": backup_timers,
            "_certificate_info": certificate_info,
            "_docker_error": redaction.docker_error,
            "_engine_plan": engine_plan,
            "_engine_release": packages.engine_release,
            "_expired_nodes": expired_nodes,
            "_firewall_rules": firewall_rules,
            "_has_changed": transient.has_changed,
            "_held": held,
            "_import_plan": imports.plan_from_results,
            "_is_transient": transient.is_transient,
            "_local_address": addresses.local_address,
            "_maintenance_page": maintenance_page,
            "_node_addresses": node_addresses,
            "_node_set": addresses.node_set,
            "_node_specs": node_specs,
            "_nodes_as_wanted": as_wanted,
            "_on_interfaces": addresses.on_interfaces,
            "_on_serving_nodes": ports.on_serving_nodes,
            "_probe_part": sender.part_of,
            "_registry_address": registries.address_of,
            "_registry_container": registry.container,
            "_registry_htpasswd": secret_values.registry_htpasswd,
            "_registry_logins": registry_logins,
            "_registry_plan": registry_plan,
            "_restore_plan": partial(restores.plan_from_results, planner=saved_restore.plan),
            "_restored_releases": releases.restore_lines,
            "_secret_names": secret_values.secret_names,
            "_snapshot_lines": report.snapshot_lines,
            "_storage_plan": storage_plan,
            "_swarm_data_port": swarm_data_port,
            "_wanted_images": resolution.wanted_images,
        }


def backup_gaps(results: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Warn of data without a backup, from each host's result of _volume_backup's find_gaps."""
    gaps = report.check_gaps({host: result.get("gaps", []) for host, result in results.items()})
    return [f"WARNING {gap.with_rule()}" for gap in gaps]


def backup_timers(
    files: Mapping[str, str], host: str, wanted: Mapping[str, Any], stopped: Collection[str] = ()
) -> dict[str, Any]:
    """Plan a host's scheduled backups. The result's `config` holds the repository's password."""
    return timers.plan(host, files, timers.Wanted(**wanted), stopped)


def certificate_info(pem: str) -> dict[str, Any]:
    """Return the host names and the expiry of the first certificate. Raises ValueError.

    The filter of community.crypto would make Ansible print a warning about DSA in every task.
    """
    from cryptography import x509  # Ansible loads all filters in every run

    certificate = x509.load_pem_x509_certificate(pem.encode())
    names = [
        f"DNS:{name}"
        for extension in certificate.extensions
        if isinstance(extension.value, x509.SubjectAlternativeName)
        for name in extension.value.get_values_for_type(x509.DNSName)
    ]
    expiry = certificate.not_valid_after_utc.strftime("%Y%m%d%H%M%SZ")
    return {"subject_alt_name": names, "not_after": expiry}


def engine_plan(seen: Mapping[str, Any], host: str, **wanted: Any) -> dict[str, Any]:
    """Compare a host's facts with the inputs of the role docker_engine."""
    system = distribution(seen.get("os") or {})
    return vars(engine.make_plan(seen, host, engine.Wanted(**wanted), system))


def expired_nodes(
    hostvars: Mapping[str, Api], names: Sequence[str], managers: Sequence[str]
) -> dict[str, str | list[str]]:
    """Return the `nodes` whose certificates need an extension, and their `signer`, a manager."""
    facts = {name: hostvars[name].get(addresses.HOST_INFO) or {} for name in names}
    plan = plan_extension(facts, managers)
    return {"signer": plan.signer, "nodes": list(plan.nodes)}


def firewall_rules(nodes: list[str], **more: Any) -> str:
    """Return a node's rules for nftables. Raises AnsibleFilterError for an invalid address."""
    try:
        return firewall.rules(nodes, **more)
    except ValueError as error:
        raise AnsibleFilterError(str(error)) from error


def held(text: str, holds: Mapping[str, Mapping[str, Any]]) -> str:
    """Return the stack file with the settings that its services have while a node is down."""
    return held_text(text, {name: Hold(**hold) for name, hold in holds.items()})


def maintenance_page(
    routes: Mapping[str, Mapping[str, str]],
    stack: str,
    message: str = "",
    allow: Iterable[str] = (),
) -> dict[str, str]:
    """Return the labels that lead a stack's clients to the edge's own page.

    Raises AnsibleFilterError for an invalid network.
    """
    try:
        return closed(stack, routes, message, allow)
    except ValueError as problem:
        raise AnsibleFilterError(f"allow: {problem}. Write addresses or networks.") from problem


def registry_logins(given: Any, own: str = "") -> dict[str, Any]:
    """Validate the inventory's list `registries`, without contacting a registry."""
    logins, errors = registries.read_logins(given, own)
    ending = registries.check_lasting(logins, time.time())
    return {"logins": logins, "errors": _as_data(errors), "ending": _as_data(ending)}


def registry_plan(given: Mapping[str, Any]) -> dict[str, Any]:
    """Compare a host's facts with the inputs of the role registry. The result holds no secret.

    Raises AnsibleFilterError for secrets that Swarm would not take.
    """
    try:
        return asdict(registry.make_plan(given))
    except ValueError as problem:
        raise AnsibleFilterError(f"secrets of the stack registry: {problem}") from problem


def storage_plan(seen: Mapping[str, Any], host: str, wanted: Mapping[str, Any]) -> dict[str, Any]:
    """Validate the inputs of the role shared_storage, and compare them with a host's files."""
    return storage.plan(host, seen, storage.Wanted(**wanted))


def _as_data(findings: Iterable[Finding]) -> list[dict[str, str]]:
    return [
        {"where": finding.where, "problem": finding.problem, "remedy": finding.remedy}
        for finding in findings
    ]
