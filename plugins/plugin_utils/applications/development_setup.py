# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Say what a service needs on a server if only a mount gives it the project's files."""

import json
import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from ...module_utils.model.findings import Finding, error
from ...module_utils.stackfile.compose import Volume
from ...module_utils.stackfile.definition_data import OVERRIDE
from .model import Application, Service, mount_of
from .mounts import DEVELOPMENT, has_image, holds_project
from .sources import mounted_texts

# A new override file has volumes for the data among the sources.
_AGAIN = f"Then delete {OVERRIDE}, and run: monsterstack init ."


def check_project(
    application: Application, service: Service, entries: Sequence[object], root: Path
) -> Iterator[Finding]:
    """Report a mount of the whole project among the `entries` of `volumes` for a server."""
    for entry in entries:
        mount = mount_of(application.interpolation.fill(entry, application.values, escape=False))
        if not holds_project(application, mount, root):
            continue
        text = f"{service.name} mounts the whole project, which the servers do not have"
        remedy = f"{_own_image(application, service, mount)} {_AGAIN}"
        if not _uses(application, service, mount):
            others = json.dumps([other for other in entries if other != entry])
            remedy = (
                f"If it never reads {mount.target}, write `volumes: !override {others}` under "
                f"services.{service.name} in {OVERRIDE}. Otherwise: {remedy}"
            )
        elif not has_image(application, application.path(mount.source)):
            text += f". {DEVELOPMENT}"
        yield error(application.place(service, "volumes"), text, remedy)


def _uses(application: Application, service: Service, mount: Volume) -> bool:
    """Return whether a service evidently needs a mount. One that stores data may not."""
    settings = {key: value for key, value in service.body.items() if key != "volumes"}
    texts = [str(settings), *(text for _file, text in mounted_texts(application, service))]
    target = re.compile(rf"{re.escape(mount.target.rstrip('/'))}(?![\w.-])")
    has_volume = any(one.kind == "volume" and one.source for one in service.mounts)
    return bool(service.context) or not has_volume or any(map(target.search, texts))


def _own_image(application: Application, service: Service, mount: Volume) -> str:
    """Return the edits after which a service's image has the mounted files in their place."""
    project = application.path(mount.source)
    needs = f"{service.name} needs an image with the project at {mount.target}."
    copy = f"`COPY . {mount.target}`"
    if not (service.dockerfile and service.context):
        file = f"{service.name}.Dockerfile"
        build = json.dumps({"context": mount.source, "dockerfile": file})
        return (
            f"{needs} Write {os.path.relpath(project / file, application.folder)} with the lines "
            f"`FROM {service.body.get('image')}` and {copy}, and any step that installs or builds. "
            f"Replace the service's `image` with `build: {build}`."
        )
    file, inner = (os.path.relpath(one, project) for one in (service.dockerfile, service.context))
    build = json.dumps({"context": mount.source, "dockerfile": file})
    moved = [
        f"`{source}` becomes `{os.path.normpath(os.path.join(inner, source))}`"
        for source in dict.fromkeys(service.built.sources)
        if "://" not in source and not source.startswith("<<")
    ]
    paths = f" In its COPY lines, {', and '.join(moved)}." if moved else ""
    return (
        f"{needs} Give the service `build: {build}`. Add {copy} to that Dockerfile, and any step "
        f"that installs or builds.{paths}"
    )
