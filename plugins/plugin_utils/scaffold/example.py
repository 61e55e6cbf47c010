# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a project around the example's Compose application, for a user who has none."""

import tempfile
from dataclasses import replace
from pathlib import Path

from ...module_utils.stackfile.definition import FILE
from ..applications.files import NAMES, Choice
from . import compose_project, project
from .compose_project import HOSTS, SETTINGS, Layout, Options, Plan
from .project import File, text_or_empty

COMPOSE = "compose.yml"
CHECKS = """\
  # A release that fails this check is rolled back.
  smoke:
    - {{name: home page, path: /, contains: {stack}}}
  # Requested throughout a release, to count lost requests.
  probe: {{path: /, contains: {stack}}}
"""
TO_EDIT = f"Write your servers' addresses into {HOSTS}. Set ansible_user and domain in {SETTINGS}."


def is_wanted(folder: Path, stack: str) -> bool:
    """Return whether a folder has the example's Compose file, or no application at all."""
    if text_or_empty(folder / COMPOSE).encode() == project.example_files(stack)[COMPOSE].content():
        return True
    return not any((folder / name).exists() for name in (*NAMES, f"stacks/{stack}"))


def plan(folder: Path, stack: str, public: bool = False) -> Plan:
    """Plan the application and its project, without the pipeline. Raises OSError and ValueError."""
    example = project.example_files(stack)
    texts = {name: example[name].content().decode() for name in ("ansible.cfg", HOSTS, SETTINGS)}
    # The Compose file is written first, so that a further run completes an interrupted one.
    names = [COMPOSE, "README.md", *(name for name in example if name.startswith("app/"))]
    application = {name: example[name] for name in names}
    # The planner reads the application from the disk, and a dry run leaves `folder` alone.
    with tempfile.TemporaryDirectory() as name:
        scratch = Path(name).resolve()
        for path, file in application.items():
            project.create(scratch / path, file)
        choice, domain = Choice([scratch / COMPOSE]), f"{stack}.example.com"
        layout = Layout(scratch, choice, domain, lambda _own: texts, SETTINGS, is_trusted=False)
        options = Options(public=public)
        planned = compose_project.around(scratch, stack, layout, options, lambda _question: "")
    del planned.files[project.PASSWORD]  # a clone must get no new one
    files = application | project.password(folder) | planned.files
    definition = f"stacks/{stack}/{FILE}"
    checked = files[definition].content().decode() + CHECKS.format(stack=stack)
    files[definition] = File(checked.encode)
    _comment, *patterns = example[".gitignore"].content().decode().splitlines()
    return replace(planned, files=files, ignored=[*planned.ignored, *patterns], lines=[TO_EDIT])
