# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell which database server an image has, and in which major version."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum

from ..model.postgres_images import postgres_in, tagged_version
from ..model.references import image_name, parse_reference


class Server(str, Enum):
    POSTGRES = "PostgreSQL"
    MARIADB = "MariaDB"
    MYSQL = "MySQL"
    MONGO = "MongoDB"


@dataclass(frozen=True)
class Signs:
    """How an image shows a server's version. `oldest` rules out tags that count something else."""

    oldest: int
    variables: tuple[str, ...] = ()
    images: str = "(?!)"


SIGNS = {
    Server.POSTGRES: Signs(9),  # model/postgres_images.py knows its images
    Server.MARIADB: Signs(5, ("MARIADB_VERSION", "MARIADB_MAJOR"), "mariadb"),
    Server.MYSQL: Signs(5, ("MYSQL_VERSION", "MYSQL_MAJOR"), "mysql(?:-server)?"),
    Server.MONGO: Signs(3, ("MONGO_VERSION", "MONGO_MAJOR"), "mongo(?:db)?"),
}
# Debian's package versions begin with an epoch, as in 1:11.4.2+maria.
_NUMBERS = re.compile(r"(?:\d:)?(\d{1,2})(?:\.(\d+))?(?=$|[-.+~_]|beta|rc)")


@dataclass(frozen=True)
class Version:
    """A server's series: the numbers within which its files stay compatible."""

    server: Server
    series: tuple[int, ...]

    @classmethod
    def parse(cls, server: Server, text: str) -> Version | None:
        match = _NUMBERS.match(text)
        if not match or int(match[1]) < SIGNS[server].oldest:
            return None
        numbers = tuple(int(number) for number in match.groups() if number)
        has_one_number = server is Server.POSTGRES and numbers[0] >= 10
        return cls(server, numbers[:1] if has_one_number else numbers)

    @property
    def number(self) -> str:
        return ".".join(map(str, self.series))

    def __str__(self) -> str:
        return f"{self.server.value} {self.number}"

    def matches(self, other: Version) -> bool:
        """Return whether the versions agree as far as both are known: a tag may say only 8."""
        pairs = zip(self.series, other.series)
        return self.server is other.server and all(own == theirs for own, theirs in pairs)


def version_of(image: str, environment: Mapping[str, str]) -> Version | None:
    """Return the server in an image, by the image's environment or else by its tag."""
    if postgres := postgres_in(image, environment):
        return Version.parse(Server.POSTGRES, postgres.version)
    for server, signs in SIGNS.items():
        for variable in signs.variables:
            if version := Version.parse(server, environment.get(variable, "")):
                return version
    tag = parse_reference(image).tag
    for server, signs in SIGNS.items():
        if re.fullmatch(signs.images, image_name(image)):
            return Version.parse(server, tag)
    return Version.parse(Server.POSTGRES, tagged_version(tag))
