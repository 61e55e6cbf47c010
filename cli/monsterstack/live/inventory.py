"""Ask Ansible how to reach the nodes, and cache a response that has no secrets."""

import contextlib
import hashlib
import json
import os
import re
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import private_files

from .. import playbook
from ..access import Access
from ..collection import BUNDLED, COLLECTION
from ..project import Project
from .ssh import Host

CACHE_SECONDS = 3600
# An inventory with a script or a plugin is never cached.
DYNAMIC = re.compile(rb"""\A#!|\bplugin["']?\s*:""")
VAULT = b"$ANSIBLE_VAULT"
VARIABLE_FOLDERS = ("group_vars", "host_vars")
SHELL_STATE = ("_", "PWD", "OLDPWD", "SHLVL", "COLUMNS", "LINES")


@dataclass(frozen=True)
class StatusReads:
    """What the status reads on a node, from playbooks/vars/common.yml."""

    ca: str
    has_backups: bool
    has_postgres: bool
    has_updates: bool


@dataclass(frozen=True)
class Inventory:
    """The nodes, the stacks that a command may mean, and the cache's file, if there is one.

    `is_static` is true if no setting comes from a vault or a lookup. `listed` has all stacks, and
    `status` is empty unless it was asked for.
    """

    hosts: list[Host]
    stacks: list[str]
    is_static: bool
    cache: Path | None = None
    listed: list[str] = field(default_factory=list)
    status: dict[str, StatusReads] = field(default_factory=dict)

    @classmethod
    def load(cls, project: Project, access: Access, with_status: bool = False) -> Inventory:
        cache = cache_file(project, access)
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError):
            if cache and time.time() - cache.stat().st_mtime < CACHE_SECONDS:
                text = cache.read_text()
                if not with_status or all(map(_has_current_status, text.splitlines())):
                    return cls._parse(text, cache)
        text = _resolve(project, access, with_status)
        inventory = cls._parse(text, cache)
        has_password = any(host.ssh_password or host.sudo_password for host in inventory.hosts)
        if cache and inventory.is_static and not has_password:
            with contextlib.suppress(OSError):  # the home folder may be read-only
                _store(cache, text)
        return inventory

    @classmethod
    def _parse(cls, text: str, cache: Path | None) -> Inventory:
        rows = [json.loads(line) for line in text.splitlines()]
        is_static = all(row.get("is_static") for row in rows)
        hosts, first = [Host(**row["host"]) for row in rows], rows[0]
        status = {
            one["host"]["name"]: StatusReads(**one["status"]) for one in rows if "status" in one
        }
        return cls(hosts, first["stacks"], is_static, cache, first.get("listed", []), status)

    def last_node(self, service: str) -> str:
        """Return the node on which a service was last found, or ""."""
        with contextlib.suppress(OSError):
            if self.cache:
                return Path(f"{self.cache}.{service}").read_text()
        return ""

    def remember_node(self, service: str, node: str) -> None:
        with contextlib.suppress(OSError):
            if self.cache:
                Path(f"{self.cache}.{service}").write_text(node)


def _has_current_status(line: str) -> bool:
    """Return whether a node's row has the status's values, and their files are as they were."""
    row = json.loads(line)
    return "status_files" in row and all(
        (os.stat(path).st_ctime_ns if os.path.exists(path) else 0) == changed
        for path, changed in row["status_files"].items()
    )


def vault_files(project: Project, access: Access) -> list[Path] | None:
    """Return the inventory's encrypted files, or None if files do not determine the inventory."""
    if (inputs := _read_inputs(project, access)) is None:
        return None
    return [file for file, content in inputs.items() if content.startswith(VAULT)]


def cache_file(project: Project, access: Access) -> Path | None:
    """Return a file named after all that the settings depend on, or None if that is unknown."""
    environment = sorted(pair for pair in os.environ.items() if pair[0] not in SHELL_STATE)
    parts = [repr((project.root, access.arguments(project), environment)).encode()]
    if (inputs := _read_inputs(project, access)) is None:
        return None
    for file, content in inputs.items():
        parts += [bytes(file), content]
    folder = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    return folder / "monsterstack/connections" / hashlib.sha256(b"\0".join(parts)).hexdigest()


def _read_inputs(project: Project, access: Access) -> dict[Path, bytes] | None:
    """Return the files that define the inventory, or None if they do not determine it."""
    sources = [Path(path).expanduser() for path in access.values("-i")]
    sources = sources or project.paths("inventory", ",")
    beside = [source.parent / name for source in sources for name in VARIABLE_FOLDERS]
    extras = [Path(extra[1:]).expanduser() for extra in access.values("-e") if extra[0] == "@"]
    inputs = {}
    try:
        for source in filter(None, [project.config, *sources, *beside, *extras]):
            for file in _files(source):
                content = inputs[file.resolve()] = file.read_bytes()
                has_hosts = file not in extras and set(VARIABLE_FOLDERS).isdisjoint(file.parts)
                if has_hosts and (b"\0" in content or VAULT in content or DYNAMIC.search(content)):
                    return None
    except OSError:
        return None
    return inputs


def _files(source: Path) -> Iterator[Path]:
    if source.is_dir():
        for child in sorted(source.glob("[!.]*")):
            yield from _files(child)
    elif source.is_file():
        yield source
    elif source.exists():
        raise OSError(f"{source} can be read only once.")


def _store(cache: Path, text: str) -> None:
    cache.parent.mkdir(0o700, parents=True, exist_ok=True)
    private_files.write(cache, text, is_shared=True)
    for file in cache.parent.iterdir():
        if time.time() - file.stat().st_mtime > CACHE_SECONDS:
            file.unlink()


def _resolve(project: Project, access: Access, with_status: bool) -> str:
    """Return one line of JSON for each node. A pipe keeps the passwords off the disk."""
    import tempfile  # a cached run starts faster without it

    vaults = [str(file) for file in vault_files(project, access) or ()]
    reader, writer = os.pipe()
    play = Path(__file__).with_name("resolve") / "settings.yml"
    with open(reader) as pipe, tempfile.TemporaryFile("w+") as output:
        process = subprocess.Popen(
            # One fork, so that the lines do not mix.
            [playbook.find_program(), str(play), "--forks=1", *access.arguments(project)],
            cwd=project.root,
            env={
                **os.environ,
                **playbook.project_settings(project),
                "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default",
                "ANSIBLE_RUN_TAGS": "all",
                "MONSTERSTACK_VARIABLES": str(BUNDLED / COLLECTION / "playbooks/vars/common.yml"),
                "MONSTERSTACK_WITH_STATUS": "true" if with_status else "",
                "MONSTERSTACK_SETTINGS_FD": str(writer),
                "MONSTERSTACK_VAULT_FILES": json.dumps(vaults),
            },
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            pass_fds=[writer],
        )
        os.close(writer)
        text = pipe.read()
        if process.wait() or not text:
            output.seek(0)
            raise click.ClickException(
                f"Ansible cannot read the groups managers and workers:\n{output.read().strip()}"
            )
    return text
