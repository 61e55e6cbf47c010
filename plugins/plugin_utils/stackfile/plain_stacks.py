# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a plain stack's folder: docker-stack.yml, .env and the files that they refer to."""

import os
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from ...module_utils.dialect import includes, plain_keys, supplied, translation
from ...module_utils.dialect.files import SHELL, Files, Interpolation
from ...module_utils.dialect.site_variable import site_variables
from ...module_utils.images import build_options
from ...module_utils.lint import dialect as lint_dialect
from ...module_utils.lint import readings
from ...module_utils.model.findings import Finding, Level, error, notice, warning
from ...module_utils.preflight.stack_folders import is_override, stack_files_in
from ...module_utils.stackfile import compose, conversion, database_variables, databases, dialect
from ...module_utils.stackfile.definition import FILE, FORMER_FILE, VARIABLE
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.dotenv import DotEnv, read_dotenv
from ...module_utils.stackfile.interpolation import line_of
from ...module_utils.stackfile.schema import as_list, as_mapping
from . import carried, cut_values, env_files
from .env_files import NONE_STORED, EnvFile, Stored
from .env_text import Format
from .selection import bytes_of, has_definition, text_of

VALUES = ".env"
TAG_VARIABLE = "TAG"
# The one variable of a shell that stack files get: the stack's folder.
PWD = "PWD"
COMPOSE_STEMS = ("compose", "docker-compose")
# A function that edits the loaded files before they are merged. It gets their paths and variables.
Adjust = Callable[[list[str], includes.Project, Mapping[str, str]], None]


@dataclass
class PlainStack:
    """An interpolated stack file, with the names of the files that were read and skipped.

    `beside` is the folder where relative paths begin. `texts` are those of all files that may have
    variables: the stack files, what they include, and .env. `included_values` are the texts of the
    included files' own .env. `env_files` start with .env, which need not exist. `mounted` are the
    other files that services get one by one, and `sources` all files that were read as YAML or
    for `include`. `project` has the files as they are written, and `values` fill them in.
    """

    read: conversion.StackFile
    beside: Path
    files: list[str] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)
    texts: list[str] = field(default_factory=list)
    included_values: list[str] = field(default_factory=list)
    env_files: list[EnvFile] = field(default_factory=list)
    mounted: list[EnvFile] = field(default_factory=list)
    sources: list[Path] = field(default_factory=list)
    project: includes.Project = field(default_factory=includes.Project, repr=False)
    values: Mapping[str, str] = field(default_factory=dict, repr=False)
    # The result of supplied.trace, on demand.
    trace: Callable[[], tuple[supplied.Variables, supplied.Supplied]] | None = None

    @property
    def value_files(self) -> list[EnvFile]:
        """The files that the vault can replace."""
        return [*self.env_files, *self.mounted]

    @property
    def names(self) -> list[str]:
        """The paths of the files, and the services, volumes and the like that they name."""
        sections = (part for one in self.project.documents.values() for part in one.values())
        keys = [str(key) for section in sections for key in as_mapping(section)]
        return [*self.project.texts, *keys]

    def uses(self, variable: str) -> bool:
        return any(line_of(text, variable) for text in self.texts)


def is_plain(folder: str | Path) -> bool:
    return not os.path.isfile(os.path.join(folder, conversion.TEMPLATE))


def files_of(folder: Path) -> list[str]:
    """Return a folder's stack files with a standard name, in order of precedence.

    A broken link counts: the next file may be meant for a laptop.
    """
    return [
        name
        for name in conversion.names(folder.name)
        if os.path.lexists(folder / name)
        and not (folder / name).is_dir()
        and not (name == FORMER_FILE and has_definition(folder / name))
    ]


def given_values(given: Any, variable: str) -> tuple[dict[str, str], list[Finding]]:
    """Convert the values of the inventory's `variable` to strings, and report invalid ones."""
    if not isinstance(given, Mapping):
        text, remedy = "it is not a dictionary", "Write NAME: value, each on a line of its own."
        return {}, [error(variable, text, remedy)]
    values: dict[str, str] = {}
    findings: list[Finding] = []
    for name, value in given.items():
        if value is None or isinstance(value, Mapping | list | tuple):
            findings.append(error(f"{variable}.{name}", "it is not text", "Write one value."))
        elif isinstance(value, float):
            # YAML has already read 1.10 as 1.1.
            text = "it is a number, which loses its last zeros"
            findings.append(error(f"{variable}.{name}", text, "Write it in quotes."))
        else:
            values[str(name)] = str(value).lower() if isinstance(value, bool) else str(value)
    return values, findings


