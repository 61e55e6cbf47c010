# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a project's files, and read those of examples/project."""

import io
import json
import os
import re
import secrets
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

import yaml

from ...module_utils.engine import git_command
from ...module_utils.preflight.variables import check_stack_names, stack_names
from ..runtime.vocabulary import COLLECTION, role_variables

EXAMPLE = COLLECTION / "examples/project"
EXAMPLE_NAME = re.compile(r"\bshop\b")
# Part of host names, image names and variables, with room for a preview's ending.
NAME = re.compile(r"[a-z](?:[a-z0-9-]{0,28}[a-z0-9])?")
PASSWORD = ".vault-password"
# The pipeline's file for each provider.
_PROVIDERS = {"gitlab": ".gitlab-ci.yml", "github": ".github/workflows/deploy.yml"}
_PIPELINE = re.compile(r"\.git(?:lab|hub)|ci/|requirements|inventory/.*/(?:previews|registry)\.yml")


@dataclass(frozen=True)
class File:
    """`content` is called only if the file is written."""

    content: Callable[[], bytes]
    mode: int = 0o666


def is_usable(name: str) -> bool:
    """Whether a project's stack can have this name."""
    taken = {"registry", *stack_names([str(COLLECTION / "stacks")])}
    if not NAME.fullmatch(name) or name in taken or yaml.safe_load(name) != name:  # "no", "null"
        return False
    return not check_stack_names([name], role_variables()[0])


def stack_name(folder: Path, given: str | None) -> str:
    """The given name, else that of an earlier run, else the directory's. Raises ValueError."""
    if given is not None and not is_usable(given):
        raise ValueError(
            f"stack: a new stack cannot be named {given}. Use up to 30 lower-case letters, digits "
            "and hyphens, and not the name of a bundled stack."
        )
    script = folder / "ci/playbook"
    earlier = re.findall(r"^stack=(\S+)$", text_or_empty(script), re.MULTILINE)
    own = re.sub("[^a-z0-9]+", "-", folder.name.lower())[:30].strip("-")
    return given or next(name for name in (*earlier, own, "main") if is_usable(name))


def example_files(stack: str) -> dict[str, File]:
    """Return the example's files for a stack, by relative path."""
    files = {}
    for path in sorted(EXAMPLE.rglob("*")):
        if path.is_file() and "__pycache__" not in path.parts:
            text = EXAMPLE_NAME.sub(stack, text_or_empty(path))
            # Two repositories may have one directory name.
            text = re.sub(r"(?m)^project_name: .*", rf"\g<0>-{secrets.token_hex(4)}", text)
            mode = 0o777 if text.startswith("#!") else 0o666
            files[path.relative_to(EXAMPLE).as_posix()] = File(text.encode, mode)
    return files


def pipeline(folder: Path, stack: str, url: str | None) -> dict[str, File]:
    """Return the pipeline's files. Raises ValueError for a URL with a password."""
    if url and "://" in url and urlsplit(url).password:
        raise ValueError("collection_url: it has a password, which would be committed. Remove it.")
    found = {name: file for name, file in example_files(stack).items() if _PIPELINE.match(name)}
    for provider in _PROVIDERS.keys() - _providers(folder):
        del found[_PROVIDERS[provider]]
    found["constraints.txt"] = File(_constraints)
    archive = f"vendor/monsterstack-swarm-{_version()}.tar.gz"
    source = {"name": url, "type": "git"} if url else {"name": f"./{archive}", "type": "file"}
    # JSON is YAML too, and unlike PyYAML it takes Ansible's subclasses of str.
    requirements = f"---\ncollections:\n  - {json.dumps(source)}\n"
    found["requirements.yml"] = File(requirements.encode)
    if "vendor/" in (text_or_empty(folder / "requirements.yml") or requirements):
        found[archive] = File(_packed if (COLLECTION / "MANIFEST.json").exists() else _built)
    return found


