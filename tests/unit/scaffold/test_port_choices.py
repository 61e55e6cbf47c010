"""init asks what each port becomes, and an address on localhost follows the answer."""

import pytest
import yaml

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
    typed = {"answer": lambda question: answer if "orders:" in question else "site"}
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


def test_each_port_gets_one_question_and_enter_opens_only_the_site(tmp_path):
    ports = ["53:53", "53:53/udp", "7000-7010:7000-7010/udp", "127.0.0.1:5432:5432"]
    files, questions = {"compose.yml": compose(db={"image": "redis", "ports": ports}, web=WEB)}, []
    site = Site(tmp_path, files, answer=lambda question: questions.append(question) or "")
    assert [(question.split()[1], question.split()[-1]) for question in questions[:-1]] == [
        ("web:8000:", "[site]"),
        ("db:53:", "[closed]"),
        ("db:7000-7010:", "[closed]"),
        ("db:5432:", "[closed]"),
    ]
    assert site.public_ports() == []


def test_a_wrong_answer_is_explained_and_asked_again(tmp_path):
    answers, questions = iter(["site", "site", "yes", "closed", ""]), []
    Site(tmp_path, CASE, answer=lambda question: questions.append(question) or next(answers))
    assert questions[2].startswith("site is taken by pages:80.")
    assert questions[3].startswith("The answers are")


@pytest.mark.parametrize(("answer", "is_declined"), [("", False), ("y", False), ("No", True)])
def test_backups_are_offered_last_and_only_a_no_is_recorded(tmp_path, answer, is_declined):
    answers = iter(["", answer])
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
