# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request the files that a route's previous page linked, and find the folder that had them."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import PurePosixPath
from tarfile import TarError
from urllib.parse import unquote, urljoin

from ..engine import image_files
from ..engine.client import Engine, EngineError, short_name, stack_filter
from ..model.api import Api
from ..model.route_targets import Route, route_at
from ..rollout.route_result import Effect, RouteResult
from ..stackfile import mounts
from .observer import reason
from .route_requests import BEFORE_SECONDS, BROKEN, Client, NoPathError, Response, admitted
from .route_site import Site

MOST_REQUESTS = 8
SEARCH_SECONDS = 10.0  # for reading all images
# A folder with such a name holds all of an application's assets, whatever their URLs begin with.
WHOLE = ("static", "assets")


def dropped(result: RouteResult, before: Iterable[RouteResult]) -> list[str]:
    """Return the paths that the previous page linked, and the new one does not."""
    earlier = [path for one in before if one.url == result.url for path in one.linked]
    return [path for path in earlier if path not in result.linked][:MOST_REQUESTS]


def is_gone(response: Response) -> bool:
    """A single-page application responds to a missing file with its page."""
    is_page = "html" in response.headers.get("content-type", "").lower()
    return response.status in (404, 410) or (response.status == 200 and is_page)


class FileClient(Client):
    """Requests `paths` of a route, and returns the gone ones as `linked`."""

    def __init__(self, engine: Engine, paths: Sequence[str], is_guarded: bool) -> None:
        super().__init__(engine, None, BEFORE_SECONDS)
        self._paths, self._is_guarded = paths, is_guarded

    def _through(
        self, site: Site, proxy: tuple[str, int], route: Route, result: RouteResult
    ) -> RouteResult:
        gone = []
        try:
            behind = self._behind(route, proxy[0]) if self._is_guarded else None
            for path in self._paths:
                url = urljoin(route.url, path)
                if not behind:
                    sock = self._connect(proxy, route.host, self._blind)
                    response = self._exchange(sock, url, admitted(route, {}), is_grpc=False)
                elif route_at(url, site.routes) == route:
                    response = behind(url, {})
                else:
                    continue
                gone += [path] if is_gone(response) else []
        except (NoPathError, EngineError, *BROKEN) as error:
            return replace(result, linked=gone, detail=reason(error))
        return replace(result, linked=gone)


def judged(engine: Engine, result: RouteResult, seen: RouteResult) -> RouteResult:
    """Return a route's result with the warning for what a FileClient has `seen`."""
    if seen.linked:
        problem = f"pages that are still open have lost {seen.linked[0]}"
        message = f"{result.url}: {problem}.\n{_remedy(engine, result, seen.linked[0])}"
    elif seen.detail:
        message = f"{result.url}: the previous page's files were not checked: {seen.detail}."
    else:
        return result
    return replace(result, effect=Effect.WARNING, message=message)


def folder_of(path: str, files: Iterable[str]) -> str:
    """Return the folder of assets that has the file for a URL's path, or ""."""
    wanted = PurePosixPath(unquote(path)).parts[1:]
    best, length = PurePosixPath(), 0
    for file in (PurePosixPath(one) for one in files if one.endswith(f"/{wanted[-1]}")):
        same = max(n for n in range(1, len(wanted) + 1) if file.parts[-n:] == wanted[-n:])
        if same > length:
            best, length = file, same
        if length == len(wanted):
            break
    if not length:
        return ""
    # The URL's first part may be an alias, as /static is for Django's folder staticfiles.
    is_inner = length > 1 and (length == len(wanted) or wanted[-length] in WHOLE)
    folder = str(best.parents[length - 1 - is_inner])
    return "" if folder == "/" else folder


def advice(service: str, folder: str, present: Mapping[str, str]) -> str:
    """Return the remedy. `present` has the folders that are kept already, by service."""
    if not folder:
        return (
            "No image on the manager was found to have that file. If one has it, name its folder "
            "under `assets` in definition.yml."
        )
    if service in present and mounts.is_within(folder, present[service]):
        return f"{present[service]} still has it, but {service} serves only its own build's files."
    entries = ", ".join(f"{n}: {_quoted(f)}" for n, f in {**present, service: folder}.items())
    verb = "change this line of" if present else "add this line to"
    return (
        f"Only releases with the key keep their files. Before you change more code, {verb} "
        f"definition.yml, and release it:\nassets: {{{entries}}}"
    )


def _quoted(folder: str) -> str:
    return folder if re.fullmatch(r"[\w./-]+", folder, re.ASCII) else json.dumps(folder)


def _remedy(engine: Engine, result: RouteResult, path: str) -> str:
    """Search the images that the services ran before, first that of the route's service."""
    present: dict[str, str] = {}
    with suppress(EngineError):
        listed = engine.get("/services", filters=stack_filter(result.stack))
        services = {short_name(result.stack, one["Spec"]["Name"]): one for one in listed}
        present = {n: f for n, one in services.items() if (f := mounts.assets_in(one["Spec"]))}
        end = time.monotonic() + SEARCH_SECONDS
        for name in sorted(services, key=lambda name: name != result.service):
            old, new = (_image(services[name].get(key)) for key in ("PreviousSpec", "Spec"))
            if old not in ("", new) and (folder := _search(engine, old, path, end)):
                return advice(name, folder, present)
    return advice(result.service, "", present)


def _image(spec: Api | None) -> str:
    return str(spec["TaskTemplate"].get("ContainerSpec", {}).get("Image", "")) if spec else ""


def _search(engine: Engine, image: str, path: str, end: float) -> str:
    """Look in the working directory first, because it is much smaller than the whole image."""
    if time.monotonic() >= end or not (found := engine.find(f"/images/{image}/json")):
        return ""
    tops = dict.fromkeys([(found.get("Config") or {}).get("WorkingDir") or "/", "/"])
    with image_files.unstarted(engine, image) as container:
        folders = (folder_of(path, _names(engine, container, top, end)) for top in tops)
        return next(filter(None, folders), "")


def _names(engine: Engine, container: str, folder: str, end: float) -> Iterator[str]:
    """Yield the files below a folder until the time is up."""
    with suppress(EngineError, OSError, TarError):
        if (left := end - time.monotonic()) > 0:
            for path, _member, _archive in image_files.members(engine, container, folder, left):
                yield path
