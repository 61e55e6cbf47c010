"""Compare a translated stack with `docker compose config` of the files that it came from.

Compose normalises both sides. Each setting must arrive, arrive in Swarm's form, or be named by a
finding. The rules for Swarm's forms share no code with the translation.
"""

import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import swarmkit
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import Finding
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.ignored import IGNORED
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    compose_values,
    conversion,
    go_templates,
    start_order,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.conversion import (
    StackFile,
)

LIMITS = {
    "cpus": ("limits", "cpus"),
    "mem_limit": ("limits", "memory"),
    "pids_limit": ("limits", "pids"),
    "mem_reservation": ("reservations", "memory"),
}


def config(folder: Path, values: dict[str, str], *options: str, text: str = "") -> Any:
    command = [shutil.which("docker-compose"), "-p", "shop", *options, "config", "--format", "json"]
    done = subprocess.run(
        command, cwd=folder, env=values, input=text, text=True, capture_output=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def deployed(stack: StackFile) -> dict[str, Any]:
    images = {name: f"registry.example/{name}:1" for name in stack.builds}
    secrets, configs = ({name: name for name in names} for names in (stack.secrets, stack.configs))
    return conversion.completed(stack.document, images, {}, secrets, configs)


def findings(stack: StackFile, nodes: int = 1) -> list[Finding]:
    """Return all that the offline lint finds."""
    if stack.findings:
        return stack.findings
    hosts = [InventoryHost(name=f"m{n}", group="managers", address=None) for n in range(nodes)]
    swarm, document = lint.planned(hosts, {}), deployed(stack)
    return [
        *conversion.mistakes(document, "file"),
        *lint.planned_findings("shop", document, swarm, {}, ()),
        *swarmkit.check("shop", document, swarm.free),
        *stack.remarks,
    ]


def silent_differences(folder: Path, theirs: Any, stack: StackFile) -> list[str]:
    """Return the settings of Compose's reading, `theirs`, that the stack loses without a word."""
    text = compose.dump(compose.escaped(deployed(stack)))
    stack_client.normalised(shutil.which("docker"), text)
    ours = config(folder, {}, "-f", "-", text=text)
    if theirs["services"].keys() != ours["services"].keys():
        return ["services"]
    lost = [
        (f"service {name}", path)
        for name, body in theirs["services"].items()
        for path in _Service(folder, stack, ours, name).lost(body)
    ]
    for kind in ("network", "volume"):
        for name, body in theirs.get(f"{kind}s", {}).items():
            wanted = {**body, "driver": "overlay"} if body.get("driver") == "bridge" else body
            own = ours[f"{kind}s"].get(name)
            lost += [(f"{kind} {name}", path) for path in missing(wanted, own)]
    said = [(found.where, found.problem) for found in findings(stack)]
    return [
        f"{where}: {'.'.join(path)}"
        for where, path in lost
        if not any(where == place and _word(path) in problem for place, problem in said)
    ]


def _word(path):
    """Return the word by which a finding names a difference."""
    if "subnet" in path:
        return "only IPv4" if ":" in path[-1] else path[-1]
    return f"no {path[0]}.{path[2]}" if path[0] == "networks" and path[2:] else f"no {path[0]}"


def missing(wanted, found, path=()):
    """Yield the path and value of all that `found` lacks. It may have more, in any order."""
    if isinstance(wanted, dict):
        for key, value in wanted.items():
            yield from missing(value, (found or {}).get(key), (*path, key))
    elif isinstance(wanted, list):
        for value in wanted:
            yield from min(
                (list(missing(value, other, path)) for other in found or [None]), key=len
            )
    elif wanted is not None and str(wanted) != str(found):
        yield (*path, str(wanted))


class _Service:
    """A method with the name of a key says whether its value has arrived in Swarm's form."""

    def __init__(self, folder, stack, ours, name):
        self.folder, self.stack, self.ours, self.name = folder, stack, ours, name
        self.body = ours["services"][name]
        self.mounts = {os.path.normpath(m["target"]): m for m in self.body.get("volumes", ())}

    def lost(self, theirs):
        theirs.pop("profiles", None)  # they have chosen the services
        for key, value in {"environment": {}, "ports": [], "command": None, **theirs}.items():
            if key in LIMITS:
                kind, name = LIMITS[key]
                yield from missing({"resources": {kind: {name: value}}}, self.body["deploy"])
            elif hasattr(self, key):
                yield from () if getattr(self, key)(value) else [(key,)]
            else:
                yield from missing(value, None if key in IGNORED else self.body.get(key), (key,))
        if not theirs.get("networks", {}).keys() <= self.body["networks"].keys():
            yield ("networks",)

    def image(self, value):
        return self.name in self.stack.builds or value == self.body["image"]

    def build(self, value):
        build = self.stack.builds[self.name]
        context = os.path.normpath(self.folder / build["context"])
        return not any(missing(value, {**build, "context": context}))

    def command(self, value):
        return value == self.body.get("command")

    def entrypoint(self, value):
        return ([""] if value == [] else value) == self.body.get("entrypoint")

    def environment(self, value):
        own = self.body.get("environment", {})
        expanded = {name: text.replace(go_templates.ESCAPED, "{{") for name, text in own.items()}
        return expanded == {name: text for name, text in value.items() if text is not None}

    def label_file(self, _value):
        return bool(self.body.get("labels"))  # Compose lists their content under `labels` too

    def ports(self, value):
        first = [
            {**port, "published": port["published"].split("-")[0]} if "published" in port else port
            for port in value
        ]
        return first == self.body.get("ports", [])

    def healthcheck(self, value):
        both = [dict(value), dict(self.body.get("healthcheck", {}))]
        theirs, ours = (compose_values.seconds(check.pop("start_period", 0)) for check in both)
        return both[0] == both[1] and ours >= theirs

    def restart(self, value):
        return self.body.get("restart") in (None, value)  # without it, Swarm always restarts

    def depends_on(self, value):
        order = start_order.Order.of(self.stack.document).dependencies
        own = {link.on: link.condition.value for link in order if link.service == self.name}
        return own == {name: entry["condition"] for name, entry in value.items()}

    def _resolves(self, service, name):
        joined = self.ours["services"][service]["networks"].values()
        return name == service or all(name in (net or {}).get("aliases", ()) for net in joined)

    def container_name(self, value):
        return self._resolves(self.name, value)

    def hostname(self, value):
        return value == self.body["hostname"] and self._resolves(self.name, value)

    def links(self, value):
        return all(self._resolves(link.split(":")[0], link.split(":")[-1]) for link in value)

    def network_mode(self, value):
        return [self.ours["networks"][key]["name"] for key in self.body["networks"]] == [value]

    def shm_size(self, value):
        sizes = [mount.get("tmpfs") for path, mount in self.mounts.items() if path.endswith("/shm")]
        return sizes == [{"size": value}]

    def tmpfs(self, value):
        return all(self.mounts.get(path, {}).get("type") == "tmpfs" for path in value)

    def volumes(self, value):
        return all(map(self._is_mounted, value))

    def _is_mounted(self, mount):
        target = os.path.normpath(mount["target"])
        own, source = self.mounts.get(target, {}), Path(mount.get("source", ""))
        if mount["type"] == "bind" and source.is_relative_to(self.folder):
            if source.is_file():
                return target in [entry["target"] for entry in self.body.get("configs", ())]
            return bool(own) and own.get("read_only") == mount.get("read_only")
        is_kept = own.get("source") and own["source"] == mount.get("source", own["source"])
        return is_kept and all(own.get(key) == mount.get(key) for key in ("type", "read_only"))
