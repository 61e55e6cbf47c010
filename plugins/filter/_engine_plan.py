# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _engine_plan; module_utils/hosts/engine_plan.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _engine_plan
version_added: 0.1.0
short_description: "[INTERNAL] What the Docker Engine needs on a host"
description:
  - Compares what P(monsterstack.swarm._host_info#module) saw with the inputs of the role
    C(docker_engine).
  - What the host has in C(daemon.json) stays. Defaults fill what is missing, inputs are added, and
    C(config) is laid over all of it. Options of a log driver other than json-file are left alone.
positional: _input, host
options:
  _input:
    description: The result of P(monsterstack.swarm._host_info#module).
    type: dict
    required: true
  host:
    description: The host's name, for refusals.
    type: str
    required: true
  packages:
    description: Packages for a host without an engine, in place of the distribution's.
    type: list
    elements: str
  python_packages:
    description: Packages for a host that lacks a Python library, in place of the distribution's.
    type: list
    elements: str
  settings:
    description:
      - C(config) has keys that are set in any case; null removes a key.
      - C(mirrors) and C(insecure) are registries that come before those of the host.
      - C(log_max_size) and C(log_max_file) limit the logs. Empty and 0 keep the host's, else they
        are 10m and 3.
      - C(mtu) is that of the links between the nodes; 0 leaves it alone.
    type: dict
  sysctl_sha256:
    description: SHA-256 in hex of the file of kernel settings as it should be.
    type: str
  sysctl:
    description: The kernel settings themselves, in place of O(sysctl_sha256).
    type: dict
  source:
    description: V(auto), V(distribution), V(docker) or V(present).
    type: str
  version:
    description: The pinned version of the engine, or its beginning.
    type: str
  builds:
    description: Whether images are built on this host, which needs buildx.
    type: bool
  peers:
    description: C(nodes), C(data_port), TCP C(ports) and C(vrrp) to let through ufw or firewalld.
    type: dict
  closed:
    description: The C(sources) that alone may reach Swarm's ports, C(data_port) and TCP C(ports).
    type: dict
  idle:
    description: The C(timeout) of idle connections, and the text of the C(program) that sets it.
    type: dict
  updates:
    description: The mode of automatic updates, V(unmanaged), V(nightly) or V(never).
    type: str
  metrics:
    description: Whether the host gets the timer that writes its metrics.
    type: bool
  workarounds:
    description: The sources of the program that works around Docker's bugs, by file name.
    type: dict
  firewall:
    description: Whether the firewall is wanted, which needs a package.
    type: bool
  take_over:
    description: Whether an engine that somebody else set up gets these settings too.
    type: bool
  dry:
    description: Whether this is a dry run.
    type: bool
"""

RETURN = r"""
_value:
  description:
    - C(parts) is what this host needs, of V(peers), V(install), V(configure), V(kernel), V(idle),
      V(ports), V(updates), V(metrics), V(workarounds).
    - C(packages) are those that it lacks, and C(settings) is C(daemon.json) as it should be.
    - C(kept) says that the engine keeps the settings that somebody else gave it, C(restarts) that a
      node of a running cluster gets new ones.
    - C(refusals) say why the engine must not get them, each with its remedy.
    - The other keys are private to the role.
  type: dict
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.hosts.engine_plan import Wanted, make_plan
from ..plugin_utils.preflight.distributions import distribution


def engine_plan(seen: Mapping[str, Any], host: str, **wanted: Any) -> dict[str, Any]:
    return vars(make_plan(seen, host, Wanted(**wanted), distribution(seen.get("os") or {})))


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_engine_plan": engine_plan}
