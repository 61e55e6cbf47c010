"""Run one of the collection's modules on a node, in one SSH command."""

import base64
import contextlib
import json
import re
import zlib
from functools import cache
from importlib.util import resolve_name
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_program import (
    Frame,
)

from ..collection import BUNDLED, COLLECTION
from .ssh import Host, Session

ROOT = BUNDLED / COLLECTION
RUNNER = ROOT / "plugins/module_utils/diagnostics/node_module.py"
RUNNER_IMPORTS = ("plugins.plugin_utils.bytecode", "plugins.module_utils.diagnostics.node_program")
NODE_CACHE = "/var/cache/monsterstack-swarm/commands"
IMPORT = re.compile(r"^ *from (\.[\w.]*) import (\([^)]*\)|.*)", re.MULTILINE)


def run(host: Host, module: str, **arguments: object) -> dict[str, Any]:
    """Return the module's result. Raises NodeError."""

    def program() -> bytes:
        call = f"main{(module, json.dumps(arguments), _archive(module), NODE_CACHE)!r}"
        return RUNNER.read_bytes() + call.encode()

    with contextlib.closing(Session(host, program)) as session:
        return dict(json.loads(dict(session.frames())[Frame.RESULT]))


@cache
def _archive(module: str) -> str:
    """Return the module with all that it imports from the collection, as the runner takes it."""
    sources: dict[str, str] = {}
    pending = [f"plugins.modules.{module}", *RUNNER_IMPORTS]
    while pending:
        name = pending.pop()
        if name in sources or not (file := ROOT / f"{name.replace('.', '/')}.py").is_file():
            continue
        sources[name] = file.read_text("utf-8")
        for relative, names in IMPORT.findall(sources[name]):
            origin = resolve_name(relative, name.rpartition(".")[0])
            pending += [origin, *(f"{origin}.{word}" for word in re.findall(r"\w+", names))]
    return base64.b64encode(zlib.compress(json.dumps(sources).encode())).decode()
