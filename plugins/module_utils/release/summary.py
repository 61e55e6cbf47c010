# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Format the summary that a playbook prints at the end of a release."""

from __future__ import annotations

import shlex
from collections.abc import Container, Iterable, Mapping
from typing import Any

from ..model import private_site
from ..model.addresses import HOST_INFO, reached_at, with_port
from ..model.codec import decode
from ..model.detail import Detail
from ..model.hosts import inventory_labels
from ..records import job_runs
from ..rollout.convergence import WORK_ENDED
from ..rollout.route_result import RouteResult
from ..rollout.route_verdict import response_line
from ..stackfile.databases import full_name


def _places(nodes: Iterable[str], zones: Mapping[str, str]) -> str:
    """`a: w1 x2, w3; b: w2`: how many tasks on which node, by zone."""
    by_zone: dict[str, dict[str, int]] = {}
    for node in nodes:
        counts = by_zone.setdefault(zones.get(node, ""), {})
        counts[node] = counts.get(node, 0) + 1
    parts = []
    for zone in sorted(by_zone):
        names = ", ".join(
            node if count == 1 else f"{node} x{count}"
            for node, count in sorted(by_zone[zone].items())
        )
        parts.append(f"zone {zone}: {names}" if zone else names)
    return "; ".join(parts)


def _changes(running: Mapping[str, Any], tag: str, asked: bool, deployed: bool) -> str:
    """What this run did to the release that ran before."""
    current = running.get("current") or {}
    if not current:
        return f"first release, tag {tag}"
    if current.get("tag") != tag:
        return f"changed from tag {current.get('tag')} to {tag}"
    if asked:
        return f"tag {tag} as requested"
    # With the same tag, a run deploys changed settings, or repairs manual or interrupted changes.
    return f"kept tag {tag}, {'with the changes above' if deployed else 'no service changed'}"


def _numbers(record: Mapping[str, Any], before: Mapping[str, Any]) -> list[str]:
    """Report the release's number, which `rollback.yml -e release=N` needs as tags can repeat."""
    number, last = record.get("number"), before.get("number")
    if not number or number == last:
        return []
    return [f"  recorded as number {number}" + (f"; number {last} ran before" if last else "")]


def link_lines(
    links: Iterable[Mapping[str, Any]],
    passwords: Mapping[str, str],
    name: str,
    host: Mapping[str, Any],
    stack: str,
) -> list[str]:
    """URL and login of each link; `passwords` has the place of each secret, never its value.

    Published ports are reached through one SSH tunnel to the node `name` with the variables
    `host`, so that no password crosses the network in clear text.
    """
    lines: list[str] = []
    forwards: list[str] = []
    for link in links:
        login = [f"user {link['user']}"] if link["user"] else []
        if place := passwords.get(link["secret"]):
            login.append(f"password in {place}")
        lines.append(f"{link['name']}: {link['url']}  {', '.join(login)}".rstrip())
        if link.get("forward"):
            opener = f"monsterstack forward --stack {stack} {link['forward']}"
            lines.append(f"  its port is closed, so first run: {opener}")
        if link["tunnel"]:
            forwards.append(f"{link['tunnel']}:127.0.0.1:{link['tunnel']}")
    if forwards:
        command = ["ssh", "-N"]
        for forward in dict.fromkeys(forwards):
            command += ["-L", forward]
        if host.get("ansible_port"):
            command += ["-p", str(host["ansible_port"])]
        user = f"{host['ansible_user']}@" if host.get("ansible_user") else ""
        command.append(f"{user}{host.get('ansible_host') or name}")
        lines.append(f"  no HTTPS without the edge, so open a tunnel first: {shlex.join(command)}")
    return lines


