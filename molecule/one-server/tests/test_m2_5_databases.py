"""In a plain stack file, a renamed database keeps its data, and PostgreSQL its major version."""

import re

import pytest
import yaml

from tests.machines.cluster import until
from tests.machines.growth import mirror
from tests.machines.site import PlainSite, python_image, redis_image

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]


@pytest.fixture
def kind():
    return PlainSite


def postgres(version):
    """The lab's images have no PG_MAJOR, so their tags give the version."""
    password = {"POSTGRES_PASSWORD": "made-up-4f9a2c71"}
    return {"image": f"{mirror()}/library/postgres:{version}", "environment": password}


def query(site, service, statement):
    return site.inside(service, f"psql -h localhost -U postgres -tAc '{statement}'")


def assert_has_data(site, postgres_service, redis_service):
    until(lambda: query(site, postgres_service, "table orders") == "42", 60, "the row")
    assert site.inside(redis_service, "redis-cli get order") == "42"


def rejected(site, rule):
    """Return the errors of a deploy that the rule rejects before any task changes."""
    tasks = site.tasks()
    run = site.run("deploy", "--force", "--yes")
    assert run.code != 0, run.output
    assert f"[{rule}]" in run.errors, run.output
    assert site.tasks() == tasks
    return run.errors


def test_the_values_of_dotenv_arrive_and_the_file_stays_out_of_the_image(new_site):
    site = new_site
    site.add_services(db=postgres(17), queue={"image": redis_image(), "volumes": ["files:/data"]})
    site.set_up()
    site.write(".dockerignore", ".gitignore\n")
    site.succeed("deploy")
    assert {"page.txt", ".env"} & set(site.inside("web", "ls -A /app").split()) == {"page.txt"}
    assert site.environment()["STRIPE_KEY"] == "made-up-test-key"


def test_a_dotenv_that_lacks_a_running_value_is_rejected(site, undo):
    undo(site.write, ".env", site.read(".env"))
    site.write(".env", "COLOUR=red\n")
    assert "STRIPE_KEY" in rejected(site, "env-lost")
    assert site.environment()["STRIPE_KEY"] not in site.runs[-1].everything


def test_another_major_version_is_rejected(site):
    until(lambda: query(site, "db", "select 1") == "1", 60, "the database")
    site.add_services(db=postgres(16))
    site.commit("Change the version")
    assert "has the data of PostgreSQL 17" in rejected(site, "database-version")


def test_renamed_databases_are_rejected_until_the_printed_lines_keep_their_data(site):
    query(site, "db", "create table if not exists orders as select 42")
    # Redis has not saved the key yet, so its volume is empty until its task stops.
    assert site.inside("queue", "redis-cli set order 42") == "OK"

    document = site.document()
    site.write_document({"services": {"web": document["services"]["web"]}})
    # The job starts the renamed server before the other services change.
    site.add_services(
        postgres=postgres(17),
        redis={"image": redis_image(), "volumes": ["redis-data:/data"]},
        migrate={"image": python_image(), "command": "true", "depends_on": ["postgres"]},
        web={"depends_on": {"migrate": {"condition": "service_completed_successfully"}}},
    )
    site.commit("Rename the databases")
    document = site.document()
    for line in re.findall("write `(.*?)`", rejected(site, "data-abandoned")):
        document["volumes"] |= yaml.safe_load(line)
    site.write_document(document)
    site.commit("Keep the data")
    assert "db: removed first" in site.succeed("deploy").text
    assert_has_data(site, "postgres", "redis")


def test_a_rollback_returns_the_data_to_the_former_names(site):
    site.succeed("rollback")
    assert_has_data(site, "db", "queue")
    site.remove()
