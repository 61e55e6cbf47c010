"""The project of the suite recovery that has Alembic, and a PostgreSQL in its Compose file."""

import json
import shlex
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path

from lab import build, recipes
from tests.machines.cluster import run_here
from tests.machines.generated import CACHE
from tests.machines.recovery import HOME, SUITE, Application

PYTHON = "3.13"  # of the image debian-patroni:17
MIGRATION = """\
import sqlalchemy as sa
from alembic import op

revision, down_revision = "{revision}", "0001"


def upgrade():
    op.{upgrade}


def downgrade():
    op.{downgrade}
"""


def packages(requirements: Path) -> Path:
    """Return an archive of the installed requirements, which is made once."""

    def make(partial):
        pip = (sys.executable, "-m", "pip", "install", "--no-compile", "--only-binary", ":all:")
        with tempfile.TemporaryDirectory(dir=partial) as folder:
            options = ("--python-version", PYTHON, "--target", folder, "-r", requirements)
            done = run_here([*pip, *options], partial, None, 600)
            assert done.returncode == 0, done.stdout
            with tarfile.open(partial / "packages.tar.gz", "w:gz") as archive:
                for path in sorted(Path(folder).iterdir()):
                    archive.add(path, path.name)

    key = recipes.digest(PYTHON, requirements.read_text())
    return build.made(CACHE / f"journal-{key}", "the journal's packages", make) / "packages.tar.gz"


class Journal(Application):
    """A site that stores each text with a signature."""

    stack, sources, ca = "journal", SUITE / "applications/journal", HOME / "journal-ca.pem"

    def new_values(self):
        return {name: text for name, text in super().new_values().items() if name != "SECRET_KEY"}

    def create(self):
        """The packages are in git, because a recovery builds a commit."""
        super().create()
        self._writes.unlink(missing_ok=True)
        shutil.copy(packages(self.sources / "requirements.txt"), self.folder)
        self.commit("Add the packages")

    def add_migration(self, revision, upgrade, downgrade):
        text = MIGRATION.format(revision=revision, upgrade=upgrade, downgrade=downgrade)
        self.write(f"migrations/versions/{revision}.py", text)

    def head(self):
        return self.git("rev-parse", "HEAD").strip()

    def send(self, text, node=None):
        assert self.browser(node).post(f"/entries/{text}") == text

    def places(self):
        entries = json.loads(self.browser().request("/entries"))
        signed = {text for text, signature in entries.items() if signature == f"signed-{text}"}
        return {"rows": set(entries), "signatures": signed}

    def sql(self, statement):
        return self.inside("db", f"psql -At -U journal -c {shlex.quote(statement)}").split()

    def schema(self):
        """Return Alembic's revision, and the table's columns."""
        (revision,) = self.sql("SELECT version_num FROM alembic_version")
        columns = "SELECT column_name FROM information_schema.columns WHERE table_name = 'entries'"
        return revision, set(self.sql(columns))

    def password(self):
        """Return the password that the database's container and its client both have."""
        password = self.inside("db", "sh -c 'echo $POSTGRES_PASSWORD'").strip()
        assert f":{password}@" in self.inside("web", "printenv DATABASE_URL")
        return password

    def accepts(self, password):
        """Return whether the server lets the service web log in with this password."""
        url = f"postgresql://journal:{password}@db:5432/journal"
        script = shlex.quote(f"import psycopg2; psycopg2.connect('{url}'); print('accepted')")
        output = self.inside("web", f"python3 -c {script} 2>&1 || true")
        assert output == "accepted\n" or "password authentication failed" in output, output
        return output == "accepted\n"

    def note(self, name, release):
        """Keep a release of result.json for later tests."""
        (self.folder.parent / f"journal-{name}.json").write_text(json.dumps(release))

    def noted(self, name):
        return json.loads((self.folder.parent / f"journal-{name}.json").read_text())
