# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and write files of variables that ansible-vault encrypts."""

import os
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import match_encrypt_secret

from ...module_utils.preflight.command_line import has_braces
from .. import _compat

_HEADER = "$ANSIBLE_VAULT;"


class _Loader(yaml.SafeLoader):
    """Reads the tag that keeps Ansible from evaluating a value."""


class _Unsafe(str):
    """A string that Ansible must never evaluate as a template."""


class _Dumper(yaml.SafeDumper):
    """Writes _Unsafe strings with the tag !unsafe, and several lines as a block."""


def _represent(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    tag = "!unsafe" if isinstance(text, _Unsafe) else "tag:yaml.org,2002:str"
    return dumper.represent_scalar(tag, str(text), "|" if "\n" in text else None)


_Loader.add_constructor("!unsafe", lambda _loader, node: _Unsafe(node.value))
# Names that Ansible has read are of its own subclasses of str.
_Dumper.add_multi_representer(str, _represent)
_Dumper.add_representer(str, _represent)


def literal(value: Any) -> Any:
    """Return a value in which no text is a template for Ansible."""
    if isinstance(value, Mapping):
        return {key: literal(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [literal(inner) for inner in value]
    return _Unsafe(value) if has_braces(value) else value


def dumped(content: Mapping[str, Any]) -> str:
    return yaml.dump(dict(content), Dumper=_Dumper, explicit_start=True, sort_keys=False)


def read(path: Path, project: Path | None = None, may_be_plain: bool = False) -> dict[str, Any]:
    """Return a vault file's variables; none if it is missing. Raises OSError and ValueError.

    The password is that of the other `project`, or else this run's.
    """
    if not path.exists():
        return {}
    text = path.read_text("utf-8", "replace")
    if not (text.startswith(_HEADER) or may_be_plain):
        raise ValueError(f"{path} is not a vault file. Name another with -e export_file=FILE.")
    return parsed(text, path, project)


def parsed(text: str, path: Path, project: Path | None = None) -> dict[str, Any]:
    """Return the variables in a version of the file `path`, like `read`. Raises ValueError."""
    try:
        text = _vault("decrypt", text, project) if text.startswith(_HEADER) else text
        return dict(yaml.load(text, _Loader) or {})
    except yaml.YAMLError, TypeError:
        # The parser's message would quote a secret.
        raise ValueError(f"{path} holds no variables. Fix it with ansible-vault edit.") from None


def encrypted(content: Mapping[str, Any], project: Path | None = None) -> str:
    """Return the text of a vault file, with the password that `read` uses. Raises ValueError."""
    return _vault("encrypt", dumped(content), project)


def hidden_by(path: Path) -> Path | None:
    """Return the file group_vars/all.yml, if a new group_vars/all/ for `path` would hide it."""
    if path.parent.parent.name != "group_vars" or path.parent.is_dir():
        return None
    names = (path.parent.name + ending for ending in ("", ".yml", ".yaml", ".json"))
    return next(filter(Path.is_file, map(path.parent.with_name, names)), None)


def check_place(path: Path) -> None:
    """Raises ValueError if a new group_vars/all/ would hide a file group_vars/all.yml."""
    if file := hidden_by(path):
        raise ValueError(
            f"Ansible would ignore {file} beside a directory {path.parent.name}. Create "
            f"{path.parent} and move the file into it."
        )


def _vault(action: str, text: str, project: Path | None) -> str:
    """Encrypt or decrypt as ansible-vault does. Raises ValueError."""
    if project:
        return _run_ansible_vault(action, text, project)
    if not (vault := _compat.run_vault()):
        raise ValueError(
            "this needs the vault password. Add --vault-password-file FILE, or set "
            "vault_password_file in your ansible.cfg file."
        )
    try:
        if action == "decrypt":
            return str(vault.decrypt(text).decode())
        label, secret = match_encrypt_secret(vault.secrets, _encrypting_label())
        return str(vault.encrypt(text, secret, label).decode())
    except AnsibleError as problem:
        raise ValueError(f"ansible-vault cannot {action} the file: {problem.message}") from None


def _run_ansible_vault(action: str, text: str, project: Path) -> str:
    """Use the password that another project's ansible.cfg names. Raises ValueError."""
    command = [sys.executable, "-P", "-m", "ansible", "vault", action, "--output=-"]
    variables = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_VAULT_")}
    variables["ANSIBLE_CONFIG"] = str(project / "ansible.cfg")
    # Ansible would print its diagnostics before the file's text.
    variables |= {"ANSIBLE_VERBOSITY": "0", "ANSIBLE_DEBUG": "false"}
    done = subprocess.run(
        command, input=text, env=variables, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise ValueError(f"ansible-vault cannot {action} the file: {done.stderr.strip()}")
    return done.stdout


def has_password() -> bool:
    """Return whether this run has a vault password, from a file or from a prompt."""
    return bool(_password_sources() or _compat.cli_option("ask_vault_pass"))


def _typed_sources() -> list[str]:
    return [
        *(_compat.cli_option("vault_password_files") or ()),
        *(_compat.cli_option("vault_ids") or ()),
    ]


def _password_sources() -> list[str]:
    configured = [constants.DEFAULT_VAULT_PASSWORD_FILE, *constants.DEFAULT_VAULT_IDENTITY_LIST]
    return [str(source) for source in (*_typed_sources(), *configured) if source]


def _encrypting_label() -> str:
    """Return the vault ID for new files. Raises ValueError for a password that was only typed."""
    sources = _password_sources()
    # A mistyped password would encrypt a new file unnoticed.
    if not sources or any(one.rpartition("@")[2] == "prompt" for one in sources):
        raise ValueError(
            "this needs the vault password in a file. Add --vault-password-file FILE, or set "
            "vault_password_file in your ansible.cfg file."
        )
    label = sources[0].rpartition("@")[0] or constants.DEFAULT_VAULT_IDENTITY
    return str(constants.DEFAULT_VAULT_ENCRYPT_IDENTITY or label)
