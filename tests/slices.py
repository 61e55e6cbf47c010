"""The pytest plugin with which CI spreads a long step over several runs: `--slice 2/3`."""

import pytest


def pytest_addoption(parser):
    parser.addoption("--slice", required=True, help="run only this part of the files, such as 2/3")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    """Keep every n-th of the files that have selected tests."""
    number, count = map(int, config.getoption("slice").split("/"))
    files = sorted({item.path for item in items})[number - 1 :: count]
    items[:] = [item for item in items if item.path in files]