def values_of(
    folder: str | Path,
    definition: Definition,
    given: Mapping[str, str],
    stored: Stored = NONE_STORED,
) -> dict[str, str]:
    """Return the variables of `.env`, overridden by `given`. `read` reports their errors."""
    return _Variables(Path(folder), definition, given, stored).values


def names_of(
    folder: str | Path, definition: Definition, stored: Stored = NONE_STORED
) -> dict[str, str]:
    """Return the variable names in `.env`, each mapped to an empty string."""
    variables = _Variables(Path(folder), definition, {}, stored)
    return dict.fromkeys([*variables.values, *variables.incomplete], "")


class _Variables:
    """The `.env` in the stack's folder, else the one beside its first stack file."""

    def __init__(
        self, folder: Path, definition: Definition, given: Mapping[str, str], stored: Stored
    ):
        self.file = folder / VALUES
        if not stored.is_file(self.file):
            self.file = _base_folder(folder, definition) / VALUES
        self.is_compose = definition.is_compose
        # Compose is run in the folder of its file.
        self.pwd = os.path.abspath(_base_folder(folder, definition) if self.is_compose else folder)
        self.text, self.findings, found = "", [], DotEnv()
        try:
            if stored.is_file(self.file):
                self.text = stored.read(self.file).decode("utf-8-sig")
            found = read_dotenv(self.text, given, {PWD: self.pwd})
        except UnicodeDecodeError:
            self.findings = [error(str(self.file), "it is not saved as UTF-8", "Save it as UTF-8.")]
        except (OSError, ValueError) as problem:
            text = str(getattr(problem, "strerror", problem))
            self.findings = [error(str(self.file), text, "Correct it.")]
        self.incomplete = found.incomplete
        self.values = {k: v for k, v in found.values.items() if k not in found.incomplete}
        if self.is_compose and not any(line_of(self.text, name) for name in SHELL):
            self.values = found.values  # an unset variable is empty
        self.values |= given

    def judge(self, texts: Mapping[str, str], stack: conversion.StackFile) -> None:
        """Report incomplete values: errors if a stack file uses them, otherwise warnings."""
        stack.findings += self.findings
        for name, line in self.incomplete.items():
            where = f"{self.file}:{line}"
            text = f"the value of {name} uses a variable that has no value"
            remedy = (
                "Set that variable above it or under NAME_env in the inventory; the shell is not "
                "read. If the dollar belongs to the text, put the value in single quotes."
            )
            word = re.compile(rf"(?<!\w){re.escape(name)}(?!\w)")
            if name not in self.values and any(word.search(one) for one in texts.values()):
                stack.findings.append(error(where, text, remedy))
            else:
                stack.remarks.append(warning(where, text, remedy, "env-unset"))


def _base_folder(folder: Path, definition: Definition) -> Path:
    """Return the first stack file's folder, where all relative paths start, as in Docker."""
    files = definition.files
    return (folder / str(files[0])).parent if files else folder


def read(
    folder: str | Path,
    definition: Definition,
    given: Mapping[str, str],
    name: str = "",
    stored: Stored = NONE_STORED,
    adjust: Adjust | None = None,
) -> PlainStack:
    """Read and merge a stack's files, and add `config_folders` and `databases` of `definition`.

    `given` are values of variables that win over `.env`. `name` is the stack's, if it is not the
    folder's. `stored` has texts that replace files on the disk.
    """
    folder = Path(os.path.abspath(folder))
    name = name or folder.name
    result = _read_files(folder, definition, given, name, stored, adjust)
    if not (wanted := definition.databases):
        return result
    texts, own = (
        result.texts + result.included_values,
        {*given, *names_of(folder, definition, stored)},
    )
    offers, values, remarks = {}, dict(given), []
    for key in wanted:
        offers[key], notices = database_variables.offered(name, str(key), texts, own)
        values |= offers[key]
        remarks += notices
    if any(offers.values()):
        result = _read_files(folder, definition, values, name, stored, adjust)
    stack, where = result.read, f"{folder / FILE}: {VARIABLE}.databases"
    stack.remarks += remarks
    if stack.findings:
        return result
    stack.findings += databases.check_document(where, stack.document, wanted, stack.resting)
    stack.findings += database_variables.check_passwords(str(folder / result.files[0]), stack)
    for key, offer in offers.items():
        if offer:
            # A variable may reach a service through .env, an anchor or `extends`.
            changed = values | dict.fromkeys(offer, "1")
            other = _read_files(folder, definition, changed, name, stored, adjust).read
            listed = wanted[key]["services"]
            stack.findings += database_variables.check_users(where, str(key), listed, stack, other)
    if not stack.findings:
        stack.document = databases.connected(stack.document, wanted)
    return result