def _providers(folder: Path) -> set[str]:
    """Return the provider that the origin's host names, else those with files here, else all."""
    origin = git_command.text(folder, "config", "remote.origin.url").lower()
    host = re.split(r"[:/]", re.sub(r"^\w+://", "", origin, count=1).rpartition("@")[2])[0]
    with_files = {
        name
        for name, file in _PROVIDERS.items()
        if any(os.path.lexists(folder / one) for one in (f".{name}", file))
    }
    return {name for name in _PROVIDERS if name in host} or with_files or set(_PROVIDERS)


def password(folder: Path) -> dict[str, File]:
    """Return a new vault password, except for a clone: its vault files have another one."""
    if (folder / "ansible.cfg").exists():
        return {}
    return {PASSWORD: File(f"{secrets.token_hex(24)}\n".encode, 0o600)}


def ignore(file: Path, patterns: Sequence[str], dry: bool) -> list[str]:
    """Append the patterns that a .gitignore lacks, and return them. Raises OSError."""
    missing = [pattern for pattern in patterns if pattern not in text_or_empty(file).splitlines()]
    append(file, missing, dry)
    return missing


def pattern_of(name: str) -> str:
    """Return the line of a .gitignore that matches only this relative path."""
    return "/" + re.sub(r"[][*?\\]", r"\\\g<0>", name)


def append(file: Path, patterns: Sequence[str], dry: bool) -> None:
    """Append patterns to an ignore file. Raises OSError and ValueError."""
    text = text_or_empty(file)
    if "\0" in text:  # as in UTF-16, which Windows PowerShell writes
        raise ValueError(
            f"{file}: it is not saved as UTF-8, so it has no effect. Save it as UTF-8."
        )
    if patterns and not dry:
        file.parent.mkdir(parents=True, exist_ok=True)
        with file.open("a", encoding="utf-8") as opened:
            opened.write("\n" if text else "")
            opened.write("\n".join(["# Secrets and output of monsterstack", *patterns, ""]))


def create(path: Path, file: File) -> None:
    """Write a file that does not exist. Raises OSError."""
    content = file.content()
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "xb", opener=partial(os.open, mode=file.mode)) as new:
        new.write(content)


def text_or_empty(path: Path) -> str:
    return path.read_text("utf-8-sig", "replace") if path.is_file() else ""


def _constraints() -> bytes:
    """Return the versions of the collection's lock file, for what requirements.txt leaves open.

    The hashes are left out, because pip would then reject every package that a user adds.
    """
    pins = re.findall(
        r"^(?!ansible[=-])(\w\S*==.*?) \\$", text_or_empty(COLLECTION / "requirements.txt"), re.M
    )
    heading = "# The tested versions of the packages in requirements.txt and of their dependencies."
    return "\n".join([heading, *pins, ""]).encode()


def _version() -> str:
    if manifest := text_or_empty(COLLECTION / "MANIFEST.json"):
        return str(json.loads(manifest)["collection_info"]["version"])
    return str(yaml.safe_load(text_or_empty(COLLECTION / "galaxy.yml"))["version"])


def _packed() -> bytes:
    """The archive of an installed collection: the files that its manifest lists."""
    listed = [one["name"] for one in json.loads(text_or_empty(COLLECTION / "FILES.json"))["files"]]
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w:gz") as archive:
        for name in ("MANIFEST.json", "FILES.json", *listed):
            if name != ".":
                archive.add(COLLECTION / name, name, recursive=False)
    return data.getvalue()


def _built() -> bytes:
    """The archive of a clone."""
    with tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, "-m", "ansible", "galaxy", "collection", "build"]
        command += ["--output-path", folder, str(COLLECTION)]
        done = subprocess.run(command, input="", capture_output=True, text=True, check=False)
        if done.returncode:
            raise OSError(f"ansible-galaxy collection build failed: {done.stderr.strip()}")
        return next(Path(folder).iterdir()).read_bytes()
