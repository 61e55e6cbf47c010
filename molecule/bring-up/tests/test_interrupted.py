"""site.yml is stopped on its way from nothing, and the same command takes the work up again."""

import json
import time

import pytest

from tests.machines import health
from tests.machines.cluster import cluster
from tests.machines.rollouts import Background
from tests.machines.storage import Stack, image, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("interrupted")]

PORT = 8085
# In the order of a bring-up: what the run has printed with -vvv, a command that must then succeed
# on the manager, and the seconds from there until Ctrl-C.
STOPS = {
    "settings": ("Configure | Write daemon.json", "", 0.5),
    "restart": ("Restart the engine", "", 1.0),
    "kernel": ("Kernel | Set the kernel", "", 0.5),
    "init": ("Init | Initialize the swarm", "", 0.7),
    "join": ("Join | Join the workers", "", 0.7),
    "labels": ("Nodes | Set labels", "", 0.3),
    "certificates": ("Certificate | Create the CA certificate", "", 0.2),
    "trust": ("Trust | Install the registry", "", 0.5),
    "login": ("Service | Store certificate", "", 0.5),
    "registry": ("Service | Deploy the registry", "", 0.7),
    "build": ("", "pgrep -fx 'sleep 11'", 1.0),
    "secrets": ("", "docker secret ls | grep slow_token", 0.0),
    "deploy": ("docker_stack.py", "", 1.0),
    "verdict": ("docker_stack.py", "docker service inspect slow_web", 4.0),
}
ROUNDS = [list(STOPS)[first::4] for first in range(4)]


def interrupt(stack, folder, printed, command, seconds):
    folder.mkdir()
    run = Background(folder, *stack.words("site.yml", "-vvv"))
    try:
        # The run comes this far, so nothing has failed for what an earlier stop had left.
        run.wait_for(lambda output, _samples: printed in output, 600)
        if command:
            look = f"{{ {command}; }} >/dev/null 2>&1 && echo there; true"
            run.wait_for(lambda *_: cluster().managers[0].run(look), 600)
        time.sleep(seconds)
        run.interrupt()
    finally:
        run.kill()
    assert run.process.returncode != 0, run.printed
    assert "SWMTKN-1" not in run.printed  # whatever is interrupted, no join token is shown


@pytest.mark.sampled(1)
@pytest.mark.parametrize("stops", ROUNDS, ids="-".join)
def test_an_interrupted_bring_up_converges(stops, tmp_path):
    cluster().empty()
    stack, victim = Stack(tmp_path, "slow"), cluster().workers[-1]
    (stack.folder / "web").mkdir()
    (stack.folder / "web/Dockerfile").write_text(f'FROM {image()}\nRUN ["sleep", "11"]\n')
    (stack.folder / "token").write_text("a token")
    web = service(
        image="slow/web:${TAG:-1}",
        build="web",
        command=["python3", "-m", "http.server", "8000", "-d", "/run/secrets"],
        ports=[f"{PORT}:8000"],
        secrets=["token"],
    )
    document = {"services": {"web": web}, "secrets": {"token": {"file": "token"}}}
    (stack.folder / "docker-stack.yml").write_text(json.dumps(document))

    for name in stops:
        interrupt(stack, tmp_path / name, *STOPS[name])
    victim.run("sync")
    cluster().lab("off", victim.name)
    try:
        run = stack.run("site.yml")
    finally:
        cluster().lab("on", victim.name)
    assert run.code != 0, run.output
    assert victim.name in " ".join([*run.result["unreachable"], run.errors])

    stack.succeed()
    assert stack.succeed().changed == 0
    assert health.lasting_problems(cluster(), 60) == []  # no node is there twice, and no lock left
    assert {node.get("/token", PORT)[2] for node in cluster().nodes} == {b"a token"}
    secrets = cluster().managers[0].run("docker secret ls --format '{{.Name}}'").split()
    names = [name.rpartition("_")[0] for name in secrets]
    assert len(names) == len(set(names)), secrets
