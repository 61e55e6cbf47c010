# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace a Compose database in the project's files. Their release moves the data."""

import os
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils.engine import private_files
from ...module_utils.engine.signatures import CallError
from ...module_utils.model.hosts import inventory_labels
from ...module_utils.postgres.database_copy import BY_HAND, NO_MEMBER, CopyError, Database, Target
from ...module_utils.stackfile.databases import full_name
from ...module_utils.stackfile.definition import FILE
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.postgres_proxy import POSTGRES
from ..applications.model import Application
from ..backup.setup import FOR_POSTGRES, with_default_repository
from ..databases import drafts as database_drafts
from ..databases import files as database_files
from ..databases import target as database_target
from ..databases import version as database_version
from ..databases.files import Replacement
from ..databases.postgres import versioned_env
from ..output import printing
from ..preflight.container_data import ContainerData
from ..preflight.context import Context
from ..preflight.projects import Projects
from ..release.further_run import FurtherRun
from ..release.stack_reader import read_stack
from ..runtime.controller_calls import Controller
from ..scaffold import project, stack_list
from ..scaffold.compose_project import listed_files
from ..stackfile.selection import defined

EXPORTED = "group_vars/all/00-credentials.yml"
NO_BACKUPS = (
    "the move would take its data out of the backups, because the stack postgres has no "
    "repository. Set postgres_env.REPOSITORY in the project that owns the cluster: "
    '"Backups" in docs/postgres.md.'
)


@dataclass(frozen=True)
class Found:
    """A node's result of `_database_copy`: the old database, and a member of the stack postgres."""

    database: Database | None = None
    member: Target | None = None
    has_repository: bool = False  # of the member


def move(
    controller: Controller, *, service: str, found: Mapping[str, Found]
) -> Mapping[str, object]:
    """Add the stack postgres, an override file and the definition's database, and release them.

    After a failed release, `is_moved` is false in the result, and the task does not fail.
    """
    mover = _Mover(controller, service, found)
    with _explained_failures(service):
        return mover.move({node: facts.database for node, facts in found.items() if facts.database})


def revert(controller: Controller, *, service: str, found: Mapping[str, Found]) -> None:
    """Restore the definition after a failed release, if the old service runs. Always fails."""
    context, saved = Context.of(controller), printing.run_file(FILE)
    definition = Path(context.stack.folder, FILE)
    again = f"ansible-playbook playbooks/move_database.yml -e from_service={service}"
    with _explained_failures(service):
        if not (any(facts.database for facts in found.values()) and saved.exists()):
            raise CallError(
                f"The move is not complete. Fix the cause above, and continue with: {again}"
            )
        private_files.rewrite(definition, saved.read_bytes())
        new = Replacement.of(service, list(context.stack.definition.databases))
        raise CallError(
            f"The move failed. The stack {context.run.stack} keeps its service {service}, and "
            f"{FILE} is as it was.",
            "If a variable was the cause, correct it in "
            f"{os.path.relpath(definition.with_name(new.file))}, which the next try uses.",
            f"Fix the cause above, and run: {again}",
        )


@contextmanager
def _explained_failures(service: str) -> Iterator[None]:
    try:
        yield
    except (AnsibleError, OSError, ValueError) as problem:
        raise CallError(str(problem)) from problem
    except CopyError as problem:
        raise CallError(f"service {service}: {problem}") from problem


