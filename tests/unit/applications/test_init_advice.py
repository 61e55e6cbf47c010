"""init changes a value in every place or in none, and the lint repeats each of its warnings."""

import json
import re
import shutil
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    lint as application_lint,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import env_text
from tests.unit.applications.test_init_for_servers import DB, WEB, Site, compose
from tests.unit.applications.test_init_keeps_data import CASES, IMAGE
from tests.unit.dialect.test_compose_cases import INIT, command
from tests.unit.scaffold.test_compose_project import plan

BUILT = {"build": ".", "ports": ["3000:8000"]}


def names(site, rule="secret-known"):
    """Return the settings that a rule's findings name with a place."""
    text = " ".join(one.problem for one in site.of_rule(rule))
    return re.findall(r"([\w.]+) \([\w./]+:\d+", text)


def test_the_example_password_is_kept_if_the_compose_file_defaults_to_it(tmp_path):
    site = Site(tmp_path, CASES / "random-password-mismatch")
    web, db = (site.services()[name]["environment"] for name in ("web", "db"))
    assert web["DB_PASSWORD"] == db["POSTGRES_PASSWORD"]
    assert names(site) == []


# Each row has further lines of the example, keys of a service, files, and whether "walnut" stays.
REPEATS = {
    "another name": ("PG_PW=walnut", {}, {}, False),
    "an issued name": ("S3_SECRET_KEY=walnut", {}, {}, False),
    "a connection string": ('DSN="Host=db;Password=walnut;"', {}, {}, False),
    "a user with that name": ("DB_USER=walnut", {"command": "psql -U walnut"}, {}, False),
    "a variable": ("", {"command": "serve --requirepass ${DB_PASSWORD}"}, {}, False),
    "a replaced default": (
        "",
        {"build": ".", "env_file": ".env"},
        {"Dockerfile": IMAGE, "a.py": "os.getenv('DB_PASSWORD', 'walnut')"},
        False,
    ),
    "an unknown place": ("LOGIN=root/walnut", {}, {}, True),
    "a command": ("", {"command": ["serve", "--requirepass", "walnut"]}, {}, True),
    "a health check": ("", {"healthcheck": {"test": "mysqladmin -pwalnut ping"}}, {}, True),
    "a mounted file": ("", {"volumes": ["./a.sql:/a.sql"]}, {"a.sql": "PASSWORD 'walnut'"}, True),
    "an existing env file": ("", {"env_file": "b.env"}, {"b.env": "PGPASSWORD=walnut"}, True),
    "the code": ("", {"build": "."}, {"Dockerfile": IMAGE, "a.py": "pw = 'walnut'"}, True),
}


@pytest.mark.parametrize(("lines", "keys", "files", "stays"), REPEATS.values(), ids=REPEATS)
def test_a_password_changes_in_every_place_or_in_none(tmp_path, lines, keys, files, stays):
    services = compose(web={**WEB, "env_file": ".env"}, other={"image": "other", **keys})
    example = f"DB_PASSWORD=walnut\n{lines}\n"
    site = Site(tmp_path, {"compose.yml": services, ".env.example": example, **files})
    new = site.services()["web"]["environment"]["DB_PASSWORD"]
    assert (new == "walnut") == bool(names(site)) == stays
    expected = example.replace("walnut", new).replace(f"USER={new}", "USER=walnut")
    assert (tmp_path / ".env").read_text() == expected


@pytest.mark.parametrize(
    ("password", "url"), [("${POSTGRES_PASSWORD:-oak}", "oak"), ("${POSTGRES_PASSWORD}", "")]
)
def test_a_password_left_empty_is_filled_in_to_match_its_url(tmp_path, password, url):
    db = {**DB, "environment": {"POSTGRES_PASSWORD": password}}
    files = {".env.example": f"POSTGRES_PASSWORD=\nURL=postgres://a:{url}@db"}
    files["compose.yml"] = compose(["db"], web={**WEB, "env_file": ".env"}, db=db)
    web, db = (body["environment"] for body in Site(tmp_path, files).services().values())
    assert web["URL"] == f"postgres://a:{db['POSTGRES_PASSWORD']}@db" != "postgres://a:@db"


def test_the_url_that_repeats_a_closed_databases_password_is_not_reported(tmp_path):
    assert names(Site(tmp_path, CASES / "advice-half-pair")) == []


def test_the_advice_names_a_literal_password_but_no_variable_reference(tmp_path):
    web = {**WEB, "environment": {"URL": "redis://:${REDIS_PASSWORD}@a"}, "env_file": ".env"}
    other = {"image": "a", "command": "serve --requirepass changeme"}
    files = {"compose.yml": compose(web=web, other=other), ".env": "REDIS_PASSWORD=changeme"}
    assert names(Site(tmp_path, files)) == ["REDIS_PASSWORD", "OTHER_COMMAND_PASSWORD"]


def test_publicly_known_secrets_are_reported_without_their_values(tmp_path):
    site = Site(tmp_path, CASES / "known-secret-missed")
    assert sorted(names(site)) == ["ENCRYPTION_KEY", "JWT_SECRET", "SALT", "SECRET_KEY"]
    assert not re.search("teapot|q7Lw|mysalt", str(site.findings()))


def test_the_lint_checks_the_vault_copy_instead_of_the_local_env_file(tmp_path):
    files = {"compose.yml": compose(web={**WEB, "env_file": "a"}), "a": "SECRET_KEY=changeme"}
    site = Site(tmp_path, files)
    paths, stored = [site.home / name for name in site.files], {tmp_path / "a": "SECRET_KEY=k7Qx"}
    assert names(site) == ["SECRET_KEY"]
    assert application_lint.check(paths, site.definition(), {}, stored) == []


