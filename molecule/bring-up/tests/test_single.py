"""A cluster of one machine, and on it the ways that images and passwords take to a cluster."""

import json
import subprocess
import time

import pytest

from tests.machines.cluster import cluster
from tests.machines.monsterstack import SERVICES
from tests.machines.rollouts import images

pytestmark = [
    pytest.mark.machines,
    pytest.mark.scenario("single"),
    pytest.mark.usefixtures("single"),
]
sampled = pytest.mark.sampled(1, "on one machine")

REGISTRY = "registry.swarm.internal:5443"


def version():
    """Which release responds."""
    return cluster().managers[0].get("/")[1]["x-version"]


def new_tag():
    return f"2.{int(time.time())}"


def site(folder, **extra):
    """site.yml with these variables, given in a file, as passwords should be."""
    file = folder / "extra.json"
    file.write_text(json.dumps(extra), encoding="utf-8")
    return cluster().playbook("site.yml", "-e", f"@{file}")


def test_one_machine_runs_everything(single):
    for service, replicas in SERVICES.items():
        tasks = cluster().tasks(f"monsterstack_{service}")
        assert [task["Node"] for task in tasks] == ["m1"] * replicas
    status, headers, body = single.get("/")
    assert (status, headers["x-node"]) == (200, "m1")
    assert b"<title>MonsterStack</title>" in body
    run = cluster().playbook("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output
    assert "zones" in run.text, "the summary names what one machine lacks"


def test_redis_is_backed_up_while_it_runs(single, tmp_path):
    """Its hooks switch the rewriting of its files off for the copy, and on again."""
    tasks = cluster().stack_tasks("monsterstack")
    ((_node, container),) = cluster().containers("monsterstack_redis")

    def redis(command):
        login = 'REDISCLI_AUTH="$(cat /run/secrets/redis_password)"'
        return single.run(f"docker exec {container} sh -c '{login} redis-cli -e {command}'")

    redis("config resetstat")
    words = ("-e", "only=volumes", "-e", f"backup_dir={tmp_path}")
    run = cluster().playbook("playbooks/backup.yml", *words)
    assert run.code == 0, run.output
    assert len(list(tmp_path.glob("*.cluster"))) == 1
    assert "cmdstat_config|set:calls=2," in redis("info commandstats")
    assert redis("config get auto-aof-rewrite-percentage").split()[1] == "100"
    assert cluster().stack_tasks("monsterstack") == tasks


@sampled
def test_an_external_registry_is_used_with_the_right_password_only(tmp_path):
    """The cluster's registry, called as one that somebody else runs."""
    before, tag = version(), new_tag()
    wrong = site(tmp_path, registry_mode="external", registry_password="not-this", tag=tag)
    assert (wrong.code != 0, version()) == (True, before), wrong.output
    assert REGISTRY in wrong.errors

    password = (cluster().credentials / "registry_password").read_text().strip()
    extra = {"registry_mode": "external", "registry_password": password}
    run = site(tmp_path, **extra, tag=tag)
    assert (run.code, version()) == (0, tag), run.output
    again = site(tmp_path, **extra)
    assert (again.code, again.changed) == (0, 0), again.output
    assert password not in run.output + again.output


def retag(manager, tag):
    """Gives the images that run another tag on the manager; returns their new names."""
    names = []
    for service in ("frontend", "imagebackend"):
        names.append(f"{REGISTRY}/monsterstack/{service}:{tag}")
        manager.run(f"docker tag {images()[service]} {names[-1]}")
    return names


@sampled
def test_pulled_images_must_be_in_the_registry(single, tmp_path):
    before, tag = version(), new_tag()
    missing = site(tmp_path, images_mode="pull", tag=tag)
    assert (missing.code != 0, version()) == (True, before), missing.output
    assert f"no tag {tag}" in missing.errors
    for name in retag(single, tag):
        single.run(f"docker push -q {name}")
    run = site(tmp_path, images_mode="pull", tag=tag)
    assert (run.code, version()) == (0, tag), run.output


@sampled
def test_images_are_loaded_from_an_archive(single, tmp_path, undo):
    tag, archive = new_tag(), tmp_path / "images.tar"
    redis = f"{single.address.rpartition('.')[0]}.1:5000/debian-redis:8.0"
    # Somebody with a network makes the archive, ...
    single.run(f"docker pull --quiet {redis}")
    names = " ".join([*retag(single, tag), redis])
    with archive.open("wb") as stream:
        save = [*single.ssh, f"sudo docker save {names}"]
        subprocess.run(save, stdout=stream, timeout=300, check=True)
    # ... and a machine that has none of them loads it.
    single.run(f"docker rmi --force {names}")
    undo(cluster().playbook, "site.yml")  # Redis from the inventory's registry again
    extra = {"images_mode": "load", "images_archives": [str(archive)], "tag": tag}
    run = site(tmp_path, **extra)
    assert (run.code, version()) == (0, tag), run.output
    assert images()["redis"].startswith(f"{REGISTRY}/")
    again = site(tmp_path, **extra)
    assert (again.code, again.changed) == (0, 0), again.output


@sampled
def test_a_secret_is_rotated_without_loss(single):
    file, listing = cluster().secret("redis_password"), "docker secret ls --format '{{.Name}}'"
    old = file.read_text().strip()
    former = set(single.run(f"{listing} | grep -E '_redis_(password|acl)_'").split())
    run = cluster().playbook("playbooks/rotate_secrets.yml")
    new = file.read_text().strip()
    assert run.code == 0, run.output
    # With both values, then with the new one alone.
    assert [one["verdict"] for one in run.result["releases"]] == ["converged"] * 2
    assert run.lost == 0, run.output
    assert new != old
    assert not list(cluster().credentials.glob("*.previous"))
    assert len(former) == 2
    assert not former & set(single.run(listing).split())
    shown = run.output + json.dumps(cluster().specs())
    assert (old in shown, new in shown) == (False, False)
    _node, container = cluster().containers("monsterstack_redis")[0]
    ask = f"""docker exec -i {container} sh -c 'REDISCLI_AUTH="$(cat)" redis-cli -e ping'"""
    for value, right in ((new, True), (old, False)):
        assert ("PONG" in single.run(f"printf %s {value} | {ask} 2>&1 || :")) == right
