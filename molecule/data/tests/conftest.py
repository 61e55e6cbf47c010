"""The tests are one sequence, and each continues where the last one ended."""

import pytest

from tests.machines.notes import Notes


@pytest.fixture
def notes():
    """The applied project. The first test that needs it makes it."""
    project = Notes()
    is_applied = project.node.run("docker service ls --quiet 2>/dev/null || true").strip()
    if not (is_applied and (project.home / "edge_ca.pem").exists()):
        project.set_up()
    return project
