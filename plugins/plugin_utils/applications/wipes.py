# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the commands that empty a database whenever a task starts, or a release runs its job."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace

from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.stackfile.definition import FILE
from ...module_utils.stackfile.job_entries import JobCommand
from ...module_utils.stackfile.schema import as_mapping
from .development import commands_of, is_in_branch, without_remarks
from .model import Application

RULE = "database-wipe"
_COMMANDS = (
    r"(?:manage\.py|django-admin|-m django) (?:flush|reset_db|reset_schema)",
    r"migrate:(?:fresh|refresh|reset)|db:wipe",  # Laravel, Adonis
    r"db:(?:migrate:)?(?:reset|undo:all)|db:(?:drop|purge)(?::all)?",  # Rails, Sequelize
    r"db:(?:truncate_all|seed:replant|schema:load)",
    r"migrate reset|db push(?: --[\w-]+)* --force-reset",  # Prisma
    r"doctrine:(?:database|schema):drop|doctrine:fixtures:load(?![^;&|\n]*--append)",
    r"schema:(?:drop|fresh)|migrate:rollback --all",  # TypeORM, MikroORM, Knex
    r"ecto\.(?:reset|drop)|(?:alembic|flask db) downgrade base|ef database drop",
    r"flyway(?: -\S+)* clean|liquibase(?: -\S+)* drop(?:-all|All)",
    r"wp db (?:reset|drop|clean)|dropdb",
    r"(?i:drop database|drop schema(?: if exists)? \\?\"?public\\?\"?)",
)
_WIPE = re.compile(rf"(?<![\w:-])(?:{'|'.join(_COMMANDS)})(?![\w:-])")
# A test, or the failure of an earlier command, decides whether the rest of a statement runs.
_CONDITION = re.compile(r"\|\||(?:\[|\btest) [^;\n]*&&")
_FOR_TESTS = re.compile(r"(?i)(?:\w+[_-])?test(?:s|ing)?(?:[_-]\w+|\d*)")
_TEST_ENVIRONMENT = re.compile(r"(?:\w_ENV=|--env[ =])test(?:ing)?\b")
_ENDS_STATEMENT = re.compile(r"[;&|\n]")


def _is_for_tests(application: Application, command: str, wipe: re.Match[str]) -> bool:
    """Return whether a command empties only a database for tests, which no service is given."""
    before = _ENDS_STATEMENT.split(command[: wipe.start()])[-1]
    after = _ENDS_STATEMENT.split(command[wipe.end() :])[0]
    values = [
        (name, text)
        for service in application.services.values()
        for name, text in service.environment.items()
        if "TEST" not in name.upper()
    ]
    if wipe[0].lower() not in ("dropdb", "drop database"):
        # A framework prefers the URL in the environment to its settings for tests.
        has_url = any(re.search(r"(?:^|_)(?:DATABASE|DB)(?:_|$)", name) for name, _text in values)
        return bool(_TEST_ENVIRONMENT.search(before + after)) and not has_url
    words = re.findall(r"[^\s\"'`\\]+", re.sub(r"(?i) if exists| -[hpU] \S+| -\S+", "", after))
    if not (words and _FOR_TESTS.fullmatch(words[0])):
        return False
    return not any(words[0] in re.split(r"[^\w-]", text) for _name, text in values)


def _is_conditional(command: str, index: int) -> bool:
    statement = re.split(r"[;\n]", command[:index])[-1]
    statement = re.sub(r"\|\| *(?:true|:)", "", statement)
    return is_in_branch(command, index) or bool(_CONDITION.search(statement))


def _commands(
    application: Application, jobs: Mapping[str, JobCommand]
) -> Iterator[tuple[str, str, str]]:
    """Yield the service or job, the place and the text of each command that a task runs."""
    for name, service in application.services.items():
        replicas = as_mapping(service.body.get("deploy")).get("replicas", service.body.get("scale"))
        if str(replicas) != "0":
            yield from ((name, place, text) for place, text in commands_of(application, service))
    for name, job in jobs.items():
        if source := application.services.get(job.service):
            service = replace(source, body={**source.body, "command": job.words})
            (_place, own), *scripts = commands_of(application, service)
            yield from ((name, place, text) for place, text in [(FILE, own), *scripts])


def check(application: Application, jobs: Mapping[str, JobCommand]) -> Iterator[Finding]:
    """Report the wipes of all services and jobs. One that depends on a condition is a warning."""
    for name, place, text in _commands(application, jobs):
        command = re.sub(r"[ \t]+", " ", without_remarks(text))
        for wipe in _WIPE.finditer(command):
            if _is_for_tests(application, command, wipe):
                continue
            remedy = (
                f"Take '{wipe[0]}' out, or replace it with a command that only migrates. If that "
                f"data may be lost, list {RULE} under lint.ignore in {FILE}."
            )
            if _is_conditional(command, wipe.start()):
                yield warning(place, f"{name} may empty its database at a start", remedy, RULE)
            else:
                yield error(place, f"{name} empties its database at each start", remedy, RULE)
