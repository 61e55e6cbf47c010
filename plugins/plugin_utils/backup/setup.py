# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Work out the inventory variables for a backup repository and its login."""

import re
import subprocess
import tempfile
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ...module_utils.engine.private_files import write

PREFIX = "volume_backup_"
FOR_POSTGRES = "postgres_default_repository"
KEYS = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")
REGION = "AWS_DEFAULT_REGION"
# These are the repositories that the stack postgres can use too: it needs TLS, or a full path.
_SERVER, _PATH = r"[\w.-]+(?::\d+)?", r"((?:/[\w.-]+)+)/?"
_S3 = re.compile(rf"s3:(?:https://|//)?({_SERVER}){_PATH}")
_SFTP = re.compile(rf"sftp:(?://([\w.-]+@{_SERVER})/|([\w.-]+@[\w.-]+):)(?:{_PATH}|/)")
AWS_GLOBAL = "s3.amazonaws.com"
_REGION_IN_NAME = re.compile(r"s3(?:-fips)?(?:\.dualstack)?[.-]([a-z]{2}-[a-z0-9-]+)\.")


@dataclass(frozen=True)
class Settings:
    """The inputs of the role volume_backup that open a repository, without their prefix."""

    repository: str = ""
    password: str = field(default="", repr=False)
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    ca: str = ""
    ssh_key: str = field(default="", repr=False)
    known_hosts: str = ""


def with_s3_login(given: Settings, shell: Mapping[str, str], ask: Callable[[str], str]) -> Settings:
    """Add what the inventory lacks from the shell's variables. Raises OSError and ValueError."""
    if not given.ca and (file := shell.get("RESTIC_CACERT") or shell.get("AWS_CA_BUNDLE")):
        pattern = "(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----"
        if not (found := re.findall(pattern, Path(file).read_text("utf-8", "replace"))):
            raise ValueError(f"{file} has no certificate. Name the CA's PEM file.")
        given = replace(given, ca="\n".join([*found, ""]))
    if given.environment:
        return given
    if shell.get("AWS_SESSION_TOKEN"):
        raise ValueError(
            "AWS_SESSION_TOKEN: this login expires, and the backups would end then. Unset the "
            "variable, and use a permanent access key."
        )
    login = {}
    for name in KEYS:
        login[name] = (shell.get(name) or ask(name)).strip()
        if not login[name]:
            raise ValueError(f"{name} is not set. Export it, or enter it in a terminal.")
    # A shell often has the region of other work, and AWS accepts only that of the host's name.
    is_named = re.search(rf"[/:]{_REGION_IN_NAME.pattern}amazonaws\.com", given.repository)
    if not is_named and (region := shell.get("AWS_REGION") or shell.get(REGION)):
        login[REGION] = region
    return replace(given, environment=login)


def with_sftp_login(given: Settings, key_file: str) -> Settings:
    """Add the private key and the server's known keys. Raises OSError and ValueError."""
    if not (given.ssh_key or key_file):
        raise ValueError(
            "SFTP needs a private key, which every node gets. Create one only for the backups, "
            "and add -e sftp_key=FILE."
        )
    return replace(
        given,
        ssh_key=given.ssh_key or _private_key(Path(key_file)),
        known_hosts=given.known_hosts or _host_keys(given.repository),
    )


def _keygen(*options: str) -> str:
    command = ["ssh-keygen", *options]
    return subprocess.run(command, input="", capture_output=True, text=True, check=False).stdout


def _private_key(file: Path) -> str:
    text = file.read_text("utf-8", "replace").strip() + "\n"
    with tempfile.TemporaryDirectory() as folder:  # ssh-keygen rejects a file that others can read
        write(Path(folder, "key"), text)
        if not _keygen("-y", "-P", "", "-f", f"{folder}/key"):
            raise ValueError(f"sftp_key: {file} must be a private key without a passphrase.")
    return text


def _host_keys(repository: str) -> str:
    is_url = repository.startswith("sftp://")
    url = urlsplit(repository if is_url else f"//{repository.split(':')[1]}")
    host, port = str(url.hostname), url.port or 22
    for file in (Path("known_hosts"), Path.home() / ".ssh/known_hosts"):
        if found := _keygen(
            "-q", "-F", host if port == 22 else f"[{host}]:{port}", "-f", str(file)
        ):
            return found
    raise ValueError(
        f"The key of {host} is in no known_hosts file. Connect once, and compare its fingerprint: "
        f"sftp -P {port} {url.username or 'root'}@{host}"
    )


def for_postgres(settings: Settings) -> dict[str, dict[str, str]]:
    """Return {env, login} for a folder in the repository, which restic ignores; {} if none fits."""
    variables = settings.environment
    if (url := _S3.fullmatch(settings.repository)) and set(KEYS) <= set(variables):
        # restic asks the server for the region and follows its redirects. pgBackRest does neither.
        host, in_name = url[1], _REGION_IN_NAME.match(url[1])
        region = variables.get(REGION) or (in_name and in_name[1])
        if host == AWS_GLOBAL and region and region != "us-east-1":
            host = f"s3.{region}.amazonaws.com"
        env = {"REPOSITORY": f"s3://{host}{url[2]}/postgres"}
        if region:
            env["S3_REGION"] = region
        login = {"access_key": variables[KEYS[0]], "secret_key": variables[KEYS[1]]}
        return {"env": env, "login": login | ({"ca": settings.ca} if settings.ca else {})}
    if url := _SFTP.fullmatch(settings.repository):
        return {
            "env": {"REPOSITORY": f"sftp://{url[1] or url[2]}{url[3] or ''}/postgres"},
            "login": {"private_key": settings.ssh_key, "known_hosts": settings.known_hosts},
        }
    return {}


def new_variables(
    given: Settings, wanted: Settings, postgres: Mapping[str, object] | None = None
) -> dict[str, Any]:
    """Return the variables that the vault file must add to the inventory."""
    new = {PREFIX + name: one for name, one in asdict(wanted).items() if not getattr(given, name)}
    new[FOR_POSTGRES] = for_postgres(wanted) if postgres is None else dict(postgres)
    return {name: value for name, value in new.items() if value}


def with_default_repository(env: Mapping[str, Any], default: Mapping[str, Any]) -> dict[str, Any]:
    """Return postgres_env with the `env` of FOR_POSTGRES, unless the user has made a choice.

    A rehearsal, which has RESTORE_FROM, must never write into production's repository.
    """
    return dict(env) if "REPOSITORY" in env or env.get("RESTORE_FROM") else {**default, **env}
