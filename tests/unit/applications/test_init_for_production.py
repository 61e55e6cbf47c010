"""init corrects what the repository itself shows to be wrong on a server, and names the rest."""

import pytest

from tests.unit.applications.test_init_for_servers import WEB, Site, compose

BUILT = {"build": ".", "ports": ["3000:8000"]}


OLD = "db:/var/lib/postgresql/data"
MOUNTS = [
    ({"image": "postgres:18.4-alpine"}, OLD, "db:/var/lib/postgresql"),
    ({"image": "postgis/postgis:18-3.6"}, OLD, "db:/var/lib/postgresql"),
    ({"build": "db"}, OLD, "db:/var/lib/postgresql"),
    ({"image": "postgres:17"}, OLD, OLD),
    ({"image": "postgres"}, OLD, OLD),
    ({"image": "postgres:18", "environment": {"PGDATA": OLD[3:]}}, OLD, OLD),
    ({"image": "a"}, "/srv/db:/db", "/srv/db:/db"),
]


@pytest.mark.parametrize(("body", "mount", "expected"), MOUNTS)
def test_only_a_mount_that_cannot_work_is_replaced(tmp_path, body, mount, expected):
    one = {**body, "volumes": [mount]}
    files = {"compose.yml": compose(["db"], web=WEB, a=one, b=one)}
    site = Site(tmp_path, files | {"db/Dockerfile": "FROM pgvector/pgvector:pg18\n"})
    services = site.services()
    found = ["{source}:{target}".format(**m) for name in "ab" for m in services[name]["volumes"]]
    # A release adds a volume for the image's VOLUME, and names it after the service.
    given = [entry for entry in found if not entry.startswith(("a-", "b-"))]
    assert (given, site.warnings()) == ([expected] * 2, [])


@pytest.mark.parametrize(
    ("example", "keys", "is_copied", "is_named"),
    [
        ("JWT_SECRET=", {}, True, False),
        ("JWT_SECRET=", {"environment": {"JWT_SECRET": "k7Qx"}}, False, True),
        ("COLOUR=", {}, False, True),
        ("JWT_SECRET=", {"build": None, "image": "web"}, False, False),
    ],
)
def test_init_creates_a_dotenv_only_if_the_image_needs_its_secret(
    tmp_path, example, keys, is_copied, is_named
):
    web = {key: value for key, value in (BUILT | keys).items() if value}
    files = {"Dockerfile": "FROM node\nCOPY . .", ".example.env": example}
    site = Site(tmp_path, {"compose.yml": compose(web=web), **files})
    assert (tmp_path / ".env").exists() == ("/.env" in site.plan.ignored) == is_copied
    assert (("env-unread", ".example.env") in site.warnings()) == is_named
    if is_copied:
        assert len((tmp_path / ".env").read_text().removeprefix("JWT_SECRET=")) == 64


@pytest.mark.parametrize(("pin", "count"), [("1234", 1), ("905172", 0)])
def test_a_commonly_used_pin_is_reported(tmp_path, pin, count):
    site = Site(
        tmp_path, {"compose.yml": compose(web={**WEB, "env_file": "a"}), "a": f"APP_PIN={pin}"}
    )
    assert len(site.of_rule("secret-known")) == count
