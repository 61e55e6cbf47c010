#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _private_site
short_description: "[PRIVATE] Print a private site's link, or check the site before it opens"
description:
  - The action decides and prints. The module only reads, and its result has the link's key.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: The stack.
    type: str
    required: true
  step:
    description:
      - V(link) prints the link, and V(offer) does so in a terminal and offers to open the site.
      - V(check) fails unless the site may open. V(unmark) takes its mark out of the project.
    type: str
    choices: [link, offer, check, unmark]
    required: true
  is_clean:
    description: Whether the release has left nothing to correct, so that V(offer) asks.
    type: bool
    default: false
  ca:
    description: The certificates to trust besides the manager's own.
    type: str
    default: ""
  accepts_debug_page:
    description: Whether the stack may publish a debug page.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge import private_links, site_check
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.stackfile.gate import Privacy


def main() -> None:
    spec = {
        "stack": {"type": "str", "required": True},
        "step": {"type": "str", "choices": ["link", "offer", "check", "unmark"], "required": True},
        "ca": {"type": "str", "default": ""},
        **{name: {"type": "bool", "default": False} for name in ("is_clean", "accepts_debug_page")},
    }
    module = AnsibleModule({**spec, **ENGINE_OPTIONS}, supports_check_mode=True)
    params, findings = module.params, []
    try:
        engine = Engine(params["docker_host"])
        privacy, links = private_links.read(engine, params["stack"])
        if params["step"] == "check" and privacy is Privacy.PRIVATE:
            accepts = params["accepts_debug_page"]
            findings = site_check.check(engine, params["stack"], params["ca"], accepts)
    except EngineError as error:
        module.fail_json(msg=str(error))
    problems = [finding.to_json() for finding in findings]
    module.exit_json(changed=False, privacy=privacy.value, links=links, problems=problems)


if __name__ == "__main__":
    main()
