# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a run is about, for one stack: its own file, the inventory, what was typed, what runs.

Values of secrets are never in it, only their names.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model import compose
from ..model.references import parse_reference, registry_of
from ..model.registries import host_of
from ..model.routes import ANY, labels_of, open_host, typed
from ..model.run import REGISTRY_HOST
from .history import kept_scale, same_image
from .images import kept_images, path_in_registry
from .rollback import target

# The tag of a first release where nobody says one.
FIRST_TAG = "1.0"


@dataclass(frozen=True)
class Asked:
    """What is asked for in this run.

    `tag` as it was typed, None where none was; `services` the images that alone get it; `replicas`
    what was typed by the names of services; `load`: images come from archives; `pull`: registries
    say anew what each tag means. With `recorded` a release is made again that the cluster has
    recorded: the one that rollback.target chooses for `release`.
    """

    tag: Any = None
    services: Sequence[str] = ()
    replicas: Mapping[str, Any] = field(default_factory=dict)
    load: bool = False
    pull: bool = False
    recorded: bool = False
    release: Any = None


@dataclass(frozen=True)
class Inputs:
    """One stack as this run means it.

    `tag` is the release's; `images` are references as the inventory has them, `upstream` those of
    them that others build; `known` the running references that stay, digest and all, and `unknown`
    the names of the others. `scale` has the replicas that scale.yml set, by service, `scalable` the
    services that have a number to change. `port` is 0 for a stack without a page. `recorded` is the
    release that is made again, or empty. `tag_from` is variable_tag's, and `routes` are labels by
    service, None where there is no edge; `hosts` are the names in them, and `open_host` is the one
    where everybody gets every page, or empty. `links` are links_of's. The rest is as the stack's
    file has it.
    """

    name: str
    tag: Any
    settings: dict[str, Any]
    scalable: list[str]
    scale: dict[str, dict[str, int]]
    port: int
    build: dict[str, Any]
    build_args: dict[str, Any]
    upstream: dict[str, Any]
    images: dict[str, Any]
    known: dict[str, str]
    unknown: list[str]
    secrets: list[str]
    derived_secrets: list[str]
    renewable: list[str]
    pins: dict[str, list[str]]
    backup: list[dict[str, Any]]
    probe: dict[str, Any] | None
    smoke: list[dict[str, Any]]
    before: list[str]
    hooks: dict[str, str]
    lint: dict[str, Any]
    routes: dict[str, dict[str, str]] | None
    hosts: list[str]
    open_host: str
    recorded: dict[str, Any]
    tag_from: dict[str, Any]
    links: list[dict[str, Any]]
    shared_networks: list[str]
    volumes: dict[str, Any]


