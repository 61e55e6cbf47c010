"""The stack in molecule/shared/stacks/kiosk, for suites whose tests need one that just runs."""

import time

from tests.machines.cluster import Run, cluster, extra, until

STACK, WEB, STORE = "kiosk", "kiosk_web", "kiosk_store"
SECRETS = ("kiosk.token", "registry_password", "secret_key")


def play(playbook: str, *more: str) -> Run:
    """A playbook with this stack; `more` are extra variables."""
    return cluster().playbook(playbook, *extra(f"stack={STACK}", *more))


def new_tag() -> str:
    """A version that no earlier test has released."""
    return str(int(time.time()))


def wait_until_whole(seconds: float = 180) -> None:
    """Until every service of the cluster runs all of its tasks."""

    def whole() -> bool:
        listed = cluster().managers[0].run("docker service ls --format '{{.Replicas}}'")
        return all(len(set(line.split()[0].split("/"))) == 1 for line in listed.splitlines())

    until(whole, seconds, "all tasks run")


def assert_no_secret(text: str, where: str) -> None:
    """Fails, without showing it, if the text has a secret or a join token."""
    values = {name: (cluster().credentials / name).read_text().strip() for name in SECRETS}
    assert min(map(len, values.values())) >= 32
    found = [name for name, value in {**values, "join token": "SWMTKN-"}.items() if value in text]
    assert not found, f"{where} has secrets"
