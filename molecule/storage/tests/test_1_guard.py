"""No release and no drain parts a service from its data."""

from tests.machines.cluster import cluster
from tests.machines.storage import pins, service

W1, W2 = "node.hostname == w1", "node.hostname == w2"


def bound(folder):
    return {"driver_opts": {"type": "none", "o": "bind", "device": folder}}


def test_a_running_service_is_pinned_without_a_restart_and_stays_when_scaled(make_stack):
    stack, manager = make_stack("kept"), cluster().managers[0]
    stack.write({"web": service("data:/data")}, {"data": {}})
    text = (stack.folder / "docker-stack.yml").read_text()
    manager.run(f"echo '{text}' | docker stack deploy -q --detach=false -c - kept")
    home, tasks = stack.node(), cluster().stack_tasks("kept")
    stack.inside("sh", "-c", "echo mine >/data/file")

    drain = stack.run("playbooks/maintenance.yml", do="nothing", node=home.name)
    assert drain.code != 0
    assert "kept_data" in drain.output

    stack.succeed("playbooks/adopt.yml")
    assert stack.succeed("site.yml", "--check").changed > 0
    stack.succeed()
    assert cluster().stack_tasks("kept") == tasks
    assert [name for name, volumes in pins().items() if "kept_data" in volumes] == [home.name]
    assert stack.succeed().changed == 0

    stack.succeed("playbooks/scale.yml", web=3)
    assert [task["Node"] for task in cluster().tasks("kept_web")] == [home.name] * 3


def test_edits_that_would_show_other_data_are_rejected_before_anything_changes(make_stack):
    stack, w1 = make_stack("edit"), cluster().node("w1")
    w1.run("mkdir -p /srv/a /srv/b; touch /srv/a/OLD /srv/b/NEW; docker volume create edit_old")
    w1.run("touch /var/lib/docker/volumes/edit_old/_data/file")
    before = {
        "moved": service("data:/data", on=W1),
        "options": service("bound:/data", on=W1),
        "bind": service(on=W1),
    }
    stack.write(before, {"data": {}, "bound": bound("/srv/a")})
    stack.succeed()
    stack.inside("touch", "/data/file", name="moved")
    after = {
        "moved": service("data:/data", on=W2),
        "options": service("bound:/data", on=W1),
        "bind": service("/srv/missing:/up", on=W1),
        "external": service("old:/data", on=W2),
    }
    old = {"external": True, "name": "edit_old"}
    stack.write(after, {"data": {}, "bound": bound("/srv/b"), "old": old})
    assert stack.errors() == {
        ("moved", "data-left-behind"),
        ("options", "data-left-behind"),
        ("options", "volume-options"),
        ("bind", "bind-missing"),
        ("external", "data-left-behind"),
    }
    specs = cluster().specs()
    for flags in (["--check"], []):
        assert stack.run("site.yml", *flags).code != 0
    assert cluster().specs() == specs
    assert "edit_" not in cluster().node("w2").run("docker volume ls -q")

    stack.write(before | {"moved": after["moved"]}, {"data": {}, "bound": bound("/srv/a")})
    stack.succeed(skip_checks="data-left-behind")
    assert stack.node("moved").name == "w2"
    assert w1.run("ls /var/lib/docker/volumes/edit_data/_data") == "file\n"
