# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one release has to do: decided from the role's inputs and the comparison with the cluster.

Neither class holds the value of a secret. Both travel as JSON between controller and manager.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.module_utils.common.dict_transformations import dict_merge

from ..model import compose, objects
from .isolation import Move

Api = Mapping[str, Any]

# What is staged before the deployment: networks, secrets and configs; and the stack files.
OBJECTS, FILES = "objects", "files"
BY_HAND = "#   docker stack deploy --with-registry-auth --resolve-image never -c THIS_FILE"


def file_head(stack: str, tag: str | None = None) -> str:
    """The first lines of the stack file on the manager; without a tag, of a recorded release."""
    if tag is None:
        origin = " from its record of an earlier release: edits are lost with its next run.\n"
    else:
        origin = (
            ": edits are lost with its next run.\n"
            f"# The release {tag} of the stack {stack}. By hand, on a manager:\n"
        )
    return f"# Written by monsterstack.swarm{origin}{BY_HAND} {stack}\n"


@dataclass(frozen=True)
class Request:
    """The inputs of the role stack, under their names without `stack_`.

    `purpose` is release, lint (plan only) or judge (evaluate what runs). `secret_names` and
    `config_names` are full names by short name, `folder` is the stack's own on the manager, `built`
    are references that a release would build, and `smoke` has no checks, which may hold passwords.
    """

    stack: str
    tag: str
    running: dict[str, Any]
    purpose: str = "release"
    dry: bool = False
    folder: str = ""
    recorded: int = 0
    secret_names: dict[str, str] = field(default_factory=dict)
    config_names: dict[str, str] = field(default_factory=dict)
    before: list[str] = field(default_factory=list)
    volumes: dict[str, Any] = field(default_factory=dict)
    scale: dict[str, Any] = field(default_factory=dict)
    recreate: list[str] = field(default_factory=list)
    hooks: dict[str, str] = field(default_factory=dict)
    smoke: dict[str, Any] = field(default_factory=dict)
    canary_seconds: float = 0.0
    serial: int = 0
    timeout: int = 0
    pipeline: int = 0
    keep_images: bool = False
    defer: bool = True
    force: bool = False
    locked: bool = False
    login: bool = False
    registries: list[str] = field(default_factory=list)
    networks: list[str] = field(default_factory=list)
    encryption: bool = True
    edge: dict[str, Any] | None = None  # relay.Edge
    nodes: dict[str, str] = field(default_factory=dict)
    lint: bool = False
    lint_rules: dict[str, Any] = field(default_factory=dict)
    lint_remarks: list[dict[str, Any]] = field(default_factory=list)
    built: list[str] = field(default_factory=list)
    ssh_ports: list[int] = field(default_factory=list)

    @property
    def missing_secrets(self) -> list[str]:
        """Short names of the secrets that Swarm does not have yet."""
        there = self.running["secrets"]
        return [name for name, full in self.secret_names.items() if full not in there]

    @property
    def old_secrets(self) -> list[str]:
        """Full names of the secrets that earlier releases left."""
        own = self.running.get("own_secrets", self.running["secrets"])
        wanted = set(self.secret_names.values())
        return [full for full in own if objects.short_name(self.stack, full) and full not in wanted]

    @property
    def replicas(self) -> dict[str, int]:
        """What a recorded release gets: its own numbers may be too few for today's traffic, and so
        may those that scale.yml set last week."""
        counted = (self.running.get("running") or {}).items()
        return {
            **{name: one["replicas"] for name, one in self.scale.items()},
            **{name: one["replicas"] for name, one in counted if one["replicas"]},
        }

    @property
    def move(self) -> Move:
        """Return which services may leave the network `edge`."""
        # The first task that has moved gets all requests, so it cannot be a canary.
        if self.recorded or self.canary_seconds:
            return Move.NONE
        return Move.SAFE if self.defer else Move.ALL

    def lint_options(self, compared: Api) -> dict[str, Any]:
        """The options of stack_lint, but for `images` and `probes`."""
        whole = dict_merge(compared["compose"], {"services": compared.get("jobs") or {}})
        return {
            "stack": self.stack,
            "compose": dict_merge(whole, compared["pace"] or {}),
            "strict": self.lint_rules.get("strict", False),
            "ignore": self.lint_rules.get("ignore") or {},
            "remarks": self.lint_remarks,
            "client_warnings": compared.get("client_warnings", []),
            "to_come": [*self.secret_names.values(), *self.config_names.values(), *self.networks],
            "replaced": (compared.get("obstacles") or {}).get("networks", []),
            "ssh_ports": self.ssh_ports,
            "updating": _with_action(compared, "changed"),
            "volumes": self.volumes,
            "touched": compared.get("touched", []),
            "hooked": "before" in self.hooks,
        }


