# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make the env files of a further instance from those of production."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from ...module_utils.preflight.stacks import Listed
from ...module_utils.stackfile import dotenv
from ...module_utils.stackfile.interpolation import read_env_file
from ..stackfile import env_files, env_text
from ..stackfile.env_files import EnvFile, Stored
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack
from . import local_edits, variable_uses
from .derived_values import UNSET, Deriver, Origin
from .project_code import ProjectCode


@dataclass(frozen=True)
class Production:
    """The stack to copy. `given` is its NAME_env, and `stored` its NAME_env_files."""

    name: str
    plain: PlainStack
    given: Mapping[str, str]
    stored: Stored

    def deriver(self, instance: Listed, domain: str, hosts: Collection[str]) -> Deriver:
        """Return the rules for an instance at `domain`. `hosts` are those of production."""
        compose = "\n".join(self.plain.texts[:-1])  # the last text is that of .env
        services = list(self.plain.read.document.get("services", ()))
        shared = shared_names(instance.shared, self.plain, self.stored)
        code = ProjectCode.of(self.plain, self.stored)
        uses = variable_uses.uses_of(self.plain)
        return Deriver(instance.name, domain, hosts, services, compose, shared, code, uses)


def shared_names(listed: Collection[str], plain: PlainStack, stored: Stored) -> set[str]:
    """Return what an entry's `shared` means: a file stands for its variables and its secret."""
    names = set(listed)
    for section in ("secrets", "configs"):
        for name, key in stored.files_of(plain.read.document, section, plain.beside).items():
            names |= {name, key} if name in listed or key in listed else set()
    for file in plain.value_files:
        if stored.key(file.path) in listed and file.format.has_variables:
            names |= _values(file, stored, {}).keys()
    return names


def for_run(
    production: Production, deriver: Deriver, given: Mapping[str, str], keys: Collection[str]
) -> Stored:
    """Return the files of an instance without a vault file. Raises OSError and ValueError.

    `given` is its NAME_env. The real production reads only the files in `keys`.
    """
    stored, plain = production.stored, production.plain
    files = {stored.key(f.path): f for f in plain.value_files if stored.is_file(f.path)}
    texts = lacking(production, Stored(stored.root), deriver, given)
    texts = {key: text for key, text in texts.items() if key in files and key in keys}
    derived = {}
    for key, text in texts.items():
        before = local_edits.digests(key, stored.read(files[key].path), files[key].format)
        after = local_edits.digests(key, text.encode(), files[key].format)
        derived[key] = [name for name in local_edits.differing(before, after) if name not in given]
    borrowed = [key for key in files if key not in texts]
    texts |= {key: stored.texts[key] for key in borrowed if key in stored.texts}
    return Stored(stored.root, texts, derived=derived, borrowed=borrowed)


def with_shared(own: Stored, production: Stored, shared: Collection[str]) -> Stored:
    """Add production's copies of the `shared` files, because the disk has the laptop's."""
    texts = {k: text for k, text in production.texts.items() if k in shared and k not in own.texts}
    return replace(own, texts={**own.texts, **texts}, borrowed=list(texts))


def lacking(
    production: Production, own: Stored, deriver: Deriver, given: Mapping[str, str] | None = None
) -> dict[str, str]:
    """Return the files that an instance lacks. It always has a .env, if only an empty one.

    `given` are values that the instance has already. Raises OSError and ValueError.
    """
    stored = production.stored
    first, *others = (f for f in production.plain.value_files if f.format is not Format.TEXT)
    variables = {**_values(first, stored, production.given), **production.given}
    files = {first: variables}
    files |= {
        file: _values(file, stored, variables) for file in others if stored.is_file(file.path)
    }
    for file, values in files.items():
        known = _values(file, own, {}) if own.has(file.path) else {}
        deriver.learn(values, {**known, **(given or {})})
    texts = {}
    for file, values in files.items():
        key = own.key(file.path)
        if key in own.texts or key in deriver.shared:
            continue
        new = deriver.derived(values)
        if file.format is Format.SECRET:
            texts[key] = "".join(new.values()) or UNSET
        else:
            forced = production.given if file == first else {}
            changed = {n: new[n] for n in new if new[n] != values[n] or n in forced}
            texts[key] = _with_values(file, stored, changed)
    for key in _private_files(production):
        if key not in own.texts and key not in deriver.shared:
            texts[key], deriver.origins[key] = f"{UNSET}\n", Origin.EMPTY
    return texts


def _with_values(file: EnvFile, stored: Stored, changed: Mapping[str, str]) -> str:
    """Return a file's entries with other values, and without comments, which may hold secrets."""
    original = _text(file, stored)
    entries = env_text.entries(original, file.format)
    text = "".join(original[entry.start : entry.span[1]].rstrip("\r") + "\n" for entry in entries)
    for name, value in changed.items():
        text = env_text.with_value(text, name, value, file.formats)
    return text


def _private_files(production: Production) -> list[str]:
    """Return the mounted texts that git ignores, other than env files. They may hold anything."""
    stored = production.stored
    files = [file for file in production.plain.mounted if file.format is Format.TEXT]
    keys = [stored.key(file.path) for file in files if stored.has(file.path)]
    return [*keys, *env_files.exported(files, stored, replaces=False)]


def _text(file: EnvFile, stored: Stored) -> str:
    content = stored.read(file.path) if stored.is_file(file.path) else b""
    if file.format is Format.SECRET:
        return content.decode(errors="replace")  # a binary secret is replaced too
    return env_files.decoded(content, stored.key(file.path))


def _values(file: EnvFile, stored: Stored, known: Mapping[str, str]) -> dict[str, str]:
    """Return a file's variables. A secret's file is one variable, whose name marks it as secret."""
    text = _text(file, stored)
    if file.format is Format.SECRET:
        return {variable_uses.name_of_file(file.path): text.strip()}
    if file.format is Format.RAW:
        return read_env_file(text, known)
    return dotenv.read_dotenv(text, known, {}, overrides=False, bare=True).values
