"""Load a dump into a server that is not its own: staging's."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

from .accounts import mounted_root
from .databases import POSTGRES, databases_in
from .dialects import dialect_of
from .dumps import KEPT, keep_files, load_into, read_manifest, restore
from .loader import Loader
from .repository import Repository, Snapshot
from .system import BackupError
from .unproven import databases_below


def fetch_for(repository: Repository, snapshot: Snapshot, folder: Path, volume: str) -> Path:
    """Fetch another stack's snapshot for a volume. A database keeps its logins and its settings.

    Return the root of the new data. Raises BackupError, OSError.
    """
    own = databases_in(volume)
    if not snapshot.dump:
        if own:
            raise BackupError("its backup has no dump, and its files have production's passwords.")
        return restore(repository, snapshot, folder)
    if not (database := next((one for one in own if one.running), None)):
        raise BackupError("its database must run, so that it keeps its passwords. Start the stack.")
    server, dialect = database.server, dialect_of(database.server)
    data = server.folder(mounted_root(database))
    recipe = dialect.recipe(database, data)

    def load(saved: Path, root: Path) -> None:
        manifest = read_manifest(saved)
        if dialect_of(manifest.server) is not dialect:
            raise BackupError(
                f"production runs {manifest.server.program}, and not {server.program}."
            )
        if bool(manifest.accounts) != bool(recipe.accounts):
            raise BackupError("only one of the two stacks knows root's password. Give it to both.")
        if server.program != POSTGRES:
            manifest = replace(manifest, accounts=recipe.accounts)
        shutil.rmtree(saved / KEPT)
        keep_files(database, recipe, data, saved)
        # The files of an older server have production's passwords.
        for place, kind in databases_below(root).items():
            if kind in ("PostgreSQL", "MySQL", "MongoDB") and place.is_dir():
                shutil.rmtree(place)
        seconds, logins = repository.config["hook_timeout"], dialect.logins(database, recipe)
        load_into(Loader(server, root, seconds, trial=False, logins=logins), manifest, saved, data)

    return restore(repository, snapshot, folder, load_dump=load)
