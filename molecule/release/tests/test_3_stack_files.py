"""A plain stack file with builds, files beside it and data, through a release and a rollback.

The service `web` has the data. `free` may run on either worker, but every release finds w2 paused,
so that node has only the images that it has pulled in advance.
"""

import json
import secrets
from contextlib import contextmanager

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import Stack, image, pins, service

pytestmark = pytest.mark.machines

REGISTRY = "registry.swarm.internal:5443"
BINARY = bytes(range(256))
SALT = "s3cret{{x+y"
# YAML 1.1 would turn each of these into another value, or fail on it.
AWKWARD = {"commit": "1234e56", "octal": "0o17", "number": "1e3", "equal": "=", "time": "12:30"}


def container():
    return cluster().service("beside_web")["TaskTemplate"]["ContainerSpec"]


@contextmanager
def paused(name):
    """Keep new tasks off a node."""
    manager, update = cluster().managers[0], f"docker node update {name} --availability"
    manager.run(f"{update} pause")
    try:
        yield
    finally:
        manager.run(f"{update} active")


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    """The stack's folder, not yet deployed."""
    stack, repository = Stack(tmp_path_factory.mktemp("files"), "beside"), secrets.token_hex(4)
    web = service(
        *("./html:/srv:ro", "./run.sh:/run.sh", "./data:/data"),
        on="node.role == worker",
        image=f"beside/{repository}:${{TAG:-1}}",
        build="web",
        ports=["8085:80", "127.0.0.1:8086:81"],
        environment={"SALT": SALT, **AWKWARD},
        networks=["back"],
        secrets=["store"],
        configs=["name"],
    )
    free = service(
        on="node.role == worker", image=f"beside/free{repository}:${{TAG:-1}}", build="free"
    )
    document = {
        "services": {"web": web, "free": free},
        "networks": {"back": {"driver": "bridge"}},
        "secrets": {"store": {"file": "store.p12"}},
        "configs": {"name": {"file": "name.txt", "template_driver": "golang"}},
    }
    contents = {
        "docker-stack.yml": json.dumps(document).encode(),
        "web/Dockerfile": f"FROM {image()}\nCOPY . /app\nVOLUME /state\n".encode(),
        "web/mark": repository.encode(),
        "web/.vault-password": b"hush",
        "free/Dockerfile": f"FROM {image()}\nCOPY mark /\n".encode(),
        "free/mark": b"one",
        "html/page": b"one",
        "html/empty": b"",
        "run.sh": b"#!/bin/sh\necho ran\n",
        "store.p12": BINARY,
        "name.txt": b"{{ .Service.Name }}",
    }
    for name, content in contents.items():
        (stack.folder / name).parent.mkdir(exist_ok=True)
        (stack.folder / name).write_bytes(content)
    (stack.folder / "run.sh").chmod(0o755)
    yield stack
    stack.remove()


@pytest.fixture(scope="module")
def first(files):
    with paused("w2"):
        return files.run("site.yml")


@pytest.fixture
def stack(files, first):
    """The stack after its first release."""
    assert first.code == 0, first.output
    return files


@pytest.mark.read_only
def test_the_files_beside_the_stack_file_arrive_unchanged(stack):
    look = "cat /srv/page /srv/empty; /run.sh; cat /name; printenv SALT"
    assert stack.inside("sh", "-ec", look) == f"oneran\nbeside_web{SALT}\n"
    assert bytes.fromhex(stack.inside("od", "-An", "-tx1", "/run/secrets/store")) == BINARY
    assert "@sha256:" in container()["Image"]


@pytest.mark.read_only
def test_no_secret_gets_into_the_output_or_the_image(stack, first):
    assert "s3cret" not in first.everything
    copied = stack.inside("ls", "-A", "/app").split()
    assert ("mark" in copied, ".vault-password" in copied) == (True, False)


