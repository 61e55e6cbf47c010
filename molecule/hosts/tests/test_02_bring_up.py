"""Bare hosts become a cluster. Each run is rejected or interrupted a step later than the last.

The tests are one sequence.
"""

import json
import time

import pytest

from tests.machines import health
from tests.machines.cluster import cluster
from tests.machines.dry_runs import dry_run
from tests.machines.packages import engines
from tests.machines.rollouts import Background
from tests.machines.storage import Stack, image, service
from tests.machines.walls import provider_drops

pytestmark = [pytest.mark.machines, pytest.mark.no_swarm]

PORT = 8085
BARE = {"m1": "", "w1": "26.1", "w2": "", "w3": ""}
# cloud-init reports by files that it has begun and ended. unattended-upgrades holds apt's locks.
FIRST_BOOT = """set -e
mkdir -p /run/cloud-init
echo {} >/run/cloud-init/status.json
systemd-run sh -c 'sleep 20; echo {} >/run/cloud-init/result.json'
systemd-run python3 -c '
import fcntl, time
held = [open(path, "w") for path in ("/var/lib/dpkg/lock-frontend", "/var/lib/apt/lists/lock")]
for file in held:
    fcntl.lockf(file, fcntl.LOCK_EX)
time.sleep(60)'
"""


def assert_no_token(output):
    assert "SWMTKN-1" not in output, "a join token was printed"


@pytest.fixture(scope="module")
def stack(tmp_path_factory):
    """A stack with a build that takes long enough to be interrupted, a secret and a job."""
    made = Stack(tmp_path_factory.mktemp("slow"), "slow")
    (made.folder / "web").mkdir()
    (made.folder / "web/Dockerfile").write_text(f'FROM {image()}\nRUN ["sleep", "6"]\n')
    (made.folder / "token").write_text("a token")
    web = service(
        image="slow/web:${TAG:-1}",
        build="web",
        command=["python3", "-m", "http.server", "8000", "-d", "/run/secrets"],
        ports=[f"{PORT}:8000"],
        secrets=["token"],
    )
    services = {"web": web, "yearly": service(command=["true"])}
    document = {"services": services, "secrets": {"token": {"file": "token"}}}
    definition = {"stack_definition": {"schedule": {"yearly": {"when": "0 3 1 7 *"}}}}
    (made.folder / "definition.yml").write_text(json.dumps(definition))
    (made.folder / "docker-stack.yml").write_text(json.dumps(document))
    return made


@pytest.fixture
def interrupt(stack, tmp_path):
    """Return a function that runs site.yml, and presses Ctrl-C some `seconds` after a point.

    That point is a task's name, or a command that succeeds on the manager. Reaching it proves that
    the earlier runs have left nothing that fails this one.
    """

    def run_until(task="", command="true", seconds=0.0):
        look = f"{{ {command}; }} >/dev/null 2>&1 && echo there; true"
        run = Background(tmp_path, *stack.words("site.yml", "-vvv"))
        try:
            run.wait_for(lambda output, _samples: task in output, 900)
            if not task:
                run.wait_for(lambda *_: cluster().managers[0].run(look), 900)
            time.sleep(seconds)
            run.interrupt()
        finally:
            run.kill()
        assert run.process.returncode != 0, run.printed
        assert_no_token(run.printed)

    return run_until


def test_a_dry_run_names_the_packages_and_installs_nothing(stack):
    run = dry_run(stack.run, "site.yml")
    for name in ("m1", "w2", "w3"):
        assert f"{name}: would install " in run.text, run.output
    assert all(run.recap[name]["changed"] for name in BARE)
    assert engines() == BARE


def test_a_repository_with_another_key_is_not_trusted(stack):
    run = stack.run("site.yml", docker_engine_repository_fingerprint="A" * 40)
    assert run.code != 0, run.output
    assert "A" * 40 in run.errors
    assert engines() == BARE
    for node in cluster().nodes:
        node.run("test ! -e /etc/monsterstack-swarm-docker.asc")


def test_the_engines_are_installed_although_a_first_boot_goes_on(interrupt):
    cluster().node("w3").run(FIRST_BOOT)
    interrupt("Configure | Write daemon.json", seconds=0.5)
    for node in cluster().nodes:
        node.run("command -v dockerd")


def test_a_closed_port_is_named_at_the_join(stack, interrupt):
    interrupt("Init | Initialize the swarm", seconds=0.7)
    with provider_drops("tcp dport 2377"):
        run = stack.run("site.yml")
    assert run.code != 0, run.output
    assert "so it cannot join. Open 2377/tcp" in run.errors


def test_blocked_esp_stops_every_run_before_the_first_service(stack, interrupt):
    """Only these runs finish the join, so they are verbose too."""
    with provider_drops("ip protocol esp"):
        interrupt("Join | Join the workers", seconds=0.7)
        # The swarm gets the inventory's heartbeat period after the join.
        for meant in (["swarm/Dispatcher/HeartbeatPeriod"], []):
            run = cluster().playbook(*stack.words("site.yml", "-vvv"), meant=meant)
            assert_no_token(run.output)
            assert run.code != 0, run.output
            assert "ESP" in run.errors
            assert cluster().managers[0].run("docker service ls -q") == ""


def test_a_run_finishes_what_interrupted_runs_have_begun(stack, interrupt):
    interrupt("Certificate | Create the CA certificate", seconds=0.2)
    interrupt("Service | Store certificate", seconds=0.5)
    interrupt(command="pgrep -fx 'sleep 6'")
    interrupt(command="docker secret ls | grep slow_token")
    assert_no_token(stack.succeed("site.yml", "-vvv").output)
    assert health.lasting_problems(cluster(), 60) == []  # no node is there twice, and no lock left
    assert {node.get("/token", PORT)[2] for node in cluster().nodes} == {b"a token"}
    secrets = cluster().managers[0].run("docker secret ls --format '{{.Name}}'").split()
    names = [name.rpartition("_")[0] for name in secrets]
    assert len(names) == len(set(names)), secrets


def test_a_second_run_changes_nothing_and_upgrades_no_engine(stack):
    run = stack.succeed(docker_engine_source="docker", docker_engine_version="28.5")
    assert run.changed == 0, run.output
    assert engines() == {"m1": "26.1", "w1": "26.1", "w2": "28.5", "w3": "28.5"}


def test_a_dry_run_starts_no_scheduled_job(stack):
    # The timer's first run stores the schedule, which must not happen during the comparison.
    cluster().managers[0].run("systemctl start swarm-jobs.service")
    run = dry_run(stack.run, "playbooks/jobs.yml", do="run", job="yearly")
    assert "yearly would run now" in run.text, run.output
    runs = "docker service ls -q --filter label=monsterstack.swarm.job.run"
    assert cluster().managers[0].run(runs) == ""


def test_the_inventorys_own_stack_replaces_the_first_one(stack):
    stack.succeed("playbooks/teardown.yml", confirm=stack.name)
    run = cluster().playbook("site.yml")
    assert (run.code, run.release["verdict"]) == (0, "converged"), run.output
    services = cluster().managers[0].run("docker service ls --format '{{.Name}}'")
    assert sorted(services.split()) == ["kiosk_store", "kiosk_web", "registry"]
