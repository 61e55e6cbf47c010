# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Combine a stack's definition, inventory, extra variables and running state for one run.

The result contains the names of secrets, never their values.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..images import data_images
from ..images.resolution import kept_images, path_in_registry
from ..model.codec import encode
from ..model.references import parse_reference, registry_of
from ..model.registries import host_of
from ..model.run import REGISTRY_HOST
from ..records.history import configured_counts, kept_scale, same_image
from ..records.rollback import target
from ..records.stored import LOST
from ..stackfile import compose
from ..stackfile.definition_data import Definition
from ..stackfile.route_values import ANY, typed
from ..stackfile.routes import labels_of, open_host
from .from_record import released_counts

# A first release gets this tag if none is given.
FIRST_TAG = "1.0"


@dataclass(frozen=True)
class Asked:
    """The user's request for this run.

    `tag` is the tag passed with `-e`, or None, and `services` limits the images that get it.
    `replicas` has the passed counts by service. With `load`, images come from archives; with
    `pull`, tags are resolved again, unless that is only the playbook's default (`pull_is_default`)
    and the stack has no `auto_pull`. With `recorded`, the run redeploys the recorded release
    that rollback.target chooses for `release`.
    """

    tag: Any = None
    services: Sequence[str] = ()
    replicas: Mapping[str, Any] = field(default_factory=dict)
    load: bool = False
    pull: bool = False
    recorded: bool = False
    release: Any = None
    pull_is_default: bool = False


@dataclass(frozen=True)
class Inputs:
    """The effective inputs of one stack in this run.

    `tag` is the release's. `images` are the inventory's references, and `upstream` the third-party
    ones. `known` are the running references that stay, with digests; `unknown` names the others.
    `scale` has the replicas that scale.yml set, and `scalable` the services with a replica count.
    `configured` has their counts without `scale`, and `recounted` names the ones with a new count.
    `port` is 0 for a stack without an endpoint. `recorded` is the release to redeploy, or empty.
    `tag_from` comes from variable_tag, and `links` from links_of. `routes` has labels by service,
    or is None without an edge. `hosts` are the routes' hosts, and `open_host` is the one that
    serves all paths to all clients, or "". The other fields come from the stack's definition.
    """

    name: str
    tag: Any
    settings: dict[str, Any]
    scalable: list[str]
    scale: dict[str, dict[str, int]]
    configured: dict[str, int]
    recounted: list[str]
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
    commands: dict[str, Any] = field(default_factory=dict)  # each is an encoded JobCommand


def stack_inputs(
    name: str,
    definition: Definition,
    inventory: Mapping[str, Any],
    asked: Asked,
    running: Mapping[str, Any] | None = None,
    tag_from: Mapping[str, Any] | None = None,
    edge: bool = False,
    tagged: Collection[str] = (),
) -> Inputs:
    """Return the effective inputs of the stack `name`.

    `definition` has only the names of secrets. The settings, images and build_args of `inventory`
    override it. `running` is the result of stack_release or stack_lock. `tag_from` comes from
    variable_tag, if the stack's files have the tag as a variable; `tagged` are the services whose
    images get the passed tag through that variable. `edge` says whether the inventory has the stack
    `edge`. Inventory values that are not dictionaries are ignored, and preflight/variables.py
    reports them. Raises MissingReleaseError.
    """
    running = running or {}
    current = running.get("current") or {}
    if asked.pull_is_default and not definition.auto_pull:
        asked = replace(asked, pull=False)
    recorded = target(name, running, asked.release) if asked.recorded else {}
    tag = recorded.get("tag") or (tag_from or {}).get("value")
    tag = tag or _tag(asked.tag, current, definition)

    configured = laid_over(definition.settings, inventory.get("settings"))
    scalable = [
        service
        for service, body in configured.items()
        if isinstance(body, Mapping) and "replicas" in body
    ]
    replicas = {
        service: _integer(asked.replicas[service])
        for service in scalable
        if service in asked.replicas
    }
    if replicas:
        # A scale starts from the running release's counts. This clone's may be older, or edited.
        before = released_counts(current, is_plain=definition.published is not None)
        configured = laid_over(
            configured, {key: {"replicas": before[key]} for key in scalable if key in before}
        )
    counts, noted = configured_counts(configured), released_counts(current)
    running_scale = current.get("scale") or {}
    scale = kept_scale(configured, running_scale, replicas)
    settings = laid_over(configured, scale)

    build = dict(definition.build)
    upstream = {
        **definition.images,
        **_kept_defaults(definition, data_images.released(running), asked),
        **_dictionary(inventory.get("images")),
    }
    images = {**{key: image["repository"] for key, image in build.items()}, **upstream}
    jobs = {} if definition.auto_pull else current.get("job_images") or {}
    released = {key: jobs[key] for key in upstream if key in jobs} | data_images.released(running)
    for key, image in (current.get("job_images") or {}).items():
        # A job's image from another stack has no tag in this one's repository.
        if key in build and not parse_reference(image).name.endswith(
            f"/{build[key]['repository']}"
        ):
            released.setdefault(key, image)
    by_name = _by_image_name(released, images, upstream, asked.load)
    known = kept_images(
        by_name,
        running_tag=current.get("tag") or "",
        tag=tag,
        build=build,
        upstream=upstream,
        asked=asked.tag is not None,
        only=asked.services,
        load=asked.load,
        pull=asked.pull,
        # An adopted stack may run unpinned images that no registry has.
        unpinned="adopted" in current,
    )
    if asked.pull and asked.pull_is_default:
        # A newer server may convert its data for good, so `auto_pull` leaves it to `pull=true`.
        services = (running.get("running") or {}).items()
        with_data = {released.get(key) for key, live in services if live.get("has_data")}
        same = kept_images(by_name, "", "", (), upstream, load=asked.load)
        known |= {key: image for key, image in same.items() if by_name[key] in with_data}
    # A tag such as `latest` may have moved, so a tag passed with -e is resolved again.
    moving = set(tagged) - set(build)
    if asked.services:
        moving &= set(asked.services)
    known = {key: reference for key, reference in known.items() if key not in moving}
    known = {key: image for key, image in known.items() if image not in current.get(LOST, ())}
    return Inputs(
        name=name,
        tag=tag,
        settings=settings,
        scalable=scalable,
        scale=dict(running_scale) if recorded else scale,
        configured=counts,
        recounted=[key for key, count in counts.items() if noted.get(key, count) != count],
        port=_integer(settings.get("port")),
        build=build,
        build_args={
            **definition.build_args,
            **_dictionary(inventory.get("build_args")),
        },
        upstream=upstream,
        images=images,
        known=known,
        unknown=[key for key in images if key not in known],
        secrets=definition.secrets,
        derived_secrets=definition.derived_secrets,
        renewable=definition.renewable,
        pins=definition.pins,
        backup=[_in_docker(name, volume) for volume in definition.backup],
        probe=definition.probe,
        smoke=definition.smoke,
        before=definition.before,
        hooks=definition.hooks,
        lint=definition.lint,
        routes=labels_of(name, definition.routes, definition.private_allow) if edge else None,
        hosts=[typed(str(route["host"])) for route in definition.routes],
        open_host=open_host(definition.routes),
        recorded=recorded,
        tag_from=dict(tag_from or {}),
        links=links_of(replace(definition, settings=settings), edge),
        shared_networks=definition.shared_networks,
        volumes=definition.volumes,
        commands={job: encode(command) for job, command in definition.commands.items()},
    )


