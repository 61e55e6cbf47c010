"""A Compose file opens no loopback port, and its image gets no secret of the controller."""

import json

import pytest

from tests.machines.cluster import cluster
from tests.machines.storage import image, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stack-files")]


def test_a_loopback_port_is_withheld_and_an_open_one_rejects_the_release(make_stack):
    stack = make_stack("local")
    (stack.folder / "Dockerfile").write_text(f"FROM {image()}\nCOPY . /app\nVOLUME /state\n")
    (stack.folder / ".vault-password").write_text("hush")

    def write(*ports):
        web = service(image="local/web:1", build=".", command="python3 -m http.server 80")
        stack.write({"web": {**web, "ports": ports}}, {})

    def release(*ports):
        write(*ports)
        stack.succeed()
        published = cluster().service("local_web")["EndpointSpec"]["Ports"]
        assert [port["PublishedPort"] for port in published] == [8085]

    def findings(playbook):
        report = stack.folder.parent / f"{playbook}.json"
        stack.run(f"playbooks/{playbook}.yml", report=str(report))
        return json.loads(report.read_text())["findings"]

    release("8085:80", "127.0.0.1:8086:81")
    assert ".vault-password" not in stack.inside("ls", "-A", "/app")
    assert "port-withheld" in {found["rule"] for found in findings("lint")}
    (mount,) = cluster().service("local_web")["TaskTemplate"]["ContainerSpec"]["Mounts"]
    assert (mount["Target"], mount["Source"][:15]) == ("/state", "local_web-state")

    specs = cluster().specs()
    write("127.0.0.1:8085:80", "127.0.0.1:8086:81")
    assert "[port-undeclared]" in stack.run("rolling_update.yml").errors
    assert cluster().specs() == specs
    errors = [found["check"] for found in findings("doctor") if found["level"] == "error"]
    assert errors == ["port-exposed"]
