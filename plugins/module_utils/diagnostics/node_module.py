# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run a module that only reads, on a node and without Ansible.

The command sends this file through SSH, followed by a call of `main` with the module's sources.
"""

from __future__ import annotations

import base64
import gc
import importlib
import json
import shutil
import sys
import threading
import zlib
from collections.abc import Callable, Mapping
from importlib.machinery import ModuleSpec
from types import CodeType, ModuleType, SimpleNamespace
from typing import Any, ClassVar, NoReturn

PACKAGE = "plugins"


class Importer:
    """Imports `sources`, by dotted name. A package's own file is never needed, so all are empty."""

    def __init__(self, sources: Mapping[str, str]) -> None:
        self._sources, self._loading = sources, threading.RLock()
        self.compile: Callable[[bytes, str], CodeType] = lambda source, name: compile(
            source, name, "exec", dont_inherit=True
        )

    def find_spec(self, name: str, *_place: object) -> ModuleSpec | None:
        if name in self._sources:
            return ModuleSpec(name, self)  # type: ignore[arg-type]
        is_package = any(other.startswith(f"{name}.") for other in self._sources)
        return ModuleSpec(name, None, is_package=True) if is_package else None

    def create_module(self, _spec: ModuleSpec) -> None:
        """Leave that to Python."""

    def exec_module(self, proxy: ModuleType) -> None:
        """Run the file when a name in it is first used. Imports cost a node more than the work.

        importlib's LazyLoader is not safe for threads before Python 3.12.
        """
        name, real = proxy.__name__, ModuleType(proxy.__name__)
        vars(real).update(vars(proxy))

        def attribute(key: str) -> Any:
            with self._loading:
                if sys.modules[name] is proxy and key != "__path__":
                    sys.modules[name] = real
                    exec(self.compile(self._sources[name].encode(), name), vars(real))
            return getattr(real, key)

        vars(proxy)["__getattr__"] = attribute


class Module:
    """The part of AnsibleModule that such modules use. Its result leaves as SystemExit."""

    given: ClassVar[Mapping[str, Any]]
    check_mode = False
    get_bin_path = staticmethod(shutil.which)

    def __init__(self, argument_spec: Mapping[str, Any], **_more: object) -> None:
        defaults = {name: option.get("default") for name, option in argument_spec.items()}
        self.params = {**defaults, **self.given}
        self._warnings: list[str] = []
        self.warn = self._warnings.append

    def exit_json(self, **result: Any) -> NoReturn:
        raise SystemExit({**result, "warnings": self._warnings})

    def fail_json(self, **result: Any) -> NoReturn:
        self.exit_json(failed=True, **result)


def _replace_ansible() -> None:
    """Provide what such modules import from Ansible. The command's arguments have their types."""
    as_given = dict.fromkeys(("str", "int", "float", "bool", "path", "list", "dict"), lambda x: x)
    parts: dict[str, Any] = {
        "basic": SimpleNamespace(AnsibleModule=Module),
        "common.parameters": SimpleNamespace(DEFAULT_TYPE_VALIDATORS=as_given),
        "secrets": SimpleNamespace(register_secrets=list),
    }
    sys.modules.update({f"ansible.module_utils.{name}": part for name, part in parts.items()})


def main(name: str, arguments: str, archive: str, cache: str) -> None:
    """Send the module's result as a frame. `cache` is the folder for compiled code."""
    gc.set_threshold(50_000)  # imports create many objects and almost no garbage
    importer = Importer(json.loads(zlib.decompress(base64.b64decode(archive))))
    sys.meta_path.insert(0, importer)
    importer.compile = importlib.import_module(f"{PACKAGE}.plugin_utils.bytecode").Cache(cache).code
    program = importlib.import_module(f"{PACKAGE}.module_utils.diagnostics.node_program")
    controller = program.Controller()
    controller.spawn(controller.send_heartbeats)
    Module.given = json.loads(arguments)
    _replace_ansible()
    try:
        importlib.import_module(f"{PACKAGE}.modules.{name}").main()
    except SystemExit as end:
        controller.send(program.Frame.RESULT, json.dumps(end.code).encode())