@dataclass(frozen=True)
class ReleasePlan:
    """The work of one release, in the order of roles/stack/tasks/main.yml."""

    stack: str
    tag: str
    dry: bool
    current: dict[str, Any] | None  # the last good release: {number, tag}
    changes: bool  # services or secrets differ, also in check mode
    settled: bool  # nothing is to be done, and the comparison has the verdict
    lines: list[str]
    rejections: list[str]

    lints: bool  # the lint is still to run
    questions: list[dict[str, Any]]  # for the nodes, before the lint
    references: list[str]  # for the registries, before the lint
    inspects: bool

    staged: list[str]  # by the call that plans
    postponed: list[str]  # staged by prepare.yml
    prepares: bool
    hooks: dict[str, str]
    logs_in: bool
    data: dict[str, Any]  # the options of _stack_data
    leftovers: dict[str, Any]  # obstacles without running tasks
    steps: list[dict[str, Any]]

    deploys: bool
    relabelled: list[str]  # services whose image was set by hand
    obstacles: dict[str, Any]
    clears: bool
    file: str
    registry_auth: bool

    canary_timeout: float  # 0: no canary
    services: list[str]
    timeout: int
    smoke: dict[str, Any]

    spread: dict[str, Any]  # spread.Before of the services that the release updates
    paced: bool
    unrecorded_jobs: list[str]
    leaving: list[str]
    prunes: bool
    pipeline: int
    unlocks: bool

    @classmethod
    def of(cls, request: Request, compared: Api, lint: Api | None = None) -> ReleasePlan:
        """`compared` is what stack_release reads, `lint` what stack_lint returns, once it ran."""
        needed, releases = compared["deploy_needed"], request.purpose == "release"
        changes = needed or (not compared.get("stands") and bool(request.missing_secrets))
        is_tidy = compared.get("stands") or not request.old_secrets
        rejections = _rejections(request, compared) if request.purpose != "judge" else []
        lints = request.purpose != "judge" and (needed or request.lint)
        lints = lints and lint is None and not rejections
        errors = list(lint["errors"]) if lint else []
        if lint and not rejections:
            rejections = ([] if request.force else errors) or compared.get("rejections") or []

        asked = compared.get("data_questions", []) if lints else []
        questions = [one for one in asked if one["node"] in request.nodes]
        references = _references(request, compared) if lints and request.lint else []
        inspects = bool(questions or references)

        acts = releases and not (request.dry or rejections)
        deploys = acts and needed
        hooks = request.hooks if deploys else {}
        steps = compared.get("steps", []) if deploys else []
        data = (lint or {}).get("prepare", {}) if deploys else {}
        blocking = (compared.get("obstacles") or {}) if deploys else {}
        leftovers, obstacles = (blocking, {}) if blocking.get("harmless") else ({}, blocking)
        logs_in = deploys and request.login
        parts = [OBJECTS, FILES] if acts and changes else []
        if lints or "before" in hooks:
            staged = []
        else:
            staged = parts[:1] if steps or data or leftovers or logs_in else parts
        entries = compared.get("plan", {}) if deploys else {}
        relabelled = [name for name, one in entries.items() if one.get("unjudged")]
        paced = deploys and compared["pace"] is not None
        watches = paced and request.canary_seconds
        # Another pace, or no jobs that ran already: that file is not the stack's own.
        name = "compose.yml" if compared.get("handed_over") is None else "rollout.json"
        current = request.running.get("current")
        shown = [f"Plan for release {request.tag} of the stack {request.stack}:"]
        shown = [*shown, *compared["plan_lines"], *lint["room"]] if lint and needed else []
        return cls(
            stack=request.stack,
            tag=request.tag,
            dry=request.dry,
            current=current and {key: current.get(key) for key in ("number", "tag")},
            changes=changes,
            settled=bool(compared["settled"] and is_tidy and not changes),
            lines=shown + (errors if request.force else []),
            rejections=rejections,
            lints=lints,
            questions=questions,
            references=references,
            inspects=inspects,
            staged=staged,
            postponed=parts[len(staged) :],
            prepares=inspects or bool(hooks) or staged != parts,
            hooks=hooks,
            logs_in=logs_in,
            data=data,
            leftovers=leftovers,
            steps=steps,
            deploys=deploys,
            relabelled=relabelled,
            obstacles=obstacles,
            clears=bool(relabelled or obstacles),
            file=f"{request.folder}/{name}",
            # A service that gets a login gets new tasks, even if nothing else of it changes.
            registry_auth=bool({"*", *compared.get("registries", ())} & set(request.registries)),
            canary_timeout=request.canary_seconds + compared["first_seconds"] if watches else 0,
            # A dry run has created none.
            services=[
                one
                for one in compared["services"]
                if not request.dry or one in request.running["versions"]
            ],
            timeout=request.timeout or compared["seconds_needed"],
            smoke=_smoke(request, compared),
            spread=compared.get("spread", {}) if deploys else {},
            paced=paced,
            unrecorded_jobs=compared.get("unrecorded_jobs", []) if deploys else [],
            leaving=_with_action(compared, "removed") if deploys else [],
            # By what is there, not by what this run did: an interrupted one leaves it to the next.
            prunes=deploys or (releases and not needed and bool(request.old_secrets)),
            pipeline=request.pipeline if releases else 0,
            unlocks=releases and request.locked and "after" not in hooks,
        )


