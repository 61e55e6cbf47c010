#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _closed_ports
short_description: "[PRIVATE] Close Swarm's ports to everybody but the nodes"
description:
  - The rules load before Docker starts, and close nothing else.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  sources:
    description: The addresses and networks that may reach the ports.
    type: list
    elements: str
    required: true
  data_port:
    description:
      - The UDP port of the overlay networks.
      - Without it, O(sources) are added to the host's rules, if it has any.
    type: int
  ports:
    description: Further TCP ports to close.
    type: list
    elements: int
    default: []
  required:
    description: Whether rules that do not load are a failure, instead of a warning.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.hosts import closed_ports, ports_service
from ..module_utils.hosts.system import read
from ..module_utils.model.addresses import usable


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "sources": {"type": "list", "elements": "str", "required": True},
            "data_port": {"type": "int"},
            "ports": {"type": "list", "elements": "int", "default": []},
            "required": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    sources, before = module.params["sources"], closed_ports.installed()
    if module.params["data_port"]:
        rules = closed_ports.Rules.of(sources, module.params["data_port"], module.params["ports"])
    elif before:
        rules = before.admitting(filter(None, map(usable, sources)))
    else:
        module.exit_json(changed=False)
    is_written = all(read(path) == text for path, text in rules.files().items())
    changed = not (is_written and ports_service.are_closed())
    if changed and not module.check_mode:
        try:
            closed_ports.install(rules)
        except (closed_ports.LoadError, OSError) as error:
            problem = (
                f"Swarm's ports cannot be closed: {error}. That needs iptables and ip6tables, and "
                "the kernel's modules for them. After a kernel update, reboot the host."
            )
            if module.params["required"]:
                remedy = "To leave the ports open, add -e skip_checks=swarm-ports"
                module.fail_json(msg=f"{problem} {remedy}")
            module.warn(problem)
    diff = {"before": vars(before) if before else {}, "after": vars(rules)}
    module.exit_json(changed=changed, diff=diff)


if __name__ == "__main__":
    main()