def _read_files(
    folder: Path,
    definition: Definition,
    given: Mapping[str, str],
    stack_name: str,
    stored: Stored,
    adjust: Adjust | None,
) -> PlainStack:
    result = PlainStack(conversion.StackFile(), _base_folder(folder, definition))
    variables = _Variables(folder, definition, given, stored)
    result.env_files = [EnvFile(Path(os.path.normpath(variables.file)), Format.DOTENV)]
    values = {PWD: variables.pwd, **variables.values}
    named = [str(name) for name in definition.files]
    interpolation = Interpolation() if variables.is_compose else None
    if interpolation:
        values.setdefault("COMPOSE_PROJECT_NAME", stack_name)
        values = site_variables(definition) | values
        named = named or _compose_files(folder, values)
        result.beside = _base_folder(folder, Definition(files=named))
    _choose(result, folder, named)
    if result.read.findings:
        return result
    paths = [os.path.normpath(folder / name) for name in result.files]

    def source(path: str) -> str:
        result.sources.append(Path(path))
        return text_of(Path(path))

    project = includes.load(paths, values, source, interpolation)
    result.texts = [*project.texts.values(), variables.text]
    result.included_values, result.project, result.values = project.dotenvs, project, values
    _note_unread(result, folder, project, chosen=bool(definition.files))
    result.read.findings += project.findings
    variables.judge(project.texts, result.read)
    if result.read.findings:
        return result
    if adjust:
        adjust(paths, project, values)
    remarks = result.read.remarks + project.remarks

    def locate(path: str, notes: list[Finding]) -> Path:
        path = os.path.expanduser(path)
        is_stored = not stored.is_file(result.beside / path) and stored.has(folder / path)
        return folder / path if is_stored else _resolve(path, result.beside, folder, notes)

    def content(path: str) -> bytes:
        return stored.read(locate(path, remarks))

    result.env_files = env_files.listed(
        result.env_files[0],
        (
            EnvFile(Path(os.path.normpath(locate(path, []))), kind)
            for path, kind in env_files.named_in(project, values, variables.is_compose)
        ),
    )
    known = {file.path for file in result.env_files}

    profiles = [str(one) for one in definition.profiles]
    files = Files(
        content,
        lambda path: stored.is_file(locate(path, [])),
        os.path.relpath(variables.file, result.beside),
    )
    settings = translation.Settings.of(definition, values)
    if interpolation:
        translated = translation.translate(project, interpolation, settings, files)
        stack = _read_translation(translated, paths[0], values, files, profiles)
    else:
        stack = conversion.read(project.texts, values, content, profiles, loaded=project.documents)
        if not stack.findings:
            stack.remarks += readings.check_env_files(project, stack.document, values, files)
            stack.remarks += plain_keys.translate(stack.document, settings.routes)
            if Path(paths[0]).name.startswith(COMPOSE_STEMS):
                stack.remarks += lint_dialect.other_defaults(stack.document, settings.jobs)
    result.read = stack
    cut_values.check_stack_files(project, values, stack)
    if interpolation and not stack.findings:
        passed = [
            Path(os.path.normpath(locate(path, [])))
            for path, kind in env_files.named_in(project, values, is_compose=True)
            if kind is Format.DOTENV
        ]
        written = cut_values.EnvFiles(stack_name, result.env_files[0].path, passed, stored)
        cuts = written.cuts(project, stack.document, values, given)
        # Their warnings about unset variables are replaced.
        places = {f"{path}:{entry.line}" for path, cut in cuts.items() for entry in cut}
        remarks = [kept for kept in remarks if os.path.normpath(kept.where) not in places]
        remarks += written.findings(cuts)
    if not stack.findings:
        stack.document = readings.with_numbers_noted(project.texts.values(), stack.document)
        own = (PWD, "COMPOSE_PROJECT_NAME", str(definition.tag_variable or TAG_VARIABLE))
        result.trace = partial(supplied.trace, project, stack.document, values, variables.text, own)
    if PWD not in variables.values and result.uses(PWD):
        _make_mounts_relative(stack.document, Path(variables.pwd), result.beside)
    if not stack.findings:
        configs = (as_mapping(one) for one in as_mapping(stack.document.get("configs")).values())
        single = [locate(str(one["file"]), []) for one in configs if one.get("file")]
        single += carried.carry(stack, result.beside, folder, variables.is_compose, stored)
        single = list(dict.fromkeys(Path(os.path.normpath(path)) for path in single))
        result.mounted = [env_files.mounted_file(one, stored) for one in single if one not in known]
    if interpolation and not stack.findings:
        translation.move_to_plan(stack)
    for wanted_folder in definition.config_folders:
        _mount_folder(stack, folder, wanted_folder)
    for service, build in stack.builds.items():
        where = f"{paths[0]}: services.{service}.build"
        stack.findings += _check_build(where, build, result.beside, folder, remarks)
    stack.remarks = list(dict.fromkeys(remarks + stack.remarks))
    return result


