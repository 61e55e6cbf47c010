#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_adoption
short_description: "[PRIVATE] Take over a stack that somebody else deployed"
description:
  - Compares a stack file with what runs, by what C(docker stack deploy) would write, and records
    what runs as a release. No service is touched.
  - Digests, replicas and the names of secrets and configs are taken from what runs. The value of a
    secret cannot be read back, so it is taken for the one that the file has now.
  - Fails where the file says something else than what runs. Values of variables and commands are
    not printed.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack, as C(docker stack ls) has it.
    type: str
    required: true
  document:
    description: The stack file, C(document) of C(_plain_stack).
    type: dict
    required: true
  images:
    description: References by the names of the services, without digests.
    type: dict
    default: {}
  built:
    description: Services whose images are built. What runs of them is taken whatever it is called.
    type: list
    elements: str
    default: []
  settings:
    description: Has C(replicas) under the names of the services.
    type: dict
    default: {}
  secret_names:
    description: Names that C(_stack_secrets) would give, by short name.
    type: dict
    default: {}
  config_names:
    description: The same for configs.
    type: dict
    default: {}
  configs:
    description: Texts of configs by short name.
    type: dict
    default: {}
  tag:
    description: The tag of the release.
    type: str
    required: true
  tag_from:
    description: As for C(_stack_release).
    type: dict
    default: {}
  who:
    description: Who takes the stack over.
    type: str
    default: ''
  force:
    description:
      - Take the stack over although its file says something else.
      - The next release changes the services that differ.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import base64
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import rehearsal, stack_client
from ..module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    short_name,
    stack_filter,
)
from ..module_utils.model.text import as_lines, headline
from ..module_utils.records import history
from ..module_utils.records.store import look_at_releases, store
from ..module_utils.records.stored import current_record
from ..module_utils.release import adoption
from ..module_utils.stackfile import compose, objects
from ..module_utils.stackfile.compose_values import ComposeError


def adopt(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Compare the stack file with the running services, and record them as a release."""
    params = module.params
    stack, docker = params["stack"], module.get_bin_path("docker", required=True)
    records, _ids, state = look_at_releases(engine, stack)
    if current := current_record(records):
        text = f"The cluster knows the stack {stack} already: release {current['number']} "
        text += f"({current['tag']}). There is nothing to adopt."
        return {"changed": False, "number": current["number"], "lines": [text]}
    services = engine.get("/services", filters=stack_filter(stack))
    running = {short_name(stack, one["Spec"]["Name"]): one["Spec"] for one in services}
    if not running:
        refuse(module, adoption.nothing_runs(stack, engine.get("/services")))
    meant = adoption.Meant(
        document=params["document"],
        images=params["images"],
        built=params["built"],
        settings=params["settings"],
        names={"secrets": params["secret_names"], "configs": params["config_names"]},
        texts=params["configs"],
    )
    texts = {one["Spec"]["Name"]: content_of(one) for one in engine.get("/configs")}
    taken = adoption.take(meant, running, texts)
    text = compose.dump(compose.escaped(adoption.as_it_runs(meant, taken)))
    document, _warnings = stack_client.normalised(docker, text)
    # The next release creates the secrets and configs that no service uses yet.
    there = {*texts, *(one["Spec"]["Name"] for one in engine.get("/secrets"))}
    coming = {section: set(names.values()) - there for section, names in meant.names.items()}
    wanted = rehearsal.rehearsed(docker, engine, stack, text, coming)
    networks = {one["Id"]: one["Name"] for one in engine.get("/networks")}
    found = adoption.compare(
        meant,
        taken,
        {short_name(stack, name): spec for name, spec in wanted.items()},
        running,
        networks,
    )
    if found and not params["force"]:
        refuse(module, adoption.refusal(stack, found))
    last = records[0] if records else None
    record = history.make_record(
        last["number"] + 1 if last else 1,
        stack,
        state,
        document,
        None,
        tag=params["tag"],
        tag_from=params["tag_from"],
        verdict="converged",
        who=params["who"],
        secrets=sorted(taken.names["secrets"].values()),
        scale=taken.scale,
        adopted=adoption.adopted(meant, taken),
        when=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
    )
    # Record no hash for a service that differs from the file, so the next run deploys it.
    hashes = record["config_hashes"]
    record["config_hashes"] = {name: hashes[name] for name in hashes if name not in found}
    if not module.check_mode:
        store(engine, history.placed(record, records))
    return {
        "changed": True,
        "number": record["number"],
        "differences": found,
        "lines": adoption.report(record, taken, found),
    }


def content_of(config: dict[str, Any]) -> objects.Content:
    """Return the content of a config, in the form that the reader of stack files gives it."""
    driver = (config["Spec"].get("Templating") or {}).get("Name") or ""
    return objects.content_of(base64.b64decode(config["Spec"].get("Data") or ""), driver)


def refuse(module: AnsibleModule, lines: list[str]) -> None:
    """Fail the module with these lines."""
    module.fail_json(msg=headline(lines), findings=as_lines(lines))


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "document": {"type": "dict", "required": True},
            "images": {"type": "dict", "default": {}},
            "built": {"type": "list", "elements": "str", "default": []},
            "settings": {"type": "dict", "default": {}},
            "secret_names": {"type": "dict", "default": {}, "no_log": False},
            "config_names": {"type": "dict", "default": {}},
            "configs": {"type": "dict", "default": {}},
            "tag": {"type": "str", "required": True},
            "tag_from": {"type": "dict", "default": {}},
            "who": {"type": "str", "default": ""},
            "force": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**adopt(module, Engine(module.params["docker_host"])))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"the stack {module.params['stack']}: {error}")


if __name__ == "__main__":
    main()
