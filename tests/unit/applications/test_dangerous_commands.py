"""A command that wipes the database, and a debugger on a public route, are errors."""

import json
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import lint
from tests.unit.applications.test_init_for_servers import WEB, Site, compose

CASES = Path(__file__).parents[1] / "mount_cases"
ROUTE = {"host": "shop.test", "service": "web", "port": 80}


def levels(folder, rule, body, files=None, routes=()):
    """Lint a plain stack file with one service."""
    for name, text in {"stack.yml": compose(web=body), **(files or {})}.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    found = lint.check([folder / "stack.yml"], Definition(routes=list(routes)), {})
    return " ".join(one.level for one in found if one.rule == rule)


@pytest.mark.parametrize(
    ("case", "rule"),
    [("wipe-at-start", "database-wipe"), ("debugger-on-public-route", "route-debugger")],
)
def test_a_project_from_init_has_only_that_error(tmp_path, case, rule):
    found = [one for one in Site(tmp_path, CASES / case).findings() if one.level != "notice"]
    assert [(one.level, one.rule) for one in found] == [("error", rule)]


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        (["php", "artisan", "migrate:fresh", "--seed"], "error"),
        ("python manage.py flush --no-input", "error"),
        ("bin/rails db:reset", "error"),
        ("npx prisma migrate reset --force", "error"),
        ("npx prisma db push --skip-generate --force-reset", "error"),
        ("mix ecto.reset", "error"),
        ("sh -c 'wait || true && rake db:drop'", "error"),
        ("sh -c 'if a; then b; fi; rake db:drop'", "error"),
        ("sh -c 'if [ -n \"$$RESET\" ]; then rake db:drop; fi'", "warning"),
        ("sh -c 'rake db:migrate || rake db:reset'", "warning"),
        ("psql -c 'DROP SCHEMA public CASCADE'", "error"),
        ("psql -c 'drop database if exists shop'", "error"),
        ("dropdb -h db shop", "error"),
        ("dropdb -U test $$NAME", "error"),
        ("sh -c 'dropdb --if-exists -h db shop_test && createdb -h db shop_test'", ""),
        ("psql -c 'DROP DATABASE IF EXISTS test_shop;'", ""),
        ("psql -c 'DROP SCHEMA imports CASCADE'", ""),
        ("sh -c 'RAILS_ENV=test rake db:reset'", ""),
        ("php artisan migrate --force", ""),
        ("python manage.py flushexpiredtokens", ""),
        ("rake db:reset_counters", ""),
        ("console doctrine:fixtures:load --append", ""),
        ("sh -c 'echo never run db:reset && serve'", ""),
        ("sh -c '\n# rake db:reset\nserve'", ""),
    ],
)
def test_a_wipe_in_a_job_without_a_route_is_found(tmp_path, command, expected):
    body = {"image": "shop", "command": command, "deploy": {"mode": "replicated-job"}}
    assert levels(tmp_path, "database-wipe", body) == expected


@pytest.mark.parametrize("command", ["dropdb shop_test", "env RAILS_ENV=test rake db:reset"])
def test_a_database_that_a_service_gets_is_not_one_for_tests(tmp_path, command):
    values = {"DATABASE_URL": "postgres://db/shop_test"}
    body = {"image": "shop", "command": command, "environment": values}
    assert levels(tmp_path, "database-wipe", body) == "error"


def test_a_wipe_in_an_entry_of_the_definition_is_found(tmp_path):
    (tmp_path / "stack.yml").write_text(compose(web={"image": "shop"}))
    entry = {"name": "migrate", "service": "web", "command": "artisan migrate:fresh"}
    (found,) = lint.check([tmp_path / "stack.yml"], Definition.of({"before": [entry]}), {})
    assert (found.where, found.rule) == ("definition.yml", "database-wipe")


