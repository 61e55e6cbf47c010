# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_backups: see the module of that name for its documentation."""

import json
import os
import secrets
import shlex
from dataclasses import asdict, fields, replace
from pathlib import Path
from typing import Any

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive

from ..module_utils.engine.owners import CLUSTER
from ..module_utils.engine.private_files import ensure
from ..module_utils.stackfile.postgres_proxy import POSTGRES
from ..plugin_utils.backup import postgres_repository
from ..plugin_utils.backup import setup as backup_setup
from ..plugin_utils.backup.postgres_repository import Variable
from ..plugin_utils.backup.setup import FOR_POSTGRES, PREFIX, Settings
from ..plugin_utils.databases import postgres
from ..plugin_utils.env import encrypted_files
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.protections import Protections
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "repository": {"type": "str", "required": True},
    "path": {"type": "path", "required": True},
    "key_file": {"type": "path", "default": "", "no_log": False},
    "store": {"type": "str"},
}
# It has the password from before the repository is created until the vault file is written.
PENDING = ".volume_backup_password"


class ActionModule(ControllerAction):
    """Runs on the controller, after preflight."""

    spec = SPEC

    def work(self, args: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        self._context = Context(self._loader, self._templar, variables)
        self._pending = Path(self._context.run.folders.credentials, PENDING)
        path = Path(args["path"])
        try:
            if args["store"] is None:
                plan = self._plan(args["repository"], args["key_file"], path)
                return {"changed": False, **plan}
            ensure(path, args["store"], self._task.check_mode)
            if not self._task.check_mode:
                self._pending.unlink(missing_ok=True)
                Protections(self._loader, self._context).save_repository(args["repository"])
        except (OSError, ValueError) as problem:
            text = f"The backups were not set up: {problem}"
            return printing.refuse(self, text) if args["store"] else {"problem": text}
        verb = "would get" if self._task.check_mode else "now has"
        printing.say(self._display, f"{path} {verb} the repository, its login and its password.")
        return {"changed": True}

    def _plan(self, repository: str, key_file: str, path: Path) -> dict[str, Any]:
        values = self._context.values
        found = {one.name: values.get(PREFIX + one.name) for one in fields(Settings)}
        # JSON drops Ansible's own types.
        given = Settings(**json.loads(json.dumps({k: v for k, v in found.items() if v})))
        if given.repository.rstrip("/") == repository.rstrip("/"):
            return self._repair(given, path)
        self._check_unused(given, path)
        wanted = replace(given, repository=repository)
        if repository.startswith("s3:"):
            wanted = backup_setup.with_s3_login(wanted, os.environ, self._ask)
        elif repository.startswith("sftp:"):
            wanted = backup_setup.with_sftp_login(wanted, key_file)
        own = given.password or os.environ.get("RESTIC_PASSWORD")
        earlier = self._pending.read_text("utf-8") if self._pending.exists() else ""
        wanted = replace(wanted, password=own or earlier or secrets.token_hex(32))
        default = self._for_postgres(wanted, {}, is_new=True)
        new, stored = backup_setup.new_variables(given, wanted, default), encrypted_files.read(path)
        if hidden := sorted(new.keys() & values.keys() - stored.keys()):
            raise ValueError(f"the inventory's {hidden[0]} would override {path}. Take it out.")
        if FOR_POSTGRES in stored:
            new.pop(FOR_POSTGRES, None)
        vault = encrypted_files.encrypted(stored | encrypted_files.literal(new))
        ensure(self._pending, earlier if own else wanted.password, self._task.check_mode)
        return {"settings": asdict(wanted), "vault": vault, "advice": self._advice(new)}

    def _repair(self, given: Settings, path: Path) -> dict[str, Any]:
        """Complete PostgreSQL's repository in a vault file that an earlier run wrote."""
        stored, new, vault = encrypted_files.read(path), {}, ""
        is_ours = FOR_POSTGRES in stored or FOR_POSTGRES not in self._context.values
        if PREFIX + "repository" in stored and is_ours:
            old = stored.get(FOR_POSTGRES) or {}
            if (default := self._for_postgres(given, old, is_new=False)) != old:
                new = {FOR_POSTGRES: default}
                vault = encrypted_files.encrypted(stored | encrypted_files.literal(new))
        return {"settings": asdict(given), "vault": vault, "advice": self._advice(new)}

    def _for_postgres(self, settings: Settings, old: Variable, is_new: bool) -> Variable:
        """Say at once why the stack postgres cannot use the repository. Raises ValueError."""
        default = postgres_repository.derive(settings, old)
        if default.problem and "REPOSITORY" not in (self._context.values.get("postgres_env") or {}):
            if default.is_error and is_new:
                raise ValueError(default.problem)
            printing.say(self._display, f"[WARNING]: {default.problem}", quoted=True)
        return default.variable

    def _check_unused(self, given: Settings, path: Path) -> None:
        """Raises ValueError if a new setup could replace another one, and with it its password."""
        context = self._context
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
        if busy and not self._pending.exists():
            raise ValueError(
                f"{busy[0]} already makes backups, which this inventory lacks. Get the commit that "
                "has them. The node has their settings in /etc/swarm-backup/config.json."
            )
        encrypted_files.check_place(path)

    def _ask(self, name: str) -> str:
        try:
            return str(self._display.prompt_until(f"{name} (hidden):", private=True).decode())
        except AnsiblePromptInterrupt, AnsiblePromptNoninteractive:
            return ""

    def _advice(self, new: dict[str, Any]) -> list[str]:
        context = self._context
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