@pytest.mark.read_only
@pytest.mark.usefixtures("stack")
def test_a_loopback_port_is_not_published():
    published = cluster().service("beside_web")["EndpointSpec"]["Ports"]
    assert [port["PublishedPort"] for port in published] == [8085]


@pytest.mark.read_only
def test_a_data_folder_is_pinned_and_the_images_volume_gets_a_name(stack):
    assert "beside_dir-data" in pins()[stack.node().name]
    sources = {mount["Target"]: mount.get("Source", "") for mount in container()["Mounts"]}
    assert sources["/state"].startswith("beside_web-state")


def test_another_registry_password_needs_consent_and_restarts_no_task(stack):
    manager, home = cluster().managers[0], stack.node()
    htpasswd = "docker secret ls --format '{{.Name}}' | grep ^registry_htpasswd_"
    tasks, former = cluster().stack_tasks("beside"), manager.run(htpasswd).split()

    (cluster().credentials / "registry_password").write_text(secrets.token_hex(16) + "\n")
    try:
        # The run cannot tell this from an older copy of the directory.
        rejected = stack.run("site.yml")
        assert (rejected.code != 0, rejected.changed) == (True, 0), rejected.output
        assert "registry_password" in rejected.errors
    finally:
        # The later tests need a cluster that has the new password.
        stack.succeed(new_credentials=True)
    assert cluster().stack_tasks("beside") == tasks
    (now,) = manager.run(htpasswd).split()
    assert now not in former
    assert stack.succeed().changed == 0

    # The service has the new login: a node without the image pulls it.
    repository = f"{REGISTRY}/beside/{(stack.folder / 'web/mark').read_text()}"
    manager.run("docker service scale --detach beside_web=0")
    until(lambda: not home.run("docker ps -q --filter name=beside_web"), 60, "no task")
    # The removal fails while Swarm is removing the same container.
    remove = "docker ps -aq --filter name=beside_web | xargs -r docker rm -f"
    until(lambda: not home.run(remove), 60, "no container")
    home.run(f"docker images -q {repository} | xargs docker rmi -f")
    manager.run("docker service scale --detach beside_web=1")
    until(lambda: stack.node() == home, 60, "the worker pulls the image")


def test_data_stays_through_a_release_and_a_rollback_without_a_valid_working_copy(stack):
    def seen():
        return stack.inside("cat", "/srv/page", "/data/kept", "/state/kept")

    stack.inside("sh", "-ec", "printf ' row' >/data/kept; printf ' state' >/state/kept")
    (stack.folder / "html/page").write_text("two")
    (stack.folder / "free/mark").write_text("two")
    with paused("w2"):
        stack.succeed("rolling_update.yml", tag="2", probe=False)
    assert seen() == "two row state"
    assert stack.inside("cat", "/mark", name="free") == "two"
    newer = cluster().service("beside_free")["TaskTemplate"]["ContainerSpec"]["Image"]
    assert cluster().node("w2").docker(f"image inspect {newer}")

    (stack.folder / "docker-stack.yml").write_text("services: [")
    with paused("w2"):
        stack.succeed("playbooks/rollback.yml")
    assert seen() == "one row state"
    environment = dict(one.split("=", 1) for one in container()["Env"])
    assert {name: environment[name] for name in AWKWARD} == AWKWARD


def test_a_task_starts_on_another_node_without_the_registry(stack, undo):
    manager, home, spare = (cluster().node(name) for name in ("m1", "w1", "w2"))
    mark = stack.inside("cat", "/mark", name="free")
    assert stack.node("free") == home
    undo(manager.run, "docker service scale registry=1")
    manager.run("docker service scale --detach registry=0")
    until(lambda: not cluster().containers("registry"), 60, "no registry")
    with paused(home.name):
        home.run("docker kill $(docker ps -qf name=beside_free)")
        until(lambda: stack.node("free") == spare, 90, "a task on the other worker")
    assert stack.inside("cat", "/mark", name="free") == mark