def stack_inputs(
    name: str,
    definition: Mapping[str, Any],
    inventory: Mapping[str, Any],
    asked: Asked,
    running: Mapping[str, Any] | None = None,
    tag_from: Mapping[str, Any] | None = None,
    edge: bool = False,
    tagged: Collection[str] = (),
) -> Inputs:
    """The stack `name` as this run means it.

    `definition` is what its file says, of secrets their names alone; `inventory` has settings,
    images and build_args that lie over it; `running` is what stack_release and stack_lock answer;
    `tag_from` is variable_tag's for a stack whose files have the tag as a variable; `edge` says
    whether the inventory has the stack that leads visitors to the others; `tagged` are services
    whose images have the tag that was typed by its variable.
    What the inventory gives as no dictionary counts as nothing: checks/variables.py says so. Raises
    MissingReleaseError.
    """
    running = running or {}
    current = running.get("current") or {}
    recorded = target(name, running, asked.release) if asked.recorded else {}
    tag = recorded.get("tag") or (tag_from or {}).get("value")
    tag = tag or _tag(asked.tag, current, definition)

    said = laid_over(definition.get("settings") or {}, inventory.get("settings"))
    scalable = [
        service
        for service, body in said.items()
        if isinstance(body, Mapping) and "replicas" in body
    ]
    replicas = {
        service: _whole(asked.replicas[service])
        for service in scalable
        if service in asked.replicas
    }
    scale = kept_scale(said, current.get("scale") or {}, replicas)
    settings = laid_over(said, scale)

    build = dict(definition.get("build") or {})
    releases = running.get("releases") or ()
    had = next((one.get("images") or {} for one in releases if str(one["tag"]) == str(tag)), {})
    for key, names in (definition.get("former_repositories") or {}).items():
        # This tag is there by its former name; by the other it would be built, of today's sources.
        reference = parse_reference(had.get(key, ""))
        there = path_in_registry(reference.name) if reference.tag == str(tag) else ""
        if build.get(key, {}).get("repository") == names[0] and there in names[1:]:
            build[key] = {**build[key], "repository": there}
    upstream = {
        **(definition.get("images") or {}),
        **_former_images(definition, current.get("images") or {}, asked),
        **_dictionary(inventory.get("images")),
    }
    images = {**{key: image["repository"] for key, image in build.items()}, **upstream}
    known = kept_images(
        _by_image_name(current.get("images") or {}, images, upstream, asked.load),
        running_tag=current.get("tag") or "",
        tag=tag,
        build=build,
        upstream=upstream,
        asked=asked.tag is not None,
        only=asked.services,
        load=asked.load,
        pull=asked.pull,
        # Whoever deployed it first may have pinned nothing, and no registry may have the image.
        unpinned="adopted" in current,
    )
    # A tag such as `latest` may mean another image by now: whoever types it wants that one.
    moving = set(tagged) - set(build)
    if asked.services:
        moving &= set(asked.services)
    known = {key: reference for key, reference in known.items() if key not in moving}
    return Inputs(
        name=name,
        tag=tag,
        settings=settings,
        scalable=scalable,
        scale=scale,
        port=_whole(settings.get("port")),
        build=build,
        build_args={
            **(definition.get("build_args") or {}),
            **_dictionary(inventory.get("build_args")),
        },
        upstream=upstream,
        images=images,
        known=known,
        unknown=[key for key in images if key not in known],
        secrets=list(definition.get("secrets") or ()),
        derived_secrets=list(definition.get("derived_secrets") or ()),
        renewable=list(definition.get("renewable") or ()),
        pins=dict(definition.get("pins") or {}),
        backup=[_in_docker(name, volume) for volume in definition.get("backup") or ()],
        probe=definition.get("probe"),
        smoke=list(definition.get("smoke") or ()),
        before=list(definition.get("before") or ()),
        hooks=dict(definition.get("hooks") or {}),
        lint=dict(definition.get("lint") or {}),
        routes=labels_of(name, definition.get("routes") or ()) if edge else None,
        hosts=[typed(str(route["host"])) for route in definition.get("routes") or ()],
        open_host=open_host(definition.get("routes") or ()),
        recorded=recorded,
        tag_from=dict(tag_from or {}),
        links=links_of({**definition, "settings": settings}, edge),
        shared_networks=list(definition.get("shared_networks") or ()),
        volumes=dict(definition.get("volumes") or {}),
    )


def needs_login(inputs: Mapping[str, Any], registries: Iterable[str]) -> bool:
    """Whether a release may need a login at one of these registries. `inputs` are a stack's, with
    `files`: only of a plain stack file are all images known before it is rendered."""
    if not inputs["files"] or inputs["build"] or inputs["recorded"]:
        return True
    # Without their ports: earlier releases may name the same registry with another one.
    hosts = {one.partition(":")[0] for one in (*registries, REGISTRY_HOST)}
    images = map(str, (*inputs["images"].values(), *inputs["known"].values()))
    return any(host_of(registry_of(image)).partition(":")[0] in hosts for image in images)