IMAGE = "FROM a\nCOPY . .\n"
SCRIPT = {"Dockerfile": f"{IMAGE}CMD sh start.sh"}
NPM = {"scripts": {"start": "npm run setup && node a", "setup": "prisma migrate reset"}}
PLACES = {
    "the Dockerfile": ({}, {"Dockerfile": f'{IMAGE}CMD ["rake", "db:reset"]'}, "error"),
    "a replaced command": ({"command": "serve"}, {"Dockerfile": f"{IMAGE}CMD rake db:reset"}, ""),
    "a script": ({}, SCRIPT | {"start.sh": "set -e\nrake \\\n  db:reset\n"}, "error"),
    "a branch": ({}, SCRIPT | {"start.sh": "if a\nthen\nrake db:reset\nfi\n"}, ""),
    "a mounted script": (
        {"command": "/go", "volumes": ["./a.sh:/go"]},
        {"Dockerfile": "FROM a", "a.sh": "rake db:reset"},
        "error",
    ),
    "npm": (
        {"command": "npm start"},
        {"Dockerfile": IMAGE, "package.json": json.dumps(NPM)},
        "error",
    ),
    "an unused script": ({}, {"Dockerfile": IMAGE, "package.json": json.dumps(NPM)}, ""),
    "a profile": ({"command": "rake db:reset", "profiles": ["tools"]}, {}, ""),
    "no replicas": ({"command": "rake db:reset", "deploy": {"replicas": 0}}, {}, ""),
}


@pytest.mark.parametrize(("keys", "files", "expected"), PLACES.values(), ids=PLACES)
def test_a_wipe_counts_where_a_task_runs_it(tmp_path, keys, files, expected):
    assert levels(tmp_path, "database-wipe", {"build": ".", **keys}, files) == expected


DEBUGGERS = {
    "Flask's option": ({"command": "flask --debug run"}, {}, "error"),
    "Node's option": ({"command": "node --inspect=0.0.0.0:9229 a.js"}, {}, "error"),
    "NODE_OPTIONS": ({"environment": {"NODE_OPTIONS": "--inspect=[::]"}}, {}, "error"),
    "an inspector on loopback": ({"command": "node --inspect=127.0.0.1:9229 a.js"}, {}, ""),
    "an inspector's default address": ({"command": "node --inspect a.js"}, {}, ""),
    "an inspector's other address": ({"command": "node --inspect-port=0:9229 a.js"}, {}, "error"),
    "debugpy": ({"command": "python -m debugpy --listen 0.0.0.0:5678 a.py"}, {}, "error"),
    "debugpy on loopback": ({"command": "python -m debugpy --listen 5678 a.py"}, {}, ""),
    "Laravel": ({"environment": {"APP_DEBUG": True}}, {}, "error"),
    "the Dockerfile": ({}, {"Dockerfile": f"{IMAGE}ENV FLASK_DEBUG=1"}, "error"),
    "turned off": (
        {"environment": ["FLASK_DEBUG=0"]},
        {"Dockerfile": "FROM a\nENV FLASK_DEBUG=1"},
        "",
    ),
    "an unknown program's variable": ({"environment": {"DEBUG": "1"}}, {}, ""),
    "a development server": ({"command": "manage.py runserver"}, {}, ""),
    "an option that is off": ({"command": "serve --debug=false"}, {}, ""),
}


@pytest.mark.parametrize(("keys", "files", "expected"), DEBUGGERS.values(), ids=DEBUGGERS)
def test_a_debugger_is_an_error_only_on_a_public_route(tmp_path, keys, files, expected):
    given = (tmp_path, "route-debugger", {"build": ".", **keys}, {"Dockerfile": IMAGE, **files})
    assert levels(*given, [ROUTE]) == expected
    assert levels(*given, [ROUTE | {"allow": ["192.0.2.0/24"]}]) == ""


@pytest.mark.parametrize("name", ["APP_DEBUG", "DEBUG"])
def test_init_turns_a_debug_variable_off(tmp_path, name):
    site = Site(tmp_path, {"compose.yml": compose(web=WEB | {"environment": [f"{name}=true"]})})
    assert (site.services()["web"]["environment"], site.findings()) == ({name: "false"}, [])
