"""Status and doctor name what was changed by hand, and the doctor warns as site.yml does."""

import json

import pytest

from tests.machines.cluster import cluster
from tests.machines.doctor import Doctor
from tests.machines.tiny import PROBE, program

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stacks")]

SECRET = "typed-by-hand-4711"
QUICK = {"update_config": {"order": "stop-first", "monitor": "1s"}}
IDLE = program("", command=["sleep", "1000000"], init=True, deploy=QUICK)
# Inside the default pool, and beyond the networks that a test gets from it.
ROUTE = "10.201.250.0/24"


def drift(run, tiny):
    assert run.code == 0, run.output
    found = [one for one in run.result["drift"] if one["stack"] == tiny.name]
    return {one["service"]: (one["kind"], set(one["keys"])) for one in found}


def test_changes_by_hand_are_named_until_the_remedy_undoes_them(tiny, undo, tmp_path):
    manager, worker, name = cluster().managers[0], cluster().workers[0], tiny.name
    settings = {"port": tiny.port, "scaled": {"replicas": 1}}
    number = "{{ settings.scaled.replicas }}"
    scaled = IDLE | {"deploy": IDLE["deploy"] | {"replicas": number}}
    tiny.write({"changed": IDLE, "scaled": scaled, "gone": IDLE}, settings=settings)
    file = tiny.folder / "compose.yml.j2"
    file.write_text(file.read_text().replace(f'"{number}"', number))
    for playbook, *words in (["rolling_update.yml"], ["playbooks/scale.yml", "scaled=2"]):
        run = tiny.run(playbook, *words)
        assert run.code == 0, run.output
    manager.run(f"docker service update --detach --force {name}_changed")  # the doctor's advice
    assert drift(tiny.run("playbooks/status.yml"), tiny) == {}

    image = tiny.spec("changed")["TaskTemplate"]["ContainerSpec"]["Image"]
    manager.run(
        f"set -e; docker service scale --detach {name}_scaled=1; docker service rm {name}_gone;"
        f" docker service create --detach --no-resolve-image --name {name}_extra --replicas 0"
        f" --label com.docker.stack.namespace={name} {image};"
        f" docker service update --detach --no-resolve-image --image {image.partition('@')[0]}"
        f" --env-add TOKEN={SECRET} --label-add note={SECRET} --limit-memory 64M"
        f" --mount-add type=tmpfs,dst=/scratch --publish-add {tiny.port}:9/udp {name}_changed"
    )
    keys = {"image", "environment TOKEN", "deploy.labels note", "volumes /scratch"}
    keys |= {"deploy.resources.limits.memory", f"ports {tiny.port}:9/udp"}
    expected = {
        "changed": ("changed", keys),
        "scaled": ("changed", {"deploy.replicas"}),
        "gone": ("removed", set()),
        "extra": ("added", set()),
    }
    page = tmp_path / "status.html"
    status = tiny.run("playbooks/status.yml", f"page={page}")
    assert drift(status, tiny) == expected
    assert "environment TOKEN" in page.read_text()

    device = worker.run(f"ip -o route get {manager.address}").split(" dev ")[1].split()[0]
    undo(worker.run, f"ip route flush {ROUTE}")
    worker.run(f"ip route add {ROUTE} dev {device}")
    doctor = Doctor(*tiny.words("-vvv"))
    warned = {
        (one["check"], one["where"])
        for one in doctor.report["findings"]
        if one["level"] == "warning"
    }
    assert warned >= {("service-drift", f"service {name}_{one}") for one in expected}
    assert ("address-pool", worker.name) in warned
    assert not {check for check, _where in warned} & {"stack-files", "inventory-variables"}, warned
    assert drift(doctor.run, tiny) == expected
    assert SECRET not in status.output + page.read_text() + doctor.run.output

    run = tiny.run("site.yml")
    assert run.code == 0, run.output
    assert "[address-pool]" in run.output
    assert tiny.services() == {"changed", "scaled", "gone"}
    assert tiny.spec("changed")["TaskTemplate"]["ContainerSpec"]["Image"] == image
    assert tiny.spec("scaled")["Mode"]["Replicated"]["Replicas"] == 2
    assert drift(tiny.run("playbooks/status.yml"), tiny) == {}


@pytest.mark.sampled(1, "operations")
def test_a_rotation_a_canary_and_a_rollback_are_no_drift(tiny):
    token = "{{ lookup('monsterstack.swarm.credential', 'token', folder=credentials_folder) }}"
    services = {"web": tiny.web(secrets=["token"])}
    tiny.write(services, probe=PROBE, secrets={"token": token}, renewable=["token"])
    file = tiny.folder / "compose.yml.j2"
    secrets = {"token": {"external": True, "name": "{{ secret_names.token }}"}}
    file.write_text(json.dumps({"services": services, "secrets": secrets}, indent=1))
    for playbook, *words in (
        ["rolling_update.yml", "probe=false"],
        ["playbooks/rotate_secrets.yml"],
        ["rolling_update.yml", "tag=2", "canary=true", "canary_seconds=5"],
        ["playbooks/rollback.yml", "release=previous"],
    ):
        run = tiny.run(playbook, *words)
        assert (run.code, run.result["changed"]) == (0, True), run.output
        assert drift(tiny.run("playbooks/status.yml"), tiny) == {}, playbook
