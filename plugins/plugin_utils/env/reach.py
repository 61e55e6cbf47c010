# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a changed variable reaches each service that has it.

A service may have another value on purpose. It shows that by a value that differs from the env
file's, while another service that matters as much reads that file's value.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from ...module_utils.dialect.site_variable import DOMAIN
from ...module_utils.stackfile import exposure
from ...module_utils.stackfile.schema import as_mapping, networks_of
from . import secret_marks
from .sources import ARGUMENTS, Setting, Source, Sources


@dataclass(frozen=True)
class Wanted:
    """A variable gets the value `new` in the `files`, or None, and had the values `old` there."""

    name: str
    files: Collection[str]
    new: str | None = field(repr=False)
    old: Collection[str] = field(default=(), repr=False)


@dataclass
class Reach:
    """The settings that do not follow a change: those `in_the_way`, and those that are `own`.

    `deletable` are the entries of the override file without which a service would follow.
    """

    in_the_way: list[Setting] = field(default_factory=list)
    own: list[Setting] = field(default_factory=list)
    deletable: list[Setting] = field(default_factory=list)


def of(wanted: Wanted, sources: Sources, routed: Collection[str]) -> Reach:
    """Judge a change by the `sources` after it. The `routed` services get the site's requests."""
    having = [one for one in sources.settings if one.name == wanted.name]
    fixed = [one for one in having if not _follows(one, wanted, sources)]
    followers = _followers(wanted, sources, fixed)
    result = Reach()
    for setting in (one for one in fixed if one.value is None or one.value != wanted.new):
        hides = setting.source is Source.OVERRIDE_FILE and _hides(setting, wanted, sources)
        if hides:
            is_own = _is_own_override(setting, wanted, sources, followers, routed)
        else:
            is_own = _is_own(setting, wanted, sources, followers)
        (result.own if is_own else result.in_the_way).append(setting)
        result.deletable += [setting] if hides and not is_own else []
    given = sources.given.get(wanted.name, wanted.new)
    is_read = not followers or any(sources.mentions(one, wanted.name) for one in sources.services)
    if sources.dotenv in wanted.files and given != wanted.new and is_read:
        result.in_the_way.append(Setting("", wanted.name, (), given, Source.INVENTORY))
    return result


def _follows(setting: Setting, wanted: Wanted, sources: Sources) -> bool:
    if setting.source is Source.ENV_FILE:
        return setting.file in wanted.files
    is_passed = setting.source is not Source.INVENTORY and setting.name in setting.uses
    return is_passed and sources.dotenv in wanted.files


def _followers(wanted: Wanted, sources: Sources, fixed: Iterable[Setting]) -> dict[str, bool]:
    """Return the services that get the change, each with whether it names the variable."""
    left_out = {one.service for one in fixed if one.part != ARGUMENTS}
    is_filled_in = sources.dotenv in wanted.files and wanted.name not in sources.given
    followers = {}
    for service in (one for one in sources.services if one not in left_out):
        names_it = is_filled_in and sources.mentions(service, wanted.name)
        if names_it or any(key in wanted.files for key in sources.files_of(service)):
            followers[service] = names_it
    return followers


def _hides(setting: Setting, wanted: Wanted, sources: Sources) -> bool:
    """Return whether a service would follow without this entry."""
    rest = sources.of_service(setting.service, [setting])
    below = [one for one in rest if (one.name, one.part) == (setting.name, setting.part)]
    return _follows(below[0], wanted, sources) if below else wanted.new is None


def _is_own_override(
    setting: Setting,
    wanted: Wanted,
    sources: Sources,
    followers: Collection[str],
    routed: Collection[str],
) -> bool:
    """`init` replaces a laptop's value for a web service too. So only a user gives a worker a value
    that the web service of the same image lacks."""
    if setting.part == ARGUMENTS or DOMAIN in setting.uses or setting.value in wanted.old:
        return False
    servers = {name for name, body in sources.bodies.items() if body.keys() & {"ports", "expose"}}
    for name in routed:
        servers |= {name, *networks_of(sources.bodies.get(name, {}).get("depends_on"))}
    images = {_image(name, sources) for name in servers.intersection(followers)}
    is_worker = setting.service not in servers and _image(setting.service, sources) in images
    return is_worker and bool(wanted.old)


def _is_own(
    setting: Setting, wanted: Wanted, sources: Sources, followers: Mapping[str, bool]
) -> bool:
    if setting.source is Source.INVENTORY:
        return False
    rank = _rank(setting.service, sources)
    leads = (3 if names_it else _rank(one, sources) - rank for one, names_it in followers.items())
    lead = max(leads, default=-3)
    if setting.source is Source.ENV_FILE or setting.name in setting.uses:
        # The user has chosen another file than the one from which this service gets its value.
        reads_both = any(key in wanted.files for key in sources.files_of(setting.service))
        return wanted.new is None or (lead >= 0 if reads_both else bool(followers))
    is_secret = bool(secret_marks.of_value(setting.name, wanted.new or "").secrets)
    if not wanted.old:  # so far, only this service has the variable
        return wanted.new is not None and lead > 0 and not (is_secret or setting.uses)
    has_own_variable = bool(setting.uses) and not is_secret
    return lead >= 0 and (has_own_variable or setting.value not in wanted.old)


def _image(service: str, sources: Sources) -> str:
    """Return what the services that run the same code have in common."""
    image = str(sources.bodies[service].get("image") or "")
    builders = [name for name, body in sources.bodies.items() if body.get("image", 0) == image]
    for name in (service, *builders):
        if build := as_mapping(sources.plain.read.builds.get(name)):
            return f"built {build['context']} {build['dockerfile']}"
    return image


def _rank(service: str, sources: Sources) -> int:
    """Return how likely an env file is meant for a service: a database often gets it whole."""
    image = _image(service, sources)
    return 2 if image.startswith("built ") else 0 if exposure.is_database(image) else 1


def explained(wanted: Wanted, result: Reach, place_of: Callable[[Setting], str]) -> Iterator[str]:
    """Yield a sentence and a remedy for each line that is in a change's way."""
    name, action = wanted.name, "Take it out" if wanted.new is None else "Change it"
    places: dict[str, list[Setting]] = {}
    for setting in result.in_the_way:
        places.setdefault(place_of(setting), []).append(setting)
    for place, (first, *others) in places.items():
        services = ", ".join(dict.fromkeys(one.service for one in (first, *others) if one.service))
        remedy = f"{action} there."
        if first.source is Source.INVENTORY:
            yield f"{place} sets {name} in the inventory, which overrides .env. {remedy}"
            continue
        if first.source is Source.ENV_FILE:
            remedy = f"{action} with --file {first.file}."
        elif name in first.uses:
            remedy = "Change it in .env, with --file."
        elif first.source is Source.COMPOSE_FILE and wanted.new is not None:
            other = f"Set {', '.join(first.uses)} instead" if first.uses else f"{action} there"
            remedy = f"{other}, or give it the value ${{{name}:-PRESENT_VALUE}}."
        kind = "the build argument " if first.part == ARGUMENTS else ""
        yield f"{place} sets {kind}{name} for {services}. {remedy}"
    if places and wanted.new is None and wanted.old:
        yield f"To remove only the vault's {name}, use `env unset` with --file."
