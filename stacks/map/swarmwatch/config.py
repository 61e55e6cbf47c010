"""The settings of both commands, read from the environment in one place."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

# Command: (port, seconds between polls).
DEFAULTS = {"metrics": (9100, 5.0), "map": (8080, 2.0)}
SHORTEST_PASSWORD = 12


class ConfigError(ValueError):
    """A setting that the service cannot start with; the text is for people."""


@dataclass(frozen=True)
class Config:
    """`engine` is the host and port of the socket proxy."""

    engine: tuple[str, int]
    bind: str
    port: int
    poll_seconds: float
    edge_port: int

    @classmethod
    def from_env(cls, command: str, env: Mapping[str, str]) -> Config:
        """Raises ConfigError."""
        port, poll_seconds = DEFAULTS[command]
        return cls(
            engine=_engine(env.get("DOCKER_HOST") or "tcp://socket:2375"),
            bind=env.get("BIND") or "0.0.0.0",
            port=_port(env, "PORT", port),
            poll_seconds=_poll_seconds(env.get("POLL_SECONDS") or str(poll_seconds)),
            edge_port=_port(env, "EDGE_PORT", 443),
        )


@dataclass(frozen=True, repr=False)
class Login:
    """Who may see the map, and the key that signs session cookies."""

    user: str
    password: str
    session_key: str

    @classmethod
    def from_env(cls, env: Mapping[str, str]) -> Login:
        """Raises ConfigError: there is no default password."""
        folder = Path(env.get("SECRETS") or "/run/secrets")
        password, key = (_secret(folder / name) for name in ("password", "session_key"))
        return cls(env.get("LOGIN_USER") or "admin", password, key)


def _secret(file: Path) -> str:
    try:
        value = file.read_text("utf-8").strip()
    except (OSError, UnicodeError) as error:
        raise ConfigError(f"the secret {file} cannot be read ({type(error).__name__}).") from None
    if len(value) < SHORTEST_PASSWORD:
        raise ConfigError(f"the secret {file} needs at least {SHORTEST_PASSWORD} characters.")
    return value


def _engine(text: str) -> tuple[str, int]:
    try:
        url = urlsplit(text)
        if url.scheme == "tcp" and url.hostname and url.port:
            return url.hostname, url.port
    except ValueError:
        pass
    raise ConfigError(f"DOCKER_HOST={text!r} is not of the form tcp://HOST:PORT.")


def _port(env: Mapping[str, str], name: str, default: int) -> int:
    text = env.get(name) or str(default)
    if not text.isdecimal() or not 0 < int(text) < 65536:
        raise ConfigError(f"{name}={text!r} is not a TCP port from 1 to 65535.")
    return int(text)


def _poll_seconds(text: str) -> float:
    try:
        if 0.1 <= float(text) <= 15:
            return float(text)
    except ValueError:
        pass
    raise ConfigError(f"POLL_SECONDS={text!r} is not a number of seconds from 0.1 to 15.")
