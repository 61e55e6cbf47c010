# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Diagnose the cluster from the results that the nodes have registered."""

import json
import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from ...module_utils.backup.report import DECLINED
from ...module_utils.diagnostics import doctor, newer_images, status
from ...module_utils.diagnostics.doctor_case import Case, Joined
from ...module_utils.diagnostics.status_names import states_by_hostname
from ...module_utils.engine.signatures import CallError
from ...module_utils.hosts import updates
from ...module_utils.hosts.patches import Pending
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.findings import Finding
from ...module_utils.model.hosts import InventoryHost, inventory_host, swarm_mtu
from ...module_utils.model.run import flag
from ...module_utils.postgres import report as postgres
from ..output import node_loss, printing, reports
from ..preflight.container_data import ContainerData
from ..preflight.skip_checks import skip_checks
from ..runtime.controller_calls import Controller
from ..stackfile.selection import listed_names

# The results that the nodes register: kind, variable, and a key that a failed result lacks.
# The variables ending in _late hold the results of background checkups.
REGISTERED = (
    ("checkup", "__node_checkup", "peers"),
    ("checkup", "__node_checkup_late", "peers"),
    ("checkup", "swarm_checkup", "peers"),
    ("checkup", "swarm_checkup_late", "peers"),
    ("status", status.REGISTERED, "answers"),
    ("updates", updates.REGISTERED, "pending"),
    ("postgres", postgres.REGISTERED, "status"),
    ("logins", "__registry_logins", "logins"),
    ("storage", "__shared_writes", "writes"),
)

# Only these host variables are evaluated, so that an error in another cannot hide the findings.
READ = (HOST_INFO, "ansible_host", "ansible_connection", "swarm_advertise_address")


@dataclass(frozen=True)
class Paths:
    """Limits the diagnosis to the network paths between nodes that have just joined."""

    encrypted: bool = True
    fail: bool = True  # an error fails the task


def diagnose(
    controller: Controller,
    *,
    managers: Sequence[str],
    workers: Sequence[str],
    data_port: int,
    shared: Sequence[str] = (),
    report: Path | None = None,
    preflight: Sequence[Finding] = (),
    paths: Paths | None = None,
) -> Mapping[str, object]:
    """Print the findings, and fail if one is an error. `shared` has the virtual addresses."""
    task_vars = controller.variables
    hostvars = task_vars["hostvars"]
    hosts: list[InventoryHost] = []
    found: dict[str, dict[str, Any]] = {kind: {} for kind, _name, _key in REGISTERED}
    for group, names in (("managers", managers), ("workers", workers)):
        for name in names:
            variables = hostvars[name]
            given = {key: variables[key] for key in READ if key in variables}
            hosts.append(inventory_host(name, group, given))
            for kind, variable, key in REGISTERED:
                value = variables.get(variable) or {}
                if key in value:
                    found[kind][name] = value
    case = Case(
        hosts,
        found["checkup"],
        found["status"],
        time.time(),
        data_port,
        {name: result["logins"] for name, result in found["logins"].items()},
        # keepalived marks a /128 address as deprecated, so host_info does not list it.
        [cidr.partition("/")[0] for cidr in shared if not cidr.endswith("/128")],
        storage={name: probe["writes"]["shared"] for name, probe in found["storage"].items()},
        updates={name: Pending(**result["pending"]) for name, result in found["updates"].items()},
        preflight=list(preflight),
        stacks=listed_names(task_vars, controller.templar),
        accepts_debug_page=task_vars.get("__preflight_report", {}).get("debug_pages", {}),
        wants_encryption=flag(hostvars[hosts[0].name], "swarm_encryption", True),
        declines_backups=flag(hostvars[hosts[0].name], DECLINED),
    )
    database = postgres.best_report(found["postgres"].values())
    services, states = case.status.get("services", ()), states_by_hostname(case.status)
    case = replace(case, postgres=postgres.findings(database, services, states))
    kept = task_vars.get("__preflight_report", {}).get("images", ())
    newest = task_vars.get(status.NEWEST, {}).get("images", ())
    newer = newer_images.findings((newer_images.KeptImage(**image) for image in kept), newest)
    case = replace(case, newer_images=list(newer))
    case = replace(case, container_data=ContainerData(controller, task_vars).diagnose())
    if paths:
        mtu = swarm_mtu(hostvars, [host.name for host in hosts])
        case = replace(case, joined=Joined(paths.encrypted, mtu))
    findings = doctor.diagnose(case, skip_checks(controller.templar, task_vars))
    document = doctor.report(case, findings)
    lines = doctor.lines(case, findings)
    topology = case.status.get("topology")
    voters = database.get("status", {}).get("voters")
    losses = node_loss.estimate(topology, case.name_of, voters) if topology else []
    document["node_loss"] = [asdict(loss) for loss in losses]
    text = json.dumps(document, indent=1) + "\n"
    if report and (problem := reports.write(str(report), text)):
        raise CallError(*lines, problem)
    fails = paths.fail if paths else True
    if (errors := document["counts"]["error"]) and fails:
        there = f", and in {report}" if report else ""
        printing.say(controller.display, node_loss.lines(losses))
        lines.append(f"{errors} error{'s' * (errors > 1)}: the remedies are above{there}.")
        raise CallError(*lines)
    # The report changes no host, so the task is never `changed`.
    return {**document, **printing.say(controller.display, node_loss.lines(losses) + lines)}


CALLS = (diagnose,)
