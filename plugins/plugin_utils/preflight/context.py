# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The context of a run, read from a task's variables: what the lookup `_context` returns."""

import contextlib
import dataclasses
import os
from collections.abc import Collection, Mapping
from dataclasses import asdict, replace
from functools import cached_property
from typing import Any, Self

from ansible.errors import AnsibleError, AnsibleOptionsError
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import lookup_loader
from ansible.template import Templar

from ...module_utils.backup import archive_plan
from ...module_utils.dialect.supplied import Places
from ...module_utils.edge import outside
from ...module_utils.images import promotion
from ...module_utils.images.resolution import image_references, path_in_registry, wanted_images
from ...module_utils.jobs.schedules import without_replicas
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.codec import decode, encode
from ...module_utils.model.hosts import probe_origin
from ...module_utils.model.passwords import LINK_KEY
from ...module_utils.model.references import parse_reference
from ...module_utils.model.registries import OWN_PORT, image_in, read_logins
from ...module_utils.model.run import (
    REGISTRY_HOST,
    RunContext,
    flag,
    folders,
    names_in,
    run_context,
    whole,
)
from ...module_utils.preflight import definition_names
from ...module_utils.preflight.context import (
    ClusterContext,
    Endpoint,
    Hosts,
    cluster_context,
    endpoint,
)
from ...module_utils.preflight.edge import check_edge_values
from ...module_utils.preflight.refusals import typed_replicas
from ...module_utils.records.source import Source
from ...module_utils.release import dump_waits, from_record, values_only
from ...module_utils.release.config import KeptData, StackConfig
from ...module_utils.release.encryption import encrypted
from ...module_utils.release.inputs import needs_login
from ...module_utils.stackfile import databases, private_ports
from ...module_utils.stackfile.compose import parse
from ...module_utils.stackfile.compose_values import ComposeError
from ...module_utils.stackfile.definition import VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import CarriedKeys, Definition
from ...module_utils.stackfile.gate import Consent
from ...module_utils.stackfile.relay import Edge
from ...module_utils.stackfile.routes import EDGE
from .. import _compat
from ..backup import rehearsal
from ..images import auto_tag, controller_secrets
from ..images.earlier_builds import EarlierBuilds
from ..release import site_urls, stack_inputs, stack_reader
from ..release.resolved_stack import ResolvedStack
from ..release.returns import Return
from ..runtime.controller_calls import Controller
from ..runtime.variables import Variables
from ..stackfile import plain_stacks
from ..stackfile.documents import complete_stack, compose_document, with_commands
from ..stackfile.selection import asked_stack, content_of, defined, entry_of, listed_stacks
from ..staging_env import lint as staging_lint

DEFAULT_STACK = "monsterstack"
OURS = "monsterstack.swarm."
LOGIN = {"username": "registry_user", "password": "registry_password"}

Stacks = dict[str, dict[str, Any]]


