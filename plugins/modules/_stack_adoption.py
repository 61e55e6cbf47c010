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
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import base64
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import rehearsal, stack_client
from ..module_utils.engine.calls import Calls, Report
from ..module_utils.engine.client import Engine, EngineError, short_name, stack_filter
from ..module_utils.engine.signatures import EMPTY, CallError
from ..module_utils.model.api import Api
from ..module_utils.model.text import as_lines, headline
from ..module_utils.records import history
from ..module_utils.records.store import look_at_releases, store
from ..module_utils.records.stored import current_record
from ..module_utils.release import adoption
from ..module_utils.stackfile import compose, objects
from ..module_utils.stackfile.compose_values import ComposeError

calls = Calls()


@dataclass(frozen=True)
class Known(Report):
    number: int  # of the recorded release


@dataclass(frozen=True)
class Adopted(Known):
    differences: dict[str, list[str]]  # by service


@calls.add(
    supports_check_mode=True,
    errors=(EngineError, ComposeError),
    failure="the stack {stack}: {error}",
)
def adopt(
    engine: Engine,
    module: AnsibleModule,
    *,
    stack: str,
    document: Api,
    tag: str,
    images: Api = EMPTY,
    built: Sequence[str] = (),
    settings: Api = EMPTY,
    secret_names: Mapping[str, str] = EMPTY,
    config_names: Mapping[str, str] = EMPTY,
    configs: Api = EMPTY,
    tag_from: Api = EMPTY,
    who: str = "",
    force: bool = False,
) -> Known | Adopted:
    """Compare the stack file with the running services, and record them as a release.

    adoption.Meant describes the file's arguments. `force` adopts a stack that differs from its
    file, and the next release changes the services that differ.
    """
    docker = module.get_bin_path("docker", required=True)
    records, _ids, state = look_at_releases(engine, stack)
    if current := current_record(records):
        text = f"The cluster knows the stack {stack} already: release {current['number']} "
        text += f"({current['tag']}). There is nothing to adopt."
        return Known(False, [text], current["number"])
    services = engine.get("/services", filters=stack_filter(stack))
    running = {short_name(stack, service["Spec"]["Name"]): service["Spec"] for service in services}
    if not running:
        raise _rejection(adoption.nothing_runs(stack, engine.get("/services")))
    meant = adoption.Meant(
        document=document,
        images=images,
        built=built,
        settings=settings,
        names={"secrets": secret_names, "configs": config_names},
        texts=configs,
    )
    texts = {config["Spec"]["Name"]: content_of(config) for config in engine.get("/configs")}
    taken = adoption.take(meant, running, texts)
    text = compose.dump(compose.escaped(adoption.as_it_runs(meant, taken)))
    normalised, _warnings = stack_client.normalised(docker, text)
    # The next release creates the secrets and configs that no service uses yet.
    there = {*texts, *(secret["Spec"]["Name"] for secret in engine.get("/secrets"))}
    coming = {section: set(names.values()) - there for section, names in meant.names.items()}
    wanted = rehearsal.rehearsed(docker, engine, stack, text, coming)
    networks = {network["Id"]: network["Name"] for network in engine.get("/networks")}
    found = adoption.compare(
        meant,
        taken,
        {short_name(stack, name): spec for name, spec in wanted.items()},
        running,
        networks,
    )
    if found and not force:
        raise _rejection(adoption.refusal(stack, found))
    last = records[0] if records else None
    record = history.make_record(
        last["number"] + 1 if last else 1,
        stack,
        state,
        normalised,
        None,
        tag=tag,
        tag_from=tag_from,
        verdict="converged",
        who=who,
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
    return Adopted(True, adoption.report(record, taken, found), record["number"], found)


def content_of(config: Api) -> objects.Content:
    """Return the content of a config, in the form that the reader of stack files gives it."""
    driver = (config["Spec"].get("Templating") or {}).get("Name") or ""
    return objects.content_of(base64.b64decode(config["Spec"].get("Data") or ""), driver)


def _rejection(lines: list[str]) -> CallError:
    return CallError(headline(lines), findings=as_lines(lines))


main = calls.serve

if __name__ == "__main__":
    main()
