# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Add a backup repository and its login to the project. It runs after preflight."""

import json
import os
import secrets
import shlex
from collections.abc import Collection
from dataclasses import dataclass, fields, replace
from functools import partial
from pathlib import Path

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.utils.display import Display

from ...module_utils.engine.calls import Changed
from ...module_utils.engine.owners import CLUSTER
from ...module_utils.engine.private_files import ensure
from ...module_utils.engine.signatures import CallError
from ...module_utils.stackfile.postgres_proxy import POSTGRES
from ..backup import postgres_repository
from ..backup import setup as backup_setup
from ..backup.postgres_repository import Variable
from ..backup.setup import FOR_POSTGRES, PREFIX, Settings
from ..databases import postgres
from ..env import encrypted_files
from ..output import printing
from ..preflight.context import Context
from ..preflight.protections import Protections
from ..runtime.controller_calls import Controller

# It has the password from before the repository is created until the vault file is written.
PENDING = ".volume_backup_password"
NOT_SET_UP = "The backups were not set up: {}"


@dataclass(frozen=True)
class Setup:
    settings: Settings  # for the role volume_backup
    vault: str  # the vault file's encrypted text; empty if the inventory has all of it
    advice: list[str]


@dataclass(frozen=True)
class Problem:
    problem: str


def prepare(
    controller: Controller, *, repository: str, path: Path, key_file: str = ""
) -> Setup | Problem:
    """Plan the vault file `path`. The task needs no_log, so it returns a failure as a Problem.

    `key_file` has the private key for SFTP.
    """
    context, key_file = Context.of(controller), os.path.expanduser(os.path.expandvars(key_file))
    try:
        return _plan(controller, context, repository, key_file, path)
    except (OSError, ValueError) as problem:
        return Problem(NOT_SET_UP.format(problem))


def store(controller: Controller, *, repository: str, path: Path, vault: str) -> Changed:
    """Write the text that `prepare` has returned."""
    context, dry = Context.of(controller), controller.check_mode
    pending = _pending(context)
    try:
        ensure(path, vault, dry)
        if not dry:
            pending.unlink(missing_ok=True)
            Protections(controller.loader, context).save_repository(repository)
    except (OSError, ValueError) as problem:
        raise CallError(NOT_SET_UP.format(problem)) from problem
    verb = "would get" if dry else "now has"
    printing.say(controller.display, f"{path} {verb} the repository, its login and its password.")
    return Changed(True)


def _pending(context: Context) -> Path:
    return Path(context.run.folders.credentials, PENDING)


def _plan(
    controller: Controller, context: Context, repository: str, key_file: str, path: Path
) -> Setup:
    values, display, pending = context.values, controller.display, _pending(context)
    found = {field.name: values.get(PREFIX + field.name) for field in fields(Settings)}
    # JSON drops Ansible's own types.
    given = Settings(**json.loads(json.dumps({k: v for k, v in found.items() if v})))
    if given.repository.rstrip("/") == repository.rstrip("/"):
        return _repair(display, context, given, path)
    _check_unused(context, given, path)
    wanted = replace(given, repository=repository)
    if repository.startswith("s3:"):
        wanted = backup_setup.with_s3_login(wanted, os.environ, partial(_ask, display))
    elif repository.startswith("sftp:"):
        wanted = backup_setup.with_sftp_login(wanted, key_file)
    own = given.password or os.environ.get("RESTIC_PASSWORD")
    earlier = pending.read_text("utf-8") if pending.exists() else ""
    wanted = replace(wanted, password=own or earlier or secrets.token_hex(32))
    default = _for_postgres(display, context, wanted, {}, is_new=True)
    new, stored = backup_setup.new_variables(given, wanted, default), encrypted_files.read(path)
    if hidden := sorted(new.keys() & values.keys() - stored.keys()):
        raise ValueError(f"the inventory's {hidden[0]} would override {path}. Take it out.")
    if FOR_POSTGRES in stored:
        new.pop(FOR_POSTGRES, None)
    vault = encrypted_files.encrypted(stored | encrypted_files.literal(new))
    ensure(pending, earlier if own else wanted.password, controller.check_mode)
    return Setup(wanted, vault, _advice(context, new))


