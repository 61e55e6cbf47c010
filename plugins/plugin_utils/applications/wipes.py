# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the commands that empty a database whenever a task starts, or a release runs its job."""

import re
from collections.abc import Iterator

from ...module_utils.model.findings import Finding, error, warning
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
)
_WIPE = re.compile(rf"(?<![\w:-])(?:{'|'.join(_COMMANDS)})(?![\w:-])")
# A test, or the failure of an earlier command, decides whether the rest of a statement runs.
_CONDITION = re.compile(r"\|\||(?:\[|\btest) [^;\n]*&&")


def _is_conditional(command: str, index: int) -> bool:
    statement = re.split(r"[;\n]", command[:index])[-1]
    statement = re.sub(r"\|\| *(?:true|:)", "", statement)
    return is_in_branch(command, index) or bool(_CONDITION.search(statement))


def check(application: Application) -> Iterator[Finding]:
    """Report the wipes of all services and jobs. One that depends on a condition is a warning."""
    for name, service in application.services.items():
        replicas = as_mapping(service.body.get("deploy")).get("replicas", service.body.get("scale"))
        if str(replicas) == "0":
            continue
        for place, text in commands_of(application, service):
            command = re.sub(r"[ \t]+", " ", without_remarks(text))
            for wipe in _WIPE.finditer(command):
                remedy = f"Take '{wipe[0]}' out, or replace it with a command that only migrates."
                if _is_conditional(command, wipe.start()):
                    yield warning(place, f"{name} may empty its database at a start", remedy, RULE)
                else:
                    yield error(place, f"{name} empties its database at each start", remedy, RULE)
