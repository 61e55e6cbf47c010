"""A release keeps the running secrets, and a failure names its cause."""

import json

import pytest
import yaml

from tests.machines.cluster import cluster, until
from tests.machines.daily import COMPOSE, SECRET_KEY, STACK, VARIABLES

pytestmark = pytest.mark.machines
WEB = f"{STACK}_web"


def environment():
    return cluster().service(WEB)["TaskTemplate"]["ContainerSpec"]["Env"]


def test_a_clone_without_the_values_is_rejected_and_an_empty_value_passes(site):
    dotenv = (site.folder / ".env").read_text()
    image = dotenv.partition("PYTHON_IMAGE=")[2].strip()
    site.merge(VARIABLES, {f"{STACK}_env": {"PYTHON_IMAGE": image}})  # the lab's mirror
    (site.folder / ".env").unlink()
    (site.folder / VARIABLES).with_name(f"00-env-{STACK}.yml").unlink()
    tasks = site.tasks()
    for options in (["--dry-run"], []):
        run = site.run("deploy", *options)
        assert run.code == 2, run.output
        for word in ("[env-lost]", "SECRET_KEY", "ALLOWED_HOSTS"):  # the last one has a default
            assert word in run.errors
        assert SECRET_KEY not in run.everything
    assert site.tasks() == tasks

    site.write(".env", dotenv.replace(SECRET_KEY, ""))
    site.succeed("deploy")
    assert "SECRET_KEY=" in environment()


def test_a_rollback_may_return_to_a_release_without_a_variable(site):
    site.merge(COMPOSE, {"services": {"web": {"environment": {"MODE": "${MODE:-plain}"}}}})
    site.succeed("deploy")
    site.succeed("env", "set", "MODE=fancy")
    site.succeed("deploy")
    site.succeed("rollback")
    assert "MODE=plain" in environment()


def test_a_task_at_its_memory_limit_is_named_by_the_release(site):
    """The engine often misses the kill of a container's only process."""
    hungry = {"mem_limit": "64m", "command": ["python", "-c", "b'x' * 2**28"]}
    site.merge(COMPOSE, {"services": {"web": hungry}})
    run = site.run("deploy")
    assert (run.code, run.rolled_back) == (2, True), run.output
    assert "out of memory; its limit is 64 MiB" in run.errors
    assert site.page() == "edition-1"


def test_a_running_task_at_its_memory_limit_is_named_by_the_doctor(site):
    site.merge(COMPOSE, {"services": {"web": {"mem_limit": "160m"}}})
    site.succeed("deploy")
    site.run("exec", "web", "--", "python", "-c", 'b"x" * 2**29')
    until(lambda: site.page() == "edition-1", 120, "the site")
    site.run("doctor")
    findings = json.loads((site.folder / "artifacts/doctor.json").read_text())["findings"]
    found = [(one["level"], one["where"]) for one in findings if "160 MiB" in one["problem"]]
    assert found == [("warning", f"service {WEB}")], findings


@pytest.mark.parametrize("fault", ["CRLF", "chmod +x"])
def test_a_start_script_that_cannot_run_is_named(site, fault):
    if fault == "CRLF":
        site.edit("start.sh", "\n", "\r\n")
    else:
        (site.folder / "start.sh").chmod(0o644)
    run = site.run("deploy")
    assert (run.code, run.rolled_back) == (2, True), run.output
    assert fault in run.errors.partition("/app/start.sh")[2]
    assert site.page() == "edition-1"


@pytest.mark.parametrize("command", ["logs", "stats"])
def test_a_misspelt_service_is_an_error(site, command):
    assert [site.run(command, name).code for name in ("web", "wbe")] == [0, 2]


def test_a_rendering_has_no_secret_and_spares_the_compose_file(site):
    site.succeed("lint", "--render", "artifacts/shop.yml")
    text = (site.folder / "artifacts/shop.yml").read_text()
    assert ("SECRET_KEY" in text, SECRET_KEY in text) == (True, False)
    written = (site.folder / COMPOSE).read_text()
    assert site.run("lint", "--render", COMPOSE).code == 2
    assert (site.folder / COMPOSE).read_text() == written


def test_the_most_verbose_output_has_no_value_of_the_vault(site):
    site.write("page.txt", "verbose")
    runs = [site.succeed(command, "-vvvv") for command in ("deploy", "rollback", "apply")]
    runs += [site.succeed(command, "-vvvv") for command in ("releases", "status", "restart")]
    build = yaml.safe_load((site.folder / COMPOSE).read_text())["services"]["web"]["build"]
    job = {"build": build, "command": "true", "restart": "no"}
    waits = {"migrate": {"condition": "service_completed_successfully"}}
    web = {"command": "false", "depends_on": waits}
    site.merge(COMPOSE, {"services": {"web": web, "migrate": job}})
    runs.append(site.run("deploy", "-vvvv"))
    assert runs[-1].result["releases"][0]["put_back"], runs[-1].output
    assert not [line for run in runs for line in run.output.splitlines() if SECRET_KEY in line]
