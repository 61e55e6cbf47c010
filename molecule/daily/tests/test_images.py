"""A deploy changes only what was edited, and a rollback leaves a database on its newer image."""

import json

import pytest

from tests.machines.cluster import cluster
from tests.machines.daily import COMPOSE, SECRET_KEY, STACK
from tests.machines.leftovers import remove_volumes

pytestmark = pytest.mark.machines

DB, BASE = (f"registry.swarm.internal:5443/upstream/{name}:latest" for name in ("db", "base"))
# As a real database does, the stand-in converts its data and rejects that of a later version.
SERVER = "[ $(cat /data/v || echo 0) -le $V ] && echo $V >/data/v && exec sleep 1d"
REPOSITORIES = "/var/lib/docker/volumes/registry_data/_data/docker/registry/v2/repositories"
# Docker pushes an attestation to the same tag at once, which the registry may answer with 500.
BUILD = "BUILDX_NO_DEFAULT_ATTESTATIONS=1 docker build -q"
ALWAYS = {"restart": "always", "stop_grace_period": "1s"}


def publish(site, version, *images):
    """Move the tags to a version, as their publisher would."""
    lab = cluster().machines
    text = f"FROM {lab.gateway}:{lab.mirror_port}/debian-python:3.13\nENV V={version}\nCMD {SERVER}"
    for image in images:
        site.node.run(f"echo '{text}' | {BUILD} -t {image} - && docker push -q {image}")


def inside(site, service, command):
    ((_node, container),) = cluster().containers(f"{STACK}_{service}")
    return site.node.run(f"docker exec {container} {command}").strip()


def tasks(*services):
    return {task["ID"] for name in services for task in cluster().tasks(f"{STACK}_{name}")}


def image_of(service):
    return cluster().service(f"{STACK}_{service}")["TaskTemplate"]["ContainerSpec"]["Image"]


def registry_files(site):
    return set(site.node.run(f"find {REPOSITORIES} -type f -printf '%p %T@\\n'").splitlines())


def newer(site):
    """Return the services for which the doctor reports a newer image."""
    site.run("doctor")
    findings = json.loads((site.folder / "artifacts/doctor.json").read_text())["findings"]
    return {one["where"].split()[-1] for one in findings if one["check"] == "image-updates"}


@pytest.fixture
def shop(site):
    """The site beside a database and a built worker, whose tags have moved since their release."""
    publish(site, 1, DB, BASE)
    site.write("worker/Dockerfile", f'FROM {BASE}\nCOPY job /job\nCMD ["sleep", "1d"]\n')
    site.write("worker/job", "1")
    db, worker = {"image": DB, "volumes": ["db:/data"]}, {"build": "worker"}
    services = {"db": db | ALWAYS, "worker": worker | ALWAYS}
    site.merge(COMPOSE, {"services": services, "volumes": {"db": {}}})
    site.succeed("deploy")
    publish(site, 2, DB, BASE)
    yield site
    site.restore()
    site.succeed("deploy")
    remove_volumes(site.node, f"{STACK}_db")


def test_images_move_only_with_a_pull_and_a_database_never_moves_back(shop):
    assert newer(shop) == {"db", "worker"}
    database = tasks("db")
    shop.write("worker/job", "2")
    shop.succeed("deploy")
    assert (inside(shop, "worker", "cat /job"), inside(shop, "worker", "printenv V")) == ("2", "1")
    assert tasks("db") == database

    shop.write("page.txt", "edition-2\n")
    assert "[data-image-update]" in shop.succeed("deploy", "--pull").text
    assert (inside(shop, "db", "cat /data/v"), inside(shop, "worker", "printenv V")) == ("2", "2")

    database = tasks("db")
    assert "db stays on" in shop.succeed("rollback").text
    assert (shop.page(), inside(shop, "worker", "printenv V")) == ("edition-1", "1")
    assert tasks("db") == database

    publish(shop, 3, DB)
    shop.edit("start.sh", "exec gunicorn", "exit 1\nexec gunicorn")
    failed = shop.run("deploy", "--pull")
    assert failed.code != 0, failed.output
    assert failed.rolled_back, failed.output
    assert "db stays on" in failed.errors
    assert inside(shop, "db", "cat /data/v") == "3"

    untouched = tasks("db", "worker")
    shop.edit("start.sh", "exit 1\n", "")
    shop.succeed("deploy")
    assert (shop.page(), tasks("db", "worker")) == ("edition-2", untouched)


def test_services_that_share_a_build_keep_their_tasks_when_another_is_edited(site, undo):
    publish(site, 1, BASE)
    undo(lambda: (site.restore(), site.succeed("deploy")))
    site.write("worker/Dockerfile", f'FROM {BASE}\nCMD ["sleep", "1d"]\n')
    twins = {name: {"build": "worker", **ALWAYS} for name in ("mail", "worker")}
    site.merge(COMPOSE, {"services": twins})
    site.succeed("deploy")
    before = tasks(*twins)
    for name in twins:
        tagged, _at, digest = image_of(name).partition("@")
        repository, _colon, tag = tagged.partition("/")[2].partition(":")
        link = f"{REPOSITORIES}/{repository}/_manifests/tags/{tag}/current/link"
        assert site.node.run(f"cat {link}").strip() == digest
    site.write("page.txt", "edition-2\n")
    site.succeed("deploy")
    assert (site.page(), tasks(*twins)) == ("edition-2", before)


def test_a_changed_value_and_its_rollback_build_and_push_nothing(site):
    before = image_of("web"), registry_files(site)
    site.succeed("env", "set", "SECRET_KEY=another-key")
    for command, key in (("deploy", "another-key"), ("rollback", SECRET_KEY)):
        site.succeed(command)
        assert inside(site, "web", "printenv SECRET_KEY") == key
        assert (image_of("web"), registry_files(site)) == before
