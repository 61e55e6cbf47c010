"""Three applications go from a Compose file to HTTPS, and keep their data.

Each has its own project. They share one machine, so that it is installed, rebooted and restored
only once. With `-k NAME`, the tests run for that application alone.
"""

import asyncio
import time

import pytest

from tests.machines import life
from tests.machines.cluster import cluster, open_ports, until
from tests.machines.command import monsterstack, warnings_in
from tests.machines.compose_project import APPLICATIONS, SOURCES, Project

pytestmark = pytest.mark.machines
each = pytest.mark.parametrize("name", APPLICATIONS)


@pytest.fixture(scope="module")
def projects(request, tmp_path_factory):
    """The selected applications run, and each has stored something."""
    items = (item for item in request.session.items if item.module is request.module)
    selected = {item.callspec.params["name"] for item in items}
    parent = tmp_path_factory.mktemp("projects")
    made = {name: Project(name, parent) for name in APPLICATIONS if name in selected}
    cluster().empty()
    for number, project in enumerate(made.values()):
        project.init()
        command = "deploy" if number else "apply"  # the first project owns the cluster
        assert f"URL: https://{project.domain}/" in project.run(command)
        project.browser().set_up()
        project.store()
    yield made
    if not request.session.testsfailed:  # later tests need the processor
        cluster().managers[0].run(f"docker stack rm {' '.join(made)}")
        cluster().managers[0].run("docker config rm monsterstack.swarm.owner")


@pytest.fixture(scope="module")
def rebooted(projects):
    machine = cluster().managers[0]
    before = life.boot_id(machine)
    machine.run("systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
    until(lambda: time.sleep(3) or life.boot_id(machine) != before, 400, "the reboot")
    return projects


@pytest.fixture(scope="module")
def restored(projects):
    first, *others = projects.values()
    for project in projects.values():
        project.store()
    # One copy of the swarm's state is enough. It comes last, because the engine stops for it.
    for project in others:
        project.run("backup", "--stack", project.name, "--only", "volumes")
    first.run("backup")
    archives = ",".join(map(str, first.folder.parent.glob("*/backups/*.cluster")))

    machine = cluster().managers[0]
    for verb in ("wipe", "on"):
        cluster().lab(verb, machine.name)
    machine.run("test ! -e /var/lib/docker && touch /root/used")
    first.run("restore", archives, "--yes")
    return projects


@each
def test_an_unchanged_application_is_served_only_over_https(projects, name):
    projects[name].assert_intact()
    for file in (SOURCES / name).iterdir():
        assert (projects[name].folder / file.name).read_text() == file.read_text()
    ports = (443, 3000, 3306, 5432, 8080)
    assert asyncio.run(open_ports(cluster().managers[0].address, ports, 5)) == {443}


@each
def test_no_data_is_found_outside_the_volumes(projects, name):
    run = monsterstack(projects[name].folder, "restart", "--dry-run")
    assert (run.code, run.result.get("container_data")) == (0, None), run.output


@pytest.mark.parametrize("name", ["gitea"])
def test_the_route_check_names_the_variable_with_a_wrong_address(projects, name):
    project = projects[name]
    file = project.folder / project.edited
    text = file.read_text()
    file.write_text(text.replace("https://gitea.test/", "http://localhost:3000/"))
    try:
        (route,) = monsterstack(project.folder, "deploy").release["routes"]
    finally:
        file.write_text(text)
        project.run("deploy")
    assert (route["effect"], route["wrong_origin"]) == ("warning", "http://localhost:3000")
    assert route["variables"] == ["GITEA__server__ROOT_URL"]


@pytest.mark.parametrize("name", ["miniflux"])  # only this one is built
def test_a_release_of_unchanged_sources_restarts_nothing(projects, name):
    tasks = cluster().stack_tasks(name)
    projects[name].run("deploy")
    assert cluster().stack_tasks(name) == tasks


@each
def test_three_releases_pass_without_a_warning(projects, name):
    project = projects[name]
    for edition in ("edition-3", "edition-4", "edition-1"):
        project.edit(edition)
        assert not warnings_in(project.run("deploy"))
        project.store()
    project.assert_intact()


@each
def test_data_survives_a_release_and_its_rollback(projects, name):
    project = projects[name]
    project.edit("edition-2")
    project.run("deploy")
    project.store()
    project.assert_intact()

    project.run("rollback")
    project.edit("edition-1")
    project.assert_intact()


@each
def test_data_survives_a_reboot(rebooted, name):
    rebooted[name].assert_intact()


@each
def test_data_is_restored_on_a_wiped_machine_and_is_writable(restored, name):
    restored[name].store()
    restored[name].assert_intact()
