"""Each test begins with the stack `shop` whole, and served through every node."""

import shutil

import pytest

from tests.machines import shop
from tests.machines.cluster import cluster, until
from tests.machines.tiny import program


@pytest.fixture(autouse=True)
def _shop_is_served():
    shop.wait_until_served()


class Notes:
    """A second stack, not yet deployed: one service that keeps a volume on a worker."""

    def __init__(self, stack):
        self.stack = stack
        self.service, self.volume = f"{stack.name}_keeper", f"{stack.name}_data"
        shutil.copytree(shop.STACKS, stack.stacks, dirs_exist_ok=True)
        deploy = {
            "placement": {"constraints": ["node.role == worker"]},
            "update_config": {"order": "stop-first", "monitor": "2s"},
        }
        keeper = program("import time; time.sleep(1e9)", volumes=["data:/data"], deploy=deploy)
        backup = [{"name": self.volume, "service": self.service}]
        stack.write({"keeper": keeper}, volumes=["data"], settings={}, backup=backup)

    def succeed(self, playbook, *variables):
        run = self.stack.run(playbook, *variables)
        assert run.code == 0, run.output
        return run

    def container(self):
        until(lambda: len(cluster().containers(self.service)) == 1, 90, f"{self.service} runs")
        return cluster().containers(self.service)[0]

    def inside(self, command):
        """What a command prints in the service's container."""
        node, container = self.container()
        return node.run(f"docker exec {container} sh -c '{command}'").strip()


@pytest.fixture
def notes(tiny):
    return Notes(tiny)
