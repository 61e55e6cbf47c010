"""What a kind of database provides, so that one mechanism dumps and loads all of them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Protocol

from . import mongodb, mysql, postgres
from .databases import MONGODB, POSTGRES, Database, Recipe, Server


class Dialect(Protocol):
    """A module with the commands of one kind of server."""

    @property
    def FILE(self) -> str:  # noqa: N802
        """The dump's name."""

    @property
    def LAST_LINE(self) -> bytes:  # noqa: N802
        """A text near the end of a complete dump."""

    @property
    def READY(self) -> Sequence[str]:  # noqa: N802
        """A command that prints 1 once an empty server can load a dump."""

    @property
    def CLIENT(self) -> Sequence[str]:  # noqa: N802
        """A command that loads a dump from its standard input."""

    def is_dumpable(self, data: Path) -> bool: ...
    def is_kept(self, entry: Path) -> bool: ...
    def recipe(self, database: Database, data: Path, /) -> Recipe: ...
    def logins(self, database: Database, recipe: Recipe, /) -> bytes: ...
    def schema(self, dump: Path) -> Iterator[bytes]: ...
    def start_options(self, server: Server, /) -> list[str]: ...
    def start_variables(self, server: Server, password: str, /) -> dict[str, str]: ...
    def load_login(self, variables: Mapping[str, str], /) -> dict[str, str]: ...
    def least_memory(self, server: Server, /) -> int: ...


def dialect_of(server: Server) -> Dialect:
    dialects: dict[str, Dialect] = {POSTGRES: postgres, MONGODB: mongodb}
    return dialects.get(server.program, mysql)
