"""What Docker deploys comes up, and what Swarm cannot do is rejected before anything changes."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.closed_ports import CHAIN
from tests.machines.cluster import cluster, until
from tests.machines.storage import image, pins, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stack-files")]

WORKER = "node.role == worker"
SERVER = ["python3", "-m", "http.server", "8000", "-d", "/etc"]
PORT = 8085


def put(stack, files):
    for name, content in files.items():
        (stack.folder / name).parent.mkdir(exist_ok=True)
        (stack.folder / name).write_bytes(content)


def write(stack, **document):
    (stack.folder / "docker-stack.yml").write_text(json.dumps(document))


def test_files_beside_the_stack_file_follow_releases_and_data_stays(make_stack):
    stack = make_stack("beside")
    binary = bytes(range(256))
    put(stack, {"html/page": b"one", "html/empty": b"", "run.sh": b"#!/bin/sh\necho ran\n"})
    put(stack, {"store.p12": binary, "name.txt": b"{{ .Service.Name }}"})
    (stack.folder / "run.sh").chmod(0o755)
    mounts = ("./html:/srv:ro", "./run.sh:/run.sh", "./data:/data")
    more = {"environment": {"SALT": "s3cret{{x+y"}, "networks": ["back"]}
    write(
        stack,
        services={"web": service(*mounts, on=WORKER, secrets=["store"], configs=["name"], **more)},
        networks={"back": {"driver": "bridge"}},
        secrets={"store": {"file": "store.p12"}},
        configs={"name": {"file": "name.txt", "template_driver": "golang"}},
    )
    assert stack.succeed("site.yml", "--check").changed > 0
    assert "s3cret" not in stack.succeed().everything
    look = "cat /srv/page /srv/empty; /run.sh; cat /name; printenv SALT; touch /data/kept"
    assert stack.inside("sh", "-ec", look) == "oneran\nbeside_webs3cret{{x+y\n"
    assert bytes.fromhex(stack.inside("od", "-An", "-tx1", "/run/secrets/store")) == binary
    assert "beside_dir-data" in pins()[stack.node().name]
    assert stack.succeed().changed == 0

    put(stack, {"html/page": b"two"})
    stack.succeed()
    assert stack.inside("cat", "/srv/page", "/data/kept") == "two"

    # An emergency does not depend on the working copy.
    (stack.folder / "docker-stack.yml").write_text("services: [")
    assert stack.run("site.yml").code != 0
    stack.succeed("playbooks/rollback.yml")
    assert stack.inside("cat", "/srv/page", "/data/kept") == "one"


def test_another_mode_needs_consent_and_a_renamed_service_keeps_its_port(make_stack):
    stack = make_stack("modes")
    web = service(command=SERVER, ports=[f"{PORT}:8000"])
    write(stack, services={"web": web, "other": service()})
    stack.succeed()
    specs = cluster().specs()
    other = service(environment={"V": "2"})
    other["deploy"]["mode"] = "global"
    write(stack, services={"front": web, "other": other})
    for flags in (["--check"], []):
        run = stack.run("site.yml", *flags)
        assert "recreate=other" in run.errors, run.output
    assert cluster().specs() == specs

    run = stack.succeed(recreate="other")
    assert run.verdicts == {"front": "converged", "other": "converged"}
    assert "Global" in cluster().service("modes_other")["Mode"]
    until(lambda: cluster().managers[0].get("/hostname", PORT)[0] == 200, 60, "a response")
    assert stack.succeed().changed == 0


def test_the_doctor_is_quiet_on_dnsrr_and_names_lost_firewall_rules(make_stack, undo):
    stack, node = make_stack("rules"), cluster().node("w2")
    named = service(command=SERVER)
    named["deploy"]["endpoint_mode"] = "dnsrr"
    web = service(command=SERVER, ports=[f"{PORT}:8000"], on="node.hostname == w1")
    write(stack, services={"named": named, "web": web})
    stack.succeed()

    def errors():
        report = stack.folder / "doctor.json"
        report.unlink(missing_ok=True)
        run = stack.run("playbooks/doctor.yml", report=str(report))
        assert report.exists(), run.output
        found = json.loads(report.read_text())["findings"]
        return [one for one in found if one["level"] == "error"]

    assert errors() == []
    repair = "iptables -t nat -S PREROUTING | grep -q 'j DOCKER$' || systemctl restart docker"
    undo(node.run, repair)
    node.run(
        "for table in nat filter mangle; do iptables -t $table -F; iptables -t $table -X; done"
    )
    # The rules that close Swarm's ports come back by themselves, unlike Docker's.
    until(lambda: CHAIN in node.run("iptables -t mangle -S PREROUTING"), 60, "the closed ports")
    (error,) = errors()
    assert error["where"] == node.name
    assert "do=restart" in error["remedy"]
    run = stack.run("playbooks/maintenance.yml", do="restart", node=node.name)
    assert run.code == 0, run.output
    until(lambda: node.get("/hostname", PORT)[0] == 200, 60, "a response")


def test_changed_sources_under_the_running_tag_are_named(make_stack):
    stack = make_stack("same")
    put(stack, {"web/Dockerfile": f"FROM {image()}\nCOPY page /\n".encode(), "web/page": b"one"})
    write(stack, services={"web": service(image="same/web:${TAG:-1}", build="web")})
    stack.succeed()
    assert "have changed since the build" not in stack.succeed().text
    put(stack, {"web/page": b"two"})
    run = stack.succeed()
    assert (run.changed, stack.inside("cat", "/page")) == (0, "one")
    assert "have changed since the build" in run.text
    broken = service(image="same/web:${TAG:-1}", build="web", command=["false"])
    write(stack, services={"web": broken})
    run = stack.run("site.yml")
    assert (run.code, run.verdicts["web"] == "converged") == (2, False), run.output
    assert "To release them" in run.text
