"""init corrects what the repository itself shows to be wrong on a server, and names the rest."""

import pytest

from tests.unit.applications.test_init_for_servers import OVERRIDE, WEB, Site, compose
from tests.unit.oracles import needs_compose

BUILT = {"build": ".", "ports": ["3000:8000"]}


IMAGE = "FROM node\nARG NODE_ENV=production\nENV NODE_ENV $NODE_ENV\nCOPY . .\n"
SERVES = f'{IMAGE}EXPOSE 8000\nCMD ["node", "a.js"]'
# Each row has a Dockerfile, a command, whether the command stays, and NODE_ENV on the server.
MODES = {
    "the image serves": (SERVES, "nodemon a.js", False, "production"),
    "no development server": (SERVES, "node b.js", True, "production"),
    "it also migrates": (SERVES, "sh -c 'migrate && nodemon'", True, "development"),
    "another port": (SERVES.replace("8000", "81"), "nodemon", True, "development"),
    "a prompt": (f"{IMAGE}EXPOSE 8000\nCMD bash", "nodemon", True, "development"),
    "an image for development": (f"{SERVES}\nCMD npm run dev", "nodemon", True, "development"),
    "no default": ("FROM node\nCOPY . .", "node b.js", True, "development"),
    "a later default": (f"{SERVES}\nENV NODE_ENV=development", "node b.js", True, "development"),
}


@needs_compose
@pytest.mark.parametrize(("dockerfile", "command", "stays", "mode"), MODES.values(), ids=MODES)
def test_development_settings_are_replaced_only_for_a_production_image(
    tmp_path, dockerfile, command, stays, mode
):
    values = {"NODE_ENV": "development"}
    build = {"context": ".", "args": values}
    web = {**BUILT, "build": build, "command": command, "environment": values}
    site = Site(tmp_path, {"compose.yml": compose(web=web), "Dockerfile": dockerfile})
    theirs, ours = site.by_compose()["services"]["web"], site.services()["web"]
    assert bool(theirs.get("command")) == bool(ours.get("command")) == stays
    assert ours["environment"] == theirs["build"]["args"] == {"NODE_ENV": mode}


OLD = "db:/var/lib/postgresql/data"
MOUNTS = [
    ({"image": "postgres:18.4-alpine"}, OLD, "db:/var/lib/postgresql"),
    ({"image": "postgres:17"}, OLD, OLD),
    ({"image": "postgres"}, OLD, OLD),
    ({"image": "postgres:18", "environment": {"PGDATA": OLD[3:]}}, OLD, OLD),
    ({"image": "a"}, "/path/to/my db:/db", "dir-my-db:/db"),
    ({"image": "a"}, "/path/to/music:/music:ro", "/path/to/music:/music"),
    ({"image": "a"}, "/path/to/a.conf:/a", "/path/to/a.conf:/a"),
    ({"image": "a"}, "/srv/db:/db", "/srv/db:/db"),
]


@pytest.mark.parametrize(("body", "mount", "expected"), MOUNTS)
def test_only_a_mount_that_cannot_work_is_replaced(tmp_path, body, mount, expected):
    one = {**body, "volumes": [mount]}
    site = Site(tmp_path, {"compose.yml": compose(["db"], web=WEB, a=one, b=one)})
    services = site.services()
    found = ["{source}:{target}".format(**m) for name in "ab" for m in services[name]["volumes"]]
    # A release adds a volume for the image's VOLUME, and names it after the service.
    given = [entry for entry in found if not entry.startswith(("a-", "b-"))]
    assert (given, site.warnings()) == ([expected] * 2, [])


OPTIONS = ["--entrypoints.web.address=:80", "--pilot.token=${TOKEN}"]
TRUST = "--entrypoints.web.forwardedheaders.trustedips=10.0.0.0/8"


@needs_compose
@pytest.mark.parametrize(
    ("keys", "trusts"),
    [
        ({"command": OPTIONS}, True),
        ({"command": " ".join(OPTIONS)}, True),
        ({"command": OPTIONS, "volumes": ["./a.yml:/etc/traefik/traefik.yml"]}, False),
    ],
)
def test_a_kept_traefik_trusts_the_edge_unless_it_has_a_file(tmp_path, keys, trusts):
    web = {"image": "web", "labels": {"traefik.http.routers.a.rule": "PathPrefix(`/a`)"}}
    services = compose(proxy={"image": "traefik:3", "ports": ["80:80"], **keys}, web=web)
    site = Site(tmp_path, {"compose.yml": services, ".env": "TOKEN=k7Qx", "a.yml": "a: b"})
    command = site.by_compose()["services"]["proxy"]["command"]
    assert command == [OPTIONS[0], "--pilot.token=k7Qx", *[TRUST] * trusts]
    assert "k7Qx" not in (tmp_path / OVERRIDE).read_text()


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
    site = Site(tmp_path, {"compose.yml": compose(web={**WEB, "environment": {"APP_PIN": pin}})})
    assert len(site.of_rule("secret-known")) == count