def _repair(display: Display, context: Context, given: Settings, path: Path) -> Setup:
    """Complete PostgreSQL's repository in a vault file that an earlier run wrote."""
    stored, new, vault = encrypted_files.read(path), {}, ""
    is_ours = FOR_POSTGRES in stored or FOR_POSTGRES not in context.values
    if PREFIX + "repository" in stored and is_ours:
        old = stored.get(FOR_POSTGRES) or {}
        if (default := _for_postgres(display, context, given, old, is_new=False)) != old:
            new = {FOR_POSTGRES: default}
            vault = encrypted_files.encrypted(stored | encrypted_files.literal(new))
    return Setup(given, vault, _advice(context, new))


def _for_postgres(
    display: Display, context: Context, settings: Settings, old: Variable, is_new: bool
) -> Variable:
    """Say at once why the stack postgres cannot use the repository. Raises ValueError."""
    default = postgres_repository.derive(settings, old)
    if default.problem and "REPOSITORY" not in (context.values.get("postgres_env") or {}):
        if default.is_error and is_new:
            raise ValueError(default.problem)
        printing.say(display, f"[WARNING]: {default.problem}", quoted=True)
    return default.variable


def _check_unused(context: Context, given: Settings, path: Path) -> None:
    """Raises ValueError if a new setup could replace another one, and with it its password."""
    if given.repository:
        edit = f"run `ansible-vault edit {shlex.quote(os.path.relpath(path))}`, and "
        raise ValueError(
            f"the inventory has another repository. To move, {edit if path.exists() else ''}"
            "change volume_backup_repository. The login for S3 is AWS_ACCESS_KEY_ID and "
            "AWS_SECRET_ACCESS_KEY under volume_backup_environment, with volume_backup_ca for "
            "a private CA. SFTP needs volume_backup_ssh_key and volume_backup_known_hosts. "
            "Keep the password, and run site.yml."
        )
    busy = [name for name in context.run.nodes if context.hosts.facts(name).get("backups")]
    if busy and not _pending(context).exists():
        raise ValueError(
            f"{busy[0]} already makes backups, which this inventory lacks. Get the commit that "
            "has them. The node has their settings in /etc/swarm-backup/config.json."
        )
    encrypted_files.check_place(path)


def _ask(display: Display, name: str) -> str:
    try:
        return str(display.prompt_until(f"{name} (hidden):", private=True).decode())
    except AnsiblePromptInterrupt, AnsiblePromptNoninteractive:
        return ""


def _advice(context: Context, new: Collection[str]) -> list[str]:
    lines = ["Commit and push the inventory, and keep the vault password in a safe place."]
    owners = context.hosts.facts(context.hosts.plan["primary"]).get("owners") or {}
    if guests := sorted(name for name in owners if owners[name] != owners.get(CLUSTER, "")):
        lines.append(
            f"The data of {', '.join(guests)} is backed up too. So that git has the env files, "
            "run in each of those projects: ansible-playbook playbooks/export_credentials.yml"
        )
    is_bundled = POSTGRES in context.stacks and postgres.is_cluster(context.stacks[POSTGRES])
    if new and is_bundled and "REPOSITORY" not in (context.values.get("postgres_env") or {}):
        remedy = (
            "This starts them, and restarts one member at a time: ansible-playbook site.yml"
            if FOR_POSTGRES in new
            else "It cannot use this repository. Set postgres_env.REPOSITORY: docs/postgres.md."
        )
        lines.append(f"WARNING The stack postgres has no backups yet. {remedy}")
    return lines


CALLS = (prepare, store)