def _compose_files(folder: Path, values: Mapping[str, str]) -> list[str]:
    """Return the files of COMPOSE_FILE, or a Compose file and its override file, or none."""
    if listed := values.get("COMPOSE_FILE"):
        return listed.split(values.get("COMPOSE_PATH_SEPARATOR") or ":")
    first = [name for name in files_of(folder)[:1] if Path(name).stem in COMPOSE_STEMS]
    overrides = (f"{stem}.override{end}" for stem in COMPOSE_STEMS for end in conversion.ENDINGS)
    return first and first + [name for name in overrides if (folder / name).is_file()][:1]


def _read_translation(
    translated: translation.Translation,
    path: str,
    values: Mapping[str, str],
    files: Files,
    profiles: list[str],
) -> conversion.StackFile:
    """Read a translated Compose file as any other stack file."""
    if translated.errors:
        return conversion.StackFile(findings=translated.errors, remarks=translated.remarks)
    loaded = {path: compose.escaped(translated.document)}
    stack = conversion.read(
        {path: ""}, values, files.read, profiles or translated.profiles, loaded=loaded
    )
    stack.document = dialect.with_notes(stack.document, translated.notes)
    stack.remarks += translated.remarks
    return stack


def _choose(result: PlainStack, folder: Path, named: list[str]) -> None:
    """Choose definition.yml's `files`, else the first standard name, else the only file."""
    result.files = named or files_of(folder)[:1]
    if not result.files:
        others = stack_files_in(folder)
        result.files = [name for name in others if not is_override(name)] or others
        if len(result.files) != 1:
            usual = ", ".join(conversion.names(folder.name)[::2])
            text = "it has no stack file"
            if others:
                text = (
                    f"it has several stack files, and none with a usual name: {', '.join(others)}"
                )
            remedy = f"Name yours under `files` in {FILE}, or call it one of {usual}."
            result.read.findings.append(error(str(folder), text, remedy))
    for name in [name for name in result.files if name.endswith(".j2")]:
        text = f"a stack is plain files or one template, and that is called {conversion.TEMPLATE}"
        result.read.findings.append(error(str(folder / name), text, "Take it out of `files`."))


def _note_unread(result: PlainStack, folder: Path, project: includes.Project, chosen: bool) -> None:
    """Record the unread stack files, and report them unless `files` has chosen the others."""
    first = Path(result.files[0])
    overrides = [
        name
        for stem in dict.fromkeys((first.stem, *COMPOSE_STEMS))
        for ending in conversion.ENDINGS
        if (folder / (name := f"{stem}.override{ending}")).is_file()
    ]
    unread = [one for one in files_of(folder) + overrides if str(folder / one) not in project.texts]
    result.passed_over = unread
    if chosen:
        return
    # A file that the stack names is read in another way, such as by `extends` or as a config.
    texts = project.texts
    others = [name for name in stack_files_in(folder) if str(folder / name) not in texts]
    for name in dict.fromkeys(unread + others):
        if not any(_mentions(text, name) for text in texts.values()):
            text = f"it is not read: the stack file is {first}. To use it, or to confirm "
            text += f"that it stays out, list the stack's `files` in {FILE}"
            result.read.remarks.append(notice(str(folder / name), text, "file-unread"))


