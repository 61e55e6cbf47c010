# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a service whose image its author builds by hand, from a Dockerfile that no service names."""

import os
from collections.abc import Collection, Iterator

from ...module_utils.model.findings import Finding, warning
from ...module_utils.model.references import familiar, image_name, parse_reference
from . import image
from .kinds import is_console, is_database
from .model import Application
from .proxies import proxies_of


def check(application: Application, reached: Collection[str]) -> Iterator[Finding]:
    """Warn of the services in `reached` that probably lack `build`.

    Only Docker's official images have a name without an owner, so such a name is usually local.
    """
    file = application.folder / "Dockerfile"
    services = Application(
        application.paths, application.values, application.planned, ["*"]
    ).services
    if not file.is_file() or any(one.dockerfile == file for one in services.values()):
        return
    steps = image.read(application.text(file), "", {}).steps
    bases = {image_name(word) for step in steps if step.startswith("FROM") for word in step.split()}
    for name in sorted(set(reached) - proxies_of(application).keys()):
        service = application.services[name]
        reference = str(service.body.get("image") or "")
        repository = familiar(parse_reference(reference).name)
        is_stock = repository in bases or is_database(service) or is_console(service)
        if repository and "/" not in repository and not (service.context or is_stock):
            text = f"{name} would pull {reference} from Docker Hub, and no service builds the "
            text += os.path.relpath(file, application.folder)
            remedy = f"If that file makes the image, add `build: .` to {name}."
            yield warning(application.place(service, "image"), text, remedy)