def _with_action(compared: Api, action: str) -> list[str]:
    return [name for name, one in compared["plan"].items() if one["action"] == action]


def _references(request: Request, compared: Api) -> list[str]:
    images = dict.fromkeys(one["image"] for one in compared["compose"]["services"].values())
    return [image for image in images if image not in request.built]


def _smoke(request: Request, compared: Api) -> dict[str, Any]:
    if request.dry or not request.smoke:
        return {}
    smoke = {"asked_from": "controller", "inside": [], "nodes": [], **request.smoke}
    if request.recorded and "compose" in compared:
        # A recorded release may be from before today's port.
        services = compose.parse(compared["compose"]).services.values()
        ports = {port.published for one in services for port in one.ports if port.protocol == "tcp"}
        smoke["port"] = smoke["port"] if int(smoke["port"]) in ports else 0
    return smoke


def _rejections(request: Request, compared: Api) -> list[str]:
    """Why the release must not start, whatever the lint finds."""
    running = request.running
    if request.locked and any(one.get("stopped") for one in running.get("running", {}).values()):
        return [
            f"The stack {request.stack} was stopped while this run waited for its lock, so nothing "
            "of it is released."
        ]
    entries = compared.get("plan", {})
    others = [name for name, one in entries.items() if "image" in one.get("reasons", ())]
    if others and request.keep_images and not request.force:
        return [
            f"{', '.join(others)}: what runs is not the image that the stack's files or its last "
            "release name, and this playbook changes no image. Write the right image into the "
            "files (after a rollback they still name the bad one), then run site.yml."
        ]
    if not (request.canary_seconds and compared["deploy_needed"]):
        return []
    if compared["pace"] is None:
        return [
            "canary: nothing that this release changes has more than one task to update, so there "
            "is no first one to watch. Leave canary=true out."
        ]
    # The version is all that a response says of the task that sent it.
    if (running.get("current") or {}).get("tag") == request.tag:
        return [
            f"canary: {request.tag} runs already, so the canary would respond with the same "
            "version as the old tasks. Give the release a tag of its own (-e tag=…), or leave "
            "canary=true out."
        ]
    return []