def needs_login(inputs: Mapping[str, Any], registries: Iterable[str]) -> bool:
    """Return whether a release may need a login at one of these registries. All images are known
    before rendering only for a plain stack file, whose `inputs` have `files`."""
    if not inputs["files"] or inputs["build"] or inputs["recorded"]:
        return True
    # Ports are ignored, because earlier releases may name the same registry with another port.
    hosts = {one.partition(":")[0] for one in (*registries, REGISTRY_HOST)}
    images = map(str, (*inputs["images"].values(), *inputs["known"].values()))
    return any(host_of(registry_of(image)).partition(":")[0] in hosts for image in images)


def links_of(definition: Definition, edge: bool) -> list[dict[str, Any]]:
    """The `links` that can be reached: [{name, url, tunnel, forward, user, secret}].

    `tunnel` is the published port behind a URL on localhost, and 0 for a route of the edge. For
    a closed port, `forward` has the arguments of the command `monsterstack forward` instead.
    """
    found: list[dict[str, Any]] = []
    published = definition.published
    for link in definition.links:
        service = str(link["service"])
        routes = (
            entry
            for entry in (definition.routes if edge else ())
            if entry["service"] == service
            and not entry.get("redirect")
            and not str(entry["host"]).startswith(ANY)
        )
        forward = ""
        if route := next(routes, None):
            host, tunnel = typed(str(route["host"])), 0
            site = f"https://[{host}]" if ":" in host else f"https://{host}"
            url = site + str(link.get("path") or route.get("path") or "/")
        else:
            # A template has no document to read the ports from.
            port = definition.settings.get("port")
            tunnel = _integer(port if published is None else published.get(service))
            local = tunnel
            if not tunnel and service in definition.closed:
                local, target = definition.closed[service]
                forward = f"{service} {local}:{target}"
            url = f"http://localhost:{local}{link.get('path') or '/'}"
        if route or tunnel or forward:
            way = {"tunnel": tunnel, "forward": forward}
            login = {key: str(link.get(key) or "") for key in ("user", "secret")}
            found.append({"name": str(link["name"]), "url": url, **way, **login})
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
    """Return whether images match. A loaded one keeps path and tag, not registry or digest."""
    want, have = (
        (path_in_registry(one.name), one.tag or "latest")
        for one in map(parse_reference, (wanted, running))
    )
    return same_image(wanted, running) or (load and want == have)