def beside_template(folder: str | Path) -> list[Finding]:
    """Return a notice for each stack file with a standard name that a template hides."""
    text = f"it is not read: the stack file is {conversion.TEMPLATE}. Remove one of the two"
    return [notice(str(Path(folder, name)), text, "file-unread") for name in files_of(Path(folder))]


def _mentions(text: str, name: str) -> bool:
    """Return whether a file's name occurs in YAML, outside of comments."""
    return bool(re.search(rf"(?m)^[^#\n]*(?<![\w.-]){re.escape(name)}", text))


def _resolve(path: str, beside: Path, folder: Path, remarks: list[Finding]) -> Path:
    """Resolve a relative path from the first stack file's folder. Fall back to the stack's folder,
    where earlier versions started."""
    if os.path.lexists(beside / path) or not os.path.exists(folder / path):
        return beside / path
    text = f"it is used, but Docker would look for it in {beside}"
    remarks.append(notice(str(folder / path), text, "file-unread"))
    return folder / path


def _make_mounts_relative(document: Mapping[str, Any], folder: Path, beside: Path) -> None:
    """Rewrite `$PWD/conf` as `./conf`, because the nodes lack the controller's folder."""
    top = os.path.join(".", os.path.relpath(folder, beside))
    own = re.compile(rf"^{re.escape(str(folder))}(?=[/:]|$)")
    for body in as_mapping(document.get("services")).values():
        mounts = as_list(as_mapping(body).get("volumes"))
        for number, mount in enumerate(mounts):
            if isinstance(mount, str) and ":" in mount:
                mounts[number] = own.sub(top, mount)
            elif isinstance(as_mapping(mount).get("source"), str):
                mount["source"] = own.sub(top, mount["source"])


def _check_build(
    where: str, build: dict[str, Any], beside: Path, folder: Path, remarks: list[Finding]
) -> list[Finding]:
    """Check that a build's Dockerfile exists; fix a context relative to the stack's folder."""
    # These are only notices, because nothing is built with images_mode: pull.
    texts = [f"build.{key} has no effect" for key in build_options.NO_EFFECT if build.get(key)]
    texts += build_options.unsupported(build)
    remedy = build_options.ELSEWHERE
    remarks += [Finding(Level.NOTICE, where, text, remedy, "build-ignored") for text in texts]
    if build_options.URL.search(build["context"]) or build.get("dockerfile_inline"):
        return []
    path = os.path.join(build["context"], build["dockerfile"])
    file = _resolve(path, beside, folder, remarks)
    if not os.path.isfile(file):
        return [error(where, f"{file} cannot be found", "Correct `context` or `dockerfile`.")]
    if file != beside / path:
        build["context"] = os.path.join(folder, build["context"])
    return []


def _mount_folder(stack: conversion.StackFile, own: Path, wanted: Mapping[str, Any]) -> None:
    """Mount one entry of `config_folders`. Hidden files and subfolders are left out."""
    if not wanted["folder"]:
        return
    folder = own / Path(wanted["folder"]).expanduser()
    endings = tuple(wanted.get("endings") or ("",))
    try:
        paths = sorted(one for one in folder.iterdir() if one.name.endswith(endings))
    except OSError as problem:
        text = f"this folder cannot be read: {problem.strerror or problem}"
        stack.findings.append(error(str(folder), text, "Create it, or correct its name."))
        return
    files: dict[str, str] = {}
    for path in paths:
        if path.name.startswith(".") or path.is_dir():
            continue
        try:
            files[str(path)] = bytes_of(path).decode("utf-8")
        except UnicodeDecodeError:
            stack.findings.append(error(str(path), "it is not saved as UTF-8", "Save it so."))
        except OSError as problem:
            text = f"it cannot be read: {problem.strerror or problem}"
            stack.findings.append(error(str(path), text, "Correct that, or remove it."))
    conversion.mount_files(stack, files, wanted["services"], str(wanted["target"]))
