"""With `dialect: compose`, data, names and helpers behave as they do under Compose."""

import pytest

from tests.machines.storage import image

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stack-files")]

CHECK = "import socket; [socket.create_connection((name, 8000)) for name in ('web', 'front')]"


def test_a_compose_file_keeps_its_data_through_a_release_and_a_rollback(make_stack):
    stack = make_stack("composed")
    (stack.folder / "inbox").mkdir()
    (stack.folder / "inbox/letter").write_text("hello\n")
    (stack.folder / "Dockerfile").write_text(f"FROM {image()}\nVOLUME /state\n")
    web = {
        "build": ".",
        "init": True,
        "container_name": "front",
        "command": "sh -c 'sleep 8; exec python3 -m http.server'",
        "healthcheck": {"test": ["CMD", "python3", "-c", CHECK], "interval": "2s"},
        "volumes": ["./inbox:/inbox"],
        "tmpfs": ["/scratch:uid=1234"],
    }
    helper = {"image": image(), "entrypoint": [], "command": "true", "network_mode": "host"}

    def release(version):
        services = {"web": {**web, "environment": {"VERSION": version}}, "helper": helper}
        stack.write(services, {}, dialect="compose")
        return stack.succeed()

    def seen():
        script = "echo $VERSION; cat /state/a /inbox/b /inbox/letter; stat -c %u /scratch"
        return stack.inside("sh", "-c", script).split()

    release(1)
    stack.inside("sh", "-c", "echo a >/state/a; echo b >/inbox/b")
    release(2)
    assert seen() == ["2", "a", "b", "hello", "1234"]
    assert release(2).changed == 0
    stack.succeed("playbooks/rollback.yml", release="previous")
    assert seen() == ["1", "a", "b", "hello", "1234"]
