"""Existing data moves into a stack's volume, before its first release and after it."""

import os

import pytest

from tests.machines.cluster import cluster
from tests.machines.storage import image, service

IMPORT = "playbooks/volume_import.yml"
OWNERS = ("stat", "-c", "%u:%g:%a", "/data", "/data/row")


@pytest.mark.usefixtures("swarm")
def test_a_volume_and_a_folder_move_in_with_their_owners(make_stack, undo, tmp_path, monkeypatch):
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/none")  # the controller has no engine
    stack, node = make_stack("moved"), cluster().managers[0]
    stack.write({"web": service("data:/data")}, {"data": {}}, dialect="compose")
    stack.variables = {"stacks": ["moved"]}
    undo(node.run, "docker rm -f old-db")
    node.run(f"docker run -d --name old-db -v moved_old:/data {image()} sleep infinity")
    fill = "echo old >/data/row; chown -R 999:998 /data; chmod 700 /data; chmod 640 /data/row"
    node.run(f"docker exec -u 0 old-db sh -c '{fill}'")

    busy = stack.run(IMPORT, volume="data", from_volume="moved_old")
    assert (busy.code, "old-db" in busy.text) == (2, True), busy.output
    node.run("docker kill old-db")
    stack.succeed(IMPORT, volume="data", from_volume="moved_old")
    stack.succeed()
    assert stack.inside(*OWNERS, flags="-u 0").split() == ["999:998:700", "999:998:640"]

    folder = tmp_path / "new data"
    folder.mkdir()
    (folder / "row").write_text("new")
    for path in (folder, folder / "row"):
        os.chown(path, 1234, 5678)
        path.chmod(0o750)
    given = {"volume": "data", "from_path": str(folder)}
    assert stack.run(IMPORT, **given).code == 2
    assert stack.succeed(IMPORT, "--check", aside=True, **given).changed
    assert stack.inside("cat", "/data/row", flags="-u 0") == "old\n"

    stack.succeed(IMPORT, aside=True, **given)
    assert stack.inside(*OWNERS, flags="-u 0").split() == ["1234:5678:750"] * 2
    assert stack.inside("cat", "/data/row", flags="-u 0") == "new"
    assert node.run("cat /var/lib/docker/volumes/moved_data.before.*/_data/row") == "old\n"