def _kept_defaults(
    definition: Definition, running: Mapping[str, str], asked: Asked
) -> dict[str, str]:
    """Return the running images that a bundled stack keeps in place of other defaults.

    Only a pull takes a new default, because Grafana and Portainer then migrate their databases.
    A job keeps the image with the service that has the same default.
    """
    kept = {}
    by_default = {}
    for name in definition.default_images:
        default = definition.images[name]
        is_pulled = asked.pull and (not asked.services or name in asked.services)
        if name in running and not is_pulled and not _is_image(default, running[name], asked.load):
            kept[name] = by_default[default] = running[name]
    for job in definition.before:
        if job in definition.default_images and definition.images[job] in by_default:
            kept[job] = by_default[definition.images[job]]
    return kept


def _in_docker(stack: str, volume: Mapping[str, Any]) -> dict[str, Any]:
    """Return a backup entry with its volume's and service's names in Docker. Entries may use the
    stack file's short names, which work for every instance of the stack."""
    if str(volume["service"]).startswith(f"{stack}_"):
        return dict(volume)
    return {**volume, **{key: f"{stack}_{volume[key]}" for key in ("name", "service")}}


def laid_over(below: Mapping[str, Any], above: Any) -> dict[str, Any]:
    """Merge dictionaries recursively; for any other value, `above` wins."""
    result = dict(below)
    for key, value in _dictionary(above).items():
        earlier = result.get(key)
        if isinstance(earlier, Mapping) and isinstance(value, Mapping):
            value = laid_over(earlier, value)
        result[key] = value
    return result


def definition_of(
    document: Mapping[str, Any], builds: Mapping[str, Mapping[str, Any]], stack: str, folder: str
) -> dict[str, Any]:
    """Derive a definition's images, build and settings from a stack file.

    Images and replicas stand under the names of the services; `settings.port` is the first
    published port, and `published` has the first one of each service. Raises ComposeError.
    """
    images: dict[str, str] = {}
    build: dict[str, Any] = {}
    settings: dict[str, Any] = {}
    ports: dict[str, int] = {}
    closed: dict[str, list[int]] = {}
    services = compose.parse(document).services
    builders = {services[name].image: name for name in builds if services[name].image}
    # A bare name such as `web` gets the stack as a prefix; a name with a path is kept.
    named = {name: path_in_registry(one.image).lower() for name, one in services.items()}
    paths = {
        name: path if "/" in path else f"{stack}/{path or name}" for name, path in named.items()
    }
    for name, service in services.items():
        # A worker service often runs the image that the web service builds.
        builder = name if name in builds else builders.get(service.image)
        if builder:
            path = paths[name]
            # All builds get the release's tag, so different builds need different names. Each gets
            # a suffix: if one kept the path, the file's order would decide which one.
            if any(paths[one] == path and builds[one] != builds[builder] for one in builds):
                path = f"{path}/{builder}"
            context = os.path.join(folder, builds[builder]["context"])
            build[name] = {**builds[builder], "context": context, "repository": path.lower()}
            if build[name].get("ssh"):
                build[name]["folder"] = folder  # the base of the SSH keys' relative paths
        elif service.image:
            images[name] = service.image
        if service.mode == "replicated":
            settings[name] = {"replicas": service.replicas}
        for one in service.ports:
            if one.published and one.protocol == "tcp":
                ports.setdefault(name, one.published)
        for port in service.withheld_ports:
            if port.protocol == "tcp":
                closed.setdefault(name, [port.published or port.target, port.target])
    return {
        "images": images,
        "build": build,
        "settings": {**settings, "port": next(iter(ports.values()), 0)},
        "published": ports,
        "closed": closed,
    }


def services_named(definition: Definition) -> dict[str, list[str]]:
    """Return the services that each section of a plain stack's definition.yml names."""
    settings = definition.settings.items()
    return {
        "images": [str(name) for name in definition.images],
        "build": [str(name) for name in definition.build],
        "settings": [str(name) for name, value in settings if isinstance(value, Mapping)],
    }


def services_mentioned(definition: Definition) -> dict[str, list[str]]:
    """As services_named, for the parts that may name a service which a profile leaves out."""
    folders = definition.config_folders
    return {
        "links": [str(link["service"]) for link in definition.links],
        "public_ports": [str(name) for name in definition.public_ports],
        "assets": [str(name) for name in definition.assets],
        "config_folders": [str(name) for folder in folders for name in folder["services"]],
    }


def variable_tag(
    name: str, asked: Asked, running: Mapping[str, Any] | None, said: str | None
) -> dict[str, Any]:
    """The tag of a stack whose files have it as a variable: {value, files}.

    `files` is the files' current value (`said`), or None. The variable gets `value`: the tag passed
    with `-e`, else the running release's while the files' value is unchanged. None selects the
    file's own default. Raises MissingReleaseError.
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


def _tag(passed: Any, current: Mapping[str, Any], definition: Definition) -> Any:
    """Return the tag passed with `-e`, else the running tag, else the first release's tag."""
    if passed is not None:
        return passed
    return current.get("tag", definition.tag or FIRST_TAG)


def _dictionary(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def _integer(value: Any) -> int:
    """Convert a value to an integer, or return 0 if it is not a number."""
    try:
        return int(value)
    except (TypeError, ValueError):
        return 0
