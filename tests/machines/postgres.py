"""The stack postgres on a lab's machines, and the stack ledger that writes to it."""

import contextlib
import json
import os
import shlex
import shutil
import time
from collections.abc import Iterator, Sequence
from typing import Any

from tests.machines import ledger, s3
from tests.machines.cluster import ARTIFACTS, Node, Run, cluster, extra, until

MEMBER = "postgres_member"
LOG = "/var/lib/docker/volumes/ledger_log/_data/writes"


def play(playbook: str, *variables: str) -> Run:
    labels = [r"node [^/]+/Labels/postgres"]
    return cluster().playbook(
        f"playbooks/{playbook}", *extra(*variables), meant=labels, timeout=1500
    )


def succeed(playbook: str, *variables: str) -> Run:
    run = play(playbook, *variables)
    assert run.code == 0, run.output
    return run


@contextlib.contextmanager
def repository() -> Iterator[bool]:
    """Run the S3 server, and yield whether the machines are new."""
    lab = cluster().machines
    folder, address = ARTIFACTS / f"{lab.name}-s3", str(lab.host_address)
    tls, certificate = folder / "tls.pem", folder / "certificate.pem"
    is_new = "postgres_pgcluster" not in cluster().managers[0].run("docker volume ls --quiet")
    if is_new:
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        certificate.write_text(s3.certificate(tls, address))
    os.environ["SUITE_S3_CERTIFICATE"] = certificate.read_text()
    with s3.server(folder, address, 9000, tls) as url:
        if is_new:
            s3.create_bucket(f"{url}/backups", tls)
        yield is_new


def inside(node: Node, service: str, script: str, seconds: float = 120) -> str:
    container = (
        f"$(docker ps -ql -f status=running -f label=com.docker.swarm.service.name={service})"
    )
    return node.run(f"docker exec {container} sh -c {shlex.quote(script)}", seconds).strip()


def query(statement: str, database: str = "postgres") -> str:
    """Return the rows that the primary gives its superuser."""
    return inside(primary(), MEMBER, shlex.join(["psql", "-At", database, "-c", statement]))


def report() -> Any:
    return json.loads(inside(cluster().managers[0], MEMBER, "pgcluster status"))


def primary() -> Node:
    members = report()["status"]["members"]
    return cluster().node(next(entry["name"] for entry in members if entry["role"] == "primary"))


def others(node: Node) -> list[Node]:
    return [other for other in cluster().nodes if other != node]


def writes(node: Node) -> list[ledger.Write]:
    return ledger.acknowledged(node.run(f"cat {LOG}"))


def wait_for_writes(nodes: Sequence[Node]) -> None:
    before = {node: len(writes(node)) for node in nodes}
    until(lambda: all(len(writes(node)) > before[node] + 5 for node in nodes), 240, "new writes")


def wait_for_members() -> None:
    def is_whole() -> bool:
        time.sleep(5)  # each look takes processor time from a member that is catching up
        for node in cluster().nodes:
            assert node.run(f"docker ps -q -f health=healthy -f name={MEMBER}"), node.name
        found = report()
        assert found["findings"] == []
        return bool(found["status"]["strict"])

    until(is_whole, 480, "three members in service")


def wait_until_whole() -> None:
    wait_for_members()
    wait_for_writes(cluster().nodes)


def forget_writes() -> None:
    for node in cluster().nodes:
        node.run(f"truncate --size=0 {LOG}")


def longest_gap(nodes: Sequence[Node]) -> float:
    return round(max(ledger.longest_gap(writes(node)) for node in nodes), 1)
