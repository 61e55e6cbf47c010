"""A database with the extensions of the image postgis/postgis moves, and can be restored."""

from dataclasses import replace

import pytest

from lab import postgres
from tests.postgres.image import built
from tests.postgres.swarm import until
from tests.postgres.test_copy import START, copy, server

pytestmark = pytest.mark.machines

EXTENSIONS = ["postgis", "postgis_topology", "fuzzystrmatch", "postgis_tiger_geocoder"]
DATA = """
CREATE TABLE public.places AS SELECT 'home' AS name, ST_Point(8, 50, 4326) AS at;
CREATE INDEX ON public.places USING gist (at);
"""
STREET = "SELECT (normalize_address('1 Main St, Boston MA')).streetname"


@pytest.fixture(scope="module")
def image(tmp_path_factory):
    packages = f"{postgres.BASE.packages},postgresql-17-postgis-3"
    yield from built(replace(postgres.BASE, packages=packages), tmp_path_factory.mktemp("image"))


def test_the_geocoder_is_provided_copied_and_restored(stack):
    stack.env["REPOSITORY"] = "/backups"
    stack.seed("a")
    stack.start("a")
    stack.start_proxy()
    stack.provide("shop", extensions={"shop_main": EXTENSIONS})
    stack.wait_for_proxy()
    assert stack.query(STREET) == "Main"

    task = stack.swarm.start("old", "db", ("sh", "-ec", START), {"POSTGRES_USER": "shop"})
    until(lambda: task.run("pg_isready").returncode == 0)
    server(task).rows("postgres", "".join(f"CREATE EXTENSION {one};" for one in EXTENSIONS) + DATA)
    copy(stack, server(task))
    assert stack.query("SELECT ST_AsText(at) FROM places") == "POINT(8 50)"
    assert stack.query(STREET) == "Main"
    assert stack.query("CREATE TABLE later (); SELECT current_schema") == "public"

    stack.member.admin("backup")
    stack.member.admin("restore", database="shop_main", time="now")
    assert stack.query("SELECT count(*) FROM places") == "1"
    assert stack.query(STREET) == "Main"
