# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_credentials_export: see the module of that name for its documentation."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible import constants
from ansible.plugins.action import ActionBase

from ..module_utils.checks.command_line import has_braces
from ..module_utils.cluster import export
from ..module_utils.cluster.credentials import file_of
from ..module_utils.engine.private_files import write
from ..module_utils.model.definition import inventory_variable
from ..plugin_utils import _compat, printing

SPEC: dict[str, Any] = {
    "folder": {"type": "path", "required": True},
    "path": {"type": "path", "required": True},
    "stacks": {"type": "list", "elements": "dict", "default": []},
    "secrets": {"type": "dict", "default": {}, "no_log": False},
}


class ActionModule(ActionBase):
    """Runs on the controller."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=SPEC)
        folder, path = Path(args["folder"]), Path(args["path"]).absolute()
        variables, dry = task_vars or {}, self._task.check_mode
        instances = {
            one["name"] for one in args["stacks"] if one["name"] != Path(one["folder"]).name
        }
        secrets = {
            stack: {name: file_of(str(folder), name, stack, stack in instances) for name in names}
            for stack, names in args["secrets"].items()
        }
        given: dict[str, Any] = {n: None for n in export.EXPORTED.values() if variables.get(n)}
        for name in {inventory_variable(stack, "secrets") for stack in secrets} & set(variables):
            given[name] = self._templar.template(variables[name])
        try:
            _check_place(path)
            files = {
                file.name: file.read_text("utf-8", "replace")
                for file in folder.glob("[!.]*")
                if file.is_file()
            }
            if not files and not path.exists():
                raise ValueError(
                    f"{folder} has no credentials. Run site.yml first, or run this on the "
                    "controller that has them."
                )
            vault = _read(path)
            content, added = export.exported(files, secrets, vault, given, _literal)
            if added:
                text = _vault("encrypt", _dumped(content))
                if not dry:
                    path.parent.mkdir(parents=True, exist_ok=True)
                    write(path, text)
        except (OSError, ValueError) as problem:
            return printing.refuse(self, f"The credentials were not exported: {problem}")
        verb = "would get" if dry else "now has"
        lines = [f"{path} {verb} {', '.join(added)}." if added else f"{path} needs no change."]
        if others := export.left_out(files, secrets):
            lines.append(f"Not exported, because no variable replaces them: {', '.join(others)}.")
        printing.say(self._display, lines)
        return {"changed": bool(added), "added": added}


def _check_place(path: Path) -> None:
    """Raises ValueError if a new group_vars/all/ would hide a file group_vars/all.yml."""
    if path.parent.parent.name != "group_vars" or path.parent.is_dir():
        return
    for ending in ("", ".yml", ".yaml", ".json"):
        if (file := path.parent.with_name(path.parent.name + ending)).is_file():
            raise ValueError(
                f"Ansible would ignore {file} beside a directory {path.parent.name}. Create "
                f"{path.parent} and move the file into it."
            )


class _Loader(yaml.SafeLoader):
    """Reads the tag that keeps Ansible from evaluating a value."""


class _Unsafe(str):
    """A string that Ansible must never evaluate as a template."""


class _Dumper(yaml.SafeDumper):
    """Writes _Unsafe strings with the tag !unsafe."""


_Loader.add_constructor("!unsafe", lambda _loader, node: _Unsafe(node.value))
# Names that Ansible has read are of its own subclasses of str.
_Dumper.add_multi_representer(str, yaml.SafeDumper.represent_str)
_Dumper.add_representer(_Unsafe, lambda dumper, text: dumper.represent_scalar("!unsafe", str(text)))


def _literal(text: str) -> str:
    return _Unsafe(text) if has_braces(text) else text


def _read(path: Path) -> dict[str, Any]:
    """Return a vault file's variables; none if it is missing. Raises OSError and ValueError."""
    if not path.exists():
        return {}
    text = path.read_text("utf-8", "replace")
    if not text.startswith("$ANSIBLE_VAULT;"):
        raise ValueError(f"{path} is not a vault file. Name another with -e export_file=FILE.")
    try:
        return dict(yaml.load(_vault("decrypt", text), _Loader) or {})
    except (yaml.YAMLError, TypeError):
        # The parser's message would quote a secret.
        raise ValueError(f"{path} holds no variables. Fix it with ansible-vault edit.") from None


def _dumped(content: Mapping[str, Any]) -> str:
    return yaml.dump(dict(content), Dumper=_Dumper, explicit_start=True, sort_keys=False)


def _vault(action: str, text: str) -> str:
    """Run ansible-vault with this run's password files; return its output. Raises ValueError."""
    typed = [
        *(_compat.cli_option("vault_password_files") or ()),
        *(_compat.cli_option("vault_ids") or ()),
    ]
    configured = [constants.DEFAULT_VAULT_PASSWORD_FILE, *constants.DEFAULT_VAULT_IDENTITY_LIST]
    sources = [str(one) for one in (*typed, *configured) if one]
    if not sources or any(one.rpartition("@")[2] == "prompt" for one in sources):
        raise ValueError(
            "this needs the vault password in a file. Add --vault-password-file FILE, or set "
            "vault_password_file in your ansible.cfg file."
        )
    command = [sys.executable, "-m", "ansible", "vault", action, "--output=-"]
    command += [f"--vault-id={one}" for one in typed]
    if action == "encrypt" and not constants.DEFAULT_VAULT_ENCRYPT_IDENTITY:
        label = sources[0].rpartition("@")[0] or constants.DEFAULT_VAULT_IDENTITY
        command.append(f"--encrypt-vault-id={label}")
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise ValueError(f"ansible-vault cannot {action} the file: {done.stderr.strip()}")
    return done.stdout
