# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The last lines of site.yml: the URLs of stacks, and whether DNS leads to the cluster."""

import socket
from collections.abc import Iterable, Sequence

from ...module_utils.model.addresses import is_ip, own_addresses, reached_at
from ...module_utils.preflight.context import Hosts
from ...module_utils.stackfile.route_values import ANY, typed


def resolve(name: str) -> set[str]:
    """Return a name's addresses as the controller sees them, or none."""
    if is_ip(name):
        return {typed(name)}
    try:
        return {str(entry[4][0]) for entry in socket.getaddrinfo(name, None)}
    except OSError, UnicodeError:
        return set()


def lines(names: Iterable[str], hosts: Hosts, virtual: Sequence[str]) -> list[str]:
    """Return each name's URL, after a warning if its records lead elsewhere."""
    shared = {entry.partition("/")[0] for entry in virtual}
    reached = {ip for one in hosts.edge for ip in resolve(reached_at(one, hosts.variables[one]))}
    own = {ip for one in hosts.edge for ip in own_addresses(hosts.facts(one))}
    wanted = ", ".join(sorted(shared or reached)) or "your managers"
    managers = map(hosts.facts, hosts.groups.get("managers", ()))
    is_rehearsal = any((one.get("recovery") or {}).get("is_rehearsal") for one in managers)
    found = []
    for name in dict.fromkeys(name for name in names if not name.startswith(ANY)):
        if is_rehearsal:
            found.append(f"Leave DNS as it is. In your hosts file, point {name} to {wanted}.")
        elif not (addresses := resolve(name)):
            found.append(
                f"Warning: {name} is not in DNS yet, so clients cannot find the site. Point it to "
                f"{wanted}."
            )
        elif (others := addresses - shared - reached - own) and not is_ip(name):
            found.append(
                f"Warning: {name} points to {', '.join(sorted(others))}. Unless that is your "
                f"proxy or the cluster's public address, clients reach another server: "
                f"point it to {wanted}."
            )
        found.append(f"URL: https://[{name}]/" if ":" in name else f"URL: https://{name}/")
    return found