class _Mover:
    """Writes the files on the controller, and starts the runs that release them."""

    def __init__(self, controller: Controller, service: str, found: Mapping[str, Found]) -> None:
        self._controller, self._display = controller, controller.display
        self._dry = controller.check_mode
        context = self._context = Context.of(controller)
        self._service, self._stack = service, context.run.stack
        self._definition = Path(context.stack.folder, FILE)
        self._clients: Sequence[str] = ()
        self._stacks = context.hosts.facts(context.hosts.primary).get("stacks") or {}
        self._members = {node: facts.member for node, facts in found.items() if facts.member}
        self._repositories = [facts.has_repository for facts in found.values() if facts.member]

    def move(self, found: Mapping[str, Database]) -> Mapping[str, object]:
        service, stack, dry = self._service, self._stack, self._dry
        databases = self._context.stack.definition.databases
        key = next(
            (key for key, entry in databases.items() if entry.get("replaces") == service), ""
        )
        services = self._stacks.get(stack, {}).get("services", {})
        if key and service not in services:
            return self._end(f"{service}: the database {full_name(stack, key)} has replaced it")
        if not key and len(found) != 1:
            raise ValueError(
                f"service {service}: the stack {stack} must run exactly one task of it. Name its "
                f"PostgreSQL service. It has: {', '.join(sorted(services)) or 'no services'}."
            )
        if found and self._loses_backups():
            raise CopyError(NO_BACKUPS)
        new = Replacement(service, key) if key else Replacement.of(service, list(databases))
        warnings = [text for node in found for text in self._check_target(node, found[node])]
        files = {} if key else self._files(new, *next(iter(found.items())))
        # The further runs have no terminal to ask in.
        data = ContainerData(self._controller, self._context.values.raw)
        stopped = [
            task for task in data.tasks if task.stack == stack and task.service in self._clients
        ]
        if (at_risk := data.protect(stopped)).get("failed"):
            return at_risk
        if dry:
            self._rehearse(files)
        for path, text in files.items():
            self._write(path, text)
        warnings += [text for database in found.values() for text in database.warnings()]
        for text in warnings:
            printing.say(self._display, f"[WARNING]: service {service}: {text}", quoted=True)
        if not (dry or self._release()):
            return {"changed": True, "is_moved": False}
        volumes = ", ".join(services[service]["volumes"])
        kept = f"the volume {volumes}, until you remove it" if volumes else "its folder on the node"
        lines = [
            f"{service}: its data {'would move' if dry else 'has moved'} into the database "
            f"{full_name(stack, new.key)}. The old data stays in {kept}.",
            *([] if dry else ["Commit the changed files: every later deploy needs them."]),
            *(f"The stack {name} has the same files, and moves with its next release."
              for name in self._other_instances()),
        ]  # fmt: skip
        return printing.say(self._display, lines) | {"changed": True, "is_moved": True}

    def _end(self, text: str) -> Mapping[str, object]:
        """Turn off the maintenance page that an interrupted run has left."""
        hosts = self._context.hosts
        if self._stack not in hosts.facts(hosts.primary).get("move_pages", ()):
            return printing.say(self._display, f"{text} already.") | {"is_moved": True}
        if not (self._dry or self._as_it_runs.succeeds(self._show)):
            return {"changed": True, "is_moved": False}
        text += f". The maintenance page {'would go' if self._dry else 'is'} off."
        return printing.say(self._display, text) | {"changed": True, "is_moved": True}

    def _check_target(self, node: str, database: Database) -> list[str]:
        """Return warnings. Raises CopyError if the stack postgres cannot take the database."""
        context = self._context
        if member := self._members.get(node):
            member.check(database)
            return []
        if Projects(context).is_guest:
            if POSTGRES in self._stacks:
                raise CopyError(NO_MEMBER)
            return []
        packages = Path(context.locate(POSTGRES)["folder"], "image/packages.txt")
        env = {**self._env, **self._new_version}
        own = packages.read_text("utf-8") if packages.exists() else ""
        server = f"postgresql-{env['POSTGRES_VERSION']}" if "POSTGRES_VERSION" in env else ""
        return database_target.check_unbuilt(
            database, f"{own} {server} {env.get('PACKAGES') or ''}"
        )

    @property
    def _env(self) -> dict[str, Any]:
        values = self._context.values
        return versioned_env(values.templar, values.get("postgres_env") or {})

    @property
    def _new_version(self) -> Mapping[str, Any]:
        """The version to write into the project. A listed or deployed stack may have older data."""
        is_new = POSTGRES not in self._context.listed and POSTGRES not in self._stacks
        return database_version.for_new_stack(self._env) if is_new else {}

    def _rehearse(self, files: Mapping[Path, str]) -> None:
        """Make the dry runs of `_release` with the planned files. Raises ValueError."""
        context = self._context
        sources = list(context.values.get("ansible_inventory_sources") or ())
        with tempfile.TemporaryDirectory() as folder:
            drafts = database_drafts.write(Path(folder), files, self._definition, sources)
            planned = partial(replace, options=drafts.options, environment=drafts.environment)
            runs: list[FurtherRun] = []
            if not Projects(context).is_guest:
                # The stack's own plan needs the node labels, which a dry run does not set.
                options = [*drafts.options, *([] if self._members else ["--skip-tags=stack"])]
                runs.append(planned(self._further("site", stack=POSTGRES), options=options))
            if self._members:
                runs.append(planned(self._as_it_runs))
            else:
                runs.append(planned(self._further("lint", stack=self._stack, offline="true")))
                runs += [self._as_it_runs] if files else []
            for run in runs:
                lines: list[str] = []
                if not run.succeeds(lines.append):
                    shown = [line.replace(folder, str(self._definition.parent)) for line in lines]
                    self._show(shown)
                    raise ValueError(f"service {self._service}: its move would fail, as above.")

    @property
    def _as_it_runs(self) -> FurtherRun:
        """A release with the stack's running images."""
        return self._further(
            "rolling_update", stack=self._stack, build="false", pull="false", probe="false"
        )

    def _further(self, playbook: str, **variables: str) -> FurtherRun:
        return FurtherRun(playbook, self._context.values, variables, own=["from_service"])

    def _show(self, text: str | Sequence[str]) -> None:
        printing.say(self._display, text, quoted=True)

    def _loses_backups(self) -> bool:
        context = self._context
        values, hosts = context.values, context.hosts
        if not (
            values.get("volume_backup_repository") or hosts.facts(hosts.primary).get("backups")
        ):
            return False
        if Projects(context).is_guest:  # only the running members know the owner's settings
            return not all(self._repositories)
        default = (values.get(FOR_POSTGRES) or {}).get("env", {})
        env = with_default_repository(values.get("postgres_env") or {}, default)
        return not env.get("REPOSITORY")

    def _other_instances(self) -> list[str]:
        context = self._context
        return [
            name
            for name in context.listed
            if name != self._stack
            and self._service in self._stacks.get(name, {}).get("services", ())
            and context.locate(name)["folder"] == context.stack.folder
        ]

    def _files(self, new: Replacement, node: str, database: Database) -> dict[Path, str]:
        """Return the texts to write, with the definition last. Raises ValueError."""
        context, paths = self._context, listed_files(self._definition)
        templar, keys = context.values.templar, ("dialect", "profiles")
        own = Definition.of(
            defined(self._controller.loader, templar, str(self._definition), keys) if paths else {}
        )
        if not own.is_compose:
            raise ValueError(
                f"{self._definition}: this needs `files` and `dialect: compose`. {BY_HAND}"
            )
        files, override = self._inventory(node), self._definition.with_name(new.file)
        if override.exists():
            printing.say(self._display, f"kept {os.path.relpath(override)}")
        else:
            plain = read_stack(
                self._controller.loader, templar, context.locate(self._stack), context.stack.tag
            )
            application = Application(paths, profiles=own.profiles)
            if self._service not in application.services:
                raise ValueError(
                    f"service {self._service}: the Compose files lack it. Put it back."
                )
            files[override] = new.override(application, plain)
        clients = new.clients(files.get(override) or override.read_text("utf-8"))
        self._clients = clients
        printing.say(self._display, f"These services stop for the copy: {', '.join(clients)}.")
        text = self._definition.read_bytes()
        printing.run_file(FILE).write_bytes(text)  # for `revert`
        return files | {
            self._definition: new.definition(text.decode(), clients, database.extensions)
        }

    def _inventory(self, node: str) -> dict[Path, str]:
        """Return the inventory's files with the stack postgres. Raises ValueError."""
        context = self._context
        inventory, files = Path(context.values["inventory_dir"]), {}
        if not Projects(context).is_guest:
            labels = {
                name: inventory_labels(
                    {"node_labels": context.values.of_host(name).get("node_labels")}
                )
                for name in context.run.nodes
            }
            files = database_files.member_labels(inventory, labels, context.run.managers, node)
        elif POSTGRES not in self._stacks:
            raise ValueError(
                "stack postgres: only the project that owns the cluster can add it. Do that there "
                'first: "Set it up by hand" in docs/postgres.md.'
            )
        if POSTGRES not in context.listed:
            file, text = stack_list.with_entry(inventory, POSTGRES)
            version = self._new_version
            files[file] = database_version.with_variable(text, version) if version else text
        return files

    def _write(self, path: Path, text: str) -> None:
        verb = "change" if path.exists() else "create"
        if not self._dry:
            if verb == "change":
                private_files.rewrite(path, text)
            else:
                project.create(path, project.File(text.encode))
        done = f"would {verb}" if self._dry else f"{verb}d"
        printing.say(self._display, f"{done} {os.path.relpath(path)}")

    def _release(self) -> bool:
        """Release PostgreSQL, and then the stack with the images that it runs."""
        if not Projects(self._context).is_guest:
            if not self._further("site", stack=POSTGRES).succeeds(self._show):
                return False
            # A recovery from git needs the key of PostgreSQL's backups.
            exported = Path(self._context.values["inventory_dir"], EXPORTED)
            lines: list[str] = []
            if exported.exists():
                if not self._further("export_credentials", stack=POSTGRES).succeeds(lines.append):
                    self._show(lines)
                    return False
                self._show(f"{os.path.relpath(exported)} has the key of PostgreSQL's backups.")
        return self._as_it_runs.succeeds(self._show)


CALLS = (move, revert)