def links_of(definition: Mapping[str, Any], edge: bool) -> list[dict[str, Any]]:
    """The `links` of a definition that can be reached: [{name, url, tunnel, user, secret}].

    `tunnel` is the published port behind a URL on localhost, and 0 for a route of the edge.
    """
    found: list[dict[str, Any]] = []
    published = definition.get("published")
    for link in definition.get("links") or ():
        service = str(link["service"])
        routes = (
            one
            for one in (definition.get("routes") or () if edge else ())
            if one["service"] == service
            and not one.get("redirect")
            and not str(one["host"]).startswith(ANY)
        )
        if route := next(routes, None):
            host, tunnel = typed(str(route["host"])), 0
            site = f"https://[{host}]" if ":" in host else f"https://{host}"
            url = site + str(link.get("path") or route.get("path") or "/")
        else:
            # A template has no document to read the ports from.
            port = _dictionary(definition.get("settings")).get("port")
            tunnel = _whole(port if published is None else published.get(service))
            url = f"http://localhost:{tunnel}{link.get('path') or '/'}"
        if route or tunnel:
            login = {key: str(link.get(key) or "") for key in ("user", "secret")}
            found.append({"name": str(link["name"]), "url": url, "tunnel": tunnel, **login})
    return found


def _by_image_name(
    running: Mapping[str, str], names: Collection[str], upstream: Mapping[str, str], load: bool
) -> dict[str, str]:
    """The running references, which are recorded by service, also by the names of `images`.

    A template may give `image.postgres` to the service db, or one image to several services.
    """
    others = {reference for service, reference in running.items() if service not in names}
    found = dict(running)
    for name, wanted in upstream.items():
        same = [reference for reference in others if _is_image(wanted, reference, load)]
        if name not in running and len(same) == 1:
            found[name] = same[0]
    return found


def _is_image(wanted: str, running: str, load: bool) -> bool:
    """A loaded image is in the cluster's registry, with its path and tag but another digest."""
    want, have = (
        (path_in_registry(one.name), one.tag or "latest")
        for one in map(parse_reference, (wanted, running))
    )
    return same_image(wanted, running) or (load and want == have)


def _former_images(
    definition: Mapping[str, Any], running: Mapping[str, str], asked: Asked
) -> dict[str, str]:
    """The earlier defaults that the stack runs, and that this run is not asked to update.

    A job that has the image of such a service keeps the earlier default with it.
    """
    images = definition.get("images") or {}
    names = {*images, *(definition.get("build") or ())}
    kept = {
        key: former
        for key, formers in (definition.get("former_images") or {}).items()
        for former in formers
        if key in images
        and key
        in kept_images(
            _by_image_name(running, names, {key: former}, asked.load),
            running_tag="",
            tag="",
            build=(),
            upstream={key: former},
            only=asked.services,
            load=asked.load,
            pull=asked.pull,
            unpinned=True,
        )
    }
    instead = {images[key]: former for key, former in kept.items()}
    jobs = [job for job in definition.get("before") or () if images.get(job) in instead]
    return {**kept, **{job: instead[images[job]] for job in jobs}}


def former_defaults(definition: Mapping[str, Any], given: Collection[str]) -> dict[str, Any]:
    """Return `former_images` without the images that the inventory names in NAME_env (`given`)."""
    images = _dictionary(definition.get("images"))
    formers = _dictionary(definition.get("former_images"))
    return {key: one for key, one in formers.items() if images.get(key) not in given}


def _in_docker(stack: str, volume: Mapping[str, Any]) -> dict[str, Any]:
    """A volume to back up by its names in Docker, and its service. With the stack file's names an
    entry is right for each instance."""
    if str(volume["service"]).startswith(f"{stack}_"):
        return dict(volume)
    return {**volume, **{key: f"{stack}_{volume[key]}" for key in ("name", "service")}}


def laid_over(below: Mapping[str, Any], above: Any) -> dict[str, Any]:
    """Dictionaries are merged at any depth; of everything else the upper one counts."""
    result = dict(below)
    for key, value in _dictionary(above).items():
        there = result.get(key)
        if isinstance(there, Mapping) and isinstance(value, Mapping):
            value = laid_over(there, value)
        result[key] = value
    return result