def test_secrets_in_an_env_file_are_reported_once_git_tracks_it(tmp_path):
    files = {"compose.yml": compose(web={**WEB, "env_file": "a"}), "a": "JWT_SECRET=k7Qx"}
    site = Site(tmp_path, files)
    assert names(site) == []
    subprocess.run("git init -q && git add a", shell=True, cwd=tmp_path, check=True)
    assert names(site) == ["JWT_SECRET"]


def test_an_empty_secret_is_reported_unless_its_feature_is_off(tmp_path):
    needed = ["APP_KEY", "JWT_SECRET", "ENCRYPTION_KEY", "ADMIN_PASSWORD", "UPLOAD_TOKEN"]
    others = ["SMTP_PASSWORD", "OPENAI_API_KEY", "GITHUB_ID", "GITHUB_SECRET"]
    web = {**WEB, "environment": dict.fromkeys(needed + others, "")}
    assert names(Site(tmp_path, {"compose.yml": compose(web=web)})) == needed


def test_an_address_in_several_variables_is_reported_and_not_half_rewritten(tmp_path):
    site = Site(tmp_path, CASES / "address-half-rewritten")
    assert list(site.services()["web"]["environment"].values()) == ["http", "localhost", "8000"]
    assert [one.problem.split()[0] for one in site.of_rule("route-address")] == ["URL_HOST"]


def test_an_address_is_rewritten_in_variables(tmp_path):
    url = "http://localhost:8000"
    values = dict.fromkeys(("APP_URL", "JWT_ISSUER", "MAIL_LINK", "INTERNAL_URL"), url)
    web = {"image": "web", "ports": ["8000:8000"], "environment": values}
    site = Site(tmp_path, {"compose.yml": compose(web=web)})
    assert list(site.services()["web"]["environment"].values()) == ["https://blog.test"] * 3 + [url]


@pytest.mark.parametrize("case", ["ambiguous-web", "console-public"])
def test_admin_tools_are_not_routed_and_their_ports_are_closed(tmp_path, case):
    site = Site(tmp_path, CASES / case)
    assert (site.target, site.warnings()) == ("web:8000", [])
    assert site.public_ports() == []


@pytest.mark.parametrize("port", ["81:81", "2222:22"])
def test_another_images_port_is_closed(tmp_path, port):
    other = {"image": "maker/panel", "ports": [port]}
    site = Site(tmp_path, {"compose.yml": compose(web=WEB, other=other)})
    assert (site.target, site.warnings()) == ("web:8000", [])
    assert site.public_ports() == []


def test_web_is_routed_when_another_service_shares_its_build(tmp_path):
    services = compose(web=BUILT, cable={"build": ".", "ports": ["81:81"]})
    assert Site(tmp_path, {"compose.yml": services, "Dockerfile": IMAGE}).target == "web:8000"


def test_init_lists_the_compose_files_that_it_did_not_choose(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    files = {"compose.yml": compose(web=WEB), "compose.db.yml": compose(["db"], db=DB)}
    assert "compose.db.yml" in plan(tmp_path, files).lines[1]
    with pytest.raises(ValueError, match=r"compose\.db\.yml"):
        plan(tmp_path, {"compose.yml": compose(web=WEB, api=WEB)})


@pytest.mark.parametrize("name", [".env", ".env.example"])
def test_files_with_cr_line_ends_are_read_by_line(tmp_path, name):
    text = "# shop\rservices:\r  web:\r    image: a\r    ports: ['81:81']\r    env_file: .env\r"
    site = Site(tmp_path, {"compose.yml": text, name: "# values\rA=1\rSITE_URL=a.example.com\r"})
    assert site.services()["web"]["environment"] == {"A": "1", "SITE_URL": "a.example.com"}
    assert site.warnings() == [("route-address", ".env:3")]


def test_an_edit_of_a_file_with_cr_line_ends_keeps_the_other_lines():
    text, kind = "A=1\r# note\rB=\rC=3\r", env_text.Format.DOTENV
    assert env_text.without(text, "A", kind) == "# note\rB=\rC=3\r"
    assert env_text.with_value(text, "B", "2", [kind]) == "A=1\r# note\rB=2\rC=3\r"


def test_the_lint_repeats_inits_dotenv_warning(tmp_path):
    document = {"services": {"web": {**WEB, "command": "${A:-b}", "networks": ["n"]}}}
    document["networks"] = {"n": {"external": True}}
    site = Site(tmp_path, {"docker/compose.yml": json.dumps(document), ".env": "A=1"})
    assert [rule for rule, _place in site.warnings()] == ["env-unread"]
    assert site.plan.predicted == site.findings()


@pytest.mark.extended
def test_the_lint_repeats_inits_warnings_until_they_are_ignored(tmp_path):
    folder = shutil.copytree(CASES / "warnings-vanish", tmp_path / "shop")
    file = folder / "compose.yml"  # a known signing key would be an error
    file.write_text(file.read_text().replace("SECRET_KEY", "POSTGRES_PASSWORD"))

    def warnings(*words):
        done = command(folder, *words)
        assert done.returncode == 0, done.stdout
        (report,) = folder.glob("artifacts/**/lint*.json")
        found = json.loads(report.read_text())
        assert found["counts"]["warning"] == done.stdout.count("[WARNING]")
        return [one["rule"] for one in found["findings"] if one["severity"] == "warning"]

    assert (
        warnings(*INIT, "root@server.invalid") == warnings("lint", "--offline") == ["secret-known"]
    )
    with (folder / "stacks/shop/definition.yml").open("a") as definition:
        definition.write("  lint: {ignore: {secret-known: a demo}}\n")
    assert warnings("lint", "--offline") == []
