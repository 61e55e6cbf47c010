# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the status or the releases that the managers have registered."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils.engine.signatures import CallError
from ..output import cluster_reports, printing
from ..runtime.controller_calls import Controller
from ..stackfile.selection import listed_names


def print_status(
    controller: Controller, *, managers: Sequence[str], template: Path, page: Path
) -> Mapping[str, object]:
    """Also writes the HTML `page`."""
    variables, results = controller.variables, controller.variables["hostvars"]
    nodes = [*managers, *variables.get("groups", {}).get("workers", ())]
    addresses = {name: list(_addresses(name, results[name])) for name in nodes}
    stacks = listed_names(variables, controller.templar)
    files = (str(template), str(page))
    return _print(
        controller, cluster_reports.of_status(results, managers, addresses, stacks, files)
    )


def print_releases(
    controller: Controller, *, managers: Sequence[str], releases: str
) -> Mapping[str, object]:
    """`releases` is the name of the stack."""
    results = controller.variables["hostvars"]
    return _print(controller, cluster_reports.of_releases(results, managers, releases))


def _print(controller: Controller, report: cluster_reports.Report) -> Mapping[str, object]:
    if report.failed:
        raise CallError(*report.lines)
    # The page changes no host, so the task is never `changed`.
    printed = printing.say(controller.display, report.quoted or report.lines, bool(report.quoted))
    return {**printed, "view": report.view} if report.view else printed


def _addresses(name: str, variables: Mapping[str, Any]) -> Iterator[str]:
    for variable in ("ansible_host", "swarm_advertise_address"):
        with suppress(AnsibleError):  # it may refer to facts, which the status does not gather
            yield str(variables.get(variable) or name)


CALLS = (print_status, print_releases)
