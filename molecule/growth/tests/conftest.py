"""The two repositories. The tests are one sequence, and each continues where the last one ended."""

import pytest

from tests.machines.growth import Blog, Shop


@pytest.fixture
def shop():
    return Shop()


@pytest.fixture
def blog():
    return Blog()
