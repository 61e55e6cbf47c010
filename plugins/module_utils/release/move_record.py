# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a database's move leaves in Swarm outside its stack: a record, and a maintenance page.

The record is a config without the stack's label, so it outlasts a teardown as the old volume does.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping

from ..engine import specs
from ..engine.client import Engine
from ..model import stopped
from ..model.api import Api
from ..model.modes import mode_name
from ..model.replaced import LABEL, replaced_in, switched
from ..model.run_labels import labels_of

PAGE_LABEL = "monsterstack.swarm.database-move"  # roles/stack/tasks/database_page.yml sets it
_DATA = "Cg=="  # a line break, because a config cannot be empty


def stacks_with_page(services: Iterable[Api]) -> list[str]:
    pages = (one["Spec"]["Name"] for one in services if PAGE_LABEL in labels_of(one))
    return sorted(name.removesuffix("-maintenance") for name in pages)


def _name(stack: str) -> str:
    return f"{stack}.moved"


def _find(stack: str, configs: Iterable[Api]) -> Api | None:
    return next((one for one in configs if one["Spec"].get("Name") == _name(stack)), None)


def recorded(stack: str, configs: Iterable[Api], running: Container[str]) -> dict[str, str]:
    """Return the databases by replaced service. One that runs again has returned on purpose."""
    record = _find(stack, configs)
    moved = replaced_in(labels_of(record)) if record else {}
    return {service: database for service, database in moved.items() if service not in running}


def current(stack: str, configs: Iterable[Api], services: Iterable[Api]) -> dict[str, str]:
    """Return what the record must say, given the stack's services."""
    running = {one["Spec"]["Name"].removeprefix(f"{stack}_"): _state(one) for one in services}
    return recorded(stack, configs, running) | switched(stack, running)


def _state(service: Api) -> Api:
    """history.running_state has these too, but would triple what a teardown ships."""
    container = (service["Spec"].get("TaskTemplate") or {}).get("ContainerSpec") or {}
    return {
        "mode": mode_name(service["Spec"]).lower(),
        "mounts": [one["SecretName"] for one in container.get("Secrets") or ()],
        "replaced": replaced_in(labels_of(service)),
        "copied": stopped.copied(service["Spec"]),
    }


def store(engine: Engine, stack: str, configs: Iterable[Api], moved: Mapping[str, str]) -> bool:
    """Write or delete the record, and return whether it changed. Raises EngineError."""
    record = _find(stack, configs)
    labels = {f"{LABEL}{service}": database for service, database in moved.items()}
    if labels == (labels_of(record) if record else {}):
        return False
    if not record:
        engine.post("/configs/create", {"Name": _name(stack), "Labels": labels, "Data": _DATA})
    elif labels:
        spec = {**record["Spec"], "Labels": labels}
        specs.update_if_unchanged(engine, f"/configs/{record['ID']}", record, spec)
    else:
        engine.delete(f"/configs/{record['ID']}")
    return True
