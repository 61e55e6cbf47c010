"""A release that is killed after any step is finished or rolled back by the same command."""

import shlex
import signal

import pytest

from tests.machines.cluster import cluster
from tests.machines.tiny import PROBE, SMOKE, program

pytestmark = [pytest.mark.machines, pytest.mark.scenario("rollout")]

UPDATE = "rolling_update.yml"
WEB = "docker service inspect -f '{{json .Spec.TaskTemplate}} {{json .UpdateStatus}}' STACK_web"
# In the order of a release: a command that succeeds on the manager from that step on.
STEPS = {
    "locked": "docker config inspect STACK_lock",
    "job started": "docker service ps --format {{.CurrentState}} STACK_migrate | grep ^Running",
    "deployed": f"{WEB} | grep VERSION=TAG",
    "updated": f"""{WEB} | grep 'VERSION=TAG.*"State":"completed"'""",
}


def write(tiny, status=200):
    services = {
        "web": tiny.web(status, deploy={"replicas": 1}),
        "migrate": program("import time; time.sleep(3)"),
    }
    tiny.write(services, before=["migrate"], probe=PROBE, smoke=SMOKE)


def kill_after(step, tiny, start, tag):
    """Start the release, and kill its controller once the manager shows the step."""
    reached = STEPS[step].replace("STACK", tiny.name).replace("TAG", tag)
    loop = f"until {reached}; do sleep 0.2; done >/dev/null 2>&1"
    run = start(UPDATE, f"tag={tag}", "probe=false")
    cluster().managers[0].run(f"timeout 100 sh -c {shlex.quote(loop)}")
    run.kill()
    assert run.process.returncode == -signal.SIGKILL, f"{step}: {run.printed}"


def test_a_killed_release_is_finished_or_rolled_back_by_the_same_command(tiny, start):
    write(tiny)
    assert tiny.release("1", "probe=false").code == 0
    for number, step in enumerate(STEPS, 2):
        tag = str(number)
        kill_after(step, tiny, start, tag)
        again = tiny.release(tag, "probe=false")
        assert again.code == 0, f"{step}: {again.output}"
        record = tiny.record(tiny.recorded()[-1])
        assert (record["tag"], record["verdict"], tiny.services()) == (tag, "converged", {"web"})
        tiny.responds_as(tag)

    # Swarm completes this update, because the health check does not see the status.
    write(tiny, 500)
    kill_after("deployed", tiny, start, "9")
    again = tiny.release("9", "probe=false")
    assert (again.code, again.rolled_back, tiny.services()) == (2, True, {"web"}), again.output
    tiny.responds_as(tag)
