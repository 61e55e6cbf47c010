#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _http_smoke
short_description: "[PRIVATE] Ask for a few pages through every node, as a visitor would"
description:
  - Sends each check, in order, to each address; the addresses are asked side by side.
  - A check that fails is tried again until O(timeout) is over, since a routing mesh needs a moment
    after a deploy, and half a minute after a reboot. Never changes anything.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  asked_from:
    description:
      - Who asks, the controller or the task's host. O(addresses) are those by which that one
        reaches the nodes.
    type: str
    choices: [controller, host]
    default: host
  addresses:
    description: Addresses of the nodes.
    type: list
    elements: str
    required: true
  inside:
    description:
      - Addresses by which the task's host reaches the nodes of O(addresses), in the same order.
      - The host sends the requests for a port that accepts its connections and not the
        controller's. Such a filtered port is no failure, and is named once in a run.
    type: list
    elements: str
    default: []
  port:
    description: The published port.
    type: int
    required: true
  checks:
    description: What is asked for and what the answer must be.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: What people call it.
        type: str
        required: true
      path:
        description: Path and query.
        type: str
        required: true
      form:
        description: Fields of a form; with them the request is a POST.
        type: dict
      status:
        description: The status that is right.
        type: int
        default: 200
      content_type:
        description: The content type that is right, without parameters.
        type: str
      contains:
        description: Text that the body must hold.
        type: str
      png:
        description: Whether the body must be a complete PNG.
        type: bool
        default: false
      header:
        description: Regular expressions for whole header values, by the header's name.
        type: dict
  edge:
    description: By HTTPS, what the stack C(edge) leads to the stack.
    type: dict
    suboptions:
      addresses:
        description: Addresses that answer HTTPS on port 443, asked beside the nodes.
        type: list
        elements: str
        default: []
      host:
        description: The name that clients use.
        type: str
        required: true
      ca:
        description: Whom they trust, as a PEM text. Without it, whom this computer trusts.
        type: str
      cookie:
        description: The cookie that a private site lets in.
        type: str
      verify:
        description: Whether a certificate that visitors would refuse counts as no answer.
        type: bool
        default: true
  timeout:
    description: Seconds for all checks of one address together, with all attempts.
    type: int
    default: 60
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.probe.smoke import SPEC, look


def main() -> None:
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    result = look(module.params)
    if result.pop("failed", False):
        module.fail_json(**result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
