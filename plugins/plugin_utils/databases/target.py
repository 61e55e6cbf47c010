# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Predict whether the stack postgres can take a database, before its image is built."""

import re

from ...module_utils.postgres.database_copy import Database, Target
from ...module_utils.postgres.upgrade import DEFAULT_VERSION

# The extensions of the bundled image/packages.txt. A test compares them with the real image.
PACKAGE = f"postgresql-{DEFAULT_VERSION}-pgvector"
EXTENSIONS = (
    *("amcheck", "autoinc", "bloom", "btree_gin", "btree_gist", "citext", "cube", "dblink"),
    *("dict_int", "dict_xsyn", "earthdistance", "file_fdw", "fuzzystrmatch", "hstore"),
    *("insert_username", "intagg", "intarray", "isn", "lo", "ltree", "moddatetime"),
    *("pageinspect", "pg_buffercache", "pg_freespacemap", "pg_prewarm", "pg_stat_statements"),
    *("pg_surgery", "pg_trgm", "pg_visibility", "pg_walinspect", "pgcrypto", "pgrowlocks"),
    *("pgstattuple", "plpgsql", "postgres_fdw", "refint", "seg", "sslinfo", "tablefunc", "tcn"),
    *("tsm_system_rows", "tsm_system_time", "unaccent", "uuid-ossp", "vector", "xml2"),
)


def check_unbuilt(database: Database, packages: str) -> list[str]:
    """Return warnings for an image with these Debian packages. Raises CopyError."""
    versions = re.findall(r"(?<!\S)postgresql-(\d+)(?!\S)", packages)
    version = max(map(int, versions), default=database.version)
    others = set(re.findall(r"\S*postg\S*", packages)) - {PACKAGE}
    others -= {f"postgresql-{number}" for number in versions}
    # Only the built image tells what further packages contain.
    is_open = bool(others or not versions)
    unknown = sorted(set(database.extensions) - set(EXTENSIONS)) if is_open else []
    Target(version, [*EXTENSIONS, *unknown]).check(database)
    if not unknown:
        return []
    return [
        f"the move needs the extensions {', '.join(unknown)}. It looks for them once the stack "
        "postgres runs, before it stops a service."
    ]
