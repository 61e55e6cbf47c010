# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find names in a definition.yml that nothing in the stack or the inventory has."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ..model.findings import Finding, warning
from ..model.text import did_you_mean
from ..stackfile import compose, mounts
from ..stackfile.definition import FILE, VARIABLE
from ..stackfile.definition_data import Definition
from ..stackfile.private_ports import declared_ports


def unknown_names(
    definition: Definition, secrets: Collection[str], hosts: Collection[str]
) -> Iterator[Finding]:
    """Report unknown names under `renewable` and `pins`. `hosts` are the inventory's."""
    yield from _unknown("renewable", definition.renewable, secrets, "the secret")
    for label, names in definition.pins.items():
        yield from _unknown(f"pins.{label}", names, hosts, "the host")


def unknown_settings(definition: Definition) -> Iterator[Finding]:
    """Report unknown settings of a plain stack, which has no template that could read them."""
    for name, value in definition.settings.items():
        if isinstance(value, Mapping):
            yield from _unknown(f"settings.{name}", value, ["replicas"], "the setting")
        else:
            yield from _unknown("settings", [name], ["port"], "the setting")


def unknown_ports(definition: Definition, document: Mapping[str, Any]) -> Iterator[Finding]:
    """Report the entries of `public_ports` that open nothing. Raises ComposeError."""
    for name, service in compose.parse(document).services.items():
        targets = {port.target for port in (*service.ports, *service.withheld_ports)}
        if missing := (declared_ports(definition.public_ports, name) or set()) - targets:
            text = f"`ports` of {name} has no entry for port {min(missing)} of its containers"
            remedy = "Add one, also to an override file that replaces the list, or drop this one."
            where = f"{FILE}: {VARIABLE}.public_ports"
            yield warning(where, text, remedy, "definition-unknown")


def unknown_volumes(
    stack: str, document: Mapping[str, Any], backup: Iterable[Mapping[str, Any]]
) -> Iterator[Finding]:
    """Report `backup` volumes (Docker's names) that are not mounted. Raises ComposeError."""
    parsed = compose.parse(document)
    for entry in backup:
        if service := parsed.services.get(str(entry["service"]).removeprefix(f"{stack}_")):
            mounted = [
                mounts.volume_name(stack, volume.source, parsed.volumes.get(volume.source, {}))
                for volume in service.volumes
                if volume.kind == "volume" and volume.source
            ]
            if str(entry["name"]).removesuffix(mounts.SHARED) not in mounted:
                text = f"{entry['service']} mounts no volume {entry['name']}, so no backup has it"
                remedy = (
                    f"It mounts {', '.join(mounted) or 'none'}. Write the volume and the service "
                    "both as Docker names them, or both without the stack's prefix."
                )
                yield warning(f"{FILE}: {VARIABLE}.backup", text, remedy, "volume-unknown")


def _unknown(
    place: str, names: Iterable[Any], known: Collection[str], kind: str
) -> Iterator[Finding]:
    for name in (str(one) for one in names if one not in known):
        remedy = did_you_mean(name, known) or "Correct it, or take it out."
        where = f"{FILE}: {VARIABLE}.{place}"
        yield warning(where, f"{kind} {name} is not known", remedy, "definition-unknown")
