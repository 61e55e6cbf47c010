"""init asks what each port becomes, and an address on localhost follows the answer."""

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import public_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import private_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.completion import (
    completed,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.scaffold import compose_project
from tests.unit.applications.test_init_for_servers import OVERRIDE, WEB, Site, compose
from tests.unit.dialect.test_compose_cases import command
from tests.unit.scaffold.test_compose_project import plan

CASE, SITE = "api-address-rewritten", "pages:80=site"


def backend(site):
    return site.stack(host="new.test").builds["pages"]["args"]["VITE_BACKEND"]


# Each row has the API's answer, its address, its route's own keys, and the further public ports.
ANSWERS = [
    ("/api", "https://new.test/api/v1", {"path": "/api", "strip_path": "true"}, []),
    ("/v1/", "https://new.test/v1", {"path": "/v1"}, []),
    ("api.", "https://api.new.test/v1", {"host": "api.blog.test"}, []),
    ("API.blog.test", "https://api.new.test/v1", {"host": "api.blog.test"}, []),
    ("public", "http://new.test:7000/v1", None, [7000]),
]


@pytest.mark.parametrize("is_typed", [True, False], ids=["terminal", "option"])
@pytest.mark.parametrize(("answer", "address", "keys", "public"), ANSWERS)
def test_the_apis_address_follows_the_answer(tmp_path, is_typed, answer, address, keys, public):
    typed = {"answer": lambda question: answer if "Port orders:" in question else "1"}
    site = Site(
        tmp_path, CASE, **typed if is_typed else {"expose": [f"orders:7000={answer}", SITE]}
    )
    route = {"host": "blog.test", "service": "orders", "port": "7000"}
    assert site.definition().routes[1:] == ([route | keys] if keys else [])
    assert (site.target, backend(site), site.warnings()) == ("pages:80", address, [])
    assert site.public_ports() == public


def test_without_an_answer_the_api_is_closed_and_its_address_is_reported(tmp_path):
    site = Site(tmp_path, CASE, service="pages")
    (finding,) = site.of_rule("route-address")
    assert backend(site) == "http://localhost:7000/v1"
    assert "give orders a route" in finding.remedy
    assert site.public_ports() == []


def test_an_api_on_a_subdomain_allows_its_own_host_and_the_clients_origin(tmp_path):
    values = {"ALLOWED_HOSTS": "localhost", "CORS_ORIGINS": "http://localhost:3000"}
    api = {"image": "api", "ports": ["7000:80"], "environment": values}
    files = {"compose.yml": compose(web=WEB, api=api)}
    site = Site(tmp_path, files, expose=["api:80=api.", "web:8000=site"])
    environment = site.services()["api"]["environment"]
    assert environment == {"ALLOWED_HOSTS": "api.blog.test", "CORS_ORIGINS": "https://blog.test"}


def asked(folder, files, *answers):
    """Return the site, and the questions before the one about backups."""
    typed, questions = iter(answers), []
    site = Site(folder, files, answer=lambda text: questions.append(text) or next(typed, ""))
    return site, questions[:-1]


def test_the_site_is_asked_first_and_a_database_never(tmp_path):
    game = {"image": "game", "ports": ["127.0.0.1:81:82", "53:53", "71-72:71-72/udp"]}
    db = {"image": "postgres:17", "ports": ["5432:5432", "8008:8008"]}
    site, questions = asked(tmp_path, {"compose.yml": compose(db=db, game=game, web=WEB)})
    assert questions[0].splitlines() == [
        "1. web:8000 (localhost:3000)",
        "2. game:82 (localhost:81)",
        "Which NUMBER or SERVICE:PORT is the site? [1]",
    ]
    assert [(text.split()[1], text.split()[-1]) for text in questions[1:]] == [
        (port, "[closed]") for port in ("game:82", "game:53", "game:71-72")
    ]
    assert (site.target, site.public_ports()) == ("web:8000", [])


def test_the_only_possible_site_needs_no_question(tmp_path):
    db = {"image": "postgres:17", "ports": ["5432:5432"]}
    site, questions = asked(tmp_path, {"compose.yml": compose(db=db, web=WEB)})
    assert (site.target, questions) == ("web:8000", [])
    assert sum("db:5432" in line for line in site.plan.lines) == 1


def test_a_wrong_answer_is_explained_and_asked_again(tmp_path):
    _site, questions = asked(tmp_path, CASE, "3", "1", "site", "yes", "closed")
    assert questions[1].startswith("3 is neither in the list")
    assert questions[3].startswith("site is taken by pages:80.")
    assert questions[4].startswith("The answers are")


@pytest.mark.parametrize(
    ("case", "caller"),
    [(CASE, "VITE_BACKEND of pages"), ("script-calls-api", "ui/page/main.js:1")],
)
def test_a_question_proposes_the_path_that_the_files_call(tmp_path, case, caller):
    site, (_first, question) = asked(tmp_path, case, "1")
    assert question.startswith(f"{caller} calls ")
    assert "type /v1." in question
    assert "(localhost:7000)" in question
    assert len(site.definition().routes) == 1


def test_an_ambiguous_site_gets_an_option_that_serves_both_ports(tmp_path):
    with pytest.raises(ValueError, match="ambiguous") as rejected:
        Site(tmp_path, "script-calls-api")
    option = str(rejected.value).partition("-e expose=")[2].split()[0]
    routes = Site(tmp_path, {}, expose=option.split(",")).definition().routes
    assert [(one["service"], one.get("path"), one.get("strip_path")) for one in routes] == [
        ("ui", None, None),
        ("api", "/v1", None),
    ]


def test_only_a_port_that_init_did_not_report_gets_a_notice(tmp_path):
    game = {"image": "game", "ports": ["71:71", "72:72"]}
    services = {"web": WEB, "game": game, "db": {"image": "redis", "ports": ["6379:6379"]}}
    expose = ["web:8000=site", "game:71=public"]
    site = Site(tmp_path, {"compose.yml": compose(**services)}, expose=expose)
    (tmp_path / "compose.yml").write_text(compose(**services, later={**game, "ports": ["9:9"]}))
    definition = site.definition()
    document = completed(site.stack().document, {}, {}, {}, {}, labels_of("", definition.routes))
    document = private_ports.declaring(document, definition.public_ports)
    found = public_ports.check(document, private_ports.find(document, {}), {})
    assert [finding.where for finding in found] == ["service later"]
    assert (public_ports.plan_lines(found), site.public_ports()) == ([], [71])


@pytest.mark.parametrize(("answer", "is_declined"), [("", False), ("y", False), ("No", True)])
def test_backups_are_offered_last_and_only_a_no_is_recorded(tmp_path, answer, is_declined):
    answers = iter([answer])
    site = Site(tmp_path, {"compose.yml": compose(web=WEB)}, answer=lambda _text: next(answers))
    settings = yaml.safe_load((tmp_path / compose_project.SETTINGS).read_text())
    assert settings.get("volume_backup_declined", False) is is_declined
    assert (compose_project.ADD_BACKUPS in site.plan.lines) is not is_declined


GAME = {"compose.yml": compose(web=WEB, game={"image": "a", "ports": ["71-72:71-72", "81:82"]})}


@pytest.mark.parametrize(
    ("expose", "named"),
    [
        ("game:82", "The answers are"),
        ("game:82=/a b", "The answers are"),
        ("game:82=/../a", "The answers are"),
        ("game:82=api.other.test", "The answers are"),
        ("game:82=api.", "A subdomain needs a name"),
        ("game:81=public", "ports are web:8000, game:71-72, game:82, not game:81"),
        ("game:81=/api", "ports are"),
        ("gmae:82=/api", "ports are"),
        ("game:71-72=/api", "only be public or closed"),
        ("game:82=site,web:8000=site", "site is taken by game:82"),
        ("web:8000=closed,game:82=closed", "-e service="),
    ],
)
def test_an_impossible_option_is_rejected(tmp_path, expose, named):
    with pytest.raises(ValueError, match=named):
        plan(tmp_path, GAME, expose=expose.split(","))


def test_a_second_run_accepts_the_same_answers_only_and_recreates_the_override(tmp_path):
    expose = [SITE, "orders:7000=api."]
    Site(tmp_path, CASE, expose=expose)
    first = (tmp_path / OVERRIDE).read_bytes()
    (tmp_path / OVERRIDE).unlink()
    assert plan(tmp_path, {}, domain="blog.test", expose=expose).files[OVERRIDE].content() == first
    with pytest.raises(ValueError, match=r"definition\.yml"):
        plan(tmp_path, {}, domain="blog.test", expose=["orders:7000=public"])


@pytest.mark.extended
def test_the_commands_options_reach_the_rendered_file(tmp_path):
    web = {**WEB, "environment": {"BACKEND": "http://localhost:81"}}
    game = {"image": "a", "ports": ["71-72:71-72", "81:82", "2222:22"]}
    (tmp_path / "compose.yml").write_text(compose(web=web, game=game))
    init = ("init", ".", "--stack=blog", "--host=root@192.0.2.11", "--domain=blog.test")
    expose = ("--expose", "web:8000=site,game:82=api.", "--expose", "game:71-72=public")
    lint = ("lint", "--offline", "--render=artifacts/out.yml", "--render-secrets")
    for words in ((*init, *expose), lint):
        done = command(tmp_path, *words)
        assert done.returncode == 0, done.stdout
    services = yaml.safe_load((tmp_path / "artifacts/out.yml").read_text())["services"]
    assert services["web"]["environment"] == {"BACKEND": "https://api.blog.test"}
    assert services["game"]["ports"] == ["71-72:71-72"]
    assert "Host(`api.blog.test`)" in str(services["game"])
