"""A stack of its own for each test that asks for one."""

import pytest

from tests.machines.storage import Stack


@pytest.fixture
def make_stack(tmp_path):
    made = []

    def make(name):
        made.append(Stack(tmp_path, name))
        return made[-1]

    yield make
    for stack in made:
        stack.remove()