def release_summary(
    result: Mapping[str, Any],
    stack: str,
    tag: str,
    asked: bool,
    running: Mapping[str, Any],
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
    port: int,
    cluster: Mapping[str, bool],
    scale: Mapping[str, Mapping[str, int]] | None = None,
    dry: bool = False,
    deployed: bool = False,
    files: Mapping[str, Any] | None = None,
    passwords: Mapping[str, str] | None = None,
    differs: bool = True,
    scheduled: Container[str] = (),
    is_restore: bool = False,
) -> list[str]:
    """Return a run's last lines: services with placement and digests, addresses, and kept values. A
    dry run describes what runs now. `deployed` means that the run changed and listed services.
    `files` is stack_inputs' result for a plain stack file, whose port need not serve HTTP.
    `passwords` says where each secret of the stack's links is stored. `differs` means that a dry
    run found changes, and `scheduled` names the services that run on a schedule. `is_restore`
    means that the run restored an archive."""
    files, nodes = files or {}, list(nodes)
    zones: dict[str, str] = {}
    addresses: list[str] = []
    hostnames: list[str] = []
    for name in nodes:
        host = hostvars[name]
        info = host.get(HOST_INFO) or {}
        hostnames.append(info.get("hostname") or name)
        zones[name] = inventory_labels(host).get("zone", "")
        addresses.append(reached_at(name, host))
    names = dict(zip(hostnames, nodes))
    if dry:
        # What runs may be a mix, after a release that was interrupted.
        good = (running.get("current") or {}).get("tag")
        now = f"the last good release is {good}" if good else "there is no good release yet"
        ended = f"dry run, {'the stack' if differs else 'nothing'} would change; {now}"
    elif is_restore and not running.get("current"):
        ended = f"{result['verdict']} (tag {tag}, deployed after the restore)"
    else:
        ended = f"{result['verdict']} ({_changes(running, tag, asked, deployed)})"
    lines = [f"stack {stack}, release {tag}: {ended}"]
    for name, service in sorted(result["services"].items()):
        # rebalance.yml leaves a stop-first service alone.
        movable = service.get("eligible_nodes", len(zones)) > 1 and service.get("start_first", True)
        digest = str(service.get("digest") or "")[:19]
        replicas = f"{service['running']}/{service['desired']}"
        if name in scheduled and not service["desired"]:
            replicas = "(scheduled job)"
        elif service.get("message") == WORK_ENDED:
            replicas = "(completed)"
        places = [names.get(node, node) for node in service["nodes"]]
        line = f"  {name} {replicas}  {digest}  {_places(places, zones)}"
        if service["verdict"] != "converged":
            lines += [line, f"    {service['verdict']}: {service['message']}"]
        elif service["running"] < service["desired"] and service["message"] != WORK_ENDED:
            lines += [line, f"    {service['message']}"]
        elif service["running"] < service["desired"]:
            lines += [Detail(line), Detail(f"    {WORK_ENDED}")]
        elif len(places) > 1 == len(set(places)) and movable:
            lines += [line, f"    all on {places[0]}: rebalance.yml spreads its tasks"]
        else:
            lines.append(Detail(line))
    if deployed and not dry:
        if restored := (files.get("recorded") or {}).get("number"):
            lines.append(f"  rolled back to number {restored}")
        lines += _numbers(result.get("record") or {}, running.get("current") or {})
    if result.get("unwatched") and not dry:
        lines.append("  not watched: if it fails in the next seconds, releases.yml shows that")
    for name, entry in sorted((scale or {}).items()):
        count = (running.get("running") or {}).get(name, {}).get("replicas")
        was = "would be" if dry and count != entry["replicas"] else "was"
        lines.append(
            f"  {name} {was} scaled to {entry['replicas']} replicas; that holds until you change "
            f"its configured count ({entry['instead_of']})"
        )
    is_plain = bool(files.get("files"))  # the stack has Compose or stack files, not a template
    if not (is_plain or cluster.get("workers")):
        lines.append(Detail("  no workers: services for workers run on the managers"))
    if not (is_plain or cluster.get("zones")):
        lines.append(Detail("  no zones: tasks are spread over nodes, not over zones"))
    if files.get("passed_over"):
        used, other = (", ".join(files[key]) for key in ("files", "passed_over"))
        lines.append(Detail(f"  made from {used}; not read: {other}"))
    if is_plain and files.get("recorded") and not dry:
        lines.append(
            "  if the bad change is in the stack's files, revert it there before the next release"
        )
    where = "on every node"
    if hosts := (result.get("ports") or {}).get(str(port)):
        where = "on the nodes with a task"
        addresses = [address for host, address in zip(hostnames, addresses) if host in hosts]
    is_untested = is_plain and not (files.get("probe") or files.get("smoke"))
    serves = bool(port)
    if port and is_untested:
        lines.append(f"port {port} {where}: {'  '.join(addresses)}")
    elif port:
        lines.append(f"{where}: " + "  ".join(f"http://{with_port(a, port)}/" for a in addresses))
    if files.get("links") and nodes:
        lines += link_lines(files["links"], passwords or {}, nodes[0], hostvars[nodes[0]], stack)
    elif files.get("routes") and files.get("hosts"):
        origins = (f"https://{host}" for host in dict.fromkeys(files["hosts"]))
        line = f"through the edge: {'  '.join(origins)}"
        lines.append(Detail(line) if result.get("routes") else line)
        serves = True
    requested = [decode(RouteResult, one) for one in result.get("routes") or ()]
    lines += [f"  {one.url}: {response_line(one)}" for one in requested]
    # Only a release requests the routes.
    if (
        serves
        and is_untested
        and not (requested or (files.get("routes") and (dry or not deployed)))
    ):
        lines.append("  no request was tested: add `smoke` to definition.yml")
    lines += _privacy(stack, bool(result.get("private")), files, running)
    if target := (files.get("recorded") or {}).get("number"):
        databases = [full_name(stack, key) for key in files.get("databases") or ()]
        lines += job_runs.advice(stack, target, running.get("releases") or (), databases)
    return lines


def _privacy(
    stack: str, is_private: bool, files: Mapping[str, Any], running: Mapping[str, Any]
) -> list[str]:
    """Say that a site is private, or that its mark has no effect because it is open."""
    if is_private:
        has_ports = any((files.get("public_ports") or {}).values())
        ports = " Its public ports are open all the same." if has_ports else ""
        return [f"stack {stack}: {private_site.advice(stack)}{ports}"]
    was_private = private_site.runs_private(running.get("running") or {})
    if was_private or not (files.get("private") and files.get("routes")):
        return []
    return [
        f"Warning: {stack} has `private: true`, but its site is open, and stays open. If that is "
        "intended, run `git pull` or delete that line. To close the site, run: "
        f"ansible-playbook rolling_update.yml -e stack={stack} -e close=true"
    ]
