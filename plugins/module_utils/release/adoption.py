# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Adopt a stack that was deployed by other means, and compare it with its stack file."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..images.resolution import kept_images
from ..model.api import Api
from ..records.history import kept_scale
from ..stackfile import conversion
from .spec_diff import container, differences

# Each section of a stack file maps to the keys that mount its objects in a container's Spec.
MOUNTED = {"secrets": ("Secrets", "SecretName"), "configs": ("Configs", "ConfigName")}


@dataclass(frozen=True)
class Meant:
    """A stack as its files and the inventory have it.

    `document` is a StackFile's, `images` are references by service, those of `built` services
    without a tag; `settings` have the replicas under each service's name. `names` are what secrets
    and configs would be called in Swarm: {section: {short name: full name}}; `texts` are those of
    the configs.
    """

    document: Api
    images: Mapping[str, str] = field(default_factory=dict)
    built: Collection[str] = ()
    settings: Api = field(default_factory=dict)
    names: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    texts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Taken:
    """The values adopted from the running stack: images and scale by service (as in a record), and
    the names of secrets and configs, {section: {short name: full name}}.

    `other_texts` are configs whose content is not the file's: {short name: full name}.
    """

    images: dict[str, str]
    scale: dict[str, dict[str, int]]
    names: dict[str, dict[str, str]]
    other_texts: dict[str, str]


def take(meant: Meant, running: Mapping[str, Api], texts: Mapping[str, Any]) -> Taken:
    """Return the values to adopt from the running services (Specs by short name).

    `texts` are the contents of the swarm's configs, by their names in it.
    """
    images = {name: container(spec).get("Image", "") for name, spec in running.items()}
    replicas = {
        name: number
        for name, spec in running.items()
        if (number := ((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas"))
        is not None
    }
    names: dict[str, dict[str, str]] = {}
    for section, (key, full) in MOUNTED.items():
        names[section] = {}
        for service, body in (meant.document.get("services") or {}).items():
            mounted = {
                mount["File"]["Name"]: mount[full]
                for mount in container(running.get(service) or {}).get(key) or ()
                if mount.get("File")
            }
            for short, target in _mounts(body.get(section)):
                if target in mounted and short in (meant.names.get(section) or {}):
                    names[section].setdefault(short, mounted[target])
    return Taken(
        images=kept_images(images, "", "", meant.built, meant.images, unpinned=True),
        scale=kept_scale(meant.settings, {}, replicas),
        names=names,
        other_texts={
            short: full
            for short, full in names["configs"].items()
            if texts.get(full) != meant.texts.get(short)
        },
    )


def _mounts(items: Any) -> Iterator[tuple[str, str]]:
    """(short name, name of the file) of a service's secrets or configs."""
    for item in items or ():
        body = item if isinstance(item, Mapping) else {"source": item}
        yield str(body["source"]), str(body.get("target") or body["source"])


def as_it_runs(meant: Meant, taken: Taken) -> dict[str, Any]:
    """Return the stack file completed with the values adopted from the running stack."""
    settings = dict(meant.settings)
    for name, scale in taken.scale.items():
        settings[name] = {**settings[name], "replicas": scale["replicas"]}
    names = {
        section: {**(meant.names.get(section) or {}), **taken.names[section]} for section in MOUNTED
    }
    images = {**meant.images, **taken.images}
    return conversion.completed(
        meant.document, images, settings, names["secrets"], names["configs"]
    )


def adopted(meant: Meant, taken: Taken) -> dict[str, str]:
    """Map each secret's or config's content-based name to the name that it has in Swarm."""
    return {
        meant.names[section][short]: full
        for section, names in taken.names.items()
        for short, full in names.items()
        if short not in taken.other_texts or section != "configs"
    }


def compare(
    meant: Meant,
    taken: Taken,
    wanted: Mapping[str, Api],
    running: Mapping[str, Api],
    networks: Mapping[str, str],
) -> dict[str, list[str]]:
    """Return by service how the file's Specs (`wanted`) differ from the running ones."""
    found: dict[str, list[str]] = {}
    for name in sorted(wanted.keys() | running.keys()):
        if name not in running:
            lines = ["only in the file"]
        elif name not in wanted:
            lines = ["only in the cluster"]
        else:
            body = meant.document["services"][name]
            lines = differences(wanted[name], running[name], networks)
            lines += [
                f"configs {short}: another content in the file than in the cluster ({full})"
                for short, _target in _mounts(body.get("configs"))
                if (full := taken.other_texts.get(short))
            ]
        if lines:
            found[name] = lines
    return found


# Messages


def nothing_runs(stack: str, services: Iterable[Api]) -> list[str]:
    """Return the error for a stack that does not run; `services` are all in the swarm."""
    label = "com.docker.stack.namespace"
    stacks = {str((one["Spec"].get("Labels") or {}).get(label, "")) for one in services}
    stacks -= {"", "registry"}
    there = f"It has {', '.join(sorted(stacks))}." if stacks else "It has no stack."
    return [
        f"Nothing of a stack {stack} runs in this swarm. {there} The folder of the stack file must "
        f"have the stack's name. What does not run yet is deployed by site.yml -e stack={stack}."
    ]


def refusal(stack: str, found: Mapping[str, list[str]]) -> list[str]:
    """Return the error for a stack that differs from its file."""
    return [
        f"The stack {stack} differs from its file:",
        *_listed(found),
        "Nothing was changed. Write the running values into the stack file, .env or the "
        "inventory, and run this again. With -e force=true the stack is taken over as it runs, "
        f"and the next site.yml changes {', '.join(found)} to match the file.",
    ]


def report(record: Api, taken: Taken, found: Mapping[str, list[str]]) -> list[str]:
    """Return the summary of an adoption."""
    stack, number = record["stack"], record["number"]
    lines = [f"The stack {stack} is release {number} ({record['tag']}) now. Nothing was restarted."]
    for name, scale in taken.scale.items():
        text = f"{name} keeps its {scale['replicas']} replicas until the file has another number"
        lines.append(f"{text} than {scale['instead_of']}.")
    if names := [name for section in taken.names.values() for name in section.values()]:
        text = "Secrets and configs keep their names until their files change"
        lines.append(f"{text}: {', '.join(names)}.")
    if found:
        lines += [f"The next site.yml -e stack={stack} changes:", *_listed(found)]
    return lines


def _listed(found: Mapping[str, list[str]]) -> list[str]:
    return [f"  {name}: {line}" for name, lines in found.items() for line in lines]
