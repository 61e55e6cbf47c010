#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _availability_probe
short_description: "[PRIVATE] Count the requests that fail while something else is done"
description:
  - Asks for a page at a constant rate through every node, by turns over a fresh connection and
    over one that is kept open. A request starts at its time whether or not those before it were
    answered. A kept connection that the other side closed without an answer is opened anew and
    the request repeated, as browsers do, and that is counted.
  - Runs beside the playbook until it is stopped, its O(probe.duration) is over or the playbook is
    gone. On the controller, or on the task's host, for a controller that cannot reach the published
    port.
  - On a host it needs Python alone, and no rights. The controller fetches what it saw every few
    seconds through Ansible's own connection; nothing there outlives a playbook that was killed by
    more than O(probe.lease).
  - Writes C(samples.jsonl), C(report.json) and C(timeline.svg) into O(probe.folder), on the
    controller in either case.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  state:
    description:
      - V(started) begins and returns at once.
      - V(watched) waits until O(version) has been answering for O(seconds), or until more than
        O(max_failures) requests have failed since. Only what the same run started is looked at.
      - V(stopped) ends it and returns the report. Fails, with the report, when the probe ended
        before its time.
      - V(completed) begins, asks until O(probe.duration) is over, and prints the report.
      - V(scanned) connects to each address once, from the controller, and sends no request.
      - V(read) is how the controller fetches what a probe on a host saw.
    type: str
    choices: [started, watched, stopped, completed, scanned, read]
    required: true
  probe:
    description: What is asked, of whom and how often. The same in each task of one probe.
    type: dict
    required: true
    suboptions:
      asked_from:
        description:
          - Who asks. V(host) is the one that the task with O(state=started) runs on or is delegated
            to; O(probe.addresses) are then those by which that host reaches the nodes.
        type: str
        choices: [controller, host]
        default: controller
      folder:
        description: Folder on the controller for what the probe sees. One probe at a time.
        type: path
        required: true
      runs:
        description:
          - Whether each run gets a folder of its own in O(probe.folder). C(latest) there leads to
            the newest; the 20 newest stay.
        type: bool
        default: false
      addresses:
        description: Addresses of the nodes.
        type: list
        elements: str
        required: true
      inside:
        description:
          - Addresses by which the task's host reaches the nodes of O(probe.addresses), in the same
            order.
          - A port that accepts the host's connections and not the controller's is left out, and
            named once in a run. If the controller reaches no port, the host sends the requests.
        type: list
        elements: str
        default: []
      port:
        description: The published port.
        type: int
        required: true
      new_port:
        description:
          - The port is not published yet. Requests to a node count from its first response.
        type: bool
        default: false
      check:
        description: What is asked for and what the answer must be, as in
          C(checks) of C(_http_smoke).
        type: dict
        default: {path: /}
      edge:
        description: By HTTPS, what the stack C(edge) leads to the page.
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
      rate:
        description: Requests per second, all nodes together. At most 200.
        type: float
        default: 20
      duration:
        description: Seconds after which it ends by itself. At most 100000 requests are sent.
        type: float
        default: 1800
      request_timeout:
        description: Seconds after which a request without an answer has failed.
        type: float
        default: 5
      lease:
        description:
          - Seconds after which a probe on a host ends by itself when the controller has not asked
            for what it saw.
        type: float
        default: 60
      title:
        description: Title of the picture.
        type: str
        default: probe
  version:
    description: The version, as the answers' header C(X-Version) has it, that is watched.
    type: str
  seconds:
    description: How long that version must have been answering.
    type: float
    default: 30
  timeout:
    description: Seconds after which V(watched) gives up waiting for that.
    type: float
    default: 180
  max_failures:
    description: How many requests may fail while V(watched) waits.
    type: int
    default: 0
  print_report:
    description: With O(state=stopped), print C(lines). O(state=completed) always prints them.
    type: bool
    default: false
  fail_on_loss:
    description: With V(stopped) and V(completed), fail when any request failed.
    type: bool
    default: false
  place:
    description: Folder of the probe on the host. Filled in by the action plugin.
    type: path
  offset:
    description: How many bytes of it were read before. Filled in by the action plugin.
    type: int
    default: 0
  end:
    description: Whether the probe on the host is to end. Filled in by the action plugin.
    type: bool
    default: false
  forget:
    description: Whether everything was read. Filled in by the action plugin.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import tempfile
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.daemon import detach
from ..module_utils.engine.secure import Ways
from ..module_utils.engine.waiting import wait_until
from ..module_utils.probe.files import (
    HOST,
    REQUIRED_IF,
    SPARE_SECONDS,
    SPEC,
    ProbeError,
    ProbeFolder,
)
from ..module_utils.probe.filtered import scan


def start(options: dict[str, Any]) -> dict[str, Any]:
    """Start the probe on this host; return its folder, the next read offset and its age."""
    folder = ProbeFolder(Path(tempfile.mkdtemp(prefix="monsterstack-probe-")))
    detach(lambda: folder.work_on_lease(options), folder.note_failure)
    head = folder.begun()
    lines, _offset = folder.read_from(0)
    return {
        "place": str(folder.folder),
        "offset": lines.index("\n") + 1,  # behind the head, which is plain ASCII
        "age": time.time() - head["started"],
    }


def read(params: dict[str, Any]) -> dict[str, Any]:
    """Return the probe's samples after `offset`, and renew its lease."""
    folder, options = ProbeFolder(Path(params["place"])), params["probe"]
    if params["forget"]:
        folder.forget()
    if not folder.samples_file.exists():
        text = "its samples are gone (was the host restarted?)"
        return {"text": "", "offset": params["offset"], "ended": True, "problem": text}
    folder.renew(options["lease"])
    if params["end"]:
        folder.ask_to_end()
        wait_until(folder.has_ended, options["request_timeout"] + SPARE_SECONDS, 0.05)
    ended = folder.has_ended()  # check first, so that no last sample is missed
    text, offset = folder.read_from(params["offset"])
    problem = folder.problem() if ended else ""
    return {"text": text, "offset": offset, "ended": ended, "problem": problem}


def main() -> None:
    module = AnsibleModule(argument_spec=SPEC, required_if=REQUIRED_IF, supports_check_mode=True)
    state, options = module.params["state"], module.params["probe"]
    if options["asked_from"] != HOST or state not in ("started", "scanned", "read"):
        module.fail_json(
            msg="availability_probe runs on the controller: its action plugin was not found."
        )
    if state == "scanned":
        ways = Ways(options["port"], options["edge"])
        module.exit_json(changed=False, ports=scan(ways, ways.nodes(options["addresses"])))
    try:
        result = start(options) if state == "started" else read(module.params)
    except (ProbeError, OSError) as problem:
        module.fail_json(msg=f"availability_probe: {problem}")
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
