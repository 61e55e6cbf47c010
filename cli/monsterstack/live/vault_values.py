"""Tell whether a text has a value from a vault file. Only a playbook can mask it properly."""

import contextlib
import os
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

import yaml

from .. import playbook
from ..project import Project

SHORTEST = 4  # any text has shorter values by chance, so Ansible's output has them too


def read(project: Project, files: Sequence[Path], cache: Path | None) -> set[str] | None:
    """Return the values that Ansible masks in a line, or None if the files cannot be read.

    An empty file beside the inventory's `cache` notes that there are none.
    """
    without_values = Path(f"{cache}-without-values")
    if not files or (cache and without_values.exists()):
        return set()
    done = subprocess.run(
        [Path(playbook.find_program()).with_name("ansible-vault"), "view", *files],
        cwd=project.root,
        env=os.environ | playbook.project_settings(project),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        check=False,
    )
    try:
        secrets = None if done.returncode else set(_secrets(done.stdout))
    except yaml.YAMLError, TypeError, ValueError:
        return None
    if cache and secrets == set():
        with contextlib.suppress(OSError):
            without_values.touch()
    return secrets


def _secrets(text: bytes) -> Iterator[str]:
    """Read the files' joined texts variable by variable, because a name may be in several."""
    # Most runs need no vault, and start faster without this import.
    from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import public_values

    for document in yaml.compose_all(text, yaml.BaseLoader):
        for key, node in document.value:
            variable = {key.value: yaml.BaseLoader("").construct_document(node)}
            for value in public_values.holders(variable, ()).keys() - public_values.find(variable):
                if len(value) >= SHORTEST and "\n" not in value:
                    yield value
