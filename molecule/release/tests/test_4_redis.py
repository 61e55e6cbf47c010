"""Redis with MonsterStack's secrets and backup hooks, beside a page that needs no build."""

import json
import time

import pytest
import yaml

from tests.machines.cluster import PROJECT, cluster
from tests.machines.doctor import Doctor
from tests.machines.tiny import IS_UP, PYTHON, Tiny, program

pytestmark = pytest.mark.machines

LOGIN = 'REDISCLI_AUTH="$(cat /run/secrets/redis_password)"'
SERVER = (
    "redis-server --appendonly yes --dir /data --protected-mode no --aclfile /run/secrets/redis_acl"
)


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    # An earlier run has left its stack's password in the credentials directory.
    made = Tiny(tmp_path_factory.mktemp("redis"), f"cache{int(time.time()) % 10_000}", 5110)
    file = PROJECT / "stacks/monsterstack/definition.yml"
    real = yaml.safe_load(file.read_text())["stack_definition"]
    ping = f"{LOGIN} redis-cli -e ping | grep -q PONG".replace("$", "$$")
    redis = program(
        "",
        image="{{ image.redis }}",
        command=SERVER,
        secrets=["redis_acl", "redis_password"],
        volumes=["redis_data:/data"],
        healthcheck=IS_UP | {"test": ["CMD-SHELL", ping]},
        stop_grace_period="10s",
        deploy={"update_config": {"order": "stop-first", "monitor": "5s"}},
    )
    web = made.web(secrets=["redis_password"], deploy={"replicas": 1})
    try:
        made.up(
            {"web": web, "redis": redis},
            volumes=["redis_data"],
            images={"python": PYTHON, "redis": "{{ lab_mirror }}/debian-redis:8.0"},
            secrets={"redis_password": real["secrets"]["redis_password"]},
            **{key: real[key] for key in ("renewable", "derived_secrets", "backup")},
        )
        yield made
    finally:
        made.remove()


def inside(stack, service, script):
    """Return a script's output in the container of a service's only task."""
    (task,) = cluster().tasks(f"{stack.name}_{service}")
    found = f"$(docker ps -q --filter name={task['ID']})"
    return cluster().node(task["Node"]).run(f"docker exec {found} sh -c '{script}'")


def redis(stack, command):
    return inside(stack, "redis", f"{LOGIN} redis-cli -e {command}")


def test_redis_is_backed_up_while_it_runs(stack, tmp_path):
    """The hooks switch the rewriting of its files off for the copy, and on again."""
    tasks = cluster().stack_tasks(stack.name)
    redis(stack, "config resetstat")
    run = stack.run("playbooks/backup.yml", "only=volumes", f"backup_dir={tmp_path}")
    assert run.code == 0, run.output
    assert len(list(tmp_path.glob("*.cluster"))) == 1
    assert "cmdstat_config|set:calls=2," in redis(stack, "info commandstats")
    assert redis(stack, "config get auto-aof-rewrite-percentage").split()[1] == "100"
    assert cluster().stack_tasks(stack.name) == tasks


def test_a_rotation_replaces_the_password_and_loses_no_request_and_no_data(stack):
    manager, file = cluster().managers[0], cluster().secret("redis_password", stack.name)
    listing = f"docker secret ls --format '{{{{.Name}}}}' | grep ^{stack.name}_redis_"
    old, former = file.read_text().strip(), set(manager.run(listing).split())
    assert len(former) == 2
    redis(stack, "set visits 7")

    run = stack.run("playbooks/rotate_secrets.yml")
    new = file.read_text().strip()
    assert run.code == 0, run.output
    # The first release has both values, and the second only the new one.
    assert [one["verdict"] for one in run.result["releases"]] == ["converged"] * 2
    assert run.lost == 0, run.output
    assert new != old
    assert not list(cluster().credentials.glob("*.previous"))
    assert not former & set(manager.run(listing).split())
    shown = run.everything + json.dumps(cluster().specs())
    assert (old in shown, new in shown) == (False, False)

    assert inside(stack, "web", "cat /run/secrets/redis_password") == new
    assert redis(stack, "get visits") == "7\n"
    for value, is_right in ((new, True), (old, False)):
        response = inside(stack, "redis", f"REDISCLI_AUTH={value} redis-cli -e ping 2>&1 || :")
        assert ("PONG" in response) == is_right


def test_status_and_doctor_name_a_variable_that_was_set_by_hand_but_not_its_value(stack, tmp_path):
    typed, page = "typed-by-hand-4711", tmp_path / "status.html"
    change = f"--env-add TOKEN={typed} --label-add note={typed}"
    cluster().managers[0].run(f"docker service update --quiet {change} {stack.name}_web")
    status = stack.run("playbooks/status.yml", f"page={page}")
    assert status.code == 0, status.output
    doctor = Doctor(*stack.words("-vvv"))
    for run in (status, doctor.run):
        # The rotation before has left no drift of its own.
        (found,) = (one for one in run.result["drift"] if one["stack"] == stack.name)
        assert set(found["keys"]) == {"environment TOKEN", "deploy.labels note"}
        assert typed not in run.output + json.dumps(run.result)
    assert "environment TOKEN" in page.read_text()
    assert typed not in page.read_text() + json.dumps(doctor.report)