class Context:
    """Computes each part when it is first read, and nothing that the part does not need.

    `plain` and `logins` have secret values. So do `own_secrets`, `derived_secrets` and `secrets`,
    which may create them.
    """

    def __init__(self, loader: DataLoader, templar: Templar, variables: Mapping[str, Any]) -> None:
        self._loader = loader
        given = variables if isinstance(variables, Variables) else Variables(templar, variables)
        self._here = os.path.realpath(".")
        # The controller itself is in no inventory.
        managers = given["groups"].get("managers") or ()
        folder = given.get("inventory_dir")
        folder = folder or (managers and given.of_host(managers[0]).get("inventory_dir"))
        self._folders = folders(given, self._here, str(folder or f"{self._here}/inventory"))
        # Variables and definitions may use credentials_folder; a template for it would recurse.
        self.values = given.beside(
            credentials_folder=self._folders.credentials, **rehearsal.overrides(given)
        )

    @classmethod
    def of(cls, controller: Controller) -> Self:
        return cls(controller.loader, controller.templar, controller.variables)

    def beside(self, **more: Any) -> Self:
        """Return a context with additional variables, such as a task's registered results."""
        return type(self)(self._loader, self.values.templar, self.values.beside(**more))

    def lookup(self, plugin: str, /, *terms: Any, **options: Any) -> list[Any]:
        """Run a lookup plugin and return its values."""
        found = lookup_loader.get(plugin, loader=self._loader, templar=self.values.templar)
        return list(found.run(list(terms), self.values.raw, **options))

    @cached_property
    def listed(self) -> list[str]:
        """The names in the inventory's list `stacks`."""
        return [one.name for one in listed_stacks(self.values.raw, self.values.templar)]

    @cached_property
    def run(self) -> RunContext:
        values = self.values
        stack = asked_stack(values.raw, DEFAULT_STACK, values.templar).name
        managers = () if "probe_from" in values else values["groups"].get("managers", ())
        said = (probe_origin(values.of_host(name)) for name in managers)
        probe_from = str(next(filter(None, said), ""))
        return run_context(values, self._here, self._folders, stack, len(self.listed), probe_from)

    @cached_property
    def hosts(self) -> Hosts:
        groups = self.values["groups"]
        names = [*self.run.nodes, *groups.get(EDGE, ()), *groups.get("swarm_primary", ())]
        variables = {name: self.values.of_host(name) for name in dict.fromkeys(names)}
        return Hosts(variables, groups, self.values.get("preflight_plan", {}))

    @cached_property
    def cluster(self) -> ClusterContext:
        return cluster_context(self.run, self.values, self.hosts, self.stacks)

    @cached_property
    def endpoint(self) -> Endpoint:
        ca = self._edge_ca() if self.stack.routes else ""
        may_be_private = self.stack.definition.private or self.hosts.is_private(self.run.stack)
        key = self.link_key if may_be_private else None
        return endpoint(self.run, self.values, self.hosts, self.inputs, ca, key)

    @property
    def smoke_from_nodes(self) -> dict[str, Any]:
        """The stack's smoke test, with the addresses by which a node reaches the others."""
        smoke = self.endpoint.smoke
        entries = list(self.cluster.edge_addresses.values())
        edge = smoke["edge"] and {**smoke["edge"], "addresses": entries}
        return {**smoke, "addresses": smoke["inside"], "edge": edge}

    @cached_property
    def stacks(self) -> Stacks:
        """The inputs of the run's stacks by name, from preflight's result if there is one."""
        return self._registered or self.resolve()

    @property
    def inputs(self) -> dict[str, Any]:
        """The inputs of the stack that the run is about, as JSON."""
        return self.stacks[self.run.stack]

    @cached_property
    def stack(self) -> ResolvedStack:
        """The stack that the run is about."""
        return ResolvedStack.from_json(self.inputs)

    @property
    def from_record(self) -> bool:
        """Whether the run can do without a stack's definition.yml. Removing a node cannot: the pins
        say where its labels go."""
        values = self.values
        recorded = flag(values, "preflight_from_record") or flag(values, "release_recorded")
        return recorded and not flag(values, "preflight_remove")

    @property
    def scales_record(self) -> bool:
        """Whether the run changes only the replicas of the running release."""
        return "scaled" in self.inputs

    def locate(self, name: str) -> dict[str, str]:
        """Return a stack's {name, folder, file}, or `problem` for a bad file that is not needed.

        Raises AnsibleOptionsError for a missing stack or an invalid file.
        """
        of_stack = self.beside(stack=name)
        (folder,) = of_stack.lookup(f"{OURS}_stack_file", name, folder=True)
        found = {"name": name, "folder": folder}
        try:
            return {**found, "file": of_stack.lookup(f"{OURS}_stack_file", name)[0]}
        except AnsibleOptionsError as problem:
            if not (self.from_record and os.path.isdir(folder)):
                raise
            return {**found, "problem": problem.message}

    def read(self, stack: Mapping[str, str]) -> plain_stacks.PlainStack:
        """Read a located plain stack, with any tag."""
        return stack_reader.read_stack(self._loader, self.values.templar, stack, tag="0")

    @cached_property
    def located(self) -> list[dict[str, str]]:
        """The result of `locate` for each stack of the run."""
        names = self.listed if self.run.several_stacks else [self.run.stack]
        return [self.locate(name) for name in names]

    def resolve(self, running: Mapping[str, Any] | None = None, problem: str = "") -> Stacks:
        """Reread the inputs of the run's stacks; `running` is the result of the stack's lock.

        With a `problem` the definition is not used. Raises AnsibleOptionsError, DefinitionError and
        MissingReleaseError.
        """
        run, values = self.run, self.values
        located = self.located
        if problem := problem or self._problem:
            located = [{**one, "problem": problem} for one in located]
        asked = {
            "tag": values.get("tag"),
            "services": run.services,
            "scaled": flag(values, "release_scaled"),
            "load": run.loads,
            "pull": flag(values, "pull", flag(values, "release_pull")),
            "pull_is_default": "pull" not in values,
            "recorded": flag(values, "release_recorded"),
            "release": values.get("release"),
        }
        state = {run.stack: values.get("__stack_running", {}) if running is None else running}
        if flag(values, "values_only") and (current := state[run.stack].get("current")):
            stack = self._take(located, {**asked, "pull": False}, state)[run.stack]
            if not stack["files"] or "tag" in values or promotion.VARIABLE in values:
                text = "it needs a plain stack file, and changes no image. Release without it."
                raise AnsibleOptionsError(f"values_only: {text}")
            return {run.stack: stack | values_only.running_inputs(stack, current)}
        if asked["scaled"] and state[run.stack].get("current"):
            stack = self._take(located, asked, state)[run.stack]
            # A template may derive other settings from the replicas, so it is rendered again.
            if stack["files"]:
                typed = typed_replicas(_compat.extra_variables())
                stack |= from_record.scaled_inputs(stack, typed, state[run.stack])
                return {run.stack: stack}
        if source := values.get(promotion.VARIABLE):
            return self._promoted(str(source), {**asked, "pull": False}, state)
        back = Return() if run.several_stacks else Return.of(values.raw, run.stack)
        asked |= {} if back.tag is None else {"tag": back.tag}
        stacks = self._take(located, asked, state)
        data = stacks.get(run.stack)
        if data and data["build"]:
            facts = [values.of_host(name).get(HOST_INFO) or {} for name in run.nodes]
            earlier = EarlierBuilds(run, values, facts, state[run.stack].get("current") or {})
            try:
                if (
                    self._makes_tag(ResolvedStack.from_json(data), state[run.stack], earlier)
                    if back.tag is None
                    else self._replaces_recorded_tag(data, back, earlier)
                ):
                    stacks[run.stack] = self._with_auto_tag(located, asked, state, earlier)
                else:
                    data |= earlier.inputs(ResolvedStack.from_json(data), False)
            except (OSError, ValueError) as failure:
                text = f"stack {run.stack}: its sources cannot be built: {failure}"
                raise AnsibleOptionsError(text) from None
        if data:
            stacks[run.stack] |= back.inputs(stacks[run.stack], run)
        if flag(values, "preflight_lint") or values.get("release_do") == "lint":
            self.beside(preflight_inputs={"stacks": stacks})._lint_template()
        return stacks

    def as_written(self) -> dict[str, Any]:
        """Return the inputs of the run's stack, without a tag from its sources or its releases."""
        return self._take([self.locate(self.run.stack)], {}, {})[self.run.stack]

    def _replaces_recorded_tag(
        self, data: Mapping[str, Any], back: Return, earlier: EarlierBuilds
    ) -> bool:
        """Return whether a recovery's builds get their sources' tag. Raises OSError and ValueError.

        An automatic tag also stands for the base images, which may have moved. An earlier attempt
        may have given the recorded tag to other sources.
        """
        is_built = data["build"].keys() - back.known(data, self.run).keys()
        if data["errors"] or not is_built or self.values.get("images_mode", "build") != "build":
            return False
        is_automatic = str(back.tag).startswith(f"{auto_tag.PREFIX}-")
        return is_automatic or bool(earlier.outdated(ResolvedStack.from_json(data)))

    def _promoted(self, source: str, asked: Mapping[str, Any], state: Mapping[str, Any]) -> Stacks:
        """Return the inputs with the images that `source` runs, once a manager has listed them."""
        name = self.run.stack
        stacks = self._take(self.located, asked, state)
        seen = (self.hosts.facts(one).get("releases") or {} for one in self.run.managers)
        summary = next((one[source] for one in seen if source in one), None)
        if summary is None or stacks[name]["errors"]:
            return stacks
        try:
            release = promotion.source_release(source, summary)
            if stacks[name]["build"] or (release.get("tag_from") or {}).get("value") is not None:
                asked = {**asked, "tag": release["tag"]}
            data = self._take(self.located, asked, state)[name]
            if source in self.listed and not self.run.force:
                theirs = self._take([self.locate(source)], asked, {})[source]
                if differing := promotion.other_arguments(data, theirs):
                    raise ValueError(
                        f"{source} builds with other values for {', '.join(differing)}, which its "
                        f"images may contain. Deploy {name} with a build of its own."
                    )
            data |= promotion.promoted(source, release, data, self.run.loads)
            return {name: data | {"promoted_source": encode(Source.of(release))}}
        except ValueError as problem:
            raise AnsibleOptionsError(f"{promotion.VARIABLE}: {problem}") from None

    def _makes_tag(
        self, stack: ResolvedStack, running: Mapping[str, Any], earlier: EarlierBuilds
    ) -> bool:
        """Return whether the sources give the tag: in rolling_update.yml and a first release."""
        values = self.values
        is_first = flag(values, "release_judges_first") and not running.get("current")
        builds = values.get("images_mode", "build") == "build" and flag(values, "build", True)
        releases_code = builds and (is_first or flag(values, "release_pull"))
        if not releases_code or stack.errors or "tag" in values:
            return False
        if running:
            return auto_tag.is_needed(stack, earlier)
        # Preflight has not read the stack's records, so it does not know the running tag.
        return bool(stack.definition.auto_tag) and not flag(values, "values_only")

    def _with_auto_tag(
        self,
        located: list[dict[str, str]],
        asked: Mapping[str, Any],
        state: Mapping[str, Any],
        earlier: EarlierBuilds,
    ) -> dict[str, Any]:
        """Return the stack's inputs under its sources' tag. Raises OSError and ValueError."""
        name = self.run.stack
        own = [stack for stack in located if stack["name"] == name]
        data = self._take(own, {**asked, "tag": auto_tag.PREFIX}, state)[name]
        neutral = ResolvedStack.from_json(data)
        tag = auto_tag.of_sources(neutral, earlier.bases(neutral))
        data = self._take(own, {**asked, "tag": tag}, state)[name]
        return data | earlier.inputs(ResolvedStack.from_json(data), True)

    def _take(
        self, located: list[dict[str, str]], asked: Mapping[str, Any], state: Mapping[str, Any]
    ) -> Stacks:
        run, values = self.run, self.values
        stacks = stack_inputs.take(
            self._loader, values.templar, values.raw, located, asked, state, self.from_record
        )
        logins = read_logins(values.get("registries") or [])[0]
        registries = [run.registry, *(one["address"] for one in logins)]
        for data in stacks.values():
            stack = ResolvedStack.from_json(data)
            if not self.from_record:
                data |= staging_lint.additions(self._loader, values.templar, stack)
            data["needs_login"] = run.loads or needs_login(data, registries)
            back, paths = Return.of(values.raw, stack.name), auto_tag.project_paths(stack, run.here)
            paths += back.withheld([*paths, *controller_secrets.paths(run)]) if back.root else []
            builds = back.builds(stack.build, stack.folder)
            data["build"] = controller_secrets.guarded(builds, stack.folder, run, paths)
        return stacks

    @property
    def archived_volumes(self) -> list[Mapping[str, Any]]:
        """The stacks' volumes that backup.yml saves."""
        running = self.hosts.facts(self.hosts.primary).get("stacks") or {}
        return archive_plan.volumes_to_archive(self.stacks, running)

    @property
    def urls(self) -> list[str]:
        """The lines for the released stacks with `print_url`. Reading them queries DNS."""
        hosts = map(self.values.of_host, self.values["groups"]["several_stacks"])
        released = {
            host["stack"]: host.get("preflight_inputs", {}).get("stacks", {}).get(host["stack"], {})
            for host in hosts
            if host.get("release_summary", {}).get("lines")
        }
        printed = [one for one in released.values() if CarriedKeys.of(one).print_url]
        names = [name for one in printed for name in one["hosts"]]
        if not names or EDGE not in released:
            return []
        return site_urls.lines(names, self.hosts, self.run.virtual_addresses)

    @property
    def registries(self) -> list[str]:
        """The registries whose images need a login."""
        own = self.values.strictly("__run")["registry"]
        logins = read_logins(self.values.strictly("registry_logins"), own)[0]
        # Earlier releases may be from before a change to a hosted registry.
        addresses = [own, f"{own}:443", f"{REGISTRY_HOST}:{OWN_PORT}"]
        addresses = [*(login["address"] for login in logins), *addresses]
        return [address.partition("/")[0] for address in addresses]

    @property
    def stack_config(self) -> StackConfig:
        """The configuration that playbooks/release.yml passes to the role stack."""
        stack, values = self.stack, self.values
        recorded = flag(values, "release_recorded")
        pulls = flag(values, "pull", flag(values, "release_pull"))
        asked = asked_stack(values.raw, DEFAULT_STACK, values.templar)
        plain = {} if self.scales_record else self.plain
        # All other fields have the same name in the inputs.
        return replace(
            decode(StackConfig, {**self.inputs, "release_tag": stack.tag}),
            document=plain.get("document", {}),
            images=self._release_images,
            configs=plain.get("configs", {}),
            data_folders=plain.get("data_folders", {}),
            compose_paths=[os.path.abspath(f"{stack.folder}/{file}") for file in stack.files],
            secrets_kept=self.kept_secrets,
            # The routes of the edge come with the first release after an adoption.
            cluster={} if values.get("release_do") == "adopt" else self.for_template,
            schedule=stack.definition.schedule,
            consent=self._consent,
            outside=self._outside,
            is_preview=asked.name != asked.folder,
            recorded=stack.recorded["number"] if recorded else 0,
            values_only=self._value_places,
            lint_rules=stack.lint,
            lint_remarks=[] if recorded or self.scales_record else stack.remarks,
            image_info=values.get("images_found", []),
            nodes=values.strictly("__cluster")["by_hostname"],
            keep_images=flag(values, "release_keeps_images"),
            force=self.run.force,
            old_database=names_in(values.get("old_database", "")),
            has_move_page=stack.name in self.hosts.facts(self.hosts.primary).get("move_pages", ()),
            hooks=stack.hook_files,
            recreate=names_in(values.get("recreate", "")),
            registries=self.registries,
            serial=whole(values.get("serial", 0)),
            watch=flag(values, "watch", default=True),
            dumped=dump_waits.dumped_services({n: self.hosts.facts(n) for n in self.run.nodes}),
            kept=decode(KeptData, kept) if (kept := values.get("stack_kept")) else None,
            repeats_jobs=flag(values, "stack_repeats_jobs"),
            backup_asked=self._backup_asked,
            has_backups="volume_backup_repository" in values.raw
            or any(self.hosts.facts(name).get("backups") for name in self.run.nodes),
            is_update=pulls and not self.run.services,
            pipeline=whole(values.get("pipeline_number", 0)),
        )

    @property
    def _outside(self) -> bool | None:
        """Whether the stack's services may reach outside addresses, or None if nothing says so."""
        entry = entry_of(self.run.stack, self.values.templar)
        if entry.outside is None and rehearsal.closes(self.values, entry.folder, self.stack.folder):
            return False
        return entry.outside

    @property
    def _backup_asked(self) -> bool | None:
        """The extra variable `backup` of a deploy, or None if it was not typed."""
        is_typed = self.values.get("release_backup", "") != ""
        return flag(self.values, "release_backup") if is_typed else None

    @property
    def _consent(self) -> Consent:
        if flag(self.values, "release_opens"):
            return Consent.OPEN
        return Consent.CLOSE if flag(self.values, "release_closes") else Consent.NONE

    @property
    def link_key(self) -> str | None:
        """The key of a private site's link, or None if this controller lacks the credentials."""
        stored = os.path.exists(os.path.join(self._folders.credentials, "secret_key"))
        if not (stored or "secret_key" in self.values.raw):
            return None
        key = str(self.values.strictly("__secret_key"))
        return databases.with_passwords(LINK_KEY, self.run.stack, key)

    @property
    def _release_images(self) -> dict[str, str]:
        """The images by service. An adoption and a lint look none up."""
        stack, operation = self.stack, self.values.get("release_do")
        if operation == "adopt":
            return {**stack.images, **stack.known}
        if operation == "lint":
            place = (self.run.image_prefix, stack.tag, f"{stack.folder}/../..")
            wanted = wanted_images(stack.build, stack.upstream, stack.known, *place)
            return {**stack.known, **image_references(wanted, [])}
        return dict(self.values.get("images_resolved", stack.known))

    @property
    def _value_places(self) -> Places | None:
        """Where a release of only the values differs from the running one, if there is one."""
        running = self.values.get("__stack_running", {})
        if not (flag(self.values, "values_only") and running.get("current")):
            return None
        return decode(Places, self.plain["supplied"]["places"])

    @cached_property
    def plain(self) -> dict[str, Any]:
        """A plain stack file with its secrets and configs; empty for a template, and for a
        rollback while the files have errors."""
        stack = self.stack
        if stack.unread or (stack.recorded_secrets is not None and not self.scales_record):
            return {}
        tag = stack.tag_from.get("value")
        options = {"name": stack.name, "file": stack.file, "tag": tag}
        return dict(self.lookup(f"{OURS}_plain_stack", stack.folder, **options)[0])

    @cached_property
    def draft(self) -> Any:
        """The future stack file, still without digests and the full names of secrets."""
        document = with_commands(self._rendered(), self.stack.commands, escapes=not self.plain)
        document = private_ports.declaring(document, self.stack.definition.public_ports)
        if self.cluster.encryption:
            with contextlib.suppress(ComposeError):  # preflight reports it
                document = encrypted(self.stack.name, document)
        if self._outside is False:
            with contextlib.suppress(ComposeError):  # preflight reports it
                document = outside.closed(self.stack.name, document)
        if names := self.stack.definition.schedule:
            with contextlib.suppress(ComposeError):  # preflight reports it, and unknown names
                return without_replicas(document, parse(document).services.keys() & set(names))
        return document

    @property
    def draft_as_published(self) -> Any:
        """The draft without its private ports, which take no port of a node."""
        with contextlib.suppress(ComposeError):  # preflight reports it
            parse(self.draft)
            return private_ports.applied(self.draft, private_ports.find(self.draft, {}))
        return self.draft

    def _rendered(self) -> Any:
        stack, cluster = self.stack, self.cluster
        if self.plain:
            return complete_stack(
                self.plain["document"],
                stack.images,
                stack.settings,
                routes=stack.routes,
                encryption=cluster.encryption,
            )
        given = {
            "stack_name": stack.name,
            "settings": stack.settings,
            "cluster": self.for_template,
            "secret_names": {name: name for name in stack.secrets + stack.derived_secrets},
            "release": {"tag": stack.tag},
            "image": stack.images,
        }
        (text,) = self.lookup("ansible.builtin.template", stack.template, template_vars=given)
        return compose_document(text)

    @property
    def for_template(self) -> dict[str, Any]:
        """What a stack's template reads as `cluster`."""
        return {
            **{key: getattr(self.cluster, key) for key in ("encryption", "workers", "zones")},
            "routes": self.stack.routes,
            "shared_networks": self.stack.shared_networks,
            **({"edge": asdict(self._edge)} if self._edge else {}),
            **({"postgres": self.cluster.postgres} if self.stack.definition.databases else {}),
        }

    @cached_property
    def _edge(self) -> Edge | None:
        """Return the settings for the stack's relay, or None without an edge."""
        if EDGE not in self.listed:
            return None
        (folder,) = self.beside(stack=EDGE).lookup(f"{OURS}_stack_file", EDGE, folder=True)
        own = plain_stacks.values_of(folder, Definition(), {})
        # A run about another stack has not validated edge_env.
        if wrong := check_edge_values(self.edge_env, own):
            raise AnsibleOptionsError(" ".join(map(str, wrong)))
        given = plain_stacks.given_values(self.edge_env, "")[0]
        edge = Edge.of({**own, **given}, self.cluster.encryption)
        if edge and self.run.loads:
            name = image_in(self.run.image_prefix, path_in_registry(edge.image))
            return replace(edge, image=f"{name}:{parse_reference(edge.image).tag or 'latest'}")
        return edge

    @property
    def own_secrets(self) -> dict[str, Any]:
        """The definition's `secrets`, overridden by the inventory's."""
        variable = inventory_variable(self.run.stack, "secrets")
        given = self.values.strictly(variable) if variable in self.values.raw else {}
        return {**self.defined("secrets"), **(given if isinstance(given, Mapping) else {})}

    @property
    def derived_secrets(self) -> dict[str, Any]:
        derived = self.defined("derived_secrets")
        if names := self.stack.definition.databases:
            key = str(self.values.strictly("__secret_key"))
            derived |= databases.secret_values(self.run.stack, names, key)
        return derived

    @property
    def kept_secrets(self) -> dict[str, str]:
        """The full names of secrets that stay in Swarm as they are, by their short ones."""
        kept = self.values.get("preflight_credentials_plan", {}).get("kept", {})
        return {**kept, **(self.stack.recorded_secrets or {})}

    @property
    def secrets(self) -> dict[str, Any]:
        """The secret values that a release stores, which exclude `kept_secrets`."""
        of_files = self.plain.get("secrets", {})
        if of_files and self.stack.definition.databases:
            key = str(self.values.strictly("__secret_key"))
            of_files = {
                name: databases.secret_with_passwords(content, self.run.stack, key)
                for name, content in of_files.items()
            }
        every = {**of_files, **self.own_secrets, **self.derived_secrets}
        # scale.yml stores none of them, but masks them in the logs of its tasks.
        kept = {} if self.scales_record else self.kept_secrets
        return {name: value for name, value in every.items() if name not in kept}

    @property
    def logins(self) -> list[dict[str, Any]]:
        """The logins of `registries`, and the login at an external registry for built images."""
        values, address = self.values, self.run.registry
        logins = read_logins(values.get("registries") or [], address)[0]
        if self.run.managed_registry or not all(name in values for name in LOGIN.values()):
            return logins
        return [*logins, {"address": address, **{key: values[n] for key, n in LOGIN.items()}}]

    @cached_property
    def edge_env(self) -> Mapping[str, Any]:
        """The edge's variables that the inventory sets."""
        env = stack_reader.of_inventory(self.values.templar, EDGE, ("env",))[0].get("env")
        return env if isinstance(env, Mapping) else {}

    def route_hosts(self) -> list[str]:
        """Return the route hosts of all listed stacks. Raises AnsibleError for a broken stack."""
        return [host for hosts in self.hosts_by_stack().values() for host in hosts]

    def hosts_by_stack(self) -> dict[str, list[str]]:
        """Return each listed stack's route hosts. Raises AnsibleError for a broken stack."""
        stacks = self._registered
        if list(stacks) != self.listed or any(one["unread"] for one in stacks.values()):
            located = self.lookup(f"{OURS}_stack_file", self.run.stack, all=True)
            templar, raw = self.values.templar, self.values.raw
            stacks = stack_inputs.take(self._loader, templar, raw, located, {}, {})
        return {name: data["hosts"] for name, data in stacks.items()}

    @property
    def _registered(self) -> Stacks:
        """Preflight's stack inputs; empty before preflight or if it ran for another stack."""
        stacks: Stacks = self.values.get("preflight_inputs", {}).get("stacks", {})
        return stacks if self.run.stack in stacks else {}

    @property
    def _problem(self) -> str:
        """Why preflight has found the definition unusable, where this run can do without it."""
        inputs = self._registered.get(self.run.stack, {}) if self.from_record else {}
        return str(inputs.get("unread", ""))

    def defined(self, key: str, only: Collection[str] = ()) -> dict[str, Any]:
        """Evaluate a section of the stack's definition, or `only` some of its entries."""
        # Do not use `inputs` here, because the other keys of a definition may use a secret.
        stack = self._registered.get(self.run.stack) or self.locate(self.run.stack)
        if stack.get("unread") or stack.get("problem"):
            return {}
        templar, content = self.values.templar, content_of(self._loader, stack["file"])[VARIABLE]
        # `secrets` cannot have stack_env, whose values may use a secret.
        if key == "derived_secrets" and key in content:
            templar = stack_reader.with_env(templar, stack, content)[0]
        if only:
            entries = content.get(key) or {}
            return {name: templar.template(entries[name]) for name in only if name in entries}
        return dict(defined(self._loader, templar, stack["file"], [key]).get(key) or {})

    def _edge_ca(self) -> str:
        """Return the CA that the edge's clients trust. It is empty with ACME, whose certificate
        comes later, and for invalid certificates, which preflight reports on deployment."""
        if self.edge_env.get("ACME_EMAIL"):
            return ""
        options = {
            "folder": self._folders.credentials,
            "given": self.values.get("edge_certificates", []),
            "ca_key": self.values.get("edge_ca_key", ""),
            "ca_certificate": self.values.get("edge_ca_certificate", ""),
        }
        with contextlib.suppress(AnsibleError):
            return str(self.lookup(f"{OURS}certificates", authority=True, **options)[0])
        return ""

    def _lint_template(self) -> None:
        """Add the remarks that need the rendered template; preflight reports a broken one."""
        stack = self.stack
        if stack.files or stack.errors or not stack.backup:
            return
        with contextlib.suppress(AnsibleError, ComposeError):
            found = definition_names.unknown_volumes(stack.name, self.draft, stack.backup)
            self.inputs["remarks"] += stack_inputs.as_data(found, "level", "rule")


def as_variable(value: Any) -> Any:
    """Return a part of the context as JSON data."""
    if isinstance(value, StackConfig):
        return encode(value)
    is_instance = dataclasses.is_dataclass(value) and not isinstance(value, type)
    return dataclasses.asdict(value) if is_instance else value
