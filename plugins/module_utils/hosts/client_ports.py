# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Refuse clients on the edge's ports, so that they try another node at once.

Docker publishes a proxy's ports when its container starts, which is before it has routes and
certificates. The rules are in the table filter, the only one that can send a reset. They end with a
reboot, as the file that marks them does.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from pathlib import Path

from ..engine import commands
from . import firewall
from .closed_ports import OWN_INTERFACES, LoadError
from .ports_service import CLIENTS_REFUSED_FILE

CHAIN = "MONSTERSTACK-EDGE"
PORTS = (80, 443)
MARK = Path(CLIENTS_REFUSED_FILE)
# Docker keeps this chain before its own rules. IPv6 may go to its userland proxy, through INPUT.
FORWARDED = "DOCKER-USER"
# These name no port, because `ip6tables-legacy -C` takes two such rules for the same one.
JUMPS = (
    f"INPUT -p tcp --syn -j {CHAIN}",
    f"{FORWARDED} -p tcp --syn -m conntrack --ctstate DNAT -j {CHAIN}",
)
RESET = "-j REJECT --reject-with tcp-reset"


def close(nodes: Iterable[str]) -> None:
    """Refuse all but this host and the addresses `nodes`. Raises LoadError and OSError."""
    sources = firewall.networks(nodes, "swarm_edge_only_from")
    MARK.touch()
    for version, program in _programs():
        rules = [
            *(f"-i {interface} -j RETURN" for interface in OWN_INTERFACES),
            *(f"-s {source} -j RETURN" for source in sources[version]),
            *(f"-p tcp -m conntrack --ctorigdstport {port} {RESET}" for port in PORTS),
        ]
        for chain in (CHAIN, FORWARDED):
            if not _succeeds(program, f"-S {chain}"):
                _change(program, f"-N {chain}")
        _change(program, f"-F {CHAIN}")
        for rule in rules:
            _change(program, f"-A {CHAIN} {rule}")
        for jump in JUMPS:
            if not _succeeds(program, f"-C {jump}"):
                _change(program, f"-I {jump}")


def reopen() -> None:
    """Remove whatever `close` has left. Raises LoadError and OSError."""
    for _version, program in _programs():
        for jump in JUMPS:
            if _succeeds(program, f"-C {jump}"):
                _change(program, f"-D {jump}")
        if _succeeds(program, f"-S {CHAIN}"):
            _change(program, f"-F {CHAIN}")
            _change(program, f"-X {CHAIN}")
    MARK.unlink(missing_ok=True)


def _programs() -> Iterator[tuple[int, str]]:
    yield 4, "iptables"
    if Path("/proc/net/if_inet6").exists():
        yield 6, "ip6tables"


def _succeeds(program: str, words: str) -> bool:
    return commands.run([program, "--wait", *words.split()])[0] == 0


def _change(program: str, words: str) -> None:
    code, _output, errors = commands.run([program, "--wait", *words.split()])
    if code:
        raise LoadError(errors.strip())
