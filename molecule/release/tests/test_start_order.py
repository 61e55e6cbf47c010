"""A Compose file's `depends_on` and `restart` work as written, without a definition.yml."""

import json

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import image

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stack-files")]

UPDATE = "rolling_update.yml"
HEALTHY = {"condition": "service_healthy"}
DONE = {"condition": "service_completed_successfully"}
SLEEP = "exec sleep 100000"


def shell(script, **more):
    redis = image().replace("debian-python:3.13", "debian-redis:8.0")
    body = {"image": redis, "entrypoint": ["sh", "-ec", script], "stop_grace_period": "1s"}
    return {**body, "init": True, **more}


def note(what):
    """Append to the database's list of events. It fails while there is no database."""
    return f"redis-cli -h db rpush events {what}"


def database(**more):
    check = {"test": "redis-cli ping | grep -q PONG", "interval": "2s", "start_period": "30s"}
    return shell(
        "sleep 3; exec redis-server --protected-mode no --save ''", healthcheck=check, **more
    )


def write(stack, **services):
    (stack.folder / "docker-compose.yml").write_text(json.dumps({"services": services}))
    (stack.folder / ".env").write_text("TAG=1\n")


def events(stack):
    return stack.inside("redis-cli", "lrange", "events", "0", "-1", name="db").split()


def tasks(stack, *names):
    """IDs of all tasks that these services ever had."""
    full = " ".join(f"{stack.name}_{name}" for name in names)
    return set(cluster().managers[0].run(f"docker service ps -q {full}").split())


def test_a_migration_runs_once_between_the_database_and_the_application(make_stack):
    stack = make_stack("ordered")
    migrate = f"sleep 3; {note('migrate-${TAG}')}; test ${{TAG}} != 3"
    services = {
        "db": database(),
        "migrate": shell(migrate, restart="no", depends_on={"db": HEALTHY}),
        "seed": shell(note("seed-${TAG}"), restart="on-failure:1", depends_on={"migrate": DONE}),
        "web": shell(f"{note('web-${TAG}')}; {SLEEP}", depends_on={"seed": DONE}),
    }
    write(stack, **services)
    first = stack.succeed(UPDATE)
    assert first.verdicts == dict.fromkeys(services, "converged")
    assert "db -> migrate -> seed -> web" in first.output
    assert events(stack) == ["migrate-1", "seed-1", "web-1"]
    assert stack.succeed(UPDATE).changed == 0

    kept = tasks(stack, "db")
    stack.succeed(UPDATE, tag="2")
    assert events(stack)[3:] == ["migrate-2", "seed-2", "web-2"]
    assert tasks(stack, "db") == kept

    # The database changes first, and is rolled back when the migration fails.
    kept = tasks(stack, "web")
    write(stack, **{**services, "db": database(deploy={"labels": {"size": "large"}})})
    bad = stack.run(UPDATE, tag="3")
    assert bad.code != 0, bad.output
    assert bad.verdicts == {"db": "converged", "migrate": "failed"}, bad.output
    assert bad.release["put_back"] == {"number": 2, "tag": "2", "verdict": "converged"}
    assert "size" not in cluster().service("ordered_db")["Labels"]
    assert (events(stack)[6:], tasks(stack, "web")) == (["migrate-3"], kept)

    stack.succeed("playbooks/rollback.yml", release="1")
    assert events(stack)[7:] == ["web-1"]


def test_work_that_ends_runs_once_and_a_worker_comes_back(make_stack, undo):
    stack, manager = make_stack("once"), cluster().managers[0]
    after = {"depends_on": {"db": HEALTHY}}
    on_workers = {"placement": {"constraints": ["node.role == worker"]}}
    never = {"restart_policy": {"condition": "none"}}
    once = {
        "no": shell(note("no"), restart="no", **after),
        "failure": shell(note("failure"), restart="on-failure", **after),
        "none": shell(note("none"), deploy=never, **after),
    }
    jobs = {"warm": {**DONE, "required": False}, "each": DONE}
    services = {
        "db": database(deploy={"placement": {"constraints": ["node.role == manager"]}}),
        "warm": shell("exit 1", **after),
        "each": shell("redis-cli -h db incr nodes", deploy={"mode": "global"}, **after),
        "worker": shell(SLEEP, restart="no", deploy=on_workers, depends_on=jobs),
    }
    write(stack, **services, **once)
    verdicts = stack.succeed(UPDATE).verdicts
    assert verdicts == {**dict.fromkeys([*once, *services], "converged"), "warm": "failed"}
    assert int(stack.inside("redis-cli", "get", "nodes", name="db")) == len(cluster().nodes)
    ran = tasks(stack, *once)
    assert stack.succeed(UPDATE).changed == 0

    home = stack.node("worker")
    undo(manager.run, f"docker node update --availability active {home.name}")
    manager.run(f"docker node update --availability drain {home.name}")
    until(lambda: stack.node("worker") != home, 90, "the worker on another node")
    manager.run(f"docker node update --availability active {home.name}")

    write(stack, **{**services, "worker": {**services["worker"], "environment": ["A=b"]}}, **once)
    stack.succeed(UPDATE)
    assert (sorted(events(stack)), tasks(stack, *once)) == (sorted(once), ran)


def test_a_stack_that_docker_deployed_keeps_its_tasks(make_stack):
    stack, manager = make_stack("earlier"), cluster().managers[0]
    migrate = shell("true", deploy={"restart_policy": {"condition": "none"}})
    web = shell(SLEEP, restart="no", depends_on=["migrate"])
    text = json.dumps({"services": {"web": web, "migrate": migrate}})
    manager.run(f"docker stack deploy --resolve-image never -c - earlier <<'END'\n{text}\nEND")
    until(lambda: stack.node("web") is not None, 90, "a running task")
    running = tasks(stack, "web")
    write(stack, web={**web, "depends_on": {"migrate": DONE}}, migrate=migrate)
    stack.succeed("playbooks/adopt.yml")
    run = stack.succeed()
    assert run.verdicts == {"web": "converged"}
    assert tasks(stack, "web") == running
    web["environment"] = {"EDITION": "2"}
    write(stack, web=web)
    stack.succeed()
    policy = cluster().service("earlier_web")["TaskTemplate"]["RestartPolicy"]
    assert policy["Condition"] == "on-failure"