def definition_of(
    document: Mapping[str, Any], builds: Mapping[str, Mapping[str, Any]], stack: str, folder: str
) -> dict[str, Any]:
    """What a StackFile tells of what a definition.yml says too: images, build, settings.

    Images and replicas stand under the names of the services; `settings.port` is the first
    published port, and `published` has the first one of each service. `former_repositories` has
    for each build its name in the registry, and those that earlier versions may have given it.
    Raises ComposeError.
    """
    images: dict[str, str] = {}
    build: dict[str, Any] = {}
    former: dict[str, list[str]] = {}
    settings: dict[str, Any] = {}
    ports: dict[str, int] = {}
    services = compose.parse(document).services
    builders = {services[name].image: name for name in builds if services[name].image}
    # Names such as `web` every stack has; one with a folder is what its registry knows it by.
    named = {name: path_in_registry(one.image).lower() for name, one in services.items()}
    paths = {
        name: path if "/" in path else f"{stack}/{path or name}" for name, path in named.items()
    }
    for name, service in services.items():
        # A worker often runs the image that the page beside it builds.
        builder = name if name in builds else builders.get(service.image)
        if builder:
            path = paths[name]
            # The tag is the release's, so that two builds cannot be told by theirs. Each gets a
            # name of its own: if one kept the path, the file's order would say whose image it is.
            if any(paths[one] == path and builds[one] != builds[builder] for one in builds):
                path = f"{path}/{builder}"
            context = os.path.join(folder, builds[builder]["context"])
            build[name] = {**builds[builder], "context": context, "repository": path.lower()}
            if build[name].get("ssh"):
                build[name]["folder"] = folder  # where the paths of its keys begin
            if named[name]:
                former[name] = [path.lower(), named[name], f"{named[name]}/{builder}".lower()]
        elif service.image:
            images[name] = service.image
        if service.mode == "replicated":
            settings[name] = {"replicas": service.replicas}
        for one in service.ports:
            if one.published and one.protocol == "tcp":
                ports.setdefault(name, one.published)
    return {
        "images": images,
        "build": build,
        "former_repositories": former,
        "settings": {**settings, "port": next(iter(ports.values()), 0)},
        "published": ports,
    }


def services_named(definition: Mapping[str, Any]) -> dict[str, list[str]]:
    """{part of a plain stack's definition.yml: the services that it speaks of}."""
    return {
        part: [
            str(name)
            for name, value in _dictionary(definition.get(part)).items()
            if part != "settings" or isinstance(value, Mapping)
        ]
        for part in ("images", "build", "settings")
    }


def services_mentioned(definition: Mapping[str, Any]) -> dict[str, list[str]]:
    """As services_named, for the parts that may name a service which a profile leaves out."""
    folders = definition.get("config_folders") or ()
    return {
        "links": [str(link["service"]) for link in definition.get("links") or ()],
        "config_folders": [str(name) for folder in folders for name in folder["services"]],
    }


def variable_tag(
    name: str, asked: Asked, running: Mapping[str, Any] | None, said: str | None
) -> dict[str, Any]:
    """The tag of a stack whose files have it as a variable: {value, files}.

    `files` is what the files say now (`said`), None for nothing. `value` is what the variable gets:
    what was typed or, as long as the files say the same, what the release that runs has; None
    leaves it to the file's own default. Raises MissingReleaseError.
    """
    running = running or {}
    release = running.get("current") or {}
    if asked.recorded:
        release = target(name, running, asked.release)
    elif asked.tag is not None:
        return {"value": asked.tag, "files": said}
    before = release.get("tag_from") or {}
    kept = before and (asked.recorded or before["files"] == said)
    return {"value": before["value"] if kept else said, "files": said}


def _tag(typed: Any, current: Mapping[str, Any], definition: Mapping[str, Any]) -> Any:
    """What was typed, else what the cluster runs, else the stack's first one."""
    if typed is not None:
        return typed
    return current["tag"] if "tag" in current else definition.get("tag") or FIRST_TAG


def _dictionary(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _whole(value: Any) -> int:
    """A number as people write it; 0 for what is none."""
    try:
        return int(value)
    except (TypeError, ValueError):
        return 0
