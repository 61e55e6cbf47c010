"""A renamed service keeps its data, and a database stays on its major version."""

import re

import pytest
import yaml

from tests.machines import growth
from tests.machines.cluster import cluster, until
from tests.machines.defaults import PlainSite, python_image, redis_image

pytestmark = pytest.mark.machines


def inside(site, service, command):
    ((_node, container),) = cluster().containers(f"{site.stack}_{service}")
    return site.node.run(f"docker exec {container} {command} 2>&1 || true").strip()


def rejected(site, rule):
    """Return the errors of a deploy that the rule rejects before any task changes."""
    tasks = site.tasks()
    run = site.run("deploy", "--force", "--yes")
    assert run.code != 0, run.output
    assert f"[{rule}]" in run.errors, run.output
    assert site.tasks() == tasks
    return run.errors


def follow(site, errors):
    """Write the line that the remedy prints."""
    document = site.document()
    line = yaml.safe_load(re.search("write `(.*?)`", errors)[1])
    site.write_document({**document, "volumes": {**document.get("volumes", {}), **line}})
    site.commit("Keep the data")


def test_a_service_that_is_renamed_with_its_volume_is_rejected_until_it_keeps_the_data(site):
    site.add_services(db={"image": redis_image(), "volumes": ["files:/data"]})
    site.set_up()
    site.succeed("deploy")
    # Redis has not saved the key yet, so the volume is empty until its task stops.
    assert inside(site, "db", "redis-cli set order 42") == "OK"

    document = site.document()
    del document["services"]["db"], document["volumes"]["files"]
    site.write_document(document)
    site.add_services(redis={"image": redis_image(), "volumes": ["redis-data:/data"]})
    site.commit("Rename the database")
    follow(site, rejected(site, "data-abandoned"))
    site.succeed("deploy")
    assert inside(site, "redis", "redis-cli get order") == "42"


def test_postgres_in_a_plain_file_keeps_its_rows_and_its_major_version(make_site):
    # The lab's images have no PG_MAJOR, so their tags give the version.
    cluster().lab("mirror", "library/postgres:17", "library/postgres:16")
    site, image = make_site(PlainSite), f"{growth.mirror()}/library/postgres"
    database = {"image": f"{image}:17", "environment": {"POSTGRES_PASSWORD": "made-up-4f9a2c71"}}
    site.add_services(db=database)
    site.set_up()
    site.succeed("deploy")

    def query(service, statement):
        return inside(site, service, f"psql -h localhost -U postgres -tAc '{statement}'")

    until(lambda: query("db", "select 1") == "1", 60, "the database")
    query("db", "create table orders as select 42")

    site.add_services(db={"image": f"{image}:16"})
    site.commit("Change the version")
    assert "has the data of PostgreSQL 17" in rejected(site, "database-version")

    # The job starts the renamed server before the other services change.
    job = {"image": python_image(), "command": "true", "depends_on": ["postgres"]}
    document = site.document()
    del document["services"]["db"]
    site.write_document(document)
    site.add_services(postgres=database, migrate=job)
    site.add_services(
        web={"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
    )
    site.commit("Rename the database")
    follow(site, rejected(site, "data-abandoned"))
    assert "db: removed first" in site.succeed("deploy").text
    until(lambda: query("postgres", "table orders") == "42", 60, "the row")

    site.succeed("rollback")
    until(lambda: query("db", "table orders") == "42", 60, "the row after the rollback")
