"""Find the user's project, and read its Ansible settings."""

import configparser
import os
import re
import stat
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import click

from .collection import BUNDLED, COLLECTION, TABLE, version

CONFIG = "ansible.cfg"
GLOBAL_CONFIGS = ("~/.ansible.cfg", "/etc/ansible/ansible.cfg")
DEFAULT_COLLECTIONS = "~/.ansible/collections:/usr/share/ansible/collections"


@dataclass(frozen=True)
class Project:
    """The folder in which playbooks run, its ansible.cfg, and that file's section [defaults]."""

    root: Path
    config: Path | None
    settings: Mapping[str, str]

    @classmethod
    def find(cls) -> Project:
        """Return the nearest folder with an ansible.cfg, or else the working directory."""
        here = Path.cwd()
        root = next((path for path in (here, *here.parents) if (path / CONFIG).is_file()), here)
        if chosen := os.environ.get("ANSIBLE_CONFIG"):
            config = Path(chosen).expanduser().absolute()
            config = config / CONFIG if config.is_dir() else config
            root = root if root == config.parent.resolve() else here
            return cls(root, config, _read_settings(config))
        config = root / CONFIG
        if not config.is_file():
            files = (Path(os.path.expanduser(name)) for name in GLOBAL_CONFIGS)
            fallback = next((file for file in files if file.is_file()), None)
            return cls(here, fallback, _read_settings(fallback) if fallback else {})
        if root.stat().st_mode & stat.S_IWOTH:
            raise click.ClickException(
                f"Everybody may write to {root}, so Ansible ignores its {CONFIG}. If you trust "
                f"that file, run: export ANSIBLE_CONFIG={config}"
            )
        return cls(root, config, _read_settings(config))

    def setting(self, name: str) -> str:
        """Return one of Ansible's settings, from the environment or from ansible.cfg."""
        return os.environ.get(f"ANSIBLE_{name.upper()}") or self.settings.get(name, "")

    def paths(self, name: str, separator: str, default: str = "") -> list[Path]:
        """Return a setting that lists paths. In ansible.cfg, they are relative to that file."""
        in_file = not os.environ.get(f"ANSIBLE_{name.upper()}")
        base = self.config.parent if self.config and in_file else self.root
        entries = os.path.expandvars(self.setting(name) or default).split(separator)
        return [base / os.path.expanduser(entry.strip()) for entry in entries if entry]

    def check_vault_password(self) -> None:
        """Raise ClickException if the only configured vault password is missing or empty."""
        name = self.setting("vault_password_file")
        others = self.setting("vault_identity_list") or self.setting("ask_vault_pass")
        if not name or others or "{{CWD}}" in name:
            return
        (file,) = self.paths("vault_password_file", "\0")
        if file.exists() and not (file.is_file() and file.stat().st_size == 0):
            return
        raise click.ClickException(
            f"The vault password file {file} is {'empty' if file.exists() else 'missing'}. It is "
            "not kept in git, so a new clone lacks it. Copy it from whoever set up the project, "
            "with credentials/ if they have that folder, or type the password with -J. If the "
            "project has nothing encrypted yet, any new password in that file will do."
        )

    def locate(self, path: str) -> str:
        """Return a typed path so that it names the same file from the project's root."""
        if self.root == Path.cwd() or path.startswith("~"):
            return path
        return os.path.abspath(path)

    @property
    def collections(self) -> Path:
        """The folder with the collection to run: the project's own copy comes first."""
        own = self.root / "collections"
        is_project = self.config and self.config.parent.resolve() == self.root
        return own if is_project and (own / COLLECTION / TABLE).is_file() else BUNDLED

    def collections_path(self) -> str:
        """Return Ansible's collections path, with the collection to run before any other copy."""
        paths = self.paths("collections_path", os.pathsep, DEFAULT_COLLECTIONS)
        copies = (index for index, path in enumerate(paths) if (path / COLLECTION).is_dir())
        paths.insert(next(copies, len(paths)), self.collections)
        return os.pathsep.join(map(str, dict.fromkeys(paths)))

    def version_warning(self) -> str:
        """Return a warning if the project expects another version than the command's."""
        if self.collections != BUNDLED:
            tables = (path / COLLECTION / TABLE for path in (self.collections, BUNDLED))
            if len({table.read_bytes() for table in tables}) == 1:
                return ""
            return (
                f"The playbooks run from {self.collections}, which has another version than this "
                "command. Their options may differ."
            )
        requirements = self.root / "requirements.yml"
        if not self.config or not requirements.is_file():
            return ""
        text = requirements.read_text("utf-8", "replace")
        pinned = re.search(r"monsterstack-swarm-(\S+)\.tar\.gz", text)
        if not pinned or pinned[1] == version():
            return ""
        return (
            f"{requirements} names version {pinned[1]} of the collection, but this run uses "
            f"{version()}. ci/install installs the project's version."
        )


def _read_settings(config: Path) -> dict[str, str]:
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=(";",))
    try:
        parser.read_string(config.read_text("utf-8", "replace"), config.name)
    except (OSError, configparser.Error) as problem:
        raise click.ClickException(f"{config} cannot be read: {problem}") from problem
    return dict(parser["defaults"]) if "defaults" in parser else {}
